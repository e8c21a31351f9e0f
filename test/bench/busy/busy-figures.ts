import type { HBasePair } from '../../../sandbox/index.ts';
import type { Workload } from '../../support/busy-writer/busy-writer.ts';
import { describeMachine, formatRows, isMet, type Machine, median, type Row } from '../figures.ts';

export interface MovedByHand {
  /** From the request to the switch. */
  wholeMs: number;
  /** The longest time that a batch of the writer took, around the cutover. */
  stallMs: number;
}

export interface BusyMigration extends MovedByHand {
  /** At the first approval. */
  cutOver: boolean;
  wrongRows: number;
  /** Writes a second at the gate. */
  reachedRate: number;
  readsPerWrite: number;
  provenWritesPerSecond: number | null;
  firstCompareMs: number;
  /** Plain scans of both tables, under the same writer. */
  scanMs: number;
  approvalToSwitchMs: number;
  /** After each minute at the gate. */
  workerMb: number[];
  workerPeakMb: number;
}

export interface HighestRate {
  /** 0 if no rate has cut over. */
  rate: number;
  wrongRows: number;
}

export interface LargeMove extends Pick<
  BusyMigration,
  'cutOver' | 'wrongRows' | 'reachedRate' | 'workerMb' | 'workerPeakMb'
> {
  rolledBack: boolean;
}

export interface BusyFigures {
  /** Null if the rate was given. */
  replicationLimit: number | null;
  rate: number;
  hand?: MovedByHand;
  idle?: BusyMigration;
  workloads: Partial<Record<Workload, BusyMigration>>;
  /** Approved as soon as the gate opened, so they have no figures of the gate. */
  atOnce: Partial<Record<Workload, Partial<BusyMigration>>>;
  highest: Partial<Record<Workload, HighestRate>>;
  large?: LargeMove;
}

/** What `bench -- busy --json` prints. A ratio is null if the part that it is divided by was not asked for. */
export interface BusyBenchResult extends BusyFigures {
  ratios: Record<string, Record<keyof typeof TARGETS, number | null>>;
  ok: boolean;
  machine: Machine;
}

const TARGETS = {
  cutOver: { target: 1, atLeast: true },
  wrongRows: { target: 0 },
  proofOverWrites: { target: 5, atLeast: true },
  readsPerWrite: { target: 0.05 },
  firstCompareOverScan: { target: 3 },
  stallOverHand: { target: 1.25 },
  approvalToSwitchOverIdle: { target: 1.5 },
  wholeOverHand: { target: 1 },
  workerPeakMb: { target: 300 },
} as const;

/** A wrong row or a failed cutover of any run counts. */
export function toMedians(runs) {
  const combine = (key, values) => {
    if (key === 'wrongRows') return Math.max(...values);
    if (key === 'cutOver') return values.every(Boolean);
    return values.every((value) => typeof value === 'number') ? median(values) : values.at(-1);
  };
  return Object.fromEntries(
    Object.keys(runs[0]).map((key) => [
      key,
      combine(
        key,
        runs.map((run) => run[key]),
      ),
    ]),
  );
}

export function toBusyBenchResult(figures: BusyFigures, hbase: HBasePair): BusyBenchResult {
  const { hand, idle } = figures;
  const divide = (one, other) => (one === null || other === undefined ? null : one / other);
  const toRatios = (moved: BusyMigration) => ({
    cutOver: Number(moved.cutOver),
    wrongRows: moved.wrongRows,
    proofOverWrites: divide(moved.provenWritesPerSecond, moved.reachedRate),
    readsPerWrite: moved.readsPerWrite ?? null,
    firstCompareOverScan: divide(moved.firstCompareMs, moved.scanMs),
    stallOverHand: divide(moved.stallMs, hand?.stallMs),
    approvalToSwitchOverIdle: divide(moved.approvalToSwitchMs, idle?.approvalToSwitchMs),
    wholeOverHand: divide(moved.wholeMs, hand?.wholeMs),
    workerPeakMb: moved.workerPeakMb,
  });
  const ratios = Object.fromEntries([
    ...Object.entries(figures.workloads).map(([name, moved]) => [name, toRatios(moved)]),
    ...Object.entries(figures.atOnce).map(([name, moved]) => [`at-once-${name}`, toRatios(moved)]),
  ]);
  return {
    ...figures,
    ratios,
    ok: [...toRows(ratios), ...toOtherRows(figures)].every(isMet),
    machine: describeMachine(hbase),
  };
}

export function formatBusyBench(result: BusyBenchResult): string {
  const { ratios, rate, machine } = result;
  return formatRows(
    [{ figure: 'writes a second', value: rate, unit: '' }, ...toRows(ratios), ...toOtherRows(result)],
    machine,
  );
}

function toOtherRows({ highest, large }: BusyFigures): Row[] {
  const ofHighest = Object.entries(highest).flatMap(([workload, { rate, wrongRows }]) => [
    { figure: `${workload}: the highest rate that cuts over`, value: rate, unit: '' },
    { figure: `${workload}: wrongRows at that rate`, value: wrongRows, unit: '', ...TARGETS.wrongRows },
  ]);
  if (large === undefined) return ofHighest;
  return [
    ...ofHighest,
    { figure: 'large: cutOver and rolledBack', value: Number(large.rolledBack), unit: '', ...TARGETS.cutOver },
    { figure: 'large: wrongRows', value: large.wrongRows, unit: '', ...TARGETS.wrongRows },
  ];
}

/** Sums cannot clear back-dated writes, so that workload has only to keep its rows. */
function toRows(ratios: BusyBenchResult['ratios']): Row[] {
  return Object.entries(ratios).flatMap(([workload, ofWorkload]) =>
    Object.entries(ofWorkload).flatMap(([key, value]) => {
      const target = workload !== 'back-dated' || key === 'wrongRows' ? TARGETS[key] : {};
      return value === null ? [] : [{ figure: `${workload}: ${key}`, value, unit: '', ...target }];
    }),
  );
}
