import type { ClusterName, TableName } from '../names.ts';
import type { TableMove } from '../table-move.ts';
import { type BackupId } from './records/backup-id.ts';
import type { BackedUpTable, BackupRecord, DrillResult } from './records/backup.ts';

export { BACKUP_ID, type BackupId } from './records/backup-id.ts';
export type { BackedUpFamily, BackedUpTable, BackupEvent, BackupRecord, DrillResult } from './records/backup.ts';

/** The files of one table of a backup, relative to the root, e.g. `archive/data/shop/orders/<region>/<family>/<file>`. */
export interface BackupFiles {
  formatVersion: 1;
  id: BackupId;
  table: TableName;
  files: BackedUpFile[];
}

export interface BackedUpFile {
  path: string;
  bytes: number;
  /** In hex. HBase never changes a file, so the digest is computed once, and later backups reuse it. */
  sha256?: string;
}

/** A backup with its events applied, as `backup list` and the retention see it. */
export interface BackupState {
  record: BackupRecord;
  /** The ISO time of the newest successful drill. Absent if a difference was found since. */
  provenAt?: string;
  lastDrill?: DrillResult;
  /** The reason why the backup is protected from expiry, if it is. */
  keptFor?: string;
  /** Names of the roots into which it was copied. The copies may have expired there since. */
  copies?: string[];
  /** The ISO time of the decision to expire the backup. */
  expiringSince?: string;
  /** The ISO time at which the backup's files were deleted. `Catalogue.backups` omits such backups. */
  expiredAt?: string;
  /** Files and tables that a check, a restore or a drill found damaged, unless a later check found them intact. */
  damaged: string[];
  partial: boolean;
}

export type TableOutline = Pick<
  BackedUpTable,
  'table' | 'snapshot' | 'attributes' | 'bytes' | 'files' | 'filesDigest' | 'read'
>;

/** A record without the regions, families and permissions of its tables, which make up most of its size. */
export type RecordOutline = Omit<BackupRecord, 'tables' | 'surroundings'> & { tables: TableOutline[] };

export interface BackupOutline extends Omit<BackupState, 'record'> {
  record: RecordOutline;
}

/** A catalogue entry that cannot be read. It is always reported, and it stops all expiry in its root. */
export interface DamagedBackup {
  id: string;
  path: string;
  why: string;
}

/** A line of `backup list`. */
export interface BackupSummary {
  id: BackupId;
  set: string;
  cause: BackupRecord['cause'];
  cluster: ClusterName;
  startedAt: string;
  finishedAt: string;
  startMs: number;
  endMs: number;
  tables: number;
  /** The number of requested tables that the backup lacks. */
  failed: number;
  /** The first of the backup's tables that had already moved to another cluster when the backup was made. */
  moved?: TableMove | undefined;
  bytes: number;
  newBytes: number;
  tags: Record<string, string>;
  provenAt?: string;
  lastDrill?: Pick<DrillResult, 'result' | 'finishedAt' | 'restoreMs'>;
  keptFor?: string;
  expiringSince?: string;
  /** Names of the roots into which it was copied. */
  copies?: string[];
  /** The number of files and tables that the newest audit found damaged. */
  damaged: number;
}

/** What `backup show` prints: the whole backup, with a count in place of each list of regions. */
export interface BackupDetails extends Omit<BackupState, 'record'> {
  rootUri: string;
  record: Omit<BackupRecord, 'tables'> & { tables: (Omit<BackedUpTable, 'regions'> & { regions: number })[] };
}

/** The result of checking every file of a backup. */
export interface BackupAudit {
  id: BackupId;
  files: number;
  bytes: number;
  /** The files that are missing or have changed, each after its table's name. Empty if the backup is undamaged. */
  damaged: string[];
  /** Catalogue files of any backup in the root that were removed or replaced. Only `verifyBackup` sets this. */
  tampered?: string[];
}

export interface Catalogue {
  /** Oldest first. */
  backups: BackupOutline[];
  damaged: DamagedBackup[];
  /** The roots that backups were copied to, including backups that have since expired here. */
  copyRoots?: string[];
}
