import type { ChainBreak, RestorableInterval } from '../../../workflows/contract/backup/archive.ts';
import type { BackupId, BackupOutline } from '../../../workflows/contract/backup/record.ts';
import type {
  GroupOutline,
  MissingWals,
  TickOutline,
} from '../../../workflows/contract/backup/records/archive-summary.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import { plural, toIso } from '../../../workflows/contract/quantities.ts';
import { findDoubt } from '../catalogue/set-tables.ts';

/**
 * The facts that decide which points in time can be restored. Times are by the servers' clocks. Never modify such an
 * object, since results are cached for it.
 */
export interface ChainFacts {
  clusterId: string;
  ticks: readonly TickOutline[];
  groups: readonly GroupOutline[];
  backups: readonly BackupOutline[];
  /** WALs from before this time may have been deleted (H48). */
  horizonMs: number;
}

/** A stretch of time without a gap in the WALs. */
export interface CoveredSpan {
  fromMs: number;
  toMs: number;
  /** Why the span ends. */
  endsBy: string;
}

/** A base backup, and the time range that a replay from it can reach. */
export interface BaseReach {
  base: BackupOutline;
  /**
   * The earliest point in time that can be restored from this base. The base may contain edits up to this time, and a
   * replay cannot take them back (H42).
   */
  fromMs: number;
  toMs: number;
  /** The base needs the WALs from this time on. */
  walsFromMs: number;
  endsBy: string;
}

export interface WantedInstant {
  tables: readonly TableName[];
  toMs: number;
  backup?: BackupId | undefined;
}

export type InstantAnswer =
  | { base: BackupOutline; fromMs: number }
  | { refused: string; choices: { table: TableName; intervals: RestorableInterval[] }[] };

const NAMED = 3;
const NAMED_TABLES = 10;

/**
 * The time spans without a gap. A tick (one run of the archive) extends the previous tick's span if the previous tick
 * still exists, and no WAL that had to be archived is missing from the index.
 */
export function findSpans({ ticks, groups, horizonMs }: Omit<ChainFacts, 'backups' | 'clusterId'>): CoveredSpan[] {
  const unexpired = groups
    .flatMap(({ missing }) => missing)
    .filter(({ newest }) => newest.some((wal) => (wal.lastMs ?? wal.startedMs) >= horizonMs));
  const missingByTick = Map.groupBy(unexpired, ({ tick }) => tick);
  const spans: CoveredSpan[] = [];
  let before: TickOutline | undefined;
  for (const named of ticks) {
    const { tick } = named;
    const missing = missingByTick.get(named.name) ?? [];
    const last = spans.at(-1);
    const goesOn = last !== undefined && tick.continues === before?.name && last.toMs === tick.coveredFromMs;
    const from = missing.length > 0 ? tick.coveredToMs : tick.coveredFromMs;
    if (goesOn && missing.length === 0) last.toMs = tick.coveredToMs;
    else {
      if (last) last.endsBy = explainGap(named, { before, missing });
      spans.push({ fromMs: from, toMs: tick.coveredToMs, endsBy: '' });
    }
    before = named;
  }
  const newest = spans.at(-1);
  if (newest) newest.endsBy = `the archive ends at ${toIso(newest.toMs)}, after its run of ${before?.tick.at ?? '?'}`;
  return spans
    .map((span) => ({ ...span, fromMs: Math.max(span.fromMs, horizonMs) }))
    .filter(({ fromMs, toMs }) => fromMs <= toMs);
}

function explainGap(
  { name, tick }: TickOutline,
  { before, missing }: { before: TickOutline | undefined; missing: MissingWals[] },
): string {
  const at = `a gap in the WALs before ${toIso(tick.coveredToMs)}`;
  if (missing.length > 0) {
    const names = missing.flatMap(({ newest }) => newest.map((wal) => wal.name)).slice(0, NAMED);
    const count = missing.reduce((sum, one) => sum + one.count, 0);
    return `${at}: ${plural(count, 'archived WAL is', 'archived WALs are')} not in the index, such as ${names.join(', ')}`;
  }
  if (tick.gap !== undefined) return `${at}: ${tick.gap.slice(0, NAMED).join('; ')}`;
  if (tick.continues !== undefined && tick.continues !== before?.name)
    return `${at}: the record of the archive run ${tick.continues} is missing`;
  return `${at}, recorded by the archive run ${name}`;
}

/** Results that are cached for each `ChainFacts`, since they are needed for each of 80 tables and 1,000 backups. */
interface Derived {
  spans: CoveredSpan[];
  /** The changes to each table that a replay cannot cross, such as truncates and bulk loads. Oldest first. */
  breaks: Map<TableName, ChainBreak[]>;
  reaches: Map<TableName, BaseReach[]>;
}

