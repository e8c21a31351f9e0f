/**
 * The cutover of a migration, of a replication and of a rollback: from the wait for an approval to the mark, the file
 * that commits the cutover.
 */
import type { Approval } from '../contract/migration/messages.ts';
import { type ApprovedWave, dropApproval, findLapse, reportLapse } from '../flow/migration/cutover/approval.ts';
import { checkBeforePreparing } from '../flow/migration/cutover/check-before-preparing.ts';
import { openAttempt } from '../flow/migration/cutover/cutover-attempt.ts';
import { endRehearsal } from '../flow/migration/cutover/end-rehearsal.ts';
import { fenceAndProve } from '../flow/migration/cutover/fence-and-prove.ts';
import { waitForApproval } from '../flow/migration/cutover/gate.ts';
import { giveBack, setCutOverMark, withinGuardedPause } from '../flow/migration/cutover/guarded-pause.ts';
import { hasUnneededHold, prepareHold, removeCoprocessors } from '../flow/migration/hold/coprocessors.ts';
import { recoverFromRecord } from '../flow/migration/reset/recover.ts';
import {
  type ApprovalChecks,
  liftBandwidthLimit,
  preparePause,
  proveAgain,
  proveAndRehearse,
} from '../flow/migration/cutover/prepare-pause.ts';
import { prepareTarget } from '../flow/migration/cutover/prepare-target.ts';
import { lengthenPurgeHold } from '../flow/migration/cutover/purge-hold.ts';
import { waitUntilProven } from '../flow/migration/cutover/wait-until-proven.ts';
import { definePhase, type Phase } from '../flow/migration/define-phase.ts';
import { BEFORE_MARK, retryOnResume } from '../flow/migration/retry-on-resume.ts';
import { getLiveWave, type Run } from '../flow/migration/run.ts';
import { BEHIND, keepsProofCurrent } from '../flow/migration/verify/follow-writes.ts';
import { releaseComparedWals } from '../flow/migration/verify/proof-windows.ts';
import { dropUnusedWayBack } from '../flow/migration/way-back/prepare-way-back.ts';
import { failWith, isCancelled } from '../flow/workflow-failure.ts';

/**
 * Waits until every table is proven and an operator approves, and then tries to cut over. A failed attempt lifts the
 * source's fence, and the next attempt needs a new approval. The phase ends when an attempt has set the mark.
 */
export const approveAndCutOver: Phase = definePhase({ what: 'wait for the approval, and cut over' }, async (run) => {
  try {
    for (;;) {
      const evidence = await waitUntilProven(run);
      const approval = await waitForApproval(run, evidence.digest);
      if (approval !== undefined && (await tryCutover(run, { evidence, approval }))) return;
      dropApproval(run, { isSilent: approval !== undefined });
      if (run.background.has('follow-writes')) await run.background.stop('follow-writes');
      await lengthenPurgeHold(run);
    }
  } catch (error) {
    // Keep the approval on a cancellation, which includes continue-as-new. Drop it if a bug has ended the attempt.
    if (!isCancelled(error)) {
      dropApproval(run, { isSilent: true });
      run.bandwidth.isLifted = false;
    }
    await run.recorder.stop();
    throw error;
  } finally {
    if (run.background.has('follow-writes')) await run.background.stop('follow-writes');
    await run.background.stop('warm-guard');
  }
});

/** @returns true when the mark is set. */
async function tryCutover(run: Run, approved: ApprovedWave): Promise<boolean> {
  const { tracker, bandwidth } = run;
  // Check the marks first. If the run was reset after its cutover, the clients write to the target, and no proof could
  // succeed.
  const what = 'read the marks before the cutover';
  const found = await retryOnResume(tracker, { what }, () => recoverFromRecord(run, { before: 'attempt' }));
  if (found.hasCutOver) return true;
  if (!(await checkBeforePreparing(run))) {
    reportLapse(run, approved.approval, findLapse(run, approved));
    return false;
  }
  if (run.plan.request.cutover.fence === 'hold') {
    if (!(await prepareHold(run, approved.approval))) return false;
  } else if (hasUnneededHold(run)) await removeCoprocessors(run, BEFORE_MARK);
  if (!(await prepareTarget(run))) return false; // Renames, the peer of the way back, and delete markers.
  await liftBandwidthLimit(run);
  run.recorder.start(
    run.ref,
    getLiveWave(run).map(({ table }) => table),
  );
  const compares = { wasWhole: false };
  let rehearsal: ApprovalChecks['rehearsal'];
  if (keepsProofCurrent(run)) rehearsal = await proveAndRehearse(run, compares);
  else await proveAgain(run, compares);
  await run.background.stop('warm-guard');
  const checks = { findLapse: () => findLapse(run, approved), proveAgain: () => proveAgain(run, compares), rehearsal };
  const lapse = checks.findLapse();
  if (lapse !== undefined) reportLapse(run, approved.approval, lapse);
  else if ((await cutOver(run, approved.approval, checks)) === 'cut-over') return true;
  bandwidth.isLifted = false;
  await dropUnusedWayBack(run);
  await releaseComparedWals(run);
  await run.recorder.stop();
  return false;
}

/**
 * Makes one attempt to cut over. It predicts the pause and arms the guard. Then it fences the source, drains the peers,
 * compares, and sets the mark, all within `maxWritePause`. Any failure before the mark lifts the fence.
 *
 * @param checks `findLapse` is called right before the fence, because the approval can become invalid during the
 * forecast, which may take minutes.
 * @throws CancelledFailure if the migration was cancelled before the mark. The source then accepts writes again.
 */
async function cutOver(run: Run, approval: Approval, checks: ApprovalChecks): Promise<'cut-over' | 'unfenced'> {
  run.tracker.enter('cutting-over');
  const attempt = openAttempt(run, approval.by);
  if (approval.rehearse === true) run.tracker.setCutover(attempt.epoch, { isRehearsal: true });
  let isGuarded = false;
  try {
    const forecast = await preparePause(run, attempt, checks);
    // There must be no `await` between this check and the start of the guard. Once the guard has started, an operator's
    // pause or rejection is refused. One that arrived during an `await` would be accepted and then ignored.
    const why = checks.findLapse();
    if (why !== undefined)
      throw failWith(
        'cutover.failed',
        `Nothing was fenced: the approval by ${approval.by} is no longer valid: ${why}.`,
      );
    isGuarded = true;
    run.tracker.unblock(BEHIND);
    await withinGuardedPause(run, { attempt, forecast }, async (pause) => {
      await fenceAndProve(run, pause);
      if (approval.rehearse === true) return;
      await attempt.time('mark', () => setCutOverMark(run, attempt)); // The point of no return.
    });
    return approval.rehearse === true ? await endRehearsal(run, attempt) : 'cut-over';
  } catch (error) {
    if (isGuarded && (await giveBack(run, attempt)) === 'cut-over') return 'cut-over';
    attempt.fail(error);
    // A cancelled migration is undone. After any other failure the run goes back to the gate.
    if (isCancelled(error) && (run.requests.cancel ?? run.requests.moves.withdrawnBy) !== undefined) throw error;
    return 'unfenced';
  }
}
