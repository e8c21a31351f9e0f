import { condition, patched } from '@temporalio/workflow';
import type { FenceInput } from '../../../contract/migration/fencing.ts';
import { isDryRun } from '../../dry-run.ts';
import { step } from '../../step-proxies.ts';
import { isCancelled, toCause } from '../../workflow-failure.ts';
import { getLiveWave, type Run } from '../run.ts';
import { markPatch } from '../../retired-patches.ts';

/**
 * How often `warmFenceGuard` is called. That step starts a fence guard's JVM in advance, and the JVM exits an hour
 * after the last call.
 */
const RENEWED_EVERY = '45 minutes';

/** Starts the guard early. Its JVM needs up to half a minute, and an approval may come as soon as the gate opens. */
export function warmGuardBeforeGate(run: Run): void {
  const isCompared = (): boolean => run.state.finishedPhases.includes('verify');
  // WARNING: this name is in recorded histories; never rename it.
  if (!isCompared() && (isDryRun() || patched('warms-guard-early'))) keepGuardWarm(run, () => !isCompared());
}

/**
 * Keeps a fence guard's JVM running while the gate is open. Otherwise the cutover would start a few seconds later.
 *
 * @param isGateAhead also keeps the JVM running before the gate opens, for as long as it returns true.
 */
export function keepGuardWarm(run: Run, isGateAhead: () => boolean = () => false): void {
  const { tracker } = run;
  run.background.start('warm-guard', async () => {
    for (let lastNotice = ''; ;) {
      const input = toWarmInput(run);
      try {
        await step('warmFenceGuard', input, { summary: 'keep a fence guard warm' });
      } catch (error) {
        if (isCancelled(error)) throw error;
        const notice = `no fence guard is ready, so a cutover will start some seconds later: ${toCause(error).message}`;
        if (notice !== lastNotice) tracker.notice(notice);
        lastNotice = notice;
      }
      const warmed = JSON.stringify(input.tables);
      const isOutdated = (): boolean => tracker.status.canCutOver && JSON.stringify(toWarmInput(run).tables) !== warmed;
      const timer = { summary: 'until the waiting fence guard is renewed' };
      markPatch('follows-changes');
      await condition(isOutdated, RENEWED_EVERY, timer);
      await condition(() => tracker.status.canCutOver || isGateAhead());
    }
  });
}

function toWarmInput(run: Run): Pick<FenceInput, 'run' | 'fence' | 'tables'> {
  const tables = getLiveWave(run).map(({ table, readOnlyBefore }) => ({ table, readOnlyBefore }));
  return { run: run.ref, fence: run.plan.request.cutover.fence, tables };
}