const derived = new WeakMap<ChainFacts, Derived>();

function derive(facts: ChainFacts): Derived {
  const known = derived.get(facts);
  if (known) return known;
  const all = [...facts.ticks.flatMap(({ tick }) => tick.breaks), ...facts.groups.flatMap(({ loads }) => loads)];
  const inOrder = all.toSorted(compareBreaks);
  const made = { spans: findSpans(facts), breaks: Map.groupBy(inOrder, ({ table }) => table), reaches: new Map() };
  derived.set(facts, made);
  return made;
}

function compareBreaks(a: ChainBreak, b: ChainBreak): number {
  return a.fromMs - b.fromMs || a.toMs - b.toMs;
}

/** The times for which the archive has left out the table's entries, since it was not in the set (H114). */
function listAbsences({ ticks }: ChainFacts, table: TableName): ChainBreak[] {
  return ticks.flatMap(({ tick }, at): ChainBreak[] => {
    const { isFiltered, coveredFromMs, coveredToMs } = tick;
    if (!isFiltered || coveredFromMs === coveredToMs || (ticks[at - 1]?.tick ?? tick).tables.includes(table)) return [];
    return [
      { table, kind: 'altered', fromMs: coveredFromMs + 1, toMs: coveredToMs, why: 'the table was not in the set' },
    ];
  });
}

/**
 * The time range that a replay can reach from each base backup of a table, oldest first. A break, such as a truncate,
 * does not limit a base that began after it.
 */
export function findReaches(facts: ChainFacts, table: TableName): BaseReach[] {
  return listReaches(facts, table).filter(({ fromMs, toMs }) => fromMs <= toMs);
}

/**
 * Like `findReaches`, but includes backups with an empty range: a gap or a break in the WALs comes before the backup's
 * own end.
 */
function listReaches(facts: ChainFacts, table: TableName): BaseReach[] {
  return derive(facts).reaches.getOrInsertComputed(table, () => measureReaches(facts, table));
}

function measureReaches(facts: ChainFacts, table: TableName): BaseReach[] {
  const { spans, breaks: byTable } = derive(facts);
  const breaks = [...(byTable.get(table) ?? []), ...listAbsences(facts, table)].toSorted(compareBreaks);
  const { clusterId, horizonMs } = facts;
  const bases = facts.backups.filter(
    (state) => toWalsFromMs(state.record) >= horizonMs && isBase(state, { table, clusterId }),
  );
  return bases
    .toSorted((a, b) => toFromMs(a.record) - toFromMs(b.record))
    .flatMap((base) => {
      const walsFromMs = toWalsFromMs(base.record);
      const span = spans.find(({ fromMs, toMs }) => fromMs <= walsFromMs && walsFromMs <= toMs);
      if (!span) return [];
      const next = breaks.find(({ toMs }) => toMs >= walsFromMs);
      const broken = next !== undefined && next.fromMs <= span.toMs;
      const fromMs = toFromMs(base.record);
      const toMs = broken ? next.fromMs - 1 : span.toMs;
      const endsBy = broken
        ? `${next.movedTo === undefined ? next.kind : 'moved'}, seen at ${toIso(next.toMs)}: ${next.why}`
        : span.endsBy;
      return [{ base, fromMs, toMs, walsFromMs, endsBy }];
    });
}

/** The restorable intervals of a table, oldest first. */
export function findIntervals(facts: ChainFacts, table: TableName): RestorableInterval[] {
  const merged: RestorableInterval[] = [];
  for (const { base, fromMs, toMs, endsBy } of findReaches(facts, table)) {
    const last = merged.at(-1);
    if (last && fromMs <= last.toMs + 1) {
      last.bases.unshift(base.record.id);
      if (toMs > last.toMs) Object.assign(last, { toMs, endsBy });
    } else merged.push({ fromMs, toMs, bases: [base.record.id], endsBy });
  }
  return merged;
}

/**
 * The newest base that brings all these tables to the restore point, and the time from which it needs WALs; or why
 * there is none.
 */
export function judgeInstant(facts: ChainFacts, { tables, toMs, backup }: WantedInstant): InstantAnswer {
  const best = findBase(facts, { tables, toMs, backup });
  if (best) return { base: best.base, fromMs: best.walsFromMs };
  const reaches = tables.map((table) => findReachesTo(facts, table, toMs));
  const choices = tables.map((table) => ({ table, intervals: findIntervals(facts, table) }));
  return { refused: explainRefusal(facts, { tables, toMs, backup, reaches }), choices };
}

