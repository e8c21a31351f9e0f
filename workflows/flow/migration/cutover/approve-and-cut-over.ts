import type { Approval } from '../../../contract/migration/messages.ts';
import { isCancelled } from '../../workflow-failure.ts';
import { definePhase, type Phase } from '../define-phase.ts';
import { isQuiet } from '../monitor/quiet-hours.ts';
import { checkClustersNow } from '../monitor/watch.ts';
import { needsBandwidthChange, setPeerBandwidth } from '../peers/peer-bandwidth.ts';
import { catchUp, listPeersToChange } from '../peers/peers.ts';
import { doRequestedWork, hasRequestedWork, mayDoRequestedWork } from '../requests/requested-work.ts';
import { retryOnResume } from '../retry-on-resume.ts';
import { getLiveWave, type Run } from '../run.ts';
import { isProven } from '../status/readiness.ts';
import { hasBusyProofs } from '../verify/follow-writes.ts';
import { releaseComparedWals } from '../verify/proof-windows.ts';
import { listOutdatedTables, renewProofs, waitAndRenew } from '../verify/renew-proofs.ts';
import { dropUnusedWayBack, prepareWayBack } from '../way-back/prepare-way-back.ts';
import { cutOver } from './cut-over.ts';
import { closeGate, EXPIRED, type Evidence, sealEvidence, toEvidenceText, waitForApproval } from './gate.ts';
import { hasCutOverBefore, requireNotCutOver } from './marks.ts';
import { predictPauseForGate } from './predict-pause.ts';

/**
 * Waits until every table is proven and an operator approves, and then tries to cut over. An attempt that fails gives writes
 * back to the source, and the next attempt needs a new approval. The phase ends when an attempt has set the mark.
 */
export const approveAndCutOver: Phase = definePhase({ what: 'wait for the approval, and cut over' }, async (run) => {
  try {
    for (;;) {
      const evidence = await waitUntilProven(run);
      const approval = await waitForApproval(run, evidence.digest);
      if (approval !== undefined && (await tryCutover(run, { evidence, approval }))) return;
      dropApproval(run, { isSilent: approval !== undefined });
    }
  } catch (error) {
    // A new run of the workflow keeps the approval, but an attempt that ended by a defect of ours has used it.
    if (!isCancelled(error)) {
      dropApproval(run, { isSilent: true });
      run.bandwidth.isLifted = false;
    }
    await run.recorder.stop();
    throw error;
  } finally {
    await run.background.stop('warm-guard');
  }
});

/** Carries out retries and leaves out tables, until nothing forbids the cutover. */
async function waitUntilProven(run: Run): Promise<Evidence> {
  const { tracker } = run;
  const isReady = (): boolean => isProven(tracker.status);
  for (;;) {
    run.history.stopIfLong();
    if (!isReady()) {
      dropApproval(run);
      if (tracker.status.phase === 'cutting-over') tracker.enter('awaiting-approval');
      // A run that was reset past its mark takes the writes of the clients, and its own clean-up, for damage.
      await retryOnResume(tracker, { what: 'read the marks' }, () => requireNotCutOver(run));
    }
    if (!tracker.status.canCutOver) await waitAndRenew(run, () => mayDoRequestedWork(run));
    if (await doRequestedWork(run)) continue;
    if (!isReady()) {
      tracker.enter('awaiting-approval');
      await waitAndRenew(run, () => hasRequestedWork(run) || isReady());
      continue;
    }
    await checkClustersNow(run);
    await predictPauseForGate(run);
    if (!isReady()) continue;
    if (!tracker.isBlockedBy(EXPIRED)) return sealEvidence(run);
    await run.background.stop('warm-guard');
    await waitAndRenew(run, () => !tracker.isBlockedBy(EXPIRED) || hasRequestedWork(run) || !isReady());
  }
}

function dropApproval(run: Run, { isSilent = false } = {}): void {
  const { tracker, requests } = run;
  const by = requests.approval?.by;
  if (!isSilent && by !== undefined && by !== 'automatic')
    tracker.notice(`the approval by ${by} is no longer valid: a table is not proven equal any more; approve again`);
  requests.approval = undefined;
  closeGate(run);
  tracker.update({ approvalExpiresAt: undefined });
}

