import type { BackupOutline } from '../../../workflows/contract/backup/record.ts';
import { compareNames } from '../catalogue/seal.ts';

/** When a backup was started by the worker's clock, ms since the epoch: also what its id sorts by. */
export function startOf({ record }: BackupOutline): number {
  return Date.parse(record.startedAt);
}

/** Oldest first. Ids end ties, so that two workers decide alike. */
export function compareAge(a: BackupOutline, b: BackupOutline): number {
  return startOf(a) - startOf(b) || compareNames(a.record.id, b.record.id);
}
