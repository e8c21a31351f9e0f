import type { BackupPlan, PlannedBackupTable } from '../contract/backup/plans.ts';
import type { BackupReport, SealBackupInput, SourceClocks } from '../contract/backup/back-up.ts';
import { readNominalTime } from '../flow/nominal-time.ts';
import { BACK_UP_TABLE } from '../flow/backup/export-each-table.ts';
import { makeBackup } from '../flow/backup/make-backup.ts';
import { copyToRoot, toRunPace, usesOneCopier } from '../flow/backup/one-copier.ts';
import { type Operation, type OperationSpec, runOperation } from '../flow/operation.ts';
import { step } from '../flow/step-proxies.ts';
import { forEachTable, type TableTask } from '../flow/table-task.ts';
import { formatFailed, splitTried, type TriedTable, tryTable } from '../flow/try-each-table.ts';
import { failWith } from '../flow/workflow-failure.ts';

/**
 * Backs up tables into a backup root. It takes snapshots, copies and checks the new files, and finally writes
 * the record that makes them a backup. A table that fails does not stop the others.
 * Input: one JSON object, e.g. `{"cluster": "old", "tables": ["shop:*"], "root": "backups"}`. Without input, it fails
 * at once and shows an example. The query `status` returns `OperationStatus`.
 *
 * @throws ApplicationFailure `backup.partial` if a table is missing from the backup, with the report as last detail.
 */
export async function backUpTables(input?: unknown): Promise<BackupReport> {
  const report = await runOperation(BACKUP, input);
  return requireComplete(report);
}

export const BACKUP: OperationSpec<BackupPlan, BackupReport> = {
  operation: 'backup',
  plan: (input) => step('planBackup', { ...input, ...readNominalTime() }, { summary: 'look at cluster and root' }),
  work: backUp,
  review: async ({ plan: { root, backupId, isProtected }, ref }, report) => {
    if (isProtected)
      await step('protectRoot', { run: ref, root, backupId }, { summary: `HDFS snapshot of ${root.name}` });
    return report;
  },
};

function backUp(operation: Operation<BackupPlan>): Promise<BackupReport> {
  return makeBackup(operation, async () => {
    const before = await readClocks(operation);
    const { after, exported, ...brought } = await (usesOneCopier() ? copyAll(operation) : exportEach(operation));
    const failed = [...(operation.plan.missing ?? []), ...brought.failed];
    if (exported.length === 0) throw allFailed(failed);
    return { clocks: { before, after: after ?? (await readClocks(operation)) }, exported, failed };
  });
}

interface BroughtTables extends Pick<SealBackupInput, 'exported' | 'failed'> {
  /** The clocks after the last snapshot, if they were read already. */
  after?: SourceClocks;
}

/** All snapshots come first, so that the tables of a backup are as close in time as they can be. */
async function copyAll(operation: Operation<BackupPlan>): Promise<BroughtTables> {
  const { plan, ref, live } = operation;
  const { root, backupId, request } = plan;
  const options = { tables: plan.tables, atOnce: request.copy.parallelTables, settings: undefined };
  const taken = splitTried(await forEachTable(operation, SNAPSHOT_FOR_BACKUP, options));
  if (taken.done.length === 0) return { exported: [], failed: taken.failed };
  const after = await readClocks(operation);
  const tables = taken.done.map(({ table, snapshot, knownBy }) => ({ table, snapshot, knownBy }));
  const pace = toRunPace(taken.done, request.copy);
  const { exported, failed } = await copyToRoot(live, { run: ref, root, backupId, tables, ...pace });
  return { after, exported, failed: [...taken.failed, ...failed] };
}

export const SNAPSHOT_FOR_BACKUP: TableTask<undefined, PlannedBackupTable, TriedTable<PlannedBackupTable>> = {
  name: 'snapshot-for-backup',
  phase: 'snapshot',
  work: ({ ref, live }, planned) =>
    tryTable(live, planned.table, async () => {
      const { table, snapshot } = planned;
      live.setTable(table, { phase: 'snapshot' });
      const taken = await step('takeSnapshot', { run: ref, table, snapshot }, { summary: `snapshot ${table}` });
      live.setTable(table, { phase: 'waiting', sizeBytes: taken.bytes });
      return planned;
    }),
};

async function exportEach(operation: Operation<BackupPlan>): Promise<BroughtTables> {
  const { root, backupId, cluster, tables, request } = operation.plan;
  const settings = { root, backupId, rootDir: cluster.rootDir, copy: request.copy, digests: request.digests };
  const options = { tables, atOnce: request.copy.parallelTables, settings };
  const { done, failed } = splitTried(await forEachTable(operation, BACK_UP_TABLE, options));
  return { exported: done, failed };
}

function readClocks({ ref }: Operation<BackupPlan>) {
  return step('readSourceClocks', { run: ref }, { summary: `clocks of ${ref.source}` });
}

/**
 * Fails a partial backup, so that the schedule and its alerts see it (H52). The tables that succeeded stay backed up.
 */
function requireComplete(report: BackupReport): BackupReport {
  if (report.failed.length === 0) return report;
  throw failWith('backup.partial', `Backup ${report.backupId} lacks ${formatFailed(report.failed)}`, report);
}

function allFailed(failed: SealBackupInput['failed']): Error {
  return failWith('backup.failed', `No table could be backed up. ${formatFailed(failed)}`);
}
