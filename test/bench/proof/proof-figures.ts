import type { HBasePair } from '../../../sandbox/index.ts';
import { describeMachine, formatRows, isMet, type Machine, type Row } from '../figures.ts';

/** What `bench -- proof --json` prints. */
export interface ProofBenchResult extends ProofFigures {
  /** Every figure met its target. */
  ok: boolean;
  machine: Machine;
}

/** A figure that was not asked for is null. */
export interface ProofFigures {
  /** Whole compare of a table of 1 GB ÷ bare VerifyReplication of the same table on the same YARN. */
  proofRatio: number | null;
  /** The same for 5 GB. */
  largerProofRatio: number | null;
  /** Bytes that the source's gateway has sent during the compare of 1 GB, all digests among them ÷ bytes of the table. */
  crossedShare: number | null;
  /** Whole compare of twenty small tables by the agents ÷ ten times VerifyReplication of two of them. */
  smallTablesProofRatio: number | null;
}

export const NO_PROOF_FIGURES: ProofFigures = {
  proofRatio: null,
  largerProofRatio: null,
  crossedShare: null,
  smallTablesProofRatio: null,
};

export function toProofBenchResult(figures: ProofFigures, hbase: HBasePair): ProofBenchResult {
  return { ...figures, ok: toRows(figures).every(isMet), machine: describeMachine(hbase) };
}

export function formatProofBench(result: ProofBenchResult): string {
  return formatRows(toRows(result), result.machine);
}

function toRows({ proofRatio, largerProofRatio, crossedShare, smallTablesProofRatio }: ProofFigures): Row[] {
  const all: [string, number | null, number][] = [
    ['compare of 1 GB ÷ VerifyReplication', proofRatio, 1],
    ['compare of 5 GB ÷ VerifyReplication', largerProofRatio, 0.7],
    ['bytes that left the source ÷ bytes of the table', crossedShare, 0.02],
    ['compare of twenty small tables ÷ VerifyReplication (two tables × 10)', smallTablesProofRatio, 0.06],
  ];
  return all.flatMap(([figure, value, target]) => (value === null ? [] : [{ figure, value, target, unit: '' }]));
}
