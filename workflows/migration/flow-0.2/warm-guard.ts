import { CancellationScope, sleep, workflowInfo } from '@temporalio/workflow';
import { plannedWave, type Run } from './run.ts';
import { step } from '../../flow/step-proxies.ts';
import { ignoreCancellation, isCancelled, toCause } from '../../flow/workflow-failure.ts';

/** A warm guard ends by itself an hour after the last look at it. */
const RENEWED_EVERY = '45 minutes';
/** Each look stays in the history as a few events. */
const LONG_HISTORY = 20_000;

/** Starts when a digest is shown: a person who approves it must not wait for a JVM. Called again it changes nothing. */
export function keepGuardWarm(run: Run): void {
  if (run.warming !== undefined) return;
  const scope = new CancellationScope();
  run.warming = { scope, ended: scope.run(() => warmForEver(run)).catch(ignoreCancellation) };
}

/** Waits for the step that may be on its way: what follows must not meet it. */
export async function endWarming(run: Run): Promise<void> {
  const { warming } = run;
  if (warming === undefined) return;
  delete run.warming;
  warming.scope.cancel();
  await warming.ended;
}

/** A failure is only a notice: without a warm guard, the cutover starts some seconds later. */
async function warmForEver(run: Run): Promise<void> {
  const { fence } = run.plan.request.cutover;
  const tables = plannedWave(run).map(({ table, readOnlyBefore }) => ({ table, readOnlyBefore }));
  let told = '';
  while (workflowInfo().historyLength < LONG_HISTORY) {
    try {
      await step('warmFenceGuard', { run: run.ref, fence, tables }, { summary: 'keep a fence guard warm' });
    } catch (error) {
      if (isCancelled(error)) throw error;
      const { message } = toCause(error);
      if (message !== told)
        run.live.notice(`no fence guard is ready, so a cutover will start some seconds later: ${message}`);
      told = message;
    }
    await sleep(RENEWED_EVERY);
  }
}
