import type { DrillPlan, PlannedBringIn, PlannedDrillTable } from '../contract/backup/plans.ts';
import type { DrillReport } from '../contract/backup/drill.ts';
import { type ImportSettings, importTable, importTables, openImport } from '../flow/backup/bring-in-backup.ts';
import { type Operation, type OperationSpec, runOperation } from '../flow/operation.ts';
import { step } from '../flow/step-proxies.ts';
import { forEachTable, type TableRun, type TableTask } from '../flow/table-task.ts';
import { failWith, toCause } from '../flow/workflow-failure.ts';

/** A drill uses the default limits of a restore, so that its duration shows how long a real restore would take. */
const LIMITS = { mappers: 4, bandwidthMb: 0, parallelTables: 4 };

/**
 * Runs a drill: restores a backup into a scratch namespace, compares it with what was recorded at backup time, drops
 * it, and writes the result into the catalogue. If no backup is named, it picks the one that has been unproven longest.
 * Input: one JSON object, e.g. `{"cluster": "lab", "root": "backups", "set": "shop"}`. Without input, it fails at once
 * and shows an example. The query `status` returns `OperationStatus`.
 *
 * @throws ApplicationFailure `backup.damaged` if the restore differs, with the report as last detail. The result is
 * still recorded.
 */
export function testRestore(input?: unknown): Promise<DrillReport> {
  return runOperation(DRILL, input);
}

export const DRILL: OperationSpec<DrillPlan, DrillReport> = {
  operation: 'drill',
  plan: (input) => step('planDrill', input, { summary: 'choose the backup, look at cluster and root' }),
  work: drill,
};

async function drill(operation: Operation<DrillPlan>): Promise<DrillReport> {
  const { plan } = operation;
  await openImport(operation, `drill of ${plan.backupId}`);
  const startedMs = Date.now();
  const imported = await importOrRecord(operation, startedMs);
  const settings = { ...imported.settings, namespace: plan.namespace };
  const all = { tables: plan.tables, atOnce: LIMITS.parallelTables, settings };
  await forEachTable(operation, RESTORE_FOR_DRILL, all);
  const restoreMs = Date.now() - startedMs;
  const tables = await forEachTable(operation, COMPARE_DRILLED, all);
  const differences = tables.flatMap((table) => table.differences);
  const report = await record(operation, { startedMs, restoreMs, tables, differences });
  if (report.result === 'equal') return report;
  const message = `Backup ${plan.backupId} differs from its record: ${report.differences.join('; ')}`;
  throw failWith('backup.damaged', message, report);
}

/** Damage that the copier finds in the root is the drill's result. */
async function importOrRecord(operation: Operation<DrillPlan>, startedMs: number): ReturnType<typeof importTables> {
  try {
    return await importTables(operation, { tables: operation.plan.tables, copy: LIMITS, checks: 'both' });
  } catch (error) {
    const { code, message } = toCause(error);
    if (code !== 'backup.damaged') throw error;
    const found = { startedMs, restoreMs: Date.now() - startedMs, tables: [], differences: [message] };
    throw failWith(code, message, await record(operation, found));
  }
}

type DrillSettings = ImportSettings & Pick<DrillPlan, 'namespace'>;
type DrillRow = DrillReport['tables'][number];

export const RESTORE_FOR_DRILL: TableTask<DrillSettings, PlannedBringIn, void> = {
  name: 'restore-for-drill',
  phase: 'copying',
  work: restoreScratch,
};

export const COMPARE_DRILLED: TableTask<DrillSettings, PlannedDrillTable, DrillRow> = {
  name: 'compare-drilled',
  phase: 'comparing',
  work: compare,
};

async function restoreScratch(run: TableRun<DrillSettings>, table: PlannedBringIn): Promise<void> {
  const { settings, ref, live } = run;
  if (!settings.isImported) await importTable(run, table);
  live.setTable(table.table, { phase: 'restoring' });
  const { namespace } = settings;
  await step('publishScratch', { run: ref, namespace, table }, { summary: `clone ${table.from} as ${table.table}` });
}

async function compare({ settings, ref, live }: TableRun<DrillSettings>, table: PlannedDrillTable): Promise<DrillRow> {
  const { root, backupId } = settings;
  live.setTable(table.table, { phase: 'comparing' });
  const { from, exported, everyNthRegion } = table;
  const content = await step(
    'digestExport',
    { run: ref, table: from, snapshot: exported, root, everyNthRegion },
    { summary: `read the files of ${from} in ${root.name}` },
  );
  const compared = await step(
    'compareScratch',
    { run: ref, root, backupId, table, content, areFilesRead: settings.isImported },
    { summary: `compare ${table.from} with what was recorded` },
  );
  live.setTable(table.table, { phase: 'done' });
  return { table: from, ...compared };
}

async function record(
  { plan, ref }: Operation<DrillPlan>,
  {
    startedMs,
    restoreMs,
    tables,
    differences,
  }: { startedMs: number } & Pick<DrillReport, 'restoreMs' | 'tables' | 'differences'>,
): Promise<DrillReport> {
  const bytes = plan.tables.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  const result = {
    result: differences.length === 0 ? ('equal' as const) : ('different' as const),
    startedAt: new Date(startedMs).toISOString(),
    finishedAt: new Date(Date.now()).toISOString(),
    restoreMs,
    bytes,
    differences,
  };
  await step(
    'recordProof',
    { run: ref, plan, drill: result },
    { summary: `record that ${plan.backupId} is ${result.result}` },
  );
  const { cluster, root, backupId, request } = plan;
  const bytesPerSecond = Math.round(bytes / Math.max(restoreMs / 1_000, 0.001));
  return {
    ...result,
    cluster: cluster.name,
    root: root.name,
    backupId,
    set: request.set ?? '',
    bytesPerSecond,
    tables,
  };
}
