import { Context, heartbeat } from '@temporalio/activity';
import { ApplicationFailure } from '@temporalio/common';
import type { StepDeps } from '../../activities/step/deps.ts';
import { bindActivity } from '../../activities/step/host.ts';
import { temporalHost } from '../../activities/step/temporal-host.ts';
import { checkInput } from '../../activities/steps/run/check-input.ts';
import type { FailureCode } from '../../workflows/contract/failures.ts';
import type { MigrationPlan, MigrationRequest, PlannedTable } from '../../workflows/contract/migration/plan.ts';
import type { RenewedProofs } from '../../workflows/contract/migration/proof-window.ts';
import type { VerificationVerdict } from '../../workflows/contract/migration/status.ts';
import type { WatchEvent } from '../../workflows/contract/migration/run-watch.ts';
import type { Steps } from '../../workflows/contract/both/steps.ts';
import { STEP_TABLE } from '../../workflows/flow/steps/step-table.ts';

/** Steps that succeed at once and remember that they were called. A test replaces the ones it is about. */
export interface StubSteps {
  activities: Record<string, (input: never) => Promise<unknown>>;
  /** Names of the steps in the order of their calls; `settleNotes` with kind and side. */
  calls: { name: string; input: Record<string, unknown> }[];
  names(): string[];
}

export type StepStubs = { [N in keyof Steps]?: (input: Parameters<Steps[N]>[0], stubs: StubSteps) => Promise<unknown> };

export function createStubSteps(
  tables: string[],
  overrides: StepStubs = {},
  cutover: Partial<MigrationRequest['cutover']> = {},
): StubSteps {
  const calls: StubSteps['calls'] = [];
  const stubs: StubSteps = { activities: {}, calls, names: () => calls.map(({ name }) => name) };
  const all: StepStubs = { ...defaults(tables, cutover), ...overrides };
  for (const [name, run] of Object.entries(all) as [string, (input: unknown, stubs: StubSteps) => Promise<unknown>][]) {
    stubs.activities[`hbase.${name}`] = async (input: Record<string, unknown>) => {
      calls.push({
        name: name === 'settleNotes' ? `settle ${String(input['kind'])} ${String(input['side'])}` : name,
        input,
      });
      return run(input, stubs);
    };
  }
  return stubs;
}

export function failAs(code: FailureCode, message: string): ApplicationFailure {
  return ApplicationFailure.create({ type: code, message, nonRetryable: true, details: [{ code }] });
}

/** May heal by itself, and is tried again at once: a step's attempts are used up before a test waits for it. */
export function failForNow(code: FailureCode, message: string): ApplicationFailure {
  return ApplicationFailure.create({ type: code, message, nextRetryDelay: '1 millisecond', details: [{ code }] });
}

/** Beats until it is cancelled, as the real watching steps do. */
export async function untilCancelled(): Promise<never> {
  const beat = setInterval(() => heartbeat(), 500);
  try {
    return await Context.current().cancelled;
  } finally {
    clearInterval(beat);
  }
}

/** A watch that reports these events, once each, and then nothing. */
export function watchSeeing(...events: WatchEvent[]) {
  return async ({ seen, once }: { seen: string[]; once?: boolean }): Promise<WatchEvent> => {
    const unseen = events.filter(({ key }) => !seen.includes(key));
    if (once === true) return { key: 'looked', kind: 'looked', message: 'looked', events: unseen };
    return unseen[0] ?? untilCancelled();
  };
}

const changed = async (): Promise<{ changed: boolean }> => ({ changed: true });

export function equalVerdict(table: string, scope: 'table' | 'window' = 'table'): VerificationVerdict {
  const at = new Date().toISOString();
  return {
    table,
    result: 'equal',
    method: 'agents',
    scope,
    startedAt: at,
    finishedAt: at,
    provenUntilMs: Date.now(),
    rowsSource: 10,
    rowsTarget: 10,
    cells: 100,
    recomparedRows: 0,
    differentRows: 0,
    digest: 'd',
  };
}

export function differentVerdict(table: string): VerificationVerdict {
  return { ...equalVerdict(table), result: 'different', differentRows: 2 };
}

/** The answer of a renewal that has found these tables equal. */
export function toRenewed(tables: string[], change: Partial<RenewedProofs> = {}): RenewedProofs {
  const equal = [{ provenUntilMs: Date.now(), tables }];
  const finishedAt = new Date().toISOString();
  return { equal, different: [], failures: [], finishedAt, walBytes: 1_000, lookMs: 5, ...change };
}

async function failUnstubbed(step: string): Promise<never> {
  throw failAs('internal', `The step ${step} has no stub.`);
}

