/**
 * The public entry point `./client`, for programs that start, watch, approve and clean up migrations and backups. It
 * loads no native code.
 */
export { BackupClient } from './backup/backup-client.ts';
export type { Operations, BackupOperation } from './backup/backup-client.ts';
export { SnapshotClient } from './local-snapshots/snapshot-client.ts';
export type { SnapshotOperations } from './local-snapshots/snapshot-client.ts';
export { MigrationClient, toMigrationId } from './migration/migration-client.ts';
export type { StartedMigration } from './migration/migration-client.ts';
export type { RootCopyReport, RootOpeningReport } from '../workflows/contract/root-copy/copy-root.ts';
export type { TableCopyReport } from '../workflows/contract/table-copy/copy-tables.ts';
export type { ClientOptions } from './runs/cluster-client.ts';
export type { StartedOperation } from './runs/operation-client.ts';
export { toReportedFailure, type ReportedFailure } from './temporal/reported-failure.ts';
export type { MigrateTablesInput } from '../workflows/contract/migration/requests/migrate-tables.ts';
export type { CompareReport, CompareStatus } from '../workflows/contract/comparing/compare-tables.ts';
export type { CompareTablesInput } from '../workflows/contract/requests/compare-tables.ts';
export type { CleanReport } from '../workflows/contract/notes.ts';
export type { Estate, MoveCounts } from '../workflows/contract/migration/estate.ts';
export type { PlanReport } from '../workflows/contract/migration/plan.ts';
export type { MigrationReport, MigrationStatus } from '../workflows/contract/migration/status.ts';
export type { Approval, CancelMigration, CutOverWithout, Rejection } from '../workflows/contract/migration/messages.ts';
export type { OperationStatus } from '../workflows/contract/operation-status.ts';
export type { BackupAudit, BackupDetails, BackupSummary } from '../workflows/contract/backup/record.ts';
export type { BackupReport } from '../workflows/contract/backup/back-up.ts';
export type { CataloguePlace, CatalogueSummary } from '../workflows/contract/backup/catalogue.ts';
export type { DrillReport } from '../workflows/contract/backup/drill.ts';
export type { ExpiryReport } from '../workflows/contract/backup/expiry.ts';
export type {
  ListedSnapshot,
  RemovedSnapshots,
  SnapshotReport,
  SnapshotRestoreReport,
} from '../workflows/contract/local-snapshots/plans.ts';
export type { RestoreReport } from '../workflows/contract/backup/restore.ts';
export type { ExportOverview, ExportReport, ImportReport } from '../workflows/contract/backup/export.ts';
export type { FailBack, FailOver, StartCutover } from '../workflows/contract/migration/moves.ts';
