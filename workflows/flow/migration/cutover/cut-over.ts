import { formatDuration } from '../../../contract/quantities.ts';
import { CancellationScope } from '@temporalio/workflow';
import type { Approval } from '../../../contract/migration/messages.ts';
import type { CutoverForecast } from '../../../contract/migration/fencing.ts';
import { openAttempt, type Attempt } from './cutover-attempt.ts';
import { hasCutOver } from './marks.ts';
import { MUST_FINISH as policy, retryOnResume } from '../retry-on-resume.ts';
import { predictPause } from './predict-pause.ts';
import { BEHIND } from '../verify/follow-writes.ts';
import { fenceAndProve, followWals } from './fence-and-prove.ts';
import { runSideBySide } from '../../bounded.ts';
import { getWave, type Run } from '../run.ts';
import { step } from '../../step-proxies.ts';
import { setUrgentTaskQueue } from '../../urgent-queue.ts';
import { failWith, isCancelled, isTimedOut, toCause } from '../../workflow-failure.ts';

/**
 * One attempt to cut over. It predicts the pause, arms the guard, fences the source, drains the peers, compares, and sets the
 * mark, all within `maxWritePause`. Any failure before the mark gives writes back to the source.
 *
 * @param checks `findLapse` is called right before the fence, since the approval can lapse during a forecast of minutes.
 * @throws CancelledFailure when the migration was cancelled before the mark; the source takes writes again then.
 */
export async function cutOver(run: Run, approval: Approval, checks: ApprovalChecks): Promise<'cut-over' | 'unfenced'> {
  run.tracker.enter('cutting-over');
  const attempt = openAttempt(run, approval.by);
  let isGuarded = false;
  try {
    const forecast = await prepare(run, attempt, checks);
    // No `await` lies between this check and the guard, from which on messages are refused. So each accepted one is obeyed.
    const why = checks.findLapse();
    if (why !== undefined)
      throw failWith(
        'cutover.failed',
        `Nothing was fenced: the approval by ${approval.by} is no longer valid: ${why}.`,
      );
    isGuarded = true;
    run.tracker.unblock(BEHIND);
    await fenceToMark(run, attempt, forecast);
    return 'cut-over';
  } catch (error) {
    if (isGuarded && (await giveBack(run, attempt)) === 'cut-over') return 'cut-over';
    attempt.fail(error);
    // A cancelled migration is undone. After any other failure the run goes back to the gate.
    if (isCancelled(error) && (run.requests.cancel ?? run.requests.moves.withdrawnBy) !== undefined) throw error;
    return 'unfenced';
  }
}

interface ApprovalChecks {
  findLapse: () => string | undefined;
  proveAgain: () => Promise<void>;
}

/** Refuses a pause that cannot fit before anything is fenced (H15), and compares the rows that were written meanwhile. */
async function prepare(run: Run, attempt: Attempt, checks: ApprovalChecks): Promise<CutoverForecast> {
  const forecast = await attempt.time('predict', () => predictShortest(run, checks));
  run.tracker.setCutover(attempt.epoch, { predictedPauseMs: forecast.predictedPauseMs });
  if (!forecast.fits || getBoundMs(run, forecast) <= 0) throw failWith('cutover.too-slow', forecast.reason);
  await runSideBySide(
    () => checkSwitch(run, attempt),
    () => attempt.time('follow', () => followWals(run)),
  );
  return forecast;
}

async function checkSwitch(run: Run, attempt: Attempt): Promise<void> {
  const { switchClients: command } = run.plan.request.cutover;
  if (command === undefined) return;
  const input = { run: run.ref, command, tables: getWave(run).map(({ table }) => table) };
  await attempt.time('check-switch', () =>
    step('checkClientSwitch', input, { summary: `could ${command} switch now?` }),
  );
}

/**
 * Rows written since the last compare are compared while writes are stopped. If that would take too long, this compares
 * once more and predicts again. It stops when that has made the prediction less than 10 % shorter.
 */
async function predictShortest(run: Run, { findLapse, proveAgain }: ApprovalChecks): Promise<CutoverForecast> {
  for (let beforeMs = Number.POSITIVE_INFINITY; ;) {
    const forecast = await predictPause(run);
    const { fits, predictedPauseMs } = forecast;
    if (fits || predictedPauseMs > 0.9 * beforeMs || findLapse() !== undefined) return forecast;
    beforeMs = predictedPauseMs;
    await proveAgain();
    run.tracker.enter('cutting-over');
  }
}

