import type { Client } from '@temporalio/client';
import { WORKFLOW_TYPES } from '../../workflows/contract/workflow-types.ts';
import { retryRead } from './retry-read.ts';

export interface OpenRun {
  workflowId: string;
  taskQueue: string;
}

const CLOSED = ['Completed', 'Failed', 'Canceled', 'Terminated', 'ContinuedAsNew', 'TimedOut'];

/** The query excludes the closed states, since a paused run is open too, and older servers refuse the word `Paused`. */
const QUERY = [
  `WorkflowType IN ('${Object.values(WORKFLOW_TYPES).join("', '")}')`,
  ...CLOSED.map((state) => `ExecutionStatus != '${state}'`),
].join(' AND ');

/**
 * Lists the open workflows of our types on all task queues, children included. It does not use the SDK's `list`, which
 * fails as a whole if one memo cannot be decoded.
 */
export async function listOpenRuns(client: Client): Promise<OpenRun[]> {
  const { namespace } = client.options;
  // A workflow that has just continued as new may be listed twice.
  const runs = new Map<string, OpenRun>();
  let nextPageToken: Uint8Array = new Uint8Array();
  do {
    const request = { namespace, query: QUERY, nextPageToken };
    const page = await retryRead({ what: 'the list of open runs' }, () =>
      client.connection.workflowService.listWorkflowExecutions(request),
    );
    for (const { execution, taskQueue } of page.executions) {
      const workflowId = execution?.workflowId ?? '';
      runs.set(workflowId, { workflowId, taskQueue: taskQueue ?? '' });
    }
    ({ nextPageToken } = page);
  } while (nextPageToken.length > 0);
  return [...runs.values()];
}
