import { CancellationScope } from '@temporalio/workflow';
import { NOTE_KINDS } from '../../../contract/notes.ts';
import { describeOpenWork } from '../../open-work.ts';
import { failWith, isCancelled, isStopped } from '../../workflow-failure.ts';
import type { Phase } from '../define-phase.ts';
import { hasUnneededHold, removeCoprocessors } from '../hold/coprocessors.ts';
import { restartWatch, startWatch } from '../monitor/watch.ts';
import { BEFORE_MARK, retryOnResume } from '../retry-on-resume.ts';
import { waitForOpenSteps } from '../undo/open-steps.ts';
import type { Run } from '../run.ts';
import { isProven } from '../status/readiness.ts';
import { dropUnusedWayBack } from '../way-back/prepare-way-back.ts';
import { closeGate, EXPIRED } from './gate.ts';
import { recoverFromRecord } from '../reset/recover.ts';
import { previewPause } from './predict-pause.ts';
import { lengthenPurgeHold } from './purge-hold.ts';

/**
 * A move that an operator requests: a rollback, or the cutover of a standing replication. A cancel undoes only the
 * move, and the run itself continues.
 */

interface Move {
  phases: () => Promise<void>;
  /** Undoes what `phases` did before the gate. */
  takeBack?: Phase;
}

/** @returns true when the mark is set, and false when an operator has cancelled the move. */
export async function tryRequestedMove(run: Run, { phases, takeBack }: Move): Promise<boolean> {
  const { requests, tracker } = run;
  const scope = new CancellationScope();
  requests.stopMove = () => scope.cancel();
  try {
    if (requests.moves.withdrawnBy === undefined) await scope.run(phases);
  } catch (error) {
    if (!isCancelled(error) || isStopped(error) || requests.moves.withdrawnBy === undefined) throw error;
  } finally {
    requests.stopMove = undefined;
  }
  if (requests.isPastNoReturn) return true;
  const { move } = tracker.status.requested ?? {};
  if (await retryOnResume(tracker, { what: `cancel the ${move}` }, () => withdraw(run, takeBack))) return true;
  tracker.notice(`${requests.moves.withdrawnBy} cancelled the ${move}; the clients stay on ${run.ref.source}`);
  requests.endMove();
  await restartWatch(run);
  return false;
}

/**
 * Undoes a cancelled move.
 *
 * @returns true if an attempt had already cut over before the workflow was reset.
 */
async function withdraw(run: Run, takeBack: Phase | undefined): Promise<boolean> {
  const { tracker, requests, background } = run;
  requests.approval = undefined;
  closeGate(run);
  tracker.update({ approvalExpiresAt: undefined, evidenceDigest: undefined, pauseForecast: undefined });
  for (const code of ['lag', 'rejected', EXPIRED]) tracker.unblock(code);
  await background.stop('watch');
  const hanging = await waitForOpenSteps(tracker, NOTE_KINDS);
  if (hanging.length > 0) throw failWith('run.active', `${describeOpenWork(hanging)} did not end after the cancel.`);
  if ((await recoverFromRecord(run, { before: 'attempt' })).hasCutOver) return true;
  // Start the watch again, so that it checks the disks while the next steps wait for an unreachable cluster.
  startWatch(run);
  await lengthenPurgeHold(run);
  await takeBack?.(run);
  await dropUnusedWayBack(run);
  if (hasUnneededHold(run)) await removeCoprocessors(run, BEFORE_MARK);
  run.bandwidth.isLifted = false;
  return false;
}

/** Adds the predicted pause to `status.requested`, which also names the operator who requested the move. */
export async function showPredictedPause(run: Run): Promise<void> {
  const { tracker } = run;
  if (tracker.status.requested?.predictedPauseMs !== undefined || !isProven(tracker.status)) return;
  const forecast = await previewPause(run);
  const { requested } = tracker.status;
  if (forecast !== undefined && requested !== undefined)
    tracker.update({ requested: { ...requested, predictedPauseMs: forecast.predictedPauseMs } });
}
