/**
 * `Import` and `CopyTable` mark their writes with a cluster ID, as replication does (HB267). So the rounds count the
 * cells that seem to have been replicated. If the target has more of them than the source has logged, they were either
 * delivered twice, or someone else has written them (H17).
 */
import type { Side } from '../../../../workflows/contract/run.ts';
import type { ArrivalCount, TableCheckpoint } from '../checkpoint/checkpoint.ts';
import { WINDOW_MS } from '../sums/sum-rules.ts';

/** Beyond this, the seconds whose cells have not all arrived are forgotten. That only costs a search when they do. */
const MAX_SECONDS = 100_000;
/** The target's WALs may be this far ahead of the source's, since a round does not roll both at one instant. */
const AHEAD_MS = 60_000;

export interface Surplus extends ArrivalCount {
  second: string;
}

export function addArrivals(
  entry: TableCheckpoint,
  { side, wal, cells }: { side: Side; wal: number; cells: Record<string, number> },
): void {
  const counts = (entry.arrivals ??= {});
  for (const [second, number] of Object.entries(cells)) {
    const count = (counts[second] ??= { missing: 0, arrived: 0, wals: [] });
    count.missing += side === 'source' ? number : -number;
    if (side === 'target') count.arrived += number;
    if (side === 'target' && !count.wals.includes(wal)) count.wals.push(wal);
    if (count.missing === 0) delete counts[second];
  }
}

/**
 * Returns the seconds of which the target has too many cells. A second whose cells may be in the source's next WALs is
 * left to the next round, unless its WALs are about to be released.
 *
 * @param coveredUntilMs the time before which all writes of the source are counted.
 */
export function takeSurplus(
  entry: TableCheckpoint,
  { coveredUntilMs, staying }: { coveredUntilMs: number; staying: ReadonlySet<number | undefined> },
): Surplus[] {
  const counts = entry.arrivals ?? {};
  const surplus: Surplus[] = [];
  for (const [second, count] of Object.entries(counts)) {
    const aheadMs = (Number(second) + 1) * 1_000 - coveredUntilMs;
    const isOpen = aheadMs > -WINDOW_MS && aheadMs < AHEAD_MS;
    if (count.missing > 0 || (isOpen && count.wals.every((number) => staying.has(number)))) continue;
    if (count.wals.length > 0) surplus.push({ ...count, second });
    if (isOpen) counts[second] = { missing: count.missing, arrived: 0, wals: [] };
    else delete counts[second];
  }
  if (Object.keys(counts).length > MAX_SECONDS) entry.arrivals = undefined;
  return surplus;
}
