import type { SnapshotName, TableName } from '../names.ts';
import type { CopyInput, CopyPaceLimits, CopyResult } from '../copy.ts';
import type { RunRef } from '../run.ts';
import type { FailedTable, RootRef } from '../operation.ts';
import type { RecordedPlan } from './plans.ts';
import type { BackedUpTable, BackupId } from './record.ts';

export interface SourceClocks {
  /** The lowest of the clock readings of all live servers, in ms since 1970. `newestMs` is the highest. */
  oldestMs: number;
  newestMs: number;
  /** How far a server's clock may have advanced since the server reported it. */
  marginMs?: number;
}

export interface CopyToRootInput extends CopyPaceLimits {
  run: RunRef;
  root: RootRef;
  backupId: BackupId;
  tables: TableToCopy[];
  /** Set if the snapshots come from another backup root instead of the cluster. */
  copyOf?: Omit<CopyOf, 'into'> | undefined;
}

export interface TableToCopy {
  table: TableName;
  snapshot: SnapshotName;
  /** An earlier backup in the root, whose files need not be read again. */
  knownBy?: BackupId | undefined;
}

export interface CopiedToRoot {
  exported: Required<ExportedTable>[];
  failed: FailedTable[];
}

export interface ExportToRootInput extends CopyInput {
  /**
   * With this ID, the clean-up of a failed run checks whether the backup was finished. A finished backup needs the
   * exported files.
   */
  backupId: BackupId;
  /** An earlier backup, whose files need not be verified again. */
  knownBy?: BackupId | undefined;
  /** Set if the snapshot comes from another backup root instead of the cluster. */
  copyOf?: CopyOf;
}

/** A backup that is copied from one root to another. */
export interface CopyOf {
  from: RootRef;
  /** Name of the root that gets the copy. */
  into: string;
  /** True if the destination root already has a copy of the backup, and that copy has lost files. */
  isRepair?: true | undefined;
}

export interface DigestFilesInput {
  run: RunRef;
  table: TableName;
  snapshot: SnapshotName;
  root: RootRef;
  backupId: BackupId;
  /** An earlier backup of the table. File digests that it has recorded are not computed again. */
  knownBy?: BackupId;
  /**
   * Set if the backup is a copy, and names the root that has the original. Each file is then compared with the digest
   * recorded in that root, or with the original file if there is no digest.
   */
  copyOf?: RootRef;
  /** Someone else exported the snapshot, so an undo does not delete it. */
  isAdopted?: true;
}

export interface ExportedTable {
  table: TableName;
  snapshot: SnapshotName;
  copied: CopyResult;
  read?: NonNullable<BackedUpTable['read']>;
}

export interface SealBackupInput {
  run: RunRef;
  plan: RecordedPlan;
  /** Clocks of the servers before the first snapshot, and after the last one. */
  clocks: { before: SourceClocks; after: SourceClocks };
  exported: ExportedTable[];
  failed: FailedTable[];
}

export interface SealedBackup {
  backupId: BackupId;
  bytes: number;
  newBytes: number;
  files: number;
  skippedFiles: number;
  /** sha256 of the record. */
  digest: string;
}

/** The result of `backUpTables` and `adoptSnapshots`. */
export interface BackupReport extends SealedBackup {
  set: string;
  root: string;
  tables: TableName[];
  failed: SealBackupInput['failed'];
  durationMs: number;
}
