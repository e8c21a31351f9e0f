import { toRubyString, toShellWord } from '../../workflows/contract/shell-words.ts';
import { NOTHING_TO_DO, toSnapshotCommand } from '../../workflows/contract/kept.ts';
import type { SnapshotName, TableName } from '../../workflows/contract/names.ts';
import type { SettledNotes } from '../../workflows/contract/notes.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import type { HBaseCluster, TableDescription } from '../hbase/cluster.ts';
import { unlessGone } from '../hbase/unless-gone.ts';
import { toSecondFailsafeName, toUndoneName } from '../names/own-names.ts';
import type { NoteValues, RestoredTableNote } from '../run-record/note-values.ts';
import type { RunRecord } from '../run-record/run-record.ts';
import { formatReplicate } from '../replication/scope-command.ts';
import { countUnsafeReferences } from '../restoring/cloned-references.ts';
import { keepServersAt, retireWalsAfter } from '../restoring/earlier-wals.ts';
import {
  canRestoreInPlace,
  dropKeepingLimits,
  hasStage,
  keepStage,
  readDroppedLimits,
} from '../restoring/replaced-table.ts';
import { setLimits } from '../restoring/table-limits.ts';
import type { RunSide } from '../step/define-step.ts';
import { waitUntil } from '../step/wait-until.ts';
import { type Leftover, type NoteCheck, settleEach, type Settling } from './settling.ts';
import { dropTable } from './settle-tables.ts';
import { lendsMobFiles } from '../restoring/mob-files.ts';

/** WARNING: these names are in run records. */
const [UNDONE_TABLES, WALS_RETIRED] = ['tables of the undo', 'WALs of the undo retired'];

/** An undo is a restore too. A crash must not replay the writes that it has discarded into the old tables (H58). */
export async function settleRestoredTables(settling: Settling): Promise<SettledNotes> {
  const { record, notes, outcome, dryRun } = settling;
  const settle = (): Promise<SettledNotes> => settleEach<'restored-table'>(settling, checkRestoredTable);
  if (outcome === 'completed' || dryRun) return settle();
  // Each note goes when its table is back, so a later attempt needs a list of its own.
  if (notes.some(({ value }) => (value as RestoredTableNote | null)?.before === 'exists')) {
    await keepServersAt('undo', settling);
    await record.keepFirst(UNDONE_TABLES, async () => notes.map(({ subject }) => subject));
  }
  const { settled, kept } = await settle();
  const why = await retireWalsOfUndo(settling);
  return { settled, kept: why === undefined ? kept : [...kept, { subject: 'in WALs', why, command: NOTHING_TO_DO }] };
}

async function retireWalsOfUndo(settling: Settling): Promise<string | undefined> {
  const { record, world } = settling;
  const tables: TableName[] = [];
  for (const table of ((await record.readKept(UNDONE_TABLES))?.value as TableName[] | undefined) ?? [])
    if (await mayHaveNewWrites(record, table)) tables.push(table);
  if (tables.length === 0) return undefined;
  const { why } = await record.keepFirst(WALS_RETIRED, async () => ({
    why: await retireWalsAfter('undo', { ...settling, ctx: world.ctx }, tables),
  }));
  return why && `${why}. Compare these tables with a backup`;
}

/** Whether clients could write to the table after its failsafe snapshot was taken. */
async function mayHaveNewWrites(record: RunRecord, table: TableName): Promise<boolean> {
  return (await hasStage(record, table, 'replaced')) || hasStage(record, table, 'enabled meanwhile');
}

/**
 * If the run has completed, the restored table stays, and its previous content stays in a snapshot until someone
 * removes it. If the run is undone, a table that it created is dropped, and a table that it overwrote gets its old
 * content back. What clients have written meanwhile stays in a snapshot.
 */
const checkRestoredTable: NoteCheck<NoteValues['restored-table']> = async ({ value }, settling) => {
  if (value.merged !== undefined || value.copiedFrom !== undefined) return checkMerged(value, settling);
  if (settling.outcome === 'completed') {
    return value.unshipped ? checkUnshipped(value, settling) : checkFailsafe(value, settling);
  }
  return value.before === 'absent' ? checkCreated(value, settling) : checkOverwritten(value, settling);
};

