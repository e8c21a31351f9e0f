import type { NoteKind, SettledNotes } from '../../workflows/contract/notes.ts';
import { ownName } from '../names/own-names.ts';
import { describeLeft, removePeer } from '../replication/remove-peer.ts';
import type { NoteValues } from '../run-record/note-values.ts';
import { checkGuard, settleFences } from './settle-fence.ts';
import { checkHold } from './settle-hold.ts';
import { settlePurgeHolds } from './settle-purge-hold.ts';
import { settleRestoredTables } from './settle-restored-table.ts';
import { checkRootExport, checkRootLease, checkRootScratch } from './settle-root.ts';
import { settleScopes } from './settle-scope.ts';
import { checkImportedSnapshot, checkRecordedSnapshot, checkStaging } from './settle-snapshot.ts';
import { checkNamespace, checkScratch, settleMarkerTables, settleTargetTables } from './settle-tables.ts';
import { type NoteCheck, NOT_OURS, settleEach, settleJobs, type Settling } from './settling.ts';

/**
 * Removing the peer lets the source release its WALs. Before this, a completed run has checked once more that the peer
 * has shipped everything.
 */
const checkPeer: NoteCheck<NoteValues['peer']> = async ({ subject: id }, settling) => {
  const left = await describeLeft(settling.cluster, id);
  if (left === undefined) return { state: 'settled' };
  return { state: 'there', action: 'disable and remove the peer', act: () => removePeer(settling, id) };
};

/**
 * Removes a holder, a disabled peer that only makes HBase keep WALs. Left behind, it would fill the disk. This does not
 * access the WAL archive's storage root, which may be full or gone.
 */
const checkWalHolder: NoteCheck<NoteValues['wal-holder']> = async ({ subject: id, value }, settling) => {
  const { cluster, run } = settling;
  // A note is a file that anyone may edit; only a peer with our own name is ever removed.
  if (!id.startsWith(`${ownName(run.runId)}_`)) return NOT_OURS;
  if ((await describeLeft(cluster, id)) === undefined) return { state: 'settled' };
  const { set } = value;
  const end = set === undefined ? 'nothing is proven any more' : `WALs are not archived any more for ${set}`;
  return { state: 'there', action: `remove the peer: ${end}`, act: () => removePeer(settling, id) };
};

/** How each kind of note is undone or completed. The caller decides the order of the kinds (H20). */
export const SETTLERS: Record<NoteKind, (settling: Settling) => Promise<SettledNotes>> = {
  namespace: (settling) => settleEach<'namespace'>(settling, checkNamespace),
  'marker-table': settleMarkerTables,
  peer: (settling) => settleEach<'peer'>(settling, checkPeer),
  scope: settleScopes,
  snapshot: (settling) => settleEach<'snapshot'>(settling, checkRecordedSnapshot),
  staging: (settling) => settleEach<'staging'>(settling, checkStaging),
  'imported-snapshot': (settling) => settleEach<'imported-snapshot'>(settling, checkImportedSnapshot),
  'target-table': settleTargetTables,
  'purge-hold': settlePurgeHolds,
  fence: settleFences,
  guard: (settling) => settleEach<'guard'>(settling, checkGuard),
  job: settleJobs,
  'root-export': (settling) => settleEach<'root-export'>(settling, checkRootExport),
  'root-scratch': (settling) => settleEach<'root-scratch'>(settling, checkRootScratch),
  'root-lease': (settling) => settleEach<'root-lease'>(settling, checkRootLease),
  'restored-table': settleRestoredTables,
  scratch: (settling) => settleEach<'scratch'>(settling, checkScratch),
  'wal-holder': (settling) => settleEach<'wal-holder'>(settling, checkWalHolder),
  hold: (settling) => settleEach<'hold'>(settling, checkHold),
};
