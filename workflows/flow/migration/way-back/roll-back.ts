import type { PhaseName } from '../../../contract/migration/run-state.ts';
import type { TableName } from '../../../contract/names.ts';
import { step } from '../../step-proxies.ts';
import { carryBulkLoads } from '../copy/carry-bulk-loads.ts';
import { definePhase, type Phase } from '../define-phase.ts';
import { checkClustersNow, restartWatch } from '../monitor/watch.ts';
import { retryOnResume } from '../retry-on-resume.ts';
import { kindOf } from '../run-kind.ts';
import { getWave, type Run, waitWhilePaused } from '../run.ts';
import { waveTables } from '../status/readiness.ts';
import { openFirstWindow } from '../verify/proof-windows.ts';
import { compareWholeAgain, renewProofs } from '../verify/renew-proofs.ts';
import { markPatch } from '../../retired-patches.ts';

/** The first phase of a rollback: lets the tables that the clients have left accept replicated writes again. */
export const openTargetToSink: Phase = definePhase(
  { name: 'open-to-sink', what: 'open the tables for the rollback' },
  async (run) => {
    const { tracker, proofs, ref } = run;
    await waitWhilePaused(run);
    tracker.enter('preparing');
    await checkClustersNow(run);
    // Start retaining WALs first, so that the compare finds anything that someone writes to the opened tables.
    await openFirstWindow(run);
    for (const { table } of getWave(run)) {
      proofs.advance([table]);
      await step('openToSink', { run: ref, table }, { summary: `open ${table} on ${ref.target} for replication` });
      tracker.setTable(table, { phase: 'restored' });
    }
    // If the WALs are larger than the tables, comparing whole tables is faster. A single gateway would have to read all
    // WALs, whereas all region servers share the reading of a table.
    const tableBytes = getWave(run).reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    if ((tracker.status.heldWals?.bytes ?? 0) > Math.max(tableBytes, MIN_WAL_BYTES))
      proofs.outdate(getWave(run).map(({ table }) => table));
  },
);

/** WALs below this size are read in seconds. */
const MIN_WAL_BYTES = 64 * 2 ** 20;

/** Extends the cutover's proofs to all rows written since then, on either cluster. */
export const verifySinceCutover: Phase = definePhase({ name: 'verify', what: 'compare the tables' }, async (run) => {
  const { tracker, proofs } = run;
  await waitWhilePaused(run);
  tracker.enter('verifying');
  await fenceLeftOut(run);
  await carryBulkLoads(run);
  // A run that was reset after its cutover may have no proof for a table.
  const unproven: TableName[] = [];
  for (const { table, verification } of waveTables(tracker.status).filter(({ phase }) => phase === 'restored')) {
    if (verification?.result === 'equal') tracker.setTable(table, { phase: 'verified' });
    else unproven.push(table);
  }
  await compareWholeAgain(run, unproven);
  await checkClustersNow(run);
  await renewProofs(run, { areAllWhole: proofs.areAllOutdated });
});

/**
 * Undoes a cancelled rollback: disables the peer, and fences the tables that the rollback had opened. The disabled peer
 * keeps retaining WALs, so a later rollback stays possible until the window ends.
 */
export async function takeRollbackBack(run: Run): Promise<void> {
  const { tracker, proofs, state, ref } = run;
  for (const peer of state.peers) {
    await step('disablePeer', { run: ref, peerId: peer.id }, { summary: `disable peer ${peer.id}` });
    peer.state = 'held';
  }
  markPatch('safe-recovery');
  // The running watch expects the peers to ship, and would report that someone has disabled them.
  await restartWatch(run);
  await fenceAgain(run);
  // The proofs are not renewed while the way back waits, so the next rollback compares whole tables.
  await step('closeProofWindow', { run: ref, keep: 0 }, { summary: 'release the WALs that were kept for the compare' });
  proofs.startAgain(getWave(run).map(({ table }) => table));
  state.finishedPhases = state.finishedPhases.filter((name) => !OF_ROLLBACK.includes(name));
  for (const { table } of getWave(run)) {
    tracker.setTable(table, { phase: 'cut-over', failure: undefined });
    tracker.unblock('verification', table);
  }
}

const OF_ROLLBACK: readonly PhaseName[] = ['open-to-sink', 'catch-up', 'verify'];

/** In a rollback or failback, the clients of a left-out table do not move, so its old copy must refuse writes (H9). */
export async function fenceLeftOut(run: Run): Promise<void> {
  if (!kindOf(run.tracker.status).leadsBack) return;
  for (const { table, leftOutBy } of run.tracker.status.tables)
    if (leftOutBy !== undefined)
      await retryOnResume(run.tracker, { what: `fence ${table}` }, () => fenceAgain(run, table));
}

async function fenceAgain({ ref }: Run, only?: TableName): Promise<void> {
  const input = { run: ref, side: 'target', kind: 'target-table', outcome: 'undone', ...(only && { only }) } as const;
  await step('settleNotes', input, { summary: `fence ${only ?? 'the tables'} on ${ref.target} again` });
}
