import type { Peer } from '../../../contract/migration/run-state.ts';
import type { TableName, PeerId, SnapshotName } from '../../../contract/names.ts';
import { step } from '../../step-proxies.ts';
import { requireNotCutOver } from '../cutover/marks.ts';
import { addPeer, catchUp, enablePeer, takeTablesFromPeer } from '../peers/peers.ts';
import { setReplicationScope } from '../prepare/set-replication-scopes.ts';
import { kindOf } from '../run-kind.ts';
import { getPlannedTable, type Run } from '../run.ts';
import { verifyTable } from '../verify/verify-tables.ts';
import { copyByChild } from './copy-by-child.ts';
import { quarantineOnFailure } from './quarantine.ts';
import { adoptCopy } from './adopt-copy.ts';
import { needsNewPlan, replanTable } from '../standing/replan-table.ts';
import { restartWatch } from '../monitor/watch.ts';

/**
 * Carries out `retryTable` after the peer has shipped: it copies the table again, repairs its rows, or only compares it. A
 * standing replication also takes a new table, or a new schema, this way.
 */
export async function retryTable(run: Run, table: TableName, { repair }: { repair: boolean }): Promise<void> {
  const { tracker } = run;
  if (needsNewPlan(run, table)) return followSource(run, table);
  const row = tracker.getTable(table);
  if (row === undefined || row.leftOutBy !== undefined) return;
  const isBlockedByWatch = tracker.status.blockers.some((one) => one.table === table && one.code !== 'verification');
  const hasOnlyCompareFailed = row.phase === 'restored' && row.failure !== undefined && !isBlockedByWatch;
  tracker.unblockTable(table);
  await quarantineOnFailure(run, table, async () => {
    // A way back never copies, since that would replace the only second place of the rows.
    if (!hasOnlyCompareFailed && !repair && !kindOf(tracker.status).isWayBack) await copyAgain(run, table);
    if (tracker.status.phase === 'awaiting-approval') tracker.enter('verifying');
    await verifyTable(run, getPlannedTable(run, table), { repair });
  });
}

async function followSource(run: Run, table: TableName): Promise<void> {
  const { tracker } = run;
  if (tracker.getTable(table)?.leftOutBy !== undefined) return;
  const replanned = await replanTable(run, table);
  if (replanned === undefined) return;
  const { planned, isOnTarget } = replanned;
  await quarantineOnFailure(run, table, async () => {
    // The watch that is running has the former plan, and would report the new schema.
    await run.background.stop('watch');
    tracker.unblockTable(table);
    tracker.setTable(table, { phase: 'waiting' });
    try {
      await setReplicationScope(run, planned);
    } finally {
      await restartWatch(run, { copiedAgain: table });
    }
    await (isOnTarget ? keepCopy(run, table) : copyAgain(run, table));
    await verifyTable(run, planned, { repair: isOnTarget });
  });
}

/**
 * The edits that were shipped have left the peer's queue, and a restore would wipe them. So the table moves to a disabled peer
 * of its own before its new snapshot (H1).
 */
async function copyAgain(run: Run, table: TableName): Promise<void> {
  const { tracker } = run;
  await requireNotCutOver(run);
  tracker.enter('copying');
  tracker.setTable(table, { phase: 'waiting', verification: undefined, failure: undefined });
  // An attempt that has failed in `keepCopy` may have left the table in two peers.
  for (const former of run.state.peers.filter(({ tables }) => tables.includes(table)))
    await takeTablesFromPeer(run, former, [table]);
  const { peerId, snapshot } = await moveToOwnPeer(run, table);
  // The table may differ because someone has set its scope back.
  await setReplicationScope(run, getPlannedTable(run, table));
  await copyByChild(run, { table, snapshot, again: true });
  await shipBy(run, { table, peerId });
}

/** The new peer retains the table's edits before the former one loses it, so only the rows of new families need a repair. */
async function keepCopy(run: Run, table: TableName): Promise<void> {
  run.tracker.enter('copying');
  const { peerId, snapshot } = await moveToOwnPeer(run, table);
  // An attempt that has failed here may have left the table in two peers.
  for (const former of run.state.peers.filter(({ id, tables }) => id !== peerId && tables.includes(table))) {
    // Edits of a family that was dropped may be what stops the queue (HB16).
    if (former.state === 'shipping' && !run.tracker.isBlockedBy('replication-lag')) await catchUp(run, table);
    await takeTablesFromPeer(run, former, [table]);
  }
  await adoptCopy(run, { table, snapshot });
  await shipBy(run, { table, peerId });
}

/** @returns no peer for a disabled table. */
async function moveToOwnPeer(run: Run, table: TableName): Promise<{ peerId?: PeerId; snapshot: SnapshotName }> {
  const { ref, tracker, state } = run;
  const attempt = (tracker.getTable(table)?.attempts ?? 0) + 1;
  const { peerId, snapshot } = await step(
    'mintRetry',
    { run: ref, table, attempt },
    { summary: `new names for ${table}` },
  );
  if (getPlannedTable(run, table).disabled) return { snapshot };
  // An attempt that failed before its copy gets the same peer again.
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
