import type { Peer } from '../../../contract/migration/run-state.ts';
import type { TableName, PeerId, SnapshotName } from '../../../contract/names.ts';
import { step } from '../../step-proxies.ts';
import { requireNotCutOver } from '../reset/recover.ts';
import { stopsQueue } from '../monitor/open-events.ts';
import { addPeer, catchUp, enablePeer, takeTablesFromPeer } from '../peers/peers.ts';
import { setReplicationScope } from '../prepare/set-replication-scopes.ts';
import { kindOf } from '../run-kind.ts';
import { getPlannedTable, type Run } from '../run.ts';
import { listLeftOnSource } from '../status/readiness.ts';
import { verifyTable } from '../verify/verify-tables.ts';
import { copyByChild } from './copy-by-child.ts';
import { quarantineOnFailure } from './quarantine.ts';
import { adoptCopy } from './adopt-copy.ts';
import { needsNewPlan, replanTable } from './replan-table.ts';
import { restartWatch } from '../monitor/watch.ts';
import { markPatch } from '../../retired-patches.ts';

/**
 * Handles `retryTable` after the peer has started to ship: copies the table again, repairs its rows, or only compares
 * it. This is also how a run accepts a new table or a new schema.
 */
export async function retryTable(run: Run, table: TableName, { repair }: { repair: boolean }): Promise<void> {
  const { tracker } = run;
  const row = tracker.getTable(table);
  // Two cases avoid copying the table again. One is a way back, the reverse run that keeps a rollback possible. The
  // other is a table with families that exist only on the target, since a new copy would lose those families.
  const isWayBack =
    kindOf(tracker.status).isWayBack || run.plan.tables.some((one) => one.table === table && one.keptOnTarget);
  // On a way back, a new copy is the last resort. No preflight has checked that the copy can be made, and it would
  // replace the target's table, which is the only other copy of the rows.
  const isBeyondRepair =
    row?.phase === 'quarantined' || row?.verification?.needsCopy === true || stopsQueue(run, table);
  if (isWayBack && !repair && isBeyondRepair && markPatch('safe-recovery'))
    return followSource(run, table, { mustCopy: true });
  if (needsNewPlan(run, table)) return followSource(run, table);
  if (row === undefined || row.leftOutBy !== undefined) return;
  const isBlockedByWatch = tracker.status.blockers.some((one) => one.table === table && one.code !== 'verification');
  const hasOnlyCompareFailed = row.phase === 'restored' && row.failure !== undefined && !isBlockedByWatch;
  const mendsWayBack = isWayBack && isBlockedByWatch && markPatch('safe-recovery');
  tracker.unblockTable(table);
  await quarantineOnFailure(run, table, async () => {
    if (!hasOnlyCompareFailed && !repair && !isWayBack) await copyAgain(run, table);
    if (tracker.status.phase === 'awaiting-approval') tracker.enter('verifying');
    // Set the replication scope again. The watch may have blocked the table because someone removed its scope.
    if (mendsWayBack) await setReplicationScope(run, getPlannedTable(run, table));
    await verifyTable(run, getPlannedTable(run, table), { repair: repair ? 'asked' : mendsWayBack && 'unasked' });
  });
}

async function followSource(run: Run, table: TableName, { mustCopy = false } = {}): Promise<void> {
  const { tracker } = run;
  if (listLeftOnSource(tracker.status).includes(table)) return;
  const replanned = await replanTable(run, table);
  if (replanned === undefined) {
    // The new plan was refused. Clear `needsCopy`, so that the next retry compares instead of copying: an operator may
    // have made the tables equal by then.
    const verification = tracker.getTable(table)?.verification;
    if (verification?.needsCopy) tracker.setTable(table, { verification: { ...verification, needsCopy: undefined } });
    return;
  }
  const { planned } = replanned;
  const isOnTarget = replanned.isOnTarget && !mustCopy;
  await quarantineOnFailure(run, table, async () => {
    // The running watch uses the old plan, and would report the new schema as a change.
    await run.background.stop('watch');
    tracker.unblockTable(table);
    tracker.setTable(table, { phase: 'waiting' });
    try {
      await setReplicationScope(run, planned);
    } finally {
      await restartWatch(run, { copiedAgain: table });
    }
    await (isOnTarget ? keepCopy(run, table) : copyAgain(run, table));
    await verifyTable(run, planned, { repair: isOnTarget && 'unasked' });
  });
}

