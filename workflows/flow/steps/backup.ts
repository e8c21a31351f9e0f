import type { BackupSteps } from '../../contract/backup/steps.ts';
import { changed, copied, type StepTable } from './step-row.ts';

export const BACKUP_STEPS: StepTable<BackupSteps> = {
  planBackup: { timeout: 'change' },
  planAdoption: { timeout: 'change' },
  leaseRoot: { timeout: 'turn', dryRun: changed },
  readSourceClocks: { timeout: 'quick', dryRun: () => ({ oldestMs: 0, newestMs: 0 }) },
  copyToRoot: {
    timeout: 'job',
    dryRun: ({ tables }) => ({
      exported: tables.map(({ table, snapshot }) => ({
        table,
        snapshot,
        copied: copied(),
        read: { files: 0, bytes: 0 },
      })),
      failed: [],
    }),
  },
  exportToRoot: { timeout: 'job' },
  digestFiles: { timeout: 'job', dryRun: () => ({ files: 0, bytes: 0 }) },
  sealBackup: {
    timeout: 'change',
    dryRun: ({ plan }) => ({
      backupId: plan.backupId,
      bytes: 0,
      newBytes: 0,
      files: 0,
      skippedFiles: 0,
      digest: '',
    }),
  },
  protectRoot: { timeout: 'change', dryRun: changed },
  planBackupCopy: { timeout: 'change' },
  chooseCopies: {
    timeout: 'change',
    dryRun: ({ plan, root }) => {
      const planned = plan.copies.find((copies) => copies.root.name === root.name);
      const backups = (planned?.backups ?? []).map(({ backupId, bytes }) => ({
        backupId,
        tables: [{ table: 'each table', snapshot: 'its snapshot', sizeBytes: bytes }],
      }));
      return { backups, left: planned?.left ?? 0, archives: planned?.archives ?? [] };
    },
  },
  sealBackupCopy: {
    timeout: 'change',
    dryRun: ({ backupId }) => ({ backupId, bytes: 0, newBytes: 0, files: 0, skippedFiles: 0, digest: '' }),
  },
  copyArchive: { timeout: 'job', dryRun: () => ({ wals: 0, bytes: 0, expired: 0 }) },
  expireCopied: { timeout: 'job', dryRun: () => ({ moved: [] }) },
  planRestore: { timeout: 'change' },
  planDrill: { timeout: 'change' },
  checkBackup: { timeout: 'job', dryRun: ({ backupId }) => ({ id: backupId, files: 0, bytes: 0, damaged: [] }) },
  copyFromRoot: {
    timeout: 'job',
    dryRun: ({ tables }) => ({ tables: tables.map(({ table }) => ({ table, copiedBytes: 0 })), repaired: [] }),
  },
  importFromRoot: { timeout: 'job' },
  compareFiles: { timeout: 'job', dryRun: () => ({ files: 0 }) },
  checkCells: { timeout: 'job', dryRun: () => ({ rows: 0, cells: 0 }) },
  countRows: {
    timeout: 'job',
    dryRun: () => ({ inBackup: 1, changed: 1, withNewTimestamps: 0, withNewerWrites: 0, withExpiredCells: 0 }),
  },
  restoreRows: { timeout: 'job', dryRun: () => ({}) },
  recordRestore: { timeout: 'quick', dryRun: changed },
  digestExport: { timeout: 'job', dryRun: () => ({ rows: 0, cells: 0, digest: '' }) },
  compareScratch: { timeout: 'job', dryRun: () => ({ rows: 0, cells: 0, differences: [] }) },
  recordProof: { timeout: 'quick', dryRun: changed },
  planExpiry: { timeout: 'change' },
  previewExpiry: { timeout: 'job' },
  decideExpiry: { timeout: 'change', dryRun: () => ({ decisions: [] }) },
  reviewTrash: { timeout: 'job', dryRun: () => ({ putBack: 0 }) },
  moveToTrash: {
    timeout: 'job',
    dryRun: () => ({ stops: [], inTrash: { manifests: 0, files: 1, bytes: 0 }, folders: [] }),
  },
  emptyTrash: {
    timeout: 'job',
    dryRun: () => ({ stops: [], putBack: 0, freed: { manifests: 0, files: 0, bytes: 0 }, expired: [] }),
  },
  planArchive: { timeout: 'change' },
  planStopArchive: { timeout: 'change' },
  openHolders: { timeout: 'job', dryRun: () => ({ heldFromMs: 0 }) },
  rollHeldWals: { timeout: 'change', dryRun: ({ holders }) => ({ ...holders, closedToMs: 0 }) },
  archiveHeldWals: {
    timeout: 'job',
    dryRun: () => ({ count: 0, archived: '', bytes: 0, newBytes: 0, missing: [], lost: [] }),
  },
  rotateHolder: { timeout: 'change', dryRun: changed },
  recordTick: {
    timeout: 'change',
    dryRun: () => ({ tick: '', coveredFromMs: 0, coveredToMs: 0, breaks: [], blind: [], needsBase: false }),
  },
  expireWals: { timeout: 'job', dryRun: () => ({ wals: 0, bytes: 0, horizonMs: 0 }) },
  replayWals: { timeout: 'job', dryRun: () => ({ wals: 0, bytes: 0, entries: 0, edits: 0, editsByTable: {} }) },
  readInstants: { timeout: 'change' },
  closeArchive: {
    timeout: 'change',
    dryRun: ({ plan }) => ({ set: plan.set, root: plan.root.name, removedHolders: [], droppedWals: 0 }),
  },
  planExport: { timeout: 'change' },
  openExport: { timeout: 'change', dryRun: () => ({ number: 0, kind: 'base', fromMs: 0, toMs: 0, warnings: [] }) },
  exportTable: { timeout: 'job', dryRun: ({ table }) => ({ table, rows: 0, bytes: 0, files: 0, digest: '' }) },
  sealExport: { timeout: 'change', dryRun: () => ({ digest: '' }) },
  copyExports: { timeout: 'job', dryRun: changed },
  planImport: { timeout: 'change' },
  checkExports: { timeout: 'job', dryRun: () => ({ files: 0, bytes: 0 }) },
  createImportTable: { timeout: 'change', dryRun: changed },
  importExport: { timeout: 'job', dryRun: () => ({ rows: 0 }) },
  recordImport: { timeout: 'quick', dryRun: changed },
  readCatalogue: { timeout: 'change' },
  readExports: { timeout: 'change' },
  showBackup: { timeout: 'change' },
  planVerify: { timeout: 'change' },
  verifyBackup: { timeout: 'job' },
  readAudit: { timeout: 'change' },
  judgeBackups: { timeout: 'look' },
  keepBackup: { timeout: 'quick' },
};