/** Like `judgeInstant`, without the reasons for a refusal. */
export function findBase(facts: ChainFacts, { tables, toMs, backup }: WantedInstant): BaseReach | undefined {
  const [first, ...others] = tables;
  return (first === undefined ? [] : findReachesTo(facts, first, toMs)).findLast(
    ({ base }) =>
      (backup === undefined || base.record.id === backup) &&
      others.every((table) => findReachesTo(facts, table, toMs).some((reach) => reach.base === base)),
  );
}

function findReachesTo(facts: ChainFacts, table: TableName, toMs: number): BaseReach[] {
  return listReaches(facts, table).filter((reach) => reach.fromMs <= toMs && toMs <= reach.toMs);
}

function explainRefusal(
  facts: ChainFacts,
  {
    tables,
    toMs,
    backup,
    reaches,
  }: { tables: readonly TableName[]; toMs: number; backup: BackupId | undefined; reaches: BaseReach[][] },
): string {
  const unreached = tables.filter((_, index) => reaches[index]?.length === 0);
  if (unreached.length === 0) {
    const which =
      backup === undefined
        ? 'no single backup can bring all these tables'
        : `backup ${backup} cannot bring these tables`;
    return `${which} to ${toIso(toMs)}`;
  }
  const reasons = unreached.slice(0, NAMED_TABLES).map((table) => explainUnreached(facts, table, toMs));
  const more = unreached.length - reasons.length;
  return [...reasons, ...(more > 0 ? [`and ${more} more tables`] : [])].join(';\n');
}

function explainUnreached(facts: ChainFacts, table: TableName, toMs: number): string {
  const all = findReaches(facts, table);
  const near = all.filter(({ fromMs }) => fromMs <= toMs).at(-1);
  if (near) return `${table}: ${near.endsBy}`;
  const cut = listReaches(facts, table).findLast(({ fromMs }) => fromMs <= toMs);
  if (cut) return `${table}: ${cut.endsBy}`;
  const next = all.find(({ fromMs }) => fromMs > toMs);
  const first = next === undefined ? '' : `; the next time that can be restored is ${toIso(next.fromMs)}`;
  return `${table}: no undamaged backup from before ${toIso(toMs)} has all WALs since its start${first}`;
}

/** Includes tables that were dropped since, because those are the ones that users want to restore. */
export function listSeenTables({ ticks }: Pick<ChainFacts, 'ticks'>): TableName[] {
  return [...new Set(ticks.flatMap(({ tick }) => tick.tables))].toSorted();
}

/** Which backups expiry must keep, so that every instant of the window stays restorable (H48). */
export function findNeededBases(facts: ChainFacts, windowFromMs: number): { bases: Set<BackupId>; walsFromMs: number } {
  const bases = new Set<BackupId>();
  let walsFromMs = windowFromMs;
  for (const table of listSeenTables(facts)) {
    for (const reach of listOldest(findReaches(facts, table), windowFromMs)) {
      bases.add(reach.base.record.id);
      walsFromMs = Math.min(walsFromMs, reach.walsFromMs);
    }
  }
  return { bases, walsFromMs };
}

/**
 * Returns one base for each restorable interval that reaches into the window: the base that the interval's earliest
 * time inside the window needs. That is the interval's newest backup from before the window's start. If the interval
 * has no backup from before the window, it is the interval's first backup.
 */
function listOldest(reaches: readonly BaseReach[], windowFromMs: number): BaseReach[] {
  const open = reaches.filter(({ toMs }) => toMs >= windowFromMs);
  return [...new Set(open.map(({ toMs }) => toMs))].flatMap((end) => {
    const stretch = open.filter(({ toMs }) => toMs === end);
    const before = stretch.filter(({ fromMs }) => fromMs <= windowFromMs);
    return before.at(-1) ?? stretch[0] ?? [];
  });
}

/** Whether a WAL, or a group of them, has writes between these times. */
export function hasWrites(
  { firstMs, lastMs }: Pick<GroupOutline, 'firstMs' | 'lastMs'>,
  { fromMs, toMs }: { fromMs: number; toMs: number },
): boolean {
  return firstMs !== undefined && lastMs !== undefined && lastMs >= fromMs && firstMs <= toMs;
}

/** A base must not be expiring. A partial or damaged backup serves for the tables that it has whole. */
function isBase(state: BackupOutline, { table, clusterId }: { table: TableName; clusterId: string }): boolean {
  const { record, expiringSince } = state;
  return (
    record.cluster.clusterId === clusterId &&
    expiringSince === undefined &&
    record.tables.some((one) => one.table === table) &&
    findDoubt(state, table) === undefined
  );
}

function toFromMs({ endMs, skewMs }: BackupOutline['record']): number {
  return endMs + skewMs;
}

function toWalsFromMs({ startMs, skewMs }: BackupOutline['record']): number {
  return startMs - skewMs;
}
