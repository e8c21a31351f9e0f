/** Looks for the target's surplus cells in the source's WALs, and exports those that are not there (H17). */
import type { TableName } from '../../../../workflows/contract/names.ts';
import { inParallel } from '../../../in-parallel.ts';
import { exportWrites, isAcceptedForGood } from '../../target-writes/exports.ts';
import { toReplicatedCells, toWritesQuestion } from '../../target-writes/writes-question.ts';
import type { Counting } from '../counting.ts';
import { divide } from '../sums/divide.ts';
import { WINDOW_MS } from '../sums/sum-rules.ts';
import { countWalsAtOnce, readTouched, readWal, type TouchedReading } from '../wals/read-touched.ts';
import type { RoundWal } from '../wals/round-wals.ts';
import { listWindowWals, selectWalsFrom } from '../wals/window-wals.ts';
import { type Surplus, takeSurplus } from './arrival-counts.ts';
import { readArrivalsStart } from './arrivals-start.ts';

/** About this many cells at a time are searched for. */
const BATCH_CELLS = 200_000;
/** Each batch rereads WALs. After so many with foreign cells, the rest is exported without a search. */
const MAX_FOREIGN_BATCHES = 3;

interface Search {
  table: TableName;
  surplus: readonly Surplus[];
  /** What has arrived on the target before this time may be from WALs that the source no longer has. */
  sinceMs: number;
}

/** Call it when the round has counted all its WALs. The watch and the fence then find the exports. */
export async function explainArrivals(counting: Counting): Promise<void> {
  const { round, checkpoint, listed } = counting;
  const { target } = round.sides;
  const staying = counting.listStayingWals();
  for (const [table, entry] of Object.entries(checkpoint.tables)) {
    const all = takeSurplus(entry, { coveredUntilMs: listed.coveredUntilMs, staying });
    const sinceMs = all.length === 0 ? undefined : await readArrivalsStart(target, round.held);
    if (sinceMs === undefined || (await isAcceptedForGood(target, table))) continue;
    const inOrder = all.toSorted((a, b) => Number(a.second) - Number(b.second));
    const batches = divide(inOrder, BATCH_CELLS, ({ arrived }) => arrived);
    for (let foreign = 0; batches.length > 0 && foreign < MAX_FOREIGN_BATCHES;) {
      const search = { table, sinceMs, surplus: batches.shift() ?? [] };
      const digests = await findForeignCells(counting, search);
      if (digests.length === 0) continue;
      foreign += 1;
      await exportCells(counting, search, digests);
    }
    if (batches.length > 0) await exportCells(counting, { table, sinceMs, surplus: batches.flat() });
  }
}

/** @returns the keys of the cells that the target's WALs have, and the source's do not. */
async function findForeignCells(counting: Counting, search: Search): Promise<string[]> {
  const { plan, sides, held, world } = counting.round;
  const { table, surplus, sinceMs } = search;
  const seconds = surplus.map(({ second }) => second);
  const sums = { salt: '', tables: [{ table, leftOut: [], seconds }], isByCell: true as const };
  const question = { ctx: world.ctx, tables: [table], sums };
  const cells = new Set<string>();
  const only = toReplicatedCells(plan, 'target');
  const onTarget = { ...question, cluster: sides.target.cluster, sinceMs, only };
  await readTouched({ ...onTarget, wals: listTargetWals(counting, surplus), take: toTaker((key) => cells.add(key)) });
  if (cells.size === 0) return [];
  // The open WALs count too, since a cell is shipped before its WAL is closed.
  const wals = await listWindowWals(sides.source, { window: { held }, world });
  // A cell that was delivered twice is usually in a WAL from the time of its timestamp, so those are read first.
  const [fromMs, untilMs] = [Number(seconds[0]) * 1_000 - WINDOW_MS, Number(seconds.at(-1)) * 1_000 + 2 * WINDOW_MS];
  const likely = selectWalsFrom(wals, fromMs).filter(({ startedMs }) => startedMs <= untilMs);
  const onSource = {
    ...question,
    cluster: sides.source.cluster,
    sinceMs: 0,
    take: toTaker((key) => cells.delete(key)),
  };
  const items = [...new Set([...likely, ...wals])];
  await inParallel({ items, limit: await countWalsAtOnce(sides.source.cluster, wals) }, async (wal) => {
    if (cells.size > 0) await readWal(onSource, wal);
  });
  return [...cells];
}

async function exportCells(counting: Counting, { table, surplus, sinceMs }: Search, digests?: string[]): Promise<void> {
  const { plan, sides } = counting.round;
  const selected = { seconds: surplus.map(({ second }) => second), ...(digests && { digests }) };
  for (const { path: uri = '' } of listTargetWals(counting, surplus))
    await exportWrites(sides.target, { ...toWritesQuestion(plan, sinceMs), table, uri, ...selected }, plan.runId);
}

function listTargetWals({ checkpoint, listed }: Counting, surplus: readonly Surplus[]): RoundWal[] {
  const numbers = new Set(surplus.flatMap(({ wals }) => wals));
  return listed.wals.filter(({ key }) => numbers.has(checkpoint.wals[key] ?? -1));
}

function toTaker(use: (key: string) => unknown): TouchedReading['take'] {
  return async ({ sums = [] }) => {
    for (const [key] of sums) use(key);
  };
}
