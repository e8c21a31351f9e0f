import type { BackupRequest } from '../../../workflows/contract/backup/requests/back-up-tables.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { readMove } from '../../facts/moved-table.ts';
import type { TableDescription } from '../../hbase/table-verbs.ts';
import { inParallel } from '../../in-parallel.ts';
import type { StepWorld } from '../../step/define-step.ts';
import { openCatalogue } from '../roots/open-catalogue.ts';
import type { AskedOperation } from './plan-asked.ts';

/**
 * Whether a cutover or a failover has moved this set's tables to the cluster, which may then share the root (H69). The root knows
 * that if the set has run since. Otherwise the former cluster is asked.
 */
export async function hasMovedHere(
  { request: { set }, cluster, root }: AskedOperation<BackupRequest>,
  { deps, ctx }: StepWorld,
): Promise<boolean> {
  const place = { cluster: cluster.name, rootUri: root.uri };
  const { backups } = await (await openCatalogue(deps, place)).readOutlines();
  const record = backups.findLast((one) => one.record.set === set)?.record;
  if (record === undefined) return false;
  const isHere = (table: Pick<TableDescription, 'table' | 'attributes'> | undefined): boolean =>
    table !== undefined && readMove(table)?.to === cluster.name;
  if (record.tables.some(isHere)) return true;
  if (!deps.inventory.clusters.has(record.cluster.name)) return false;
  try {
    const former = await deps.cluster(record.cluster.name);
    const tables = await inParallel({ items: record.tables, limit: 8 }, ({ table }) => former.readTable(table));
    return tables.some(isHere);
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    // The refusal that follows names the other way, `allowOtherCluster`.
    ctx.log(`${record.cluster.name} cannot say whether the tables of ${set} have moved: ${error.message}`);
    return false;
  }
}
