/**
 * Keeps account of the sequence IDs of one table on one cluster. Each write takes an ID of its region, so an ID that no
 * WAL accounts for may be a write without WAL (H19).
 */
import type { IdRange, LastIds, LoggedIds } from '../hbase/sequence-verbs.ts';

/** WARNING: stored in checkpoints and run records; only add optional fields. */
export interface IdLedger {
  /** When the last IDs that it is settled up to were read, by a worker's clock. Absent if that never happened. */
  readAtMs?: number | undefined;
  /** By encoded name. */
  regions: Record<string, RegionAccount>;
}

interface RegionAccount {
  /**
   * All IDs up to this one are explained. It is 0 if the server does not tell its last ID, and absent for a region that
   * only the WALs have shown so far.
   */
  until?: number | undefined;
  /** What the WALs have shown since. */
  logged?: (LoggedIds & { isCondensed?: true }) | undefined;
  /** It has opened in the WALs, but the last reading lacks it, since it was created just afterwards. */
  isAwaited?: true;
  /** It has rows of a region whose IDs were not explained. */
  isSuspect?: true;
}

/** The last IDs of a table's regions, and when they were read. */
export type IdReading = Omit<LastIds, 'table'> & { atMs: number };

interface SuspectIds {
  ranges: IdRange[];
  /** No WAL has any of these IDs, so a cell with one of them was written without WAL. */
  isExact: boolean;
}

/** The unexplained IDs of a region up to `untilId`, and where their cells would be. */
export interface RegionGaps extends SuspectIds {
  region: string;
  untilId: number;
  /** The files that its flushes wrote from the first gap to `untilId`. Absent if the WALs do not name them all. */
  flushed: string[] | undefined;
  /** False if it has closed at `untilId`, or has gone. */
  isOpen: boolean;
}

export interface Gaps {
  gaps: RegionGaps[];
  /** The regions that have no known past. */
  whole: string[];
}

export interface Suspects {
  byIds: (SuspectIds & { region: string })[];
  /** The open regions that must be compared whole. */
  whole: string[];
}

/**
 * More runs of one region are condensed. On HBase 1.x each increment leaves a gap, so a backlog of hours could fill the
 * worker's memory.
 */
const MAX_RUNS = 20_000;

export function openLedger({ ids, atMs }: IdReading): IdLedger {
  return { readAtMs: atMs, regions: Object.fromEntries(Object.entries(ids).map(([name, until]) => [name, { until }])) };
}

/** The pages may come in any order, and more than once. */
export function addLogged({ regions }: IdLedger, page: Record<string, LoggedIds>): void {
  for (const [name, { runs, marks, lastEdit }] of Object.entries(page)) {
    const logged = ((regions[name] ??= {}).logged ??= { runs: [], marks: [], lastEdit: 0 });
    logged.runs = joinRuns([...logged.runs, ...runs]);
    logged.marks.push(...marks);
    logged.lastEdit = Math.max(logged.lastEdit, lastEdit);
    if (logged.runs.length <= MAX_RUNS) continue;
    // Forgetting the runs in between turns their IDs into one long gap.
    logged.runs.splice(1, logged.runs.length - 2);
    logged.isCondensed = true;
  }
}

/**
 * Settles the ledger up to a reading, and returns the IDs that only the regions' files or rows can explain. The WALs
 * that have been added must have every entry from before the reading.
 *
 * @param trustsEntries false for a table that has had a write without WAL. In a batch with logged writes, such a write
 * shares their ID, so all IDs of a region that was written are suspect.
 */
