import type { ClusterName } from '../../workflows/contract/names.ts';
import type { Inventory } from '../inventory/inventory.ts';

/** These options only say where and how a job runs. */
const SCHEDULING_OPTION = /^-D(mapreduce|mapred|yarn)\./;

/**
 * Whether the cluster's `mapReduce` options may change how files are written, as `-Ddfs.replication` does. Only jobs get
 * them, so the agent must not copy then.
 */
export function hasFileOptions({ clusters }: Inventory, cluster: ClusterName): boolean {
  return (clusters.get(cluster)?.mapReduce.options ?? []).some((option) => !SCHEDULING_OPTION.test(option));
}
