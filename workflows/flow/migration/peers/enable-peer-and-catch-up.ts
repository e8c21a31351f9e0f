import type { Peer } from '../../../contract/migration/run-state.ts';
import type { TableName } from '../../../contract/names.ts';
import { quarantine } from '../copy/quarantine.ts';
import { definePhase, type Phase } from '../define-phase.ts';
import { stopsQueue } from '../monitor/open-events.ts';
import { retryOnResume } from '../retry-on-resume.ts';
import { type Run, waitWhilePaused } from '../run.ts';
import { unless } from '../unless.ts';
import { catchUp, enablePeer, listLeftOut, setPeerTables, takeTablesFromPeer } from './peers.ts';
import { isLive } from '../../../contract/migration/plan.ts';
import { carryBulkLoads } from '../copy/carry-bulk-loads.ts';
import { markPatch } from '../../retired-patches.ts';

/**
 * Enables the peer, which ships everything written since it was added. Tables that were left out are first removed from
 * the peer (H1).
 */
export const enablePeerAndCatchUp: Phase = definePhase(
  { name: 'catch-up', what: 'ship what was written meanwhile' },
  async (run) => {
    const { plan, ref, tracker, state } = run;
    await waitWhilePaused(run);
    tracker.enter('catching-up');
    // Copy the source's bulk-loaded files to the target first. A compaction may delete them while the peer catches up.
    await carryBulkLoads(run);
    for (const peer of state.peers.filter((one) => one.state === 'held')) {
      const leftOut = listLeftOut(run, peer);
      peer.tables = peer.tables.filter((table) => !leftOut.includes(table));
      if (peer.tables.length < plan.tables.filter(isLive).length)
        await retryOnResume(tracker, { what: `tables of peer ${peer.id}` }, () => setPeerTables(run, peer.id, leftOut));
      await retryOnResume(tracker, { what: `enable peer ${peer.id}` }, () => enablePeer(run, peer.id));
    }
    await retryOnResume(tracker, { what: `catch up with ${ref.target}` }, () => catchUpPastRefusals(run));
  },
);

/**
 * Waits for the peers to catch up. Operators' requests are not handled in this phase, so the run itself quarantines a
 * table that blocks the queue, and removes it from the peer (HB16).
 */
async function catchUpPastRefusals(run: Run): Promise<void> {
  const { state, tracker, ref } = run;
  const listRefused = (peer: Peer): TableName[] => peer.tables.filter((table) => stopsQueue(run, table));
  const isStopped = (): boolean =>
    state.peers.some((peer) => listRefused(peer).length > 0) && markPatch('safe-recovery');
  const tryToCatchUp = (): Promise<true> => catchUp(run, ref.target).then(() => true);
  while (isStopped() || !(await unless(isStopped, tryToCatchUp))) {
    for (const peer of state.peers.filter((one) => listRefused(one).length > 0)) {
      const tables = listRefused(peer);
      const message = `${ref.target} cannot take its writes, so it was taken out of the peer.`;
      for (const table of tables) quarantine(tracker, table, { code: 'hbase.not-found', message });
      await retryOnResume(tracker, { what: `tables of peer ${peer.id}` }, () => takeTablesFromPeer(run, peer, tables));
    }
  }
}
