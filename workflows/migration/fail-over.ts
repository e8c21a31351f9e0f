import { CancellationScope } from '@temporalio/workflow';
import { cleanUpAfterFailover } from '../flow/migration/cutover/remove-peer-and-clean-up.ts';
import { openAfterFailover } from '../flow/migration/failover/open-after-failover.ts';
import { cleanUpWithoutSource, secureOldSource } from '../flow/migration/failover/secure-old-source.ts';
import { waitForFailback } from '../flow/migration/failover/wait-for-failback.ts';
import { MUST_FINISH } from '../flow/migration/retry-on-resume.ts';
import type { Ending, Run } from '../flow/migration/run.ts';
import { dropWayBack } from '../flow/migration/way-back/prepare-way-back.ts';
import { ignoreCancellation } from '../flow/workflow-failure.ts';

/** The recipe of a failover. It begins when an operator has confirmed it, and only goes forward. */
export async function failOver(run: Run, abandoned: Promise<unknown>): Promise<Ending> {
  await openAfterFailover(run); // The mark, the tables and the clients, all without the source.
  // A cutover may have prepared a way back, for which the target retains WALs. Its removal ends only with the source.
  const dropping = new CancellationScope();
  const dropped = dropping.run(() => dropWayBack(run, MUST_FINISH)).catch(ignoreCancellation);
  const hasReturned = await secureOldSource(run, abandoned); // Its peers are disabled, and its tables fenced.
  if (!hasReturned) dropping.cancel();
  await dropped;
  await (hasReturned ? cleanUpAfterFailover(run) : cleanUpWithoutSource(run));
  const next = hasReturned ? await waitForFailback(run) : undefined;
  if (next !== undefined) return { next };
  run.tracker.enter('done');
  return { report: run.tracker.toReport() };
}
