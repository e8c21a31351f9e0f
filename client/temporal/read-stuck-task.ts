import type { Client } from '@temporalio/client';
import type { temporal } from '@temporalio/proto';
import { toIsoTime } from './raw-values.ts';

/** A workflow task that fails again and again: a worker lives, and cannot carry the run on. */
export interface StuckTask {
  /** At least 2. */
  attempt: number;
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
    execution: { workflowId },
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
