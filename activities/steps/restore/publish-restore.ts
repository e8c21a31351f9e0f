import type { SnapshotName } from '../../../workflows/contract/names.ts';
import type { PublishRestoreInput, TablePublication } from '../../../workflows/contract/operation.ts';
import { defineStep, type Observation, type RunSide } from '../../step/define-step.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { requireAcceptable } from '../../facts/require-acceptable.ts';
import type { HBaseCluster, TableDescription } from '../../hbase/cluster.ts';
import { toSecondFailsafeName } from '../../names/own-names.ts';
import type { RestoredTableNote } from '../../run-record/note-values.ts';
import { compactsByItself, countUnsafeReferences } from '../../restoring/cloned-references.ts';
import { requireNoDeletedFamily } from '../../restoring/deleted-families.ts';
import { keepServersAt, retireEarlierWals } from '../../restoring/earlier-wals.ts';
import { ensureNamespace } from '../../restoring/ensure-namespace.ts';
import { judgePublished } from '../../restoring/judge-published.ts';
import {
  canRestoreInPlace,
  dropKeepingLimits,
  hasStage,
  keepStage,
  readDroppedLimits,
} from '../../restoring/replaced-table.ts';
import { findLostLimits, judgeLostLimits, readLimits, setLimits } from '../../restoring/table-limits.ts';
import { dropTable } from '../../settling/settle-tables.ts';
import type { StepContext } from '../../step/context.ts';
import { waitUntil } from '../../step/wait-until.ts';

/**
 * The wait for compactions takes minutes, since HBase moves compacted files out of a region's folder only every two
 * minutes.
 */
const COMPACTED = { everyMs: 5_000, limitMs: 10 * 60_000 };

/**
 * Restores a table from a snapshot, under the name that clients use. An existing table is disabled before its failsafe
 * snapshot is taken, so that the failsafe has every acknowledged write.
 *
 * An enabled table is no proof of a restore, since someone else may enable a table that a dead worker left disabled. So
 * the step relies on the run record. Clients may already be writing when the restored table is checked. So if the check
 * fails, the run waits, and only a person undoes the restore.
 */
export const publishRestore = defineStep({
  name: 'publishRestore',
  on: ({ run }) => run.source,
  plan: ({ table: { table, snapshot, before, failsafe, instant, staysDisabled } }) => ({
    command:
      (instant ? `drop '${instant.scratch}'; ` : '') +
      (before === 'absent'
        ? `clone_snapshot '${snapshot}', '${table}'`
        : `disable '${table}'; snapshot '${table}', '${failsafe}'; ` +
          (instant
            ? `drop '${table}'; clone_snapshot '${instant.snapshot}', '${table}'`
            : `restore_snapshot '${snapshot}'; enable '${table}' (or drop and clone_snapshot, if HBase cannot restore it in place)`)) +
      (staysDisabled ? `; disable '${table}'` : ''),
    undo: before === 'absent' ? 'drop the table' : `restore ${failsafe} and enable the table`,
    doneWhen: 'the table has the schema and the regions of the snapshot, and every region is open',
  }),
  observe: async (input, world) => observe(input.table, await open(input, world)),
  apply: async (input, world) => {
    const { table: planned } = input;
    const opened = await open(input, world);
    if (planned.before === 'absent' && !opened.found) await retireEarlierWals(world, [planned.table]);
    if (planned.reusesRegions) await keepServersAt('restore', opened);
    if (!opened.isChecked) {
      await dropScratch(planned, opened);
      await (planned.before === 'absent' ? bringBack(planned, opened) : overwrite(planned, opened));
      await waitForCompactions(planned, { ...(await open(input, world)), ctx: world.ctx });
    }
    if (planned.staysDisabled) await disableWhenRight(planned, await open(input, world));
  },
});

interface PublishState extends RunSide {
  /** Note of a previous attempt that has already changed something. */
  note: RestoredTableNote | undefined;
  found: TableDescription | undefined;
  /** The table's previous content is gone. */
  isReplaced: boolean;
  isChecked: boolean;
}

async function open({ table: { table } }: PublishRestoreInput, { cluster, record }: RunSide): Promise<PublishState> {
  const [notes, found, isReplaced, isChecked] = await Promise.all([
    record.readNotes('restored-table'),
    cluster.readTable(table),
    hasStage(record, table, 'replaced'),
    hasStage(record, table, 'checked'),
  ]);
  const note = notes.find(({ subject }) => subject === table);
  return { cluster, record, note: note?.value as RestoredTableNote | undefined, found, isReplaced, isChecked };
}

async function observe(planned: TablePublication, state: PublishState): Promise<Observation<'publishRestore'>> {
  if (state.isChecked && state.found?.enabled === false) return { done: true, result: {} };
  const why = (await findFlaw(planned, state)) ?? (planned.staysDisabled && `${planned.table} is not disabled`);
  return why === undefined ? { done: true, result: {} } : { done: false, why };
}

