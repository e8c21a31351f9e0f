/** Puts together the status of an ended run for which Temporal has stored none, from its result and its history. */
import type { Client, WorkflowExecutionDescription } from '@temporalio/client';
import type { ComparePlan, CompareReport, CompareStatus } from '../../workflows/contract/comparing/compare-tables.ts';
import type { RestorePlan } from '../../workflows/contract/backup/plans.ts';
import type { SnapshotReport } from '../../workflows/contract/local-snapshots/plans.ts';
import type { MigrationPlan } from '../../workflows/contract/migration/plan.ts';
import type { MigrationStatus } from '../../workflows/contract/migration/status.ts';
import type { AuditResult } from '../../workflows/contract/notes.ts';
import type { OperationKind, OperationPlan } from '../../workflows/contract/operation.ts';
import type { OperationStatus } from '../../workflows/contract/operation-status.ts';
import { OPERATION_TYPES, WORKFLOW_TYPES } from '../../workflows/contract/workflow-types.ts';
import { readFirst } from './raw-values.ts';
import { type HistoryEvent, readEvents, readLastKnown, readStepResult } from './read-history.ts';
import { toReportedFailure } from './reported-failure.ts';
import { isCutOff, toPlainPhase } from './workflow-states.ts';

export interface EndedRun {
  described: WorkflowExecutionDescription;
  result?: unknown;
  error?: Error;
}

/** Marks a status that lacks what only a replay can tell, such as the durations of phases and the run's notices. */
export interface Rebuilt {
  isRebuilt?: true;
}

const NOTICE = 'no worker answers for this run, so only a part of its status is shown';

type Facts = EndedRun & Awaited<ReturnType<typeof readFacts>>;

/** Returns undefined for a type of workflow that has no report. */
export async function rebuildStatus(
  client: Client,
  ended: EndedRun,
): Promise<MigrationStatus | OperationStatus | CompareStatus | undefined> {
  const { type, workflowId, runId } = ended.described;
  const kinds = Object.keys(OPERATION_TYPES) as OperationKind[];
  const operation = kinds.find((kind) => OPERATION_TYPES[kind].some((one) => one === type));
  const isMove = type === WORKFLOW_TYPES.migrateTables || type === WORKFLOW_TYPES.replicateTables;
  if (operation === undefined && !isMove && type !== WORKFLOW_TYPES.compareTables) return undefined;
  const facts = { ...ended, ...(await readFacts(client, await readEvents(client, workflowId, runId))) };
  if (operation !== undefined) return toOperationStatus(operation, facts);
  return isMove ? toMigrationStatus(facts) : toCompareStatus(facts);
}

async function readFacts(client: Client, events: readonly HistoryEvent[]) {
  const input = events[0]?.workflowExecutionStartedEventAttributes?.input ?? {};
  return {
    request: await readFirst<Record<string, unknown> | null>(client.options.loadedDataConverter, input),
    plan: await readPlan(client, events),
    audit: await readStepResult<AuditResult>(client, events, { name: /^auditLeaks$/, at: -1 }),
    lastKnown: await readLastKnown(client, events),
  };
}

/** The request was not validated when it was stored, so any field may be missing or of another type. */
function getName({ request }: Facts, field: string): string | undefined {
  return typeof request?.[field] === 'string' ? request[field] : undefined;
}

function toCommon({ described: { workflowId, status, startTime, closeTime = startTime }, error }: Facts) {
  const at = closeTime.toISOString();
  const phase = toPlainPhase(status.name) as 'done' | 'cancelled' | 'failed';
  const { code, message } = toReportedFailure(error);
  return {
    formatVersion: 1 as const,
    isRebuilt: true as const,
    workflowId,
    phase,
    since: at,
    asOf: at,
    blockers: [],
    notices: [{ at, message: NOTICE }],
    durationsMs: {},
    ...(phase === 'failed' && { failure: { code, message } }),
  };
}

/** A restore that runs a tick first gets its plan from the second call. */
async function readPlan(client: Client, events: Parameters<typeof readStepResult>[1]): Promise<unknown> {
  const read = (at: 0 | -1) => readStepResult<object>(client, events, { name: /^plan/, at });
  const first = await read(0);
  if (first === undefined || !('tickFirst' in first)) return first;
  const last = await read(-1);
  return last !== undefined && 'tickFirst' in last ? undefined : last;
}

function toOperationStatus(operation: OperationKind, facts: Facts): OperationStatus {
  const common = toCommon(facts);
  const plan = facts.plan as (OperationPlan & Partial<Pick<RestorePlan, 'backupId' | 'instant'>>) | undefined;
  // The sizes of local snapshots are only in the result.
  const { snapshots } = (operation === 'snapshot' ? (facts.result ?? {}) : {}) as Partial<SnapshotReport>;
  const sized: { table: string; sizeBytes?: number; bytes?: number }[] = snapshots ?? plan?.tables ?? [];
  // Only after a success is it known what has become of each table.
  const tables = (common.phase === 'done' ? sized : []).map(({ table, bytes = 0, sizeBytes = bytes }) => {
    return { table, phase: 'done' as const, since: common.since, sizeBytes, copiedBytes: 0 };
  });
  return {
    ...common,
    operation,
    runId: plan?.runId,
    cluster: plan?.cluster.name ?? getName(facts, 'cluster') ?? getName(facts, 'source') ?? '?',
    target: getName(facts, 'target'),
    root: plan?.root?.name,
    set: getName(facts, 'set'),
    backupId: plan?.backupId,
    ...(plan?.instant && { to: new Date(plan.instant.toMs).toISOString() }),
    tables,
    findings: plan?.findings ?? [],
    residues: facts.audit?.residues ?? [],
    leaks: facts.audit?.leaks,
  };
}

function toMigrationStatus(facts: Facts): MigrationStatus {
  const { lastKnown, described, audit } = facts;
  const plan = facts.plan as Partial<MigrationPlan> | undefined;
  const common = toCommon(facts);
  return {
    ...common,
    // A run that was cut off shows the phase that it was in, as it does when a worker answers.
    ...(lastKnown !== undefined &&
      isCutOff(described.status.name) && { phase: lastKnown.phase, since: lastKnown.since, failure: undefined }),
    ...(described.type === WORKFLOW_TYPES.replicateTables && { standing: true }),
    runId: lastKnown?.runId ?? plan?.runId,
    source: lastKnown?.source ?? getName(facts, 'source') ?? '?',
    target: lastKnown?.target ?? getName(facts, 'target') ?? '?',
    paused: false,
    canCutOver: false,
    tables: [],
    cutovers: [],
    findings: plan?.findings ?? [],
    residues: audit?.residues ?? [],
    leaks: audit?.leaks,
  };
}

function toCompareStatus(facts: Facts): CompareStatus {
  const plan = facts.plan as ComparePlan | undefined;
  const report = facts.result as CompareReport | undefined;
  const sizes = new Map(plan?.tables.map(({ table, sizeBytes }) => [table, sizeBytes]));
  return {
    ...toCommon(facts),
    runId: plan?.runId,
    source: plan?.compare.source ?? getName(facts, 'source') ?? '?',
    target: plan?.compare.target ?? getName(facts, 'target') ?? '?',
    level: plan?.request.level,
    tables: (report?.tables ?? []).map(({ table, result, finishedAt, differentRows }) => {
      return { table, phase: result, since: finishedAt, sizeBytes: sizes.get(table) ?? 0, differentRows };
    }),
    unread: report?.unread ?? [],
  };
}
