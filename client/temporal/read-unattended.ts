import type { Client } from '@temporalio/client';
import type { Failure } from '../../workflows/contract/failure.ts';
import { readLastPoll } from './read-last-poll.ts';
import { describeRun, type PendingStep } from './read-pending.ts';
import { readStuckTask, type StuckTask } from './read-stuck-task.ts';
import { toReportedFailure } from './reported-failure.ts';
import { StuckFailure } from './stuck-failure.ts';
import { readUpgradeStep, type UpgradeStep } from './upgrade-step.ts';
import { isOpen } from './workflow-states.ts';

/** What Temporal knows about a run for which no worker answers. */
export interface UnattendedRun {
  workflowId: string;
  /** Temporal's execution status, e.g. `RUNNING`. */
  workflow: string;
  taskQueue: string;
  /** ISO time of the last poll of that queue; absent when there was none for minutes. */
  polledAt?: string;
  /** ISO time of the last sign of life from a worker in any step of the run. */
  seenAt?: string;
  /** Why a live worker cannot continue the run. It has a `fix` if the worker cannot replay the history. */
  stuck?: StuckTask & Partial<UpgradeStep>;
  pending: PendingStep[];
  nowMs: number;
}

export interface Unanswered {
  workflowId: string;
  nowMs: number;
  /** The error of the status query. */
  error: unknown;
}

/**
 * Reads a run without a worker, after its status query has failed with `error`.
 *
 * @throws `error`, unless it means that no worker answers, or that no worker can replay the run.
 */
export async function readUnattended(
  client: Client,
  { workflowId, nowMs, error }: Unanswered,
): Promise<{ view: UnattendedRun; memo: Record<string, unknown> | undefined }> {
  const { code, message } = toReportedFailure(error);
  if (code !== 'temporal.unreachable' && code !== 'workflow.stuck') throw error;
  const { described, pending } = await describeRun(client, workflowId);
  const { status, taskQueue, memo, raw } = described;
  const polledAt = await readLastPoll(client, taskQueue);
  const ofQuery = code === 'workflow.stuck' ? { message } : undefined;
  const task = isOpen(status.name) ? ((await readStuckTask(client, { workflowId, raw })) ?? ofQuery) : undefined;
  const stuck = task?.message.includes(NONDETERMINISM)
    ? { ...task, ...(await readUpgradeStep(client, workflowId)) }
    : task;
  const seenAt = pending
    .flatMap(({ lastSeenAt }) => lastSeenAt ?? [])
    .toSorted()
    .at(-1);
  const view = {
    workflowId,
    workflow: status.name,
    taskQueue,
    polledAt,
    seenAt,
    stuck,
    pending,
    nowMs,
  };
  return { view, memo };
}

/** Returns the failure `workflow.stuck` if the run is stuck. */
export function toStuckFailure({ workflowId, stuck }: UnattendedRun): Failure | undefined {
  return stuck && new StuckFailure(`no worker can continue ${workflowId}: ${stuck.message}`, stuck.fix);
}

/**
 * Throws if the run's history does not match the workers' code, so that the command stops following it. Such a run
 * needs a person, whereas a task that fails on one faulty worker can recover.
 */
export function requireReplayable(view: UnattendedRun): void {
  const failure = toStuckFailure(view);
  if (failure !== undefined && view.stuck?.fix !== undefined) throw failure;
}

/** The code in the message of Temporal's nondeterminism error. */
const NONDETERMINISM = 'TMPRL1100';
