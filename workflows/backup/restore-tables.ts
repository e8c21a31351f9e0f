import type { PlanOperationInput } from '../contract/operation.ts';
import type { PlannedRestore, RestorePlan } from '../contract/backup/plans.ts';
import type { CheckedCells, RestoredTable, RestoreReport } from '../contract/backup/restore.ts';
import { forEachBounded } from '../flow/bounded.ts';
import { type ImportLimits, importTable, openImport } from '../flow/backup/bring-in-backup.ts';
import { decideRun, type Operation, type OperationSpec, runOperation } from '../flow/operation.ts';
import type { LiveOperation } from '../flow/live-operation.ts';
import { requireFresh } from '../flow/require-fresh.ts';
import { retireWals } from '../flow/retire-wals.ts';
import { cloneToScratch, listScratchTables, readyScratch } from '../flow/scratch-tables.ts';
import { step } from '../flow/step-proxies.ts';
import { failWith, isCancelled, toCause } from '../flow/workflow-failure.ts';
import type { ReplayedWals } from '../contract/backup/archive.ts';
import { splitTableName, type TableName } from '../contract/names.ts';

/**
 * Brings tables of a backup back: every file is looked at first, then all are imported, then all are published. A
 * table that exists needs consent and keeps what it was as a snapshot. All tables or none: a failure takes back what was
 * published.
 *
 * With `to`, the backup is a base that archived WALs are replayed onto, up to that instant.
 *
 * Input: one JSON object, e.g. `{"cluster": "old", "root": "backups", "set": "shop", "as": {"suffix": "_restored"}}`;
 * started without, it fails at once and shows an example. Query `status` answers `OperationStatus`.
 */
export function restoreTables(input?: unknown): Promise<RestoreReport> {
  return runOperation(RESTORE, input);
}

export const RESTORE: OperationSpec<RestorePlan, RestoreReport> = {
  operation: 'restore',
  plan: planFresh,
  work: restore,
  review: async (operation, report) => {
    await retireWals(operation, operation.plan.tables);
    return compareAfterwards(operation, report);
  },
};

/** Who asked for old rows hours ago may have mended the table by hand since. */
async function planFresh(input: PlanOperationInput): Promise<RestorePlan> {
  const plan = await step('planRestore', input, { summary: 'choose the backup, look at cluster and root' });
  const replaced = plan.tables.filter(({ before }) => before === 'exists').map(({ table }) => table);
  if (replaced.length > 0 && input.dryRun !== true) requireFresh(`overwrite ${replaced.join(', ')}`);
  return plan;
}

/** These findings stop nothing, but the table shows other cells than a person may expect. */
const ABOUT_CELLS: ReadonlySet<string> = new Set(['restore.ttl', 'restore.schema-merged']);

async function restore(operation: Operation<RestorePlan>): Promise<RestoreReport> {
  const { plan, ref, live } = operation;
  const { backupId, backedUp, root, request, tables } = plan;
  const startedMs = Date.now();
  await openImport(operation, `restore of ${backupId}`);
  for (const { code, message, fix } of plan.findings) if (ABOUT_CELLS.has(code)) live.notice(`${message} ${fix ?? ''}`);
  const restored = await importAll(operation);
  const replayed = await bringByScratch(operation);
  await forEachBounded(tables, request.copy.parallelTables, (table) => publish(operation, table));
  const at = new Date(Date.now()).toISOString();
  await decideRun(() =>
    step('recordRestore', { run: ref, plan, at }, { summary: `record the restore of ${backupId}` }),
  );
  if (request.compare !== 'after') tellUncompared(live, restored);
  return {
    backupId,
    backedUp,
    root: root.name,
    cluster: request.cluster,
    tables: restored.map((table) => withReplayed(table, replayed)),
    ...(replayed === undefined ? {} : { replayed }),
    bytes: restored.reduce((sum, { bytes }) => sum + bytes, 0),
    durationMs: Date.now() - startedMs,
  };
}

function tellUncompared(live: LiveOperation, tables: readonly RestoredTable[]): void {
  for (const { table, why } of tables) if (why !== undefined) live.notice(`${table}: not compared, ${why}`);
}

/** Nothing is published before everything is there, and compared unless the request says otherwise. */
async function importAll(operation: Operation<RestorePlan>): Promise<RestoredTable[]> {
  const { tables, request } = operation.plan;
  const done = new Map<string, RestoredTable>();
  await forEachBounded(tables, request.copy.parallelTables, async (table) => {
    done.set(table.table, await importOne(operation, table, request.copy));
  });
  return tables.flatMap(({ table }) => done.get(table) ?? []);
}

async function importOne(
  operation: Operation<RestorePlan>,
  planned: PlannedRestore,
  limits: ImportLimits,
): Promise<RestoredTable> {
  const { table, from, sizeBytes: bytes, before, failsafe } = planned;
  const { copiedBytes } = await importTable(operation, planned, limits);
  const compared = await compareIfAsked(operation, planned);
  const checkedCells = await tryClone(operation, planned);
  return {
    table,
    from,
    bytes,
    copiedBytes,
    ...compared,
    ...(checkedCells && { checkedCells }),
    ...(before === 'exists' ? { failsafe } : {}),
  };
}

