/**
 * The work between the approval and the fence, while clients still write. It shortens the write pause, or refuses a
 * pause that would be too long.
 */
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
import { listOutdatedTables, renewProofs } from '../verify/renew-proofs.ts';
import type { Attempt } from './cutover-attempt.ts';
import { followWals } from './fence-and-prove.ts';
import { getBoundMs } from './guarded-pause.ts';
import { predictPause, timeCutoverSteps } from './predict-pause.ts';
import { markPatch } from '../../retired-patches.ts';

/** A proof of at most this age counts as current. Renewing it would hardly shorten the compare inside the fence. */
const CURRENT_MS = 10_000;
/**
 * How long the measurements of `timeCutoverSteps` stay valid. After that, the memstores have filled again and the lag
 * may have changed.
 */
const REHEARSAL_LASTS_MS = 30_000;

/**
 * Removes the peers' bandwidth limit, and waits until they have caught up before the fence (H15). The wait is needed
 * because a throttled region server sleeps to the end of its current delay, even after the limit is removed (HB90).
 */
export async function liftBandwidthLimit(run: Run): Promise<void> {
  run.bandwidth.isLifted = true;
  if (!needsBandwidthChange(run)) return;
  await setPeerBandwidth(run);
  await retryOnResume(run.tracker, { what: 'catch up without a limit' }, () => catchUp(run, run.ref.target));
}

/**
 * Renews the proofs, so that only later writes remain to be proven inside the fence. If the watch has found writes
 * without WAL, all tables are compared whole, but at most once for each approval. Without that limit, a client that
 * always skips the WAL would prevent every cutover.
 */
export async function proveAgain(run: Run, compares: { wasWhole: boolean }, givesUp?: () => boolean): Promise<void> {
  run.tracker.enter('verifying');
  const needsWhole = (): boolean => run.proofs.areAllOutdated && !(compares.wasWhole && markPatch('busy-proofs'));
  const areAllWhole = needsWhole();
  // Keep the old holders (disabled peers that retain WALs). Removing one takes seconds, in which more rows are written,
  // and the clean-up after the mark removes them anyway.
  const renew = (): Promise<void> => renewProofs(run, { areAllWhole, keepsWals: !areAllWhole });
  // `checkClustersNow` must run outside `unless`. It may restart the watch, and `unless` cancels everything that was
  // started inside it.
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
 * For a wave with a high write rate, renews the proofs and times the cutover's steps in parallel, because
 * both wait for replication. If the measurement finds too much lag for `maxWritePause`, the renewal is cancelled, since
 * it would take minutes.
 *
 * @returns undefined if the measurement failed or is too old. The cutover attempt then makes its own.
 */
export async function proveAndRehearse(
  run: Run,
  compares: { wasWhole: boolean },
): Promise<CutoverForecast | undefined> {
  let rehearsal: CutoverForecast | undefined;
  let rehearsedAtMs = 0;
  const rehearse = async (): Promise<void> => {
    try {
      rehearsal = await timeCutoverSteps(run);
      rehearsedAtMs = Date.now();
    } catch (error) {
      if (isStopped(error)) throw error;
      run.tracker.notice(`the rehearsal of the cutover has failed, and is repeated: ${toCause(error).message}`);
    }
  };
  // Do not measure during a compare of whole tables. It can take hours, and the measurement would then be outdated.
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

/**
 * Predicts the write pause before anything is fenced, and fails the attempt if the pause would exceed `maxWritePause`
 * (H15). Then checks the switch command and, unless the proofs are still current, compares the rows that were written
 * since the last proof.
 */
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
 * Predicts the pause. Rows written since the last compare must be compared inside the fence. If that would take too
 * long, this renews the proofs and predicts again, until the forecast fits or improves by less than 10 %.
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