function checkMerged({ merged, copiedFrom }: RestoredTableNote, { outcome, cluster }: Settling): Leftover {
  if (outcome === 'completed') return { state: 'settled' };
  if (copiedFrom !== undefined) {
    const what = `it existed before; cells of ${copiedFrom} may be in it, and stay there. Copying them again does no harm`;
    return {
      state: 'kept',
      why: what,
      command: `temporal-hbase copy --source ${toShellWord(copiedFrom)} --target ${cluster.name} …`,
    };
  }
  const why = `it existed before; cells of chain ${merged} may be in it, and stay there. Importing them again does no harm`;
  return {
    state: 'kept',
    why,
    command: `temporal-hbase backup import --cluster ${cluster.name} --chain ${toShellWord(merged ?? '')} …`,
  };
}

/**
 * Reports the restored families that are still without their replication scope. The table did not exist before, so
 * there is no snapshot of its old content to report.
 */
async function checkUnshipped({ table, unshipped = [] }: RestoredTableNote, { cluster }: Settling): Promise<Leftover> {
  const families = (await cluster.readTable(table))?.families.filter(({ scope }) => scope === 0) ?? [];
  const left = families.map(({ name }) => name).filter((name) => unshipped.includes(name));
  if (left.length === 0) return { state: 'settled' };
  const why = `${table} is not replicated: copy it to the other cluster first, then set its scope`;
  return { state: 'kept', why, command: formatReplicate(table, left) };
}

function checkFailsafe(note: RestoredTableNote, { cluster }: Settling): Promise<Leftover> {
  const { table, failsafe } = note;
  return reportKept(cluster, [
    { snapshot: failsafe, why: `${table} as it was before the restore` },
    toSecondFailsafe(note),
  ]);
}

interface KeptSnapshot {
  snapshot: SnapshotName;
  why: string;
}

function toSecondFailsafe({ table, failsafe }: RestoredTableNote): KeptSnapshot {
  const why = `${table} with what clients wrote after someone had enabled it during the restore`;
  return { snapshot: toSecondFailsafeName(failsafe), why };
}

/** Reports those of the snapshots that exist. */
async function reportKept(cluster: HBaseCluster, snapshots: KeptSnapshot[]): Promise<Leftover> {
  const exist = await Promise.all(snapshots.map(({ snapshot }) => hasSnapshot(cluster, snapshot)));
  const kept = snapshots.filter((_, at) => exist[at]);
  if (kept.length === 0) return { state: 'settled' };
  return {
    state: 'kept',
    why: kept.map(({ snapshot, why }) => `${snapshot}: ${why}`).join('; '),
    command: toSnapshotCommand(cluster.name, ...kept.map(({ snapshot }) => snapshot)),
  };
}

/** Clients may have used the table since it has had its name. An import or a copy of 0.6.0 has noted no `failsafe`. */
async function checkCreated(note: RestoredTableNote, settling: Settling): Promise<Leftover> {
  const { cluster } = settling;
  const { table, failsafe } = note;
  if (!(await cluster.readTable(table))) return reportKept(cluster, failsafe === '' ? [] : [toUndone(note)]);
  const act = async (): Promise<void> => {
    await requireNotStuck(table, settling);
    if (failsafe !== '' && (await mayHaveNewCells(note, cluster))) await keepOwnFiles(note, cluster);
    await dropTable(cluster, table);
  };
  return { state: 'there', action: 'drop it', act };
}

/** The cells of an import or a copy keep their timestamps, so one from after the table's creation is a client's. */
async function mayHaveNewCells({ table, createdMs }: RestoredTableNote, cluster: HBaseCluster): Promise<boolean> {
  if (createdMs === undefined || !(await cluster.isTableEnabled(table))) return true;
  // No write may come between this look and the drop.
  await cluster.alterTable(table, { readOnly: true });
  const since = { fromMs: createdMs, toMs: Number.MAX_SAFE_INTEGER };
  if ((await cluster.listTouchedRows({ table, ...since, startRow: '', limit: 1 })).rows.length === 0) return false;
  await cluster.alterTable(table, { readOnly: false });
  return true;
}

