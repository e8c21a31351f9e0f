/** Reads the rows and regions that a round has listed, on both clusters. */
import { Failure } from '../../../../workflows/contract/failure.ts';
import type { TableName } from '../../../../workflows/contract/names.ts';
import { type Comparison, emptyTally, sumTallies, type Tally } from '../../../comparing/comparison.ts';
import { createRecheckQueue, type RecheckQueue } from '../../../comparing/recheck-rows.ts';
import type { WalRows } from '../../../hbase/backup-verbs.ts';
import type { HBaseCluster } from '../../../hbase/cluster.ts';
import { inParallel } from '../../../in-parallel.ts';
import type { StepContext } from '../../../step/context.ts';
import { compareKeys, compareRegions } from './compare-listed.ts';
import { getCallsAtOnce } from '../../../step/batching.ts';

/** Up to this many rows of all tables are buffered, since nearby rows can be read in a single scan. */
const WAITING_ROWS = 60_000;
/**
 * The number of keys that are remembered as already read. This saves reads, since most rows appear in the WALs of both
 * clusters.
 */
const MAX_REMEMBERED = 400_000;
const TABLES_AT_ONCE = 8;
const FEW_REGIONS = 16;
/**
 * Regions that have opened without store files are compared many at once. The fence reopens every region, so there may
 * be many, and comparing one costs little more than a round trip.
 */
const EMPTY_REGIONS_AT_ONCE = 32;

/** A table's tally, or the error that prevented its compare. Such an error does not stop the other tables. */
export type TableOutcome = { tally: Tally } | { error: unknown };

interface OpenTable {
  comparison: Comparison;
  outcome: TableOutcome;
  waiting: Set<string>;
  read: Set<string>;
  /** Each as `<cluster>/<region>`. */
  loadedRegions: Set<string>;
  spans: { tooWide: number };
  /**
   * Holds the differing rows for a recheck. Absent inside the fence, where no edit is in flight and the pauses of a
   * recheck would delay writers.
   */
  recheckQueue: RecheckQueue | undefined;
  /** Serializes the compares of this table. */
  work: Promise<void>;
}

/**
 * Collects and compares the rows of one round. The round's WALs are closed before any row is read, so a row that
 * several WALs name needs to be read only once.
 */
export class TouchedRows {
  readonly #tables = new Map<TableName, OpenTable>();
  readonly #pace: (rows: number) => Promise<void>;
  readonly #ctx: StepContext;
  #takenRows = 0;
  #askedRows = 0;
  #waitingRows = 0;

