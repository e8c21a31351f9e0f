/**
 * Makes both clusters decode the files that are not common, and finds the rows whose digests differ.
 *
 * Each task of `StoreRangeDigests.java` writes the JSON file NAME. It has a stamp that identifies the task and its
 * plan, the digest of all rows, and a small sketch. A sketch is a summary of the rows: comparing two reveals the keys
 * of those that differ, up to a number that depends on its size. Larger sketches go to NAME.sketch-SLOTS, and are
 * rarely read, since most ranges differ in few rows.
 */
import { Failure } from '../../../../workflows/contract/failure.ts';
import type { Side } from '../../../../workflows/contract/run.ts';
import { findSketchedDifferences } from '../../../comparing/row-sketch.ts';
import { digestOf } from '../../../digest.ts';
import { inParallel } from '../../../in-parallel.ts';
import type { MapperTask } from '../../../jobs/jobs.ts';
import { isForAgent, onBothSides, readByAgent, readWithRetries, runFilesJob } from './file-jobs.ts';
import { type FilesCompare, type FilesSide, requireFile, toFolder } from './files-compare.ts';
import { listDecodedFiles, type PlannedRange, type PlannedStore, SIDES, sumDistinctBytes } from './plan-ranges.ts';

/** The prefix of the names of the folders into which the tasks write their digests. */
export const DIGESTS_PREFIX = 'digests-';
const LARGE_SKETCHES = [1_024, 16_384];
/** Few ranges are compared at once, since the largest sketches of one range take tens of MB of the worker's memory. */
const RANGES_AT_ONCE = 4;
const JAVA_LONG_MAX = '9223372036854775807';

export interface Decoding {
  ranges: PlannedRange[];
  /**
   * The time on the slowest clock when the compare began. A cell whose own TTL had ended by then is gone on both sides.
   */
  provenUntilMs: number;
  /** Puts from this timestamp on are compared through the servers instead. Absent if all puts are decoded. */
  untilMs?: number | undefined;
}

interface Summary {
  plan: string;
  digest: string;
  sketch: string;
}

/**
 * What the tasks that decode one set of ranges share. Each task's output contains `hash`, so the output of another plan
 * is never used (H97).
 */
interface Batch extends Decoding {
  compare: FilesCompare;
  hash: string;
}

/**
 * Decodes the ranges on both sides, and compares their digests.
 *
 * @param take is called for each range with the sorted keys of the rows that may differ.
 * @returns the ranges in which too many rows differ for the sketches to reveal their keys.
 */
export async function compareDecoded(
  compare: FilesCompare,
  decoding: Decoding,
  take: (rows: string[]) => Promise<void>,
): Promise<PlannedRange[]> {
  const ranges = decoding.ranges.filter((range) => SIDES.some((side) => listDecodedFiles(range, side).length > 0));
  if (ranges.length === 0) return [];
  const batch = { ...decoding, ranges, compare, hash: digestOf({ ...decoding, of: compare.generation }).slice(0, 32) };
  await onBothSides(compare, (own, side) => decode({ ...batch, compare: own }, side));
  let done = 0;
  const overflowing = await inParallel({ items: [...ranges.entries()], limit: RANGES_AT_ONCE }, async ([at, range]) => {
    const rows = await findRows(batch, at);
    if (rows) await take(rows.toSorted());
    done += 1;
    const progress = { done, total: ranges.length, unit: 'regions' } as const;
    compare.world.ctx.progress({
      table: compare.sides.source.table,
      phase: 'comparing the decoded files',
      ...progress,
    });
    return rows ? [] : [range];
  });
  return overflowing.flat();
}

async function decode(batch: Batch, side: FilesSide): Promise<void> {
  const { compare, ranges, hash } = batch;
  const { cluster, record, table } = side;
  const folder = toBatchFolder(batch, side);
  const tasks = ranges.map((range, at): MapperTask => ({
    name: toTaskName(at),
    words: toWords(batch, at, side.side),
    near: { table, row: range.startRow },
  }));
  const bytes = sumDistinctBytes(ranges.flatMap((range) => listDecodedFiles(range, side.side)));
  const phase = 'decoding its other files';
  if (!isForAgent(compare, bytes)) {
    const work = { mapper: 'files.StoreRangeDigests', folder, tasks } as const;
    return runFilesJob(compare, { side, name: hash.slice(0, 16), phase, bytes, work });
  }
  const found = new Set((await cluster.files.list(folder)).map(({ name }) => name));
  let done = 0;
  await readByAgent(tasks, async ({ name, words }) => {
    const task = { path: `${folder}/${name}`, words, within: record.folder };
    if (!found.has(name)) await readWithRetries(compare, () => cluster.decodeStoreRange(task));
    done += 1;
    compare.world.ctx.progress({
      table,
      phase: `${phase} on ${cluster.name}`,
      done,
      total: tasks.length,
      unit: 'regions',
    });
  });
}

/**
 * Returns the arguments of a `StoreRangeDigests` task: its stamp, the side, `untilMs`, `provenUntilMs`, and then each
 * store with the files to decode, oldest first. A file's path is its last field, since a path may contain commas.
 */
function toWords(batch: Batch, at: number, side: Side): string[] {
  const { ranges, untilMs = JAVA_LONG_MAX, provenUntilMs } = batch;
  const stores = ranges[at]!.stores.flatMap(({ maxVersions, fromMs, common, files }) => [
    ['store', maxVersions, fromMs, ...toCommonFields(common)].join(','),
    ...files[side]
      .slice(common?.count ?? 0)
      .map((file) =>
        ['file', file.bytes, file.startRow, file.stopRow, file.loadedSequenceId ?? '', file.path].join(','),
      ),
  ]);
  return [toStamp(batch, at, side), side, String(untilMs), String(provenUntilMs), ...stores];
}

function toCommonFields(common: PlannedStore['common']): (string | number)[] {
  if (common === undefined) return ['', ''];
  return [common.newestTime, common.maxSequenceId, ...(common.hasNoFamilyMarker ? ['unmarked'] : [])];
}

/** @returns the keys of the rows that differ in range number `at`, or undefined if the sketches cannot reveal them. */
async function findRows(batch: Batch, at: number): Promise<string[] | undefined> {
  const readBoth = (suffix: string): Promise<string[]> =>
    inParallel({ items: SIDES.map((side) => batch.compare.sides[side]), limit: 2 }, (side) =>
      requireFile(side, `${toBatchFolder(batch, side)}/${toTaskName(at)}${suffix}`),
    );
  const [source, target] = (await readBoth('')).map((text) => JSON.parse(text) as Summary);
  if (source?.plan !== toStamp(batch, at, 'source') || target?.plan !== toStamp(batch, at, 'target'))
    throw new Failure('job.failed', `The digests of ${batch.compare.sides.source.table} belong to another plan.`);
  if (source.digest === target.digest) return [];
  let rows = findSketchedDifferences(source.sketch, target.sketch);
  for (const slots of LARGE_SKETCHES) {
    if (rows !== undefined) break;
    const [here = '', there = ''] = await readBoth(`.sketch-${slots}`);
    rows = findSketchedDifferences(here, there);
  }
  // The digests differ, so some row must differ. If the sketches reveal none, treat them as unusable.
  return rows?.length === 0 ? undefined : rows;
}

const toStamp = ({ hash }: Batch, at: number, side: Side): string => `${hash}-${side}-${at}`;
const toTaskName = (at: number): string => `range-${at}`;
const toBatchFolder = ({ compare, hash }: Batch, side: FilesSide): string =>
  `${toFolder(compare, side)}/${DIGESTS_PREFIX}${hash}`;
