import { CancellationScope, condition, workflowInfo } from '@temporalio/workflow';
import { isCancelled } from '../../flow/workflow-failure.ts';
import type { EarlyHandOver } from './early-hand-over.ts';

/** Work that goes on when Temporal wants another run may end by itself, until the history is this many times as long. */
const MOST = 3;

/**
 * Stops whatever keeps a standing replication from its next run: a cluster that is away for weeks, or a person who does not
 * answer. Temporal terminates a run whose history is too long (H35), and then no one watches the clusters. The next run does
 * again what was stopped.
 */
export async function untilTooLong(handOver: EarlyHandOver, work: () => Promise<void>): Promise<void> {
  const scope = new CancellationScope();
  const isTooLong = watchLength();
  let isOver = false;
  let isCut = false;
  const working = scope.run(work).finally(() => (isOver = true));
  working.catch(() => undefined);
  // A cancel from outside ends the work first, as it would without this.
  await CancellationScope.nonCancellable(() => condition(() => isOver || isTooLong() || handOver.asked !== undefined));
  if (!isOver) {
    isCut = true;
    scope.cancel();
  }
  try {
    await (isCut ? handOver.waitForStopped(working) : working);
  } catch (error) {
    if (!isCut || !isCancelled(error)) throw error;
  }
}

function watchLength(): () => boolean {
  let suggested: { events: number; bytes: number } | undefined;
  return () => {
    const { continueAsNewSuggested, historyLength: events, historySize: bytes } = workflowInfo();
    if (continueAsNewSuggested) suggested ??= { events, bytes };
    return suggested !== undefined && (events > MOST * suggested.events || bytes > MOST * suggested.bytes);
  };
}