  constructor(comparisons: readonly Comparison[], ctx: StepContext, rowsPerSecond: number | undefined) {
    const pace = createPace(ctx, rowsPerSecond);
    this.#ctx = ctx;
    this.#pace = async (rows) => {
      await pace(rows);
      this.#report();
      this.#askedRows += rows;
    };
    for (const comparison of comparisons) {
      const sets = { waiting: new Set<string>(), read: new Set<string>(), loadedRegions: new Set<string>() };
      const outcome = { tally: emptyTally() };
      const recheckQueue = comparison.isFenced ? undefined : createRecheckQueue(comparison);
      const open = { comparison, outcome, recheckQueue, ...sets, spans: { tooWide: 0 }, work: Promise.resolve() };
      this.#tables.set(comparison.table.table, open);
    }
  }

  get takenRows(): number {
    return this.#takenRows;
  }

  getOutcome(table: TableName): TableOutcome {
    const { outcome, recheckQueue } = this.#get(table);
    return 'error' in outcome || !recheckQueue ? outcome : { tally: sumTallies([outcome.tally, recheckQueue.end()]) };
  }

  fail(table: TableName, error: unknown): void {
    this.#get(table).outcome = { error };
  }

  add(table: TableName, rows: Iterable<string>): void {
    const { waiting, read } = this.#get(table);
    const before = waiting.size;
    for (const row of rows) if (!read.has(row)) waiting.add(row);
    this.#takenRows += waiting.size - before;
    this.#waitingRows += waiting.size - before;
  }

  /**
   * Compares the buffered rows if there are too many. It is awaited after each page of a WAL, so that reading WALs
   * cannot run ahead of the compare.
   */
  async readIfMany(): Promise<void> {
    while (this.#waitingRows > WAITING_ROWS)
      await this.#readWaiting([...this.#tables.values()].reduce((a, b) => (a.waiting.size >= b.waiting.size ? a : b)));
  }

  async readAll(): Promise<void> {
    const items = [...this.#tables.values()];
    const limit = items[0] ? getCallsAtOnce(items[0].comparison.source, TABLES_AT_ONCE) : TABLES_AT_ONCE;
    await inParallel({ items, limit }, (open) => this.#readWaiting(open));
    // Report again. Otherwise the progress of rounds that have only one batch would always show zero.
    this.#report();
  }

  /** The total is an estimate, since the remaining WALs may list more rows. */
  #report(): void {
    const rows = { done: this.#askedRows, total: this.#takenRows, isTotalRough: true, unit: 'rows' } as const;
    this.#ctx.progress({ phase: 'comparing the rows touched', ...rows });
  }

  /**
   * Compares whole regions that got a bulk load or that `truncate_region` has emptied, since no WAL has their rows
   * (HB130).
   */
  async readRegions(cluster: HBaseCluster, touched: WalRows['tables'][number]): Promise<void> {
    const open = this.#get(touched.table);
    const { loadedRegions: loaded, emptyRegions: regions } = touched;
    if (loaded.length > 0) await this.#compare(open, () => compareLoaded(open, { cluster, loaded }));
    if (regions.length > 0)
      await this.#compare(open, () =>
        compareRegions(open.comparison, { cluster, regions, atOnce: EMPTY_REGIONS_AT_ONCE }),
      );
  }

  /** Compares these regions of one cluster whole. */
  readWhole(table: TableName, place: { cluster: HBaseCluster; regions: readonly string[] }): Promise<void> {
    const open = this.#get(table);
    return this.#compare(open, () => compareRegions(open.comparison, place));
  }

  async #readWaiting(open: OpenTable): Promise<void> {
    await this.#compare(open, () => {
      const rows = this.#takeWaiting(open);
      this.#remember(open, rows);
      const { comparison, spans, recheckQueue } = open;
      return compareKeys({ comparison, spans, recheckQueue, pace: this.#pace }, rows);
    });
    // Discard the waiting rows of a table that has failed.
    if ('error' in open.outcome) this.#takeWaiting(open);
  }

  #takeWaiting(open: OpenTable): string[] {
    const rows = [...open.waiting].toSorted();
    open.waiting = new Set();
    this.#waitingRows -= rows.length;
    return rows;
  }

  /** Remembers the most recent rows, since the other cluster's WAL for the same period is read next. */
  #remember(open: OpenTable, rows: readonly string[]): void {
    const tables = [...this.#tables.values()];
    if (tables.reduce((sum, { read }) => sum + read.size, rows.length) > MAX_REMEMBERED)
      for (const { read } of tables) read.clear();
    for (const row of rows) open.read.add(row);
  }

  #compare(open: OpenTable, compare: () => Promise<Tally>): Promise<void> {
    const compareNext = async (): Promise<void> => {
      if ('error' in open.outcome) return;
      const before = open.outcome.tally;
      try {
        open.outcome = { tally: sumTallies([before, await compare()]) };
      } catch (error) {
        open.outcome = { error };
      }
    };
    open.work = open.work.then(compareNext);
    return open.work;
  }

  #get(table: TableName): OpenTable {
    const open = this.#tables.get(table);
    if (open === undefined) throw new Failure('internal', `${table} is not a table of this round.`);
    return open;
  }
}

/**
 * @throws Failure `verify.outdated` if many regions of a large table got a bulk load. The table then needs a whole
 * compare, which can use MapReduce jobs, unlike a round.
 */
async function compareLoaded(
  { comparison, loadedRegions }: OpenTable,
  { cluster, loaded }: { cluster: HBaseCluster; loaded: string[] },
): Promise<Tally> {
  const { table } = comparison.table;
  const prefix = `${cluster.name}/`;
  const regions = loaded.filter((region) => !loadedRegions.has(prefix + region));
  for (const region of regions) loadedRegions.add(prefix + region);
  const { length } = [...loadedRegions].filter((name) => name.startsWith(prefix));
  if (length <= FEW_REGIONS || length <= ((await cluster.readTable(table))?.regions ?? 0) / 4)
    return compareRegions(comparison, { cluster, regions });
  const message = `${cluster.name}: files were bulk-loaded into many regions of ${table} since it was compared, and no WAL has their rows.`;
  throw new Failure('verify.outdated', message, { cluster: cluster.name, table });
}

/** Spaces the batches of all tables to `rowsPerSecond` on average. It allows an initial burst of one second's rows. */
function createPace(ctx: StepContext, rowsPerSecond: number | undefined): (rows: number) => Promise<void> {
  let freeAtMs = Number.NEGATIVE_INFINITY;
  return async (rows) => {
    if (rowsPerSecond === undefined) return;
    const nowMs = ctx.nowMs();
    const turnMs = Math.max(freeAtMs, nowMs - 1_000);
    freeAtMs = turnMs + (1_000 * rows) / rowsPerSecond;
    if (turnMs > nowMs) await ctx.sleep(turnMs - nowMs);
  };
}
