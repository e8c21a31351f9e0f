import type { SnapshotName, TableName } from '../../workflows/contract/names.ts';
import type { HBaseCluster } from '../hbase/cluster.ts';
import type { RunSide } from '../step/define-step.ts';
import { findUnquiet } from './quiet-table.ts';

interface ScratchTable {
  namespace: string;
  table: TableName;
  snapshot: SnapshotName;
  keepTtl?: boolean | undefined;
}

/** Clones a snapshot into the run's own namespace, and alters the clone at once to be quiet (H46, H50). */
export async function ensureScratchTable(
  { cluster, record }: RunSide,
  { namespace, table, snapshot, keepTtl }: ScratchTable,
): Promise<void> {
  await record.note('scratch', namespace, { namespace });
  await ensureScratchNamespace(cluster, namespace);
  if (!(await cluster.readTable(table))) await cluster.cloneSnapshot(snapshot, table);
  const found = await cluster.readTable(table);
  const change = found && findUnquiet(found, keepTtl);
  if (change) await cluster.alterTable(table, change);
}

/**
 * The steps for several tables may create the namespace at the same time, so a failure is ignored if the namespace
 * exists afterwards.
 */
async function ensureScratchNamespace(cluster: HBaseCluster, namespace: string): Promise<void> {
  if ((await cluster.listNamespaces()).includes(namespace)) return;
  try {
    await cluster.createNamespace(namespace);
  } catch (error) {
    if (!(await cluster.listNamespaces()).includes(namespace)) throw error;
  }
}
