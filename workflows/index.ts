/** The bundle's entry: every workflow type, by name. A worker with workflows of its own re-exports these. */
export { archiveWals, stopArchive } from './backup/archive-wals.ts';
export { adoptSnapshots } from './backup/adopt-snapshots.ts';
export { copyBackups } from './backup/copy-backups.ts';
export { backUpTables } from './backup/back-up-tables.ts';
export { bootstrapTable } from './migration/bootstrap-table.ts';
export {
  auditBackups,
  keepBackup,
  listBackups,
  listExports,
  listInstants,
  showBackup,
  verifyBackup,
} from './backup/catalogue.ts';
export { checkClusters } from './check-clusters.ts';
export { cleanRun } from './clean-run.ts';
export { compareTables } from './compare-tables.ts';
export { expireBackups } from './backup/expire-backups.ts';
export { copyTables } from './table-copy/copy-tables.ts';
export { exportTables } from './backup/export-tables.ts';
export { findLeaks } from './find-leaks.ts';
export { importTables } from './backup/import-tables.ts';
export { liftFence } from './migration/lift-fence.ts';
export { migrateTables } from './migration/migrate-tables.ts';
export { planMigration, planReplication } from './migration/plan-migration.ts';
export { replicateTables } from './migration/replicate-tables.ts';
export { planOperation } from './plan-operation.ts';
export { listSnapshots, removeSnapshots } from './local-snapshots/list-snapshots.ts';
export { restoreSnapshot } from './local-snapshots/restore-snapshot.ts';
export { snapshotTables } from './local-snapshots/snapshot-tables.ts';
export { restoreTables } from './backup/restore-tables.ts';
export { testRestore } from './backup/test-restore.ts';
export { testAlert, watchBackups } from './backup/watch-backups.ts';
export { copyRoot } from './root-copy/copy-root.ts';
export { openRootCopy } from './root-copy/open-root-copy.ts';
export { workOnTables } from './work-on-tables.ts';
