import { CancellationScope, condition, defineSignal, setHandler } from '@temporalio/workflow';
import { type CopyPaceChange, type CopyPaceLimits, shareBandwidth } from '../../contract/copy.ts';
import { CHILD_MESSAGES } from '../../contract/children.ts';
import type { MigrationRequest } from '../../contract/migration/plan.ts';
import { isCancelled } from '../workflow-failure.ts';
import type { Run } from './run.ts';

const setPace = defineSignal<[CopyPaceChange]>(CHILD_MESSAGES.setPace);

/** How fast one table is copied, which a person may change while a copy is running. */
export class CopyPace {
  #limits: CopyPaceLimits;
  #changes = 0;
  #isQuiet = false;
  #isPaused = false;
  #running: CancellationScope | undefined;

  constructor({ mappers, bandwidthMb }: CopyPaceLimits) {
    this.#limits = { mappers, bandwidthMb };
  }

  /** Called in the child of a table, before its first await. */
  listen(): this {
    setHandler(setPace, (limits) => this.change(limits));
    return this;
  }

  /** Stops the running copy if its limits change, or if quiet hours stop copies. The next one skips copied files. */
  change({ quiet, paused = false, ...limits }: CopyPaceChange): void {
    const mayFinish = quiet !== 'stop' && isSameSpeed(limits, this.#limits);
    this.#limits = limits;
    this.#isQuiet = quiet !== undefined;
    this.#isPaused = paused;
    if (mayFinish) return;
    this.#changes += 1;
    this.#running?.cancel();
  }

  /** Waits for the end of a pause, but not of quiet hours: these stop only copies. */
  async untilNotPaused(): Promise<void> {
    while (this.#isPaused) await condition(() => !this.#isPaused);
  }

  /** Runs one copy, and again with the new limits whenever they change. `change` counts these, for the names of jobs. */
  async run<T>(copy: (limits: CopyPaceLimits & { change: number }) => Promise<T>): Promise<T> {
    const outside = CancellationScope.current();
    for (;;) {
      while (this.#isQuiet || this.#isPaused) await condition(() => !this.#isQuiet && !this.#isPaused);
      const change = this.#changes;
      this.#running = new CancellationScope();
      try {
        return await this.#running.run(() => copy({ ...this.#limits, change }));
      } catch (error) {
        const isChanged = this.#changes !== change && isCancelled(error) && !outside.consideredCancelled;
        if (!isChanged) throw error;
      } finally {
        this.#running = undefined;
      }
    }
  }
}

/** The limits of the request with later changes, and for each copy its share of the total bandwidth. */
export function copyLimitsOf({ plan, inbox }: Run): MigrationRequest['copy'] {
  return shareBandwidth({ ...plan.request.copy, ...inbox.copyLimits }, plan.tables.length);
}

/** Runs in the migration until the copy has ended. The limits may have changed since it began with `pace`. */
export async function passPaceOn(
  run: Run,
  { child, pace }: { child: { signal: SignalChild }; pace: CopyPaceLimits },
): Promise<void> {
  for (let told: CopyPaceChange = pace; ;) {
    await condition(() => !isSamePace(told, toPace(run)));
    told = toPace(run);
    // A child that has just ended hears nothing any more.
    await child.signal(setPace, told).catch(() => undefined);
  }
}

type SignalChild = (signal: typeof setPace, change: CopyPaceChange) => Promise<void>;

function toPace(run: Run): CopyPaceChange {
  const { mappers, bandwidthMb } = copyLimitsOf(run);
  const pace = { mappers, bandwidthMb, ...(run.live.status.paused ? { paused: true } : {}) };
  if (!run.live.isBlockedBy('quiet-hours')) return pace;
  return { ...pace, quiet: run.plan.request.quietHours?.stop === true ? 'stop' : 'finish' };
}

function isSamePace(one: CopyPaceChange, other: CopyPaceChange): boolean {
  return isSameSpeed(one, other) && one.quiet === other.quiet && one.paused === other.paused;
}

function isSameSpeed(one: CopyPaceLimits, other: CopyPaceLimits): boolean {
  return one.mappers === other.mappers && one.bandwidthMb === other.bandwidthMb;
}
