/**
 * Runs one round of proof, for the gate, a standing replication, the way back or the fence. It counts the WALs that no
 * round has counted yet. If they touch few rows, it reads them all. Otherwise it reads only the rows that sums cannot
 * prove (H3, H67).
 */
import type { TableName } from '../../../workflows/contract/names.ts';
import type { Side } from '../../../workflows/contract/run.ts';
import type { Comparison } from '../../comparing/comparison.ts';
import type { FileEvent } from '../../hbase/backup-verbs.ts';
import { inParallel } from '../../in-parallel.ts';
import type { StepWorld } from '../../step/define-step.ts';
import { openWindowSide } from './wals/retaining-peers.ts';
import { type Checkpoint, openCheckpoint } from './checkpoint/checkpoint.ts';
import { explainArrivals } from './arrivals/explain-arrivals.ts';
import { explainBuckets } from './sums/buckets.ts';
import { ChangeOfMethod, chooseMethod, endWindow, type Method } from './sums/sum-or-read.ts';
import { countSlice, toSlices } from './sums/count-wals.ts';
import { Counting } from './counting.ts';
import { findFutureRows, type FoundFuture } from './rows/future-rows.ts';
import { createKeeper, type KeepCheckpoint } from './checkpoint/next-checkpoint.ts';
import { listRoundWals, type RoundWal } from './wals/round-wals.ts';
import type { OpenRound, Round, RoundCost } from './round.ts';
import { explainIds, readRoundIds } from './sequence-ids/explain-ids.ts';
import { summarizeBacklog } from './sums/summarize-backlog.ts';
import type { TableOutcome } from './rows/touched-rows.ts';

const TABLES_AT_ONCE = 8;

export interface CheckedTable {
  comparison: Comparison;
  outcome: TableOutcome;
  whyNotSummed: string | undefined;
  /** Set if the table has shown a write without WAL: rows that have had one in this round. */
  unlogged: ReadonlySet<string> | undefined;
  /**
   * The table's WAL markers of flushes, compactions, opens and closes. Filled only in a round that renews the proof.
   */
  fileEvents: Record<Side, FileEvent[]>;
}

export interface RoundResult extends RoundCost {
  checks: CheckedTable[];
  isSummed: boolean;
  shippingMs: number;
  wals: RoundWal[];
  keep: KeepCheckpoint;
}

export async function runRound(asked: Round, world: StepWorld): Promise<RoundResult> {
  const { run } = asked;
  const [source, target] = await Promise.all([
    openWindowSide(run, world, 'source'),
    openWindowSide(run, world, 'target'),
  ]);
  const round: OpenRound = { ...asked, sides: { source, target }, world, startedMs: world.ctx.nowMs() };
  for (let method: Method = { wantsSums: false, unsummed: new Map() }; ;) {
    try {
      return await countAll(round, method);
    } catch (error) {
      if (!(error instanceof ChangeOfMethod)) throw error;
      world.ctx.log(error.message);
      method = error.method;
    }
  }
}

/** Runs a round that gives no verdict. Rows that differ are carried to the next round. */
export async function followOnce(asked: Omit<Round, 'purpose'>, world: StepWorld): Promise<void> {
  const { checks, keep } = await runRound({ ...asked, purpose: { kind: 'follow' } }, world);
  for (const { outcome } of checks) if ('error' in outcome) throw outcome.error;
  await keep();
}

async function countAll(round: OpenRound, method: Method): Promise<RoundResult> {
  const ends = [...round.tables].map(([table, { proof, sinceMs }]) => ({ table, proof, sinceMs }));
  const opened = await openCheckpoint(round.sides.source, ends);
  const checkpoint = await chooseMethod(round, { checkpoint: opened.checkpoint, ends, method });
  const isSummed = checkpoint.summing !== undefined;
  const futures = await findUnknownFutures(round, checkpoint);
  const reading = readRoundIds(round);
  // Nothing is written inside the fence, so there the WALs need not wait for the IDs.
  const before = round.purpose.kind === 'fence' ? Promise.resolve() : reading;
  const [ids, listed] = await Promise.all([reading, before.then(() => listRoundWals(round, { isSumming: isSummed }))]);
  const counting = new Counting({ round, checkpoint, listed, method, futures });
  const keep = createKeeper(counting, opened.number);
  const slices = toSlices(counting);
  const summaries = await summarizeBacklog(counting);
  for (const slice of slices) {
    await countSlice(counting, slice, summaries);
    if (slice === slices.at(-1)) break;
    await counting.rows.readAll();
    await keep();
  }
  await summaries.remove();
  await explainBuckets(counting);
  counting.checkMethod();
  await explainIds(counting, ids);
  // One batch that arrives twice would make writers wait while WALs are read again.
  if (round.purpose.kind !== 'fence') await explainArrivals(counting);
  await counting.rows.readAll();
  const cost = counting.finish();
  for (const [table, found] of futures) Object.assign(checkpoint.tables[table] ?? {}, found);
  const checks = [...round.tables.values()].map(({ comparison }) => toChecked(counting, comparison));
  if (round.purpose.kind === 'renewal') endWindow(round, checkpoint);
  return { checks, isSummed, wals: listed.wals, shippingMs: listed.shippingMs, ...cost, keep };
}

/**
 * Scans for rows with future timestamps in each table where they are not known yet. A table cannot be summed until they
 * are known, so this round still reads all its touched rows, and later rounds can sum it.
 */
async function findUnknownFutures(round: OpenRound, { tables }: Checkpoint): Promise<Map<TableName, FoundFuture>> {
  if (round.purpose.kind === 'fence') return new Map();
  const unknown = Object.entries(tables)
    .filter(([table, { future, whyNotSummed }]) => !future && !whyNotSummed && !round.tables.get(table)?.isDisabled)
    .map(([table]) => table);
  const find = async (table: TableName) => [table, await findFutureRows({ ...round, table }, round.world)] as const;
  return new Map(await inParallel({ items: unknown, limit: TABLES_AT_ONCE }, find));
}

function toChecked(counting: Counting, comparison: Comparison): CheckedTable {
  const { checkpoint, listed, rows } = counting;
  const { table } = comparison.table;
  const listEvents = (side: Side): FileEvent[] =>
    listed.wals
      .filter((wal) => wal.side === side && listed.ending.has(wal.key))
      .flatMap(({ key }) => checkpoint.tables[table]?.fileEvents[key] ?? []);
  const fileEvents = { source: listEvents('source'), target: listEvents('target') };
  return {
    comparison,
    outcome: rows.getOutcome(table),
    whyNotSummed: checkpoint.tables[table]?.whyNotSummed,
    unlogged: counting.getUnlogged(table),
    fileEvents,
  };
}
