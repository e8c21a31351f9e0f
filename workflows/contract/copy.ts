import type { StepResult, RunRef } from './run.ts';
import type { SnapshotName, TableName } from './names.ts';

/** How files come to the target: straight into its root, or through a storage root of the clusters file. */
export const COPY_WAYS = ['direct', 'staging'] as const;

export type CopyWay = (typeof COPY_WAYS)[number];

export interface TakeSnapshotInput {
  run: RunRef;
  table: TableName;
  snapshot: SnapshotName;
  /** Nothing exports it. Only workers up to 0.3.0 read this: they refuse the references of a split otherwise. */
  isLocal?: true;
}

export interface TakenSnapshot extends StepResult {
  bytes: number;
  files: number;
  /**
   * Bulk loads before this time are in the snapshot. Measured by the slowest server clock, right before it was taken.
   */
  loadedUntilMs?: number;
}

/** Limits of a request, and of its change while a migration runs. */
export const COPY_LIMITS = {
  mappers: { least: 1, most: 1_000 },
  bandwidthMb: { least: 0, most: 100_000 },
  parallelTables: { least: 1, most: 64 },
  totalBandwidthMb: { least: 0, most: 100_000 },
  peerBandwidthMb: { least: 0, most: 100_000 },
  compareMappers: { least: 1, most: 10_000 },
  compareRowsPerSecond: { least: 100, most: 10_000_000 },
};

/** How fast one table is copied. */
export interface CopyPaceLimits {
  mappers: number;
  /** MB/s of each mapper, 0 for no limit. */
  bandwidthMb: number;
}

interface SharedLimits extends CopyPaceLimits {
  parallelTables: number;
  /** MB/s of all copies of a run together, 0 for no limit. */
  totalBandwidthMb?: number | undefined;
}

/**
 * Every mapper of every copy gets its part of the total. Limits are whole MB/s: of a total that is too small for all of
 * them, fewer run.
 */
export function shareBandwidth<L extends SharedLimits>(limits: L, tables: number): L {
  const { totalBandwidthMb: total = 0 } = limits;
  if (total === 0) return limits;
  const parallelTables = Math.max(1, Math.min(limits.parallelTables, tables, total));
  const mappers = Math.min(limits.mappers, Math.floor(total / parallelTables));
  const share = Math.floor(total / (parallelTables * mappers));
  const bandwidthMb = limits.bandwidthMb === 0 ? share : Math.min(share, limits.bandwidthMb);
  return { ...limits, parallelTables, mappers, bandwidthMb };
}

/** Each mapper's part of a total is rounded down to whole MB/s. From this part on, that loses at most a tenth. */
const MIN_MAPPER_BANDWIDTH_MB = 10;

/**
 * How fast a table is copied to which the plan has given `mappers`. A bandwidth of each mapper turns that share off, as it does in
 * the plan. A total takes only as many of them as it keeps busy.
 */
export function toTablePace(
  limits: SharedLimits,
  { tables, mappers = limits.mappers }: { tables: number; mappers?: number | undefined },
): CopyPaceLimits {
  const { totalBandwidthMb: total = 0, parallelTables } = shareBandwidth(limits, tables);
  const busy = total === 0 ? mappers : Math.floor(total / parallelTables / MIN_MAPPER_BANDWIDTH_MB);
  const wanted = limits.bandwidthMb > 0 ? limits.mappers : Math.max(limits.mappers, Math.min(mappers, busy));
  const shared = shareBandwidth({ ...limits, mappers: wanted }, tables);
  return { mappers: shared.mappers, bandwidthMb: shared.bandwidthMb };
}

/** What a migration sends to the copy of a table. */
export interface CopyPaceChange extends CopyPaceLimits {
  /** Start no job until the next change: `stop` also ends the one that is running. */
  quiet?: 'finish' | 'stop';
  /** Start no step at all: what is running ends. */
  paused?: boolean;
}

export interface CopyInput extends CopyPaceLimits {
  run: RunRef;
  table: TableName;
  snapshot: SnapshotName;
  /** A higher number starts the copy again. With the same number a retry continues the running copy. */
  generation: number;
  /** Counts the jobs of one generation that were stopped to continue with other limits. @default 0 */
  change?: number;
  totalBytes: number;
  /** HDFS folder from which the files are copied; `toRoot` is where they go. */
  fromRoot: string;
  toRoot: string;
}

export interface CopySnapshotInput extends CopyInput {
  /**
   * Decides where an export puts the files. By `staging`, the folders are the run's own, which have one for each snapshot.
   * @default 'direct'
   */
  via?: CopyWay;
}

export interface CopyResult {
  changed: boolean;
  copiedBytes: number;
  skippedFiles: number;
  /** How source and copy were compared. */
  checksum: 'file-checksum' | 'composite-crc' | 'length-only';
  durationMs: number;
}

/** What the copy of a whole folder answers. */
export interface MirroredFolder extends Pick<CopyResult, 'checksum'> {
  /** If the source changes meanwhile: how much less the copy has than the source had at the start. @default 0 */
  leftBytes?: number;
}
