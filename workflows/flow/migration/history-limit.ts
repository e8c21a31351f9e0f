import { CancellationScope, CancelledFailure, condition, workflowInfo } from '@temporalio/workflow';
import { isDryRun } from '../dry-run.ts';
import { isCancelled } from '../workflow-failure.ts';
import { checkRunAge, isRunOld } from './run-age.ts';

/** Ends the recipe in this run of the workflow. To the code in between it is a cancellation, which no phase retries. */
export class HistoryIsLong extends CancelledFailure {
  constructor() {
    super('The history is long or old, so a new run continues.');
  }
}

/** Multiples of the size at which the server first suggested a new run. Temporal terminates a run at about 12. */
const INTERRUPTS_WAITS_AT = 1.5;
const INTERRUPTS_ANYTHING_AT = 6;

/**
 * Decides when the recipe stops, so that a new run continues it. Temporal terminates a run whose history is too long (H35), and
 * then nothing watches the WALs that the source retains. An old run continues as new too, but only while it waits.
 */
export class HistoryLimit {
  #suggestedAt: { events: number; bytes: number } | undefined;
  #protectedWork = 0;

  get isLong(): boolean {
    return !isDryRun() && (workflowInfo().continueAsNewSuggested || this.#isOldAndIdle());
  }

  /** Call it where no step of the phase is open. @throws HistoryIsLong */
  stopIfLong(): void {
    if (!isDryRun()) checkRunAge();
    if (this.isLong) throw new HistoryIsLong();
  }

  /** Work that is expensive to repeat, such as the copy of a table, is interrupted only as a last resort. */
  async protect<T>(work: () => Promise<T>): Promise<T> {
    this.#protectedWork += 1;
    try {
      return await work();
    } finally {
      this.#protectedWork -= 1;
    }
  }

  /**
   * Cancels a phase that does not come to `stopIfLong`, since it waits for an operator or a cluster while the background tasks
   * fill the history. The phase and its children have ended before this throws.
   *
   * @throws HistoryIsLong
   */
  async interruptIfTooLong(phase: () => Promise<void>, mayInterrupt: () => boolean): Promise<void> {
    const scope = new CancellationScope();
    let hasEnded = false;
    const working = scope.run(phase).finally(() => (hasEnded = true));
    // The failure is thrown below.
    working.catch(() => undefined);
    await CancellationScope.nonCancellable(() => condition(() => hasEnded || (this.#isTooLong() && mayInterrupt())));
    if (hasEnded) return working;
    scope.cancel();
    // A phase whose last step was about to end finishes in spite of the cancel.
    await working.catch((error: unknown) => {
      throw isCancelled(error) ? new HistoryIsLong() : error;
    });
  }

  #isOldAndIdle(): boolean {
    return isRunOld() && this.#protectedWork === 0;
  }

  #isTooLong(): boolean {
    if (!this.isLong) return false;
    if (this.#isOldAndIdle()) return true;
    const { historyLength: events, historySize: bytes } = workflowInfo();
    this.#suggestedAt ??= { events, bytes };
    const factor = this.#protectedWork > 0 ? INTERRUPTS_ANYTHING_AT : INTERRUPTS_WAITS_AT;
    return events > factor * this.#suggestedAt.events || bytes > factor * this.#suggestedAt.bytes;
  }
}
