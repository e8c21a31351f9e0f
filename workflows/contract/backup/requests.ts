import type { BackupId } from './record.ts';

/** Requests after parsing: every default filled in, durations in milliseconds. Histories hold this form. */
export type { AdoptionRequest } from './requests/adopt-snapshots.ts';
export type { BackupRequest } from './requests/back-up-tables.ts';
export type { ExpiryRequest } from './requests/expire-backups.ts';
export type { Retention } from './requests/fields.ts';
export type { RestoreRequest } from './requests/restore-tables.ts';
export type { DrillRequest } from './requests/test-restore.ts';

/** What retention decides about one backup, with the rule that decided. */
export interface RetentionDecision {
  id: BackupId;
  /** The cluster that was backed up. It and `set` are absent in a result of 0.6.0 or earlier. */
  cluster?: string;
  set?: string;
  action: 'keep' | 'expire';
  /** e.g. `last 7`, `weekly 8`, `last proven`, `kept: audit 2026`, `no rule holds it`. */
  reason: string;
}
