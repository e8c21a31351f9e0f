import * as z from 'zod';
import type { FamilyName, TableName } from '../../workflows/contract/names.ts';
import { count, text, texts } from './reply.ts';

export interface RowVerbs {
  /** True when the table has at least one cell. If it is disabled, its files are checked instead of its rows. */
  hasRows(table: TableName): Promise<boolean>;
  putRow(table: TableName, put: { row: string; family: FamilyName; qualifier: string; value: string }): Promise<void>;
  readRow(table: TableName, row: string): Promise<CellData[] | undefined>;
  /** Like `readRow` for a few small rows, such as sentinels, in one request. An absent row has no cells. */
  readSmallRows(table: TableName, rows: string[]): Promise<CellData[][]>;
  /**
   * Polls small rows for at most `withinMs`, until each row has one of its acceptable values. `wanted` has those values
   * by row key. Returns the rows that still have none of them.
   */
  listMissingValues(table: TableName, wanted: Record<string, string[]>, withinMs: number): Promise<string[]>;
  /** Every visible version of every cell of a row. */
  readVersions(table: TableName, row: string): Promise<StoredCell[]>;
  /**
   * Like `readVersions` for several rows, in order. It returns only as many rows as fit into a few MB, but at least
   * one.
   */
  readVersionsOfRows(table: TableName, rows: string[]): Promise<StoredCell[][]>;
  /** Like `readVersions` for the first rows of a range. The page ends after `limit` rows, or after about 1 MB. */
  readRows(table: TableName, range: RowRange): Promise<RowPage>;
  /** The newest delete marker of each column and of each family of a row, unless a compaction has removed it. */
  readMarkers(table: TableName, row: string): Promise<DeleteMarker[]>;
  /** Puts and deletes single versions of one row, at once. */
  writeVersions(table: TableName, change: VersionsChange): Promise<void>;
  /**
   * Puts one sentinel (a test row for replication) into each region, and returns the row keys. Each `name` gets
   * different rows.
   */
  putSentinels(table: TableName, value: string, name?: string): Promise<string[]>;
  /** Returns one digest of at most `limit` rows. The start is inclusive, the stop is exclusive, and '' is open. */
  digestRange(range: DigestRange): Promise<RangeDigest>;
  /** Per-row digests of a small range, for finding which rows differ. A row that is absent has no entry. */
  digestRows(request: RowsDigestRequest): Promise<RowDigest[]>;
  /** Digests each of some rows by its columns. There is one answer for each row, in their order. */
  digestColumns(request: ColumnsDigestRequest): Promise<ColumnDigests[]>;
  /** False only if no reader sees a cell with the timestamp `Long.MAX_VALUE`. It reads no store file without one. */
  mayHaveMaxTimestamp(table: TableName): Promise<boolean>;
  /** Rows with any cell or delete marker in [fromMs, toMs): a raw scan, at most `limit` rows a page. */
  listTouchedRows(request: TouchedRowsRequest): Promise<TouchedRows>;
}

export const cell = z.object({ family: text, qualifier: text, timestampMs: count, value: text });
export type CellData = z.output<typeof cell>;

/**
 * A cell in a lossless form that can be written elsewhere. The qualifier, the value and the tags are hex, and `time` is
 * the timestamp as text.
 */
export const storedCell = z.object({ family: text, qualifier: text, time: text, value: text, tags: text.optional() });
export type StoredCell = z.output<typeof storedCell>;

export interface VersionsChange {
  row: string;
  puts: StoredCell[];
  deletes: StoredCell[];
  /** Each of these is deleted with all older versions of its column. */
  columnDeletes?: StoredCell[];
  /** Marks the entry in the WAL. Readers may then see a part of the change before the rest. */
  clusterId?: string | undefined;
}

/** The start is inclusive, the stop is exclusive, and '' is open. */
export interface RowRange {
  startRow: string;
  stopRow: string;
  families: FamilyName[];
  limit: number;
}

export const rowPage = z.object({
  rows: z.array(z.object({ row: text, cells: z.array(storedCell) })),
  /** Row at which the next page starts; undefined after the last. */
  nextRow: text.optional(),
});
export type RowPage = z.output<typeof rowPage>;

