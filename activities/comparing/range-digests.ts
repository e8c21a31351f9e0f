import type { TableName } from '../../workflows/contract/names.ts';
import type { CellBounds } from '../hbase/cluster.ts';
import type { MapperWork } from '../jobs/jobs.ts';
import { type KeyRange, nextKey } from './key-ranges.ts';

/** What is read of a table, range by range. */
export interface RangesToRead extends Omit<CellBounds, 'beforeMs'> {
  table: TableName;
  folder: string;
  ranges: (KeyRange & { name: string })[];
  /** Reads only cells with an older timestamp; absent for all. */
  untilMs?: number;
  /** A digest stands for about so many bytes. */
  chunkBytes: number;
  /** Mappers at the same time; absent for as many as the cluster has room for. */
  mappers?: number | undefined;
  /** Size of the table. */
  sizeBytes: number;
}

/** Its start costs a mapper as much as reading some hundred MB. */
const BYTES_PER_MAPPER = 2 ** 31;

/** Some rows of a range in scan order, as a mapper has read them. */
export interface ChunkDigest {
  lastRow: string;
  rows: number;
  cells: number;
  digest: string;
}

export interface AlignedRange {
  /** What has one digest on both sides. */
  equal: { rows: number; cells: number };
  /** Ranges to look at: the digests say that something differed, not what, and not whether it still does. */
  different: KeyRange[];
}

/** Input of `RangeDigests.java`. */
export function toRangeWork(read: RangesToRead): MapperWork {
  const { table, folder, ranges, untilMs, ignoreBeforeMs = {}, versions, chunkBytes, mappers, sizeBytes } = read;
  const from = Object.entries(ignoreBeforeMs).map(([family, ms]) => `${Buffer.from(family).toString('hex')} ${ms}`);
  const expiring = Object.entries(read.expiring ?? {}).map(
    ([family, { beforeMs, minVersions }]) => `${Buffer.from(family).toString('hex')} ${beforeMs} ${minVersions}`,
  );
  return {
    mapper: 'RangeDigests',
    folder,
    ...(mappers === undefined ? {} : { mappers }),
    tasksPerMapper: toTasksPerMapper(ranges.length, sizeBytes),
    own: {
      table,
      'chunk.bytes': String(chunkBytes),
      ...(untilMs === undefined ? {} : { until: String(untilMs) }),
      ...(from.length === 0 ? {} : { from: from.join(',') }),
      ...(expiring.length === 0 ? {} : { expiring: expiring.join(',') }),
      ...(read.withTags && { tags: 'true' }),
      ...(versions === undefined ? {} : { versions: String(versions) }),
    },
    tasks: ranges.map(({ name, startRow, stopRow }) => ({
      name,
      words: [startRow, stopRow],
      near: { table, row: startRow },
    })),
  };
}

function toTasksPerMapper(ranges: number, sizeBytes: number): number {
  const mappers = Math.max(1, Math.ceil(sizeBytes / BYTES_PER_MAPPER));
  return Math.max(1, Math.floor(ranges / mappers));
}

/** One line a chunk, see `RangeDigests.java`. */
export function parseChunks(text: string): ChunkDigest[] {
  const lines = text.split('\n').filter((line) => line !== '');
  return lines.map((line) => {
    const [lastRow = '', rows, cells, , digest = ''] = line.split(' ');
    return { lastRow, rows: Number(rows), cells: Number(cells), digest };
  });
}

/**
 * Chunks end at rows that a hash of the key and the size chooses, so both sides cut equal rows equally. Where one side
 * cuts and the other does not, everything up to the next cut of both is taken together.
 */
export function alignChunks(
  range: KeyRange,
  { onSource, onTarget }: { onSource: readonly ChunkDigest[]; onTarget: readonly ChunkDigest[] },
): AlignedRange {
  const aligned: AlignedRange = { equal: { rows: 0, cells: 0 }, different: [] };
  const targetAt = new Map(onTarget.map(({ lastRow }, at) => [lastRow, at]));
  let startRow = range.startRow;
  let [sourceFrom, targetFrom] = [0, 0];
  for (const [at, chunk] of onSource.entries()) {
    const found = targetAt.get(chunk.lastRow);
    if (found === undefined) continue;
    const stopRow = nextKey(chunk.lastRow);
    const isAlone = at === sourceFrom && found === targetFrom;
    if (isAlone && isSameChunk(chunk, onTarget[found])) {
      aligned.equal.rows += chunk.rows;
      aligned.equal.cells += chunk.cells;
    } else aligned.different.push({ startRow, stopRow });
    [startRow, sourceFrom, targetFrom] = [stopRow, at + 1, found + 1];
  }
  const isRead = sourceFrom === onSource.length && targetFrom === onTarget.length;
  if (!isRead) aligned.different.push({ startRow, stopRow: range.stopRow });
  return aligned;
}

function isSameChunk(chunk: ChunkDigest, other: ChunkDigest | undefined): boolean {
  return other?.digest === chunk.digest && other.rows === chunk.rows && other.cells === chunk.cells;
}
