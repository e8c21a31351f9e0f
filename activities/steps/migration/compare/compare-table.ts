import type { CompareTableInput } from '../../../../workflows/contract/migration/compare.ts';
import type { MigrationPlan } from '../../../../workflows/contract/migration/plan.ts';
import type { VerificationVerdict } from '../../../../workflows/contract/migration/status.ts';
import { startCountingWrites } from '../../../facts/count-writes.ts';
import { toRepairOptions } from '../../../migration/proof/judge/plan-repair.ts';
import { findFutureRows, waitOutListedWrites } from '../../../migration/proof/rows/future-rows.ts';
import { keepProofStart } from '../../../migration/proof/checkpoint/checkpoint.ts';
import { defineActivity, openSide, type StepWorld } from '../../../step/define-step.ts';
import { compareByJobs } from '../../../comparing/compare-by-jobs.ts';
import { compareWhole } from '../../../comparing/compare-ranges.ts';
import type { Comparison } from '../../../comparing/comparison.ts';
import { requireAllCellsVisible } from '../../../comparing/hidden-cells.ts';
import { listBeforeCompare } from '../../../migration/proof/outside-wals/changed-files.ts';
import { type FirstCheck, judgeTable } from '../../../migration/proof/judge/judge-table.ts';
import { withPresentTtl } from '../../../comparing/present-ttl.ts';
import { explainByMark } from '../../../migration/fencing/marks.ts';
import { readPlan } from '../../../migration/planning/read-plan.ts';
import { keepLineage } from '../../../migration/proof/outside-wals/replaced-tables.ts';
import { compareDisabled } from '../../../migration/proof/rows/compare-disabled.ts';
import { compareByFiles } from '../../../migration/proof/files/compare-by-files.ts';
import { cleanUpAfterLastAttempt } from '../../../migration/proof/files/files-leftovers.ts';
import { startProof } from '../../../migration/proof/round.ts';
import { openLedgers } from '../../../migration/proof/sequence-ids/last-ids.ts';
import { findSkipsWal } from '../../../migration/proof/sequence-ids/skips-wal.ts';

/**
 * Compares what a reader can see: every visible cell and version with its timestamp. While clients write, a row counts
 * as different only if repeated checks confirm it.
 */
export const compareTable = defineActivity({
  name: 'compareTable',
  on: ({ run }) => run.target,
  plan: ({ run, table: { table, disabled, byFiles }, level, method }) => ({
    command: disabled
      ? `take a snapshot of ${table} on ${run.source} and ${run.target}, and read the ${level} from their files`
      : byFiles
        ? `take a snapshot of ${table} on ${run.source} and ${run.target}, compare the checksums of their common files, and decode the others`
        : method === 'jobs'
          ? `read the ${level} of ${table} by a MapReduce job on ${run.source} and one on ${run.target}`
          : `read the ${level} of ${table} on ${run.source} and ${run.target} by the agents on their gateways`,
    undo: byFiles ? 'delete the two snapshots' : 'none needed: it only reads',
    doneWhen: 'both sides are equal',
  }),
  run: (input, world) => {
    const { run } = input;
    const { table, snapshot, byFiles } = input.table;
    const verdict = explainByMark(run, world, compareOneTable(input, world));
    const tables = { source: table, target: table };
    return byFiles ? cleanUpAfterLastAttempt(verdict, { run, copy: snapshot, tables }, world) : verdict;
  },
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
  const ids = await openLedgers({ run, table: table.table, proof }, world);
  const keepFiles = await listBeforeCompare({ run, table: table.table, proof }, world);
  // Scan for rows with future timestamps, and store the result in the run record. A retry may reuse the compare jobs of
  // the first attempt, and must then use the scan that was made before those jobs started.
  const future = await source.record.keepFirst(`${proof}-future`, () =>
    findFutureRows({ run, plan, table: table.table }, world),
  );
  await waitOutListedWrites(future, { cluster: source.cluster, ctx: world.ctx, measureWrites });
  const comparison = await startProof(input, world);
  await requireAllCellsVisible([comparison]);
  const { byFiles, ...check } = await checkOnce(input, { comparison, plan, world });
  const live = { peerId, markerTable };
  const { verdict, carried } = await judgeTable({ run, scope: 'table', showKeys, live, ...check, repair }, world.deps);
  const sinceMs = verdict.provenUntilMs;
  await keepFiles(sinceMs);
  const { writes: comparedWrites, perSecond } = await measureWrites();
  const hasDiffered = verdict.differentRows + (verdict.repairedRows ?? 0) > 0;
  const skipsWal = (await findSkipsWal(source, table.table, hasDiffered)) || undefined;
  const start = { carried, comparedWrites, ...future, ids, skipsWal };
  await keepProofStart(source, { table: table.table, proof, sinceMs }, start);
  const writesPerSecond = perSecond[table.table];
  // If a table still differs after a repair, delete markers on the target hide the repaired cells, and the table must
  // be copied again. On a way back, `retryTable` copies a table only if `needsCopy` is set.
  const hasRepairFailed =
    plan.wayBack !== undefined && verdict.failsafe !== undefined && verdict.result === 'different';
  return {
    ...verdict,
    ...byFiles,
    ...(hasRepairFailed && { needsCopy: true }),
    ...(skipsWal && { skipsWal }),
    proof,
    ...(writesPerSecond !== undefined && { writesPerSecond }),
  };
}

type Check = Pick<FirstCheck, 'comparison' | 'tally' | 'method'>;

async function checkOnce(
  input: CompareTableInput,
  { comparison, plan, world }: { comparison: Comparison; plan: MigrationPlan; world: StepWorld },
): Promise<Check & { byFiles?: Pick<VerificationVerdict, 'files' | 'whyNotByFiles'> }> {
  const { run, table, mappers, peerId } = input;
  if (!table.byFiles) return checkCells(input, { comparison, world });
  const { by, agentCompareCells } = plan.request.verify;
  const peer = await (await openSide(run, world)).record.readNote('peer', peerId);
  const asked = { run, mappers, agentCompareCells, isForced: by === 'files', copy: table.snapshot };
  const found = await compareByFiles({ ...asked, repeatedSinceMs: peer && Date.parse(peer.at) }, { comparison, world });
  if ('whyNot' in found)
    return { ...(await checkCells(input, { comparison, world })), byFiles: { whyNotByFiles: found.whyNot } };
  const { tally, provenUntilMs, evidence } = found;
  return { comparison: { ...comparison, provenUntilMs }, tally, method: 'files', byFiles: { files: evidence } };
}

async function checkCells(
  input: CompareTableInput,
  { comparison, world }: { comparison: Comparison; world: StepWorld },
): Promise<Check> {
  const { run, table, level, mappers } = input;
  if (input.method === 'jobs' && level === 'cells') {
    const { sizeBytes, snapshot } = table;
    const read = { run, sizeBytes, copy: snapshot, mappers };
    const { tally, provenUntilMs } = await compareByJobs(read, { comparison, world });
    return { comparison: { ...comparison, provenUntilMs }, tally, method: 'jobs' };
  }
  return { comparison, tally: await compareWhole(comparison) };
}