/** A clone that no one has written to, and that has not compacted, only has links to the files that it was made from. */
async function keepOwnFiles(note: RestoredTableNote, cluster: HBaseCluster): Promise<void> {
  const { table, failsafe, clonedFrom } = note;
  const snapshot = toUndoneName(failsafe);
  if (await cluster.isTableEnabled(table)) {
    // A snapshot of an earlier attempt lacks what was written since someone enabled the table.
    await unlessGone(cluster.deleteSnapshot(snapshot));
    await cluster.disableTable(table);
  }
  await keepUndone(note, cluster);
  if (clonedFrom === undefined) return;
  const [now, cloned] = await Promise.all([snapshot, clonedFrom].map((name) => cluster.listSnapshotFiles({ name })));
  const known = new Set(cloned?.map(({ path }) => path));
  if (now?.every(({ path }) => known.has(path))) await cluster.deleteSnapshot(snapshot);
}

function toUndone({ table, failsafe }: RestoredTableNote): KeptSnapshot {
  const why = `${table} as it was when the run was undone, with what clients had written to it until then`;
  return { snapshot: toUndoneName(failsafe), why };
}

/**
 * Undoes the restore over an existing table, from the failsafe: a snapshot of the old table, taken after it was
 * disabled. The undo deletes the failsafe at its end, so an existing failsafe means that the undo is still pending. The
 * exception is a failsafe that has to stay, because the table still reads its files. The run record then has the stage
 * `failsafe needed`.
 */
async function checkOverwritten(note: RestoredTableNote, settling: Settling): Promise<Leftover> {
  const { cluster, record } = settling;
  const { table, failsafe, enabledBefore } = note;
  const [now, isTaken] = await Promise.all([cluster.readTable(table), hasSnapshot(cluster, failsafe)]);
  const isNeeded = isTaken && (await hasStage(record, table, 'failsafe needed'));
  if (isTaken && !isNeeded)
    return { state: 'there', action: 'restore it as it was before', act: () => giveBack(note, settling) };
  if (now && enabledBefore && !now.enabled)
    return { state: 'there', action: 'enable it', act: () => cluster.enableTable(table) };
  return reportKept(cluster, [
    ...(isNeeded ? [{ snapshot: failsafe, why: `${table} still reads its files; the command compacts it first` }] : []),
    toSecondFailsafe(note),
    toUndone(note),
  ]);
}

/**
 * Gives the table its old content back from the failsafe snapshot. A retry must not restore the snapshot again once
 * clients can write to the table, or their writes would be lost. There are two cases:
 * - A table that is restored in place is enabled only after the snapshot is deleted, or recorded as having to stay.
 * - A clone is enabled at once. So the stage `given back` is recorded before the cloning, and a retry that finds both
 *   this stage and the table leaves the content alone.
 */
async function giveBack(note: RestoredTableNote, settling: Settling): Promise<void> {
  const { cluster, record } = settling;
  const { table, failsafe, enabledBefore } = note;
  await requireWhole(cluster, { table, snapshot: failsafe });
  await requireNotStuck(table, settling);
  const found = await cluster.readTable(table);
  if (!found || !(await hasStage(record, table, 'given back'))) await putBack(note, { ...settling, found });
  await setLimits(cluster, table, await readDroppedLimits(record, note));
  // A restore in place also clones the regions that the table lacks, with their references.
  const hasUnsafeReferences = (await countUnsafeReferences(cluster, { table, snapshot: failsafe })) > 0;
  const isNeeded = hasUnsafeReferences || (await lendsMobFiles(cluster, failsafe));
  const isEnabled = (await cluster.readTable(table))?.enabled === true;
  if (isEnabled && !enabledBefore) await cluster.disableTable(table);
  await (isNeeded ? keepStage(record, table, 'failsafe needed') : unlessGone(cluster.deleteSnapshot(failsafe)));
  if (enabledBefore && !isEnabled) await cluster.enableTable(table);
}

