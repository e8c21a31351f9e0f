import { FAILOVER_EPOCH } from '../../../../workflows/contract/migration/failover.ts';
import { waitUntilFenced } from '../../../fences/fence-one-table.ts';
import { inParallel } from '../../../in-parallel.ts';
import { readFailedOver } from '../../../migration/failover/failover-record.ts';
import { defineActivity, openSide } from '../../../step/define-step.ts';

/** A client that has missed the switch must get an error, since no peer ships its writes any more (H9). */
export const fenceOldSource = defineActivity({
  name: 'fenceOldSource',
  on: ({ run }) => run.source,
  run: async ({ run }, world) => {
    const { cluster, record } = await openSide(run, world);
    const fenced = await inParallel({ items: await readFailedOver(run, world), limit: 8 }, async ({ table }) => {
      const found = await cluster.readTable(table);
      if (!found?.enabled) return false;
      await record.note('fence', table, { table, epoch: FAILOVER_EPOCH, fence: 'readonly', readOnlyBefore: false });
      if (!found.readOnly) await cluster.alterTable(table, { readOnly: true });
      await waitUntilFenced({ ctx: world.ctx, cluster, table, fence: 'readonly' });
      return !found.readOnly;
    });
    return { changed: fenced.includes(true) };
  },
});
