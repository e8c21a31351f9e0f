import type { Side } from '../../../workflows/contract/run.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import type { StepContext } from '../../step/context.ts';
import { type Comparison, emptyTally, sumTallies, type Tally } from '../../comparing/comparison.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { FileEvent, WalRows } from '../../hbase/backup-verbs.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import { compareKeys } from './compare-keys.ts';
import { compareRegions } from './compare-regions.ts';
import { readTouched } from '../proof-window/read-touched.ts';
import type { WindowSide } from '../proof-window/window-holders.ts';
import type { WindowWal } from '../proof-window/window-wals.ts';

/** This many rows of a table wait to be compared together: rows that are close together are read at once. */
const WAITING_ROWS = 6_000;
/** Row keys of all tables that are remembered as compared: most rows are in the WALs of both clusters. */
const MOST_REMEMBERED = 1_000_000;
const FEW_REGIONS = 16;
/** The fence reopens every region, and an empty one costs little more than its round trip. */
const EMPTY_REGIONS_AT_ONCE = 32;
/** To remember a WAL costs a compare of the rows that wait, and a second worker would gain less than this by it. */
const REMEMBERED_AFTER_MS = 1_000;

export interface TouchedCompare {
  ctx: StepContext;
  sides: readonly { side: WindowSide; wals: readonly WindowWal[] }[];
  tables: readonly { comparison: Comparison; sinceMs: number; isDisabled?: true | undefined }[];
  memory?: WalMemory | undefined;
  /** It is not done again, but for the rows that differed. */
  followed?: FollowedWals | undefined;
}

/** What an earlier compare of the same window has seen. */
export interface FollowedWals {
  /** Closed WALs, each of whose rows was compared after the WAL was closed. */
  wals: string[];
  /** The rows that differed then, mostly since they were on their way. */
  suspects: Record<TableName, string[]>;
}

/** What a second worker need not read again. */
export interface WalMemory {
  isRead(wal: string): boolean;
  /** What was seen of this table in the WALs that were already read. */
  recall(table: TableName): Tally | undefined;
  /** Every row that this WAL and those before touch was compared; what was seen of each table so far. */
  keep(wal: string, tallies: Map<TableName, Tally>): void;
}

export interface TouchedLooks {
  looks: TouchedLook[];
  /** Time until the last WAL of each side was read, and what was found in it compared. */
  readMs: Partial<Record<Side, number>>;
}

export interface TouchedLook {
  comparison: Comparison;
  /** Or why the table could not be compared; the others were, all the same. */
  outcome: { tally: Tally } | { error: unknown };
  /** The markers of the table in the WALs that this attempt has read. */
  fileEvents: Partial<Record<Side, FileEvent[]>>;
}

/**
 * Compares every row that the WALs of both clusters touch, as they are read: never more than some thousand keys of a
 * table wait at a time, and a row that is compared twice does no harm.
 */
export async function compareTouched({ ctx, sides, tables, memory, followed }: TouchedCompare): Promise<TouchedLooks> {
  const keys = { left: MOST_REMEMBERED };
  const open = new Map(
    tables.map(({ comparison }) => {
      const { table } = comparison.table;
      return [table, openTable(comparison, { keys, seen: memory?.recall(table), suspects: followed?.suspects[table] })];
    }),
  );
  const unread = listUnread({ sides, memory, followed });
  const total = unread.reduce((sum, { wals }) => sum + wals.length, 0);
  let read = 0;
  const startedMs = ctx.nowMs();
  const readMs: TouchedLooks['readMs'] = {};
  const done = async (side: WindowSide, wal: WindowWal): Promise<void> => {
    read += 1;
    readMs[side.side] = ctx.nowMs() - startedMs;
    ctx.progress({ phase: 'reading which rows were touched', done: read, total, unit: 'wals' });
    // More may be written to one that is open.
    if (memory && wal.closed && ctx.nowMs() - startedMs >= REMEMBERED_AFTER_MS)
      await keepRead(memory, { wal: nameOf(side, wal), open });
  };
  const question = {
    ctx,
    // Nothing can be read of a disabled table. `findReplaced` says whether it has stayed so.
    tables: tables.flatMap(({ comparison, isDisabled }) => (isDisabled ? [] : [comparison.table.table])),
    sinceMs: Math.min(...tables.map(({ sinceMs }) => sinceMs)),
  };
  const takeFrom =
    ({ side, cluster }: WindowSide) =>
    async ({ table, rows, loadedRegions, emptyRegions, fileEvents }: WalRows['tables'][number]): Promise<void> => {
      open.get(table)?.takeFileEvents(side, fileEvents);
      if (loadedRegions.length > 0) await open.get(table)?.takeLoaded(cluster, loadedRegions);
      await open.get(table)?.take(rows);
      if (emptyRegions.length > 0) await open.get(table)?.takeRegions(cluster, emptyRegions);
    };
  await Promise.all(
    unread.map(({ side, wals }) =>
      readTouched({
        ...question,
        cluster: side.cluster,
        wals,
        take: takeFrom(side),
        done: (wal) => done(side, wal),
      }),
    ),
  );
  return { looks: await Promise.all([...open.values()].map((table) => table.end())), readMs };
}

