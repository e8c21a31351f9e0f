import { Failure } from '../../workflows/contract/failure.ts';
import type { TableName } from '../../workflows/contract/names.ts';
import type { HBaseCluster } from '../hbase/cluster.ts';
import type { SizedTable } from './facts.ts';

/** Plans use it. undefined when there is no such table. */
export async function readSizedTable(cluster: HBaseCluster, table: TableName): Promise<SizedTable | undefined> {
  const found = await cluster.readTable(table);
  return found && { ...found, sizeBytes: await cluster.readTableSize(table) };
}

/**
 * For a table that the plan has just found in a list. A plan without it would end as done, though the table may only have been
 * gone for a moment, as in a truncate.
 *
 * @throws Failure `step.not-converged` if it is not there, so that the next attempt lists the tables again.
 */
export async function readListedTable(cluster: HBaseCluster, table: TableName): Promise<SizedTable> {
  const found = await readSizedTable(cluster, table);
  if (found) return found;
  const message = `${table} was dropped on ${cluster.name} while the plan was made.`;
  throw new Failure('step.not-converged', message, { cluster: cluster.name, table });
}
