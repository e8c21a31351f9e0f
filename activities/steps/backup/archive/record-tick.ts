import {
  type ArchivePlan,
  type ArchiveTick,
  BASE_TAGS,
  type ChainBreak,
  type RecordedTick,
  type RecordTickInput,
} from '../../../../workflows/contract/backup/archive.ts';
import type { TableName } from '../../../../workflows/contract/names.ts';
import { openCatalogue } from '../../../backup/roots/open-catalogue.ts';
import { type AccountedIds, accountIds, type IdAccounts, writeAccounts } from '../../../backup/wals/account-ids.ts';
import { readNewestClockMs } from '../../../facts/read-clocks.ts';
import { defineActivity } from '../../../step/define-step.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import {
  countUnlogged,
  delayBreak,
  diffLineage,
  findMoves,
  type LineageStep,
} from '../../../backup/wals/judge-lineage.ts';
import { unpackNames } from '../../../backup/wals/packed-names.ts';
import { readTickLineage, type TickLineage } from '../../../backup/wals/tick-lineage.ts';
import { findBefore, listStanding, openTick, type TickWorld } from '../../../backup/wals/tick-world.ts';

/**
 * A tick's coverage ends this long before the WAL roll. An edit gets its timestamp just before it is appended, so an
 * edit from just before the roll may land in the next WAL, which is not archived yet.
 */
const IN_FLIGHT_MS = 2_000;

/**
 * COMMIT POINT of a tick (one run of the WAL archive): its record extends the time that can be restored. Changes that a
 * replay cannot cross (breaks) are detected here, after everything else is done.
 */
export const recordTick = defineActivity({
  name: 'recordTick',
  on: ({ plan }) => plan.cluster.name,
  plan: ({ plan }) => ({
    command: `create, if absent, .temporal-hbase/ticks/${plan.set}/<time>.json`,
    undo: 'none: the record stays as long as the window needs it',
    doneWhen: 'the record exists',
  }),
  run: async (input, world) => record(await openTick(input, world), input),
});

async function record(tick: TickWorld, input: RecordTickInput): Promise<RecordedTick> {
  const { archive } = tick;
  const before = await findBefore(tick);
  const covered = toCoverage(input, before?.tick);
  const { accounts, ...seen } = await readTickView(tick, {
    input,
    before: before?.tick,
    hasGap: covered.gap !== undefined,
  });
  const { run, plan } = input;
  // Count only the bulk loads since the previous tick. The oldest of this tick's WALs were also read by that tick,
  // which has counted their loads.
  const isLoaded = Object.values(input.wals.loadedAtMs ?? {}).some(
    (atMs) => atMs >= (before?.tick.coveredToMs ?? Infinity),
  );
  const isRebased = await isDueAfterUnlogged(tick, { breaks: seen.breaks, accounts });
  await writeAccounts(tick, { ...accounts, ...(isRebased && { baseMs: seen.lineageMs }) }, before?.tick);
  const { name, tick: appended } = await archive.appendTick({
    formatVersion: 1,
    set: plan.set,
    clusterId: plan.cluster.clusterId,
    at: plan.createdAt,
    runId: run.runId,
    workflowId: run.workflowId,
    windowMs: plan.request.windowMs,
    tables: plan.watched,
    isFiltered: true,
    ...(before && covered.gap === undefined ? { continues: before.name } : {}),
    ...covered,
    ...seen,
    base: decideBase({
      isBroken: isLoaded || isRebased || isBroken({ ...covered, ...seen }, plan),
      before: before?.tick,
    }),
    archived: unpackNames(input.wals.archived),
    bytes: input.wals.bytes,
  });
  const { coveredFromMs, coveredToMs, gap, breaks, blind, base } = appended;
  return {
    tick: name,
    coveredFromMs,
    coveredToMs,
    ...(gap ? { gap } : {}),
    breaks,
    blind,
    needsBase: base === 'begun',
  };
}

