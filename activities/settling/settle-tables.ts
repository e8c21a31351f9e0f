import { toRubyString } from '../../workflows/contract/shell-words.ts';
import { NOTHING_TO_DO, toCleanCommand } from '../../workflows/contract/kept.ts';
import type { AdoptedTable } from '../../workflows/contract/migration/plan.ts';
import { type FamilyName, splitTableName, type TableName } from '../../workflows/contract/names.ts';
import type { SettledNotes } from '../../workflows/contract/notes.ts';
import type { TableDescription } from '../hbase/table-verbs.ts';
import type { MissingPart } from '../step/wait-until.ts';
import type { HBaseCluster, PeerInfo } from '../hbase/cluster.ts';
import { withSettings } from '../hbase/table-settings.ts';
import { unlessGone } from '../hbase/unless-gone.ts';
import { readCarriedChanges } from '../run-record/carried-changes.ts';
import { readDecisions } from '../run-record/decisions.ts';
import { isPlaceholder } from '../restoring/placeholder.ts';
import type { LiftedFence, NoteValues } from '../run-record/note-values.ts';
import { type Leftover, type NoteCheck, mergeSettled, NOT_OURS, settleEach, type Settling } from './settling.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import { isMigration } from '../run-record/record-files.ts';
import { isOwnName, MOVED_ATTRIBUTE, ownName, scratchNamespace, STALE_ATTRIBUTE } from '../names/own-names.ts';
import { closeWals, readWalFolders } from '../replication/close-wals.ts';
import { listMarkerTakers } from '../replication/marker-takers.ts';

/** A table that was left out of the cutover is settled as undone, since its copy has missed writes. */
export async function settleTargetTables(settling: Settling): Promise<SettledNotes> {
  const leftOut = await listLeftOut(settling);
  return settleEach<'target-table'>(settling, (note) =>
    leftOut.includes(note.subject)
      ? checkTargetTable(note, { ...settling, outcome: 'undone', dropTargetTables: false })
      : checkTargetTable(note, settling),
  );
}

/** Lists the tables that were left out of the cutover, so that their clients are still on the source. */
export async function listLeftOut({ outcome, notes, sourceRecord }: Settling): Promise<TableName[]> {
  if (outcome !== 'completed' || notes.length === 0) return [];
  return (await readDecisions(sourceRecord, await sourceRecord.readMarks())).leftOut ?? [];
}

/**
 * If the run has completed, the table stays. If it is undone, the table is dropped only on request, and only if this
 * run created it.
 */
const checkTargetTable: NoteCheck<NoteValues['target-table']> = async ({ value }, settling) => {
  const { cluster, outcome, dropTargetTables } = settling;
  if (value.isPlaceholder === true) return checkPlaceholder(value.table, settling);
  if (outcome === 'completed') return checkQuotas(value, settling);
  const now = await cluster.readTable(value.table);
  if (!now) return { state: 'settled' };
  if (value.adopted !== undefined) return checkAdopted(now, value.adopted, cluster);
  if (value.fence !== undefined) return checkLiftedFence(now, value.fence, settling);
  if (value.before === 'absent' && dropTargetTables) {
    return { state: 'there', action: 'drop it', act: () => dropTable(cluster, value.table) };
  }
  if (value.before === 'empty' && !(await cluster.hasRows(value.table))) return { state: 'settled' };
  return keepStale(value, settling);
};

/**
 * An adopted table existed on the target before, and is not a copy of ours. So it is neither dropped nor labelled as
 * stale (H63).
 */
function checkAdopted(now: TableDescription, before: AdoptedTable, cluster: HBaseCluster): Leftover {
  const { table, families } = now;
  const keepExisting = <T>(byFamily: Record<FamilyName, T> = {}): Record<FamilyName, T> =>
    Object.fromEntries(Object.entries(byFamily).filter(([family]) => families.some(({ name }) => name === family)));
  const change = { scopes: keepExisting(before.scopes), familyAttributes: keepExisting(before.familyAttributes) };
  const hasScopes = families.every(({ name, scope }) => scope === (change.scopes[name] ?? scope));
  if (!hasScopes || withSettings(now, change).schemaDigest !== now.schemaDigest)
    return { state: 'there', action: 'set its settings back', act: () => cluster.alterTable(table, change) };
  const why = `it was adopted, and stays${now.enabled ? '' : ' disabled,'} with the rows that the run has shipped and repaired. From now on only a peer of your own keeps it up to date`;
  return { state: 'kept', why, command: NOTHING_TO_DO };
}

