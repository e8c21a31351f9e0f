import { ApplicationFailure, Context, type Info } from '@temporalio/activity';
import type { StepProgress } from '../../workflows/contract/progress.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import { type CancelCause, sleepAnyway, type StepContext } from './context.ts';
import type { StepHost } from './host.ts';

/** The suffix of the task queue for steps that clients' writes are waiting for. */
export const URGENT_SUFFIX = '-urgent';

/** This is the only file of the steps that depends on Temporal. */
export const temporalHost: StepHost = {
  createContext: createTemporalContext,
  toThrown,
};

function createTemporalContext(): StepContext {
  const context = Context.current();
  return {
    signal: context.cancellationSignal,
    attempt: context.info.attempt,
    namespace: context.info.namespace,
    operation: toOperation(context.info),
    isUrgent: context.info.taskQueue.endsWith(URGENT_SUFFIX),
    cancelCause: () => toCancelCause(context),
    progress: (report) => context.heartbeat(report),
    log: (line) => context.log.info(line),
    sleep: (ms) => context.sleep(ms),
    sleepRegardless: sleepAnyway,
    nowMs: Date.now,
    ...toCheckpoint(context.info),
    limitMs: context.info.startToCloseTimeoutMs,
    heartbeatTimeoutMs: context.info.heartbeatTimeoutMs,
    hasEnded: (workflowId, firstRunId) => hasEnded(context, { workflowId, firstRunId }),
  };
}

/**
 * The statuses of a workflow that has ended. Any other status counts as open, including paused and statuses that this
 * code does not know yet.
 */
const CLOSED: ReadonlySet<string> = new Set(['COMPLETED', 'FAILED', 'CANCELLED', 'TERMINATED', 'TIMED_OUT']);

export function isClosed(statusName: string): boolean {
  return CLOSED.has(statusName);
}

/**
 * Whether the workflow has ended, or undefined if Temporal does not answer. A different `firstRunId` also means that it
 * has ended: only one run of a workflow ID is open at a time, and a reset keeps the first run's ID.
 */
async function hasEnded(
  context: Context,
  { workflowId, firstRunId }: { workflowId: string; firstRunId: string | undefined },
): Promise<boolean | undefined> {
  try {
    const { status, raw } = await context.client.workflow.getHandle(workflowId).describe();
    const newest = raw.workflowExecutionInfo?.firstRunId;
    const isAnother = Boolean(newest) && firstRunId !== undefined && newest !== firstRunId;
    return isAnother || isClosed(status.name);
  } catch {
    return undefined;
  }
}

/** The checkpoint in this activity's last heartbeat, whichever worker sent it. */
function toCheckpoint({ heartbeatDetails }: Info): { checkpoint?: unknown } {
  const { checkpoint } = (heartbeatDetails ?? {}) as Partial<StepProgress>;
  return checkpoint === undefined ? {} : { checkpoint };
}

/** Includes the run ID, since activity IDs are reused after a reset. */
function toOperation({ workflowExecution, activityId, attempt }: Info): string {
  const { workflowId, runId } = workflowExecution ?? { workflowId: 'no-workflow', runId: 'no-run' };
  return `${workflowId}/${runId}/${activityId}/${attempt}`;
}

function toCancelCause(context: Context): CancelCause | undefined {
  if (!context.cancellationSignal.aborted) return undefined;
  // `interrupted` stands for a worker shutdown, a pause, a reset or a missed heartbeat. Another attempt then follows,
  // and attaches to the jobs that are still running.
  return context.cancellationDetails?.cancelRequested ? 'requested' : 'interrupted';
}

function toThrown(error: unknown, { step, ctx }: { step: string; ctx: StepContext }): unknown {
  if (error instanceof ApplicationFailure) return error;
  const failure = error instanceof Failure ? error : undefined;
  // After a cancellation, a retryable failure is just a side effect of stopping. A final failure is still reported.
  if (ctx.signal.aborted && (!failure || failure.retryable)) return ctx.signal.reason;
  return failure ? toApplicationFailure(failure, step) : toInternalFailure(error, step);
}

/** `type` is the code; `details[0]` is `FailureDetails`. */
function toApplicationFailure(failure: Failure, step: string): ApplicationFailure {
  return ApplicationFailure.create({
    message: failure.message,
    type: failure.code,
    nonRetryable: failure.isLastTry || (!failure.retryable && failure.retryAfterMs === undefined),
    details: [{ step, ...failure.toDetails() }],
    ...(failure.cause instanceof Error ? { cause: failure.cause } : {}),
    // Waiting is not an error, so BENIGN keeps a warning out of the worker's log.
    ...(failure.retryAfterMs === undefined ? {} : { nextRetryDelay: failure.retryAfterMs, category: 'BENIGN' }),
  });
}

/** Any error that is not a `Failure` is our bug. It is not retried, since endless retries would hide it. */
function toInternalFailure(error: unknown, step: string): ApplicationFailure {
  const cause = error instanceof Error ? error : new Error(String(error));
  return ApplicationFailure.create({
    message: `${step}: ${cause.name}: ${cause.message}`,
    type: 'internal',
    nonRetryable: true,
    details: [{ code: 'internal', step }],
    cause,
  });
}
