import type { TableName } from '../../../workflows/contract/names.ts';
import type { CopiedLoads } from '../../../workflows/contract/migration/draining.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { BulkLoads, HBaseCluster } from '../../hbase/cluster.ts';

/** Up to here `watchClusters` has looked; further back there is too much to read inside a fence. */
export const BULK_LOAD_LOOKBACK_MS = 120_000;

/** READONLY stops no bulk load, so the last look is the last thing before the mark (H12). */
export async function requireNoBulkLoads(
  source: HBaseCluster,
  { tables, sinceMs, loadedUntilMs }: { tables: TableName[]; sinceMs: number } & CopiedLoads,
): Promise<void> {
  const [found] = leaveOutCopied(await source.findBulkLoads(tables, sinceMs), { loadedUntilMs });
  if (!found) return;
  const { table, files } = found;
  const message = `${source.name}: ${files} files were bulk-loaded into ${table}; replication does not carry them.`;
  throw new Failure('cutover.failed', message, { cluster: source.name, table });
}

/** A table that was copied again after a load has its files: the last one decides. */
export function leaveOutCopied(loads: BulkLoads[], { loadedUntilMs }: CopiedLoads): BulkLoads[] {
  return loads.filter(({ table, lastAtMs }) => lastAtMs >= (loadedUntilMs[table] ?? 0));
}