interface ApprovedWave {
  evidence: Evidence;
  approval: Approval;
}

/** @returns true when the mark is set. */
async function tryCutover(run: Run, approved: ApprovedWave): Promise<boolean> {
  const { tracker, bandwidth } = run;
  // The clients of a run that was reset past its mark write to the target, so no proof would ever succeed.
  if (await retryOnResume(tracker, { what: 'read the marks before the cutover' }, () => hasCutOverBefore(run)))
    return true;
  await prepareWayBack(run);
  await liftBandwidthLimit(run);
  run.recorder.start(
    run.ref,
    getLiveWave(run).map(({ table }) => table),
  );
  const compares = { wasWhole: false };
  await proveAgain(run, compares);
  await run.background.stop('warm-guard');
  const checks = { findLapse: () => findLapse(run, approved), proveAgain: () => proveAgain(run, compares) };
  const lapse = checks.findLapse();
  if (lapse !== undefined)
    tracker.notice(`the approval by ${approved.approval.by} is no longer valid: ${lapse}; approve again`);
  else if ((await cutOver(run, approved.approval, checks)) === 'cut-over') return true;
  bandwidth.isLifted = false;
  await dropUnusedWayBack(run);
  await releaseComparedWals(run);
  await run.recorder.stop();
  return false;
}

/** A region server that sleeps for its limit finishes that sleep (HB90), so the peers catch up before the fence (H15). */
async function liftBandwidthLimit(run: Run): Promise<void> {
  run.bandwidth.isLifted = true;
  if (!needsBandwidthChange(run)) return;
  await setPeerBandwidth(run);
  await retryOnResume(run.tracker, { what: 'catch up without a limit' }, () => catchUp(run, run.ref.target));
}

/**
 * Renews the proofs, so that the fence only has to prove what is written from now on. Writes without WAL lead to one whole
 * compare for each approval at most, or a client that always writes so would prevent every cutover.
 */
async function proveAgain(run: Run, compares: { wasWhole: boolean }): Promise<void> {
  run.tracker.enter('verifying');
  const needsWhole = (): boolean => run.proofs.areAllOutdated && !(compares.wasWhole && hasBusyProofs());
  const areAllWhole = needsWhole();
  // To remove a holder takes seconds, in which more rows are written. The clean-up after the mark removes it anyway.
  await renewProofs(run, { areAllWhole, keepsWals: !areAllWhole });
  await checkClustersNow(run);
  compares.wasWhole ||= areAllWhole;
  if (areAllWhole || !needsWhole()) return;
  compares.wasWhole = true;
  await renewProofs(run, { areAllWhole: true });
  await checkClustersNow(run);
}

/** @returns what has happened since the approval and speaks against the cutover that was approved. */
function findLapse(run: Run, { evidence, approval }: ApprovedWave): string | undefined {
  const { tracker, requests } = run;
  const { paused, blockers, tables } = tracker.status;
  if (requests.approval !== approval || paused) {
    const objections = blockers.filter(({ code }) => code === 'rejected' || code === 'paused');
    return objections.length === 0 ? 'it was withdrawn' : objections.map(({ message }) => message).join(', ');
  }
  if (isQuiet(run)) return 'quiet hours have begun';
  const outdated = listOutdatedTables(run);
  if (outdated.length > 0) return `${outdated.join(', ')} will be compared whole again`;
  if (requests.retries.length > 0) return `${requests.retries.join(', ')} will be tried again`;
  if (toEvidenceText(run) !== evidence.text || listPeersToChange(run).length > 0 || !isProven(tracker.status)) {
    const leftOut = tables.filter(({ leftOutBy }) => leftOutBy !== undefined).map(({ table }) => `without ${table}`);
    const seen = blockers.map(({ code, table = '', message }) => `${code} ${table}: ${message}`);
    return `what was approved has changed: ${[...leftOut, ...seen].join('; ')}`;
  }
  if (approval.notAfter !== undefined && Date.parse(approval.notAfter) < Date.now())
    return `it was valid until ${approval.notAfter}`;
  return undefined;
}
