import { toReopenTurns } from '../../../../workflows/contract/reopen-turns.ts';
import { TABLES_AT_ONCE } from '../../../fences/fence-one-table.ts';
import { inParallel } from '../../../in-parallel.ts';
import { changeHold, planLongHold, planShortHold } from '../../../migration/fencing/change-purge-hold.ts';
import { requireClientsOnSource } from '../../../migration/fencing/marks.ts';
import { countReplicas } from '../../../migration/preflight/judge-tables.ts';
import { PURGE_HOLD } from '../../../restoring/purge-hold.ts';
import { defineActivity, openSide } from '../../../step/define-step.ts';

/**
 * Shortens the time for which the target's tables keep delete markers before a fence, or makes it long again after an
 * attempt that has not cut over (H106).
 */
export const setPurgeHold = defineActivity({
  name: 'setPurgeHold',
  on: ({ run }) => run.target,
  plan: ({ tables }) => ({
    command: tables.map((table) => `alter '${table}', CONFIGURATION => { '${PURGE_HOLD}' => … }`).join('; '),
    undo: 'the tables keep their delete markers as before',
    doneWhen: 'every region has reopened, and keeps delete markers for less than three minutes',
  }),
  run: async ({ run, tables, to }, world) => {
    const target = await openSide(run, world, 'target');
    const plan = to === 'short' ? planShortHold : planLongHold;
    const planned = await inParallel({ items: tables, limit: TABLES_AT_ONCE }, (table) => plan(target, table));
    const changes = planned
      .filter((change) => change !== undefined)
      .map((change) => ({ ...change, regions: change.found.regions, replicas: countReplicas(change.found) }));
    if (changes.length === 0) return { changed: false };
    // A run that was reset after its cutover must not reopen the regions that its clients use.
    await requireClientsOnSource(run, world);
    for (const turn of toReopenTurns(changes))
      await inParallel({ items: turn, limit: turn.length }, (change) => changeHold(target, change, world.ctx));
    return { changed: true };
  },
});
