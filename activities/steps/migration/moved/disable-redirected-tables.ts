import { describeTables } from '../../../facts/describe-tables.ts';
import { isFencedAsMoved } from '../../../facts/moved-table.ts';
import { readOrder, toHold } from '../../../migration/hold/orders.ts';
import { disableMoved } from '../../../migration/moved/disable-moved.ts';
import { defineActivity, openSide } from '../../../step/define-step.ts';

/**
 * Runs before the coprocessors of a redirect are removed, so that there is no moment in which the old tables answer a
 * forgotten client, or take its bulk load (H101). A redirect moves whole tables, so no family stays behind.
 */
export const disableRedirectedTables = defineActivity({
  name: 'disableRedirectedTables',
  on: ({ run }) => run.source,
  evenEnded: true,
  plan: ({ run }) => ({
    command: 'Admin.disableTable',
    undo: `temporal-hbase unfence ${run.source} TABLE`,
    doneWhen: 'the tables are disabled, and still READONLY',
  }),
  run: async ({ run }, world) => {
    const side = await openSide(run, world);
    const { moved } = await readOrder(toHold(side));
    const disabled = (await describeTables(side.cluster, moved)).filter(isFencedAsMoved).map(({ table }) => table);
    await disableMoved(side.cluster, disabled, world.ctx);
    return { disabled, withOwnFamilies: [] };
  },
});
