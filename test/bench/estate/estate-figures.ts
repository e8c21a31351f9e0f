import type { HBasePair } from '../../../sandbox/index.ts';
import { describeMachine, formatRows, isMet, type Machine, type Row } from '../figures.ts';

/** Milliseconds, by what was timed. */
export type Times = Record<string, number>;

/** Of the largest table. A plain client has found all of its cells again. */
export interface LargestRestore {
  files: number;
  ms: number;
}

export interface EstateFigures {
  /** Of the ordinary estate. */
  percent: number;
  /** By part. `large` is ten times the size of `small`. */
  growth: Record<string, { small: Times; large: Times }>;
  /** The most that each process has held, by part. An agent has a heap of 512 MB. */
  memory: Record<string, { workerMb: number; agentMb: number }>;
  largestRestore: LargestRestore | null;
}

/** What `bench -- estate --json` prints. The growths are those on real clusters; null if they were not measured. */
export interface EstateResult extends EstateFigures {
  worstGrowth: number | null;
  tickGrowth: number | null;
  ok: boolean;
  machine: Machine;
}

const OF_TICKS = ['tick', 'healthCheck'];

export function toEstateResult(figures: EstateFigures, hbase: HBasePair): EstateResult {
  const real = listGrowths(figures).filter(({ part }) => part !== 'model');
  const findWorst = (all: typeof real) => (all.length === 0 ? null : Math.max(...all.map(({ growth }) => growth)));
  return {
    worstGrowth: findWorst(real),
    tickGrowth: findWorst(real.filter(({ what }) => OF_TICKS.includes(what))),
    ...figures,
    ok: toRows(figures).every(isMet),
    machine: describeMachine(hbase),
  };
}

export function formatEstateBench(result: EstateResult): string {
  return formatRows(toRows(result), result.machine);
}

function listGrowths({ growth }: EstateFigures) {
  return Object.entries(growth).flatMap(([part, { small, large }]) =>
    Object.entries(large).map(([what, ms]) => ({ part, what, ms, growth: ms / small[what] })),
  );
}

/** The model has no fixed costs, so there a tick grows with its listing. */
function toRows(figures: EstateFigures): Row[] {
  const { memory, largestRestore } = figures;
  return [
    ...listGrowths(figures).map(({ part, what, ms, growth }): Row => {
      const target = part !== 'model' && OF_TICKS.includes(what) ? 2 : 12;
      return { figure: `${part}: growth of ${what}, to ${(ms / 1_000).toFixed(1)} s`, value: growth, target, unit: '' };
    }),
    ...Object.entries(figures.growth).flatMap(([part, { large }]): Row[] =>
      part.endsWith('-files')
        ? [
            {
              figure: `${part}: second ÷ first backup`,
              value: large.secondBackup / large.backup,
              target: 0.1,
              unit: '',
            },
          ]
        : [],
    ),
    ...Object.entries(memory).flatMap(([part, { workerMb, agentMb }]): Row[] => [
      { figure: `${part}: memory of the worker`, value: workerMb, target: 300, unit: ' MB' },
      { figure: `${part}: memory of the agent`, value: agentMb, unit: ' MB' },
    ]),
    ...(largestRestore === null
      ? []
      : [{ figure: `restore of ${largestRestore.files} files`, value: largestRestore.ms / 1_000, unit: ' s' }]),
  ];
}
