import { definePhase, type Phase } from '../define-phase.ts';
import { retryOnResume } from '../retry-on-resume.ts';
import { waitWhilePaused } from '../run.ts';
import { catchUp, enablePeer, listLeftOut, setPeerTables } from './peers.ts';
import { isLive } from '../../../contract/migration/plan.ts';
import { carryBulkLoads } from '../copy/carry-bulk-loads.ts';

/** Enables the peer, which ships all that was written since it was added. Tables that were left out leave the peer first (H1). */
export const enablePeerAndCatchUp: Phase = definePhase(
  { name: 'catch-up', what: 'ship what was written meanwhile' },
  async (run) => {
    const { plan, ref, tracker, state } = run;
    await waitWhilePaused(run);
    tracker.enter('catching-up');
    // A compaction may delete the loaded files before the peer has caught up.
    await carryBulkLoads(run);
    for (const peer of state.peers.filter((one) => one.state === 'held')) {
      const leftOut = listLeftOut(run, peer);
      peer.tables = peer.tables.filter((table) => !leftOut.includes(table));
      if (peer.tables.length < plan.tables.filter(isLive).length)
        await retryOnResume(tracker, { what: `tables of peer ${peer.id}` }, () => setPeerTables(run, peer.id, leftOut));
      await retryOnResume(tracker, { what: `enable peer ${peer.id}` }, () => enablePeer(run, peer.id));
    }
    await retryOnResume(tracker, { what: `catch up with ${ref.target}` }, () => catchUp(run, ref.target));
  },
);
