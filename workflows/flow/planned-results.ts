import { CancellationScope } from '@temporalio/workflow';
import type { FenceResult } from '../contract/migration/fencing.ts';
import type { WatchEvent } from '../contract/migration/run-watch.ts';
import type { StepName, Steps } from '../contract/both/steps.ts';
import type { VerificationVerdict } from '../contract/migration/status.ts';
import { noteAct } from './dry-run.ts';
import { changed, copied, notPlanned, type DryAnswer } from './planned.ts';
import { PLANNED_BACKUP_RESULTS } from './planned-backup-results.ts';
import { toIso } from '../contract/quantities.ts';

const fenced = (): FenceResult => ({ changed: true, provenAtMs: Date.now(), regions: 0 });

/** What each step answers in a dry run: as if it had succeeded, and had found nothing that needs another step. */
export const PLANNED_RESULTS: { [N in StepName]: DryAnswer<N> } = {
  ...PLANNED_BACKUP_RESULTS,
  openRun: changed,
  publishRestore: changed,
  publishScratch: changed,
  readyScratch: changed,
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
