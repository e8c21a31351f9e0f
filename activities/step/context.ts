import type { StepProgress } from '../../workflows/contract/progress.ts';

/** What a step sees of its host: Temporal in a worker, a virtual clock in the schedules of faults. */
export interface StepContext {
  /** Aborted on cancellation and on worker shutdown; its `reason` is the error to throw. */
  readonly signal: AbortSignal;
  /** Counted from 1. */
  readonly attempt: number;
  /** `<workflow>/<run>/<activity>/<attempt>`: names this attempt wherever it asks for something. */
  readonly operation: string;
  /** Writers wait for this step: it came by the urgent task queue. */
  readonly isUrgent?: boolean | undefined;
  /** Why `signal` was aborted. Only `requested` may stop a remote job: the other causes leave it running. */
  cancelCause(): CancelCause | undefined;
  /** How far the work is. The frame of the step repeats it with each heartbeat. */
  progress(report: ProgressReport): void;
  /** One line in the worker's log, for what an operator searches it for. */
  log(line: string): void;
  /** Rejects with the signal's reason when it is aborted. */
  sleep(ms: number): Promise<void>;
  /** Sleeps on when the signal is aborted: for what lasts until the end of something that cannot be stopped. */
  sleepRegardless(ms: number): Promise<void>;
  nowMs(): number;
  /** How long this attempt may take from its start. Absent outside of Temporal. */
  readonly limitMs?: number;
  /** After how long without a heartbeat the server ends this attempt. Absent outside of Temporal. */
  readonly heartbeatTimeoutMs?: number | undefined;
  /**
   * Rejects if the attempt was cancelled. A step that sends a heartbeat only once a minute hears of a cancel that late, so it
   * calls this before it changes anything.
   */
  confirmWanted?: (() => Promise<void>) | undefined;
  /** What an attempt before this one, of the same activity, reported as such. */
  readonly checkpoint?: unknown;
  /**
   * Has this workflow ended? undefined: no one knows of it. With `firstRunId` it has also ended if another one has its ID
   * now. Absent outside of Temporal.
   */
  hasEnded?(workflowId: string, firstRunId?: string): Promise<boolean | undefined>;
}

export type CancelCause = 'requested' | 'interrupted';

/** `StepProgress` without what the runner of steps fills in. */
export type ProgressReport = Omit<StepProgress, 'step' | 'at'>;

/** The same context with other progress. */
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

/** The same context, but `over` aborts it too: parts of a step that still run then stop at their next sleep. */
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

/** Never keeps a process alive. */
export function sleepAnyway(ms: number): Promise<void> {
  return new Promise((resolve) => void setTimeout(resolve, ms).unref());
}

/** Names an activity, whichever of its attempts asks: what one attempt has begun, the next one finds by it. */
export function toActivityId({ operation }: StepContext): string {
  return operation.replace(/\/\d+$/, '');
}
