import type { ClusterReport } from '../../workflows/contract/findings.ts';
import type { ConnectedClient } from '../temporal/connect.ts';
import { NoWorkerFailure } from '../temporal/no-worker-failure.ts';
import { requireWorker } from '../temporal/require-worker.ts';
import { warnOfShortRetention } from '../temporal/retention.ts';
import type { Output } from '../terminal/output.ts';
import { type Beside, ClusterClient, toClientOptions } from './cluster-client.ts';
import { hasEndedWithin } from './report-pickup.ts';

export interface Question {
  clusters?: string[];
  root?: string;
}

const POLL_MS = 5_000;

/**
 * Lets a worker check the clusters or a storage root.
 *
 * @throws NoWorkerFailure also if the last worker has only just ended, as during an upgrade. Temporal shows such a
 * worker for a while, and the check would then wait for ever.
 */
export async function checkByWorker(
  connected: ConnectedClient,
  { clusters, root }: Question,
  output: Output,
): Promise<ClusterReport[]> {
  await requireWorker(connected);
  const warning = root === undefined ? await warnOfShortRetention(connected) : undefined;
  if (warning !== undefined) output.note(warning);
  const options = toClientOptions(connected, output);
  let lost: NoWorkerFailure | undefined;
  const endIfWorkerIsLost: Beside = async ({ workflowId, result }) => {
    try {
      while (!(await hasEndedWithin(POLL_MS, result))) await requireWorker(connected);
    } catch (error) {
      if (!(error instanceof NoWorkerFailure)) throw error;
      lost = error;
      await connected.client.workflow.getHandle(workflowId).terminate(error.message);
    }
  };
  const beside: Beside = async (started) => {
    await Promise.all([options.beside?.(started), endIfWorkerIsLost(started)]);
  };
  const client = new ClusterClient({ ...options, beside });
  const checking = root === undefined ? client.checkClusters(clusters) : client.checkRoot(root, clusters);
  return checking.catch((error: unknown) => {
    throw lost ?? error;
  });
}
