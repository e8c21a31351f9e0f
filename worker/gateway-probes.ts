import { type ProbedGateway, probeGateway } from '../activities/facts/probe-gateway.ts';
import type { ClusterConfig } from '../activities/inventory/inventory.ts';
import { createConnectionPool } from '../activities/ssh/connection-pool.ts';

/** What `init` needs of the access to hosts. Every other command asks a worker instead. */
export { readHostKey } from '../activities/ssh/read-host-key.ts';

export async function connectAndProbe(cluster: ClusterConfig): Promise<ProbedGateway> {
  const pool = createConnectionPool();
  try {
    return await probeGateway(pool, cluster);
  } finally {
    await pool.close();
  }
}
