import { CancellationScope, condition } from '@temporalio/workflow';
import type { TableName } from '../../contract/names.ts';
import { isUsedUp, isWornOut, toPauseMs, type RetryPause } from '../../flow/held-steps.ts';
import { peerIds, plannedWave, type Run } from './run.ts';
import { step } from '../../flow/step-proxies.ts';
import { takeEvent, takeEventBack } from './watch-events.ts';
import { describePlace, hasEnded, isCancelled, isStopped, toCause } from '../../flow/workflow-failure.ts';
import type { WatchMemory } from '../../contract/migration/carried-run.ts';
import type { MigrationPlan } from '../../contract/migration/plan.ts';
import type { SeenEvent, StandingWatch, WatchEvent } from '../../contract/migration/run-watch.ts';
import type { TablePhase } from '../../contract/migration/status.ts';

/**
 * Watches both clusters beside the work: one heartbeating step that returns when a decision changes, so that days of
 * watching cost a handful of events (H35). What it sees becomes a blocker or a notice.
 */
export class Watch {
  readonly #run: Run;
  readonly #memory: WatchMemory;
  #scope: CancellationScope | undefined;
  #ended: Promise<void> = Promise.resolve();

  constructor(run: Run) {
    this.#run = run;
    this.#memory = run.watched;
  }

  start(): void {
    this.#run.live.unblock('watch');
    this.#begin();
  }

