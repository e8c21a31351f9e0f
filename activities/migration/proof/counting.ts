import type { TableName } from '../../../workflows/contract/names.ts';
import { formatBytes, formatDuration, plural } from '../../../workflows/contract/quantities.ts';
import type { Side } from '../../../workflows/contract/run.ts';
import { toRates } from './predict-window.ts';
import type { Checkpoint } from './checkpoint/checkpoint.ts';
import { type Method, requireFitMethod } from './sums/sum-or-read.ts';
import { ExpiringRows } from './rows/expiring-rows.ts';
import { type FoundFuture, MANY_FUTURE_ROWS, MAX_FUTURE_ROWS } from './rows/future-rows.ts';
import { type RoundWal, type RoundWals, sumBytes, toCrashKey, toGroup } from './wals/round-wals.ts';
import type { OpenRound, RoundCost } from './round.ts';
import { TouchedRows } from './rows/touched-rows.ts';

const MAX_UNLOGGED_ROWS = 100_000;

interface CountingStart {
  round: OpenRound;
  checkpoint: Checkpoint;
  listed: RoundWals;
  method: Method;
  /**
   * The rows with future timestamps that this round's scan has found. They enter the checkpoint when the round is
   * complete.
   */
  futures: ReadonlyMap<TableName, FoundFuture>;
}

/** The state of a round of proof while it processes its WALs, either by reading the touched rows or by summing. */
export class Counting {
  readonly round: OpenRound;
  readonly checkpoint: Checkpoint;
  readonly listed: RoundWals;
  readonly rows: TouchedRows;
  readonly expiring: ExpiringRows;
  readonly #method: Method;
  readonly #futures: CountingStart['futures'];
  readonly #startedMs: number;
  readonly #carriedRows: number;
  readonly #uncountedBytes: number;
  readonly #summedBefore: number;
  readonly #counted: RoundWal[] = [];
  /**
   * The sides whose WALs a MapReduce job has read. Their timings are not used in forecasts, since inside the fence the
   * gateways read the WALs.
   */
  readonly #sidesOfJobs = new Set<Side>();
  readonly #readMs: Partial<Record<Side, number>> = {};
  readonly #futureCounts = new Map<TableName, number>();
  readonly #unlogged = new Map<TableName, Set<string>>();

  constructor({ round, checkpoint, listed, method, futures }: CountingStart) {
    const { ctx } = round.world;
    const limit = round.isAwaited ? undefined : (round.rowsPerSecond ?? round.plan.writeProof?.rowsPerSecond);
    const comparisons = [...round.tables.values()].map(({ comparison }) => comparison);
    this.round = round;
    this.checkpoint = checkpoint;
    this.listed = listed;
    this.rows = new TouchedRows(comparisons, ctx, limit);
    this.expiring = new ExpiringRows(round, checkpoint);
    this.#method = method;
    this.#futures = futures;
    this.#startedMs = ctx.nowMs();
    this.#summedBefore = checkpoint.summedCells;
    this.#forgetReleasedWals();
    this.#listCarriedRows();
    this.#carriedRows = this.rows.takenRows;
    this.#uncountedBytes = sumBytes(listed.wals.filter(({ key }) => !(key in checkpoint.wals)));
    this.#report();
  }

