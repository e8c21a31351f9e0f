/** Counts WALs into a checkpoint: it lists their rows, and adds their sums to the buckets. */
import type { Side } from '../../../../workflows/contract/run.ts';
import type { WalRows } from '../../../hbase/backup-verbs.ts';
import { inParallel } from '../../../in-parallel.ts';
import { toReplicatedCells } from '../../target-writes/writes-question.ts';
import { addArrivals } from '../arrivals/arrival-counts.ts';
import type { Counting } from '../counting.ts';
import { addLogged } from '../../../facts/id-ledger.ts';
import { countWalsAtOnce, readWal, type TouchedReading } from '../wals/read-touched.ts';
import { type RoundWal, toCrashKey, toGroup } from '../wals/round-wals.ts';
import { addToBuckets, removeBalanced } from './buckets.ts';
import { divide } from './divide.ts';
import { WINDOW_MS } from './sum-rules.ts';
import type { Summaries } from './summarize-backlog.ts';
import { toReading, toSumsQuestion } from './wal-question.ts';

/** The checkpoint is stored after each slice, so a failure repeats at most this much work. */
const SLICE_BYTES = 2 * 1024 ** 3;

interface WalTask {
  wal: RoundWal;
  /**
   * Set for a dead server's WAL. All its rows are read even if the WAL was already summed, since the recovery may have
   * lost some of them.
   */
  isAfterCrash?: true;
}

/**
 * Divides the round's WALs into slices. The WALs of both clusters are sorted by time, so that buckets balance as early
 * as possible. The tasks that list the rows of a dead or stopped server come last. They need to know which regions that
 * server has closed, which is known only once its last WAL is counted.
 */
export function toSlices({ checkpoint, listed }: Counting): WalTask[][] {
  const wals = listed.wals.toSorted((a, b) => a.startedMs - b.startedMs);
  const isCounted = ({ key }: RoundWal): boolean => key in checkpoint.wals;
  const left = wals.filter(
    (wal) => wal.isLeft && !(toCrashKey(wal) in checkpoint.wals) && (isCounted(wal) || checkpoint.summing),
  );
  const uncounted = wals.filter((wal) => !isCounted(wal)).map((wal): WalTask => ({ wal }));
  const again = left.map((wal): WalTask => ({ wal, isAfterCrash: true }));
  return [uncounted, again].flatMap((tasks) => divide(tasks, SLICE_BYTES, ({ wal }) => wal.bytes));
}

export async function countSlice(counting: Counting, slice: readonly WalTask[], summaries: Summaries): Promise<void> {
  const { round, checkpoint } = counting;
  // The source's WALs of one group are summed in order, since each needs the state at the end of the previous WAL.
  const isInOrder = ({ wal, isAfterCrash }: WalTask) => checkpoint.summing && wal.side === 'source' && !isAfterCrash;
  const countSide = async ([side, tasks]: [Side, WalTask[]]): Promise<void> => {
    const chains = [...Map.groupBy(tasks, (task) => (isInOrder(task) ? toGroup(task.wal) : task)).values()];
    const limit = await countWalsAtOnce(
      round.sides[side].cluster,
      tasks.map(({ wal }) => wal),
    );
    await inParallel({ items: chains, limit }, async (chain) => {
      for (const { wal, isAfterCrash } of chain)
        await (isAfterCrash ? listRowsAgain(counting, wal) : countWal(counting, wal, summaries));
    });
  };
  await inParallel({ items: [...Map.groupBy(slice, ({ wal }) => wal.side)], limit: 2 }, countSide);
  for (const { wal, isAfterCrash } of slice)
    if (wal.isLeft && (isAfterCrash || !checkpoint.summing)) checkpoint.wals[toCrashKey(wal)] = -1;
  for (const { buckets = {} } of Object.values(checkpoint.tables)) removeBalanced(buckets);
}

async function countWal(counting: Counting, wal: RoundWal, summaries: Summaries): Promise<void> {
  const { checkpoint } = counting;
  const number = checkpoint.nextWalNumber;
  checkpoint.nextWalNumber += 1;
  const take: TouchedReading['take'] = (touched) => takePage(counting, { wal, number, touched });
  const accounts = { withIds: true, counted: toReplicatedCells(counting.round.plan, wal.side) } as const;
  const question = { sums: toSumsQuestion(counting, wal), futureFromMs: WINDOW_MS, ...accounts, take };
  const summary = await summaries.read(wal);
  for (const touched of summary?.tables ?? []) await take(touched);
  const tail = summary ? summary.tail : await readWal({ ...toReading(counting, wal), ...question }, wal);
  if (checkpoint.summing && tail !== undefined) checkpoint.summing.tails[toGroup(wal)] = tail;
  checkpoint.wals[wal.key] = number;
  counting.noteCounted(wal, { byJob: summary !== undefined });
}

async function listRowsAgain(counting: Counting, wal: RoundWal): Promise<void> {
  const take: TouchedReading['take'] = ({ table, rows }) => {
    counting.rows.add(table, rows);
    return counting.rows.readIfMany();
  };
  await readWal({ ...toReading(counting, wal), closedAtMs: findClosedRegions(counting, wal), take }, wal);
}

/**
 * Returns when the WAL's server last closed each region. No recovery replays a region's entries from before that time,
 * so their rows need not be read. A server logs a close only after the region's last flush, and never when it aborts.
 */
function findClosedRegions({ checkpoint }: Counting, wal: RoundWal): Record<string, number> {
  const closes = Object.values(checkpoint.tables)
    .flatMap(({ fileEvents }) => Object.entries(fileEvents))
    .flatMap(([key, events]) => (toGroup({ key }) === toGroup(wal) ? events : []))
    .filter(({ kind }) => kind === 'closed');
  return Object.fromEntries(closes.toSorted((a, b) => a.atMs - b.atMs).map(({ region, atMs }) => [region, atMs]));
}

async function takePage(
  counting: Counting,
  { wal, number, touched }: { wal: RoundWal; number: number; touched: WalRows['tables'][number] },
): Promise<void> {
  const { round, checkpoint, rows } = counting;
  const { table, fileEvents, futureRows = [], expiringRows = [] } = touched;
  const entry = checkpoint.tables[table];
  const isProven = wal.startedMs < (entry?.provenWals?.[toGroup(wal)] ?? 0);
  const { rows: listed, sums = [] } = isProven ? { rows: [] } : touched;
  if (entry && fileEvents.length > 0) (entry.fileEvents[wal.key] ??= []).push(...fileEvents);
  if (entry && touched.ids) addLogged(((entry.ids ??= {})[wal.side] ??= { regions: {} }), touched.ids);
  if (entry && touched.replicated) addArrivals(entry, { side: wal.side, wal: number, cells: touched.replicated });
  if (entry?.buckets) addToBuckets(entry.buckets, { side: wal.side, wal: number, sums });
  if (wal.side === 'source') for (const [, cells] of sums) checkpoint.summedCells += cells;
  // Remember the rows with future timestamps. For a summed table, take them only from the source's WALs. If only the
  // target has a future cell, its bucket does not balance, and `explainBuckets` then remembers the row.
  if (wal.side === 'source' || !entry?.buckets)
    for (const [row, timeMs] of futureRows) counting.keepFutureRow(table, { row, untilMs: timeMs + WINDOW_MS });
  rows.add(table, listed);
  rows.add(table, counting.expiring.take(table, expiringRows));
  counting.checkMethod();
  await rows.readRegions(round.sides[wal.side].cluster, touched);
  await rows.readIfMany();
}
