/**
 * The watch is one long-running step that returns only when something changes, so days of watching add few history
 * events (H35).
 */
import { condition } from '@temporalio/workflow';
import { listLinks, type WatchEvent } from '../../../contract/migration/run-watch.ts';
import type { TablePhase, TableStatus } from '../../../contract/migration/status.ts';
import type { TableName } from '../../../contract/names.ts';
import { isUsedUp, isWornOut, type RetryPause, toPauseMs } from '../../held-steps.ts';
import { step } from '../../step-proxies.ts';
import { describePlace, hasEnded, isCancelled, isStopped, toCause } from '../../workflow-failure.ts';
import type { Run } from '../run.ts';
import { waitForNextRound } from '../wait-for-next-round.ts';
import { isCutoverNear } from './other-peers.ts';
import { carryChanges, hasAcceptedDifferences, waitsForPlanFacts } from './outdated-plan.ts';
import { listTargetWrites } from './target-writes.ts';
import { applyWatchAnswer } from './watch-events.ts';

/** The blocker code for a watch that has stopped. */
const STOPPED = 'watch';
const PAUSE: RetryPause = { leastMs: 10_000, mostMs: 600_000 };
const ON_TARGET: ReadonlySet<TablePhase> = new Set(['restored', 'verified', 'mismatch', 'cut-over']);

/** Watches both clusters in the background. Each problem becomes a blocker or a notice. */
export function startWatch(run: Run): void {
  run.background.start('watch', () => watch(run));
}

/** Restarts the watch when an operator changes the disk limit, because the limit is part of the step's input. */
export function followDiskLimit(run: Run): void {
  const readLimit = (): number | undefined => run.requests.copyLimits.diskLimitPercent;
  let limitPercent = readLimit();
  run.background.start('disk-limit', async () => {
    for (;;) {
      await condition(() => readLimit() !== limitPercent);
      limitPercent = readLimit();
      await run.background.restart('watch', () => watch(run));
    }
  });
}

/**
 * Call this after the peers or the tables have changed. Any remaining problem of the table `copiedAgain` is then
 * reported again.
 */
export async function restartWatch(
  run: Run,
  { copiedAgain }: { copiedAgain?: TableName | undefined } = {},
): Promise<void> {
  const { watched } = run.state;
  await run.background.stop('watch');
  // Keep the bulk loads among the known events. They stay in the WALs, so the watch would report them again, although
  // the new copy has their files. Keep the writes on the target too, which a new copy does not bring back.
  const kept = ['bulk-load', 'target-writes'];
  watched.seen = watched.seen.filter(({ table, kind }) => !table || table !== copiedAgain || kept.includes(kind));
  startWatch(run);
}

/** Call this after removed peers were added again, so that the watch also reports their next removal. */
export async function forgetRemovedPeers(run: Run): Promise<void> {
  const { watched } = run.state;
  await run.background.stop('watch');
  watched.seen = watched.seen.filter(({ kind }) => kind !== 'peer-changed' && kind !== 'disk-limit');
  run.tracker.unblock('peer-changed');
  startWatch(run);
}

/**
 * Forgets the writes without WAL that were counted up to the last `checkClustersNow`. Call this when a whole compare of
 * all tables has followed that check. Otherwise a single such write would cause a whole compare at every approval.
 */
export async function forgetUnloggedWrites(run: Run): Promise<void> {
  const { watched } = run.state;
  if (watched.unlogged === undefined) return run.proofs.outdateAll();
  await run.background.stop('watch');
  watched.unloggedFrom = watched.unlogged;
  watched.seen = watched.seen.filter(({ kind }) => kind !== 'unlogged-writes');
  startWatch(run);
}

/**
 * Runs all checks of the watch once. This always precedes opening the gate and fencing the source. A failed check
 * blocks the run.
 */
export async function checkClustersNow(run: Run): Promise<void> {
  // `carryChanges` applies changed permissions and quotas to the target. It may wait for an operator for hours, so
  // check the clusters again afterwards.
  while ((await checkOnce(run))?.hasChangesToCarry) if (!(await carryChanges(run))) return;
}

/** @returns undefined if the check has failed. */
async function checkOnce(run: Run): Promise<WatchEvent | undefined> {
  const before = run.state.watched.seen;
  let answer: WatchEvent;
  try {
    answer = await runWatchStep(run, { once: true });
    applyWatchAnswer(run, answer);
  } catch (error) {
    if (isCancelled(error) || hasEnded(error)) throw error;
    blockAsStopped(run, error);
    if (!isUsedUp(error)) return undefined;
    // The background watch may still be working, but it would not lift the blocker. Restart it with this error, so that
    // it repeats the full check until one succeeds, and then lifts the blocker.
    await run.background.stop('watch');
    run.background.start('watch', () => watch(run, error));
    return undefined;
  }
  // Restart the background watch with the current list of open problems, or it would not report when they are resolved.
  if (run.state.watched.seen !== before || hasAcceptedDifferences(run)) await restartWatch(run);
  return answer;
}

