import { Client, Connection } from '@temporalio/client';
import { createCatalogue } from '../../../activities/backup/catalogue/create-catalogue.ts';
import { loadInventory } from '../../../activities/inventory/load-inventory.ts';
import { newId } from '../../../client/temporal/new-id.ts';
import { startSandbox, type SandboxDescription, type SandboxOptions } from '../../../sandbox/index.ts';
import { createDeps } from '../../../worker/deps.ts';
import { DEFAULT_TASK_QUEUE } from '../../../workflows/contract/workflow-types.ts';
import type { BackupReport } from '../../../workflows/contract/backup/back-up.ts';
import type { ExpiryReport } from '../../../workflows/contract/backup/expiry.ts';
import { MigrationClient } from '../../../client/migration/migration-client.ts';
import { moveGatewaysAway } from '../far-gateways.ts';
import type { PartsOptions } from '../figures.ts';
import { buildPackagedWorker } from '../migration.ts';
import { type BackupBenchResult, type BackupFigures, type BackupPart, toBackupBenchResult } from './backup-figures.ts';
import { fillTable } from './by-hand.ts';
import { measureBackups, measureRestores } from './measure-copies.ts';
import { measureInstant } from './measure-instant.ts';
import { readSteps } from './read-steps.ts';
import { writeSyntheticBackups } from './synthetic-backups.ts';

const CLUSTER = 'new';
const SET = { cluster: CLUSTER, set: 'bench' };
const CHANGE = { regions: 4, first: 50_000, rows: 600, bytesPerRow: 100_000 };

export interface BackupBench {
  workerPid: number;
  /** How often each side of a ratio is timed. */
  runs: number;
  /** Storage root of the sandbox. */
  root: string;
  sandbox: SandboxDescription;
  note(text: string): void;
  execute<T>(type: string, input: object): Promise<T>;
}

/** On one fresh sandbox with YARN. */
export function runBackupBench(options: PartsOptions<BackupPart, BackupBenchResult> & { runs: number }): Promise<void> {
  const { parts, runs, note, keep } = options;
  return withBackupBench({ note, pair: '2.6.1:2.6.1', yarn: true, isLarge: true, storage: ['s3'] }, async (bench) => {
    const figures: BackupFigures = {};
    for (const part of parts) {
      figures[part] = await MEASURES[part]({ ...bench, runs });
      keep(toBackupBenchResult(figures, bench.sandbox.pair));
    }
  });
}

export async function withBackupBench<R>(
  { note, ...options }: Pick<BackupBench, 'note'> & SandboxOptions,
  use: (bench: BackupBench) => Promise<R>,
): Promise<R> {
  await using started = await startSandbox({ ...options, defaultTimings: true, onProgress: note });
  await using _links = await moveGatewaysAway(started);
  const sandbox = started.description;
  await using worker = await (await buildPackagedWorker())(sandbox);
  const connection = await Connection.connect({ address: sandbox.environment['TEMPORAL_ADDRESS'] ?? '' });
  const client = new Client({ connection });
  try {
    const execute = async <T>(type: string, input: object) => {
      const workflowId = `bench-${newId()}`;
      const options = { taskQueue: DEFAULT_TASK_QUEUE, workflowId, args: [input] };
      const report = (await client.workflow.execute(type, options)) as T;
      note(`${type}: ${await readSteps(client, workflowId)}`);
      return report;
    };
    // As operators do before anything; a worker that runs for weeks has its agents warm.
    await new MigrationClient({ client }).checkClusters();
    return await use({ workerPid: worker.pid, runs: 1, sandbox, root: 'backups', note, execute });
  } finally {
    await connection.close();
  }
}

const MEASURES: Record<BackupPart, (bench: BackupBench) => Promise<number>> = {
  small: (bench) => measureBackups(bench, 'small', 'all'),
  archive: measureArchivedShare,
  instant: measureInstant,
  first: (bench) => measureBackups(bench, 'large', 'all'),
  own: (bench) => measureRestores(bench, 'large', 'old'),
  night: (bench) => measureBackups(bench, 'twenty', 'a seventh'),
  'night-s3': (bench) => measureBackups({ ...bench, root: 'backups-on-s3' }, 'twenty', 'a seventh'),
  other: (bench) => measureRestores(bench, 'twenty', 'new'),
  increment: measureIncrement,
  expiry: measureExpiry,
};

/** Against the WALs that a set of all tables archives in the same time. */
async function measureArchivedShare({ sandbox, root, execute }: BackupBench): Promise<number> {
  const tables = Array.from({ length: 10 }, (_, at) => `tenth:t${at}`);
  const filling = { tables, regions: 1, first: 0, bytesPerRow: 1_000, logged: true } as const;
  await fillTable(sandbox.clusters[CLUSTER], { ...filling, rows: 1 });
  const sets = [tables.slice(0, 1), tables].map((own) => ({
    cluster: CLUSTER,
    root,
    set: `of${own.length}`,
    tables: own,
  }));
  for (const set of sets) await execute('archiveWals', set);
  await fillTable(sandbox.clusters[CLUSTER], { ...filling, rows: 10_000 });
  const bytes: number[] = [];
  for (const set of sets) {
    bytes.push((await execute<{ newBytes: number }>('archiveWals', set)).newBytes);
    await execute('stopArchive', { cluster: CLUSTER, root, set: set.set });
  }
  return bytes[0] / bytes[1];
}

/** Bytes copied ÷ bytes of the keys and values that were written since the backup before. */
async function measureIncrement({ sandbox, root, note, execute }: BackupBench): Promise<number> {
  const cluster = sandbox.clusters[CLUSTER];
  const table = 'changed:rows';
  const backUp = { ...SET, root, tables: [table] };
  await fillTable(cluster, { tables: [table], ...CHANGE, first: 0, rows: 2_000 });
  await execute<BackupReport>('backUpTables', backUp);
  const changed = await fillTable(cluster, { tables: [table], ...CHANGE });
  const { newBytes } = await execute<BackupReport>('backUpTables', backUp);
  note(`increment: ${newBytes} bytes for ${changed} that were written`);
  return newBytes / changed;
}

/** Beside a real backup of their set, which stays. */
export async function measureExpiry({ sandbox, root, note, execute }: BackupBench, entries = 1_000): Promise<number> {
  const table = 'kept:rows';
  await fillTable(sandbox.clusters[CLUSTER], { tables: [table], ...CHANGE, rows: 10 });
  const set = { ...SET, root, set: 'expiry' };
  const { backupId } = await execute<BackupReport>('backUpTables', { ...set, tables: [table] });
  const inventory = loadInventory(sandbox.clustersFile);
  const rootUri = inventory.storageRoots.get(root)?.uri ?? '';
  const deps = createDeps(inventory);
  try {
    const { files } = await deps.cluster(CLUSTER);
    const newest = (await createCatalogue({ files, rootUri, nowMs: () => Date.now() }).readOne(backupId)).record;
    note(`writing ${entries} entries of the catalogue`);
    await writeSyntheticBackups(files, { rootUri, newest, count: entries });
    note('expiring them');
  } finally {
    await deps.close();
  }
  const report = await execute<ExpiryReport>('expireBackups', { ...set, keep: { last: 1 }, grace: '0s' });
  if (report.expired.length !== entries) throw new Error(`${report.expired.length} backups have expired`);
  note(`expiry of ${entries} backups, ${report.freed.files} files: ${report.durationMs} ms`);
  return report.durationMs / entries;
}
