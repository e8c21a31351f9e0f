import type { CopyResult } from '../copy.ts';
import type { RunRef, StepResult } from '../run.ts';
import type {
  ArchivedWals,
  ArchiveOverview,
  ArchivePlan,
  ExpiredWals,
  HolderInput,
  OpenedHolders,
  RecordedTick,
  RecordTickInput,
  ReplayedWals,
  ReplayInput,
  RolledHolders,
  StopArchivePlan,
  StopArchiveReport,
} from './archive.ts';
import type { JudgedSets, WatchInput } from './alerts.ts';
import type { AuditPage, AuditQuestion } from './audit.ts';
import type {
  CheckedExports,
  CreateImportTableInput,
  ExportedTableRef,
  ExportInput,
  ExportOverview,
  ExportPlan,
  ExportTableInput,
  ImportedTable,
  ImportExportInput,
  ImportInput,
  ImportPlan,
  OpenedExport,
  SealExportInput,
} from './export.ts';
import type { PlanOperationInput, RootRef } from '../operation.ts';
import type {
  AdoptionPlan,
  BackupPlan,
  DrillPlan,
  ExpiryPlan,
  RootPlan,
  RestorePlan,
  LeaseRootInput,
} from './plans.ts';
import type { BackedUpTable, BackupAudit, BackupDetails, BackupId } from './record.ts';
import type { RetentionDecision } from './requests.ts';
import type { CataloguePlace, CatalogueSummary, KeepResult } from './catalogue.ts';
import type {
  CheckBackupInput,
  CheckCellsInput,
  CheckedCells,
  CompareFilesInput,
  CopiedFromRoot,
  CopyFromRootInput,
  DueTick,
  PlanRestoreInput,
  ImportFromRootInput,
  RecordRestoreInput,
  RestoreRowsInput,
  RowCounts,
  WrittenRows,
} from './restore.ts';
import type { DrilledTable, CompareScratchInput, DigestExportInput, RecordProofInput } from './drill.ts';
import type {
  DecideExpiryInput,
  EmptiedTrash,
  EmptyTrashInput,
  ExpiryInput,
  ExpiryReport,
  MovedToTrash,
} from './expiry.ts';
import type { ChosenCopies, CopiedArchive, CopyPlace, BackupCopyPlan, SealCopyInput } from './copies.ts';
import type {
  CopiedToRoot,
  CopyToRootInput,
  DigestFilesInput,
  ExportToRootInput,
  SealBackupInput,
  SealedBackup,
  SourceClocks,
} from './back-up.ts';
import type { ContentDigest } from '../comparing/compare-tables.ts';

/**
 * The activities that only backups use.
 *
 * WARNING: these names (with the prefix `hbase.`) are in recorded histories; never rename one.
 */
export interface BackupSteps {
  /**
   * Parses the request, resolves patterns, checks cluster and root, and generates all names. Reports all problems at
   * once.
   */
  planBackup(input: PlanOperationInput): Promise<BackupPlan>;
  /** Checks snapshots that someone else has exported into a root. Reports all problems at once. */
  planAdoption(input: PlanOperationInput): Promise<AdoptionPlan>;
  /** Takes a lease on the root. While it waits for the lease, it reports which other runs are blocking it. */
  leaseRoot(input: LeaseRootInput): Promise<StepResult>;
  readSourceClocks(input: { run: RunRef }): Promise<SourceClocks>;
  /** Copies the snapshots of all tables into the root, and gives each file a digest (H43). */
  copyToRoot(input: CopyToRootInput): Promise<CopiedToRoot>;
  /** Only for runs from before the patch `one-copier`. */
  exportToRoot(input: ExportToRootInput): Promise<CopyResult>;
  /** Computes the digests of an adopted snapshot's files, and returns their count and size. */
  digestFiles(input: DigestFilesInput): Promise<Required<BackedUpTable>['read']>;
  /**
   * Checks every exported file, and writes the file lists and then the record. The record completes the backup (H39).
   */
  sealBackup(input: SealBackupInput): Promise<SealedBackup>;
  /** Takes an HDFS snapshot of the root, and deletes old ones. */
  protectRoot(input: { run: RunRef; root: RootRef; backupId: string }): Promise<StepResult>;

