import { disableMoved } from '../../../migration/moved/disable-moved.ts';
import { CLIENTS_LEFT, hasOwnFamilies, listMoved, mayDisable } from '../../../migration/moved/list-moved.ts';
import { defineActivity, openSide } from '../../../step/define-step.ts';

/**
 * A READONLY table still answers readers with old rows, and takes bulk loads (H101). The step writes no note, since the
 * run record already lists the tables as fenced, and `unfence` also enables a table.
 */
export const disableMovedTables = defineActivity({
  name: 'disableMovedTables',
  on: ({ run }) => run.source,
  evenEnded: true,
  plan: ({ run }) => ({
    command: 'Admin.disableTable, unless families stay behind',
    undo: `temporal-hbase unfence ${run.source} TABLE`,
    doneWhen: 'the tables are disabled, and still READONLY',
  }),
  run: async ({ run, onlyIfLeft }, world) => {
    const source = await openSide(run, world);
    const moved = await listMoved(run, source, world);
    if (moved.length === 0 || (onlyIfLeft && (await source.record.readKept(CLIENTS_LEFT)) === undefined))
      return { disabled: [], withOwnFamilies: [] };
    await source.record.keepFirst(CLIENTS_LEFT, async () => world.ctx.nowMs());
    const disabled = moved.filter(mayDisable).map(({ found }) => found.table);
    await disableMoved(source.cluster, disabled, world.ctx);
    const open = moved.filter((one) => one.found.enabled && hasOwnFamilies(one));
    return { disabled, withOwnFamilies: open.map(({ found }) => found.table) };
  },
});
