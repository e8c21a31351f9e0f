import type { Client } from '@temporalio/client';
import { describeRun, type PendingStep } from './read-pending.ts';

/** A worker that lives answers at once; without one the server would wait for half a minute. */
const ANSWER_MS = 10_000;

/** What a run says of itself when it is asked, which of its steps run now, and Temporal's own word for its state. */
export async function readStatus<Status>(
  client: Client,
  { workflowId, ask }: { workflowId: string; ask: () => Promise<Status> },
): Promise<{ status: Status; pending: PendingStep[]; workflow: string }> {
  // Both end before an error is thrown: a call left behind would retry on a closed connection.
  const [status, run] = await Promise.allSettled([
    client.withDeadline(Date.now() + ANSWER_MS, ask),
    describeRun(client, workflowId),
  ]);
  if (status.status === 'rejected') throw status.reason;
  if (run.status === 'rejected') throw run.reason;
  return { status: status.value, ...run.value };
}
