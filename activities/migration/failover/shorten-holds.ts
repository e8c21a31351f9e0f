import { Failure } from '../../../workflows/contract/failure.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import { TABLES_AT_ONCE } from '../../fences/fence-one-table.ts';
import type { TableDescription } from '../../hbase/cluster.ts';
import { COPROCESSOR_ATTRIBUTE } from '../../hbase/schema-digest.ts';
import { inParallel } from '../../in-parallel.ts';
import type { StepContext } from '../../step/context.ts';
import type { RunSide } from '../../step/define-step.ts';
import { changeHold, planShortHold } from '../fencing/change-purge-hold.ts';

/** The clients are down meanwhile, so no further table reopens after this time. */
const LIMIT_MS = 20_000;
/** WARNING: this name is in run records. */
const BEGUN = 'purge holds of the failover';

/**
 * Gives a standby's tables a short time to purge deletes, before the clients are switched to them (H106). Nothing of
 * this may hold up a failover. It is tried once, since the clients may be there at a second attempt, and the report
 * names each table that has kept its long time.
 */
export async function shortenHoldsAtFailover(target: RunSide, tables: TableName[], ctx: StepContext): Promise<void> {
  const { cluster, record } = target;
  if ((await record.readKept(BEGUN)) !== undefined) return;
  await record.keepFirst(BEGUN, async () => true);
  const untilMs = ctx.nowMs() + LIMIT_MS;
  await inParallel({ items: tables, limit: TABLES_AT_ONCE }, async (table) => {
    if (ctx.nowMs() >= untilMs) return;
    try {
      const change = await planShortHold(target, table);
      if (change && !loadsJar(change.found)) await changeHold(target, change, ctx);
    } catch (error) {
      ctx.signal.throwIfAborted();
      if (!(error instanceof Failure)) throw error;
      ctx.log(`${cluster.name}: ${table} may still keep delete markers for a month: ${error.message}`);
    }
  });
}

/** A failover has not checked that the jar is still there. Without it, a region that opens aborts its server (HB174). */
function loadsJar({ attributes }: TableDescription): boolean {
  return Object.entries(attributes).some(([key, value]) => COPROCESSOR_ATTRIBUTE.test(key) && /^\s*[^|\s]/.test(value));
}
