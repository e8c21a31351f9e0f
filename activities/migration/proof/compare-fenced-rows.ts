import { Failure } from '../../../workflows/contract/failure.ts';
import { type CompareInsideFenceInput, isComparedWhole } from '../../../workflows/contract/migration/compare.ts';
import { isLive, type MigrationPlan } from '../../../workflows/contract/migration/plan.ts';
import type { VerificationVerdict } from '../../../workflows/contract/migration/status.ts';
import { inParallel } from '../../in-parallel.ts';
import { openSide, type StepWorld } from '../../step/define-step.ts';
import { readPlan } from '../planning/read-plan.ts';
import { judgeTable } from './judge/judge-table.ts';
import { findReplaced } from './outside-wals/replaced-tables.ts';
import { type Round, startFencedProof, startRoundTables, TABLES_AT_ONCE } from './round.ts';
import { runRound } from './run-round.ts';
import { keepFencedWals } from './wals/fenced-wals.ts';
import type { Clocks } from '../../comparing/comparison.ts';

export type FencedTable = CompareInsideFenceInput['tables'][number];

/** What the step has read already. Writers wait for each request. */
interface FenceFacts {
  clocks: Clocks;
  plan: MigrationPlan;
}

export function isComparedByWals(fenced: FencedTable, fullInsideFenceCells: number): boolean {
  return !isLive(fenced.table) || !isComparedWhole(fenced, fullInsideFenceCells);
}

/** Inside the fence, compares the rows touched since the last round, and the rows that still differed in that round. */
export async function compareFencedRows(
  input: CompareInsideFenceInput,
  world: StepWorld,
  shared: FenceFacts,
): Promise<VerificationVerdict[]> {
  if (input.tables.length === 0) return [];
  const comparing = prepareRound(input, world, shared).then((round) =>
    runRound({ ...round, purpose: { kind: 'fence' } }, world),
  );
  const [{ checks, wals }] = await Promise.all([comparing, requireSameTables(input, world)]);
  const verdicts = await inParallel(
    { items: checks, limit: TABLES_AT_ONCE },
    async ({ comparison, outcome, unlogged }) => {
      if ('error' in outcome) throw outcome.error;
      const { run, showKeys } = input;
      return (
        await judgeTable({ run, scope: 'window', showKeys, comparison, tally: outcome.tally, unlogged }, world.deps)
      ).verdict;
    },
  );
  if (input.hasWayBack === true) {
    const tables = verdicts.filter(({ result }) => result === 'equal').map(({ table }) => table);
    await keepFencedWals((await openSide(input.run, world, 'target')).record, { epoch: input.epoch, tables, wals });
  }
  return verdicts;
}

/** Prepares a round of proof for a cutover attempt. */
export async function prepareRound(
  input: CompareInsideFenceInput,
  world: StepWorld,
  shared?: FenceFacts,
): Promise<Omit<Round, 'purpose'>> {
  const { run, level, window, peerIds, rowsPerSecond } = input;
  const [plan, tables] = await Promise.all([
    shared?.plan ?? readPlan(run, world.deps),
    startRoundTables(input.tables, { run, world, clocks: shared?.clocks }, (table, clocks) =>
      startFencedProof({ run, table, level, clocks }, world),
    ),
  ]);
  return { run, plan, held: window.held, tables, peerIds, rowsPerSecond, isAwaited: true };
}

async function requireSameTables({ run, tables, epoch }: CompareInsideFenceInput, world: StepWorld): Promise<void> {
  const proven = tables.map(({ table, proof }) => ({ table: table.table, proof }));
  const [first] = await findReplaced({ run, tables: proven, epoch }, world);
  if (first !== undefined) throw new Failure('verify.outdated', `${first[1]}.`, { table: first[0] });
}
