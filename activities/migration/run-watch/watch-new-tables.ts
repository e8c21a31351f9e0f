import type { KnownTables, WatchEvent } from '../../../workflows/contract/migration/run-watch.ts';
import type { ClusterName, TableName } from '../../../workflows/contract/names.ts';
import { withoutStatistics } from '../../facts/phoenix.ts';
import { resolveTables } from '../../facts/resolve-tables.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import { doesPeerMatch } from '../../hbase/peer-match.ts';
import { listPeersTo } from '../../other-peers/receivers.ts';

/** Each new table is a separate blocker. Further tables are reported once an operator has decided about these. */
const MAX_EVENTS = 50;

/**
 * Reports new tables that match the request but are not replicated, so that no one first learns of them in an
 * emergency. A table counts as replicated if any peer ships it to the target, whoever has added that peer.
 */
export async function watchNewTables(source: HBaseCluster, wanted: KnownTables): Promise<WatchEvent[]> {
  const tables = await listUnshipped(source, wanted);
  return tables.slice(0, MAX_EVENTS).map((table) => toEvent(source.name, table));
}

export async function listUnshipped(
  source: HBaseCluster,
  { patterns, known, clusterKey }: KnownTables,
): Promise<TableName[]> {
  const existing = await source.listTables();
  const { tables } = resolveTables(withoutStatistics(patterns), { existing, cluster: source.name });
  const later = tables.filter((table) => !known.includes(table));
  const peers = later.length === 0 ? [] : await source.listPeers();
  const toTarget = await listPeersTo(
    source,
    peers.filter((peer) => later.some((table) => doesPeerMatch(peer, table))),
    clusterKey,
  );
  return later.filter((table) => !toTarget.some((peer) => doesPeerMatch(peer, table)));
}

function toEvent(cluster: ClusterName, table: TableName): WatchEvent {
  const message = `${cluster}: the new table ${table} matches the request, and is not replicated.`;
  return { key: `not-replicated:${cluster}:${table}`, kind: 'not-replicated', table, message };
}
