import { CancellationScope } from '@temporalio/workflow';
import type { FenceResult } from '../../contract/migration/fencing.ts';
import type { WatchEvent } from '../../contract/migration/run-watch.ts';
import { toIso } from '../../contract/quantities.ts';
import type { MigrationSteps } from '../../contract/migration/steps.ts';
import { changed, copied, type StepTable, toEqual } from './step-row.ts';

const LOOKED: WatchEvent = { key: 'looked', kind: 'looked', message: '', events: [] };
const fenced = (): FenceResult => ({ changed: true, provenAtMs: Date.now(), regions: 0 });

export const MIGRATION_STEPS: StepTable<MigrationSteps> = {
  planMigration: { timeout: 'change' },
  claimRun: { timeout: 'change', creates: 'anything', dryRun: changed },
  readMarks: {
    timeout: 'quick',
    dryRun: () => ({ marks: [], guarded: [], fenced: [], peerIds: [], isGone: false, isEmpty: false }),
  },
  readQuietHours: { timeout: 'quick', dryRun: ({ atMs }) => ({ isQuiet: false, untilMs: atMs }) },
  createMarkerTable: { timeout: 'change', creates: ['marker-table'], dryRun: changed },
  addPeer: { timeout: 'change', creates: ['peer'], dryRun: changed },
  waitForPeerQueues: { timeout: 'wait', dryRun: changed },
  setReplicationScope: { timeout: 'change', creates: ['scope'], dryRun: changed },
  setPeerTables: { timeout: 'change', creates: ['peer'] },
  setPeerBandwidth: { timeout: 'change', creates: ['peer'], dryRun: changed },
  enablePeer: { timeout: 'change', creates: ['peer'], dryRun: changed },
  disablePeer: { timeout: 'change', creates: ['peer'] },
  waitForCatchUp: { timeout: 'wait', dryRun: () => ({ wals: 0, bytes: 0, oldestMs: 0, asOf: toIso(Date.now()) }) },
  mintRetry: { timeout: 'quick', creates: ['snapshot'] },
  replanTable: { timeout: 'attempt' },
  adoptCopy: { timeout: 'change', creates: ['target-table', 'purge-hold'], dryRun: changed },
  exportSnapshot: { timeout: 'job', creates: ['job', 'snapshot', 'staging', 'imported-snapshot'], dryRun: copied },
  transferStaging: { timeout: 'job', creates: ['job', 'staging'], dryRun: copied },
  importSnapshot: { timeout: 'job', creates: ['job', 'imported-snapshot'], dryRun: copied },
  restoreTable: {
    timeout: 'change',
    creates: ['target-table', 'namespace', 'imported-snapshot', 'purge-hold'],
    dryRun: changed,
  },
  carryBulkLoads: { timeout: 'attempt', creates: ['staging'] },
  compareTable: { timeout: 'job', creates: ['job', 'snapshot'], dryRun: ({ table }) => toEqual(table.table, 'table') },
  sealEvidence: { timeout: 'quick', dryRun: () => ({ digest: '' }) },
  watchClusters: {
    timeout: 'idleWatch',
    dryRun: ({ once }) => (once === true ? LOOKED : CancellationScope.current().cancelRequested),
  },
  watchRun: { timeout: 'watch' },
  recordRequests: { timeout: 'record', dryRun: () => CancellationScope.current().cancelRequested },
  waitForCluster: { timeout: 'probe' },
  predictCutover: {
    timeout: 'attempt',
    dryRun: ({ request }) => ({
      fits: true,
      predictedPauseMs: 0,
      predictedUnfenceMs: 0,
      guardDeadlineMs: request.cutover.maxWritePauseMs,
      reason: '',
    }),
  },
  checkClientSwitch: { timeout: 'attempt', dryRun: changed },
  warmFenceGuard: { timeout: 'attempt', creates: ['guard'], dryRun: changed },
  startFenceGuard: { timeout: 'attempt', creates: ['guard'], dryRun: changed },
  stopFenceGuard: { timeout: 'guard', dryRun: changed },
  fenceTables: {
    timeout: 'fence',
    dryRun: ({ fence }) => ({ ...fenced(), ...(fence === 'command' && { quietSinceMs: Date.now() }) }),
  },
  proveQuiet: { timeout: 'fence', dryRun: () => ({ hasSeenWrites: false }) },
  setReadOnlyAfterMark: { timeout: 'change', creates: ['fence'], dryRun: changed },
  disableTables: { timeout: 'fence', dryRun: fenced },
  unfenceTables: { timeout: 'urgent' },
  proveDrained: { timeout: 'fence', dryRun: () => ({ rolled: [], passes: [], sentinels: 0, durationMs: 0 }) },
  waitForClocks: { timeout: 'fence', dryRun: () => ({ sourceClockMs: 0, targetClockMs: 0 }) },
  openProofWindow: { timeout: 'change', creates: ['wal-holder'], dryRun: () => ({ heldFromMs: Date.now() }) },
  compareTouchedRows: { timeout: 'job' },
  renewProofs: {
    timeout: 'job',
    dryRun: ({ tables }) => ({
      equal: [{ provenUntilMs: Date.now(), tables: tables.map(({ table }) => table) }],
      different: [],
      finishedAt: toIso(Date.now()),
      failures: [],
      walBytes: 0,
      lookMs: 0,
    }),
  },
  closeProofWindow: { timeout: 'change', creates: ['wal-holder'], dryRun: changed },
  followWals: { timeout: 'optional', dryRun: () => ({}) },
  compareInsideFence: {
    timeout: 'fence',
    dryRun: ({ tables }) => tables.map(({ table }) => toEqual(table.table, 'window')),
  },
  setMark: { timeout: 'mark', dryRun: ({ decision, by }) => ({ decision, by }) },
  openTarget: { timeout: 'urgent', dryRun: changed },
  dropOldNames: { timeout: 'job', dryRun: changed },
  switchClients: { timeout: 'change', dryRun: changed },
  liftFence: { timeout: 'change' },
  readProvenTimes: { timeout: 'attempt' },
  markFailover: { timeout: 'change' },
  stopOldPeers: { timeout: 'change' },
  fenceOldSource: { timeout: 'change' },
  exportUnshipped: { timeout: 'job' },
  planFailback: { timeout: 'attempt' },
  planCutover: { timeout: 'attempt' },
  planWayBack: { timeout: 'change', creates: 'anything', dryRun: () => ({}) },
  findWayBack: { timeout: 'quick', dryRun: () => ({}) },
  watchWayBack: { timeout: 'change', creates: ['wal-holder'], dryRun: changed },
  handOverProofs: { timeout: 'change', dryRun: () => ({}) },
  openToSink: { timeout: 'change', creates: ['target-table', 'purge-hold'] },
};