function listUnread({ sides, memory, followed }: Omit<TouchedCompare, 'ctx' | 'tables'>): TouchedCompare['sides'] {
  const known = new Set(followed?.wals);
  const isRead = (wal: string): boolean => known.has(wal) || memory?.isRead(wal) === true;
  return sides.map(({ side, wals }) => ({ side, wals: wals.filter((wal) => !isRead(nameOf(side, wal))) }));
}

export function nameOf({ side }: WindowSide, { name }: WindowWal): string {
  return `${side}/${name}`;
}

async function keepRead(
  memory: WalMemory,
  { wal, open }: { wal: string; open: Map<TableName, OpenTable> },
): Promise<void> {
  const tallies = new Map<TableName, Tally>();
  for (const [table, { flush }] of open) {
    const tally = await flush();
    // Of a table that could not be compared nothing is known.
    if (tally === undefined) return;
    tallies.set(table, tally);
  }
  memory.keep(wal, tallies);
}

/** @throws Failure `verify.outdated` if much of a large table was loaded, since only a whole compare can use jobs. */
async function requireFewLoaded(
  cluster: HBaseCluster,
  { table, loaded }: { table: TableName; loaded: number },
): Promise<void> {
  if (loaded <= FEW_REGIONS || loaded <= ((await cluster.readTable(table))?.regions ?? 0) / 4) return;
  const message = `${cluster.name}: files were bulk-loaded into many regions of ${table} since it was compared, and no WAL has their rows.`;
  throw new Failure('verify.outdated', message, { cluster: cluster.name, table });
}

interface OpenTable {
  take(rows: string[]): Promise<void>;
  /** Compares all rows of regions that have opened without a file: `truncate_region` leaves no other trace (HB130). */
  takeRegions(cluster: HBaseCluster, regions: string[]): Promise<void>;
  /** Compares all rows of regions into which files were bulk-loaded, once for each region. */
  takeLoaded(cluster: HBaseCluster, regions: string[]): Promise<void>;
  takeFileEvents(side: Side, events: FileEvent[]): void;
  /** Compares what waits; undefined when something could not be compared. */
  flush(): Promise<Tally | undefined>;
  end(): Promise<TouchedLook>;
}

function createLoadedCompare(comparison: Comparison): (cluster: HBaseCluster, regions: string[]) => Promise<Tally> {
  const compared = new Map<string, Set<string>>();
  return async (cluster, loaded) => {
    const known = compared.get(cluster.name) ?? new Set();
    const regions = loaded.filter((region) => !known.has(region));
    compared.set(cluster.name, new Set([...known, ...regions]));
    await requireFewLoaded(cluster, { table: comparison.table.table, loaded: known.size + regions.length });
    return compareRegions(comparison, { cluster, regions });
  };
}

function openTable(
  comparison: Comparison,
  {
    keys,
    seen = emptyTally(),
    suspects,
  }: { keys: { left: number }; seen: Tally | undefined; suspects?: string[] | undefined },
): OpenTable {
  const compared = new Set<string>();
  const spans = { tooWide: 0 };
  const fileEvents: TouchedLook['fileEvents'] = {};
  let waiting = new Set(suspects);
  let tally = seen;
  let failed: { error: unknown } | undefined;
  let work = Promise.resolve();

  async function compareWaiting(): Promise<void> {
    const rows = [...waiting].toSorted();
    waiting = new Set();
    if (rows.length === 0 || failed) return;
    try {
      tally = sumTallies([tally, await compareKeys({ comparison, spans }, rows)]);
    } catch (error) {
      failed = { error };
      return;
    }
    for (const row of rows.slice(0, keys.left)) compared.add(row);
    keys.left -= Math.min(keys.left, rows.length);
  }

  async function compareMore(compare: () => Promise<Tally>): Promise<void> {
    if (failed) return;
    try {
      tally = sumTallies([tally, await compare()]);
    } catch (error) {
      failed = { error };
    }
  }
  const compareLoaded = createLoadedCompare(comparison);
  return {
    takeRegions: (cluster, regions) =>
      (work = work.then(() =>
        compareMore(() => compareRegions(comparison, { cluster, regions, atOnce: EMPTY_REGIONS_AT_ONCE })),
      )),
    takeLoaded: (cluster, regions) => (work = work.then(() => compareMore(() => compareLoaded(cluster, regions)))),
    takeFileEvents: (side, events) => void (fileEvents[side] ??= []).push(...events),
    take: async (rows) => {
      for (const row of rows) if (!compared.has(row)) waiting.add(row);
      if (waiting.size >= WAITING_ROWS) work = work.then(compareWaiting);
      // The reader waits for the compare.
      await work;
    },
    flush: async () => {
      await (work = work.then(compareWaiting));
      return failed ? undefined : tally;
    },
    end: async () => {
      await work;
      await compareWaiting();
      return { comparison, outcome: failed ?? { tally }, fileEvents };
    },
  };
}
