import { ADOPTION } from './backup/adopt-snapshots.ts';
import { ARCHIVE, END_OF_ARCHIVE } from './backup/archive-wals.ts';
import { BACKUP } from './backup/back-up-tables.ts';
import { BACKUP_COPY } from './backup/copy-backups.ts';
import { EXPIRY } from './backup/expire-backups.ts';
import { EXPORT } from './backup/export-tables.ts';
import { planOperation as plan } from './flow/operation.ts';
import { runShortWorkflow } from './flow/check-input.ts';
import { IMPORT } from './backup/import-tables.ts';
import { RESTORE } from './backup/restore-tables.ts';
import { DRILL } from './backup/test-restore.ts';
import { SNAPSHOT_RESTORE } from './local-snapshots/restore-snapshot.ts';
import { SNAPSHOTS } from './local-snapshots/snapshot-tables.ts';
import { TABLE_COPY } from './table-copy/copy-tables.ts';
import type { OperationPreview, OperationType } from './contract/operation.ts';
import { ROOT_COPY } from './root-copy/copy-root.ts';
import { ROOT_OPENING } from './root-copy/open-root-copy.ts';

/** The plan function of each workflow type. */
const PLANS: Record<OperationType, (request: unknown) => Promise<OperationPreview>> = {
  backUpTables: (request) => plan(BACKUP, request),
  adoptSnapshots: (request) => plan(ADOPTION, request),
  copyBackups: (request) => plan(BACKUP_COPY, request),
  restoreTables: (request) => plan(RESTORE, request),
  testRestore: (request) => plan(DRILL, request),
  expireBackups: (request) => plan(EXPIRY, request),
  archiveWals: (request) => plan(ARCHIVE, request),
  stopArchive: (request) => plan(END_OF_ARCHIVE, request),
  exportTables: (request) => plan(EXPORT, request),
  importTables: (request) => plan(IMPORT, request),
  snapshotTables: (request) => plan(SNAPSHOTS, request),
  restoreSnapshot: (request) => plan(SNAPSHOT_RESTORE, request),
  copyTables: (request) => plan(TABLE_COPY, request),
  copyRoot: (request) => plan(ROOT_COPY, request),
  openRootCopy: (request) => plan(ROOT_OPENING, request),
};

/**
 * What a backup, a restore or another operation would do with the same input. Writes nothing.
 *
 * Input: e.g. `{"type": "backUpTables", "request": {"cluster": "old", "tables": ["shop:*"], "root": "backups"}}`.
 */
export function planOperation(input?: unknown): Promise<OperationPreview> {
  return runShortWorkflow({ type: 'planOperation', input }, ({ type, request }) => PLANS[type](request));
}
