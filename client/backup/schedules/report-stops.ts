import { inParallel } from '../../../activities/in-parallel.ts';
import type { ConnectedClient } from '../../temporal/connect.ts';
import type { Output } from '../../terminal/output.ts';
import { reportPickup } from '../../runs/report-pickup.ts';
import { toFollowCommand } from '../../runs/run-family.ts';

interface Stops {
  connected: ConnectedClient;
  output: Output;
  /** Workflow ids of `stopArchive`. */
  started: readonly string[];
}

/**
 * Prints how to follow the `stopArchive` workflows, and whether a worker has picked them up. The command does not wait
 * for them, and WALs are held until they end.
 */
export async function reportStops({ connected, output, started }: Stops): Promise<void> {
  for (const workflowId of started) {
    output.line(`started ${workflowId}, which releases the held WALs; follow it with: ${toFollowCommand(workflowId)}`);
  }
  await inParallel({ items: started, limit: 8 }, (workflowId) => reportPickup({ connected, workflowId, output }));
}
