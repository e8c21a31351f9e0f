import { CancellationScope, condition } from '@temporalio/workflow';
import type { Peer } from '../../../contract/migration/run-state.ts';
import { isPeerLost } from '../../../contract/migration/watched-events.ts';
import type { PlannedStep } from '../../../contract/planned-step.ts';
import { formatDuration } from '../../../contract/quantities.ts';
import { toShellWord } from '../../../contract/shell-words.ts';
import { isDryRun, noteWait } from '../../dry-run.ts';
import { isCancelled } from '../../workflow-failure.ts';
import { waitForOtherCommands } from '../../other-commands.ts';
import { definePhase, type Phase } from '../define-phase.ts';
import { explainLag } from '../monitor/lag-blocker.ts';
import { isQuiet } from '../monitor/quiet-hours.ts';
import { forgetRemovedPeers } from '../monitor/watch.ts';
import { addPeer, enablePeer, removePeer, waitForCatchUp } from '../peers/peers.ts';
import { doRequestedWork, hasRequestedWork, mayDoRequestedWork } from '../requests/requested-work.ts';
import { BEFORE_MARK, retryOnResume, waitForResume } from '../retry-on-resume.ts';
import type { Run } from '../run.ts';
import { isWholeCompareOfAllDue, listOutdatedTables, renewProofs } from '../verify/renew-proofs.ts';
import { RELEASING, removeSnapshotsAndStaging } from './release-copies.ts';
import { checkCutover } from './start-cutover.ts';

/** The interval at which probe rows measure the lag. */
const PROBE_MS = 600_000;
/** A probe that takes longer than this raises a blocker. */
const LATE_MS = 60_000;
const BEHIND = 'replication-lag';

/** Measures the lag, compares new writes, and handles operators' requests, until an operator requests a cutover. */
export const keepInStep: Phase = definePhase({ what: 'keep the target in step' }, async (run) => {
  const { tracker, state, history, requests } = run;
  noteWait(toPlannedWait(run));
  if (isDryRun()) return;
  state.comparedAtMs ??= Date.now();
  const { failbackBy } = requests.moves;
  requests.moves.failbackBy = undefined;
  if (failbackBy !== undefined) requests.requestMove('cutover', failbackBy);
  const isRequested = (): boolean =>
    isMoveRequested(run) || listRemovedPeers(run).length > 0 || (hasRequestedWork(run) && mayDoRequestedWork(run));
  for (;;) {
    if (isMoveRequested(run) && (await checkCutover(run))) return;
    tracker.enter('replicating');
    history.stopIfLong();
    await addRemovedPeers(run);
    if (isRequested() && (await doRequestedWork(run)))
      await retryOnResume(tracker, { what: RELEASING }, () => removeSnapshotsAndStaging(run));
    tracker.enter('replicating');
    await measureLag(run, isRequested);
    if (!isRequested() && isCompareDue(run)) await compareAndMeasureLag(run);
    await condition(isRequested, PROBE_MS, { summary: 'measures the lag again' });
  }
});

function isMoveRequested({ tracker }: Run): boolean {
  return tracker.status.requested !== undefined;
}

/** The peers that were removed, or whose WALs were. */
function listRemovedPeers({ state }: Run): Peer[] {
  const keys = state.watched.seen.map(({ key }) => key).filter(isPeerLost);
  return state.peers.filter(({ id }) => keys.some((key) => key.startsWith(`peer-changed:${id}:`)));
}

/**
 * Adds such peers again. There may have been a reason, such as a full disk, so this first waits until an operator sends
 * `resume`.
 */
