import type { TableName } from '../../../contract/names.ts';
import { step } from '../../step-proxies.ts';
import { requireNotCutOver } from '../cutover/marks.ts';
import { addPeer, catchUp, enablePeer, getPeerOf, takeTablesFromPeer } from '../peers/peers.ts';
import { setReplicationScope } from '../prepare/set-replication-scopes.ts';
import { getPlannedTable, type Run } from '../run.ts';
import { verifyTable } from '../verify/verify-tables.ts';
import { copyByChild } from './copy-by-child.ts';
import { quarantineOnFailure } from './quarantine.ts';

/** Carries out `retryTable` after the peer has shipped: it copies the table again, repairs its rows, or only compares it. */
export async function retryTable(run: Run, table: TableName, { repair }: { repair: boolean }): Promise<void> {
  const { tracker } = run;
  const row = tracker.getTable(table);
  if (row === undefined || row.leftOutBy !== undefined) return;
  const isBlockedByWatch = tracker.status.blockers.some((one) => one.table === table && one.code !== 'verification');
  const hasOnlyCompareFailed = row.phase === 'restored' && row.failure !== undefined && !isBlockedByWatch;
  tracker.unblockTable(table);
  await quarantineOnFailure(run, table, async () => {
    if (!hasOnlyCompareFailed && !repair) await copyAgain(run, table);
    await verifyTable(run, getPlannedTable(run, table), { repair });
  });
}

/**
 * The edits that were shipped have left the peer's queue, and a restore would wipe them. So the table moves to a disabled peer
 * of its own before its new snapshot (H1).
 */
async function copyAgain(run: Run, table: TableName): Promise<void> {
  const { ref, tracker, state } = run;
  await requireNotCutOver(run);
  tracker.enter('copying');
  const attempt = (tracker.getTable(table)?.attempts ?? 0) + 1;
  tracker.setTable(table, { phase: 'waiting', verification: undefined, failure: undefined });
  const former = getPeerOf(run, table);
  if (former) await takeTablesFromPeer(run, former, [table]);
  const { peerId, snapshot } = await step(
    'mintRetry',
    { run: ref, table, attempt },
    { summary: `new names for ${table}` },
  );
  if (getPlannedTable(run, table).disabled) {
    await copyByChild(run, { table, snapshot, again: true });
    return tracker.enter('verifying');
  }
  // An attempt that failed before its copy gets the same peer again.
  state.idlePeers = state.idlePeers.filter((id) => id !== peerId);
  state.peers = [...state.peers.filter(({ id }) => id !== peerId), { id: peerId, tables: [table], state: 'held' }];
  await addPeer(run, peerId, `add peer ${peerId} for ${table}, disabled`);
  // The table may differ because someone has set its scope back.
  await setReplicationScope(run, getPlannedTable(run, table));
  await copyByChild(run, { table, snapshot, again: true });
  tracker.enter('catching-up');
  await enablePeer(run, peerId);
  await catchUp(run, table);
  tracker.enter('verifying');
}
