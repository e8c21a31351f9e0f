/** Forecasts the write pause. The gate shows a forecast before the approval, and each attempt makes a new one. */
import { countTableCells } from '../../../contract/comparing/compare-tables.ts';
import type { CutoverForecast, RecentRehearsal } from '../../../contract/migration/fencing.ts';
import { isForecastOf, type PredictedWave, toPauseForecast } from '../../../contract/migration/pause-forecast.ts';
import type { TableName } from '../../../contract/names.ts';
import { formatDuration } from '../../../contract/quantities.ts';
import { step } from '../../step-proxies.ts';
import { endsTheRun, toCause } from '../../workflow-failure.ts';
import { getPeerIds } from '../peers/peers.ts';
import { getLiveWave, type Run } from '../run.ts';
import { isProven, provenTables } from '../status/readiness.ts';
import { getRehearsedPause } from './rehearsed-pauses.ts';
import { markPatch } from '../../retired-patches.ts';

interface Purpose {
  isPreview?: true;
  isRehearsal?: boolean | undefined;
  recent?: RecentRehearsal | undefined;
}

/** Predicts the write pause by timing the cutover's steps without a fence, and shows the result in the status. */
export async function predictPause(run: Run, purpose: Purpose = {}): Promise<CutoverForecast> {
  const { tracker } = run;
  const wave = toMeasuredWave(run);
  const forecast = await timeCutoverSteps(run, purpose);
  const pauseForecast = toPauseForecast(forecast, wave);
  // `showForecast` adds a notice if the pause would be too long. Only the forecast before the approval needs that
  // notice. A cutover attempt with such a forecast fails, and its failure already gives the reason.
  if (purpose.isPreview) tracker.showForecast(pauseForecast);
  else tracker.update({ pauseForecast });
  const { requested } = tracker.status;
  if (requested?.predictedPauseMs !== undefined)
    tracker.update({ requested: { ...requested, predictedPauseMs: forecast.predictedPauseMs } });
  return forecast;
}

export function timeCutoverSteps(run: Run, purpose: Purpose = {}): Promise<CutoverForecast> {
  const { request } = run.plan;
  const rehearsedPause = getRehearsedPause(run);
  return step(
    'predictCutover',
    {
      run: run.ref,
      tables: getLiveWave(run),
      cells: countCells(run),
      request,
      peerIds: getPeerIds(run),
      ...run.proofs.getCost(provenTables(run.tracker.status)),
      ...purpose,
      ...(rehearsedPause && { rehearsedPause }),
    },
    { summary: `predict the write pause; its limit is ${formatDuration(request.cutover.maxWritePauseMs)}` },
  );
}

/** Makes sure that the approver sees a forecast for the current wave and settings. */
export async function predictPauseForGate(run: Run): Promise<void> {
  const { tracker, plan, state } = run;
  if (plan.request.cutover.approval === 'automatic' && state.epoch === 0) return;
  // Repeat until the forecast is current, since an operator may change the wave or its settings while it is measured.
  while (isProven(tracker.status) && !isForecastOf(tracker.status.pauseForecast, toMeasuredWave(run))) {
    tracker.update({ pauseForecast: undefined });
    markPatch('forecast-at-gate');
    if ((await previewPause(run)) === undefined) return;
  }
}

/** Predicts the pause for the gate. If that fails, the gate still opens, because the attempt makes its own forecast. */
export async function previewPause(run: Run): Promise<CutoverForecast | undefined> {
  const { tracker } = run;
  try {
    return await predictPause(run, { isPreview: true });
  } catch (error) {
    if (endsTheRun(error)) throw error;
    tracker.update({ pauseForecast: undefined });
    tracker.notice(`the write pause could not be predicted: ${toCause(error).message}`);
    return undefined;
  }
}

function toMeasuredWave(run: Run): PredictedWave {
  return { cutover: { ...run.plan.request.cutover }, tables: getLiveWave(run).length, isMeasured: true };
}

function countCells({ tracker }: Run): Record<TableName, number> {
  return Object.fromEntries(
    tracker.status.tables.flatMap(({ table, verification }) =>
      verification ? [[table, countTableCells(verification)]] : [],
    ),
  );
}