async function addRemovedPeers(run: Run): Promise<void> {
  const { tracker, proofs, state, ref } = run;
  const peers = listRemovedPeers(run);
  if (peers.length === 0) return;
  const what = `add peer ${peers.map(({ id }) => id).join(', ')} again`;
  const message =
    `${what}: peer.changed: The writes that it had not shipped are not on ${ref.target}. ` +
    'When you send resume, it is added again, and its tables are compared whole.';
  await waitForResume(tracker, { message, fix: BEFORE_MARK.fix });
  await retryOnResume(tracker, { what }, async () => {
    for (const peer of peers) {
      peer.state = 'held';
      delete peer.bandwidthMb;
      if (state.watched.seen.some(({ key }) => key === `peer-changed:${peer.id}:wals-lost`))
        await removePeer(run, peer.id, `remove peer ${peer.id}, which waits for deleted WALs`);
      await addPeer(run, peer.id, `add peer ${peer.id} again, disabled`);
      await enablePeer(run, peer.id);
      proofs.outdate(peer.tables);
    }
  });
  state.comparedAtMs = 0;
  await forgetRemovedPeers(run);
}

function getCompareEveryMs({ plan }: Run): number {
  return plan.request.standing?.compareEveryMs ?? 0;
}

function isCompareDue(run: Run): boolean {
  const isDue = Date.now() >= (run.state.comparedAtMs ?? 0) + getCompareEveryMs(run);
  return isDue && !run.tracker.isBlockedBy(BEHIND) && !isQuiet(run);
}

/** Keeps measuring the lag during a whole compare, which takes days for terabytes. */
async function compareAndMeasureLag(run: Run): Promise<void> {
  const areAllWhole = isWholeCompareOfAllDue(run);
  let isOver = false;
  const measureMeanwhile = async (): Promise<void> => {
    while (!(await condition(() => isOver, PROBE_MS, { summary: 'measures the lag during the compare' })))
      await measureLag(run, () => isOver);
  };
  const measuring = areAllWhole || listOutdatedTables(run).length > 0 ? measureMeanwhile() : undefined;
  const comparing = renewProofs(run, { areAllWhole }).finally(() => (isOver = true));
  // Wait for both the compare and the measuring, even after a cancel. The workflow must not continue as new while
  // either is running.
  const failed = (await Promise.allSettled([comparing, measuring])).find((one) => one.status === 'rejected');
  if (failed) throw failed.reason;
  run.state.comparedAtMs = Date.now();
}

/**
 * Measures the lag with a probe row. An operator's request interrupts the wait for that row, because the request may
 * leave out the very table that blocks the queue (HB16).
 */
async function measureLag(run: Run, givesWay: () => boolean): Promise<void> {
  const { tracker, ref, history } = run;
  const scope = new CancellationScope();
  let hasEnded = false;
  const probing = scope
    .run(async () => {
      await waitForOtherCommands();
      const backlog = await retryOnResume(tracker, { what: 'measure the lag' }, () => waitForCatchUp(run, ref.target));
      tracker.update({ backlog });
      if (!tracker.isBlockedBy(BEHIND)) return;
      tracker.unblock(BEHIND);
      tracker.recordMilestone('wait');
    })
    .then(
      () => undefined,
      (error: unknown) => ({ error }),
    )
    .finally(() => (hasEnded = true));
  const isOver = (): boolean => hasEnded || givesWay();
  if (!(await condition(isOver, LATE_MS, { summary: 'shows a target that is behind' }))) {
    const fix = 'wait; if replication stands still for two minutes, another blocker names the cause';
    tracker.block({ code: BEHIND, message: `${ref.target} is behind: what was written last has not arrived`, fix });
    explainLag(run);
    tracker.recordMilestone('wait');
    // After continue-as-new, the next run keeps the blocker and measures again.
    await condition(() => isOver() || history.isLong);
  }
  scope.cancel();
  const failed = await probing;
  if (failed && !isCancelled(failed.error)) throw failed.error;
}

function toPlannedWait(run: Run): Omit<PlannedStep, 'step'> {
  const { target, workflowId } = run.ref;
  return {
    cluster: target,
    summary: `keep ${target} in step: probe rows every ${formatDuration(PROBE_MS)}, a compare every ${formatDuration(getCompareEveryMs(run))}`,
    command: `temporal-hbase cancel ${toShellWord(workflowId)}`,
    undo: 'the target keeps its tables',
    doneWhen: 'a person cancels it',
  };
}
