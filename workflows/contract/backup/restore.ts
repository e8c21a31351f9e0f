import type { WithOmissions } from '../omissions.ts';
import type { ClusterName, SnapshotName, TableName } from '../names.ts';
import type { WithFailsafe } from '../failsafe.ts';
import type { CopyInput, CopyPaceLimits } from '../copy.ts';
import type { RunRef } from '../run.ts';
import type { ReplayedWals } from './archive.ts';
import type { PlanOperationInput, RootRef, SchemaChange } from '../operation.ts';
import type { PlannedInstant, PlannedRestore, PlannedRows, PlannedTrial, RestorePlan } from './plans.ts';
import type { BackupId } from './record.ts';

export interface PlanRestoreInput extends PlanOperationInput {
  /** The workflow can run a tick of the archive, and then ask again. */
  mayTick?: true;
}

/** Instead of a plan: the instant is after the archive's last tick, so that another one must run first. */
export interface DueTick {
  set: string;
  /** The input of `archiveWals`. */
  request: object;
  toMs: number;
}

export interface CheckBackupInput {
  run: RunRef;
  root: RootRef;
  backupId: BackupId;
  /** Names of the tables in the backup. */
  tables: TableName[];
  /** For a point-in-time restore: the step checks that the archived WALs still reach this time. */
  instant?: Pick<PlannedInstant, 'set' | 'toMs'>;
}

export interface CopyFromRootInput extends CopyPaceLimits {
  run: RunRef;
  root: RootRef;
  tables: TableToImport[];
  /** What is checked of each file: only its `length`, the content of the one that HBase will read (`used`), or that and the root's (`both`). */
  checks: 'length' | 'used' | 'both';
}

export interface TableToImport {
  /** The name that the table will get. `from` is its name in the backup. */
  table: TableName;
  from: TableName;
  backupId: BackupId;
  /** The snapshot's name in the root. `snapshot` is its name on the cluster. */
  exported: SnapshotName;
  snapshot: SnapshotName;
  /** A change to the schema in the imported snapshot. It is made before any table is created from the snapshot. */
  schemaChange?: SchemaChange | undefined;
  /** Set if the run overwrites `table`, and so may repair its files. */
  failsafe?: SnapshotName | undefined;
}

export interface CopiedFromRoot {
  tables: Pick<RestoredTable, 'table' | 'copiedBytes'>[];
  /** The live tables whose damaged files were replaced. */
  repaired: { table: TableName; files: number }[];
}

export interface ImportFromRootInput extends CopyInput, TableToImport {
  isRootReadOnly?: true | undefined;
}

export interface CompareFilesInput {
  run: RunRef;
  root: RootRef;
  backupId: BackupId;
  table: PlannedRestore;
}

export interface CheckCellsInput extends PlannedTrial {
  run: RunRef;
  /** The name that the table will get. */
  table: TableName;
  /** The imported snapshot that the scratch table was cloned from. */
  snapshot: SnapshotName;
}

/** The result of reading a clone of a restored table through the region servers, before clients could see the table. */
export interface CheckedCells {
  rows: number;
  cells: number;
  /** Set if only this many rows from the start of each region were read. */
  rowsPerRegion?: number;
  /** Why the cells were only read, and not compared with those in the files. */
  whyNotCompared?: string;
}

export interface RestoreRowsInput {
  run: RunRef;
  root: RootRef;
  rows: PlannedRows;
}

/** How the chosen rows of a live table differ from those of the backup. */
export interface RowCounts {
  /** Rows that the backup has. */
  inBackup: number;
  /** Rows in which a cell is written or deleted. */
  changed: number;
  /** The changed rows in which a cell gets a new timestamp. */
  withNewTimestamps: number;
  /** Rows with a write that is newer than the backup. The restore keeps that write, or undoes it with `overwrite`. */
  withNewerWrites: number;
  /** Rows with a cell that is not restored, because it is older than the TTL of its family. */
  withExpiredCells: number;
}

export interface WrittenRows extends WithFailsafe {
  /** Rows in which a column was left alone, because a client had changed it during the run. Absent up to 0.5.0. */
  changedMeanwhile?: number;
}

export interface RecordRestoreInput {
  run: RunRef;
  plan: RestorePlan;
  /** An ISO time that is the same for every attempt, so that the event is written only once. */
  at: string;
}

/** The result of `restoreTables`. */
export interface RestoreReport extends WithOmissions {
  backupId: BackupId;
  /** The cluster that was backed up. */
  backedUp: ClusterName;
  root: string;
  cluster: ClusterName;
  tables: RestoredTable[];
  /** The instant, as an ISO time, and the replayed WALs. Set only for a point-in-time restore. */
  to?: string;
  replayed?: ReplayedWals;
  bytes: number;
  durationMs: number;
}

export interface RestoredTable {
  table: TableName;
  from: TableName;
  /** Set if the table came from an older backup than the report's. */
  backupId?: BackupId;
  bytes: number;
  /** Bytes that were copied; files that the cluster already had are not counted. */
  copiedBytes: number;
  /**
   * Whether the restored files match the backup's digests. By default, they are compared before clients can see the
   * table.
   */
  compared: 'equal' | 'not-compared';
  /** Why the files were not compared. */
  why?: string;
  /** Present only if `compare` is `before` and the table has no coprocessors. */
  checkedCells?: CheckedCells;
  /** Set only in a restore of some rows. The rows are counted just before they are written. */
  rows?: RowCounts;
  /** Snapshot of the table as it was before the restore. It stays until someone deletes it. */
  failsafe?: SnapshotName;
}