  // --- copies of backups in other roots
  /** Checks the cluster and all roots. Reports all problems at once. */
  planBackupCopy(input: PlanOperationInput): Promise<BackupCopyPlan>;
  /** Decides which backups are copied. The run has leases on both roots by then. */
  chooseCopies(input: CopyPlace): Promise<ChosenCopies>;
  /** Checks every copied file, and writes the record that makes the copy a backup of the destination root (H39). */
  sealBackupCopy(input: SealCopyInput): Promise<SealedBackup>;
  /**
   * Copies a set's archived WALs and the records of its archive runs, so that the other root can serve point-in-time
   * restores.
   */
  copyArchive(input: CopyPlace & { set: string; expires: boolean }): Promise<CopiedArchive>;
  /**
   * Marks original backups for expiry if they have a complete copy in the other root, and nothing else needs them. The
   * next expiry deletes their files.
   */
  expireCopied(input: CopyPlace): Promise<{ moved: BackupId[] }>;

  // --- restores and drills
  /** Chooses the backup, names every table, and checks the cluster. Reports all problems at once. */
  planRestore(input: PlanRestoreInput): Promise<RestorePlan | { tickFirst: DueTick }>;
  /** Plans a test restore. If the request names no backup, it chooses the one that has gone longest without a test. */
  planDrill(input: PlanOperationInput): Promise<DrillPlan>;
  /**
   * Checks every file of these tables before anything is written. If a file is damaged, the step records the damage,
   * and its error names the newest undamaged backup.
   */
  checkBackup(input: CheckBackupInput): Promise<BackupAudit>;
  /** Copies the snapshots of all tables into the cluster's root directory, and checks their files there (H113). */
  copyFromRoot(input: CopyFromRootInput): Promise<CopiedFromRoot>;
  /** Only for runs from before the patch `one-copier`. */
  importFromRoot(input: ImportFromRootInput): Promise<CopyResult>;
  /** Reads what was imported, and compares it with the digests of the backup. */
  compareFiles(input: CompareFilesInput): Promise<{ files: number }>;
  /** Reads a clone through the region servers, and compares it with the cells in the imported files. */
  checkCells(input: CheckCellsInput): Promise<CheckedCells>;
  /** Compares some rows of a live table with those of the backup. */
  countRows(input: RestoreRowsInput): Promise<RowCounts>;
  /** Takes a failsafe snapshot, writes the cells that differ into the live table, and reads each written row back. */
  restoreRows(input: RestoreRowsInput): Promise<WrittenRows>;
  /** Appends the restore event and commits the run: from here on, `clean` completes it instead of undoing it. */
  recordRestore(input: RecordRestoreInput): Promise<StepResult>;
  /** Computes a digest of the cells in the exported files. It reads them directly, not through region servers (H46). */
  digestExport(input: DigestExportInput): Promise<ContentDigest>;
  /** Compares the schema, regions, files, rows, cells and digests of a scratch table with what was recorded. */
  compareScratch(input: CompareScratchInput): Promise<DrilledTable>;
  /** Appends the drill's result as an event, whether equal or different. */
  recordProof(input: RecordProofInput): Promise<StepResult>;

  // --- expiry
  /** Reads the root, and shows what the retention decides about every backup. */
  planExpiry(input: PlanOperationInput): Promise<ExpiryPlan>;
  /** Returns what an expiry would do now. It writes nothing and takes no lease. */
  previewExpiry(input: PlanOperationInput): Promise<ExpiryReport>;
  /** Applies the retention to the root as it is now, and appends an event for each backup that is to expire. */
  decideExpiry(input: DecideExpiryInput): Promise<{ decisions: RetentionDecision[] }>;
  /** Moves files that an earlier expiry put into the trash back into the root, if they are needed again (H39). */
  reviewTrash(input: ExpiryInput): Promise<{ putBack: number }>;
  /** Moves what no backup needs to the trash: manifests first, then files (H49). */
  moveToTrash(input: ExpiryInput): Promise<MovedToTrash>;
  /**
   * Moves back any file in the trash that is needed again, marks the backups as expired, and then deletes the trash.
   */
  emptyTrash(input: EmptyTrashInput): Promise<EmptiedTrash>;

