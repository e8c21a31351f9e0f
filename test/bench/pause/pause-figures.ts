import type { HBasePair } from '../../../sandbox/index.ts';
import { describeMachine, formatRows, isMet, type Machine, median, type Row } from '../figures.ts';
import type { MeasuredCutover } from './measure-cutover.ts';
import type { MeasuredHold } from './measure-hold.ts';

/** The fence, and the number of regions. */
export type SeriesName = 'readonly20' | 'readonly400' | 'command20' | 'command400';
export type Samples = Partial<Record<SeriesName, MeasuredCutover[]>>;

/** A figure that was not measured is null. "Larger median" is the largest one of the series that were measured. */
interface PauseFigures {
  /** Of the default fence: the larger median. */
  pauseOverBareFence: number | null;
  worstPauseOverBareFence: number | null;
  /** Of the default fence: the larger median. */
  approvalToSwitchOverPause: number | null;
  commandPause400Over20: number | null;
  /** With 400 regions. */
  commandPauseOverBareFence: number | null;
  /** Of the example application. */
  clientErrors: number | null;
  /** Of both fences: the larger median. */
  predictedOverReal: number | null;
  leastPredictedOverReal: number | null;
  /** With 400 regions. */
  holdOverReadonly: number | null;
  /** With 400 regions, over 20. */
  holdGrowth: number | null;
  holdOverhead: number | null;
  redirectOverhead: number | null;
}

interface HoldSamples {
  on20: MeasuredHold;
  on400: MeasuredHold;
  holdOverhead: number;
  redirectOverhead: number;
}

/** What `bench -- pause --json` prints. */
export interface PauseBenchResult extends PauseFigures {
  cutovers: Samples;
  hold?: HoldSamples | undefined;
  /** Every measured figure met its target. */
  ok: boolean;
  machine: Machine;
}

type Ratio = (cutover: MeasuredCutover) => number;

const overBareFence: Ratio = ({ pauseMs, bareFenceMs }) => pauseMs / bareFenceMs;
const predictedOverReal: Ratio = ({ predictedPauseMs, pauseMs }) => predictedPauseMs / pauseMs;

export function toPauseBenchResult(samples: Samples, hbase: HBasePair, hold?: HoldSamples): PauseBenchResult {
  const { readonly20 = [], readonly400 = [], command20 = [], command400 = [] } = samples;
  const [readonly, command] = [
    [readonly20, readonly400],
    [command20, command400],
  ];
  const all = [...readonly, ...command];
  const medianPauseMs = (series: MeasuredCutover[]): number => median(series.map(({ pauseMs }) => pauseMs));
  const figures: PauseFigures = {
    pauseOverBareFence: toLargerMedian(readonly, overBareFence),
    worstPauseOverBareFence: orNull(Math.max(...readonly.flat().map(overBareFence))),
    approvalToSwitchOverPause: toLargerMedian(readonly, (one) => one.approvalToSwitchMs / one.pauseMs),
    commandPause400Over20: orNull(medianPauseMs(command400) / medianPauseMs(command20)),
    commandPauseOverBareFence: toLargerMedian([command400], overBareFence),
    clientErrors: command20.length === 0 ? null : command.flat().reduce((sum, one) => sum + one.clientErrors, 0),
    predictedOverReal: toLargerMedian(all, predictedOverReal),
    leastPredictedOverReal: orNull(Math.min(...all.flat().map(predictedOverReal))),
    holdOverReadonly: hold ? hold.on400.pauseMs / hold.on400.readOnlyPauseMs! : null,
    holdGrowth: hold ? hold.on400.pauseMs / hold.on20.pauseMs : null,
    holdOverhead: hold?.holdOverhead ?? null,
    redirectOverhead: hold?.redirectOverhead ?? null,
  };
  return { ...figures, cutovers: samples, hold, ok: toRows(figures).every(isMet), machine: describeMachine(hbase) };
}

function toLargerMedian(series: MeasuredCutover[][], ratio: Ratio): number | null {
  return orNull(Math.max(...series.filter(({ length }) => length > 0).map((one) => median(one.map(ratio)))));
}

function orNull(value: number): number | null {
  return Number.isFinite(value) ? value : null;
}

export function formatPauseBench(result: PauseBenchResult): string {
  return formatRows(toRows(result), result.machine);
}

function toRows(figures: PauseFigures): Row[] {
  const all: (Pick<Row, 'figure' | 'target' | 'atLeast'> & { value: number | null })[] = [
    { figure: 'pause ÷ bare READONLY, median', value: figures.pauseOverBareFence, target: 1.25 },
    { figure: 'pause ÷ bare READONLY, worst', value: figures.worstPauseOverBareFence, target: 2 },
    { figure: 'approval to switch ÷ pause, median', value: figures.approvalToSwitchOverPause, target: 2 },
    { figure: 'pause by a command, 400 ÷ 20 regions', value: figures.commandPause400Over20, target: 1.5 },
    {
      figure: 'pause by a command ÷ bare READONLY, 400 regions',
      value: figures.commandPauseOverBareFence,
      target: 0.2,
    },
    { figure: 'errors of the example application', value: figures.clientErrors, target: 0 },
    { figure: 'predicted ÷ real pause, median', value: figures.predictedOverReal, target: 2 },
    { figure: 'predicted ÷ real pause, least', value: figures.leastPredictedOverReal, target: 1, atLeast: true },
    { figure: 'pause of hold ÷ READONLY, 400 regions', value: figures.holdOverReadonly, target: 0.1 },
    { figure: 'pause of hold, 400 ÷ 20 regions', value: figures.holdGrowth, target: 1.5 },
    { figure: 'write rate lost to an open hold', value: figures.holdOverhead, target: 0.03 },
    { figure: 'write rate lost to a redirect', value: figures.redirectOverhead, target: 0.1 },
  ];
  return all.flatMap(({ value, ...row }) => (value === null ? [] : [{ ...row, value, unit: '' }]));
}
