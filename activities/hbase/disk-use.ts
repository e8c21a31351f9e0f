import { DISK_LIMIT_RANGE } from '../../workflows/contract/migration/messages.ts';
import type { ClusterFacts } from './cluster.ts';
import type { DiskSpace } from './fact-verbs.ts';

/** The preflight, migrations and WAL archives share these thresholds, so that they agree on when a disk is too full. */

export const WARNING_PERCENT = 75;
/**
 * Disk usage in percent. From the lowest threshold on, no long-running work may write to the disk. Each higher
 * threshold is reported again when it is reached (H13).
 */
export const BLOCKING_THRESHOLDS = [85, 90, 95, 99] as const;
const MIN_DEFAULT_LIMIT = 90;
/**
 * A disk is ample if its free space is this many times `needBytes`, and it will not be full soon. The thresholds do not
 * apply to an ample disk.
 */
const AMPLE = 20;
const SOON_MS = 3 * 86_400_000;
/**
 * A reported threshold is cleared only when the usage falls this far below it. Otherwise a disk at the threshold would
 * be reported repeatedly.
 */
const SLACK_PERCENT = 2;
/**
 * A disk that was reported as too full counts as ample again only once its free space and its time left exceed the
 * limits by this factor.
 */
const AMPLE_SLACK = 1.25;

/** A file system without a known capacity never counts as full. */
export interface DiskUse extends Pick<ClusterFacts, 'freeBytes' | 'capacityBytes'> {
  /** The bytes that the operation will write to the disk, or keep from being deleted. */
  needBytes: number;
  /** The time until the disk is full, at the observed rate. */
  fullInMs?: number;
}

export interface DiskVerdict {
  /** The used space, in whole percent. */
  percent: number;
  isWarning: boolean;
  /** The thresholds of `BLOCKING_THRESHOLDS` that the disk has reached, highest first. */
  holds: number[];
}

/**
 * Returns the space of the file system that retained WALs fill up. If the tables are in a bucket, the WALs are often on
 * a small HDFS.
 */
export function toWalSpace({
  walDisk,
  capacityBytes,
  freeBytes,
}: Pick<ClusterFacts, 'walDisk' | keyof DiskSpace>): DiskSpace {
  return walDisk ?? { capacityBytes, freeBytes };
}

/** Halfway between today's use and a full disk. It is above the first threshold, so an alert comes first. */
export function chooseDiskLimit({ capacityBytes, freeBytes }: DiskSpace): number | undefined {
  if (!capacityBytes || freeBytes === null) return undefined;
  const halfway = Math.ceil(100 - (50 * freeBytes) / capacityBytes);
  return Math.min(DISK_LIMIT_RANGE.most, Math.max(MIN_DEFAULT_LIMIT, halfway));
}

/** @param reported the thresholds that were reported and not cleared since, including the warning threshold. */
export function judgeDiskUse(use: DiskUse, reported: readonly number[] = []): DiskVerdict {
  const { freeBytes, capacityBytes } = use;
  if (freeBytes === null || capacityBytes === null) return { percent: 0, isWarning: false, holds: [] };
  const used = capacityBytes > 0 ? (1 - freeBytes / capacityBytes) * 100 : 0;
  const percent = Math.floor(used);
  if (isAmple({ ...use, freeBytes }, reported.length > 0 ? AMPLE_SLACK : 1))
    return { percent, isWarning: false, holds: [] };
  const isReached = (step: number): boolean => used >= (reported.includes(step) ? step - SLACK_PERCENT : step);
  return { percent, isWarning: isReached(WARNING_PERCENT), holds: BLOCKING_THRESHOLDS.filter(isReached).toReversed() };
}

function isAmple(
  { freeBytes, needBytes, fullInMs = Number.POSITIVE_INFINITY }: DiskUse & { freeBytes: number },
  slack: number,
): boolean {
  return freeBytes >= AMPLE * slack * needBytes && fullInMs > SOON_MS * slack;
}