async function findFlaw(planned: TablePublication, state: PublishState): Promise<string | undefined> {
  const { cluster, record, note, found, isReplaced } = state;
  const { table } = planned;
  if (!note) return `${table} is not restored`;
  if (!found?.enabled) return `${table} is ${found ? 'disabled' : 'not there'}`;
  if (note.before === 'exists' && !isReplaced) return 'it is as it was';
  if (hasOtherScopes(planned, found)) return `${table} does not have its REPLICATION_SCOPE`;
  const lost = await findLostLimits(cluster, table, await readDroppedLimits(record, note));
  if (lost.length > 0) return `${lost.length} quotas, groups or permissions of ${table} are not set again`;
  const [regions, snapshot] = await Promise.all([
    cluster.listRegions(table),
    cluster.describeSnapshot({ name: toPublished(planned) }),
  ]);
  return judgePublished({ found, regions, snapshot }) ?? (await findUncompacted(planned, state));
}

/**
 * Drops the scratch table, the temporary table in which the restored data was prepared. This must happen before the
 * real table is restored from the scratch table's snapshot.
 *
 * The restored table links to the scratch table's HFiles, and the drop moves those HFiles to HBase's archive folder. On
 * S3, a region cannot follow an HFile into the archive if the region already has that HFile open. Its reads of the
 * HFile then fail until the region is reopened (HB146).
 */
async function dropScratch(planned: TablePublication, { cluster }: RunSide): Promise<void> {
  const scratch = planned.instant?.scratch;
  if (scratch === undefined || (await cluster.readTable(scratch)) === undefined) return;
  await requireWhole(cluster, planned);
  await dropTable(cluster, scratch);
}

async function bringBack(planned: TablePublication, { cluster, record, note, found }: PublishState): Promise<void> {
  const { table, failsafe, scopes } = planned;
  if (found && !note)
    throw refuse(cluster, table, 'was created after the plan, by someone else: it is not overwritten');
  await record.note('restored-table', table, {
    table,
    before: 'absent',
    enabledBefore: false,
    failsafe,
    clonedFrom: toPublished(planned),
    unshipped: scopes && Object.keys(scopes),
  });
  await ensureNamespace({ cluster, record, table: planned });
  if (!found) await cluster.cloneSnapshot(toPublished(planned), table);
  else if (!found.enabled) await cluster.enableTable(table);
}

async function overwrite(planned: TablePublication, state: PublishState): Promise<void> {
  const { cluster, record, note, found, isReplaced } = state;
  const { table } = planned;
  if (!found) {
    const isDroppedByUs = note !== undefined && (await hasFailsafe(cluster, planned));
    if (!isDroppedByUs) throw refuse(cluster, table, 'was removed after the plan; start again to restore it');
    await requireWhole(cluster, planned);
    await cloneInItsPlace(planned, state);
  } else if (!isReplaced) await replace(planned, { ...state, found });
  const now = await cluster.readTable(table);
  if (now && planned.scopes && hasOtherScopes(planned, now))
    await cluster.alterTable(table, { scopes: planned.scopes });
  if (now?.enabled === false) await cluster.enableTable(table);
  await setLimits(cluster, table, await readDroppedLimits(record, note ?? { table }));
}

async function replace(planned: TablePublication, state: RunSide & { found: TableDescription }): Promise<void> {
  const { cluster, record, found } = state;
  const { table, failsafe } = planned;
  await requireWhole(cluster, planned);
  // `chooseWay` may refuse the restore. Call it before the table is disabled, so that a refusal costs clients nothing.
  // It is called again below, when regions can no longer split or merge.
  await chooseWay(cluster, planned);
  await requireNoDeletedFamily(cluster, { table, snapshot: toPublished(planned) });
  const note = await record.note('restored-table', table, {
    table,
    before: 'exists',
    enabledBefore: found.enabled,
    failsafe,
  });
  const second = { table, failsafe: toSecondFailsafeName(note.failsafe) };
  if (found.enabled) {
    if (await hasFailsafe(cluster, second))
      throw refuse(cluster, table, 'was enabled twice by someone else during its restore, so the restore is given up');
    if (await hasFailsafe(cluster, note)) await keepStage(record, table, 'enabled meanwhile');
    await cluster.disableTable(table);
  }
  const way = await chooseWay(cluster, planned);
  await takeFailsafe(cluster, note);
  // The first failsafe is not replaced: a restore whose answer was lost may have changed the table since.
  if (await hasStage(record, table, 'enabled meanwhile')) await takeFailsafe(cluster, second);
  if (way === 'in place') {
    await cluster.restoreSnapshot(planned.snapshot);
    return keepStage(record, table, 'replaced');
  }
  await dropKeepingLimits(state, table);
  await cloneInItsPlace(planned, state);
}