/**
 * Copies a table again. A restore erases the edits that the old peer has already shipped, and that peer will not ship
 * them again. So the table moves to a disabled peer of its own before the new snapshot is taken (H1).
 */
async function copyAgain(run: Run, table: TableName): Promise<void> {
  const { tracker } = run;
  await requireNotCutOver(run);
  tracker.enter('copying');
  tracker.setTable(table, { phase: 'waiting', verification: undefined, failure: undefined });
  // An attempt that failed in `keepCopy` may have left the table in two peers.
  for (const former of run.state.peers.filter(({ tables }) => tables.includes(table)))
    await takeTablesFromPeer(run, former, [table]);
  const { peerId, snapshot } = await moveToOwnPeer(run, table);
  // The table may differ because someone has reset its replication scope.
  await setReplicationScope(run, getPlannedTable(run, table));
  await copyByChild(run, { table, snapshot, again: true });
  await shipBy(run, { table, peerId });
}

/**
 * Keeps the table on the target, and moves it to a new peer. The new peer starts to retain the table's edits before the
 * table is removed from the old peer. No edit is lost in between, so only the rows of new families need a repair.
 */
async function keepCopy(run: Run, table: TableName): Promise<void> {
  run.tracker.enter('copying');
  const { peerId, snapshot } = await moveToOwnPeer(run, table);
  // An attempt that failed here may have left the table in two peers.
  for (const former of run.state.peers.filter(({ id, tables }) => id !== peerId && tables.includes(table))) {
    // Do not wait for a peer that lags: edits of a dropped family may be blocking its queue (HB16).
    if (former.state === 'shipping' && !run.tracker.isBlockedBy('replication-lag')) await catchUp(run, table);
    await takeTablesFromPeer(run, former, [table]);
  }
  await adoptCopy(run, { table, snapshot });
  await shipBy(run, { table, peerId });
}

/**
 * Creates a disabled peer for this table alone.
 *
 * @returns the new snapshot name and peer ID. A disabled table gets no peer.
 */
async function moveToOwnPeer(run: Run, table: TableName): Promise<{ peerId?: PeerId; snapshot: SnapshotName }> {
  const { ref, tracker, state } = run;
  const attempt = (tracker.getTable(table)?.attempts ?? 0) + 1;
  const { peerId, snapshot } = await step(
    'mintRetry',
    { run: ref, table, attempt },
    { summary: `new names for ${table}` },
  );
  if (getPlannedTable(run, table).disabled) return { snapshot };
  // If an earlier attempt failed before its copy began, it used the same peer ID, and may have listed that peer in
  // `idlePeers` for removal. This attempt reuses the peer, so take it off the list.
  state.idlePeers = state.idlePeers.filter((id) => id !== peerId);
  const peer: Peer = { id: peerId, tables: [table], state: 'held', isBeingAdded: true };
  state.peers = [...state.peers.filter(({ id }) => id !== peerId), peer];
  await addPeer(run, peerId, `add peer ${peerId} for ${table}, disabled`);
  delete peer.isBeingAdded;
  return { peerId, snapshot };
}

async function shipBy(run: Run, { table, peerId }: { table: TableName; peerId: PeerId | undefined }): Promise<void> {
  if (peerId !== undefined) {
    run.tracker.enter('catching-up');
    await enablePeer(run, peerId);
    await catchUp(run, table);
  }
  run.tracker.enter('verifying');
}
