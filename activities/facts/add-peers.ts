import type { ClusterFacts, HBaseCluster, PeeredFacts } from '../hbase/cluster.ts';

/** Only what needs the peers asks for them: a user that makes backups should not have to be a global admin (HB123). */
export async function addPeers(cluster: HBaseCluster, facts: ClusterFacts): Promise<PeeredFacts> {
  return { ...facts, peers: await cluster.listPeers() };
}
