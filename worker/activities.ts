import { exportUnshipped } from '../activities/steps/migration/failover/export-unshipped.ts';
import { fenceOldSource } from '../activities/steps/migration/failover/fence-old-source.ts';
import { markFailover } from '../activities/steps/migration/failover/mark-failover.ts';
import { planFailback } from '../activities/steps/migration/failover/plan-failback.ts';
import { confirmHold } from '../activities/steps/migration/hold/confirm-hold.ts';
import { installHold } from '../activities/steps/migration/hold/install-hold.ts';
import { readRedirect } from '../activities/steps/migration/hold/read-redirect.ts';
import { repairRedirect } from '../activities/steps/migration/hold/repair-redirect.ts';
import { watchRedirect } from '../activities/steps/migration/hold/watch-redirect.ts';
import { recordRequests } from '../activities/steps/migration/run/record-requests.ts';
import { readProvenTimes } from '../activities/steps/migration/failover/read-proven-times.ts';
import { stopOldPeers } from '../activities/steps/migration/failover/stop-old-peers.ts';
import { planCutover } from '../activities/steps/migration/plan/plan-cutover.ts';
import { planCutoverChange } from '../activities/steps/migration/plan/plan-cutover-change.ts';
import { findWayBack } from '../activities/steps/migration/way-back/find-way-back.ts';
import { handOverProofs } from '../activities/steps/migration/way-back/hand-over-proofs.ts';
import { openToSink } from '../activities/steps/migration/way-back/open-to-sink.ts';
import { planWayBack } from '../activities/steps/migration/way-back/plan-way-back.ts';
import { watchWayBack } from '../activities/steps/migration/way-back/watch-way-back.ts';
import type { StepName, Steps } from '../workflows/contract/both/steps.ts';
import type { Activity } from '../activities/step/define-step.ts';
import type { StepDeps } from '../activities/step/deps.ts';
import { bindActivity, type StepHost } from '../activities/step/host.ts';
import { archiveHeldWals } from '../activities/steps/backup/archive/archive-held-wals.ts';
import { closeArchive } from '../activities/steps/backup/archive/close-archive.ts';
import { expireWals } from '../activities/steps/backup/archive/expire-wals.ts';
import { openHolders } from '../activities/steps/backup/archive/open-holders.ts';
import { planArchive, planStopArchive } from '../activities/steps/backup/archive/plan-archive.ts';
import { recordTick } from '../activities/steps/backup/archive/record-tick.ts';
import { readInstants } from '../activities/steps/backup/catalogue/read-instants.ts';
import { judgeBackups } from '../activities/steps/backup/health/judge-backups.ts';
import { readAudit } from '../activities/steps/backup/catalogue/read-audit.ts';
import { sendAlert } from '../activities/steps/alerts/send-alert.ts';
import { retireWals } from '../activities/steps/restore/retire-wals.ts';
import { readyScratch } from '../activities/steps/restore/ready-scratch.ts';
import { replayWals } from '../activities/steps/backup/restore/replay-wals.ts';
import { rotateHolder } from '../activities/steps/backup/archive/rotate-holder.ts';
import { rollHeldWals } from '../activities/steps/backup/archive/roll-held-wals.ts';
import { checkBackup } from '../activities/steps/backup/restore/check-backup.ts';
import { checkCells } from '../activities/steps/backup/restore/check-cells.ts';
import { compareScratch } from '../activities/steps/backup/drill/compare-scratch.ts';
import { decideExpiry } from '../activities/steps/backup/expiry/decide-expiry.ts';
import { digestFiles } from '../activities/steps/backup/back-up/digest-files.ts';
import { digestExport } from '../activities/steps/backup/drill/digest-export.ts';
import { countRows } from '../activities/steps/backup/restore/count-rows.ts';
import { restoreRows } from '../activities/steps/backup/restore/restore-rows.ts';
import { compareFiles } from '../activities/steps/backup/restore/compare-files.ts';
import { emptyTrash } from '../activities/steps/backup/expiry/empty-trash.ts';
import { copyFromRoot } from '../activities/steps/backup/restore/copy-from-root.ts';
import { copyToRoot } from '../activities/steps/backup/back-up/copy-to-root.ts';
import { exportToRoot } from '../activities/steps/backup/back-up/export-to-root.ts';
import { leaseRoot } from '../activities/steps/backup/run/lease-root.ts';
import { importFromRoot } from '../activities/steps/backup/restore/import-from-root.ts';
import { keepBackup } from '../activities/steps/backup/catalogue/keep-backup.ts';
import { moveToTrash } from '../activities/steps/backup/expiry/move-to-trash.ts';
import { openRun } from '../activities/steps/run/open-run.ts';
import { planAdoption } from '../activities/steps/backup/back-up/plan-adoption.ts';
import { planBackup } from '../activities/steps/backup/back-up/plan-backup.ts';
import { planDrill } from '../activities/steps/backup/drill/plan-drill.ts';
import { planExpiry } from '../activities/steps/backup/expiry/plan-expiry.ts';
import { planRestore } from '../activities/steps/backup/restore/plan-restore.ts';
import { previewExpiry } from '../activities/steps/backup/expiry/preview-expiry.ts';
import { publishRestore } from '../activities/steps/restore/publish-restore.ts';
import { rewriteMobFiles } from '../activities/steps/restore/rewrite-mob-files.ts';
import { publishScratch } from '../activities/steps/restore/publish-scratch.ts';
import { readCatalogue } from '../activities/steps/backup/catalogue/read-catalogue.ts';
import { readSourceClocks } from '../activities/steps/backup/back-up/read-source-clocks.ts';
import { recordProof } from '../activities/steps/backup/drill/record-proof.ts';
import { recordRestore } from '../activities/steps/backup/restore/record-restore.ts';
import { reviewTrash } from '../activities/steps/backup/expiry/review-trash.ts';
import { chooseCopies } from '../activities/steps/backup/copies/choose-copies.ts';
import { copyArchive } from '../activities/steps/backup/copies/copy-archive.ts';
import { expireCopied } from '../activities/steps/backup/copies/expire-copied.ts';
import { planBackupCopy } from '../activities/steps/backup/copies/plan-backup-copy.ts';
import { sealBackupCopy } from '../activities/steps/backup/copies/seal-backup-copy.ts';
import { sealBackup } from '../activities/steps/backup/back-up/seal-backup.ts';
import { showBackup } from '../activities/steps/backup/catalogue/show-backup.ts';
import { planVerify } from '../activities/steps/backup/catalogue/plan-verify.ts';
import { verifyBackup } from '../activities/steps/backup/catalogue/verify-backup.ts';
import { checkClusters } from '../activities/steps/clusters/check-clusters.ts';
import { auditLeaks } from '../activities/steps/run/audit-leaks.ts';
import { closeRun } from '../activities/steps/run/close-run.ts';
import { removeKept } from '../activities/steps/run/remove-kept.ts';
import { settleNotes } from '../activities/steps/run/settle-notes.ts';
import { comparePair } from '../activities/steps/compare/compare-pair.ts';
import { openCompare } from '../activities/steps/compare/open-compare.ts';
import { planCompare } from '../activities/steps/compare/plan-compare.ts';
import { exportSnapshot } from '../activities/steps/migration/copy/export-snapshot.ts';
import { importSnapshot } from '../activities/steps/migration/copy/import-snapshot.ts';
import { transferStaging } from '../activities/steps/migration/copy/transfer-staging.ts';
import { checkClientSwitch } from '../activities/steps/migration/cutover/check-client-switch.ts';
import { disableTables } from '../activities/steps/migration/cutover/disable-tables.ts';
import { fenceTables } from '../activities/steps/migration/cutover/fence-tables.ts';
import { liftFence } from '../activities/steps/migration/cutover/lift-fence.ts';
import { openTarget } from '../activities/steps/migration/cutover/open-target.ts';
import { predictCutover } from '../activities/steps/migration/cutover/predict-cutover.ts';
import { proveDrained } from '../activities/steps/migration/cutover/prove-drained.ts';
import { setMark } from '../activities/steps/migration/cutover/set-mark.ts';
import { warmFenceGuard } from '../activities/steps/migration/cutover/warm-fence-guard.ts';
import { startFenceGuard } from '../activities/steps/migration/cutover/start-fence-guard.ts';
import { stopFenceGuard } from '../activities/steps/migration/cutover/stop-fence-guard.ts';
import { switchClients } from '../activities/steps/migration/cutover/switch-clients.ts';
import { unfenceTables } from '../activities/steps/migration/cutover/unfence-tables.ts';
import { proveQuiet } from '../activities/steps/migration/cutover/prove-quiet.ts';
import { disableMovedTables } from '../activities/steps/migration/moved/disable-moved-tables.ts';
import { disableRedirectedTables } from '../activities/steps/migration/moved/disable-redirected-tables.ts';
import { keepLateLoads } from '../activities/steps/migration/moved/keep-late-loads.ts';
import { waitForReaders } from '../activities/steps/migration/moved/wait-for-readers.ts';
import { setReadOnlyAfterMark } from '../activities/steps/migration/cutover/set-read-only-after-mark.ts';
import { followWals } from '../activities/steps/migration/compare/follow-wals.ts';
import { followWrites } from '../activities/steps/migration/compare/follow-writes.ts';
import { waitForClocks } from '../activities/steps/migration/cutover/wait-for-clocks.ts';
import { checkExports } from '../activities/steps/backup/export/check-exports.ts';
import { createImportTable } from '../activities/steps/backup/export/create-import-table.ts';
import { exportTable } from '../activities/steps/backup/export/export-table.ts';
import { importExport } from '../activities/steps/backup/export/import-export.ts';
import { openExport } from '../activities/steps/backup/export/open-export.ts';
import { planExport } from '../activities/steps/backup/export/plan-export.ts';
import { planImport } from '../activities/steps/backup/export/plan-import.ts';
import { readExports } from '../activities/steps/backup/catalogue/read-exports.ts';
import { recordImport } from '../activities/steps/backup/export/record-import.ts';
import { sealExport } from '../activities/steps/backup/export/seal-export.ts';
import { createDescribePlan } from '../activities/steps/migration/plan/describe-plan.ts';
import { countMoves } from '../activities/steps/migration/estate/count-moves.ts';
import { surveyEstate } from '../activities/steps/migration/estate/survey-estate.ts';
import { planMigration } from '../activities/steps/migration/plan/plan-migration.ts';
import { compareInsideFence } from '../activities/steps/migration/compare/compare-inside-fence.ts';
import { compareTable } from '../activities/steps/migration/compare/compare-table.ts';
import { closeProofWindow } from '../activities/steps/migration/compare/close-proof-window.ts';
import { openProofWindow } from '../activities/steps/migration/compare/open-proof-window.ts';
import { readQuietHours } from '../activities/steps/migration/run/read-quiet-hours.ts';
import { sealEvidence } from '../activities/steps/migration/run/seal-evidence.ts';
import { renewProofs } from '../activities/steps/migration/compare/renew-proofs.ts';
import { waitForCluster } from '../activities/steps/migration/run/wait-for-cluster.ts';
import { watchClusters } from '../activities/steps/migration/run/watch-clusters.ts';
import { claimRun } from '../activities/steps/migration/run/claim-run.ts';
import { listRuns } from '../activities/steps/run/list-runs.ts';
import { mintRetry } from '../activities/steps/migration/run/mint-retry.ts';
import { readMarks } from '../activities/steps/migration/run/read-marks.ts';
import { addPeer } from '../activities/steps/migration/replication/add-peer.ts';
import { createMarkerTable } from '../activities/steps/migration/replication/create-marker-table.ts';
import { disablePeer } from '../activities/steps/migration/replication/disable-peer.ts';
import { enablePeer } from '../activities/steps/migration/replication/enable-peer.ts';
import { setPeerBandwidth } from '../activities/steps/migration/replication/set-peer-bandwidth.ts';
import { setPeerTables } from '../activities/steps/migration/replication/set-peer-tables.ts';
import { setReplicationScope } from '../activities/steps/migration/replication/set-replication-scope.ts';
import { waitForCatchUp } from '../activities/steps/migration/replication/wait-for-catch-up.ts';
import { waitForPeerQueues } from '../activities/steps/migration/replication/wait-for-peer-queues.ts';
import { restoreTable } from '../activities/steps/migration/copy/restore-table.ts';
import { copyCells } from '../activities/steps/table-copy/copy-cells.ts';
import { createTableCopy } from '../activities/steps/table-copy/create-table-copy.ts';
import { dropTableClone } from '../activities/steps/table-copy/drop-table-clone.ts';
import { keepTableCopies } from '../activities/steps/table-copy/keep-table-copies.ts';
import { planTableCopy } from '../activities/steps/table-copy/plan-table-copy.ts';
import { takeSnapshot } from '../activities/steps/snapshot/take-snapshot.ts';
import { checkInput } from '../activities/steps/run/check-input.ts';
import { expireSnapshots } from '../activities/steps/local-snapshots/expire-snapshots.ts';
import { keepSnapshots } from '../activities/steps/local-snapshots/keep-snapshots.ts';
import { planSnapshotRestore } from '../activities/steps/local-snapshots/plan-snapshot-restore.ts';
import { planSnapshots } from '../activities/steps/local-snapshots/plan-snapshots.ts';
import { readSnapshots } from '../activities/steps/local-snapshots/read-snapshots.ts';
import { removeSnapshots } from '../activities/steps/local-snapshots/remove-snapshots.ts';
import { temporalHost } from '../activities/step/temporal-host.ts';
import { planRootCopy } from '../activities/steps/root-copy/plan-root-copy.ts';
import { copyRootFolder } from '../activities/steps/root-copy/copy-root-folder.ts';
import { fenceCluster } from '../activities/steps/root-copy/fence-cluster.ts';
import { recordCluster } from '../activities/steps/root-copy/record-cluster.ts';
import { stopHBase } from '../activities/steps/root-copy/stop-hbase.ts';
import { startHBase } from '../activities/steps/root-copy/start-hbase.ts';
import { sealRootCopy } from '../activities/steps/root-copy/seal-root-copy.ts';
import { planRootOpening } from '../activities/steps/root-copy/plan-root-opening.ts';
import { compareCluster } from '../activities/steps/root-copy/compare-cluster.ts';
import { openCluster } from '../activities/steps/root-copy/open-cluster.ts';
import { protectRoot } from '../activities/steps/backup/back-up/protect-root.ts';
import { copyExports } from '../activities/steps/backup/export/copy-exports.ts';
import { dropOldNames } from '../activities/steps/migration/cutover/drop-old-names.ts';
import { replanTable } from '../activities/steps/migration/plan/replan-table.ts';
import { adoptCopy } from '../activities/steps/migration/copy/adopt-copy.ts';
import { carryChanges } from '../activities/steps/migration/cutover/carry-changes.ts';
import { carryBulkLoads } from '../activities/steps/migration/copy/carry-bulk-loads.ts';
import { findLateChanges } from '../activities/steps/migration/cutover/find-late-changes.ts';
import { setPurgeHold } from '../activities/steps/migration/cutover/set-purge-hold.ts';
import { rehearseRenames } from '../activities/steps/migration/cutover/rehearse-renames.ts';