async function putBack(
  note: RestoredTableNote,
  { cluster, record, found }: RunSide & { found: TableDescription | undefined },
): Promise<void> {
  const { table, failsafe } = note;
  if (found) {
    if (found.enabled && (await hasSnapshot(cluster, toUndoneName(failsafe))))
      throw toEnabledDuringUndo(cluster, table);
    const isReplaced = await hasStage(record, table, 'replaced');
    if (found.enabled && !isReplaced) await keepStage(record, table, 'enabled meanwhile');
    if (found.enabled) await cluster.disableTable(table);
    if (await mayHaveNewWrites(record, table)) await keepUndone(note, cluster);
    if (await canRestoreInPlace(cluster, { table, snapshot: { name: failsafe } }))
      return cluster.restoreSnapshot(failsafe);
    await dropKeepingLimits({ cluster, record }, table);
  }
  await keepStage(record, table, 'given back');
  await cluster.cloneSnapshot(failsafe, table);
}

function toEnabledDuringUndo({ name }: HBaseCluster, table: TableName): Failure {
  const quoted = toRubyString(table);
  const message =
    `Someone has enabled ${table} on ${name} while its restore was being undone, and no snapshot has the writes since. ` +
    `Run \`disable ${quoted}\`, and take a snapshot if you need them. The next undo then gives the table its old content back.`;
  return new Failure('target.has-data', message, { cluster: name, table });
}

/** The master retries forever to open a region, and meanwhile starts no snapshot, disable or drop of its table. */
const STUCK = { everyMs: 2_000, afterMs: 120_000 };

/** Waits until the master has opened the table's regions, and fails if that makes no progress. */
async function requireNotStuck(table: TableName, { cluster, world: { ctx } }: Settling): Promise<void> {
  let last = { waitsFor: '', sinceMs: ctx.nowMs() };
  await waitUntil<void>({ ctx, everyMs: STUCK.everyMs }, async () => {
    const [locks] = await cluster.readTableLocks([table]);
    const unopened = locks?.waitsFor.filter((what) => / is (OPENING|FAILED_OPEN)$/.test(what)) ?? [];
    if (unopened.length === 0) return { found: undefined };
    const waitsFor = unopened
      .map((what) => what.replace(/ is \w+$/, ''))
      .toSorted()
      .join(', ');
    if (waitsFor !== last.waitsFor) last = { waitsFor, sinceMs: ctx.nowMs() };
    if (ctx.nowMs() - last.sinceMs < STUCK.afterMs) return { missing: `${waitsFor} of ${table} is not open`, table };
    const message =
      `${cluster.name}: ${waitsFor} of ${table} does not open, and HBase changes nothing of the table until then. ` +
      'The log of its region server says why. If the table existed before, its failsafe snapshot stays, and can be cloned under another name.';
    throw new Failure('hbase.refused', message, { cluster: cluster.name, table });
  });
}

/**
 * Takes a snapshot of the restored table, to keep what clients may have written to it (I1). A snapshot from an earlier
 * attempt is not replaced, since the undo may already have given the table its old content back.
 */
async function keepUndone({ table, failsafe }: RestoredTableNote, cluster: HBaseCluster): Promise<void> {
  const snapshot = toUndoneName(failsafe);
  if (!(await hasSnapshot(cluster, snapshot))) {
    // The values behind these links are those of the backup, and no client's.
    await cluster.removeMobLinks(table);
    await cluster.takeSnapshot(snapshot, table);
  }
  await requireWhole(cluster, { table, snapshot });
}

async function requireWhole(
  cluster: HBaseCluster,
  { table, snapshot }: { table: TableName; snapshot: SnapshotName },
): Promise<void> {
  const files = await cluster.readSnapshotFiles(snapshot);
  if (files && files.missing === 0) return;
  const message = `${cluster.name}: ${snapshot}, without which ${table} is not given back, is incomplete.`;
  throw new Failure('hbase.failed', message, { cluster: cluster.name, table });
}

async function hasSnapshot(cluster: HBaseCluster, wanted: SnapshotName): Promise<boolean> {
  return (await cluster.findSnapshots(wanted)).includes(wanted);
}
