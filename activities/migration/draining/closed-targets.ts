import type { TableName } from '../../../workflows/contract/names.ts';
import type { HBaseCluster, PeerInfo } from '../../hbase/cluster.ts';
import { inParallel } from '../../in-parallel.ts';
import type { StepContext } from '../../step/context.ts';

/** Most waits are over by then, and a wave may have hundreds of tables. */
const EVERY_MS = 30_000;
const TABLES_AT_ONCE = 8;

/**
 * One table that refuses the sink stops the queue for all tables, and HBase tries again for ever (HB16).
 *
 * @returns a function that says which table it is, if there is one.
 */
export function watchClosedTargets(
  target: HBaseCluster,
  ctx: StepContext,
): (peers: readonly PeerInfo[]) => Promise<string | undefined> {
  let lookedMs = ctx.nowMs();
  let closed: TableName | undefined;
  return async (peers) => {
    if (ctx.nowMs() - lookedMs >= EVERY_MS) {
      const items = peers.flatMap(({ tables }) => tables.map(({ table }) => table));
      const found = await inParallel({ items, limit: TABLES_AT_ONCE }, (table) => target.readTable(table));
      closed = found.find((one) => one !== undefined && (!one.enabled || one.readOnly))?.table;
      lookedMs = ctx.nowMs();
    }
    return closed && `${closed} is disabled or READONLY on ${target.name}, which stops the peer until it takes writes`;
  };
}