  /** Records a row that must be read in every round until the source's clocks have passed `untilMs`. */
  keepFutureRow(table: TableName, { row, untilMs }: { row: string; untilMs: number }): void {
    const known = this.#futures.get(table) ?? this.checkpoint.tables[table];
    if (known?.future === undefined || untilMs <= this.listed.coveredUntilMs) return;
    const rows = known.future.untilMs;
    const count = (this.#futureCounts.get(table) ?? 0) + (row in rows ? 0 : 1);
    this.#futureCounts.set(table, count);
    rows[row] = Math.max(untilMs, rows[row] ?? 0);
    if (count > MAX_FUTURE_ROWS) Object.assign(known, { future: undefined, whyNotSummed: MANY_FUTURE_ROWS });
  }

  /** Remembers rows that have a write without WAL. A sample is enough to see whether such writes go on. */
  keepUnlogged(table: TableName, rows: readonly string[]): void {
    const kept = this.#unlogged.getOrInsert(table, new Set());
    for (const row of rows.slice(0, Math.max(0, MAX_UNLOGGED_ROWS - kept.size))) kept.add(row);
  }

  /** @returns undefined if the table has shown no write without WAL. */
  getUnlogged(table: TableName): ReadonlySet<string> | undefined {
    return this.checkpoint.tables[table]?.skipsWal && (this.#unlogged.get(table) ?? new Set());
  }

  /** The numbers of the counted WALs that the next round can still read. */
  listStayingWals(): Set<number | undefined> {
    const { wals, ending } = this.listed;
    return new Set(wals.filter(({ key }) => !ending.has(key)).map(({ key }) => this.checkpoint.wals[key]));
  }

  /** @throws ChangeOfMethod */
  checkMethod(): void {
    const listedRows = this.rows.takenRows - this.#carriedRows;
    requireFitMethod(this.round, { checkpoint: this.checkpoint, method: this.#method, listedRows });
  }

  noteCounted(wal: RoundWal, { byJob }: { byJob: boolean }): void {
    const { ctx } = this.round.world;
    this.#counted.push(wal);
    if (byJob) this.#sidesOfJobs.add(wal.side);
    this.#readMs[wal.side] = ctx.nowMs() - this.#startedMs;
    this.#report();
  }

  #report(): void {
    const phase = this.checkpoint.summing ? 'summing the WALs' : 'reading which rows were touched';
    this.round.world.ctx.progress({ phase, done: sumBytes(this.#counted), total: this.#uncountedBytes, unit: 'bytes' });
  }

  /** Logs what the round has done. */
  finish(): RoundCost {
    const timed = this.#counted.filter(({ side }) => !this.#sidesOfJobs.has(side));
    const sides = [...Map.groupBy(timed, ({ side }) => side)].map(([side, wals]) => ({ side: { side }, wals }));
    const lookMs = this.round.world.ctx.nowMs() - this.#startedMs;
    const walBytes = sumBytes(this.#counted);
    const summed = `${this.checkpoint.summedCells - this.#summedBefore} cells summed`;
    const done = `${formatBytes(walBytes)} of WALs, ${summed}, ${plural(this.rows.takenRows, 'row')} read, in ${formatDuration(lookMs)}`;
    const { shippingMs } = this.listed;
    const waited = shippingMs === 0 ? '' : `, after a wait of ${formatDuration(shippingMs)} for replication`;
    this.round.world.ctx.log(`round of proof (${this.round.purpose.kind}): ${done}${waited}`);
    return { walBytes, lookMs, rates: toRates(sides, this.#readMs) };
  }

  #forgetReleasedWals(): void {
    const { wals, tables, summing } = this.checkpoint;
    const held = new Set(this.listed.wals.flatMap((wal) => [wal.key, toCrashKey(wal), toGroup(wal)]));
    for (const byKey of [wals, summing?.tails ?? {}, ...Object.values(tables).map(({ fileEvents }) => fileEvents)])
      for (const key of Object.keys(byKey)) if (!held.has(key)) delete byKey[key];
  }

  /**
   * Queues the rows that earlier rounds have left for this one: rows that differed, rows whose cells have expired, and,
   * for a summed table, rows with a future timestamp. A summed table's future row is read in every round, and one last
   * time after its timestamp has passed. Other tables' future rows are read only when a WAL touches them.
   */
  #listCarriedRows(): void {
    for (const [table, { carried, future, buckets }] of Object.entries(this.checkpoint.tables)) {
      const rows = Object.entries(future?.untilMs ?? {});
      this.rows.add(table, [...carried, ...(buckets ? rows.map(([row]) => row) : [])]);
      this.rows.add(table, this.expiring.takeKept(table));
      const left = rows.filter(([, untilMs]) => untilMs > this.listed.coveredUntilMs);
      if (future) future.untilMs = Object.fromEntries(left);
      this.#futureCounts.set(table, left.length);
    }
  }
}
