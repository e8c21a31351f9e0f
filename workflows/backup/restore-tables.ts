import type { PlanOperationInput } from '../contract/operation.ts';
import type { PlannedRestore, RestorePlan } from '../contract/backup/plans.ts';
import type { RestoredTable, RestoreReport } from '../contract/backup/restore.ts';
import { listOmissions } from '../contract/omissions.ts';
import { formatSome } from '../contract/quantities.ts';
import { openImport, recordRestore, replayToInstant, toImportSettings } from '../flow/backup/bring-in-backup.ts';
import { usesOneCopier } from '../flow/backup/one-copier.ts';
import { tickFirst } from '../flow/backup/tick-first.ts';
import { restoreSomeRows } from '../flow/backup/restore-some-rows.ts';
import {
  COMPARE_RESTORED,
  type CompareResult,
  importAndCheck,
  PUBLISH_TABLE,
  type RestoreSettings,
} from '../flow/backup/restore-table.ts';
import { type Operation, type OperationSpec, runOperation } from '../flow/operation.ts';
import type { LiveOperation } from '../flow/live-operation.ts';
import { requireFresh } from '../flow/require-fresh.ts';
import { retireWals } from '../flow/retire-wals.ts';
import { CLONE_TO_SCRATCH, listScratchTables, READY_SCRATCH } from '../flow/scratch-tables.ts';
import { step } from '../flow/step-proxies.ts';
import { forEachTable } from '../flow/table-task.ts';
import { reportUnused } from '../flow/report-unused.ts';
import { failWith, isCancelled, toCause } from '../flow/workflow-failure.ts';
import type { ReplayedWals } from '../contract/backup/archive.ts';
import type { TableName } from '../contract/names.ts';

/**
 * Restores each table from its newest backup, or all from a named one. It checks every file, copies the snapshots of
 * all tables into the cluster, and only then creates or replaces the tables. Replacing an existing table needs
 * `overwrite`, and a failsafe snapshot keeps its old content. A failure undoes the tables that were already restored.
 * If no backup can bring a table of the set, the others are restored, and the run fails as `restore.incomplete`.
 * With `to`, archived WALs are replayed onto the backup up to that point in time. With a key range, a prefix or
 * families, only those cells are restored, into a table that stays online.
 * Input: one JSON object, e.g. `{"cluster": "old", "root": "backups", "set": "shop", "as": {"suffix": "_restored"}}`.
 * Without input, it fails at once and shows an example. The query `status` returns `OperationStatus`.
 */
export function restoreTables(input?: unknown): Promise<RestoreReport> {
  return runOperation(RESTORE, input);
}

export const RESTORE: OperationSpec<RestorePlan, RestoreReport> = {
  operation: 'restore',
  plan: planFresh,
  work: (operation) => (operation.plan.rows ? restoreSomeRows(operation, operation.plan.rows) : restore(operation)),
  review: async (operation, report) => {
    await retireWals(operation, operation.plan.tables);
    return requireAll(operation.plan, await compareAfterwards(operation, report));
  },
};

/**
 * Plans the restore. Refuses to overwrite data if the request has waited long for a worker, because the user may have
 * repaired the table by hand in the meantime.
 */
async function planFresh(input: PlanOperationInput): Promise<RestorePlan> {
  const plan = await planWithTick(input);
  const replaced = plan.tables.filter(({ before }) => before === 'exists').map(({ table }) => table);
  if (replaced.length > 0 && input.dryRun !== true) requireFresh(`overwrite ${replaced.join(', ')}`);
  if (plan.rows && input.dryRun !== true) requireFresh(`restore rows of ${plan.rows.table}`);
  return plan;
}

async function planWithTick(input: PlanOperationInput): Promise<RestorePlan> {
  const summary = 'choose the backup, look at cluster and root';
  let planned = await step('planRestore', { ...input, mayTick: true }, { summary });
  // Without `mayTick` the step plans or refuses, so there is at most one tick.
  while ('tickFirst' in planned) {
    await tickFirst(planned.tickFirst);
    planned = await step('planRestore', input, { summary });
  }
  return planned;
}

