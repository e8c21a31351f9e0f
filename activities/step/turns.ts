import pLimit, { type LimitFunction } from 'p-limit';
import type { HBaseCluster } from '../hbase/cluster.ts';
import type { StepContext } from './context.ts';

/**
 * Runs `work` once the worker's earlier work of this kind on this cluster has finished. That can take long, so `work`
 * must itself read the state that it depends on.
 */
export type InTurn = <T>(cluster: HBaseCluster, ctx: StepContext, work: () => Promise<T>) => Promise<T>;

/** @param other what a step shows that it waits for. */
export function createTurns(other: string): InTurn {
  const queues = new WeakMap<HBaseCluster, LimitFunction>();
  return (cluster, ctx, work) => {
    const queue = queues.getOrInsertComputed(cluster, () => pLimit(1));
    if (queue.activeCount > 0) ctx.progress({ phase: `waiting for ${other} on ${cluster.name}` });
    const { signal } = ctx;
    // A cancellation ends only the wait in the queue. Once `work` has begun, its outcome is awaited.
    const cancelled = Promise.withResolvers<never>();
    const onAbort = (): void => cancelled.reject(signal.reason);
    signal.addEventListener('abort', onAbort);
    const done = queue(() => {
      signal.removeEventListener('abort', onAbort);
      signal.throwIfAborted();
      return work();
    });
    if (signal.aborted) onAbort();
    return Promise.race([done, cancelled.promise]);
  };
}
