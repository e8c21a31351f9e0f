import { drawOperation } from '../render/operation-status.ts';
import type { WatchedRun } from './follow-run.ts';
import { followStatus } from './follow-status.ts';
import { OperationClient } from './operation-client.ts';
import { toFollowCommand } from './run-family.ts';

/** Follows an operation to its end, even while no worker is running, and returns its report. */
export async function watchOperation(watch: WatchedRun): Promise<unknown> {
  const { connected, workflowId } = watch;
  const client = new OperationClient({ client: connected.client });
  await followStatus(watch, {
    draw: drawOperation,
    comeBack: toFollowCommand(workflowId),
  });
  return client.waitForOperation(workflowId);
}
