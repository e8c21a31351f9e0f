import type { TableName } from '../../../workflows/contract/names.ts';
import { TABLES_AT_ONCE } from '../../fences/fence-one-table.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import { inParallel } from '../../in-parallel.ts';
import type { StepContext } from '../../step/context.ts';
import { inSnapshotTurn } from '../../step/snapshot-turns.ts';
import { waitUntil } from '../../step/wait-until.ts';

const POLL_MS = 1_000;
/**
 * A master gives a snapshot up after ten minutes (HB261). One that outlasts this limit never ends, since it tries to
 * flush a READONLY table (HB37), and the agent ends it. The disable waits in the master for any other holder of the lock.
 */
const LOCK_LIMIT_MS = 11 * 60_000;

/** Disables tables that the clients have left, but never while a snapshot of one is taken (HB133). */
export async function disableMoved(cluster: HBaseCluster, tables: TableName[], ctx: StepContext): Promise<void> {
  if (tables.length === 0) return;
  await waitUntil<void>({ ctx, everyMs: POLL_MS, limitMs: LOCK_LIMIT_MS, late: () => undefined }, async () => {
    const busy = (await cluster.readTableLocks(tables)).find(({ waitsFor }) => waitsFor.length > 0);
    if (busy === undefined) return { found: undefined };
    return { missing: `waiting to disable ${busy.table}: ${busy.waitsFor[0]}`, table: busy.table };
  });
  await inSnapshotTurn(cluster, ctx, () =>
    inParallel({ items: tables, limit: TABLES_AT_ONCE }, async (table) => {
      ctx.progress({ phase: `disabling ${table} on ${cluster.name}`, table });
      if (await cluster.isTableEnabled(table)) await cluster.disableTable(table);
    }),
  );
}
