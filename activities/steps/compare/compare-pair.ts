import type { DifferenceKind, TableComparison } from '../../../workflows/contract/comparing/compare-tables.ts';
import { compareByJobs } from '../../comparing/compare-by-jobs.ts';
import { compareMoved } from '../../comparing/compare-moved.ts';
import { compareRanges, compareWhole } from '../../comparing/compare-ranges.ts';
import { toComparedRows } from '../../comparing/compared-rows.ts';
import { type Comparison, startComparison, type Tally, withTags } from '../../comparing/comparison.ts';
import { requireAllCellsVisible } from '../../comparing/hidden-cells.ts';
import { countHiddenRows } from '../../comparing/hidden-rows.ts';
import { keepExamples } from '../../comparing/keep-examples.ts';
import { pickSample } from '../../comparing/pick-sample.ts';
import { judgeSuspects } from '../../comparing/recheck-rows.ts';
import type { RecheckRules } from '../../comparing/recheck-rules.ts';
import { judgeAndRepair } from '../../comparing/repair-rows.ts';
import { judgeSkippedFamilies } from '../../comparing/skipped-families.ts';
import { compareByFiles } from '../../migration/proof/files/compare-by-files.ts';
import { cleanUpAfterLastAttempt } from '../../migration/proof/files/files-leftovers.ts';
import { isShipped } from '../../replication/shipped.ts';
import { takeRepairFailsafe } from '../../restoring/take-failsafe.ts';
import { defineActivity, type StepInput, type StepWorld } from '../../step/define-step.ts';

/**
 * A row counts as different only if it differs in all of these repeated checks, which take at least 12 s. The checks
 * are repeated even if replication has caught up: the missing write may still arrive by way of a third cluster, through
 * a peer that neither of the two compared clusters lists. The twelve checks of a busy row take about a minute.
 */
const RULES: RecheckRules = {
  checks: 4,
  firstPauseMs: 500,
  maxPauseMs: 5_000,
  timeLimitMs: 600_000,
  busy: { maxChecks: 12, timeLimitMs: 600_000 },
};

/** The rules for a compare that neither repairs nor checks a table copy. */
const PLAIN_RULES: RecheckRules = { ...RULES, needsOneStillSide: true };

type Input = StepInput<'comparePair'>;

/** Compares two tables while clients write and replication ships, and repairs the target if that is asked for. */
export const comparePair = defineActivity({
  name: 'comparePair',
  // Run even if there is no run record. Here that does not mean that the run has ended: a compare creates a record only
  // if it repairs, takes snapshots or starts jobs.
  evenEnded: true,
  plan: ({ run, table: { table, targetTable }, level }) => ({
    cluster: run.target,
    command: `read ${level} of ${table} on ${run.source} and of ${targetTable} on ${run.target}`,
    undo: 'none needed: it only reads',
    doneWhen: 'each row that differed was read again',
  }),
  run: (input, world) => compareMoved(input, world, compareReadable),
});

function compareReadable(input: Input, world: StepWorld): Promise<TableComparison> {
  const { table, targetTable, byFiles } = input.table;
  const compared = compare(input, world);
  const tables = { source: table, target: targetTable };
  return byFiles ? cleanUpAfterLastAttempt(compared, { run: input.run, tables }, world) : compared;
}

async function compare(input: Input, world: StepWorld): Promise<TableComparison> {
  const { run, table, level, showKeys, repair } = input;
  const { targetTable, method } = table;
  const started = await startComparison({ run, table, targetTable, level: level === 'rows' ? 'rows' : 'cells' }, world);
  const comparison = table.scope && !table.scope.withTags ? started : withTags(started);
  await requireAllCellsVisible([comparison]);
  const { tally, ...byFiles } = await compareByFilesOrCells(input, comparison, world);
  const rules = repair || table.scope ? RULES : PLAIN_RULES;
  const options = { comparison, rules, isCaughtUp: () => isNothingOnItsWay(comparison) };
  const recheck = repair
    ? await judgeAndRepair(tally, { ...options, takeFailsafe: () => takeRepairFailsafe(run, targetTable, world) })
    : await judgeSuspects(tally, options);
  const { different } = recheck;
  const rows = toComparedRows({ comparison, tally, recheck });
  const skippedFamilies = await judgeSkippedFamilies(comparison, table.skippedFamilies ?? []);
  const hiddenRows = table.scope?.target === undefined ? 0 : await countHiddenRows(comparison, different);
  const count = (kind: DifferenceKind): number => different.filter((one) => one.kind === kind).length;
  return {
    table: table.table,
    targetTable,
    method: byFiles.files ? 'files' : method,
    ...rows,
    ...byFiles,
    ...(rows.result === 'equal' && rows.changingRows !== undefined && { result: 'incomplete' }),
    ...(skippedFamilies.some(({ hasCells }) => hasCells) && { result: 'different' }),
    ...(skippedFamilies.length > 0 && { skippedFamilies }),
    differences: {
      onlyOnSource: count('onlyOnSource'),
      onlyOnTarget: count('onlyOnTarget'),
      otherCells: count('otherCells'),
    },
    ...(hiddenRows > 0 && { hiddenRows }),
    ...(await keepExamples({ run, comparison, different, showKeys }, world.deps)),
  };
}

async function compareByFilesOrCells(
  input: Input,
  comparison: Comparison,
  world: StepWorld,
): Promise<{ tally: Tally } & Pick<TableComparison, 'files' | 'whyNotByFiles'>> {
  const { run, table, mappers } = input;
  const found =
    table.byFiles && (await compareByFiles({ run, mappers, isForced: true, ...table.byFiles }, { comparison, world }));
  if (found && 'evidence' in found) return { tally: found.tally, files: found.evidence };
  return { tally: await readCells(input, comparison, world), ...(found && { whyNotByFiles: found.whyNot }) };
}

async function readCells(
  { run, table, level, mappers }: Input,
  comparison: Comparison,
  world: StepWorld,
): Promise<Tally> {
  if (level === 'sample') return compareRanges(comparison, await pickSample(comparison, run.runId));
  if (table.method === 'agents') return compareWhole(comparison);
  return (await compareByJobs({ run, sizeBytes: table.sizeBytes, mappers }, { comparison, world })).tally;
}

/**
 * Whether replication has shipped the table's writes, in both directions. Tables on the same cluster, or with different
 * names, never replicate to each other.
 */
async function isNothingOnItsWay({ ctx, source, target, table: { table }, targetTable }: Comparison): Promise<boolean> {
  if (source.name === target.name || table !== targetTable) return true;
  const ways = await Promise.all([
    isShipped(table, { ctx, from: source, to: target }),
    isShipped(table, { ctx, from: target, to: source }),
  ]);
  return !ways.includes(false);
}
