import { Failure } from '../../../workflows/contract/failure.ts';
import { retireWalsAfter } from '../../restoring/earlier-wals.ts';
import { defineActivity, openSide } from '../../step/define-step.ts';

/**
 * Flushes servers until none has a WAL of the tables that a restore has replaced. After a server crash, HBase would
 * otherwise replay into the restored tables the writes that the restore has discarded (H58).
 */
export const retireWals = defineActivity({
  name: 'retireWals',
  on: ({ run }) => run.source,
  plan: () => ({
    command:
      'wal_roll on each server whose WALs have these tables; flush of each that still has such a WAL, for all its tables; wal_roll again',
    undo: 'none needed: no cell changes',
    doneWhen: 'no server has a WAL of the tables from before the restore',
  }),
  run: async ({ run, tables }, world) => {
    const why = await retireWalsAfter('restore', { ...(await openSide(run, world)), ctx: world.ctx }, tables);
    if (why !== undefined) throw new Failure('restore.old-wals', `${run.source}: ${why}.`, { cluster: run.source });
    return { changed: true };
  },
});
