import type { Client } from '@temporalio/client';
import { inParallel } from '../../activities/in-parallel.ts';
import { STATUS_QUERY } from '../../workflows/contract/workflow-types.ts';
import { readFailingTask } from './read-stuck-task.ts';
import { askBriefly, queryWorkflow } from './read-workflow.ts';
import { toReportedFailure } from './reported-failure.ts';

const ASKED_AT_ONCE = 8;

/** Those of these running workflows that no worker can continue, so that a cancel would not reach them. */
export async function findStuckRuns(client: Client, workflowIds: readonly string[]): Promise<Set<string>> {
  const stuck = await inParallel({ items: workflowIds, limit: ASKED_AT_ONCE }, (id) => isStuck(client, id));
  return new Set(workflowIds.filter((_id, index) => stuck[index]));
}

/** A run that waits has no task that could fail, so a query has to show whether the workers can replay it. */
async function isStuck(client: Client, workflowId: string): Promise<boolean> {
  try {
    await askBriefly(client, () => queryWorkflow(client, workflowId, STATUS_QUERY));
    return false;
  } catch (error) {
    const { code } = toReportedFailure(error);
    if (code === 'internal') throw error;
    // The server holds a query back until the next attempt of a task that fails.
    if (code === 'temporal.unreachable') return (await readFailingTask(client, workflowId)) !== undefined;
    return code === 'workflow.stuck';
  }
}