  #begin(stoppedBy?: unknown): void {
    this.#scope = new CancellationScope();
    this.#ended = this.#scope.run(() => this.#watch(stoppedBy));
  }

  /**
   * Starts again with the present peers and tables, after either changed. What was reported of a table that was copied again
   * counts again if it still holds; a bulk load stays in the WALs and is in the new copy.
   */
  async restart(copiedAgain?: TableName): Promise<void> {
    await this.stop();
    this.#memory.seen = this.#memory.seen.filter(
      ({ table, kind }) => table === undefined || table !== copiedAgain || kind === 'bulk-load',
    );
    this.start();
  }

  /** They were added again: one that is removed after this counts as well. */
  async forgetPeers(): Promise<void> {
    this.#memory.seen = this.#memory.seen.filter(({ kind }) => kind !== 'peer-changed');
    this.#run.live.unblock('peer-changed');
    await this.restart();
  }

  async stop(): Promise<void> {
    this.#scope?.cancel();
    await this.#ended;
  }

  async #watch(error?: unknown): Promise<void> {
    for (let stoppedBy = error; ;) {
      const sinceMs = Date.now();
      try {
        if (stoppedBy !== undefined) await this.#untilSeeing(stoppedBy);
        stoppedBy = undefined;
        this.#take(await this.#look());
      } catch (failure) {
        if (isStopped(failure)) return;
        // After its end, by a reset: the undo finds out the same, and says it.
        if (hasEnded(failure)) return this.#run.inbox.stopWork();
        stoppedBy = isWornOut(failure, sinceMs) ? undefined : failure;
      }
    }
  }

  #look(how: { once?: true } = {}): Promise<WatchEvent> {
    const { plan, ref, live, loadedUntilMs } = this.#run;
    const input = {
      run: ref,
      peerIds: peerIds(this.#run),
      tables: plannedWave(this.#run),
      sinceMs: Date.parse(plan.createdAt),
      // A copy begins after the scope was set. If someone removes it while no watch looks, it is seen all the same.
      scoped: live.status.tables.flatMap(({ table, attempts }) => (attempts > 0 ? [table] : [])),
      restored: live.status.tables.flatMap(({ table, phase }) => (ON_TARGET.has(phase) ? [table] : [])),
      seen: this.#memory.seen.map(({ key }) => key),
      loadedUntilMs,
      accepted: plan.findings.map(({ code }) => code).filter((code) => code.startsWith('peer.matches-table:')),
      unloggedFrom: this.#memory.unloggedFrom,
      diskLimitPercent: plan.request.diskLimitPercent,
      ...(plan.request.standing ? { standing: toStandingWatch(plan) } : {}),
      ...how,
    };
    const verb = how.once ? 'look once more at' : 'watch';
    return step('watchRun', input, {
      summary: `${verb} disk, schemas, bulk loads, unlogged writes, foreign changes`,
    });
  }

  /**
   * Checks everything now, without waiting for the watch in the background. A check that fails blocks the run: the gate
   * opens, and writes are stopped, only after a check that succeeded.
   */
  async lookNow(): Promise<void> {
    const before = this.#memory.seen;
    try {
      this.#take(await this.#look({ once: true }));
    } catch (error) {
      if (isCancelled(error) || hasEnded(error)) throw error;
      this.#blockAsStopped(error);
      if (!isUsedUp(error)) return;
      // The watch beside may see, but what it missed is not known before a look at everything.
      await this.stop();
      this.#begin(error);
      return;
    }
    // The watch beside goes by what is standing now, or it would not tell when that is over.
    if (this.#memory.seen !== before) await this.restart();
  }

  /**
   * Whole tables were proven after the last look: unlogged writes count from that look on, so that one of them, perhaps to
   * another table, does not cost a whole compare at each approval.
   */
  async forgetUnlogged(): Promise<void> {
    if (this.#memory.unlogged === undefined) {
      this.#run.recompareWhole = true;
      return;
    }
    this.#memory.unloggedFrom = this.#memory.unlogged;
    this.#memory.seen = this.#memory.seen.filter(({ kind }) => kind !== 'unlogged-writes');
    await this.restart();
  }

  #take(event: WatchEvent): void {
    const { live } = this.#run;
    this.#memory.unlogged = event.unlogged ?? this.#memory.unlogged;
    if (event.heldWals) live.update({ heldWals: event.heldWals });
    for (const one of event.events ?? [event]) {
      if (one.gone === true) this.#takeBack(one.key);
      else if (!this.#memory.seen.some(({ key }) => key === one.key)) this.#raise(one);
    }
  }

  #raise(event: WatchEvent): void {
    this.#memory.seen = [...this.#memory.seen, { ...event, atMs: Date.now() }];
    takeEvent(this.#run, event, this.#standingLike(event));
  }

  /** Several of a kind stand under one blocker: it goes with the last of them. */
  #takeBack(gone: string): void {
    const known = this.#memory.seen.find(({ key }) => key === gone);
    if (known === undefined) return;
    this.#memory.seen = this.#memory.seen.filter((event) => event !== known);
    takeEventBack(this.#run, known, this.#standingLike(known));
  }

  #standingLike(event: WatchEvent): SeenEvent[] {
    return this.#memory.seen.filter(({ kind, table }) => kind === event.kind && table === event.table);
  }

  /**
   * Blind is not clean: without the watch nothing is cut over. What heals, such as a worker that died, needs no one: a look
   * at everything that succeeds lifts this. Anything else waits for `resume`.
   */
  async #untilSeeing(error: unknown): Promise<void> {
    const { live } = this.#run;
    const isLifted = (): boolean => !live.isBlockedBy('watch');
    const sinceMs = Date.now();
    for (let last = error; ;) {
      this.#blockAsStopped(last);
      if (!isUsedUp(last)) return condition(isLifted);
      if (await condition(isLifted, toPauseMs(AGAIN, sinceMs), { summary: 'the watch starts again' })) return;
      try {
        this.#take(await this.#look({ once: true }));
        return live.unblock('watch');
      } catch (lookError) {
        if (isStopped(lookError)) throw lookError;
        last = lookError;
      }
    }
  }

  #blockAsStopped(error: unknown): void {
    const { live } = this.#run;
    const cause = toCause(error);
    // No one sees the unlogged writes of the blind time.
    this.#run.recompareWhole = true;
    live.block({
      code: 'watch',
      message: `the watch stopped${describePlace(cause)}: ${cause.code}: ${cause.message}`,
      fix: isUsedUp(error) ? AGAIN_FIX : 'fix the cause, then resume',
    });
  }
}

const ON_TARGET: ReadonlySet<TablePhase> = new Set(['restored', 'verified', 'mismatch']);

const AGAIN: RetryPause = { leastMs: 10_000, mostMs: 600_000 };
const AGAIN_FIX = 'fix the cause, or start a worker; the watch starts again by itself, or at once when you send resume';

function toStandingWatch({ request, tables, target }: MigrationPlan): StandingWatch {
  return { patterns: request.tables, known: tables.map(({ table }) => table), clusterKey: target.clusterKey };
}
