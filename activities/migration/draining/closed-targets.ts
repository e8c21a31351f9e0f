import type { TableName } from '../../../workflows/contract/names.ts';
import type { HBaseCluster, PeerInfo, TableDescription } from '../../hbase/cluster.ts';
import { inParallel } from '../../in-parallel.ts';
import type { StepContext } from '../../step/context.ts';

/**
 * How often the target's tables are checked. Each check reads every table of the wave, so the interval is long:
 * replication usually catches up before the first check.
 */
const EVERY_MS = 30_000;
const TABLES_AT_ONCE = 8;

type Clusters = Record<'source' | 'target', HBaseCluster>;

/**
 * Watches for a target table that is disabled or READONLY. One such table stops the peer's queue for all tables, and
 * HBase retries for ever (HB16).
 *
 * @returns a function that names such a table, if there is one.
 */
export function watchClosedTargets(
  clusters: Clusters,
  ctx: StepContext,
): (peers: readonly PeerInfo[]) => Promise<string | undefined> {
  let checkedMs = ctx.nowMs();
  let closed: TableDescription | undefined;
  return async (peers) => {
    if (ctx.nowMs() - checkedMs >= EVERY_MS) {
      [closed] = await listClosedTargets(
        clusters,
        peers.flatMap(({ tables }) => tables.map(({ table }) => table)),
      );
      checkedMs = ctx.nowMs();
    }
    return (
      closed &&
      `${closed.table} is disabled or READONLY on ${clusters.target.name}, which stops the peer until it takes writes`
    );
  };
}

/** Leaves out a table that refuses writes on the source too: its copy has the same state, and there is nothing to ship. */
export async function listClosedTargets(
  { source, target }: Clusters,
  tables: readonly TableName[],
): Promise<TableDescription[]> {
  const found = await inParallel({ items: tables, limit: TABLES_AT_ONCE }, async (table) => {
    const copy = await target.readTable(table);
    return copy && refusesWrites(copy) && !refusesWrites(await source.readTable(table)) ? [copy] : [];
  });
  return found.flat();
}

function refusesWrites(found: TableDescription | undefined): boolean {
  return found !== undefined && (!found.enabled || found.readOnly);
}
