import type { SnapshotName, TableName } from '../names.ts';
import type { CopyInput, CopyResult } from '../copy.ts';
import type { RunRef } from '../run.ts';
import type { FailedTable, RootRef } from '../operation.ts';
import type { RecordedPlan } from './plans.ts';
import type { BackedUpTable, BackupId } from './record.ts';

export interface SourceClocks {
  /** The slowest clock of the live servers, in ms since 1970; `newestMs` is the fastest. */
  oldestMs: number;
  newestMs: number;
  /** How far a clock can be ahead of the last report that it was read from. */
  marginMs?: number;
}

export interface ExportToRootInput extends CopyInput {
  /** Tells, when the run has died, whether a sealed record names the export. */
  backupId: BackupId;
  /** An earlier backup whose files need no proof again. */
  knownBy?: BackupId | undefined;
  /** The backup records a digest of each file. */
  digests?: boolean;
  /** Set if it comes from another backup root, and not from the cluster. */
  copyOf?: CopyOf;
}

/** A backup that is copied from one root to another. */
export interface CopyOf {
  from: RootRef;
  /** Name of the root that gets the copy. */
  into: string;
  /** The copy is there, and has lost files. */
  isRepair?: true | undefined;
}

export interface DigestFilesInput {
  run: RunRef;
  table: TableName;
  snapshot: SnapshotName;
  root: RootRef;
  backupId: BackupId;
  /** An earlier backup of the table. The digests that it has are not computed again. */
  knownBy?: BackupId;
  /** The export compared lengths alone, so each file that is read is compared with the cluster's own (H43). */
  isUnproven: boolean;
  /** The root that has the original: every file is compared with what is recorded there, or with the file itself. */
  copyOf?: RootRef;
  /** Someone else has exported it, so its undo leaves the export. */
  isAdopted?: true;
}

export interface ExportedTable {
  table: TableName;
  snapshot: SnapshotName;
  copied: CopyResult;
  read?: BackedUpTable['read'];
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

/** What `backUpTables` and `adoptSnapshots` answer. */
export interface BackupReport extends SealedBackup {
  set: string;
  root: string;
  tables: TableName[];
  failed: SealBackupInput['failed'];
  durationMs: number;
}
