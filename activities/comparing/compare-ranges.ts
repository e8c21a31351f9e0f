import { Failure } from '../../workflows/contract/failure.ts';
import type { RangeDigest, RowDigest } from '../hbase/cluster.ts';
import { type Comparison, emptyTally, findDifferentRows, listRanges, sumTallies, type Tally } from './comparison.ts';
import { inParallel } from '../in-parallel.ts';
import { joinRanges, type KeyRange, nextKey } from './key-ranges.ts';

/** Rows of one question to an agent: some 100 ms of scanning. */
const CHUNK_ROWS = 5_000;
const RANGES_AT_ONCE = 6;

export async function compareWhole(comparison: Comparison): Promise<Tally> {
  const ranges = await listRanges(comparison);
  // Only small tables are compared whole inside a fence. A round trip for each of their regions would cost more than the rows.
  return compareRanges(comparison, comparison.isFenced ? joinRanges(ranges, RANGES_AT_ONCE) : ranges);
}

/** Streams both sides of every range past each other; only digests travel. */
export async function compareRanges(
  comparison: Comparison,
  ranges: readonly KeyRange[],
  atOnce: number = RANGES_AT_ONCE,
): Promise<Tally> {
  const seen = { rows: 0 };
  const report = (rows: number): void => {
    seen.rows += rows;
    comparison.ctx.progress({ table: comparison.table.table, phase: 'comparing', done: seen.rows, unit: 'rows' });
  };
  const tallies = await inParallel({ items: ranges, limit: atOnce }, (range) =>
    compareOnce({ comparison, range, report }),
  );
  return sumTallies(tallies);
}

interface RangeCompare {
  comparison: Comparison;
  range: KeyRange;
  report: (rows: number) => void;
}

async function compareOnce(compare: RangeCompare): Promise<Tally> {
  const { comparison, range } = compare;
  const { memory, table } = comparison;
  const known = memory?.recall(table.table, range);
  if (known) return known;
  const tally = await compareRange(compare);
  memory?.keep(table.table, { ...range, tally });
  return tally;
}

async function compareRange({ comparison, range, report }: RangeCompare): Promise<Tally> {
  let tally = emptyTally();
  for (let { startRow } = range; ;) {
    comparison.ctx.signal.throwIfAborted();
    const chunk = await compareChunk(comparison, { startRow, stopRow: range.stopRow });
    tally = sumTallies([tally, chunk.tally]);
    report(chunk.tally.rowsSource);
    if (chunk.endRow === undefined) return tally;
    startRow = chunk.endRow;
  }
}

/** `endRow`: where the next chunk starts; undefined at the range's end. */
async function compareChunk(comparison: Comparison, range: KeyRange): Promise<{ tally: Tally; endRow?: string }> {
  const { source, target, table, targetTable, level } = comparison;
  const bounds = comparison.bounds();
  const { startRow } = range;
  const question = { table: table.table, startRow, stopRow: range.stopRow, limit: CHUNK_ROWS };
  const [onSource, atOnce] = await Promise.all([
    source.digestRange({ ...question, ...bounds.source }),
    comparison.isFenced && target.digestRange({ ...question, table: targetTable, ...bounds.target }),
  ]);
  const endRow = toEndRow(onSource);
  const stopRow = endRow ?? range.stopRow;
  // One row more than the source has is enough to see that the target has more.
  const there = { table: targetTable, startRow, stopRow, limit: onSource.rows + 1 };
  const onTarget = atOnce?.done && onSource.done ? atOnce : await target.digestRange({ ...there, ...bounds.target });
  const next = endRow === undefined ? {} : { endRow };
  if (isSameRange({ onSource, onTarget }, level)) {
    const tally = { ...emptyTally(), rowsSource: onSource.rows, rowsTarget: onTarget.rows, cells: onSource.cells };
    return { tally, ...next };
  }
  const found = await compareRows(comparison, { startRow, stopRow });
  return { tally: { ...found, rowsSource: onSource.rows, cells: onSource.cells }, ...next };
}

export function isSameRange(
  { onSource, onTarget }: { onSource: RangeDigest; onTarget: RangeDigest },
  level: Comparison['level'],
) {
  if (!onTarget.done || onSource.rows !== onTarget.rows) return false;
  return level === 'rows' || (onSource.cells === onTarget.cells && onSource.digest === onTarget.digest);
}

/** Finds the rows that differ in a range of any size on the target: a page there decides how far one look goes. */
export async function compareRows(comparison: Comparison, range: KeyRange): Promise<Tally> {
  const { source, target, table, targetTable, level } = comparison;
  let tally = emptyTally();
  for (let { startRow } = range; ;) {
    const bounds = comparison.bounds();
    const onPage = { startRow, stopRow: range.stopRow, limit: CHUNK_ROWS, ...bounds.target };
    const page = await target.digestRange({ table: targetTable, ...onPage });
    const endRow = toEndRow(page);
    const question = { range: { startRow, stopRow: endRow ?? range.stopRow } };
    const [onSource, onTarget] = await Promise.all([
      source.digestRows({ table: table.table, ...question, ...bounds.source }),
      target.digestRows({ table: targetTable, ...question, ...bounds.target }),
    ]);
    const suspects = findDifferentRows({ onSource, onTarget: withoutOthers(table, { onSource, onTarget }) }, level);
    const cells = onSource.reduce((sum, row) => sum + row.cells, 0);
    const found = { rowsSource: onSource.length, rowsTarget: onTarget.length, cells, suspects, moreSuspects: 0 };
    tally = sumTallies([tally, found]);
    if (endRow === undefined) return tally;
    startRow = endRow;
  }
}

/** Before they are counted: others may have written more rows than are judged one by one. */
function withoutOthers(
  { scope }: Comparison['table'],
  { onSource, onTarget }: { onSource: readonly RowDigest[]; onTarget: readonly RowDigest[] },
): readonly RowDigest[] {
  if (scope?.rows !== 'of-source') return onTarget;
  const copied = new Set(onSource.map(({ row }) => row));
  return onTarget.filter(({ row }) => copied.has(row));
}

function toEndRow({ done, lastRow }: RangeDigest): string | undefined {
  if (done) return undefined;
  if (lastRow === undefined) throw new Failure('internal', 'A range was not read to its end, and no row was seen.');
  return nextKey(lastRow);
}
