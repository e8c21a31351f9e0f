import path from 'node:path';
import { Client, Connection } from '@temporalio/client';
import { runProgramOrFail } from '../../sandbox/host/run-program.ts';
import type { SandboxDescription, SandboxOptions, StartedHBaseCluster } from '../../sandbox/index.ts';
import { runCli } from '../e2e/cli/run-cli.ts';
import { openPlainClient } from '../e2e/plain-client.ts';
import type { Stage } from './round.ts';

/**
 * A file that nothing holds is deleted by the next run of the cleaner, so a table that needs one fails while its round looks.
 * The rounds start the cleaner themselves. At the sandbox's pace of five seconds it would take most of a processor.
 */
const EAGER_CLEANERS = {
  'hbase.master.hfilecleaner.ttl': 0,
  'hbase.hfile.compaction.discharger.interval': 2_000,
  'hbase.master.cleaner.interval': 600_000,
  'hbase.master.hfilecleaner.plugins.snapshot.period': 5_000,
};

/** After an hour of rounds on two cores, a garbage collection can outlast the sandbox's session of eight seconds. */
const LONG_SESSIONS = { 'hbase.zookeeper.property.tickTime': 6_000, 'zookeeper.session.timeout': 90_000 };

/** A region server keeps the histograms of each table that it ever had, and reads them all whenever a region closes. */
const NO_TABLE_METRICS = {
  'hbase.regionserver.enable.table.latencies': false,
  'hbase.regionserver.enable.table.query.meter': false,
};

/** At the sandbox's tenth of a second, the readers of idle peers take a tenth of a processor. */
const CALM_PEERS = { 'replication.source.sleepforretries': 500, 'replication.source.maxretriesmultiplier': 4 };

const SITE = { ...EAGER_CLEANERS, ...LONG_SESSIONS, ...NO_TABLE_METRICS, ...CALM_PEERS };

const COMMAND_LIMIT_MS = 5 * 60_000;

export const SANDBOX_OF_LIVES: SandboxOptions = {
  pinnedTemporal: true,
  isLarge: true,
  regionServers: 2,
  hbaseSite: { old: SITE, new: SITE },
};

/** A server that starts again on its port ends the session of the dead one at once. */
export async function crash(cluster: StartedHBaseCluster): Promise<void> {
  const numbers = Array.from({ length: cluster.regionServers }, (_, index) => index + 1);
  await Promise.all(numbers.map((number) => cluster.killRegionServer(number)));
  await Promise.all(numbers.map((number) => cluster.startRegionServer(number)));
}

/**
 * A shell on each cluster, and the way to a worker that polls `taskQueue`.
 *
 * @param program the command line of a release, in place of today's.
 */
export async function openStage(
  sandbox: SandboxDescription,
  taskQueue: string,
  program?: string,
): Promise<Stage & AsyncDisposable> {
  const shells = { old: openPlainClient(sandbox.clusters.old), new: openPlainClient(sandbox.clusters.new) };
  const connection = await Connection.connect({ address: sandbox.environment['TEMPORAL_ADDRESS'] ?? '' });
  const scripts = ['lives.rb', 'clients/clients.rb'].map((file) =>
    JSON.stringify(path.join(import.meta.dirname, file)),
  );
  const loads = scripts.map((script) => `instance_eval(File.read(${script}), ${script})`);
  await Promise.all(Object.values(shells).map((shell) => shell.run(...loads)));
  return {
    temporal: new Client({ connection }),
    taskQueue,
    shells,
    runCommand: (args) => runCli({ sandbox, taskQueue, program }, args),
    runOnGateway: (cluster, command) => {
      const env = { ...process.env, PATH: `${sandbox.clusters[cluster].binDir}:${process.env['PATH']}` };
      return runProgramOrFail(['bash', '-c', command], { env, timeoutMs: COMMAND_LIMIT_MS });
    },
    async [Symbol.asyncDispose]() {
      await Promise.all([connection.close(), ...Object.values(shells).map((shell) => shell[Symbol.asyncDispose]())]);
    },
  };
}