export function settleLedger(ledger: IdLedger, reading: IdReading, trustsEntries: boolean): Suspects {
  const { regions } = ledger;
  settleGone(ledger, { listed: [...Object.keys(reading.ids), ...reading.closed], trustsEntries });
  const found: Suspects = { byIds: [], whole: [] };
  for (const [region, lastId] of Object.entries(reading.ids)) {
    const account = regions[region] ?? {};
    const untilId = lastId > 0 ? lastId : Math.max(account.until ?? 0, getHighestLogged(account));
    const fromId = findStart(account);
    const hasNoPast = fromId === undefined && account.until === undefined && ledger.readAtMs !== undefined;
    // Without an earlier reading, the account begins with the first entry.
    const firstId = fromId === undefined ? (account.logged?.runs[0]?.[0] ?? Infinity) : fromId + 1;
    const suspects = findSuspectIds(account, [firstId, untilId], trustsEntries);
    if (hasNoPast || account.isSuspect) found.whole.push(region);
    else
      found.byIds.push(...suspects.map(({ ranges, isExact }) => ({ region, ranges, isExact: isExact && lastId > 0 })));
    regions[region] = { until: untilId, logged: keepLater(account, untilId) };
  }
  ledger.readAtMs = reading.atMs;
  return found;
}

/** Like `settleLedger`, for a caller that can read the files of regions which have closed. The reading lacks a disabled table. */
export function settleGaps(ledger: IdLedger, reading: IdReading | undefined): Gaps {
  const { regions } = ledger;
  const gaps: RegionGaps[] = [];
  for (const [region, account] of Object.entries(regions)) {
    if (reading?.ids[region] !== undefined || account.isSuspect || !hasClosed(account)) continue;
    gaps.push(...findClosedGaps(region, account, getHighestLogged(account)));
    delete regions[region];
  }
  if (reading === undefined) return { gaps, whole: [] };
  const before = { ...regions };
  const { byIds, whole } = settleLedger(ledger, reading, true);
  for (const suspect of byIds) {
    const untilId = regions[suspect.region]?.until ?? 0;
    const flushed = listFlushed(before[suspect.region] ?? {}, suspect.ranges, untilId);
    gaps.push({ ...suspect, untilId, flushed, isOpen: true });
  }
  return { gaps, whole };
}

/** The gaps of a table from before it was dropped or replaced. Its ledger is of no use afterwards. */
export function listLastGaps({ regions }: IdLedger, reading: IdReading | undefined): Gaps {
  const gaps = Object.entries(regions).flatMap(([region, account]) => {
    const closes = account.logged?.marks.flatMap(([id, kind]) => (kind === 'close' ? [id] : [])) ?? [];
    if (closes.length > 0) return findClosedGaps(region, account, Math.max(...closes));
    // A region that has neither a past nor a close belongs to the new table.
    if (account.until === undefined) return [];
    const untilId = Math.max(getHighestLogged(account), reading?.ids[region] ?? 0);
    return findClosedGaps(region, account, untilId).map((one) => ({ ...one, flushed: undefined }));
  });
  return { gaps, whole: [] };
}

function findClosedGaps(region: string, account: RegionAccount, untilId: number): RegionGaps[] {
  return findSuspectIds(account, [(findStart(account) ?? Infinity) + 1, untilId], true).map((suspect) => ({
    ...suspect,
    region,
    untilId,
    flushed: listFlushed(account, suspect.ranges, untilId),
    isOpen: false,
  }));
}

function listFlushed({ logged }: RegionAccount, ranges: IdRange[], untilId: number): string[] | undefined {
  const marks = logged?.marks.filter(([id]) => id > (ranges[0]?.[0] ?? 0) && id <= untilId) ?? [];
  const ended = new Map(marks.flatMap(([id, kind, ...files]) => (kind === 'flushed' ? [[id, files] as const] : [])));
  return marks.every(([id, kind]) => kind !== 'flush' || ended.has(id)) ? [...ended.values()].flat() : undefined;
}

/** Removes the regions that have split or merged. If one has unexplained IDs, its rows are in the new regions. */
function settleGone(
  { regions }: IdLedger,
  { listed, trustsEntries }: { listed: string[]; trustsEntries: boolean },
): void {
  const present = new Set(listed);
  const newcomers = listed.filter((name) => regions[name]?.until === undefined);
  for (const [name, account] of Object.entries(regions)) {
    if (present.has(name)) continue;
    const isExplained = hasEndedWell(account, trustsEntries);
    if (
      !isExplained &&
      account.until === undefined &&
      !account.isAwaited &&
      !account.isSuspect &&
      !hasClosed(account)
    ) {
      account.isAwaited = true;
      continue;
    }
    delete regions[name];
    // The successors of a region that was awaited in vain are no longer new.
    for (const heir of isExplained ? [] : account.isAwaited ? listed : newcomers)
      (regions[heir] ??= {}).isSuspect = true;
  }
}

