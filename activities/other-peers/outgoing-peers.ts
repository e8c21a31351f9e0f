/**
 * A peer of the source that feeds a standby or a consumer gets no write after the cutover. Its twin on the target has to
 * exist before, since a new peer begins with the WALs that are being written (H10).
 */
import { NOT_TRIED } from '../../workflows/contract/findings.ts';
import { formatShellCommands } from '../../workflows/contract/shell-advice.ts';
import { isSameCluster } from '../facts/endpoints.ts';
import type { PeerInfo, TableFamilies } from '../hbase/cluster.ts';
import { formatAddPeer, formatAppendTables, formatEnablePeer, toFreePeerId, UNREAD_VALUE } from './peer-commands.ts';
import {
  type Gap,
  listForeignPeers,
  listShipped,
  listUnshipped,
  nameTables,
  type PeerMove,
  withoutCompleteLists,
  withTargetNames,
} from './peer-move.ts';

/** A foreign peer of the source that shipped tables of the wave before the run. */
export interface Feed {
  peer: PeerInfo;
  tables: TableFamilies[];
}

export function listFeeds({ source, target, tables }: PeerMove): Feed[] {
  return listForeignPeers(source)
    .filter((peer) => hasCustomEndpoint(peer) || !isSameCluster(peer.clusterKey, target.clusterKey))
    .map((peer) => ({ peer, tables: listShipped(peer, tables) }))
    .filter((feed) => feed.tables.length > 0);
}

/** The peers of the target with the receiver of this one. Two feeds of one endpoint class differ only by their IDs. */
export function listTwins(peer: PeerInfo, { source, target }: PeerMove): PeerInfo[] {
  const siblings = source.peers.filter((other) => other !== peer && hasSameReceiver(other, peer));
  const isOfSibling = ({ id }: PeerInfo): boolean => hasCustomEndpoint(peer) && siblings.some((one) => one.id === id);
  return listForeignPeers(target).filter((twin) => hasSameReceiver(twin, peer) && !isOfSibling(twin));
}

/** @returns undefined if twins ship all that the feed does. A twin may be disabled only if the feed is. */
export function findMissingTwin({ peer, tables }: Feed, move: PeerMove): Gap | undefined {
  const { source, target } = move;
  const twins = listTwins(peer, move);
  const working = twins.filter(({ enabled }) => enabled || !peer.enabled);
  const missing = listUnshipped(withTargetNames(tables, move), working);
  if (missing.length === 0) return undefined;
  const { commands, needsValues } = planTwin(peer, missing, move);
  const renamed = move.tables.filter(({ as }) => missing.some(({ table }) => table === as));
  const advice = [
    `Before the approval, run in the HBase shell ${formatShellCommands(commands.map((command) => ({ cluster: target.name, command })))}.`,
    needsValues && `Take each ${UNREAD_VALUE} from what list_peer_configs shows on ${source.name}.`,
    renamed.length > 0 &&
      `The receiver must know the new name of ${nameTables(renamed)}, or the peer stops. ${NOT_TRIED}`,
    (peer.replicateAll || peer.namespaces.length > 0) &&
      `Unlike peer ${peer.id}, the twin ships only the tables that it names, so add each new table to the twin.`,
    adviseKeeping(peer, move),
  ];
  return {
    code: `peer.no-twin:${peer.id}`,
    message:
      `Peer ${peer.id} of ${source.name} ships ${nameTables(tables)} to ${nameReceiver(peer)}. ` +
      `No ${twins.length > working.length ? 'enabled ' : ''}peer of ${target.name} does that for ${nameTables(missing)}, so that receiver gets no write after the cutover.`,
    fix: advice.filter(Boolean).join(' '),
  };
}

/** Its queue may still have writes from before the cutover, and it is the twin that a rollback needs. */
export function adviseKeeping({ id }: PeerInfo, { source }: PeerMove): string {
  return `Keep peer ${id} on ${source.name} until its queue is empty and no rollback is possible.`;
}

export function nameReceiver(peer: PeerInfo): string {
  return hasCustomEndpoint(peer) ? `the endpoint ${peer.endpoint}` : peer.clusterKey;
}

/** A twin of an earlier wave gets the further tables, so that the target reads its WALs only once for each receiver. */
function planTwin(
  peer: PeerInfo,
  missing: TableFamilies[],
  move: PeerMove,
): { commands: string[]; needsValues: boolean } {
  const twins = listTwins(peer, move);
  const disabled = twins.filter((twin) => missing.some((one) => isPartlyShipped(one, twin)));
  const tables = withoutCompleteLists(listUnshipped(missing, disabled), move);
  // Another peer of the same endpoint class may feed another consumer.
  const earlier = twins.find(
    (twin) =>
      !twin.replicateAll &&
      (twin.enabled === peer.enabled || twin.id === peer.id) &&
      (!hasCustomEndpoint(peer) || twin.id === peer.id),
  );
  const used = new Set([...disabled, ...(earlier && tables.length > 0 ? [earlier] : [])]);
  const enabling = [...used].filter(({ enabled }) => peer.enabled && !enabled).map(({ id }) => formatEnablePeer(id));
  if (tables.length === 0) return { commands: enabling, needsValues: false };
  if (earlier) return { commands: [formatAppendTables(earlier.id, tables), ...enabling], needsValues: false };
  // The shell gives a custom endpoint the key of its own cluster, if the command has none.
  const clusterKey = isSameCluster(peer.clusterKey, move.source.clusterKey) ? '' : peer.clusterKey;
  const adding = formatAddPeer({ ...peer, id: toFreePeerId(peer.id, move.target.peers), clusterKey, tables });
  return { commands: [...adding, ...enabling], needsValues: (peer.configKeys ?? peer.dataKeys) !== undefined };
}

function isPartlyShipped(wanted: TableFamilies, peer: PeerInfo): boolean {
  return listUnshipped([wanted], [peer])[0]?.families.length !== wanted.families.length;
}

function hasSameReceiver(one: PeerInfo, other: PeerInfo): boolean {
  return hasCustomEndpoint(one) || hasCustomEndpoint(other)
    ? one.endpoint === other.endpoint
    : isSameCluster(one.clusterKey, other.clusterKey);
}

function hasCustomEndpoint({ endpoint }: PeerInfo): boolean {
  return endpoint !== undefined && !endpoint.endsWith('.HBaseInterClusterReplicationEndpoint');
}