/** A step answers as in a dry run, unless tests need figures of it, or a dry run never comes to it. */
function defaults(tables: string[], cutover: Partial<MigrationRequest['cutover']>): StepStubs {
  return {
    ...Object.fromEntries(
      Object.entries(STEP_TABLE).map(([name, { dryRun }]) => [name, dryRun ?? (() => failUnstubbed(name))]),
    ),
    planMigration: async ({ workflowId }) => stubPlan(workflowId, tables, cutover),
    describePlan: async () => [],
    checkInput: bindActivity(checkInput, { deps: {} as StepDeps, host: temporalHost }),
    checkClusters: async () => [],
    listRuns: async () => [],
    readQuietHours: async ({ atMs }) => ({ isQuiet: false, untilMs: atMs + 3_600_000 }),
    setPeerTables: changed,
    disablePeer: changed,
    waitForCatchUp: async () => ({ wals: 1, bytes: 0, oldestMs: 0, asOf: new Date().toISOString() }),
    mintRetry: async ({ attempt }) => ({ peerId: `thb_retry_${attempt}`, snapshot: `thb_again_${attempt}` }),
    takeSnapshot: async () => ({ changed: true, bytes: 1000, files: 2 }),
    exportSnapshot: copied,
    transferStaging: copied,
    importSnapshot: copied,
    carryBulkLoads: async () => {
      throw failAs('hbase.not-found', 'The loaded file was compacted and deleted since.');
    },
    findLateChanges: async () => ({ carried: [], left: [] }),
    setPurgeHold: async () => ({ changed: false }),
    carryChanges: async () => ({ changed: false, notices: [] }),
    compareTable: async ({ table }) => equalVerdict(table.table),
    renewProofs: async ({ tables: given }) => toRenewed(given.map(({ table }) => table)),
    waitForCluster: changed,
    recordRequests: async () => ({ startedAt: '2026-01-01T00:00:00.000Z', clusters: [] }),
    sealEvidence: async ({ evidence }) => ({ digest: `e${JSON.stringify(evidence).length}` }),
    watchClusters: ({ once }) => watchSeeing()({ seen: [], once: once === true }),
    predictCutover: async () => ({
      fits: true,
      predictedPauseMs: 1000,
      predictedUnfenceMs: 500,
      guardDeadlineMs: 20_000,
      reason: 'fits',
    }),
    unfenceTables: fenced,
    proveDrained: async () => ({ rolled: [], passes: [], sentinels: 2, durationMs: 5 }),
    waitForClocks: async () => ({ sourceClockMs: 1, targetClockMs: 2 }),
    compareInsideFence: async ({ tables: given }) => given.map(({ table }) => equalVerdict(table.table, 'window')),
    liftFence: changed,
  };
}

const fenced = async (): Promise<unknown> => ({ changed: true, provenAtMs: Date.now(), regions: 3 });
const copied = async (): Promise<unknown> => ({
  changed: true,
  copiedBytes: 1000,
  skippedFiles: 0,
  checksum: 'composite-crc',
  durationMs: 3,
});

const cluster = (name: string): MigrationPlan['source'] => ({
  name,
  clusterId: `id-${name}`,
  version: '2.4.17',
  clusterKey: `${name}:2181:/hbase`,
  rootDir: `hdfs://${name}:8020/hbase`,
  regionServers: 2,
});

export function stubPlan(
  workflowId: string,
  tables: string[],
  cutover: Partial<MigrationRequest['cutover']>,
): MigrationPlan {
  return {
    formatVersion: 1,
    runId: 'abcdef123456',
    workflowId,
    request: stubRequest(tables, cutover),
    createdAt: new Date().toISOString(),
    peerId: 'thb_abcdef123456',
    markerTable: 'thb_marker_abcdef123456',
    markerSplitKeys: ['80'],
    source: cluster('old'),
    target: cluster('new'),
    tables: tables.map(stubTable),
    findings: [],
    inventoryDigest: 'inventory',
    digest: 'plan-digest',
  };
}

function stubRequest(tables: string[], cutover: Partial<MigrationRequest['cutover']>): MigrationRequest {
  return {
    source: 'old',
    target: 'new',
    tables,
    name: 'stub',
    copy: { via: 'direct', mappers: 1, bandwidthMb: 0, parallelTables: 8 },
    cutover: {
      approval: 'required',
      approvalExpiresMs: 3_600_000,
      maxWritePauseMs: 20_000,
      fence: 'readonly',
      switchClients: 'switch',
      ...cutover,
    },
    verify: { level: 'cells', fullInsideFenceCells: 1000, agentCompareCells: 1_000_000, mappers: 32, showKeys: false },
    acceptWarnings: [],
  };
}

function stubTable(table: string): PlannedTable {
  return {
    table,
    families: [{ name: 'f', scopeBefore: 0, maxVersions: 1, ttlSeconds: 2_147_483_647 }],
    regions: 1,
    readOnlyBefore: false,
    sizeBytes: 1000,
    snapshot: `thb_snap_${table.replace(':', '_')}`,
    targetBefore: 'absent',
    schemaDigest: `schema-${table}`,
  };
}
