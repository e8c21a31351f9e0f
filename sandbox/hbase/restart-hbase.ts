import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { JRUBY } from '../../activities/hbase/jruby.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import { stopRecordedProcesses } from '../host/processes.ts';
import { runProgramOrFail } from '../host/run-program.ts';
import { startAll } from './cluster.ts';
import { getClusterFolders, readClusterState } from './cluster-state.ts';
import { toWhat } from './daemons.ts';
import { getAssetPath, installHBase } from './install.ts';

const SHUTDOWN = 'Java::OrgApacheHadoopHbaseClient::ConnectionFactory.createConnection.getAdmin.shutdown';

/** Asks the master to stop all servers in order, as `stop-hbase.sh` does, and returns at once. HDFS continues. */
export async function stopHBase({ binDir }: { binDir: string }): Promise<void> {
  await runProgramOrFail([join(binDir, 'hbase'), ...JRUBY, '-r', getAssetPath('login.rb'), '-e', SHUTDOWN], {
    timeoutMs: 120_000,
  });
}

/**
 * Ends all processes of a cluster, and starts them again. HDFS keeps its files.
 *
 * @param rootDir HBase starts on this root directory instead, with an empty ZooKeeper.
 */
export async function restartHBase({ stateDir }: { stateDir: string }, name: string, rootDir?: string): Promise<void> {
  const folders = getClusterFolders(stateDir, name);
  const state = await readClusterState(folders);
  if (state === undefined) throw new Failure('sandbox.failed', `${stateDir} has no cluster ${name}.`);
  await stopRecordedProcesses(stateDir, { what: toWhat(name) });
  if (rootDir !== undefined) {
    await rm(join(folders.dataDir, 'zookeeper'), { recursive: true });
    const site = join(folders.confDir, 'hbase-site.xml');
    await writeFile(site, (await readFile(site, 'utf8')).replace(/(?<=hbase\.rootdir<\/name><value>)[^<]*/, rootDir));
  }
  await startAll({ stateDir, folders, installation: await installHBase(state.line, {}) }, state);
}
