import type { ClusterFacts } from './cluster.ts';
import type { DiskSpace } from './fact-verbs.ts';

/** One rule for preflight, migrations and archives, so that what one lets pass is not held by another. */

export const WARNING_PERCENT = 75;
/** From the first one on nothing more may be written for long; each is reported again (H13). */
export const HOLD_PERCENTS = [85, 90, 95, 99] as const;
/** A disk with this many times the need free is not judged by its percentage, unless it fills soon. */
const AMPLE = 20;
const SOON_MS = 3 * 86_400_000;
/** Taken back only so far below, or a disk at the step itself would be told of again and again. */
const SLACK_PERCENT = 2;
/** Likewise: so much more must be free, or last, before a disk that was told of is ample. */
const AMPLE_SLACK = 1.25;

/** A disk without a known end is never full. */
export interface DiskUse extends Pick<ClusterFacts, 'freeBytes' | 'capacityBytes'> {
  /** What this will put there, or keep from being removed. */
  needBytes: number;
  /** Time until then, at the rate that was seen. */
  fullInMs?: number;
}

export interface DiskVerdict {
  /** Used, whole percent. */
  percent: number;
  isWarning: boolean;
  /** The steps from which on work is held, highest first. */
  holds: number[];
}

/** The disk that held WALs fill. Where the tables are in a bucket, it is often a small HDFS. */
export function toWalSpace({
  walDisk,
  capacityBytes,
  freeBytes,
}: Pick<ClusterFacts, 'walDisk' | keyof DiskSpace>): DiskSpace {
  return walDisk ?? { capacityBytes, freeBytes };
}

/** `told`: steps that were told and not taken back, the one of the warning included. */
export function judgeDiskUse(use: DiskUse, told: readonly number[] = []): DiskVerdict {
  const { freeBytes, capacityBytes } = use;
  if (freeBytes === null || capacityBytes === null) return { percent: 0, isWarning: false, holds: [] };
  const used = capacityBytes > 0 ? (1 - freeBytes / capacityBytes) * 100 : 0;
  const percent = Math.floor(used);
  if (isAmple({ ...use, freeBytes }, told.length > 0 ? AMPLE_SLACK : 1))
    return { percent, isWarning: false, holds: [] };
  const isReached = (step: number): boolean => used >= (told.includes(step) ? step - SLACK_PERCENT : step);
  return { percent, isWarning: isReached(WARNING_PERCENT), holds: HOLD_PERCENTS.filter(isReached).toReversed() };
}

function isAmple(
  { freeBytes, needBytes, fullInMs = Number.POSITIVE_INFINITY }: DiskUse & { freeBytes: number },
  slack: number,
): boolean {
  return freeBytes >= AMPLE * slack * needBytes && fullInMs > SOON_MS * slack;
}