  // --- archived WALs
  /** Checks cluster and root, and resolves the table patterns again. */
  planArchive(input: PlanOperationInput): Promise<ArchivePlan>;
  planStopArchive(input: PlanOperationInput): Promise<StopArchivePlan>;
  /**
   * Checks that the cluster has kept all WALs since the last archive run. Then adds the next holder, a disabled peer
   * that keeps the WALs from now on (H51).
   */
  openHolders(input: HolderInput): Promise<OpenedHolders>;
  /** Waits until every live server has started a new WAL in each WAL group. */
  rollHeldWals(input: HolderInput & { holders: OpenedHolders }): Promise<RolledHolders>;
  /** Copies every closed WAL that the oldest holder peer keeps, and writes an index entry for each (H44). */
  archiveHeldWals(input: HolderInput & { holders: RolledHolders }): Promise<ArchivedWals>;
  /** Removes the oldest holder peer once each of its WALs is archived, or is kept by the next holder peer. */
  rotateHolder(input: RecordTickInput): Promise<StepResult>;
  /**
   * Detects table changes that the WALs do not record, and that a replay therefore cannot repeat. Then it records up to
   * which time the archived WALs are complete (H41).
   */
  recordTick(input: RecordTickInput): Promise<RecordedTick>;
  /** Deletes the archived WALs that no point in the restore window needs (H48). */
  expireWals(input: HolderInput): Promise<ExpiredWals>;
  /** Replays a list of WALs into scratch tables, each region's entries in their order (H45). */
  replayWals(input: ReplayInput): Promise<ReplayedWals>;
  /** Returns the points in time that can be restored. It reads only the root. */
  readInstants(input: CataloguePlace & { set: string }): Promise<ArchiveOverview>;
  /** Removes the disabled peers that keep WALs for the archive, and the run record that lists them. */
  closeArchive(input: { run: RunRef; plan: StopArchivePlan }): Promise<StopArchiveReport>;

  // --- chains of exports
  /** Checks cluster and root, and resolves the table patterns. Reports all problems at once. */
  planExport(input: PlanOperationInput): Promise<ExportPlan>;
  /** Decides the export's time range while the run has the chain's lease, or says why a new base export is needed. */
  openExport(input: ExportInput): Promise<OpenedExport>;
  /** Runs HBase's Export for one table into a folder of this run, and lists the files that it wrote. */
  exportTable(input: ExportTableInput): Promise<ExportedTableRef>;
  /** Checks every file, and writes the record, which makes the export part of the chain. */
  sealExport(input: SealExportInput): Promise<{ digest: string }>;
  /** Copies the chain to another root, skipping the exports that are already there. */
  copyExports(input: { run: RunRef; plan: ExportPlan; into: RootRef }): Promise<StepResult>;
  /** Chooses the exports, names every table, and checks the cluster. Reports all problems at once. */
  planImport(input: PlanOperationInput): Promise<ImportPlan>;
  /** Checks every file of these tables in these exports, before anything is written. */
  checkExports(input: ImportInput): Promise<CheckedExports>;
  /**
   * Creates the table with the splits and families that were recorded. An existing table is only noted in the run
   * record.
   */
  createImportTable(input: CreateImportTableInput): Promise<StepResult>;
  /** Runs HBase's Import for one table of one export, and checks that it read as many rows as Export wrote. */
  importExport(input: ImportExportInput): Promise<Pick<ImportedTable, 'rows'>>;
  /**
   * Records the import with the chain and commits the run: from here on, `clean` completes it instead of undoing it.
   */
  recordImport(input: ImportInput & { at: string }): Promise<StepResult>;

  // --- the catalogue. `root` is a name in the clusters file, and `cluster` is the cluster whose gateway reads it.
  readCatalogue(input: CataloguePlace & { set?: string }): Promise<CatalogueSummary>;
  /** Returns the chains of exports, and those of their files that cannot be read. */
  readExports(input: CataloguePlace & { chain?: string }): Promise<ExportOverview>;
  showBackup(input: CataloguePlace & { backup: BackupId }): Promise<BackupDetails>;
  /**
   * Returns a plan only if verifying the backup needs remote jobs, because jobs need a run record, which starts with a
   * plan. If there is no plan, the gateway reads all files itself.
   */
  planVerify(input: CataloguePlace & { backup: BackupId; workflowId: string }): Promise<{ plan?: RootPlan }>;
  /**
   * Checks every file of the backup, and records the result as an event. Any jobs that it starts are noted in the run
   * record of `run`.
   */
  verifyBackup(input: CataloguePlace & { backup: BackupId; by: string; run?: RunRef }): Promise<BackupAudit>;
  /** Returns who did what to which backup, as read from the backups' records and events. */
  readAudit(input: AuditQuestion): Promise<AuditPage>;
  // --- the watch
  /**
   * Checks the health of every set, and returns the alerts that are not sent yet. A root that cannot be read is
   * reported as a problem of its set.
   */
  judgeBackups(input: WatchInput): Promise<JudgedSets>;

  /** Protects a backup from expiry. If `reason` is omitted, it removes the protection instead. */
  keepBackup(input: CataloguePlace & { backup: BackupId; by: string; reason?: string }): Promise<KeepResult>;
}
