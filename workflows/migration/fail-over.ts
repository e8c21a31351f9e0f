import { CancellationScope } from '@temporalio/workflow';
import { cleanUpAfterFailover } from '../flow/migration/cutover/remove-peer-and-clean-up.ts';
import { openAfterFailover } from '../flow/migration/failover/open-after-failover.ts';
import {
  cleanUpWithoutSource,
  isCompletedWhileHeld,
  secureOldSource,
} from '../flow/migration/failover/secure-old-source.ts';
import { waitForFailback } from '../flow/migration/failover/wait-for-failback.ts';
import { HistoryIsLong } from '../flow/migration/history-limit.ts';
import { MUST_FINISH } from '../flow/migration/retry-on-resume.ts';
import type { Ending, Run } from '../flow/migration/run.ts';
import { unless } from '../flow/migration/unless.ts';
import { dropWayBack } from '../flow/migration/way-back/prepare-way-back.ts';
import { ignoreCancellation } from '../flow/workflow-failure.ts';

/** Runs a failover. It begins when an operator has confirmed the failover, and cannot be undone. */
export async function failOver(run: Run, abandoned: Promise<unknown>): Promise<Ending> {
  await openAfterFailover(run); // Sets the mark, opens the tables and switches the clients, without the source.
  run.state.finishedPhases.push('fail-over');
  return waitAfterFailover(run, abandoned);
}

/** Waits for the source and then for an operator, possibly for months. After continue-as-new, the run resumes here. */
export async function waitAfterFailover(run: Run, abandoned: Promise<unknown>): Promise<Ending> {
  const hasReturned = run.state.finishedPhases.includes('old-source') || (await settleOldSource(run, abandoned));
  const next = hasReturned ? await waitForFailback(run) : undefined;
  if (next !== undefined) return { next };
  run.tracker.enter('done');
  return { report: run.tracker.toReport() };
}

/** @returns false if an operator has given up on the source. */
async function settleOldSource(run: Run, abandoned: Promise<unknown>): Promise<boolean> {
  // A cutover may have prepared a way back, for which the target retains WALs. Start its removal now, although it can
  // only finish once the source answers.
  const dropping = new CancellationScope();
  const dropped = dropping.run(() => dropWayBack(run, MUST_FINISH)).catch(ignoreCancellation);
  const source = await secureOldSource(run, abandoned); // Disables the source's peers, and fences its tables.
  if (source !== 'secured') dropping.cancel();
  const cleanUp = async (): Promise<true> => {
    await Promise.race([dropped, CancellationScope.current().cancelRequested]);
    await cleanUpAfterFailover(run);
    return true;
  };
  const isCleanedUp = source === 'secured' && (await unless(() => isCompletedWhileHeld(run), cleanUp)) === true;
  dropping.cancel();
  await dropped;
  if (source === 'still-away') throw new HistoryIsLong();
  if (!isCleanedUp) await cleanUpWithoutSource(run);
  run.state.finishedPhases.push('old-source');
  return isCleanedUp;
}