/**
 * Fences a table again whose fence a rollback or a failback has lifted. If that run is undone, the clients stay on the
 * other cluster, so this table must not accept writes (H9).
 */
async function checkLiftedFence(
  now: TableDescription,
  fence: LiftedFence,
  { cluster, record, run }: Settling,
): Promise<Leftover> {
  const { table } = now;
  const { closedName } = fence;
  const [lacksReadOnly, lacksDisable] = [fence.readOnly && !now.readOnly, !fence.enabled && now.enabled];
  const lacksLabel = fence.moved !== undefined && now.attributes[MOVED_ATTRIBUTE] !== fence.moved;
  const mayBeOpened = closedName !== undefined && (await record.readKept(closedName)) === undefined;
  if (!lacksReadOnly && !lacksDisable && !lacksLabel && !mayBeOpened) return { state: 'settled' };
  const act = async (): Promise<void> => {
    if (mayBeOpened) await record.keepFirst(closedName, async () => table);
    const attributes = {
      ...(fence.isCopy && { [STALE_ATTRIBUTE]: run.runId }),
      ...(lacksLabel && { [MOVED_ATTRIBUTE]: fence.moved ?? null }),
    };
    if (lacksReadOnly || lacksLabel)
      await cluster.alterTable(table, { ...(lacksReadOnly && { readOnly: true }), attributes });
    if (lacksDisable) await cluster.disableTable(table);
  };
  return { state: 'there', action: 'fence it again', act };
}

/**
 * Drops a placeholder (a stand-in table that only absorbs replicated edits), whatever the run's outcome. If a restore
 * or someone else has replaced the placeholder, the new table stays.
 */
async function checkPlaceholder(table: TableName, { cluster, run }: Settling): Promise<Leftover> {
  const now = await cluster.readTable(table);
  if (!now || !isPlaceholder(now, run.runId)) return { state: 'settled' };
  return { state: 'there', action: 'drop it', act: () => dropTable(cluster, table) };
}

/**
 * Sets the planned quotas on a migrated table. That waits until the run has completed, since the quotas would have
 * throttled the restore and the replication.
 */
async function checkQuotas(
  { table, quotas: planned = [] }: NoteValues['target-table'],
  { cluster, record }: Settling,
): Promise<Leftover> {
  const quotas = new Map(Object.entries((await readCarriedChanges(record))?.quotas ?? {})).get(table) ?? planned;
  if (quotas.length === 0 || !(await cluster.readTable(table))) return { state: 'settled' };
  const now = (await cluster.readSurroundings([table])).quotas.map(({ request }) => request);
  const lacking = quotas.filter(({ request }) => !now.includes(request));
  if (lacking.length === 0) return { state: 'settled' };
  const action = `set ${lacking.map(({ subject, text }) => `the quota of ${subject}: ${text}`).join('; ')}`;
  const act = async () => {
    for (const { request } of lacking) await cluster.setQuota(request);
  };
  return { state: 'there', action, act };
}

export async function dropTable(cluster: HBaseCluster, table: TableName): Promise<void> {
  if ((await cluster.readTable(table))?.enabled) await unlessGone(cluster.disableTable(table));
  await unlessGone(cluster.deleteTable(table));
}

async function keepStale({ table, before }: NoteValues['target-table'], settling: Settling): Promise<Leftover> {
  const { cluster, run } = settling;
  const label = () => cluster.alterTable(table, { attributes: { [STALE_ATTRIBUTE]: run.runId } });
  if (await isStanding(settling)) return { state: 'kept', why: KEPT_UP_TO_DATE, command: NOTHING_TO_DO, label };
  const why =
    before === 'absent'
      ? 'this run created it; it is an outdated copy now, and labelled as stale'
      : 'it existed before, empty or as an earlier copy; it holds an outdated copy now, and is labelled as stale';
  const command = toCleanCommand(run.runId, { cluster: cluster.name, kind: 'table', name: table });
  const ways = 'Another migration of the table continues from it, and the command drops it';
  return { state: 'kept', why: `${why}. ${ways}`, command, label };
}

/** Describes the copy of a standing replication. After a failover, it is the table that clients use. */
const KEPT_UP_TO_DATE =
  'the copy, with the writes that had arrived when the replication ended; clients may use it by now';

/**
 * Whether the run is a standing replication, whose copy clients may use after a failover. If the plan is unreadable,
 * the answer is yes, so that no command that destroys the copy is suggested.
 */
