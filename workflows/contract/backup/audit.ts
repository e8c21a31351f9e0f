import type { ClusterName } from '../names.ts';
import type { BackupEvent, BackupId } from './record.ts';

/** What was done to a backup: its making, and every kind of event; and exports and imports of chains. */
export type AuditAction = 'backup' | BackupEvent['kind'] | 'export' | 'import';

/** Who did what to which backup, and when. Read from the root alone; it includes expired backups. */
export interface AuditEntry {
  /** ISO 8601: when it was done. For a new backup: when its record was written. */
  at: string;
  root: string;
  backup: BackupId;
  /**
   * Set of the backup, or chain of the export. Absent if only an old event of an expired backup is left, which did not
   * name it.
   */
  set?: string;
  action: AuditAction;
  /** Who is said to have asked for it; the workflow if no one was named. A claim, not authentication. */
  by: string;
  workflowId?: string;
  /** One line for a person. */
  detail: string;
  /** Set if the action failed, or if it found a problem. */
  bad?: true;
}

export interface AuditQuestion {
  cluster: ClusterName;
  /** Name of a storage root. @default every storage root of the clusters file */
  root?: string;
  /** A time, or an age such as `30d`: no older entries are listed. */
  since?: string | number;
  /** The `next` of the page before. */
  after?: string;
}

/** What `auditBackups` answers: a page of the audit, oldest first. */
export interface AuditPage {
  entries: AuditEntry[];
  /** What of these roots cannot be read: the audit is not whole then. */
  unread: { root: string; path?: string; why: string }[];
  /** There is more; ask again with this as `after`. */
  next?: string;
}
