/**
 * Queues our snapshots in the worker, and sends them to the master one at a time (H91). A master takes only one
 * snapshot at a time. A snapshot that waits in the master locks its table, so that no region of that table can open
 * (HB237). That wait can be long: if a server stops, the running snapshot can hang for five minutes.
 */
import pLimit, { type LimitFunction } from 'p-limit';
import type { HBaseCluster } from '../hbase/cluster.ts';
import type { StepContext } from './context.ts';

const queues = new WeakMap<HBaseCluster, LimitFunction>();

/**
 * Runs `take` once the worker's earlier snapshots on this cluster have finished. That can take long, so `take` must
 * itself read the table state that it depends on.
 */
export function inSnapshotTurn<T>(cluster: HBaseCluster, ctx: StepContext, take: () => Promise<T>): Promise<T> {
  const queue = queues.getOrInsertComputed(cluster, () => pLimit(1));
  if (queue.activeCount > 0) ctx.progress({ phase: `waiting for another snapshot on ${cluster.name}` });
  const { signal } = ctx;
  // A cancellation ends only the wait in the queue. Once `take` has begun, its outcome is awaited.
  const cancelled = Promise.withResolvers<never>();
  const onAbort = (): void => cancelled.reject(signal.reason);
  signal.addEventListener('abort', onAbort);
  const taken = queue(() => {
    signal.removeEventListener('abort', onAbort);
    signal.throwIfAborted();
    return take();
  });
  if (signal.aborted) onAbort();
  return Promise.race([taken, cancelled.promise]);
}
