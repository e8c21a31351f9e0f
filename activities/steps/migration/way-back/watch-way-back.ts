import { inParallel } from '../../../in-parallel.ts';
import { keepFilesNow } from '../../../migration/proof/outside-wals/changed-files.ts';
import { readPlan } from '../../../migration/planning/read-plan.ts';
import { mintRetainingPeerId, openWindowOn, openWindowSide } from '../../../migration/proof/wals/retaining-peers.ts';
import { keepUnloggedBaseline } from '../../../migration/run-watch/watch-writes.ts';
import { FIRST_IDS, HELD_SINCE } from '../../../migration/way-back/cutover-proof.ts';
import { defineActivity } from '../../../step/define-step.ts';
import { keepLastIds } from '../../../migration/proof/sequence-ids/last-ids.ts';

/**
 * Adds a disabled peer (a holder) on the cluster that the clients have moved to. It keeps the WALs for a rollback's
 * compare, since the shipping peer releases each WAL once it is shipped. The original source gets no holder before a
 * rollback: its moved tables are fenced, and it may serve other tables for days (H65).
 */
export const watchWayBack = defineActivity({
  name: 'watchWayBack',
  on: ({ run }) => run.source,
  plan: ({ run }) => ({
    command: `Admin.addReplicationPeer('${mintRetainingPeerId(run.runId, 1)}', VerifyWALEntriesReplicationEndpoint, enabled: false)`,
    undo: 'remove the peer; it has shipped nothing',
    doneWhen: 'every live server has its queue, and the store files of the tables are listed',
  }),
  run: async ({ run }, world) => {
    const side = await openWindowSide(run, world, 'source');
    const heldFromMs = Math.max(...(await openWindowOn(side, { run, window: { next: 1 }, world })));
    const sinceMs = await side.record.keepFirst(HELD_SINCE, async () => heldFromMs);
    await keepUnloggedBaseline(side, world.ctx);
    await keepLastIds(side, { run, name: FIRST_IDS, world });
    const { tables } = await readPlan(run, world.deps);
    await inParallel({ items: tables, limit: 4 }, ({ table }) => keepFilesNow({ ...side, table }, sinceMs));
    return { changed: true };
  },
});