/** Starts the guard, stops writes, proves that all data has arrived and sets the mark, all within the bound. */
async function fenceToMark(run: Run, attempt: Attempt, forecast: CutoverForecast): Promise<void> {
  const {
    armedForMs = 0,
    alone,
    urgentTaskQueue,
  } = await attempt.time('guard', () =>
    step(
      'startFenceGuard',
      { ...attempt.fence, deadlineMs: forecast.guardDeadlineMs },
      { summary: `arm a guard that gives writes back after ${formatDuration(forecast.guardDeadlineMs)}` },
    ),
  );
  if (alone !== undefined) run.tracker.notice(`only one fence guard watches attempt ${attempt.epoch}: ${alone}`);
  const boundMs = Math.max(1, getBoundMs(run, forecast) - armedForMs);
  setUrgentTaskQueue(urgentTaskQueue);
  attempt.startPause();
  const startedMs = Date.now();
  try {
    const leftMs = (): number => Math.max(0, boundMs - (Date.now() - startedMs));
    await CancellationScope.withTimeout(boundMs + LAST_RESORT_MS, async () => {
      const mostFenceMs = (forecast.guardDeadlineMs + forecast.predictedUnfenceMs) / 2;
      await fenceAndProve(run, { attempt, leftMs, mostFenceMs });
      await attempt.time('mark', () => setCutOverMark(run, attempt));
    });
  } catch (error) {
    const pausedMs = Date.now() - startedMs;
    if (!isTimedOut(error) && !(isCancelled(error) && pausedMs >= boundMs)) throw error;
    const limits = `Writes were fenced for ${formatDuration(pausedMs)} without a proof; the limit is ${formatDuration(boundMs)}`;
    throw failWith('cutover.too-slow', `${limits}. ${toCause(error).message}`);
  }
}

/** Each step ends at the bound and says what it waited for. After this extra time, a step that hangs is cancelled. */
const LAST_RESORT_MS = 2_000;

/** POINT OF NO RETURN. The workflow and the guard both try to create the mark, and the first of them decides. */
async function setCutOverMark({ ref }: Run, attempt: Attempt): Promise<void> {
  const winner = await step(
    'setMark',
    { run: ref, epoch: attempt.epoch, decision: 'cut-over', by: 'workflow' },
    { summary: 'set the mark: cut over' },
  );
  if (winner.decision !== 'cut-over') {
    throw failWith('cutover.unfenced-by-guard', `The source takes writes again: ${winner.by} decided first.`);
  }
  attempt.win();
}

/** Tries to set the mark to `unfence`, and obeys the mark that exists. A `cut-over` whose answer was lost is found here. */
function giveBack(run: Run, attempt: Attempt): Promise<'cut-over' | 'unfenced'> {
  const { ref, tracker } = run;
  const { epoch } = attempt;
  return CancellationScope.nonCancellable(async () => {
    const mark = { run: ref, epoch, decision: 'unfence', by: 'workflow' } as const;
    const decision = await retryOnResume(tracker, { what: 'set the mark: unfence', policy }, async () => {
      const winner = await step('setMark', mark, { summary: 'set the mark: unfence' });
      return winner.decision;
    });
    if (decision === 'cut-over') {
      // The run before a reset may have set the mark, and may have begun its clean-up.
      await retryOnResume(tracker, { what: 'read the marks', policy }, () => hasCutOver(run));
      attempt.win();
      return 'cut-over';
    }
    await retryOnResume(tracker, { what: 'give writes back', policy }, async () => {
      const { fenced } = await attempt.time('unfence', () =>
        step('unfenceTables', attempt.fence, { summary: 'give writes back to the source' }),
      );
      if (fenced === false) attempt.forgetPause();
      else attempt.endPause();
    });
    setUrgentTaskQueue(undefined);
    await retryOnResume(tracker, { what: 'stop the fence guard', policy }, async () => {
      const guard = await step('stopFenceGuard', { run: ref, epoch }, { summary: 'stop the fence guard' });
      attempt.shortenPause(guard.openedAfterMs);
    });
    attempt.reportPause();
    return 'unfenced';
  });
}

/** The bound ends before the guard's deadline, so that the guard decides only when no worker can. */
function getBoundMs({ plan }: Run, { predictedUnfenceMs, guardDeadlineMs }: CutoverForecast): number {
  return Math.min(plan.request.cutover.maxWritePauseMs - predictedUnfenceMs, guardDeadlineMs);
}
