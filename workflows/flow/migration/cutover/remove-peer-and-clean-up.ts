import type { RunId } from '../../../contract/names.ts';
import { toLateResidues } from '../../late-loads.ts';
import { closesMovedTables } from '../../moved-tables.ts';
import { auditAndClose, settleAll, toLeaksFailure, uniqueResidues } from '../../settle.ts';
import { step } from '../../step-proxies.ts';
import { hasUnneededHold, removeCoprocessors } from '../hold/coprocessors.ts';
import { endForgottenCopies, listPossibleCopies } from '../reset/forgotten-copies.ts';
import { getPeerIds } from '../peers/peers.ts';
import { MUST_FINISH as policy, retryOnResume } from '../retry-on-resume.ts';
import { getWave, type Run } from '../run.ts';
import { hasRemovedPeers } from '../reset/recover.ts';
import { isRenamed } from '../../../contract/migration/plan.ts';
import { finishRenames } from '../../finish-renames.ts';
import { closeMovedTables } from './close-moved-tables.ts';
import { reportLateChanges } from './late-changes.ts';
import { listLostRegions } from './lost-regions.ts';
import { reportLateWrites } from './report-late-writes.ts';

/** After this time the status shows the drain as blocked, and `resume` repeats it. */
const FINAL_DRAIN_LIMIT_MS = 15 * 60_000;
const DRAINING = 'prove again that every write has arrived';

/**
 * Drains the peers once more. `settleAll` then completes each note of the run record: first `remove_peer`, then the
 * scopes, snapshots, staging folders and the marker table. The source stays fenced and is disabled, and the report says so (H9, H101).
 *
 * @throws ApplicationFailure `run.leaks` if the audit finds leftovers of this run. The run record then stays for
 * `clean`.
 */
export async function removePeerAndCleanUp(run: Run, wayBackId?: RunId): Promise<void> {
  const { tracker, ref } = run;
  tracker.enter('completing');
  if (!hasRemovedPeers(run)) await retryOnResume(tracker, { what: DRAINING, policy }, () => drainAgain(run));
  const renamed = getWave(run).filter(isRenamed);
  if (renamed.length > 0)
    await retryOnResume(tracker, { what: 'drop the old names', policy }, () => finishRenames(ref, renamed));
  // If a rollback is still possible, a failed clean-up waits for `resume` instead of ending the run. Otherwise nothing
  // would watch the way back's peer, for which the target retains WALs.
  if (wayBackId === undefined) await cleanUp(run);
  else await retryOnResume(tracker, { what: 'clean up', policy }, () => cleanUp(run, wayBackId));
}

/** Cleans up without a drain, because the peers' queues are never shipped after a failover. */
export async function cleanUpAfterFailover(run: Run): Promise<void> {
  run.tracker.enter('completing');
  await retryOnResume(run.tracker, { what: 'clean up', policy }, () => cleanUp(run));
  if (hasUnneededHold(run)) await removeCoprocessors(run, policy);
}

async function cleanUp(run: Run, provenBy?: RunId): Promise<void> {
  const { tracker, ref } = run;
  await reportLateChanges(run);
  const { residues, failures } = await settleAll(ref, { outcome: 'completed', provenBy });
  // Put the residues into the status before the run record is closed. If the workflow is reset or terminated after
  // that, it cannot find the residues again.
  tracker.update({
    residues: uniqueResidues([...tracker.status.residues, ...residues]),
    backlog: undefined,
    heldWals: undefined,
  });
  await closeMovedTables(run);
  const audit = await retryOnResume(tracker, { what: 'look for leaks', policy }, () => auditAndClose(ref, 'completed'));
  const { leaks } = audit;
  const current = residues.filter((one) => tracker.status.residues.includes(one));
  const left = [...audit.residues, ...current, ...listLostRegions(run)];
  const earlier = tracker.status.residues.filter((one) => !residues.includes(one));
  tracker.update({ residues: uniqueResidues([...earlier, ...left]), leaks });
  for (const foreign of audit.foreign) tracker.notice(`not created by this run, left as it is: ${foreign}`);
  if (leaks.length > 0) throw toLeaksFailure(ref.runId, { leaks, failures });
}

async function drainAgain(run: Run): Promise<void> {
  const { tracker, ref, plan, state } = run;
  const proof = await step(
    'proveDrained',
    {
      run: ref,
      peerIds: getPeerIds(run),
      markerTable: plan.markerTable,
      sentinel: `${ref.runId}-final`,
      timeLimitMs: FINAL_DRAIN_LIMIT_MS,
      loadedUntilMs: state.loadedUntilMs,
      lateLoadsInto: getWave(run).map(({ table }) => table),
      ...listPossibleCopies(plan),
    },
    { summary: DRAINING, kind: 'change' },
  );
  reportLateWrites(run, proof.lateWrites ?? []);
  await endForgottenCopies(run, proof.copying ?? []);
  if (closesMovedTables()) return;
  const late = toLateResidues(ref, proof);
  tracker.update({ residues: [...tracker.status.residues, ...late] });
  for (const { cluster, what, command } of late) tracker.notice(`${cluster}: ${what}; ${command}`);
}
