import { CancellationScope, CancelledFailure, condition, workflowInfo } from '@temporalio/workflow';
import { isDryRun } from '../dry-run.ts';
import { isCancelled } from '../workflow-failure.ts';
import { isRunOld } from './run-age.ts';

/**
 * Interrupts the running phase, so that the workflow can continue as new. It extends `CancelledFailure`, so that the
 * phase is not retried as it would be after a failure.
 */
export class HistoryIsLong extends CancelledFailure {
  constructor() {
    super('The history is long or old, so a new run continues.');
  }
}

/**
 * The history sizes at which a waiting phase is interrupted. The second applies while expensive work, such as a copy or
 * a compare, is running (see `protect`). Both are multiples of the size at which the server first suggested
 * continue-as-new. Temporal terminates a run at about 12 times that size.
 */
const INTERRUPTS_WAITS_AT = 1.5;
const INTERRUPTS_ANYTHING_AT = 6;

/**
 * Decides when the phases stop, so that the workflow can continue as new. Temporal terminates a run whose history is
 * too long (H35), and then nothing would watch the WALs that the source retains. A run that is a week old also
 * continues as new, even with a short history, but only while it waits.
 */
export class HistoryLimit {
  #suggestedAt: { events: number; bytes: number } | undefined;
  #protectedWork = 0;

  get isLong(): boolean {
    return !isDryRun() && (workflowInfo().continueAsNewSuggested || this.#isOldAndIdle());
  }

  /**
   * Call this only where no step of the phase is running.
   *
   * @throws HistoryIsLong
   */
  stopIfLong(): void {
    if (this.isLong) throw new HistoryIsLong();
  }

  /** Runs work that is expensive to repeat, such as the copy of a table. It is interrupted only as a last resort. */
  async protect<T>(work: () => Promise<T>): Promise<T> {
    this.#protectedWork += 1;
    try {
      return await work();
    } finally {
      this.#protectedWork -= 1;
    }
  }

  /**
   * Runs a phase, and cancels it if the history grows too long. A phase that waits for an operator or a cluster never
   * reaches `stopIfLong`, while the background tasks keep adding events. The phase and its children have ended before
   * this throws.
   *
   * @throws HistoryIsLong
   */
  async interruptIfTooLong(phase: () => Promise<void>, mayInterrupt: () => boolean): Promise<void> {
    const scope = new CancellationScope();
    let hasEnded = false;
    const working = scope.run(phase).finally(() => (hasEnded = true));
    // Avoid an unhandled rejection. The failure is thrown below.
    working.catch(() => undefined);
    await CancellationScope.nonCancellable(() => condition(() => hasEnded || (this.#isTooLong() && mayInterrupt())));
    if (hasEnded) return working;
    scope.cancel();
    // The phase may still finish in spite of the cancel, if its last step was about to end.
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
