/** What a restore does with each of its tables. */
import type { PlannedRestore, RestorePlan } from '../../contract/backup/plans.ts';
import type { CheckedCells, RestoredTable } from '../../contract/backup/restore.ts';
import { splitTableName } from '../../contract/names.ts';
import type { Operation } from '../operation.ts';
import { step } from '../step-proxies.ts';
import { forEachTable, type TableRun, type TableTask } from '../table-task.ts';
import { type ImportSettings, importTable, importTables } from './bring-in-backup.ts';
import { rewriteMobFiles } from '../rewrite-mob-files.ts';

export type RestoreSettings = ImportSettings & Pick<RestorePlan['request'], 'compare'>;
export type CompareResult = Pick<RestoredTable, 'compared' | 'why'>;

type Restoring = TableRun<RestoreSettings>;
type RestoreTask<Result> = TableTask<RestoreSettings, PlannedRestore, Result>;

export const IMPORT_TABLE: RestoreTask<RestoredTable> = { name: 'import', phase: 'copying', work: importOne };

export const PUBLISH_TABLE: RestoreTask<void> = { name: 'publish', phase: 'restoring', work: publish };

/** Compares a table with the backup once it is restored. Only a request with `"compare": "after"` runs this task. */
export const COMPARE_RESTORED: RestoreTask<CompareResult & Pick<RestoredTable, 'table'>> = {
  name: 'compare-restored',
  phase: 'comparing',
  async work(run, planned) {
    const compared = await compareImported(run, planned);
    run.live.setTable(planned.table, { phase: 'done' });
    return { table: planned.table, ...compared };
  },
};

/** Brings the snapshots of the tables into the cluster, and checks them as the request says. */
export async function importAndCheck(
  operation: Operation<RestorePlan>,
  tables: readonly PlannedRestore[],
): Promise<RestoredTable[]> {
  const { copy, compare } = operation.plan.request;
  const checks = compare === 'after' || compare === 'none' ? 'length' : 'used';
  const { settings, copied } = await importTables(operation, { tables, copy, checks });
  const checked = await forEachTable(operation, IMPORT_TABLE, {
    tables,
    atOnce: copy.parallelTables,
    settings: { ...settings, compare },
  });
  return checked.map((one) => ({ ...one, copiedBytes: copied.get(one.table) ?? one.copiedBytes }));
}

async function importOne(run: Restoring, planned: PlannedRestore): Promise<RestoredTable> {
  const { table, from, backupId, sizeBytes: bytes, before, failsafe } = planned;
  const { copiedBytes } = run.settings.isImported ? { copiedBytes: 0 } : await importTable(run, planned);
  const compared = await compareIfAsked(run, planned);
  const checkedCells = await tryClone(run, planned);
  return {
    table,
    from,
    ...(backupId !== undefined && { backupId }),
    bytes,
    copiedBytes,
    ...compared,
    ...(checkedCells && { checkedCells }),
    ...(before === 'exists' ? { failsafe } : {}),
  };
}

/** Checks on a clone that this cluster can open and read the backup, before the table that clients use is touched. */
async function tryClone(
  { ref, live }: Restoring,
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

async function compareIfAsked(run: Restoring, planned: PlannedRestore): Promise<CompareResult> {
  const { compare, isImported } = run.settings;
  if (compare === 'after' || compare === 'none')
    return { compared: 'not-compared', why: `the request says "compare": "${compare}"` };
  return isImported ? toChecked(planned) : compareImported(run, planned);
}

function toChecked({ hasDigests }: PlannedRestore): CompareResult {
  if (hasDigests) return { compared: 'equal' };
  return { compared: 'not-compared', why: 'the backup has no digests, but the checksums of all its blocks are right' };
}

/**
 * Compares the imported files with the backup's digests. This works even while clients write to the restored table,
 * because their writes go into new files.
 */
async function compareImported(
  { settings: { backupId: newest, root, isImported }, ref, live }: Restoring,
  planned: PlannedRestore,
): Promise<CompareResult> {
  const { table, hasDigests, backupId = newest } = planned;
  if (!hasDigests && !isImported) return { compared: 'not-compared', why: 'the backup has no digests' };
  live.setTable(table, { phase: 'comparing' });
  const what = { run: ref, root, backupId, table: planned };
  await step('compareFiles', what, { summary: `read the imported files of ${table}` });
  return toChecked(planned);
}

async function publish({ settings, ref, live }: Restoring, table: PlannedRestore): Promise<void> {
  const verb = table.before === 'absent' ? 'clone' : 'restore in place';
  const summary = `${verb} ${table.table} from ${table.backupId ?? settings.backupId}`;
  await step('publishRestore', { run: ref, table }, { summary });
  await rewriteMobFiles(ref, table);
  live.setTable(table.table, { phase: 'done' });
}
