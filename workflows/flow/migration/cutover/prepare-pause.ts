/** Between the approval and the fence, while clients still write: whatever makes the write pause shorter, or refuses it. */
import type { CutoverForecast } from '../../../contract/migration/fencing.ts';
import { runSideBySide } from '../../bounded.ts';
import { step } from '../../step-proxies.ts';
import { failWith, isStopped, toCause } from '../../workflow-failure.ts';
import { checkClustersNow } from '../monitor/watch.ts';
import { needsBandwidthChange, setPeerBandwidth } from '../peers/peer-bandwidth.ts';
import { catchUp } from '../peers/peers.ts';
import { retryOnResume } from '../retry-on-resume.ts';
import { getWave, type Run } from '../run.ts';
import { unless } from '../unless.ts';
import { hasBusyProofs } from '../verify/follow-writes.ts';
import { listOutdatedTables, renewProofs } from '../verify/renew-proofs.ts';
import type { Attempt } from './cutover-attempt.ts';
import { followWals } from './fence-and-prove.ts';
import { getBoundMs } from './guarded-pause.ts';
import { predictPause, rehearsePause } from './predict-pause.ts';

/** A further round would leave the fence nearly as many writes as were made in this time. */
const CURRENT_MS = 10_000;
/** After this time the regions are full again, and the lag may be another one. */
const REHEARSAL_LASTS_MS = 30_000;

/** A region server that sleeps for its limit finishes that sleep (HB90), so the peers catch up before the fence (H15). */
export async function liftBandwidthLimit(run: Run): Promise<void> {
  run.bandwidth.isLifted = true;
  if (!needsBandwidthChange(run)) return;
  await setPeerBandwidth(run);
  await retryOnResume(run.tracker, { what: 'catch up without a limit' }, () => catchUp(run, run.ref.target));
}

/**
 * Renews the proofs, so that the fence only has to prove what is written from now on. Writes without WAL lead to one whole
 * compare for each approval at most, or a client that always writes so would prevent every cutover.
 */
export async function proveAgain(run: Run, compares: { wasWhole: boolean }, givesUp?: () => boolean): Promise<void> {
  run.tracker.enter('verifying');
  const needsWhole = (): boolean => run.proofs.areAllOutdated && !(compares.wasWhole && hasBusyProofs());
  const areAllWhole = needsWhole();
  // To remove a holder takes seconds, in which more rows are written. The clean-up after the mark removes it anyway.
  const renew = (): Promise<void> => renewProofs(run, { areAllWhole, keepsWals: !areAllWhole });
  // The check stays outside of `unless`, whose end would cancel a watch that the check has started again.
  await (givesUp ? unless(givesUp, renew) : renew());
  if (givesUp?.() === true) return;
  await checkClustersNow(run);
  compares.wasWhole ||= areAllWhole;
  if (areAllWhole || !needsWhole()) return;
  compares.wasWhole = true;
  await renewProofs(run, { areAllWhole: true });
  await checkClustersNow(run);
}

/**
 * A renewal of a busy wave waits for replication, and so does a rehearsal. So they run side by side. A lag that cannot fit the
 * bound ends the renewal, which would wait for minutes.
 *
 * @returns undefined if the rehearsal has failed or is too old. The attempt then makes its own.
 */
export async function proveAndRehearse(
  run: Run,
  compares: { wasWhole: boolean },
): Promise<CutoverForecast | undefined> {
  let rehearsal: CutoverForecast | undefined;
  let rehearsedAtMs = 0;
  const rehearse = async (): Promise<void> => {
    try {
      rehearsal = await rehearsePause(run);
      rehearsedAtMs = Date.now();
    } catch (error) {
      if (isStopped(error)) throw error;
      run.tracker.notice(`the rehearsal of the cutover has failed, and is repeated: ${toCause(error).message}`);
    }
  };
  // A whole compare can take hours, after which a rehearsal says nothing.
  if (run.proofs.areAllOutdated || listOutdatedTables(run).length > 0) await proveAgain(run, compares);
  else await runSideBySide(() => proveAgain(run, compares, () => isTooFarBehind(rehearsal)), rehearse);
  return isTooFarBehind(rehearsal) || Date.now() - rehearsedAtMs <= REHEARSAL_LASTS_MS ? rehearsal : undefined;
}

function isTooFarBehind(rehearsal: CutoverForecast | undefined): boolean {
  return rehearsal?.fits === false && rehearsal.neededBoundMs === undefined;
}

export interface ApprovalChecks {
  findLapse: () => string | undefined;
  proveAgain: () => Promise<void>;
  rehearsal: CutoverForecast | undefined;
}

/** Refuses a pause that cannot fit before anything is fenced (H15), and compares the rows that were written meanwhile. */
export async function preparePause(run: Run, attempt: Attempt, checks: ApprovalChecks): Promise<CutoverForecast> {
  const { forecast, isCurrent } = await attempt.time('predict', () => predictShortest(run, attempt, checks));
  run.tracker.setCutover(attempt.epoch, { predictedPauseMs: forecast.predictedPauseMs });
  if (!forecast.fits || getBoundMs(run, forecast) <= 0) throw failWith('cutover.too-slow', forecast.reason);
  if (isCurrent) await checkSwitch(run, attempt);
  else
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
async function predictShortest(
  run: Run,
  { epoch }: Attempt,
  checks: ApprovalChecks,
): Promise<{ forecast: CutoverForecast; isCurrent?: boolean }> {
  const { rehearsal } = checks;
  const isRehearsal = run.tracker.getCutover(epoch)?.isRehearsal;
  if (rehearsal && isTooFarBehind(rehearsal)) return { forecast: rehearsal };
  if (rehearsal?.rehearsed) {
    const isCurrent = run.proofs.unprovenMs <= CURRENT_MS;
    const unprovenMs = isCurrent ? run.proofs.unprovenMs : undefined;
    const forecast = await predictPause(run, { isRehearsal, recent: { ...rehearsal.rehearsed, unprovenMs } });
    if (forecast.fits) return { forecast, isCurrent };
  }
  for (let beforeMs = Number.POSITIVE_INFINITY; ;) {
    const forecast = await predictPause(run, { isRehearsal });
    const { fits, predictedPauseMs } = forecast;
    if (fits || predictedPauseMs > 0.9 * beforeMs || checks.findLapse() !== undefined) return { forecast };
    beforeMs = predictedPauseMs;
    await checks.proveAgain();
    run.tracker.enter('cutting-over');
  }
}
