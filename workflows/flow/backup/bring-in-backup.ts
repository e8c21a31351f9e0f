import type { ReplayedWals } from '../../contract/backup/archive.ts';
import type {
  DrillPlan,
  PlannedBringIn,
  PlannedInstant,
  PlannedRestore,
  RestorePlan,
} from '../../contract/backup/plans.ts';
import { groupByBackup } from '../../contract/backup/by-backup.ts';
import type { BackupId } from '../../contract/backup/record.ts';
import type { RestoreRequest } from '../../contract/backup/requests.ts';
import type { CopyFromRootInput } from '../../contract/backup/restore.ts';
import type { CopyResult } from '../../contract/copy.ts';
import type { TableName } from '../../contract/names.ts';
import { plural, toIso } from '../../contract/quantities.ts';
import { decideRun, type Operation } from '../operation.ts';
import { step } from '../step-proxies.ts';
import type { TableRun } from '../table-task.ts';
import { toRunPace, usesOneCopier } from './one-copier.ts';

/** This module has the steps that restores and drills share. */

export interface ImportSettings extends Pick<RestorePlan, 'root' | 'backupId'> {
  /** `hbase.rootdir` of the cluster. */
  rootDir: string;
  copy: RestoreRequest['copy'];
  /** The files of all tables are in the cluster already. Absent before the patch `one-copier`. */
  isImported?: true;
}

export function toImportSettings(
  { root, backupId, cluster }: RestorePlan | DrillPlan,
  copy: ImportSettings['copy'],
): ImportSettings {
  return { root, backupId, rootDir: cluster.rootDir, copy };
}

/**
 * Takes a lease on the backup root, so that no backup is deleted while it is read. Then checks every file, before
 * anything is written.
 */
export async function openImport(
  { plan, ref, live }: Operation<RestorePlan | DrillPlan>,
  purpose: string,
): Promise<void> {
  const { root, backupId, request, findings, tables } = plan;
  const instant = 'instant' in plan ? plan.instant : undefined;
  live.update({ backupId, set: request.set, findings, ...(instant && { to: toIso(instant.toMs) }) });
  live.setTables(tables);
  live.enter('waiting-for-root');
  await step(
    'leaseRoot',
    { run: ref, root, mode: 'export', purpose },
    { summary: `lease ${root.name}, so that no backup in it expires` },
  );
  live.enter('working');
  for (const [id, own] of groupByBackup<PlannedBringIn>(plan, tables)) {
    const wanted = { backupId: id, tables: own.map(({ from }) => from), instant };
    await step('checkBackup', { run: ref, root, ...wanted }, { summary: `look at every file of ${id}` });
  }
}

type ImportedTable = PlannedBringIn & Partial<Pick<PlannedRestore, 'schemaChange' | 'before' | 'failsafe'>>;

/**
 * Copies the snapshots of all tables into the cluster's root directory. No table or client sees them yet.
 *
 * @returns the settings for the tasks of each table, and the bytes that were copied for each.
 */
export async function importTables(
  { plan, ref, live }: Operation<RestorePlan | DrillPlan>,
  {
    tables: planned,
    copy,
    checks,
  }: { tables: readonly ImportedTable[] } & Pick<ImportSettings, 'copy'> & Pick<CopyFromRootInput, 'checks'>,
): Promise<{ settings: ImportSettings; copied: ReadonlyMap<TableName, number> }> {
  const settings = toImportSettings(plan, copy);
  if (!usesOneCopier()) return { settings, copied: new Map() };
  const tables = planned.map(
    ({ table, from, backupId = plan.backupId, exported, snapshot, schemaChange, before, failsafe }) => ({
      table,
      from,
      backupId,
      exported,
      snapshot,
      schemaChange,
      failsafe: before === 'exists' ? failsafe : undefined,
    }),
  );
  live.changeTables(tables.map(({ table }) => ({ table, phase: 'copying' })));
  const result = await step(
    'copyFromRoot',
    { run: ref, root: plan.root, tables, checks, ...toRunPace(planned, copy) },
    { summary: `copy ${plural(tables.length, 'table')} from ${plan.root.name}` },
  );
  live.changeTables(result.tables.map((row) => ({ ...row, phase: 'waiting' })));
  for (const { table, files } of result.repaired)
    live.notice(`${table} had ${plural(files, 'damaged file')}, which the backup has replaced`);
  const copied = new Map(result.tables.map(({ table, copiedBytes }) => [table, copiedBytes]));
  return { settings: { ...settings, isImported: true }, copied };
}

/** The old side of the patch `one-copier`: `importTables` for one table. */
export async function importTable(
  { ref, live, settings: { root, backupId: newest, rootDir, copy } }: TableRun<ImportSettings>,
  {
    table,
    from,
    backupId = newest,
    snapshot,
    exported,
    sizeBytes,
    mappers,
    schemaChange,
  }: PlannedBringIn & Pick<PlannedRestore, 'schemaChange'>,
): Promise<CopyResult> {
  live.setTable(table, { phase: 'copying' });
  const copied = await step(
    'importFromRoot',
    {
      run: ref,
      table,
      snapshot,
      exported,
      backupId,
      from,
      schemaChange,
      generation: 1,
      mappers: mappers ?? copy.mappers,
      bandwidthMb: copy.bandwidthMb,
      totalBytes: sizeBytes,
      fromRoot: root.uri,
      isRootReadOnly: root.isReadOnly,
      toRoot: rootDir,
    },
    { summary: `import ${exported} from ${root.name}` },
  );
  live.setTable(table, { copiedBytes: copied.copiedBytes });
  return copied;
}

/** For a restore to a point in time, replays the archived WALs into temporary tables that no client uses (H40). */
export async function replayToInstant(
  { plan, ref }: Operation<RestorePlan>,
  instant: PlannedInstant,
  tables: { from: TableName; scratch: TableName; backupId?: BackupId | undefined }[],
): Promise<ReplayedWals> {
  const pace = toRunPace(plan.tables, plan.request.copy);
  const total: ReplayedWals = { wals: 0, bytes: 0, entries: 0, edits: 0, editsByTable: {} };
  for (const [backupId, own] of groupByBackup(plan, tables)) {
    const replayed = await step(
      'replayWals',
      { run: ref, root: plan.root, backupId, ...instant, tables: own, pace },
      { summary: `replay what was written up to ${toIso(instant.toMs)}` },
    );
    for (const key of ['wals', 'bytes', 'entries', 'edits'] as const) total[key] += replayed[key];
    Object.assign(total.editsByTable, replayed.editsByTable);
  }
  return total;
}

/** Records the restore, which commits it. After this step, a failure no longer undoes the restored tables. */
export async function recordRestore({ plan, ref }: Operation<RestorePlan>): Promise<void> {
  const at = new Date(Date.now()).toISOString();
  await decideRun(() =>
    step('recordRestore', { run: ref, plan, at }, { summary: `record the restore of ${plan.backupId}` }),
  );
}
