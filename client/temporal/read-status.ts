import { type Client, type WorkflowExecutionDescription, WorkflowFailedError } from '@temporalio/client';
import { STATUS_QUERY } from '../../workflows/contract/workflow-types.ts';
import { findSilentQueues } from './read-last-poll.ts';
import { describeRun, type PendingStep } from './read-pending.ts';
import { getDetails, readResult, withCheckedCommands } from './read-result.ts';
import { askBriefly, describeWorkflow, queryWorkflow } from './read-workflow.ts';
import { type EndedRun, rebuildStatus } from './rebuild-status.ts';
import { toReportedFailure } from './reported-failure.ts';
import { isCutOff, isOpen, toPlainPhase } from './workflow-states.ts';

export interface StatusReading<Status> {
  status: Status;
  pending: PendingStep[];
  /** Temporal's execution status, e.g. `RUNNING`. */
  workflow: string;
}

/** Reads a run for a command. Only an open run needs a worker, and the command waits briefly for it. */
export async function readStatus<Status>(client: Client, workflowId: string): Promise<StatusReading<Status>> {
  const { described, pending } = await describeRun(client, workflowId);
  const workflow = described.status.name;
  const status = isOpen(workflow)
    ? await askBriefly(client, () => askStatus(client, workflowId))
    : await readEndedStatus(client, described);
  return { status: status as Status, pending, workflow };
}

/** Like `readStatus`, for a program, which sets its own deadline. */
export async function readStatusAlone<Status>(client: Client, workflowId: string): Promise<Status> {
  const described = await describeWorkflow(client, workflowId);
  return (await (isOpen(described.status.name)
    ? askStatus(client, workflowId)
    : readEndedStatus(client, described))) as Status;
}

async function askStatus(client: Client, workflowId: string): Promise<unknown> {
  return withCheckedCommands(await queryWorkflow(client, workflowId, STATUS_QUERY));
}

/**
 * A migration's result is its last status, and a failure has it in its details. Temporal stores none for a completed
 * operation or compare, after a termination, or after a cancel on an older SDK. A worker can then tell more than the
 * history does, but its answer counts only if it agrees with how the run has ended.
 */
async function readEndedStatus(client: Client, described: WorkflowExecutionDescription): Promise<unknown> {
  const ended = await readEnd(client, described);
  const stored = [ended.result, ...getDetails(ended.error)].find(isStatus);
  if (stored !== undefined) return stored;
  const answer = await askEndedRun(client, described, STATUS_QUERY);
  const workflow = described.status.name;
  const agrees = isStatus(answer) && (isCutOff(workflow) || answer.phase === toPlainPhase(workflow));
  const status = agrees ? answer : await rebuildStatus(client, ended);
  // Only a worker knows the status of a child, or of a workflow that a user has registered under another name.
  return status === undefined ? askStatus(client, described.workflowId) : withCheckedCommands(status);
}

async function readEnd(client: Client, described: WorkflowExecutionDescription): Promise<EndedRun> {
  // Without `followRuns: false`, this would wait for the retry that a user's own start may have asked for.
  const handle = client.workflow.getHandle(described.workflowId, described.runId, { followRuns: false });
  try {
    return { described, result: await readResult(handle) };
  } catch (error) {
    if (!(error instanceof WorkflowFailedError)) throw error;
    return { described, error };
  }
}

/** Queries a run that has ended. Returns undefined if no worker is there, or if it cannot replay the run or answer. */
export async function askEndedRun(
  client: Client,
  { workflowId, taskQueue }: Pick<WorkflowExecutionDescription, 'workflowId' | 'taskQueue'>,
  query: string,
): Promise<unknown> {
  if ((await findSilentQueues(client, { taskQueues: [taskQueue], nowMs: Date.now() })).size > 0) return undefined;
  try {
    return await askBriefly(client, () => queryWorkflow(client, workflowId, query));
  } catch (error) {
    if (UNANSWERED.has(toReportedFailure(error).code)) return undefined;
    throw error;
  }
}

const UNANSWERED: ReadonlySet<string> = new Set(['temporal.unreachable', 'workflow.stuck', 'workflow.not-found']);

function isStatus(value: unknown): value is { phase: string } {
  return typeof value === 'object' && value !== null && 'phase' in value && 'tables' in value;
}