/** The marker of a whole family has no qualifier. */
export const deleteMarker = z.object({ family: text, qualifier: text.optional(), time: text });
export type DeleteMarker = z.output<typeof deleteMarker>;

/**
 * As a value of `ignoreBeforeMs`, this ignores a whole family. The agent treats it as a marker and not as a time, since
 * a reversed timestamp (`Long.MAX_VALUE` minus the time) is larger than this number.
 */
export const WHOLE_FAMILY = Number.MAX_SAFE_INTEGER;

/** Which cells are read. Without any bound: every visible version of every cell. */
export interface CellBounds {
  /**
   * For each family, a time before which cells are ignored. So are those with the timestamp `Long.MAX_VALUE` (HB271).
   * The value `WHOLE_FAMILY` ignores all cells of the family.
   */
  ignoreBeforeMs?: Record<FamilyName, number>;
  /**
   * For families with a TTL, which can end between two scans (H18): of the cells before `beforeMs`, only the newest
   * `minVersions` of a column count.
   */
  expiring?: Record<FamilyName, { beforeMs: number; minVersions: number }>;
  /** Reads only cells with an older timestamp. */
  beforeMs?: number;
  /** Reads only this many of the newest versions of each column. */
  versions?: number;
  /**
   * Includes the ACL, the visibility and the TTL of each cell. The digests that are stored with backups were computed
   * without these tags.
   */
  withTags?: true;
  /**
   * Set on both sides if a family has another name on the target. The cells of a family that is named here are digested
   * with its name there. Only the agents apply this.
   */
  familyNames?: Record<FamilyName, FamilyName>;
}

export interface DigestRange extends CellBounds {
  table: TableName;
  startRow: string;
  stopRow: string;
  /** The maximum number of rows in one reply. Default 5,000. */
  limit: number;
}

export const rangeDigest = z.object({
  rows: count,
  cells: count,
  /** sha256 over rows, families, qualifiers, timestamps, types and values in scan order. */
  digest: text,
  /** Last row seen; undefined when the range was empty. */
  lastRow: text.optional(),
  /** True when the range was read to its end. */
  done: z.boolean(),
});
export type RangeDigest = z.output<typeof rangeDigest>;

export interface RowsDigestRequest extends CellBounds {
  table: TableName;
  /** Rows to digest. Give these or `range`. */
  rows?: string[];
  /** Digests the rows of the range, in their order. */
  range?: { startRow: string; stopRow: string };
  /** The maximum number of rows that are read of a range. @default 20,000 */
  limit?: number;
}

export interface RowDigest {
  row: string;
  cells: number;
  digest: string;
}

/**
 * Row digests arrive as one string. A full compare transfers a digest for each row, and JSON objects would cost far
 * more.
 */
export function parseRowDigests(words: string): RowDigest[] {
  const list = words.split(' ');
  return Array.from({ length: Math.floor(list.length / 3) }, (_, at) => ({
    row: list[3 * at] ?? '',
    cells: Number(list[3 * at + 1]),
    digest: list[3 * at + 2] ?? '',
  }));
}

export interface ColumnsDigestRequest extends CellBounds {
  table: TableName;
  /** `beforeTime` takes the place of `beforeMs` for that row. It is decimal text, since it may be in nanoseconds. */
  rows: { row: string; beforeTime?: string }[];
}

/**
 * A row's columns are hashed into 1,024 groups, so most groups have one column. This has the groups with a cell, by
 * their number.
 */
export type ColumnDigests = Map<string, { newestTime: bigint; digest: string }>;

export function parseColumnDigests(words: string): ColumnDigests {
  return new Map(
    [...words.matchAll(/(\d+) (\d+) (\S+)/g)].map(([, group = '', time = '', digest = '']) => [
      group,
      { newestTime: BigInt(time), digest },
    ]),
  );
}

export interface TouchedRowsRequest {
  table: TableName;
  fromMs: number;
  toMs: number;
  startRow: string;
  limit: number;
}

export const touchedRows = z.object({
  rows: texts,
  /** Row at which the next page starts; undefined after the last. */
  nextRow: text.optional(),
});
export type TouchedRows = z.output<typeof touchedRows>;