/**
 * Writes without WAL get a new base at most once between two other backups of the set. A client that makes them may keep
 * making them, and then even a backup at every tick would not help.
 */
async function isDueAfterUnlogged(
  { input: { plan }, world }: TickWorld,
  { breaks, accounts: { baseMs } }: Pick<ArchiveTick, 'breaks'> & { accounts: IdAccounts },
): Promise<boolean> {
  if (!breaks.some(({ kind }) => kind === 'unlogged')) return false;
  if (baseMs === undefined) return true;
  const catalogue = await openCatalogue(world.deps, { cluster: plan.cluster.name, rootUri: plan.root.uri });
  return (await catalogue.readOutlines()).backups.some(
    ({ record: { set, cluster, tags, startMs } }) =>
      set === plan.set &&
      cluster.clusterId === plan.cluster.clusterId &&
      tags['base'] !== BASE_TAGS.base &&
      startMs > baseMs,
  );
}

/** Whether a new base backup is needed, because WALs cannot be replayed across a gap or a table's change. */
function isBroken({ gap, breaks }: Pick<ArchiveTick, 'gap' | 'breaks'>, { watched }: ArchivePlan): boolean {
  const ends = new Set<ChainBreak['kind']>(['created', 're-created', 'restored', 'altered']);
  const isEnded =
    gap !== undefined ||
    breaks.some(({ kind, table, movedTo }) => ends.has(kind) && watched.includes(table) && movedTo === undefined);
  return isEnded && watched.length > 0;
}

/**
 * Decides whether this tick starts a needed base backup (`begun`) or leaves it to the next tick (`owed`). It is left to
 * the next tick if the previous tick has started one. Otherwise a job that keeps truncating a table would cause a
 * backup at every tick.
 */
function decideBase({
  isBroken: isNeeded,
  before,
}: {
  isBroken: boolean;
  before: ArchiveTick | undefined;
}): ArchiveTick['base'] {
  if (!isNeeded && before?.base !== 'owed') return undefined;
  return before?.base === 'begun' ? 'owed' : 'begun';
}

type Coverage = Pick<ArchiveTick, 'coveredFromMs' | 'coveredToMs' | 'gap'>;

/** The coverage starts where the previous tick's ended. If WALs were lost or not held, a new chain starts. */
function toCoverage({ holders, wals }: RecordTickInput, before: ArchiveTick | undefined): Coverage {
  const lost = wals.lost.map((name) => `WAL ${name} was kept, but does not exist any more`);
  if (holders.gap !== undefined || lost.length > 0) {
    const at = Math.max(holders.heldFromMs, lost.length > 0 ? holders.closedToMs : 0);
    return { coveredFromMs: at, coveredToMs: at, gap: [...(holders.gap ?? []), ...lost] };
  }
  if (!before) return { coveredFromMs: holders.heldFromMs, coveredToMs: holders.heldFromMs };
  const from = before.coveredToMs;
  const to =
    wals.missing.length > 0
      ? from
      : Math.max(from, holders.closedToMs - Math.max(IN_FLIGHT_MS, holders.uncheckedMs ?? 0));
  return { coveredFromMs: from, coveredToMs: to };
}

type TickView = Pick<
  ArchiveTick,
  'breaks' | 'holder' | 'held' | 'servers' | 'lineage' | 'lineageMs' | 'unlogged' | 'blind'
>;

