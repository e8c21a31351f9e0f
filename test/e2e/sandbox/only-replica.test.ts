import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { CLUSTER_PORTS, writeConf } from '../../../sandbox/hbase/conf.ts';
import { installHBase } from '../../../sandbox/hbase/install.ts';
import { JVM_LIGHT, JVM_OPENS } from '../../../sandbox/hbase/jvm.ts';
import { findFreePorts } from '../../../sandbox/host/free-ports.ts';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';

const FILES = 50;

test('the DataNode of Hadoop 2 keeps the only replica of a file that is read while it is closed', async () => {
  const { java, jars } = await installHBase('2.4.17');
  const dataDir = await mkdtemp(path.join(tmpdir(), 'thb-only-replica-'));
  onTestFinished(() => rm(dataDir, { recursive: true, force: true }));
  const folder = path.join(dataDir, 'conf');
  const free = await findFreePorts(CLUSTER_PORTS.length);
  const ports = Object.fromEntries(CLUSTER_PORTS.map((name, index) => [name, free[index]]));
  await writeConf({ folder, dataDir, ports, regionServers: 1, multiwal: false, hbaseSite: {} });
  const program = [path.join(import.meta.dirname, 'ReplicaRace.java'), String(FILES)];
  const argv = [java.java, ...JVM_LIGHT, ...JVM_OPENS, '-cp', [...jars, folder].join(':'), ...program] as const;
  const printed = await runProgramOrFail(argv, { timeoutMs: 300_000, cwd: dataDir });
  expect(printed).toContain(`RESULT ${FILES} files are readable`);
});