async function restore(operation: Operation<RestorePlan>): Promise<RestoreReport> {
  const { plan, live } = operation;
  const { backupId, backedUp, root, request } = plan;
  const startedMs = Date.now();
  await openImport(operation, `restore of ${backupId}`);
  reportUnused(live, plan.findings);
  // No table that clients use is touched until the snapshots of all tables are imported. By default, they are also
  // compared with the backup first.
  const restored = await importAndCheck(operation, plan.tables);
  const replayed = await bringByScratch(operation);
  await forEachTable(operation, PUBLISH_TABLE, toTaskOptions(plan));
  await recordRestore(operation);
  if (request.compare !== 'after') reportUncompared(live, restored);
  return {
    backupId,
    backedUp,
    root: root.name,
    cluster: request.cluster,
    tables: restored,
    ...(replayed && { to: live.status.to, replayed }),
    bytes: restored.reduce((sum, { bytes }) => sum + bytes, 0),
    omissions: listOmissions(live.status),
    durationMs: Date.now() - startedMs,
  };
}

function toTaskOptions(plan: RestorePlan): { tables: PlannedRestore[]; atOnce: number; settings: RestoreSettings } {
  const { copy, compare } = plan.request;
  return { tables: plan.tables, atOnce: copy.parallelTables, settings: { ...toImportSettings(plan, copy), compare } };
}

function reportUncompared(live: LiveOperation, tables: readonly RestoredTable[]): void {
  for (const { table, why } of tables) if (why !== undefined) live.notice(`${table}: not compared, ${why}`);
}

/**
 * Compares the tables after they are restored, for `"compare": "after"`. Clients may already use them, so nothing is
 * undone. A difference fails the run, with an error that says that the tables stay.
 */
async function compareAfterwards(operation: Operation<RestorePlan>, report: RestoreReport): Promise<RestoreReport> {
  const { plan, live } = operation;
  if (plan.request.compare !== 'after') return report;
  const found = new Map<TableName, CompareResult>();
  try {
    const options = toTaskOptions(plan);
    await forEachTable(operation, COMPARE_RESTORED, {
      ...options,
      settings: { ...options.settings, ...(usesOneCopier() && { isImported: true }) },
      onResult: (result) => found.set(result.table, result),
    });
  } catch (error) {
    if (!isCancelled(error)) throw toPublished(operation, error);
    live.notice('The compare after the restore was cancelled. The restored tables stay.');
  }
  const tables = report.tables.map((table) => {
    const { why: _before, ...restored } = table;
    const compared = found.get(table.table);
    return compared === undefined ? { ...table, why: 'the compare was cancelled' } : { ...restored, ...compared };
  });
  reportUncompared(live, tables);
  return { ...report, tables };
}

/** A script must not take a restore for whole that lacks a table of the set. */
function requireAll({ lacking = [], cluster }: RestorePlan, report: RestoreReport): RestoreReport {
  if (lacking.length === 0) return report;
  const names = formatSome(
    lacking.map(({ table }) => table),
    20,
  );
  const message = `No backup can bring ${names}. The other tables are restored on ${cluster.name}, and clients may use them.`;
  throw failWith('restore.incomplete', message, report);
}

function toPublished({ plan }: Operation<RestorePlan>, error: unknown): Error {
  const { code, message } = toCause(error);
  const names = plan.tables.map(({ table }) => table).join(', ');
  return failWith(
    code,
    `${message} The restored tables stay on ${plan.cluster.name}, and clients may use them: ${names}.`,
  );
}

/**
 * Prepares tables under temporary names that no client uses: clones the imported snapshots, replays WALs up to the
 * chosen time if there is one (H40), restores the settings and takes new snapshots. The real tables are later restored
 * from those snapshots.
 */
async function bringByScratch(operation: Operation<RestorePlan>): Promise<ReplayedWals | undefined> {
  const { plan } = operation;
  const { instant, request } = plan;
  const scratch = { tables: listScratchTables(plan.tables), atOnce: request.copy.parallelTables, settings: undefined };
  await forEachTable(operation, CLONE_TO_SCRATCH, scratch);
  const replayedInto = plan.tables.flatMap(({ from, backupId, instant: by }) =>
    by ? { from, scratch: by.scratch, backupId } : [],
  );
  const replayed = instant && (await replayToInstant(operation, instant, replayedInto));
  await forEachTable(operation, READY_SCRATCH, scratch);
  return replayed;
}
