import type { TableName } from '../../workflows/contract/names.ts';
import type { HBaseCluster, TableDescription } from '../hbase/cluster.ts';
import { inParallel } from '../in-parallel.ts';

const READERS = 8;

/** Asks only the master, so no region counts it as a read. A table that does not exist is left out. */
export async function describeTables(cluster: HBaseCluster, tables: readonly TableName[]): Promise<TableDescription[]> {
  const found = await inParallel({ items: tables, limit: READERS }, (table) => cluster.readTable(table));
  return found.filter((one) => one !== undefined);
}
