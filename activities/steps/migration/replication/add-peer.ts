import type { PeerRef } from '../../../../workflows/contract/migration/plan.ts';
import { withoutCancellation } from '../../../hbase/request-scope.ts';
import { unlessGone } from '../../../hbase/unless-gone.ts';
import { defineStep, type RunSide } from '../../../step/define-step.ts';
import { requireNotCutOver } from '../../../migration/fencing/marks.ts';
import { forgetGivenUp } from '../../../migration/run-watch/disk-guards.ts';
import { ownName } from '../../../names/own-names.ts';
import { requireNoted } from '../../../run-record/require-noted.ts';
import { addBetweenRolls } from '../../../replication/add-between-rolls.ts';
import { closeOpenWals } from '../../../replication/close-wals.ts';
import { choosePeerSettings } from '../../../replication/divided-batches.ts';
import { openPeerCheck } from '../../../replication/peer-checks.ts';
import { removePeer } from '../../../replication/remove-peer.ts';
import { findPeerDifference, readPeer, shipsLess, toForeignPeerFailure } from '../../../replication/peers.ts';

/**
 * Adds the run's peer, disabled. From here on the source keeps every WAL. If a peer with this ID exists and ships
 * anything else, the step fails instead of using it.
 */
export const addPeer = defineStep({
  name: 'addPeer',
  on: ({ run }) => run.source,
  plan: ({ peer }) => ({
    command: `wal_roll on every server; add_peer '${peer.id}', CLUSTER_KEY => '${peer.clusterKey}', STATE => 'DISABLED', TABLE_CFS => {…}, CONFIG => {…}`,
    undo: 'disable and remove the peer',
    doneWhen: 'the peer is listed, disabled, with exactly these tables',
  }),
  observe: async ({ run, peer }, { cluster, record }) => {
    const found = await readPeer(cluster, peer.id);
    if (!found) return { done: false, why: `peer ${peer.id} is not listed` };
    await requireNoted(record, 'peer', peer.id);
    const difference = findPeerDifference(found, peer);
    // Before a reset, the run may have moved some of this peer's tables to other peers.
    if (difference !== undefined && shipsLess(found, peer)) return { done: false, why: difference };
    if (difference !== undefined) throw toForeignPeerFailure({ cluster: run.source, id: peer.id, difference });
    if ((await openPeerCheck(record, peer.id)).isBegun) return { done: false, why: `peer ${peer.id} was not checked` };
    return found.enabled ? { done: false, why: `peer ${peer.id} is enabled` } : { done: true, result: {} };
  },
  apply: async ({ run, peer }, { cluster, ctx, record }) => {
    // A run that was reset after its cutover comes here again. It must not disable its peer, which may still have the
    // last writes to ship.
    await requireNotCutOver(record, run);
    await record.note('peer', peer.id, peer);
    const check = await openPeerCheck(record, peer.id);
    // If an earlier attempt has added the peer without confirming that no WAL rolled meanwhile, the peer may lack a
    // WAL, so replace it. This step has not completed since the peer was added, so nothing depends on its WALs yet.
    if (check.isBegun) await removePeer({ cluster, world: { ctx } }, peer.id);
    const found = await readPeer(cluster, peer.id);
    if (found === undefined) {
      if (peer.id === ownName(run.runId)) await forgetGivenUp({ cluster, record });
      const tables = peer.tables.map(({ table }) => table);
      const settings = await choosePeerSettings(cluster, tables);
      // Roll the WALs first. A new peer ships the open WALs from their beginning, including edits that a truncate may
      // have removed since (H59).
      await closeOpenWals({ cluster, ctx }, peer.id);
      const note = (): Promise<void> => withoutCancellation(() => noteAgain({ cluster, record }, peer));
      await check.begin();
      await addBetweenRolls({ cluster, ctx }, { ...peer, settings }, note);
      await check.pass();
      return;
    }
    // The peer exists already, and may be enabled: on 1.x, adding and disabling are two calls (HB1), and an earlier
    // attempt may have crashed between them. That is harmless, since no family has a replication scope yet.
    await cluster.disablePeer(peer.id);
    if (findPeerDifference(found, peer) !== undefined) await cluster.setPeerTables(peer.id, peer.tables);
  },
});

/**
 * Enters the peer in the run record again. After a workflow reset, an undo does not wait for this step, and may have
 * removed the entry while the WALs were rolled. A peer without an entry would keep every WAL forever.
 */
async function noteAgain({ cluster, record }: Pick<RunSide, 'cluster' | 'record'>, peer: PeerRef): Promise<void> {
  try {
    await record.note('peer', peer.id, peer);
  } catch (error) {
    if (!(await record.exists())) await unlessGone(cluster.removePeer(peer.id));
    throw error;
  }
}
