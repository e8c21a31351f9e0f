import { condition, sleep } from '@temporalio/workflow';
import { step } from '../../step-proxies.ts';
import { isCancelled, toCause } from '../../workflow-failure.ts';
import { getLiveWave, type Run } from '../run.ts';

/** A warm guard ends by itself an hour after the last call. */
const RENEWED_EVERY = '45 minutes';

/** Keeps a fence guard's JVM loaded while the gate is open. Without one, the cutover starts some seconds later. */
export function keepGuardWarm(run: Run): void {
  const { plan, ref, tracker } = run;
  run.background.start('warm-guard', async () => {
    for (let lastNotice = ''; ;) {
      const tables = getLiveWave(run).map(({ table, readOnlyBefore }) => ({ table, readOnlyBefore }));
      const input = { run: ref, fence: plan.request.cutover.fence, tables };
      try {
        await step('warmFenceGuard', input, { summary: 'keep a fence guard warm' });
      } catch (error) {
        if (isCancelled(error)) throw error;
        const notice = `no fence guard is ready, so a cutover will start some seconds later: ${toCause(error).message}`;
        if (notice !== lastNotice) tracker.notice(notice);
        lastNotice = notice;
      }
      await sleep(RENEWED_EVERY, { summary: 'until the waiting fence guard is renewed' });
      await condition(() => tracker.status.canCutOver);
    }
  });
}
