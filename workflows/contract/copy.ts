import type { StepResult, RunRef } from './run.ts';
import type { SnapshotName, TableName } from './names.ts';

/** How files come to the target: straight into its root, or through a storage root of the clusters file. */
export const COPY_WAYS = ['direct', 'staging'] as const;

export type CopyWay = (typeof COPY_WAYS)[number];

export interface TakeSnapshotInput {
  run: RunRef;
  table: TableName;
  snapshot: SnapshotName;
}

export interface TakenSnapshot extends StepResult {
  bytes: number;
  files: number;
  /**
   * All bulk loads before this time are in the snapshot. The time is the lowest of the servers' clock readings just
   * before the snapshot was taken.
   */
  loadedUntilMs?: number;
}

/** The allowed range of each limit, both in a request and when an operator changes it during a migration. */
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
 * Divides the total bandwidth among all mappers of all copies. Limits are whole MB/s, so fewer mappers run if the total
 * cannot give each of them 1 MB/s.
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

/**
 * With a total bandwidth limit, a table gets extra mappers only as long as each mapper still gets this many MB/s. A
 * mapper's bandwidth is rounded down to whole MB/s, so the rounding then wastes at most 10 %.
 */
const MIN_MAPPER_BANDWIDTH_MB = 10;

/**
 * Returns the mappers and the bandwidth for one table's copy. `mappers` is the number that the plan has given the
 * table, which may exceed `limits.mappers`. The extra mappers are not used if there is a bandwidth limit for each
 * mapper. With a total limit, only as many of them are used as that bandwidth can keep busy.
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

/** The new limits that a migration sends to the child workflow that copies a table. */
export interface CopyPaceChange extends CopyPaceLimits {
  /** Set during quiet hours, in which no job starts. With `stop`, the running job is stopped too. */
  quiet?: 'finish' | 'stop';
  /** Start no new step. Running steps finish. */
  paused?: boolean;
}

export interface CopyInput extends CopyPaceLimits {
  run: RunRef;
  table: TableName;
  snapshot: SnapshotName;
  /**
   * Numbers the attempts to copy the table. A higher number starts a new job. A retry of the step has the same number,
   * and continues with the running job.
   */
  generation: number;
  /** How many times the job of this generation was stopped and restarted with other limits. @default 0 */
  change?: number;
  totalBytes: number;
  /** HDFS folder from which the files are copied; `toRoot` is where they go. */
  fromRoot: string;
  toRoot: string;
}

export interface CopySnapshotInput extends CopyInput {
  /**
   * Determines where an export puts the files. With `staging`, each snapshot goes into a separate folder that belongs
   * to the run.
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

/** The result of copying a whole folder. */
export interface MirroredFolder extends Pick<CopyResult, 'checksum'> {
  /**
   * How many bytes the copy still lacks: the source's size at the start, minus the size of the copy. Set only if HBase
   * is running, and so changes the source during the copy.
   *
   * @default 0
   */
  leftBytes?: number;
}
