/** Compares the digests that the jobs of both clusters have written for a table. */
import pLimit from 'p-limit';
import { Failure } from '../../workflows/contract/failure.ts';
import type { Side } from '../../workflows/contract/run.ts';
import { plural } from '../../workflows/contract/quantities.ts';
import type { HBaseCluster } from '../hbase/cluster.ts';
import { inParallel } from '../in-parallel.ts';
import { type Comparison, emptyTally, sumTallies, type Tally } from './comparison.ts';
import type { KeyRange, NamedRange } from './key-ranges.ts';
import {
  alignChunks,
  type AlignedRange,
  type ChunkCounts,
  type ChunkDigest,
  cutRange,
  parseChunks,
} from './range-digests.ts';
import { findSketchedDifferences } from './row-sketch.ts';
import { createRecheckQueue, type RecheckQueue } from './recheck-rows.ts';

const RANGES_AT_ONCE = 8;
/**
 * A sketch is a summary of a range from which differing rows can be recovered. A pair of sketches takes some tens of MB
 * of the worker's memory.
 */
const SKETCHES_AT_ONCE = 2;
/**
 * Rows are added to the recheck queue in batches of this size, so that it can drop rows that have become equal in
 * between. Otherwise the queue could overflow, and it counts every row beyond `MAX_SUSPECTS` as different.
 */
const ROWS_AT_ONCE = 5_000;

export interface DigestsPlace {
  cluster: HBaseCluster;
  folder: string;
}

export type DigestsPlaces = Record<Side, DigestsPlace>;

/**
 * A range that differs, and whose sketches could not identify ("name") the differing rows. Its rows are not counted
 * until `compareUnnamedRanges` handles the range.
 */
export interface UnnamedRange {
  /** The whole range, in parts that are small enough for one sketch each. */
  pieces: KeyRange[];
  /** The size of the range's cells, on the side that has more. */
  bytes: number;
  /** The counts of all chunks of the range. */
  all: Tally;
  /** The counts of the chunks that are equal. */
  equal: Tally;
  /** The chunks that differ. */
  different: KeyRange[];
  differentBytes: number;
}

/**
 * Compares the two jobs' digests, range by range. The jobs read a range at different times. Meanwhile clients delete,
 * cells expire, and compactions drop overwritten versions. So while clients write, most chunks differ in a few rows.
 * The range's sketches identify those rows, and the agents read only those rows again.
 */
export async function compareDigests(
  comparison: Comparison,
  ranges: readonly NamedRange[],
  places: DigestsPlaces,
): Promise<{ tally: Tally; unnamed: UnnamedRange[] }> {
  const { ctx, table } = comparison;
  const recheckQueue = createRecheckQueue(comparison);
  const withSketches = pLimit(SKETCHES_AT_ONCE);
  let sketchedRows = 0;
  let done = 0;
  const compared = await inParallel({ items: ranges, limit: RANGES_AT_ONCE }, async (range) => {
    const [onSource, onTarget] = await Promise.all([
      readChunks(places.source, range.name),
      readChunks(places.target, range.name),
    ]);
    const aligned = alignChunks(range, { onSource, onTarget });
    const isEqual = aligned.different.length === 0;
    const sketched = isEqual ? [] : await withSketches(() => findRows(comparison, places, range.name));
    // If the chunks differ but the sketches show no differing row, the sketches are not trusted, and the range becomes
    // an `UnnamedRange`.
    const rows = sketched?.length === 0 && !isEqual ? undefined : sketched;
    await takeRows(recheckQueue, rows ?? []);
    sketchedRows += rows?.length ?? 0;
    done += 1;
    const regions = { done, total: ranges.length, unit: 'regions' } as const;
    ctx.progress({ table: table.table, phase: 'comparing the digests of the jobs', ...regions });
    return rows === undefined
      ? { unnamed: toUnnamedRange(range, { onSource, onTarget }, aligned) }
      : { tally: toTally(sumChunks(onSource), sumChunks(onTarget)) };
  });
  ctx.log(`${table.table}: the agents read ${plural(sketchedRows, 'row')} again`);
  return {
    tally: sumTallies([...compared.flatMap(({ tally }) => tally ?? []), recheckQueue.end()]),
    unnamed: compared.flatMap(({ unnamed }) => unnamed ?? []),
  };
}

function toUnnamedRange(
  range: KeyRange,
  { onSource, onTarget }: { onSource: ChunkDigest[]; onTarget: ChunkDigest[] },
  { equal, different }: AlignedRange,
): UnnamedRange {
  const [ofSource, ofTarget] = [sumChunks(onSource), sumChunks(onTarget)];
  const bytes = Math.max(ofSource.bytes, ofTarget.bytes);
  return {
    pieces: cutRange(range, ofSource.bytes === bytes ? onSource : onTarget),
    bytes,
    all: toTally(ofSource, ofTarget),
    equal: toTally(equal, equal),
    different,
    differentBytes: bytes - equal.bytes,
  };
}

/** @returns undefined if the sketches cannot identify the rows, or are missing. */
async function findRows({ table }: Comparison, places: DigestsPlaces, name: string): Promise<string[] | undefined> {
  // A sketch does not say which side has a row, and the scope `of-source` ignores rows that only the target has.
  if (table.scope?.rows === 'of-source') return undefined;
  const [onSource, onTarget] = await Promise.all(
    [places.source, places.target].map(({ cluster, folder }) => cluster.files.read(`${folder}/${name}.sketch`)),
  );
  return onSource && onTarget ? findSketchedDifferences(onSource, onTarget) : undefined;
}

export async function takeRows(recheckQueue: RecheckQueue, rows: string[]): Promise<void> {
  for (let at = 0; at < rows.length; at += ROWS_AT_ONCE)
    await recheckQueue.take({ ...emptyTally(), suspects: rows.slice(at, at + ROWS_AT_ONCE) });
}

function sumChunks(chunks: readonly ChunkDigest[]): ChunkCounts {
  const sum = (key: keyof ChunkCounts): number => chunks.reduce((total, chunk) => total + chunk[key], 0);
  return { rows: sum('rows'), cells: sum('cells'), bytes: sum('bytes') };
}

function toTally(onSource: ChunkCounts, onTarget: ChunkCounts): Tally {
  return { ...emptyTally(), rowsSource: onSource.rows, rowsTarget: onTarget.rows, cells: onSource.cells };
}

/** @throws Failure `job.failed` if the range's file is missing. A range that was not read never counts as empty. */
async function readChunks({ cluster, folder }: DigestsPlace, name: string): Promise<ChunkDigest[]> {
  const text = await cluster.files.read(`${folder}/${name}`);
  if (text !== undefined) return parseChunks(text);
  throw new Failure('job.failed', `${folder}/${name} does not exist on ${cluster.name}, although its job has ended.`, {
    cluster: cluster.name,
  });
}
