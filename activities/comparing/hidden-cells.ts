/** HBase leaves out of a scan what its user may not see, and reports no error. Two such scans prove nothing (H110). */
import type { ComparedTable } from '../../workflows/contract/comparing/compare-tables.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import type { ClusterName, FamilyName, TableName } from '../../workflows/contract/names.ts';
import { formatSome } from '../../workflows/contract/quantities.ts';
import type { HBaseCluster } from '../hbase/cluster.ts';
import type { Comparison } from './comparison.ts';

export function describeHiddenLabels(cluster: ClusterName): string {
  return `The user of the gateway of ${cluster} does not see all cells that have a visibility label.`;
}

/**
 * It makes one request to each cluster. All comparisons must be between the same two.
 *
 * @throws Failure `hbase.denied` if the user of a gateway does not see every cell that is compared.
 */
export async function requireAllCellsVisible(comparisons: readonly Comparison[]): Promise<void> {
  const [first] = comparisons;
  if (first === undefined) return;
  const onSource = comparisons.map(({ table }) => ({ table: table.table, families: listCompared(table) }));
  const onTarget = comparisons.map(({ table, targetTable }) => ({
    table: targetTable,
    families: listCompared(table).map((name) => table.scope?.target?.names[name] ?? name),
  }));
  await requireOnCluster(first.source, onSource);
  await requireOnCluster(first.target, onTarget);
}

function listCompared({ families, leftOut = [] }: ComparedTable): FamilyName[] {
  return families.map(({ name }) => name).filter((name) => !leftOut.includes(name));
}

async function requireOnCluster(
  cluster: HBaseCluster,
  tables: { table: TableName; families: FamilyName[] }[],
): Promise<void> {
  const { labeled, families } = await cluster.findHiddenCells(tables);
  const { name } = cluster;
  if (!labeled && families.length === 0) return;
  const message = labeled
    ? `${describeHiddenLabels(name)} A compare needs a superuser, or the label "system".`
    : `Insufficient permissions: the user of the gateway of ${name} may not read all of ${formatSome(families)}. A compare needs the right R.`;
  throw new Failure('hbase.denied', message, { cluster: name });
}
