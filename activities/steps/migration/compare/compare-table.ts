import type { CompareTableInput } from '../../../../workflows/contract/migration/compare.ts';
import type { VerificationVerdict } from '../../../../workflows/contract/migration/status.ts';
import { startCountingWrites } from '../../../facts/count-writes.ts';
import { toRepairOptions } from '../../../migration/proof/judge/plan-repair.ts';
import { findFutureRows, waitOutListedWrites } from '../../../migration/proof/rows/future-rows.ts';
import { keepProofStart } from '../../../migration/proof/checkpoint/checkpoint.ts';
import { defineActivity, openSide, type StepWorld } from '../../../step/define-step.ts';
import { compareByJobs } from '../../../comparing/compare-by-jobs.ts';
import { compareWhole } from '../../../comparing/compare-ranges.ts';
import type { Comparison } from '../../../comparing/comparison.ts';
import { listBeforeCompare } from '../../../migration/proof/outside-wals/changed-files.ts';
import { type FirstCheck, judgeTable } from '../../../migration/proof/judge/judge-table.ts';
import { withPresentTtl } from '../../../comparing/present-ttl.ts';
import { explainByMark } from '../../../migration/fencing/marks.ts';
import { readPlan } from '../../../migration/planning/read-plan.ts';
import { keepLineage } from '../../../migration/proof/outside-wals/replaced-tables.ts';
import { compareDisabled } from '../../../migration/proof/rows/compare-disabled.ts';
import { startProof } from '../../../migration/proof/round.ts';

/**
 * Compares what a reader can see: every visible cell and version with its timestamp. While writers run, a difference
 * is judged by checking again, never by the first check.
 */
export const compareTable = defineActivity({
  name: 'compareTable',
  on: ({ run }) => run.target,
  plan: ({ run, table: { table, disabled }, level, method }) => ({
    command: disabled
      ? `take a snapshot of ${table} on ${run.source} and ${run.target}, and read the ${level} from their files`
      : method === 'jobs'
        ? `read the ${level} of ${table} by a MapReduce job on ${run.source} and one on ${run.target}`
        : `read the ${level} of ${table} on ${run.source} and ${run.target} by the agents on their gateways`,
    undo: 'none needed: it only looks',
    doneWhen: 'both sides are equal',
  }),
  run: (input, world) => explainByMark(input.run, world, compareOneTable(input, world)),
});

async function compareOneTable(asked: CompareTableInput, world: StepWorld): Promise<VerificationVerdict> {
  const { run, peerId, showKeys } = asked;
  const plan = await readPlan(run, world.deps);
  const { markerTable } = plan;
  const table = await withPresentTtl(asked.table, { run, world });
  const input = { ...asked, table };
  const repair = input.repair === true ? toRepairOptions(input, { plan, world }) : undefined;
  const proof = await keepLineage({ run, table: input.table.table }, world);
  if (table.disabled) return { ...(await compareDisabled(input, world)), proof };
  const source = await openSide(run, world);
  const measureWrites = await startCountingWrites(source.cluster, [table.table], world.ctx);
  const keepFiles = await listBeforeCompare({ run, table: table.table, proof }, world);
  // A further attempt may attach to the jobs of the first one, so the first scan counts.
  const future = await source.record.keepFirst(`${proof}-future`, () =>
    findFutureRows({ run, plan, table: table.table }, world),
  );
  await waitOutListedWrites(future, { cluster: source.cluster, ctx: world.ctx, measureWrites });
  const comparison = await startProof(input, world);
  const check = await checkOnce(input, { comparison, world });
  const lookMs = world.ctx.nowMs() - comparison.startedMs;
  const live = { peerId, markerTable };
  const { verdict, carried } = await judgeTable({ run, scope: 'table', showKeys, live, ...check, repair }, world.deps);
  const sinceMs = verdict.provenUntilMs;
  await keepFiles(sinceMs);
  const { writes: comparedWrites, perSecond } = await measureWrites();
  await keepProofStart(source, { table: table.table, proof, sinceMs }, { carried, comparedWrites, ...future });
  const writesPerSecond = perSecond[table.table];
  // A delete on the target hides what a repair writes, and `retryTable` alone does not copy on a way back.
  const hasRepairFailed =
    plan.wayBack !== undefined && verdict.failsafe !== undefined && verdict.result === 'different';
  return {
    ...verdict,
    ...(hasRepairFailed && { needsCopy: true }),
    proof,
    lookMs,
    ...(writesPerSecond !== undefined && { writesPerSecond }),
  };
}

async function checkOnce(
  input: CompareTableInput,
  { comparison, world }: { comparison: Comparison; world: StepWorld },
): Promise<Pick<FirstCheck, 'comparison' | 'tally' | 'method'>> {
  const { run, table, level, mappers } = input;
  if (input.method === 'jobs' && level === 'cells') {
    const { sizeBytes, snapshot } = table;
    const read = { run, sizeBytes, copy: snapshot, mappers };
    const { tally, provenUntilMs } = await compareByJobs(read, { comparison, world });
    return { comparison: { ...comparison, provenUntilMs }, tally, method: 'jobs' };
  }
  return { comparison, tally: await compareWhole(comparison) };
}