/** The activity of each step. CONTRIBUTING.md says how to find the other files that a new step needs. */
const STEPS = {
  planMigration,
  surveyEstate,
  countMoves,
  checkInput,
  checkClusters,
  claimRun,
  listRuns,
  readMarks,
  settleNotes,
  auditLeaks,
  closeRun,
  removeKept,
  planCompare,
  openCompare,
  comparePair,
  createMarkerTable,
  addPeer,
  waitForPeerQueues,
  setReplicationScope,
  setPeerBandwidth,
  setPeerTables,
  enablePeer,
  disablePeer,
  waitForCatchUp,
  mintRetry,
  replanTable,
  adoptCopy,
  planCutover,
  planCutoverChange,
  planWayBack,
  findWayBack,
  watchWayBack,
  handOverProofs,
  openToSink,
  recordRequests,
  readProvenTimes,
  markFailover,
  stopOldPeers,
  fenceOldSource,
  exportUnshipped,
  planFailback,
  carryBulkLoads,
  carryChanges,
  findLateChanges,
  takeSnapshot,
  exportSnapshot,
  transferStaging,
  importSnapshot,
  restoreTable,
  compareTable,
  openProofWindow,
  renewProofs,
  closeProofWindow,
  readQuietHours,
  sealEvidence,
  watchClusters,
  waitForCluster,
  predictCutover,
  checkClientSwitch,
  warmFenceGuard,
  startFenceGuard,
  stopFenceGuard,
  fenceTables,
  disableTables,
  unfenceTables,
  proveDrained,
  proveQuiet,
  followWals,
  followWrites,
  waitForClocks,
  setReadOnlyAfterMark,
  waitForReaders,
  disableMovedTables,
  disableRedirectedTables,
  keepLateLoads,
  installHold,
  confirmHold,
  readRedirect,
  watchRedirect,
  repairRedirect,
  compareInsideFence,
  setMark,
  openTarget,
  setPurgeHold,
  rehearseRenames,
  dropOldNames,
  switchClients,
  liftFence,
  planBackup,
  planAdoption,
  openRun,
  leaseRoot,
  readSourceClocks,
  copyToRoot,
  exportToRoot,
  digestFiles,
  compareFiles,
  checkCells,
  digestExport,
  sealBackup,
  planBackupCopy,
  chooseCopies,
  sealBackupCopy,
  copyArchive,
  expireCopied,
  readCatalogue,
  showBackup,
  planVerify,
  verifyBackup,
  keepBackup,
  planRestore,
  planDrill,
  checkBackup,
  copyFromRoot,
  importFromRoot,
  publishRestore,
  rewriteMobFiles,
  recordRestore,
  countRows,
  restoreRows,
  publishScratch,
  compareScratch,
  recordProof,
  planExpiry,
  previewExpiry,
  decideExpiry,
  reviewTrash,
  moveToTrash,
  emptyTrash,
  planArchive,
  planStopArchive,
  openHolders,
  rollHeldWals,
  archiveHeldWals,
  rotateHolder,
  recordTick,
  expireWals,
  closeArchive,
  replayWals,
  readyScratch,
  retireWals,
  readInstants,
  readAudit,
  judgeBackups,
  sendAlert,
  planExport,
  openExport,
  exportTable,
  sealExport,
  planImport,
  checkExports,
  createImportTable,
  importExport,
  recordImport,
  planTableCopy,
  createTableCopy,
  copyCells,
  dropTableClone,
  keepTableCopies,
  readExports,
  planSnapshots,
  keepSnapshots,
  expireSnapshots,
  planSnapshotRestore,
  readSnapshots,
  removeSnapshots,
  planRootCopy,
  copyRootFolder,
  fenceCluster,
  recordCluster,
  stopHBase,
  startHBase,
  sealRootCopy,
  planRootOpening,
  compareCluster,
  openCluster,
  protectRoot,
  copyExports,
} satisfies { [N in Exclude<StepName, 'describePlan'>]: Activity<N> };

/** All steps, plus `describePlan`, which describes the others. */
export const ACTIVITIES: { [N in StepName]: Activity<N> } = { ...STEPS, describePlan: createDescribePlan(STEPS) };

/**
 * Returns every step as a plain function of its input, keyed by the step's name. The plugin adds the prefix `hbase.` to
 * these names when it registers the activities.
 *
 * @param host Temporal by default; tests pass their own clock and cancellation.
 */
export function createActivities(deps: StepDeps, host: StepHost = temporalHost): Steps {
  const bound = Object.entries(ACTIVITIES).map(([name, activity]) => [
    name,
    bindActivity(activity as Activity, { deps, host }),
  ]);
  // The cast is safe: `ACTIVITIES` has each step under its own name, but `Object.entries` loses that type.
  return Object.fromEntries(bound) as Steps;
}
