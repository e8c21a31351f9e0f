import type { BackupOutline } from '../../../workflows/contract/backup/record.ts';
import { compareNames } from './seal.ts';

/** The start of a backup by the worker's clock, in ms since the epoch. Its ID sorts by the same time. */
export function startOf({ record }: BackupOutline): number {
  return Date.parse(record.startedAt);
}

/** Oldest first. IDs break ties, so that every worker gets the same order. */
export function compareAge(a: BackupOutline, b: BackupOutline): number {
  return startOf(a) - startOf(b) || compareNames(a.record.id, b.record.id);
}
