/**
 * A bucket is a sum over the cells of one table whose timestamps are in one second. The digests of the source's cells
 * are added, and those of the target's are subtracted. If a bucket does not balance to zero, the rows that cause the
 * difference are read (H67).
 */
import { Failure } from '../../../../workflows/contract/failure.ts';
import type { TableName } from '../../../../workflows/contract/names.ts';
import type { Side } from '../../../../workflows/contract/run.ts';
import type { CellSum } from '../../../hbase/backup-verbs.ts';
import { inParallel } from '../../../in-parallel.ts';
import type { Bucket } from '../checkpoint/checkpoint.ts';
import type { Counting } from '../counting.ts';
import { countWalsAtOnce, readWal } from '../wals/read-touched.ts';
import type { RoundWal } from '../wals/round-wals.ts';
import { divide } from './divide.ts';
import { WINDOW_MS } from './sum-rules.ts';

/** About this many cells at a time are summed by row in the worker's memory. */
const BATCH_CELLS = 200_000;
/** Each batch rereads its WALs. With more batches than this, all rows of the unbalanced buckets are read instead. */
const MAX_BATCHES = 5;
/**
 * A bucket is due when all cells of its second have been written. If an unbalanced bucket is due within this time, it
 * is kept, since it may balance in a later round. If it is due later, its rows are read instead, since its WALs would
 * be released before then.
 */
const NEAR_FUTURE_MS = 60_000;

export function addToBuckets(
  buckets: Record<string, Bucket>,
  { side, wal, sums }: { side: Side; wal: number; sums: readonly CellSum[] },
): void {
  for (const [second, cells, hex] of sums) {
    const bucket = (buckets[second] ??= { sum: '0', cells: 0, wals: [] });
    bucket.sum = addSum(BigInt(`0x${bucket.sum}`), { side, hex }).toString(16);
    bucket.cells += cells;
    if (!bucket.wals.includes(wal)) bucket.wals.push(wal);
  }
}

/**
 * Removes the buckets whose sum is zero. Never call it while a WAL is only partly summed. A bucket that does not
 * balance is explained by summing its WALs again, so it must contain all of each WAL's cells for its second.
 */
export function removeBalanced(buckets: Record<string, Bucket>): void {
  for (const [second, { sum }] of Object.entries(buckets)) if (sum === '0') delete buckets[second];
}

interface OpenBucket extends Bucket {
  table: TableName;
  second: string;
}

/**
 * Finds the rows that keep buckets from balancing, queues them for reading, and removes those buckets. A bucket stays
 * only if cells that are still to come may balance it.
 */
export async function explainBuckets(counting: Counting): Promise<void> {
  const open = listDue(counting);
  // Batch the buckets by how soon they are due (complete). A batch's rows are read again in every round until its last
  // bucket is due, so a far-off bucket must not share a batch with earlier ones.
  for (const alike of Map.groupBy(open, ({ second }) => toDistance(counting, second)).values()) {
    const inOrder = alike.toSorted((a, b) => Number(a.second) - Number(b.second));
    const batches = divide(inOrder, BATCH_CELLS, ({ cells }) => cells);
    if (batches.length > MAX_BATCHES) await listAllRows(counting, alike);
    else for (const batch of batches) await listUnbalancedRows(counting, batch);
  }
  for (const { table, second } of open) delete counting.checkpoint.tables[table]?.buckets?.[second];
}

function listDue(counting: Counting): OpenBucket[] {
  const { checkpoint } = counting;
  const staying = counting.listStayingWals();
  const mayStillBalance = ({ second, wals }: OpenBucket): boolean =>
    toDistance(counting, second) === 'near' && wals.every((number) => staying.has(number));
  return Object.entries(checkpoint.tables)
    .flatMap(([table, { buckets = {} }]) => Object.entries(buckets).map(([second, one]) => ({ ...one, table, second })))
    .filter((bucket) => !mayStillBalance(bucket));
}

function toDistance({ listed: { coveredUntilMs, shippingMs } }: Counting, second: string): 'due' | 'near' | 'far' {
  const leftMs = toDueMs(second) - coveredUntilMs;
  if (leftMs <= 0) return 'due';
  return leftMs < shippingMs + NEAR_FUTURE_MS ? 'near' : 'far';
}

/** The time at which a bucket is due: every summed cell with a timestamp in this second has been written by then. */
function toDueMs(second: string): number {
  return (Number(second) + 1) * 1_000 + WINDOW_MS;
}

