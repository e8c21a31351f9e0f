import { chmod, copyFile, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { quote } from '../../activities/ssh/quote.ts';
import type { StartedRealm } from '../kerberos/start-realm.ts';
import { HDFS_USER } from './daemons.ts';
import { getAssetPath, type HBaseInstallation } from './install.ts';
import { JVM_OPENS } from './jvm.ts';
import { getKerberosFlags } from './kerberos-conf.ts';

const LOG_ERRORS = ['-Xlog:disable', '-Xlog:all=error:stderr'];
const COMMANDS = ['hbase', 'hadoop', 'hdfs', 'yarn', 'record-archives'] as const;

export interface GatewayToWrite {
  clusterDir: string;
  installation: HBaseInstallation;
  /** By which its commands use other storages than HDFS. */
  clientJars: readonly string[];
  realm?: StartedRealm | undefined;
}

/**
 * Writes `<clusterDir>/bin` with the commands an operator finds on a gateway host. They find their conf by their own
 * place, need nothing of this program, and take the environment variables of the real ones: HBASE_OPTS,
 * HBASE_CLIENT_OPTS, HBASE_HEAPSIZE, HBASE_CLASSPATH, HBASE_CONF_DIR, HBASE_ROOT_LOGGER, HADOOP_OPTS,
 * HADOOP_CLIENT_OPTS, HADOOP_CLASSPATH, JRUBY_OPTS.
 */
export async function writeGateway(gateway: GatewayToWrite): Promise<string> {
  const { clusterDir } = gateway;
  const binDir = join(clusterDir, 'bin');
  await mkdir(binDir, { recursive: true });
  await writeFile(join(clusterDir, 'gateway.env'), formatGatewayEnv(gateway));
  await copyFile(getAssetPath('bin/env.sh'), join(binDir, 'env.sh'));
  await Promise.all(
    COMMANDS.map(async (command) => {
      await copyFile(getAssetPath(`bin/${command}`), join(binDir, command));
      await chmod(join(binDir, command), 0o755);
    }),
  );
  return binDir;
}

function formatGatewayEnv({ installation, clientJars, realm }: GatewayToWrite): string {
  const login = realm === undefined ? [] : getKerberosFlags(realm);
  const values = {
    SANDBOX_HDFS_USER: HDFS_USER,
    SANDBOX_JAVA: installation.java.java,
    SANDBOX_TOOL_JAVA: installation.gatewayJava ?? installation.java.java,
    SANDBOX_JARS: installation.jars.join(':'),
    SANDBOX_CLIENT_JARS: clientJars.join(':'),
    SANDBOX_JRUBY: installation.jruby,
    SANDBOX_SHELL: installation.line.shell === undefined ? 'no' : 'yes',
    SANDBOX_ARCHIVES: installation.archivesDir,
    SANDBOX_OPENS: JVM_OPENS.join(' '),
    // A JDK without modules takes neither these nor a log of its own.
    SANDBOX_TOOL_FLAGS: [
      ...(installation.gatewayJava === undefined ? [...LOG_ERRORS, ...JVM_OPENS] : []),
      ...login,
    ].join(' '),
  };
  return Object.entries(values)
    .map(([name, value]) => `${name}=${quote(value)}\n`)
    .join('');
}