async function readTickView(
  tick: TickWorld,
  { input, before, hasGap }: { input: RecordTickInput; before: ArchiveTick | undefined; hasGap: boolean },
): Promise<TickView & { accounts: IdAccounts }> {
  const { plan } = input;
  const { cluster, archive } = tick;
  const fromMs = Math.min(...(await cluster.readClocks()).map(({ clockMs }) => clockMs));
  const tables = [...new Set([...plan.watched, ...(before?.tables ?? [])])];
  const [lineage, unlogged, held] = [
    await readTickLineage(cluster, { ...plan.cluster, tables }),
    await cluster.readUnloggedMutations(),
    await listHeld(tick),
  ];
  const toMs = await readNewestClockMs(cluster);
  const { grown, blind } = countUnlogged({ before: before?.unlogged ?? unlogged, now: unlogged });
  const since = { fromMs: before?.lineageMs ?? fromMs, toMs };
  const old = before && (await readBefore(tick, before));
  const changes = old ? await findLate(tick, { input, before: old, now: lineage, ...since }) : [];
  const changed = new Set(changes.map(({ table }) => table));
  const isWhole = input.wals.missing.length === 0;
  const ids = await accountIds(tick, { plan, before: hasGap ? undefined : before, changed, isWhole, toMs });
  const doubted = grown > 0 ? listDoubted(plan.watched, ids) : [];
  const why = `${grown} mutations were written without WAL, to an unknown table`;
  return {
    accounts: ids.accounts,
    breaks: [
      ...changes,
      ...findMoves({ before: old ?? [], now: lineage, ...since }),
      ...ids.breaks,
      ...doubted.map((table): ChainBreak => ({ table, kind: 'unlogged', ...since, why })),
    ],
    ...held,
    lineage: await archive.writeLineage(lineage),
    lineageMs: fromMs,
    unlogged: unlogged.map(({ server, mutations }) => ({ server, mutations })),
    blind: [...blind, ...ids.blind],
  };
}

/**
 * The counters show a batch with both durabilities too, but not its table. If a gap explains them, only the tables that
 * have had writes without WAL are doubted: otherwise one such table would break all others at every tick.
 */
function listDoubted(watched: TableName[], { breaks, unwritten, accounts, hasCountedGap }: AccountedIds): TableName[] {
  return watched
    .filter((table) => !unwritten.has(table) && !breaks.some((one) => one.table === table))
    .filter((table) => !hasCountedGap || accounts.tables[table]?.hasUnlogged);
}

async function findLate(
  { archive }: TickWorld,
  { input: { wals, holders }, ...step }: LineageStep & { input: RecordTickInput },
): Promise<ChainBreak[]> {
  const breaks = diffLineage(step);
  if (wals.missing.length > 0 || breaks.every(({ kind }) => kind === 'created')) return breaks;
  const entries = await Promise.all(unpackNames(wals.archived).map((wal) => archive.readWal(wal)));
  const read = { wals: entries.flatMap((entry) => entry ?? []), closedToMs: holders.closedToMs };
  return breaks.map((one) => {
    const [was, now] = [step.before, step.now].map((tables) => tables.find(({ table }) => table === one.table));
    return was === undefined ? one : delayBreak(one, { ...read, was, now });
  });
}

/**
 * Reads the tables as the previous tick recorded them. If that file is damaged, it counts as empty, so every table is
 * treated as changed.
 */
async function readBefore({ archive }: TickWorld, { lineage, tables }: ArchiveTick): Promise<TickLineage[]> {
  try {
    // A table that had left the set lacks entries since then, so it counts as new if it returns.
    return (await archive.readLineage(lineage)).filter(({ table }) => tables.includes(table));
  } catch (error) {
    if (error instanceof Failure && error.code === 'backup.damaged') return [];
    throw error;
  }
}

async function listHeld({ cluster, archive }: TickWorld): Promise<Pick<TickView, 'holder' | 'held' | 'servers'>> {
  const standing = await listStanding(archive);
  const queues = await Promise.all(standing.map(({ id }) => cluster.listHeldWals(id)));
  const all = queues
    .flat()
    .flatMap(({ server, wals }) => wals.map(({ name, startedMs }) => ({ server, name, startedMs })));
  const held = [...new Map(all.map((wal) => [wal.name, wal])).values()];
  const holder = standing.at(-1)?.id;
  const servers = queues
    .flat()
    .filter(({ live }) => live)
    .map(({ server }) => server);
  return { holder, held, servers: [...new Set(servers)] };
}
