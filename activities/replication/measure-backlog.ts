import type { ReplicationBacklog } from '../../workflows/contract/progress.ts';
import type { PeerId } from '../../workflows/contract/names.ts';
import type { HBaseCluster, PeerQueues } from '../hbase/cluster.ts';
import type { QueuedWal } from '../hbase/replication-verbs.ts';

/** Measures the WALs that the peers keep, each counted once. For display only: the open WAL always counts (HB10). */
export function measureBacklog(
  peers: PeerQueues[],
  nowMs: number,
  measured?: readonly QueuedWal[],
): ReplicationBacklog {
  const wals = new Map(
    peers.flatMap(({ queues }) => queues.flatMap((queue) => queue.wals)).map((wal) => [wal.name, wal.startedMs]),
  );
  const oldest = Math.min(...wals.values());
  return {
    wals: wals.size,
    // The peers of one run keep the same WALs, so the largest figure is closest to the size on disk.
    bytes: Math.max(0, ...peers.map(({ bytes }) => bytes)),
    ...(measured && {
      bytes: measured.reduce((sum, { bytes }) => sum + bytes, 0),
      unshippedBytes: sumUnshipped(measured),
    }),
    oldestMs: Number.isFinite(oldest) ? Math.max(0, nowMs - oldest) : 0,
    asOf: new Date(nowMs).toISOString(),
  };
}

/** Lists each queued WAL once, with the position of the slowest of these peers. */
export async function measureQueuedWals(source: HBaseCluster, peerIds: readonly PeerId[]): Promise<QueuedWal[]> {
  return toSlowest((await Promise.all(peerIds.map((id) => source.measureQueuedWals(id)))).flat());
}

export function toSlowest(wals: readonly QueuedWal[]): QueuedWal[] {
  return [...new Map(wals.toSorted((a, b) => b.shippedBytes - a.shippedBytes).map((wal) => [wal.name, wal])).values()];
}

/** How many bytes were shipped between two measurements. */
export function sumShipped(before: readonly QueuedWal[], now: readonly QueuedWal[]): number {
  const names = new Set(now.map(({ name }) => name));
  const positions = new Map(before.map(({ name, shippedBytes }) => [name, shippedBytes]));
  const advanced = now.reduce((sum, wal) => sum + Math.max(0, wal.shippedBytes - (positions.get(wal.name) ?? 0)), 0);
  return advanced + sumUnshipped(before.filter(({ name }) => !names.has(name)));
}

function sumUnshipped(wals: readonly QueuedWal[]): number {
  return wals.reduce((sum, { bytes, shippedBytes }) => sum + bytes - shippedBytes, 0);
}
