import type { MigrationPlan } from '../../../workflows/contract/migration/plan.ts';
import type { RunRef } from '../../../workflows/contract/run.ts';
import { toWayBackId } from '../../names/mint-names.ts';
import { isMigration } from '../../run-record/record-files.ts';
import type { StepWorld } from '../../step/define-step.ts';

/** @returns undefined if the run has no way back. */
export async function readWayBackPlan(run: RunRef, { deps }: StepWorld): Promise<MigrationPlan | undefined> {
  const record = (await deps.runs(run.target)).of(toWayBackId(run.runId));
  if (!(await record.exists())) return undefined;
  const plan = await record.readPlan();
  return isMigration(plan) ? plan : undefined;
}