async function isStanding({ sourceRecord }: Settling): Promise<boolean> {
  try {
    const plan = await sourceRecord.readPlan();
    return isMigration(plan) && plan.request.standing !== undefined;
  } catch (error) {
    if (error instanceof Failure && !error.retryable) return true;
    throw error;
  }
}

/**
 * Rolls all WALs, and then drops the marker tables, which have the run's test rows. This runs after the migration's
 * last write.
 *
 * A peer that someone adds later starts with the open WALs (HB7). Without the roll, that peer would be stuck forever on
 * the run's entries: test rows, and rows with the run's replication scope. A server that does not roll is reported, and
 * does not block the run.
 */
export async function settleMarkerTables(settling: Settling): Promise<SettledNotes> {
  const { cluster, run, dryRun, world } = settling;
  const kept: SettledNotes['kept'] = [];
  if (!dryRun && cluster.name === run.source && run.source !== run.target) {
    const holder = ownName(run.runId);
    const before = await readWalFolders(cluster, holder);
    const late = ({ missing }: MissingPart) => {
      const why = `${missing}: until it has rolled, a new peer of ${cluster.name} may stop at entries of this run`;
      kept.push({ subject: 'entries in WALs', why, command: "wal_roll '<server>'" });
      return before;
    };
    await closeWals({ cluster, ctx: world.ctx }, { holder, before, late });
  }
  return mergeSettled([await settleEach<'marker-table'>(settling, checkRecordedMarkerTable), { settled: [], kept }]);
}

const checkRecordedMarkerTable: NoteCheck<NoteValues['marker-table']> = async ({ subject: table }, settling) => {
  const { cluster, run, world, isSourceLost } = settling;
  if (!(await cluster.readTable(table))) return { state: 'settled' };
  // A note is a file that anyone may edit; only a table with our own name is ever dropped.
  if (!isOwnName(splitTableName(table).qualifier, run.runId)) return NOT_OURS;
  const takers = isSourceLost ? [] : await listMarkerTakers(await world.deps.cluster(run.source), table);
  if (takers.length > 0) return keepForOthers(table, takers, settling);
  return { state: 'there', action: 'drop it', act: () => dropTable(cluster, table) };
};

/**
 * Keeps a marker table that other peers replicate. They may still have entries of the table in their queues, and would
 * be stuck forever if it were dropped.
 */
function keepForOthers(table: TableName, takers: PeerInfo[], { run, cluster }: Settling): Leftover {
  const ids = takers.map(({ id }) => id).join(', ');
  const why = `peer ${ids} of ${run.source} ships it and may still have entries of it in its queue: exclude it there, or wait until that peer has shipped everything`;
  return {
    state: 'kept',
    why,
    command: toCleanCommand(run.runId, { cluster: cluster.name, kind: 'table', name: table }),
  };
}

/** A namespace is removed only after an undo, only if this run created it, and only if it is empty. */
export const checkNamespace: NoteCheck<NoteValues['namespace']> = async ({ subject: namespace }, settling) => {
  const { cluster, outcome } = settling;
  if (outcome === 'completed') return { state: 'settled' };
  if (!(await cluster.listNamespaces()).includes(namespace)) return { state: 'settled' };
  const tables = (await cluster.listTables()).filter((table) => splitTableName(table).namespace === namespace);
  const command = `drop_namespace ${toRubyString(namespace)}`;
  if (tables.length > 0) return { state: 'kept', why: `it holds ${tables.slice(0, 5).join(', ')}`, command };
  return { state: 'there', action: 'remove it', act: () => unlessGone(cluster.deleteNamespace(namespace)) };
};

/**
 * Drops the scratch namespace of a drill (a test restore), however the drill ended. Everything in that namespace
 * belongs to the drill.
 */
export const checkScratch: NoteCheck<NoteValues['scratch']> = async ({ subject: namespace }, { cluster, run }) => {
  if (!(await cluster.listNamespaces()).includes(namespace)) return { state: 'settled' };
  // A note is a file that anyone may edit; only a namespace with our own name is ever dropped.
  if (namespace !== scratchNamespace(run.runId)) return NOT_OURS;
  return {
    state: 'there',
    action: 'drop its tables, then the namespace',
    act: () => dropNamespace(cluster, namespace),
  };
};

async function dropNamespace(cluster: HBaseCluster, namespace: string): Promise<void> {
  const tables = (await cluster.listTables()).filter((table) => splitTableName(table).namespace === namespace);
  for (const table of tables) await dropTable(cluster, table);
  await unlessGone(cluster.deleteNamespace(namespace));
}