/**
 * The last ID that needs no explanation. A region that opens after a crash may use IDs again that the lost memory of
 * its server had taken, so an opening can set the account back.
 */
function findStart({ until, logged }: RegionAccount): number | undefined {
  const openings = logged?.marks.flatMap(([id, kind]) => (kind === 'open' ? [id] : [])) ?? [];
  const starts = [...(until ? [until] : []), ...openings];
  return starts.length === 0 ? undefined : Math.min(...starts);
}

function hasEndedWell(account: RegionAccount, trustsEntries: boolean): boolean {
  if (account.isSuspect) return false;
  const fromId = findStart(account);
  // The WALs still name a region that had gone before the ledger began.
  if (fromId === undefined) return true;
  const span: IdRange = [fromId + 1, getHighestLogged(account)];
  return hasClosed(account) && findSuspectIds(account, span, trustsEntries).length === 0;
}

function hasClosed(account: RegionAccount): boolean {
  return account.logged?.marks.some(([id, kind]) => kind === 'close' && id === getHighestLogged(account)) === true;
}

function findSuspectIds({ logged }: RegionAccount, span: IdRange, trustsEntries: boolean): SuspectIds[] {
  const { runs = [], marks = [], lastEdit = 0, isCondensed = false } = logged ?? {};
  if (span[0] > span[1]) return [];
  const inOrder = marks.filter(([id]) => id <= span[1]).toSorted(([a], [b]) => a - b);
  // Markers are known even where their runs were forgotten, so they may lie inside a gap.
  const gaps = listGaps(runs, span).filter((gap) => isCondensed || !isInnocent(gap, inOrder));
  return [
    ...(gaps.length > 0 ? [{ ranges: gaps, isExact: !isCondensed }] : []),
    ...(!trustsEntries && lastEdit >= span[0] ? [{ ranges: [span], isExact: false }] : []),
  ];
}

/**
 * A write stays in memory until a flush. So a gap has none if the region had nothing in memory later, without a flush
 * in between. Nor can anything be written between a close and the next entry, which is the region's opening.
 */
function isInnocent([first, last]: IdRange, marks: LoggedIds['marks']): boolean {
  const [, next] = marks.find(([id]) => id > last) ?? [];
  return next === 'empty' || next === 'close' || marks.some(([id, kind]) => kind === 'close' && id === first - 1);
}

function listGaps(runs: readonly IdRange[], [first, last]: IdRange): IdRange[] {
  const gaps: IdRange[] = [];
  let next = first;
  for (const [from, to] of runs) {
    if (from > last) break;
    if (from > next) gaps.push([next, from - 1]);
    next = Math.max(next, to + 1);
  }
  return next > last ? gaps : [...gaps, [next, last]];
}

function joinRuns(runs: IdRange[]): IdRange[] {
  const joined: IdRange[] = [];
  for (const [from, to] of runs.toSorted(([a], [b]) => a - b)) {
    const last = joined.at(-1);
    if (last !== undefined && from <= last[1] + 1) last[1] = Math.max(last[1], to);
    else joined.push([from, to]);
  }
  return joined;
}

function getHighestLogged({ logged }: RegionAccount): number {
  return logged?.runs.at(-1)?.[1] ?? 0;
}

function keepLater(account: RegionAccount, untilId: number): RegionAccount['logged'] {
  const { logged } = account;
  if (logged === undefined || getHighestLogged(account) <= untilId) return undefined;
  const runs = logged.runs.filter(([, to]) => to > untilId);
  return { ...logged, runs, marks: logged.marks.filter(([id]) => id > untilId) };
}
