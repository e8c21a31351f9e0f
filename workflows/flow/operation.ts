import {
  CancellationScope,
  defineQuery,
  setCurrentDetails,
  setHandler,
  sleep,
  workflowInfo,
} from '@temporalio/workflow';
import type { OperationKind, OperationPlan, OperationPreview, PlanOperationInput } from '../contract/operation.ts';
import type { OperationStatus } from '../contract/operation-status.ts';
import type { FailureCode } from '../contract/failures.ts';
import { METRICS } from '../contract/metrics.ts';
import type { Outcome, RunRef } from '../contract/run.ts';
import { describeRecipe } from './describe-recipe.ts';
import { foldCleanUp } from './fold-clean-up.ts';
import { OPERATION_BLOCKERS, takeOperationMessages } from './operation-messages.ts';
import { toOperationDetails } from './operation-details.ts';
import { recordMetric } from './metrics.ts';
import { LiveOperation } from './live-operation.ts';
import { toName } from './live-status.ts';
import { mayBeginForMs } from './open-work.ts';
import { addWaitAttribute, showPersonWait } from './person-wait.ts';
import { auditAndClose, closeReading, settleAll, toLeaksFailure, uniqueResidues } from './settle.ts';
import { getStepPause, step } from './step-proxies.ts';
import { withFirstCause } from './workflow-failure.ts';
import { STATUS_QUERY } from '../contract/workflow-types.ts';

/** The state that all parts of an operation share. */
export interface Operation<P extends OperationPlan> {
  readonly plan: P;
  readonly ref: RunRef;
  readonly live: LiveOperation;
}

export interface OperationSpec<P extends OperationPlan, R> {
  operation: OperationKind;
  /** Validates the user's input and generates every name. It only reads the cluster. */
  plan(input: PlanOperationInput): Promise<P>;
  work(operation: Operation<P>): Promise<R>;
  /** Runs after the result is final, e.g. a late compare. If it fails, the run fails, but nothing is undone. */
  review?(operation: Operation<P>, result: R): Promise<R>;
}

/**
 * The common flow of every operation: it plans, opens the run record, does the work, cleans up, looks for leaks and
 * closes the record. If it is stopped for any reason, it undoes its changes from its record alone. The query `status`
 * returns `OperationStatus`.
 *
 * @throws ApplicationFailure with a code of the failure table; `details[1]` is the status.
 */
export async function runOperation<P extends OperationPlan, R>(spec: OperationSpec<P, R>, input: unknown): Promise<R> {
  const live = startLiveStatus(spec.operation, input);
  try {
    const plan = await spec.plan({ request: input, workflowId: live.status.workflowId });
    const operation = startOperation(plan, live);
    const decided = await orUndo(operation, () => openAndWork(operation, spec));
    const result = await reviewAndSettle(operation, () => spec.review?.(operation, decided) ?? decided);
    live.enter('done');
    countRun(live.status, 'completed');
    return result;
  } catch (error) {
    throw toEnding(live, error);
  }
}

/** Returns the steps that the operation would perform with this input. Writes nothing. */
export async function planOperation<P extends OperationPlan, R>(
  spec: OperationSpec<P, R>,
  request: unknown,
): Promise<OperationPreview> {
  const { workflowId } = workflowInfo();
  const plan = await spec.plan({ request, workflowId, dryRun: true });
  const start = { operation: spec.operation, workflowId, cluster: plan.cluster.name, root: plan.root?.name };
  const operation = startOperation(plan, new LiveOperation(start, () => undefined));
  const steps = await describeRecipe(async () => {
    const result = await openAndWork(operation, spec);
    await reviewAndSettle(operation, () => spec.review?.(operation, result));
  });
  return { plan, steps: foldCleanUp(steps) };
}

function startLiveStatus(operation: OperationKind, input: unknown): LiveOperation {
  const { source, cluster = source, target, root, set } = (input ?? {}) as Record<string, unknown>;
  const about = { cluster: toName(cluster), target: toGiven(target), root: toGiven(root), set: toGiven(set) };
  const start = { operation, workflowId: workflowInfo().workflowId, ...about };
  const live = new LiveOperation(start, (status) => {
    setCurrentDetails(toOperationDetails(status));
    showPersonWait(status);
  });
  takeOperationMessages(live);
  setHandler(defineQuery<OperationStatus>(STATUS_QUERY), () => live.status, {
    description: 'Where this operation is, as JSON.',
  });
  return live;
}

