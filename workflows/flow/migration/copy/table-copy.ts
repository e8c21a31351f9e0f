import {
  CancellationScope,
  condition,
  defineQuery,
  defineSignal,
  setCurrentDetails,
  setHandler,
} from '@temporalio/workflow';
import { CHILD_MESSAGES } from '../../../contract/children.ts';
import type { CopyPaceChange, CopyPaceLimits } from '../../../contract/copy.ts';
import { toMarkdownCode, toMarkdownText } from '../../../contract/markdown.ts';
import type { BootstrapTableInput } from '../../../contract/migration/bootstrap.ts';
import type { BootstrapStatus, TablePhase } from '../../../contract/migration/status.ts';
import { toIso } from '../../../contract/quantities.ts';
import { STATUS_QUERY } from '../../../contract/workflow-types.ts';
import { createChildBoard } from '../../child-board.ts';
import { isDryRun } from '../../dry-run.ts';
import { setHeldStepBoard } from '../../held-steps.ts';
import { isCancelled } from '../../workflow-failure.ts';
import { withFewSignals } from '../wait-for-next-round.ts';

export const setPace = defineSignal<[CopyPaceChange]>(CHILD_MESSAGES.setPace);

export function isSameSpeed(one: CopyPaceLimits, other: CopyPaceLimits): boolean {
  return one.mappers === other.mappers && one.bandwidthMb === other.bandwidthMb;
}

/** The state of one table's child workflow: its status, and the limits that the parent may change while it copies. */
export class TableCopy {
  readonly input: BootstrapTableInput;
  #status: BootstrapStatus;
  #pace: CopyPaceChange;
  /** How many times a job was stopped because the limits changed. The number is part of the next job's name. */
  #changes = 0;
  #runningJob: CancellationScope | undefined;

  constructor(input: BootstrapTableInput) {
    const { table, generation, mappers, bandwidthMb } = input;
    this.input = input;
    this.#pace = { mappers, bandwidthMb };
    const since = toIso(Date.now());
    this.#status = {
      table: table.table,
      phase: 'waiting',
      since,
      generation,
      sizeBytes: table.sizeBytes,
      copiedBytes: 0,
    };
  }

  get status(): BootstrapStatus {
    return this.#status;
  }

  /**
   * Registers the child workflow's handlers. A step that keeps failing waits until its cluster answers again, and the
   * parent gets one signal for each cause.
   */
  listen(): void {
    const board = createChildBoard(
      () => this.#status.table,
      (held) => this.#update({ held }),
    );
    setHeldStepBoard(withFewSignals(board));
    setHandler(defineQuery<BootstrapStatus>(STATUS_QUERY), () => this.#status, {
      description: 'Phase of this table, as JSON.',
    });
    setHandler(setPace, (pace) => this.#changePace(pace));
  }

  enter(phase: TablePhase, change?: Partial<BootstrapStatus>): void {
    this.#update({ ...change, phase, since: toIso(Date.now()) });
  }

  /** Waits while an operator has paused the run. It ignores quiet hours, which stop only the copy jobs. */
  async waitWhilePaused(): Promise<void> {
    while (this.#pace.paused === true) await condition(() => this.#pace.paused !== true);
  }

  /**
   * Runs one job, and restarts it whenever its limits change. The restarted job skips the files that are already
   * copied.
   */
  async runJob<T>(job: (limits: CopyPaceLimits & { change: number }) => Promise<T>): Promise<T> {
    const outside = CancellationScope.current();
    const mayStart = (): boolean => this.#pace.quiet === undefined && this.#pace.paused !== true;
    for (;;) {
      while (!mayStart()) await condition(mayStart);
      const { mappers, bandwidthMb } = this.#pace;
      const change = this.#changes;
      this.#runningJob = new CancellationScope();
      try {
        return await this.#runningJob.run(() => job({ mappers, bandwidthMb, change }));
      } catch (error) {
        const hasNewLimits = this.#changes !== change && isCancelled(error) && !outside.consideredCancelled;
        if (!hasNewLimits) throw error;
      } finally {
        this.#runningJob = undefined;
      }
    }
  }

  #changePace(pace: CopyPaceChange): void {
    const mayFinish = pace.quiet !== 'stop' && isSameSpeed(pace, this.#pace);
    this.#pace = pace;
    if (mayFinish) return;
    this.#changes += 1;
    this.#runningJob?.cancel();
  }

  #update(change: Partial<BootstrapStatus>): void {
    this.#status = { ...this.#status, ...change };
    if (isDryRun()) return;
    const { phase, table, generation, since, held } = this.#status;
    const why = held === undefined ? '' : `\n\n**Waits**: ${toMarkdownText(held, 500)}`;
    setCurrentDetails(`**${phase}** of ${toMarkdownCode(table)}, try ${generation}, since ${since}${why}`);
  }
}