async function listUnbalancedRows(counting: Counting, batch: readonly OpenBucket[]): Promise<void> {
  const byTable = Map.groupBy(batch, ({ table }) => table);
  const unbalanced = new Map([...byTable.keys()].map((table) => [table, new Map<string, bigint>()]));
  await sumByRow(counting, batch, async ({ side }, table, sums) => {
    const rows = unbalanced.get(table);
    for (const [row, , hex] of sums) {
      const sum = addSum(rows?.get(row) ?? 0n, { side, hex });
      if (sum === 0n) rows?.delete(row);
      else rows?.set(row, sum);
    }
  });
  for (const [table, buckets] of byTable) {
    const rows = unbalanced.get(table) ?? new Map<string, bigint>();
    // The rows must explain the whole difference. Otherwise a WAL is gone, or its content has changed.
    const rest = [...rows.values()].reduce((total, sum) => total + sum, -sumBuckets(buckets));
    if (BigInt.asUintN(128, rest) === 0n) await listRows(counting, { table, rows: [...rows.keys()], buckets });
    else counting.rows.fail(table, toChangedWals(table));
  }
}

async function listAllRows(counting: Counting, open: readonly OpenBucket[]): Promise<void> {
  const byTable = Map.groupBy(open, ({ table }) => table);
  const rests = new Map([...byTable].map(([table, buckets]) => [table, -sumBuckets(buckets)]));
  await sumByRow(counting, open, (wal, table, sums) => {
    for (const [, , hex] of sums) rests.set(table, addSum(rests.get(table) ?? 0n, { side: wal.side, hex }));
    return listRows(counting, { table, rows: sums.map(([row]) => row), buckets: byTable.get(table) ?? [] });
  });
  for (const [table, rest] of rests)
    if (BigInt.asUintN(128, rest) !== 0n) counting.rows.fail(table, toChangedWals(table));
}

/** Queues the rows for reading. If a bucket may still get cells (is not due yet), later rounds read them again. */
async function listRows(
  counting: Counting,
  { table, rows, buckets }: { table: TableName; rows: string[]; buckets: readonly OpenBucket[] },
): Promise<void> {
  const untilMs = buckets.reduce((latest, { second }) => Math.max(latest, toDueMs(second)), 0);
  for (const row of rows) counting.keepFutureRow(table, { row, untilMs });
  counting.rows.add(table, rows);
  await counting.rows.readIfMany();
}

/**
 * Sums the cells of these buckets again, this time by row. From each WAL, it takes only the cells of the buckets that
 * list that WAL.
 */
async function sumByRow(
  { round, checkpoint, listed }: Counting,
  buckets: readonly OpenBucket[],
  take: (wal: RoundWal, table: TableName, sums: CellSum[]) => Promise<void>,
): Promise<void> {
  const salt = checkpoint.summing?.salt ?? '';
  const limit = await countWalsAtOnce(round.sides.source.cluster, listed.wals);
  await inParallel({ items: listed.wals, limit }, async (wal) => {
    const own = buckets.filter(({ wals }) => wals.includes(checkpoint.wals[wal.key] ?? -1));
    const tables = [...Map.groupBy(own, ({ table }) => table)].map(([table, ofTable]) => ({
      table,
      leftOut: round.tables.get(table)?.comparison.table.leftOut ?? [],
      seconds: ofTable.map(({ second }) => second),
    }));
    if (tables.length === 0) return;
    const place = { ctx: round.world.ctx, cluster: round.sides[wal.side].cluster, sinceMs: checkpoint.sinceMs };
    const question = { tables: tables.map(({ table }) => table), sums: { salt, tables } };
    await readWal({ ...place, ...question, take: ({ table, sums = [] }) => take(wal, table, sums) }, wal);
  });
}

function addSum(sum: bigint, { side, hex }: { side: Side; hex: string }): bigint {
  const added = BigInt(`0x${hex}`);
  return BigInt.asUintN(128, side === 'source' ? sum + added : sum - added);
}

function sumBuckets(buckets: readonly Bucket[]): bigint {
  return buckets.reduce((total, { sum }) => total + BigInt(`0x${sum}`), 0n);
}

function toChangedWals(table: TableName): Failure {
  return new Failure('verify.outdated', `The WALs do not have the cells of ${table} that they had before.`, { table });
}