async function watch(run: Run, firstFailure?: unknown): Promise<void> {
  for (let failure = firstFailure; ;) {
    const startedMs = Date.now();
    try {
      if (failure !== undefined || run.tracker.isBlockedBy(STOPPED)) await waitUntilCheckSucceeds(run, failure);
      failure = undefined;
      applyWatchAnswer(run, await runWatchStep(run));
    } catch (error) {
      if (isStopped(error)) return;
      // The workflow was reset after the run had ended. The undo detects that too, and reports it.
      if (hasEnded(error)) return run.requests.stopWork();
      failure = isWornOut(error, startedMs) ? undefined : error;
    }
  }
}

/**
 * Blocks the cutover until the watch works again. A transient failure is retried automatically, and any other failure
 * waits for `resume`.
 *
 * @param failure is undefined if the blocker was left by an earlier watch.
 */
async function waitUntilCheckSucceeds(run: Run, failure: unknown): Promise<void> {
  const { tracker } = run;
  const isLifted = (): boolean => !tracker.isBlockedBy(STOPPED);
  const sinceMs = Date.now();
  for (let last = failure; ;) {
    if (last !== undefined) {
      blockAsStopped(run, last);
      if (!isUsedUp(last)) return condition(isLifted);
      await waitForNextRound({
        cause: toCause(last),
        waitMs: toPauseMs(PAUSE, sinceMs),
        mostMs: PAUSE.mostMs,
        isLifted,
      });
      if (isLifted()) return;
    }
    try {
      const answer = await runWatchStep(run, { once: true });
      tracker.unblock(STOPPED);
      return applyWatchAnswer(run, answer);
    } catch (error) {
      if (isStopped(error) || hasEnded(error)) throw error;
      last = error;
    }
  }
}

function blockAsStopped({ tracker, proofs }: Run, error: unknown): void {
  const cause = toCause(error);
  // Writes without WAL go undetected while the watch is stopped, so all tables must be compared whole again.
  proofs.outdateAll();
  tracker.block({
    code: STOPPED,
    message: `the watch stopped${describePlace(cause)}: ${cause.code}: ${cause.message}`,
    fix: isUsedUp(error)
      ? 'fix the cause, or start a worker; the watch starts again by itself, or at once when you send resume'
      : 'fix the cause, then resume',
  });
  tracker.recordMilestone('watch');
}

function runWatchStep(run: Run, { once }: { once?: true } = {}): Promise<WatchEvent> {
  const { watched, loadedUntilMs } = run.state;
  const listTables = (isListed: (row: TableStatus) => boolean): TableName[] =>
    run.tracker.status.tables.filter(isListed).map(({ table }) => table);
  const rechecksPlan = once ?? (waitsForPlanFacts(run) || undefined);
  const input = {
    run: run.ref,
    peerIds: run.state.peers.filter(({ isBeingAdded }) => !isBeingAdded).map(({ id }) => id),
    shippingIds: run.state.peers.filter(({ state }) => state === 'shipping').map(({ id }) => id),
    leftOut: listTables(({ leftOutBy }) => leftOutBy !== undefined),
    leftBehind: run.tracker.status.leftBehind?.map(({ table }) => table) ?? [],
    notBegun: listTables(({ attempts }) => attempts === 0),
    notRestored: listTables(({ phase }) => !ON_TARGET.has(phase)),
    seen: watched.seen.map(({ key }) => key),
    heldWals: run.tracker.status.heldWals,
    links: listLinks(run.plan),
    loadedUntilMs,
    unloggedFrom: watched.unloggedFrom,
    targetWrites: listTargetWrites(run.tracker.status),
    tunedDiskLimitPercent: run.requests.copyLimits.diskLimitPercent,
    ...(run.tracker.status.requested && { isMoving: true as const }),
    ...(isCutoverNear(run) && { gate: { acceptWarnings: run.plan.request.acceptWarnings, rechecksPlan } }),
  };
  const what = 'disk, schemas, bulk loads, unlogged writes, foreign changes';
  if (!once) return step('watchClusters', input, { summary: `watch ${what}` });
  // A cutover may be waiting for this check, so a lost worker must be detected within seconds.
  return step('watchClusters', { ...input, once }, { summary: `look once more at ${what}`, kind: 'watch' });
}