/**
 * @throws Failure `preflight.failed` if dropping the table would lose settings, and the request has not accepted that.
 */
async function chooseWay(cluster: HBaseCluster, planned: TablePublication): Promise<'in place' | 'drop and clone'> {
  const { table, mayLoseLimits } = planned;
  if (await canRestoreInPlace(cluster, { table, snapshot: { name: toPublished(planned) } })) return 'in place';
  if (mayLoseLimits === undefined) {
    const { unread } = await readLimits(cluster, table);
    const refusal = `HBase cannot restore ${table} in place, and it is left as it is`;
    requireAcceptable(judgeLostLimits([table], { cluster: cluster.name, unread }), { refusal, acceptWarnings: [] });
  }
  return 'drop and clone';
}

/**
 * Clones the snapshot under the name of the dropped table. The run record marks the table as replaced first: clients
 * can write to the clone at once, so a retry must not mistake the clone for the old table and replace it again.
 */
async function cloneInItsPlace(planned: TablePublication, { cluster, record }: RunSide): Promise<void> {
  await keepStage(record, planned.table, 'replaced');
  await cluster.cloneSnapshot(toPublished(planned), planned.table);
}

/**
 * Checks, at the start of each attempt, that the snapshot exists and has all its files. HBase itself checks that only
 * after the table is disabled, and reports a missing snapshot as a retryable error (HB108). The failure thrown here is
 * not retried, so the undo runs and enables the table again.
 */
async function requireWhole(cluster: HBaseCluster, planned: TablePublication): Promise<void> {
  const snapshot = toPublished(planned);
  const files = await cluster.readSnapshotFiles(snapshot);
  if (files && files.missing === 0) return;
  const why = files ? `lacks ${files.missing} of its ${files.files} files` : 'does not exist any more';
  const message = `Snapshot ${snapshot} on ${cluster.name} ${why}, so ${planned.table} cannot be restored from it.`;
  throw new Failure('hbase.not-found', message, { cluster: cluster.name, table: planned.table });
}

function waitForCompactions(planned: TablePublication, state: PublishState & { ctx: StepContext }): Promise<void> {
  return waitUntil<void>({ ctx: state.ctx, ...COMPACTED }, async () => {
    const missing = await findUncompacted(planned, state);
    return missing === undefined ? { found: undefined } : { missing, table: planned.table };
  });
}

/**
 * Returns the reason if a cloned table still needs its snapshot. That is so until the table has compacted away the
 * reference files of a split or merge. A table that never compacts gets no reason, so the step does not wait for it:
 * the plan has already said that its snapshot must be kept.
 */
async function findUncompacted(
  planned: TablePublication,
  { cluster, record, found }: PublishState,
): Promise<string | undefined> {
  const { table, before } = planned;
  const isClone = before === 'absent' || (await readDroppedLimits(record, { table })) !== undefined;
  if (!found || !isClone || !compactsByItself(found)) return undefined;
  const references = await countUnsafeReferences(cluster, { table, snapshot: toPublished(planned) });
  return references === 0 ? undefined : `${table} has not compacted ${references} references of a split or merge yet`;
}

async function disableWhenRight(planned: TablePublication, state: PublishState): Promise<void> {
  if (!state.isChecked && (await findFlaw(planned, state)) !== undefined) return;
  await keepStage(state.record, planned.table, 'checked');
  await state.cluster.disableTable(planned.table);
}

function hasOtherScopes({ scopes = {}, instant }: TablePublication, { families }: TableDescription): boolean {
  return instant === undefined && families.some(({ name, scope }) => (scopes[name] ?? scope) !== scope);
}

function toPublished({ snapshot, instant }: TablePublication): SnapshotName {
  return instant?.snapshot ?? snapshot;
}

async function takeFailsafe(
  cluster: HBaseCluster,
  { table, failsafe }: Pick<RestoredTableNote, 'table' | 'failsafe'>,
): Promise<void> {
  if (!(await hasFailsafe(cluster, { failsafe }))) await cluster.takeSnapshot(failsafe, table);
  const files = await cluster.readSnapshotFiles(failsafe);
  if (files && files.missing === 0) return;
  throw refuse(cluster, table, `has no complete failsafe snapshot ${failsafe}: it is not overwritten`);
}

async function hasFailsafe(cluster: HBaseCluster, { failsafe }: Pick<RestoredTableNote, 'failsafe'>): Promise<boolean> {
  return (await cluster.findSnapshots(failsafe)).includes(failsafe);
}

function refuse(cluster: HBaseCluster, table: string, why: string): Failure {
  return new Failure('target.has-data', `${table} on ${cluster.name} ${why}.`, { cluster: cluster.name, table });
}
