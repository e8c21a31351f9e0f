import type { Client } from '@temporalio/client';
import { Failure } from '../../workflows/contract/failure.ts';
import { readLastPoll } from './read-last-poll.ts';
import { describeRun, type PendingStep } from './read-pending.ts';
import { readStuckTask, type StuckTask } from './read-stuck-task.ts';
import { toReportedFailure } from './reported-failure.ts';
import { isOpen } from './workflow-states.ts';

/** A run for which no worker answers: what Temporal itself knows. */
export interface UnattendedRun {
  workflowId: string;
  /** Temporal's own word for it, e.g. `RUNNING`. */
  workflow: string;
  taskQueue: string;
  /** ISO time of the last poll of that queue; absent when there was none for minutes. */
  polledAt?: string;
  /** ISO time when a step of the run last showed that a worker lived. */
  seenAt?: string;
  /** Why a worker that lives cannot carry it on. */
  stuck?: StuckTask;
  pending: PendingStep[];
  nowMs: number;
}

export interface Unanswered {
  workflowId: string;
  nowMs: number;
  /** What the query of its status has thrown. */
  error: unknown;
}

/**
 * Reads it without asking any worker.
 *
 * @throws `error`, unless it says that no worker answers or can replay the run.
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
  const stuck = isOpen(status.name) ? ((await readStuckTask(client, { workflowId, raw })) ?? ofQuery) : undefined;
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

/** `workflow.stuck` for a run that has `stuck`. */
export function toStuckFailure({ workflowId, stuck }: UnattendedRun): Failure | undefined {
  return stuck && new Failure('workflow.stuck', `no worker can continue ${workflowId}: ${stuck.message}`);
}

/**
 * Ends the watching of a run whose history does not fit the code of the workers. That never heals without a person,
 * unlike a task that fails on one faulty worker.
 */
export function requireReplayable(view: UnattendedRun): void {
  const failure = toStuckFailure(view);
  if (failure?.message.includes(NONDETERMINISM) === true) throw failure;
}

/** Temporal's code in the message of that error. */
const NONDETERMINISM = 'TMPRL1100';
