import type { StepProgress } from '../../workflows/contract/progress.ts';

/** A step's view of its host: Temporal in a worker, or a virtual clock in the fault-injection tests. */
export interface StepContext {
  /** Aborted on cancellation and on worker shutdown; its `reason` is the error to throw. */
  readonly signal: AbortSignal;
  /** Counted from 1. */
  readonly attempt: number;
  /** Temporal's namespace. Absent outside of a worker. */
  readonly namespace?: string;
  /** `<workflow>/<run>/<activity>/<attempt>`: identifies this attempt in every request that it sends. */
  readonly operation: string;
  /** The step came from the urgent task queue, because clients' writes are waiting for it. */
  readonly isUrgent?: boolean | undefined;
  /** Why `signal` was aborted. Only `requested` may stop a remote job: the other causes leave it running. */
  cancelCause(): CancelCause | undefined;
  /** Reports progress. The last report is repeated with each heartbeat. */
  progress(report: ProgressReport): void;
  /** Writes one line to the worker's log. Use it for events that an operator would search for. */
  log(line: string): void;
  /** Rejects with the signal's reason when it is aborted. */
  sleep(ms: number): Promise<void>;
  /** Sleeps even if the signal is aborted. Use it to wait for something that cannot be stopped. */
  sleepRegardless(ms: number): Promise<void>;
  nowMs(): number;
  /** How long this attempt may take from its start. Absent outside of Temporal. */
  readonly limitMs?: number;
  /** After how long without a heartbeat the server ends this attempt. Absent outside of Temporal. */
  readonly heartbeatTimeoutMs?: number | undefined;
  /**
   * Rejects if the attempt was cancelled. A step that heartbeats only once a minute may learn of a cancellation a
   * minute late, so it calls this before it changes anything.
   */
  confirmWanted?: (() => Promise<void>) | undefined;
  /** The checkpoint that an earlier attempt of this activity has reported. */
  readonly checkpoint?: unknown;
  /**
   * Whether the workflow has ended, or undefined if that is unknown. With `firstRunId`, the workflow also counts as
   * ended if a different one now uses the same workflow ID. Absent outside of Temporal.
   */
  hasEnded?(workflowId: string, firstRunId?: string): Promise<boolean | undefined>;
}

export type CancelCause = 'requested' | 'interrupted';

/** `StepProgress` without what the runner of steps fills in. */
export type ProgressReport = Omit<StepProgress, 'step' | 'at'>;

/** The same context with another `progress` function. */
export function withProgress(ctx: StepContext, progress: StepContext['progress']): StepContext {
  return {
    signal: ctx.signal,
    attempt: ctx.attempt,
    operation: ctx.operation,
    isUrgent: ctx.isUrgent,
    progress,
    log: (line) => ctx.log(line),
    cancelCause: () => ctx.cancelCause(),
    sleep: (ms) => ctx.sleep(ms),
    sleepRegardless: (ms) => ctx.sleepRegardless(ms),
    nowMs: () => ctx.nowMs(),
    checkpoint: ctx.checkpoint,
    limitMs: ctx.limitMs,
    heartbeatTimeoutMs: ctx.heartbeatTimeoutMs,
    confirmWanted: ctx.confirmWanted,
    hasEnded: ctx.hasEnded,
  };
}

/**
 * Returns a context that is also aborted by the signal `over`. Parts of a step that are still running then stop at
 * their next sleep.
 */
export function withEnd(ctx: StepContext, over: AbortSignal): StepContext {
  return {
    ...withProgress(ctx, (report) => ctx.progress(report)),
    signal: AbortSignal.any([ctx.signal, over]),
    sleep: async (ms) => {
      over.throwIfAborted();
      await ctx.sleep(ms);
      over.throwIfAborted();
    },
  };
}

/** A sleep whose timer does not keep the process alive. */
export function sleepAnyway(ms: number): Promise<void> {
  return new Promise((resolve) => void setTimeout(resolve, ms).unref());
}

/** An ID that is the same for all attempts of an activity, so that a retry can find what an earlier attempt began. */
export function toActivityId({ operation }: StepContext): string {
  return operation.replace(/\/\d+$/, '');
}
