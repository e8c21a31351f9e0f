import type { HBasePair } from '../../../sandbox/index.ts';
import { describeMachine, formatRows, isMet, type Machine, type Row } from '../figures.ts';

const TARGET = 0.7;

export interface Timed {
  wholeMs: number;
  /** In their order. */
  phasesMs: Record<string, number>;
}

export interface WholeFigures {
  megabytes: number;
  /** From the request to the report. */
  ours: Timed;
  byHand: Timed;
}

/** What `bench -- whole --json` prints. */
export interface WholeBenchResult extends WholeFigures {
  /** By us ÷ by hand. */
  wholeRatio: number;
  /** The ratio met its target. */
  ok: boolean;
  machine: Machine;
}

export function toWholeBenchResult(figures: WholeFigures, hbase: HBasePair): WholeBenchResult {
  const row = toRatioRow(figures);
  return { ...figures, wholeRatio: row.value, ok: isMet(row), machine: describeMachine(hbase) };
}

export function formatWholeBench(result: WholeBenchResult): string {
  const rows = [toRatioRow(result), ...toTimeRows('by us', result.ours), ...toTimeRows('by hand', result.byHand)];
  return formatRows(rows, result.machine);
}

function toRatioRow({ megabytes, ours, byHand }: WholeFigures): Row {
  const figure = `a whole migration of ${megabytes} MB, by us ÷ by hand`;
  return { figure, value: ours.wholeMs / byHand.wholeMs, target: TARGET, unit: '' };
}

function toTimeRows(who: string, { wholeMs, phasesMs }: Timed): Row[] {
  const phases = Object.entries(phasesMs).map(([phase, ms]) => [`  ${phase}`, ms] as const);
  return [[who, wholeMs] as const, ...phases].map(([figure, value]) => ({ figure, value, unit: ' ms' }));
}