/** Returns a name from the unvalidated input, or undefined if the field is missing or not a string. */
function toGiven(name: unknown): string | undefined {
  return typeof name === 'string' ? name : undefined;
}

function startOperation<P extends OperationPlan>(plan: P, live: LiveOperation): Operation<P> {
  live.update({ runId: plan.runId, cluster: plan.cluster.name, root: plan.root?.name });
  return { plan, live, ref: toRunRef(plan) };
}

export function toRunRef({ runId, workflowId, cluster, target, inventoryDigest }: OperationPlan): RunRef {
  return { runId, workflowId, source: cluster.name, target: target ?? cluster.name, inventoryDigest };
}

async function openAndWork<P extends OperationPlan, R>(operation: Operation<P>, spec: OperationSpec<P, R>): Promise<R> {
  const { plan } = operation;
  addWaitAttribute(await step('openRun', { plan }, { summary: `open the record of run ${plan.runId}` }));
  return spec.work(operation);
}

async function reviewAndSettle<R>(operation: Operation<OperationPlan>, review: () => R | Promise<R>): Promise<R> {
  try {
    return await review();
  } finally {
    await CancellationScope.nonCancellable(() => settle(operation, 'completed'));
  }
}

/**
 * Runs the step that is an operation's point of no return: once started, the step cannot be cancelled. It waits while
 * the run is paused. It never starts after a cancel, even if the previous step finished without noticing that cancel.
 */
export async function decideRun<T>(work: () => Promise<T>): Promise<T> {
  const paused = getStepPause();
  if (paused) await paused;
  const scope = CancellationScope.current();
  if (scope.consideredCancelled) await scope.cancelRequested;
  return CancellationScope.nonCancellable(work);
}

async function orUndo<R>(operation: Operation<OperationPlan>, work: () => Promise<R>): Promise<R> {
  try {
    return await work();
  } catch (error) {
    const undoing = CancellationScope.nonCancellable(() => settle(operation, 'undone'));
    await undoing.catch((unfinished: unknown) => {
      throw withFirstCause(unfinished, error);
    });
    throw error;
  }
}

/** Undoes or completes each change that the run record lists. Whatever fails stays in the record, for `clean`. */
export async function settle({ plan, ref, live }: Operation<OperationPlan>, outcome: Outcome): Promise<void> {
  live.enter(outcome === 'undone' ? 'undoing' : 'completing');
  live.unblock(OPERATION_BLOCKERS.paused);
  if (outcome === 'completed' && plan.endsStopped) return closeReading(ref).then(() => live.update({ leaks: [] }));
  // H27: wait until a lost worker's requests have expired, or the cluster could create something after the clean-up.
  const restMs = mayBeginForMs();
  if (restMs > 0) await sleep(restMs, { summary: 'until no cluster begins what a lost worker had asked for' });
  const { residues, failures } = await settleAll(ref, { outcome, isOperation: true });
  const { leaks, residues: audited } = await auditAndClose(ref, outcome);
  live.update({ leaks, residues: uniqueResidues([...audited, ...residues]) });
  if (leaks.length > 0) throw toLeaksFailure(ref.runId, { leaks, failures });
}

/** With these failures, the run has still produced its result for some tables. */
const PARTIAL: ReadonlySet<string> = new Set<FailureCode>([
  'backup.partial',
  'restore.incomplete',
  'snapshot.partial',
  'copy.incomplete',
]);

function countRun({ operation, set = '' }: OperationStatus, outcome: string): void {
  recordMetric(METRICS.runs, 1, { operation, set, outcome });
}

function toEnding(live: LiveOperation, error: unknown): Error {
  const ending = live.end(error, 'It was cancelled; everything it had made was undone.');
  const { phase, failure } = live.status;
  countRun(live.status, failure !== undefined && PARTIAL.has(failure.code) ? 'partial' : phase);
  return ending;
}
