import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { formatXml } from '../../sandbox/hbase/conf.ts';
import { writeGateway } from '../../sandbox/hbase/gateway.ts';
import { installExtras } from '../../sandbox/hbase/install-extras.ts';
import { type HBaseInstallation, installHBase } from '../../sandbox/hbase/install.ts';
import { getLogging } from '../../sandbox/hbase/logging-conf.ts';

/** The JRuby of HBase 1.x, and the line of JRuby that HBase 3.0 brings (HB70). */
export const OLDEST_JRUBY = '1.6.8';
export const NEWEST_JRUBY = '9.4.14.0';
export const JRUBY_VERSIONS = [OLDEST_JRUBY, NEWEST_JRUBY] as const;

/** JRuby 1.6.8 comes with JDK 8 and HBase 1.7. The sandbox has no HBase 3.0, so the newest JRuby gets HBase 2.6. */
export async function installJRuby(version: (typeof JRUBY_VERSIONS)[number]): Promise<HBaseInstallation> {
  if (version === OLDEST_JRUBY) return installHBase('1.7.1-jdk8');
  const artifacts = [`org.jruby:jruby-complete:${version}`];
  const [jruby] = await installExtras({ name: `jruby-${version}`, what: `JRuby ${version}`, artifacts });
  return { ...(await installHBase('2.6.1')), jruby: jruby! };
}

export interface GatewayHost {
  /** A temporary folder. The root of HBase is `hbase` in it. */
  folder: string;
  /** Path of the program `hbase`. */
  hbase: string;
  remove(): Promise<void>;
}

/** The commands and configuration of a gateway whose file system is local, and whose HBase is down. */
export async function createGatewayHost(
  installation: HBaseInstallation,
  settings: Record<string, string> = {},
): Promise<GatewayHost> {
  const folder = await mkdtemp(path.join(tmpdir(), 'thb-gateway-'));
  // An agent connects at its start. This port keeps it away from a ZooKeeper that may run on this machine.
  const zooKeeper = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(zooKeeper, 'listening');
  const site = formatXml({
    'hbase.rootdir': `file://${folder}/hbase`,
    'hbase.zookeeper.quorum': '127.0.0.1',
    'hbase.zookeeper.property.clientPort': String((zooKeeper.address() as AddressInfo).port),
    'hadoop.tmp.dir': path.join(folder, 'tmp'),
    ...settings,
  });
  await mkdir(path.join(folder, 'conf'));
  for (const [name, content] of Object.entries({ ...getLogging(), 'hbase-site.xml': site })) {
    await writeFile(path.join(folder, 'conf', name), content);
  }
  const binDir = await writeGateway({ clusterDir: folder, installation, clientJars: [] });
  return {
    folder,
    hbase: path.join(binDir, 'hbase'),
    remove: async () => {
      zooKeeper.close();
      await rm(folder, { recursive: true, force: true });
    },
  };
}
