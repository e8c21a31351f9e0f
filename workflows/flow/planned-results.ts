import { CancellationScope } from '@temporalio/workflow';
import type { FenceResult } from '../contract/migration/fencing.ts';
import type { WatchEvent } from '../contract/migration/run-watch.ts';
import type { StepName, Steps } from '../contract/both/steps.ts';
import type { VerificationVerdict } from '../contract/migration/status.ts';
import { noteAct } from './dry-run.ts';
import { toIso } from '../contract/quantities.ts';

/** What one step answers in a dry run. */
type DryAnswer<N extends StepName> = (
  input: Parameters<Steps[N]>[0],
) => Awaited<ReturnType<Steps[N]>> | ReturnType<Steps[N]>;

/** No recipe comes to it while all goes well. */
export function notPlanned(): never {
  throw new TypeError('a dry run came to a step that only trouble leads to');
}

const changed = () => ({ changed: true });
const copied = () => ({
  changed: true,
  copiedBytes: 0,
  skippedFiles: 0,
  checksum: 'file-checksum' as const,
  durationMs: 0,
});
const fenced = (): FenceResult => ({ changed: true, provenAtMs: Date.now(), regions: 0 });

/** What each step answers in a dry run: as if it had succeeded, and had found nothing that needs another step. */
export const PLANNED_RESULTS: { [N in StepName]: DryAnswer<N> } = {
  planBackup: notPlanned,
  planAdoption: notPlanned,
  leaseRoot: changed,
  readSourceClocks: () => ({ oldestMs: 0, newestMs: 0 }),
  exportToRoot: copied,
  digestFiles: () => ({ files: 0, bytes: 0 }),
  sealBackup: ({ plan }) => ({
    backupId: plan.backupId,
    bytes: 0,
    newBytes: 0,
    files: 0,
    skippedFiles: 0,
    digest: '',
  }),
  planBackupCopy: notPlanned,
  chooseCopies: ({ plan, root }) => {
    const planned = plan.copies.find((copies) => copies.root.name === root.name);
    const backups = (planned?.backups ?? []).map(({ backupId, bytes }) => ({
      backupId,
      tables: [{ table: 'each table', snapshot: 'its snapshot', sizeBytes: bytes }],
    }));
    return { backups, left: planned?.left ?? 0, archives: planned?.archives ?? [] };
  },
  sealBackupCopy: ({ backupId }) => ({ backupId, bytes: 0, newBytes: 0, files: 0, skippedFiles: 0, digest: '' }),
  copyArchive: () => ({ wals: 0, bytes: 0, expired: 0 }),
  expireCopied: () => ({ moved: [] }),
  planRestore: notPlanned,
  planDrill: notPlanned,
  checkBackup: ({ backupId }) => ({ id: backupId, files: 0, bytes: 0, damaged: [] }),
  importFromRoot: copied,
  compareFiles: () => ({ files: 0 }),
  checkCells: () => ({ rows: 0, cells: 0 }),
  recordRestore: changed,
  digestExport: () => ({ rows: 0, cells: 0, digest: '' }),
  compareScratch: () => ({ rows: 0, cells: 0, differences: [] }),
  recordProof: changed,
  planExpiry: notPlanned,
  previewExpiry: notPlanned,
  decideExpiry: () => ({ decisions: [] }),
  reviewTrash: () => ({ putBack: 0 }),
  moveToTrash: () => ({ stops: [], inTrash: { manifests: 0, files: 1, bytes: 0 }, folders: [] }),
  emptyTrash: () => ({ stops: [], putBack: 0, freed: { manifests: 0, files: 0, bytes: 0 }, expired: [] }),
  planArchive: notPlanned,
  planStopArchive: notPlanned,
  openHolders: () => ({ heldFromMs: 0 }),
  rollHeldWals: ({ holders }) => ({ ...holders, closedToMs: 0 }),
  archiveHeldWals: () => ({ count: 0, archived: '', bytes: 0, newBytes: 0, missing: [], lost: [] }),
  rotateHolder: changed,
  recordTick: () => ({ tick: '', coveredFromMs: 0, coveredToMs: 0, breaks: [], blind: [], needsBase: false }),
  expireWals: () => ({ wals: 0, bytes: 0, horizonMs: 0 }),
  replayWals: () => ({ wals: 0, bytes: 0, entries: 0, edits: 0 }),
  readInstants: notPlanned,
  closeArchive: ({ plan }) => ({ set: plan.set, root: plan.root.name, removedHolders: [], droppedWals: 0 }),
  planExport: notPlanned,
  openExport: () => ({ number: 0, kind: 'base', fromMs: 0, toMs: 0, warnings: [] }),
  exportTable: ({ table }) => ({ table, rows: 0, bytes: 0, files: 0, digest: '' }),
  protectRoot: changed,
  copyExports: changed,
  sealExport: () => ({ digest: '' }),
  planImport: notPlanned,
  checkExports: () => ({ files: 0, bytes: 0 }),
  createImportTable: changed,
  importExport: () => ({ rows: 0 }),
  recordImport: changed,
  readCatalogue: notPlanned,
  readExports: notPlanned,
  showBackup: notPlanned,
  planVerify: notPlanned,
  verifyBackup: notPlanned,
  readAudit: notPlanned,
  judgeBackups: notPlanned,
  keepBackup: notPlanned,
  openRun: changed,
  publishRestore: changed,
  publishScratch: changed,
  readyScratch: changed,
  retireWals: changed,
  planSnapshots: notPlanned,
  keepSnapshots: changed,
  expireSnapshots: () => ({ removed: [], inUse: [] }),
  planSnapshotRestore: notPlanned,
  readSnapshots: notPlanned,
  removeSnapshots: notPlanned,
  planTableCopy: notPlanned,
  createTableCopy: changed,
  copyCells: () => ({ rows: 0 }),
  dropTableClone: changed,
  keepTableCopies: changed,
  planRootCopy: notPlanned,
  copyRootFolder: copied,
  fenceCluster: changed,
  recordCluster: changed,
  stopHBase: changed,
  startHBase: changed,
  sealRootCopy: () => ({ files: 0, sizeBytes: 0 }),
  planRootOpening: notPlanned,
  compareCluster: ({ run }) => ({ cluster: run.source, tables: [], findings: [] }),
  openCluster: changed,
  planMigration: notPlanned,
  describePlan: notPlanned,
  checkInput: notPlanned,
  checkClusters: notPlanned,
  claimRun: changed,
  listRuns: notPlanned,
  readMarks: () => ({ marks: [], guarded: [], fenced: [], peerIds: [], isGone: false, isEmpty: false }),
  readQuietHours: ({ atMs }) => ({ isQuiet: false, untilMs: atMs }),
  settleNotes: () => ({ settled: [], kept: [] }),
  auditLeaks: () => ({ leaks: [], foreign: [], residues: [] }),
  closeRun: changed,
  sendAlert: changed,
  planCompare: notPlanned,
  openCompare: notPlanned,
  comparePair: ({ table: { table, targetTable, method } }) => ({
    ...toEqual(table, 'table'),
    targetTable,
    method,
    differences: { onlyOnSource: 0, onlyOnTarget: 0, otherCells: 0 },
  }),
  createMarkerTable: changed,
  addPeer: changed,
  waitForPeerQueues: changed,
  setReplicationScope: changed,
  setPeerTables: notPlanned,
  setPeerBandwidth: changed,
  enablePeer: changed,
  disablePeer: notPlanned,
  waitForCatchUp: () => ({ wals: 0, bytes: 0, oldestMs: 0, asOf: toIso(Date.now()) }),
  mintRetry: notPlanned,
  takeSnapshot: () => ({ changed: true, bytes: 0, files: 0 }),
  exportSnapshot: copied,
  transferStaging: copied,
  importSnapshot: copied,
  restoreTable: changed,
  compareTable: ({ table }) => toEqual(table.table, 'table'),
  openProofWindow: () => ({ heldFromMs: Date.now() }),
  compareTouchedRows: ({ tables }) => ({
    verdicts: tables.map(({ table }) => toEqual(table.table, 'window')),
    failures: [],
    walBytes: 0,
    lookMs: 0,
  }),
  closeProofWindow: changed,
  sealEvidence: () => ({ digest: '' }),
  watchRun: ({ once }) => (once === true ? LOOKED : CancellationScope.current().cancelRequested),
  predictCutover: ({ request }) => ({
    fits: true,
    predictedPauseMs: 0,
    predictedUnfenceMs: 0,
    guardDeadlineMs: request.cutover.maxWritePauseMs,
    reason: '',
  }),
  checkClientSwitch: changed,
  warmFenceGuard: changed,
  startFenceGuard: changed,
  stopFenceGuard: changed,
  fenceTables: fenced,
  disableTables: fenced,
  unfenceTables: notPlanned,
  proveDrained: () => ({ rolled: [], passes: [], sentinels: 0, durationMs: 0 }),
  waitForClocks: () => ({ sourceClockMs: 0, targetClockMs: 0 }),
  compareInsideFence: ({ tables }) => tables.map(({ table }) => toEqual(table.table, 'window')),
  setMark: ({ decision, by }) => ({ decision, by }),
  openTarget: changed,
  switchClients: changed,
  liftFence: notPlanned,
};

const LOOKED: WatchEvent = { key: 'looked', kind: 'looked', message: '', events: [] };

function toEqual(table: string, scope: VerificationVerdict['scope']): VerificationVerdict {
  const at = toIso(Date.now());
  return {
    table,
    result: 'equal',
    method: 'agents',
    scope,
    startedAt: at,
    finishedAt: at,
    provenUntilMs: Date.now(),
    rowsSource: 0,
    rowsTarget: 0,
    cells: 0,
    recomparedRows: 0,
    differentRows: 0,
    digest: '',
  };
}

/** Notes the step instead of running it. */
export function noteStep<N extends StepName>(
  name: N,
  input: Parameters<Steps[N]>[0],
  { summary }: { summary: string },
): ReturnType<Steps[N]> {
  const scope = CancellationScope.current();
  // The promise of every step has the type that the contract gives; the compiler cannot see that of a name it does not know.
  if (scope.consideredCancelled) return scope.cancelRequested as unknown as ReturnType<Steps[N]>;
  noteAct({ step: name, input, summary });
  return Promise.resolve(PLANNED_RESULTS[name](input)) as ReturnType<Steps[N]>;
}
