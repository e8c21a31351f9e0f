import type { Client } from '@temporalio/client';
import type { temporal } from '@temporalio/proto';
import { toIsoTime } from './raw-values.ts';
import { describeWorkflow } from './read-workflow.ts';

/** Why a worker that lives cannot continue a run: its workflow task fails again and again, or its replay for a query. */
export interface StuckTask {
  /** Of the workflow task, at least 2. Absent if only a query has failed: a run that waits has no task. */
  attempt?: number;
  message: string;
  /** ISO time of the failure that the history has; later ones are not in it. */
  at?: string;
}

/** Whatever came meanwhile, e.g. signals, is behind the failure. */
const LOOKED_AT = 100;

/** undefined: it waits for its first try, or for another one after a worker that was lost. */
export async function readStuckTask(
  client: Client,
  { workflowId, raw }: { workflowId: string; raw: temporal.api.workflowservice.v1.IDescribeWorkflowExecutionResponse },
): Promise<StuckTask | undefined> {
  const attempt = raw.pendingWorkflowTask?.attempt ?? 0;
  if (attempt < 2) return undefined;
  const { history } = await client.connection.workflowService.getWorkflowExecutionHistoryReverse({
    namespace: client.options.namespace,
    // The newest run may be another one by now.
    execution: { workflowId, runId: raw.workflowExecutionInfo?.execution?.runId },
    maximumPageSize: LOOKED_AT,
  });
  const last = (history?.events ?? []).find(
    (event) => event.workflowTaskFailedEventAttributes ?? event.workflowTaskCompletedEventAttributes,
  );
  const failed = last?.workflowTaskFailedEventAttributes;
  if (failed == null) return undefined;
  const at = toIsoTime(last?.eventTime);
  return { attempt, message: failed.failure?.message ?? 'no reason is given', at };
}

/** The same, for a caller that has no description of the run yet. */
export async function readFailingTask(client: Client, workflowId: string): Promise<StuckTask | undefined> {
  const { raw } = await describeWorkflow(client, workflowId);
  return readStuckTask(client, { workflowId, raw });
}
