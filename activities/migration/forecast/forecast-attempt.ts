import type { CutoverForecast, Rehearsed } from '../../../workflows/contract/migration/fencing.ts';
import { type ForecastInput, predictCosts } from './cutover-costs.ts';
import { toForecast } from './forecast.ts';

const CAN_REHEARSE =
  'It would fit without the times of earlier attempts. If a server stalled then, a rehearsal corrects them.';

/**
 * Only an attempt can correct what an earlier attempt has measured. So a rehearsal that only such times speak against runs
 * without them, as the first one did. A cutover is refused.
 */
export function forecastAttempt(
  input: ForecastInput & { isRehearsal?: boolean | undefined },
  rehearsed: Rehearsed,
): CutoverForecast {
  const { request, reopening, isRehearsal = false } = input;
  const boundMs = request.cutover.maxWritePauseMs;
  const costs = predictCosts(input, rehearsed);
  const forecast = toForecast(costs, boundMs);
  if (forecast.fits) return forecast;
  const beforeFences = { ...reopening, slowdown: reopening.scopeSlowdown ?? reopening.slowdown };
  const first = predictCosts({ ...input, reopening: beforeFences, rehearsedPause: undefined }, rehearsed);
  // The time to give writes back is what keeps the bound, so it is given up last.
  const afresh = [{ ...first, unfenceMs: Math.max(first.unfenceMs, costs.unfenceMs) }, first]
    .map((one) => toForecast(one, boundMs))
    .find(({ fits }) => fits);
  if (afresh === undefined) return forecast;
  return isRehearsal ? afresh : { ...forecast, canRehearse: true, reason: `${forecast.reason} ${CAN_REHEARSE}` };
}
