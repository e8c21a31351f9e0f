import type { PeerRef } from '../../../contract/migration/plan.ts';
import type { Peer } from '../../../contract/migration/run-state.ts';
import type { PeerId, TableName } from '../../../contract/names.ts';
import type { ReplicationBacklog } from '../../../contract/progress.ts';
import { explainLag } from '../monitor/lag-blocker.ts';
import { step } from '../../step-proxies.ts';
import { retryOnResume } from '../retry-on-resume.ts';
import { type Run, getLiveWave } from '../run.ts';
import { waveTables } from '../status/readiness.ts';
import { needsBandwidthChange, setPeerBandwidth } from './peer-bandwidth.ts';

export function getPeerIds({ state }: Run): PeerId[] {
  return state.peers.map(({ id }) => id);
}

/** Returns undefined if no peer has the table, for example while a retry moves it to a new peer. */
export function getPeerOf({ state }: Run, table: TableName): Peer | undefined {
  return state.peers.find(({ tables }) => tables.includes(table));
}

export function getPeerIdOf(run: Run, table: TableName): PeerId {
  return getPeerOf(run, table)?.id ?? run.plan.peerId;
}

/**
 * Returns the peer's configuration for HBase. The marker table is listed without families, which means all families.
 */
export function toPeerRef({ plan, state }: Pick<Run, 'plan' | 'state'>, id: PeerId): PeerRef {
  const shipped = new Set(state.peers.find((peer) => peer.id === id)?.tables);
  // On HBase 1.x a peer with an empty table list ships all tables. So if the list would be empty, fill it with the
  // plan's disabled tables. A disabled table can block a peer's queue, which does no harm here, because the peer ships
  // no other table.
  const isEmpty = shipped.size === 0 && plan.markerTable === undefined;
  const tables = plan.tables
    .filter(({ table, disabled }) => shipped.has(table) || (isEmpty && disabled))
    .map(({ table, families }) => ({ table, families: families.map(({ name }) => name) }));
  if (id === plan.peerId && plan.markerTable !== undefined) tables.push({ table: plan.markerTable, families: [] });
  return { id, clusterKey: plan.target.clusterKey, tables };
}

/** Adds a disabled peer. When this resolves, every region server retains its WALs for that peer. */
export async function addPeer(run: Run, peerId: PeerId, summary: string): Promise<void> {
  await step('addPeer', { run: run.ref, peer: toPeerRef(run, peerId) }, { summary });
  await step(
    'waitForPeerQueues',
    { run: run.ref, peerId },
    { summary: `until every server keeps WALs for peer ${peerId}` },
  );
}

export async function enablePeer(run: Run, peerId: PeerId): Promise<void> {
  if (needsBandwidthChange(run, peerId)) await setPeerBandwidth(run, peerId);
  await step('enablePeer', { run: run.ref, peerId }, { summary: `enable peer ${peerId}` });
  const peer = run.state.peers.find(({ id }) => id === peerId);
  if (peer) peer.state = 'shipping';
}

/** Sets the peer's tables in HBase to those in the run's state. The peer must be disabled. */
export async function setPeerTables(run: Run, id: PeerId, without: readonly TableName[]): Promise<void> {
  // Wait for a running bandwidth change, which would write the old table list back.
  if (run.bandwidth.isChanging) await setPeerBandwidth(run);
  const summary = without.length === 0 ? `tables of peer ${id}` : `peer ${id} without ${without.join(', ')}`;
  await step('setPeerTables', { run: run.ref, peer: toPeerRef(run, id) }, { summary });
}

/** Disables the peer, removes the tables from it, and enables it again. A peer with no table left stays disabled. */
export async function takeTablesFromPeer(run: Run, peer: Peer, tables: readonly TableName[]): Promise<void> {
  const { plan, ref, state } = run;
  const { id } = peer;
  if (peer.state === 'shipping') peer.state = 'halted';
  await step('disablePeer', { run: ref, peerId: id }, { summary: `disable peer ${id}, wait for the batch in flight` });
  peer.tables = peer.tables.filter((table) => !tables.includes(table));
  // A peer without tables must stay disabled, because on HBase 1.x it would ship all tables.
  const shipsMarkerTable = id === plan.peerId && plan.markerTable !== undefined;
  // Keep the last peer even if the wave has only disabled tables left, because the compare steps still need a peer.
  const isLast = state.peers.length === 1 && id === plan.peerId && getLiveWave(run).length === 0;
  if (peer.tables.length === 0 && !shipsMarkerTable && !isLast) {
    state.peers = state.peers.filter((other) => other !== peer);
    state.idlePeers.push(id);
    return;
  }
  await setPeerTables(run, id, tables);
  await enablePeer(run, id);
}

/** The peer's tables that an operator has left out. */
export function listLeftOut({ tracker }: Run, { tables }: Peer): TableName[] {
  const wave = new Set(waveTables(tracker.status).map(({ table }) => table));
  return tables.filter((table) => !wave.has(table));
}

/** A peer needs a change if it ships a table that was left out, or if a failed change has left it disabled. */
export function listPeersToChange(run: Run): Peer[] {
  return run.state.peers.filter((peer) => peer.state === 'halted' || listLeftOut(run, peer).length > 0);
}

/** @returns whether a peer was changed. */
export async function changePeers(run: Run): Promise<boolean> {
  const peers = listPeersToChange(run);
  for (const peer of peers) {
    const what = `tables of peer ${peer.id}`;
    await retryOnResume(run.tracker, { what }, () => takeTablesFromPeer(run, peer, listLeftOut(run, peer)));
  }
  return peers.length > 0;
}

/**
 * Removes the peers without tables, because HBase retains every WAL for a disabled peer (H13). Call this once the watch
 * no longer expects them.
 */
export async function removeIdlePeers(run: Run): Promise<void> {
  const { state } = run;
  for (const idle of state.idlePeers) {
    await removePeer(run, idle, `remove peer ${idle}, which ships no table any more`);
    state.idlePeers = state.idlePeers.filter((id) => id !== idle);
  }
}

export async function removePeer({ ref }: Run, only: PeerId, summary: string): Promise<void> {
  await step('settleNotes', { run: ref, side: 'source', kind: 'peer', outcome: 'undone', only }, { summary });
}

/** Shows the blocker `lag` until the peers have caught up. */
export async function catchUp(run: Run, what: string): Promise<void> {
  run.tracker.block({ code: 'lag', message: `${what} has not caught up yet` });
  explainLag(run);
  const backlog = await waitForCatchUp(run, what);
  run.tracker.unblock('lag');
  run.tracker.update({ backlog });
}

/** Waits until all WALs that are closed by now are shipped, and a probe row has arrived. */
export function waitForCatchUp({ plan, ref, state }: Run, what: string): Promise<ReplicationBacklog> {
  const peerIds = state.peers.filter((peer) => peer.state === 'shipping').map(({ id }) => id);
  const input = { run: ref, peerIds, markerTable: plan.markerTable };
  return step('waitForCatchUp', input, { summary: `until ${what} has caught up` });
}