/** Shows that this cluster opens the table and reads its cells, while the table that clients use is still untouched. */
async function tryClone(
  { ref, live }: Operation<RestorePlan>,
  { table, snapshot, trial }: PlannedRestore,
): Promise<CheckedCells | undefined> {
  if (trial === undefined) return undefined;
  live.setTable(table, { phase: 'comparing' });
  const { namespace } = splitTableName(trial.scratch);
  const clone = { run: ref, namespace, table: { table: trial.scratch, snapshot }, keepTtl: true };
  await step('publishScratch', clone, { summary: `clone ${snapshot} as ${trial.scratch}` });
  const checked = await step(
    'checkCells',
    { run: ref, table, snapshot, ...trial },
    { summary: `read the cells of ${table} in its clone` },
  );
  if (checked.whyNotCompared !== undefined)
    live.notice(`${table}: its cells were read, but not compared: ${checked.whyNotCompared}`);
  return checked;
}

type CompareResult = Pick<RestoredTable, 'compared' | 'why'>;

async function compareIfAsked(operation: Operation<RestorePlan>, planned: PlannedRestore): Promise<CompareResult> {
  const { compare } = operation.plan.request;
  if (compare !== 'after' && compare !== 'none') return compareImported(operation, planned);
  return { compared: 'not-compared', why: `the request says "compare": "${compare}"` };
}

/** Clients may use the tables already, so nothing is taken back: a difference fails the run, which says so. */
async function compareAfterwards(operation: Operation<RestorePlan>, report: RestoreReport): Promise<RestoreReport> {
  const { plan, live } = operation;
  if (plan.request.compare !== 'after') return report;
  const found = new Map<TableName, CompareResult>();
  try {
    await forEachBounded(plan.tables, plan.request.copy.parallelTables, async (planned) => {
      found.set(planned.table, await compareImported(operation, planned));
      live.setTable(planned.table, { phase: 'done' });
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
  tellUncompared(live, tables);
  return { ...report, tables };
}

function toPublished({ plan }: Operation<RestorePlan>, error: unknown): Error {
  const { code, message } = toCause(error);
  const names = plan.tables.map(({ table }) => table).join(', ');
  return failWith(
    code,
    `${message} The restored tables stay on ${plan.cluster.name}, and clients may use them: ${names}.`,
  );
}

/** Compares files, not rows: what clients write after the restore goes into new files. */
async function compareImported(
  { plan: { backupId, root }, ref, live }: Operation<RestorePlan>,
  planned: PlannedRestore,
): Promise<CompareResult> {
  const { table, hasDigests } = planned;
  if (!hasDigests) return { compared: 'not-compared', why: 'the backup has no digests' };
  live.setTable(table, { phase: 'comparing' });
  const what = { run: ref, root, backupId, table: planned };
  await step('compareFiles', what, { summary: `read the imported files of ${table}` });
  return { compared: 'equal' };
}

/** A step that a worker of 0.2.0 ran has no counts by table. */
function withReplayed(table: RestoredTable, replayed: ReplayedWals | undefined): RestoredTable {
  const edits = replayed?.editsByTable?.[table.from];
  if (replayed === undefined || edits === undefined) return table;
  const { wals, bytes, entries } = replayed;
  return { ...table, replayed: { wals, bytes, entries, edits } };
}

async function publish({ plan, ref, live }: Operation<RestorePlan>, table: PlannedRestore): Promise<void> {
  const verb = table.before === 'absent' ? 'clone' : 'restore in place';
  const summary = `${verb} ${table.table} from ${plan.backupId}`;
  await step('publishRestore', { run: ref, table }, { summary });
  live.setTable(table.table, { phase: 'done' });
}

/**
 * Prepares tables under temporary names that no client uses: clones the imported snapshots, replays WALs up to the
 * chosen time if there is one (H40), restores the settings and takes new snapshots. Those are published later.
 */
async function bringByScratch(operation: Operation<RestorePlan>): Promise<ReplayedWals | undefined> {
  const { plan, ref } = operation;
  const { backupId, root, instant, request } = plan;
  const tables = listScratchTables(plan.tables);
  const { parallelTables } = request.copy;
  await cloneToScratch(operation, tables, parallelTables);
  const replayed =
    instant &&
    (await step(
      'replayWals',
      {
        run: ref,
        root,
        backupId,
        ...instant,
        tables: plan.tables.flatMap(({ from, instant: by }) => (by ? { from, scratch: by.scratch } : [])),
      },
      { summary: `replay what was written up to ${new Date(instant.toMs).toISOString()}` },
    ));
  await readyScratch(operation, tables, parallelTables);
  return replayed;
}
