import type { HBasePair } from '../../../sandbox/index.ts';
import { describeMachine, formatRows, isMet, type Machine, median, type Row } from '../figures.ts';
import type { MeasuredFence } from './measure-fences.ts';

interface ForecastFigures {
  /** The median of all fences. */
  predictedOverFence: number;
  leastPredictedOverFence: number;
  leastPredictedOverUnfence: number;
}

/** What `bench -- forecast --json` prints. */
export interface ForecastBenchResult extends ForecastFigures {
  fences: MeasuredFence[];
  /** Every figure met its target. */
  ok: boolean;
  machine: Machine;
}

export function toForecastBenchResult(fences: MeasuredFence[], hbase: HBasePair): ForecastBenchResult {
  const overFence = fences.map(({ predictedMs, fenceMs }) => predictedMs / fenceMs);
  const figures: ForecastFigures = {
    predictedOverFence: median(overFence),
    leastPredictedOverFence: Math.min(...overFence),
    leastPredictedOverUnfence: Math.min(...fences.map(({ predictedMs, unfenceMs }) => predictedMs / unfenceMs)),
  };
  return { ...figures, fences, ok: toRows(figures).every(isMet), machine: describeMachine(hbase) };
}

export function formatForecastBench(result: ForecastBenchResult): string {
  return formatRows(toRows(result), result.machine);
}

function toRows({ predictedOverFence, leastPredictedOverFence, leastPredictedOverUnfence }: ForecastFigures): Row[] {
  return [
    { figure: 'predicted ÷ real fence, median', value: predictedOverFence, target: 1.5, unit: '' },
    { figure: 'predicted ÷ real fence, least', value: leastPredictedOverFence, target: 1, atLeast: true, unit: '' },
    { figure: 'predicted ÷ real unfence, least', value: leastPredictedOverUnfence, target: 1, atLeast: true, unit: '' },
  ];
}
