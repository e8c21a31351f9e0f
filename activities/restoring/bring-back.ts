import type { RestoreTableInput } from '../../workflows/contract/migration/bootstrap.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import type { SnapshotName, TableName } from '../../workflows/contract/names.ts';
import { REQUEST_VALIDITY_MS } from '../../workflows/contract/run.ts';
import { toLiftedFence } from '../facts/moved-table.ts';
import type { HBaseCluster, TableDescription } from '../hbase/cluster.ts';
import { isLabelledCopy, requireUnwritten } from '../facts/stale-copy.ts';
import type { StepContext } from '../step/context.ts';
import { retireEarlierWals } from './earlier-wals.ts';
import { isRestoredFrom } from './purge-hold.ts';
import { type RestoreTarget } from './restored-state.ts';
import { mintRetryNames, parseRetryAttempt } from '../names/mint-names.ts';
import { canRestoreInPlace, dropKeepingLimits, readDroppedLimits } from './replaced-table.ts';
import { setLimits } from './table-limits.ts';
import { isPlaceholder } from './placeholder.ts';
import type { LiftedFence } from '../run-record/note-values.ts';
import { type RiskyChange, takeFailsafe } from './take-failsafe.ts';

type BringBack = Omit<RestoreTableInput, 'table'> & RestoreTarget;

/**
 * Makes the target's table equal to the snapshot. A missing table is cloned. An existing one must be the run's own, or
 * empty as planned: it is disabled and restored, and stays disabled. If HBase cannot restore it in place, it is dropped
 * and cloned.
 *
 * @throws Failure `target.has-data` when the table is not the run's and not empty: it is never overwritten.
 */
export async function bringBack(input: BringBack, ctx: StepContext): Promise<void> {
  const { cluster, record, table: planned, snapshot } = input;
  const { table } = planned;
  const found = await cluster.readTable(table);
  if (found) await requireOurs(input, found);
  await noteTargetTable(
    input,
    found?.readOnly && isLabelledCopy(found) ? { ...toLiftedFence(found), isCopy: true } : undefined,
  );
  if (found?.enabled) await cluster.disableTable(table);
  // An earlier attempt's disable request may still be in flight, and would disable the table after this step. So wait
  // until such a request has expired (H27).
  if (found && ctx.attempt > 1) await ctx.sleep(REQUEST_VALIDITY_MS);
  if (found && mayHaveOwnCells(found, input)) await takeFailsafe(input, toReplacement(input), ctx);
  await retireEarlierWals({ cluster, ctx }, [table]);
  if (found && (await canRestoreInPlace(cluster, { table, snapshot: { name: snapshot } })))
    await cluster.restoreSnapshot(snapshot);
  else {
    if (found) await dropKeepingLimits(input, table);
    await cluster.cloneSnapshot(snapshot, table);
  }
  await setLimits(cluster, table, await readDroppedLimits(record, { table }));
}

export function toReplacement({ run, table: { table }, snapshot }: RestoreTableInput): RiskyChange {
  return { run, table, kind: 'copy', id: snapshot };
}

/**
 * Whether the existing table may have cells that the source lacks. An earlier, finished copy may: clients could write
 * to it, and the source may have lost rows since. A table whose restore was interrupted is not marked as restored, so
 * the result for it is false.
 */
function mayHaveOwnCells(found: TableDescription, input: BringBack): boolean {
  const earlier = listOwnSnapshots(input).filter((one) => one !== input.snapshot);
  return isLabelledCopy(found) || earlier.some((one) => isRestoredFrom(found, one));
}

/** Notes whether the table existed before, since an undo only drops a table that the run has created. */
export async function noteTargetTable(
  { record, table: { table, targetBefore, quotas, adopted } }: RestoreTarget,
  fence?: LiftedFence,
): Promise<void> {
  const before = targetBefore === 'absent' ? 'absent' : 'empty';
  await record.note('target-table', table, {
    table,
    before,
    ...(quotas ? { quotas } : {}),
    ...(fence && { fence }),
    ...(adopted && { adopted }),
  });
}

async function requireOurs(input: BringBack, found: TableDescription): Promise<void> {
  const { cluster, record, table: planned, snapshot } = input;
  if (isPlaceholder(found, input.run.runId)) return;
  if (planned.targetBefore === 'copy' && isLabelledCopy(found)) return requireUnwritten(cluster, found, planned);
  // The table is ours if it is marked as restored from any snapshot of this run. An earlier try to copy it may have
  // used another snapshot than this one.
  const snapshots = (await record.readNotes('imported-snapshot')).map(({ subject }) => subject);
  const ours = [...new Set([snapshot, ...snapshots])];
  if ([...ours, ...listOwnSnapshots(input)].some((one) => isRestoredFrom(found, one))) return;
  // If the table is noted, one of our attempts may have died after cloning it and before marking it.
  const noted = (await record.readNote('target-table', planned.table)) !== undefined;
  if (noted && (await hasRegionsOf(cluster, planned.table, ours))) return;
  if (noted) await requireRegions(cluster, planned.table);
  if (planned.targetBefore === 'empty' && !(await cluster.hasRows(planned.table))) return;
  // Remove the note, or the end of the run would label or drop this foreign table.
  await record.removeNote('target-table', planned.table);
  throw new Failure(
    'target.has-data',
    `${planned.table} on ${cluster.name} was not created by this run and may hold data: it is not overwritten. If no client uses it, take a snapshot of it, and drop it.`,
    { cluster: cluster.name, table: planned.table },
  );
}

/**
 * After a workflow reset, a run has forgotten the tries to copy a table that it made after the reset point. So it also
 * counts as its own the snapshot names of this many tries, from the current try on.
 */
const MAX_FORGOTTEN_TRIES = 20;

/**
 * The names of all snapshots that this run may have used for the table. They are derived from the numbers of the tries,
 * since a standing replication deletes its snapshots and their notes once the copies are done.
 */
function listOwnSnapshots({ run, table: { table, snapshot: first }, snapshot }: BringBack): SnapshotName[] {
  const attempts = Array.from(
    { length: parseRetryAttempt(run.runId, snapshot) + MAX_FORGOTTEN_TRIES },
    (_, attempt) => attempt,
  );
  return [first, ...attempts.map((attempt) => mintRetryNames(run.runId, { table, attempt }).snapshot)];
}

/**
 * Fails, so that the step is retried, while the table has no regions. A clone exists before it has regions
 * (`CloneSnapshotProcedure`), and only its regions show whether this run created it.
 */
async function requireRegions(cluster: HBaseCluster, table: TableName): Promise<void> {
  if ((await cluster.listRegions(table)).length > 0) return;
  const message = `${table} on ${cluster.name} has no regions yet: it is still being created.`;
  throw new Failure('step.not-converged', message, { cluster: cluster.name, table });
}

/**
 * Whether the table is a clone of one of the snapshots. Only a clone has a snapshot's region names (HB94). A table that
 * someone created has other names, whatever its schema.
 */
async function hasRegionsOf(cluster: HBaseCluster, table: TableName, snapshots: SnapshotName[]): Promise<boolean> {
  const described = await Promise.all(snapshots.map((name) => cluster.describeSnapshot({ name })));
  const names = new Set(described.flatMap((one) => one?.regions ?? []).map(({ encodedName }) => encodedName));
  return (await cluster.listRegions(table)).some(({ encodedName }) => names.has(encodedName));
}
