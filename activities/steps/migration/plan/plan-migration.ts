import type {
  MigrationPlan,
  MigrationRequest,
  PlanMigrationInput,
} from '../../../../workflows/contract/migration/plan.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import { namesMappers } from '../../../copying/share-mappers.ts';
import { forecastPlan } from '../../../migration/forecast/forecast-plan.ts';
import { forecastReopenings } from '../../../migration/forecast/forecast-reopenings.ts';
import { withPauseForecast } from '../../../migration/planning/build-plan.ts';
import { planByFacts, readRequestFacts } from '../../../migration/planning/plan-request.ts';
import { defineActivity, type StepOutput, type StepWorld } from '../../../step/define-step.ts';
import { checkRequest } from '../../../migration/planning/check-request.ts';
import { measureRoundTripMs } from '../../../migration/forecast/measure-round-trip.ts';

/** Returns the plan, or fails with all reasons at once. It writes only probe files, and removes them. */
export const planMigration = defineActivity({
  name: 'planMigration',
  run: plan,
});

async function plan(
  { request: input, workflowId, isStanding, firstRunId, onlyBegun, isPreview }: PlanMigrationInput,
  world: StepWorld,
): Promise<StepOutput<'planMigration'>> {
  const { inventory } = world.deps;
  const request = checkRequest(input, inventory, isStanding);
  const begun = await findBegun(request, firstRunId, world);
  const ofNamespace = firstRunId === undefined ? {} : await world.deps.readWaitAttribute?.();
  if (begun !== undefined) return { ...begun, ...ofNamespace };
  if (onlyBegun === true) {
    const message = `${request.source}: workflow ${workflowId} has no run record there.`;
    throw new Failure('run.unknown', message, { cluster: request.source });
  }
  const facts = await readRequestFacts(request, world);
  // Look again for an existing record of this workflow. If the workflow was reset, a step from before the reset may
  // have created the record and claimed the tables while the facts were read.
  const late = await findBegun(request, firstRunId, world);
  if (late !== undefined) return { ...late, ...ofNamespace };
  const choosesMappers = !namesMappers(input);
  const planned = await planByFacts(
    { facts, workflowId, firstRunId, isPreview, choosesMappers, disablesMoved: true },
    world,
  );
  const source = await world.deps.cluster(request.source);
  const ofPreview = isPreview === true && { reopenings: await forecastReopenings(source, planned) };
  if (isStanding === true) return { ...planned, ...ofPreview, ...ofNamespace };
  const target = await world.deps.cluster(request.target);
  const roundTripMs = await measureRoundTripMs([source, target], () => world.ctx.nowMs());
  const { pauseForecast, ...advice } = await forecastPlan(source, { tables: planned.tables, facts, roundTripMs });
  return {
    ...withPauseForecast(planned, pauseForecast),
    ...(isPreview === true && advice),
    ...ofPreview,
    ...ofNamespace,
  };
}

/**
 * Returns the plan from this workflow's existing run record, if there is one. A workflow that is reset to before its
 * planning step then continues with that plan, and with what it has already claimed and created. Temporal keeps at most
 * one run open for each first run ID, so a record with that ID belongs to this workflow.
 */
async function findBegun(
  { source }: MigrationRequest,
  firstRunId: string | undefined,
  { deps }: StepWorld,
): Promise<MigrationPlan | undefined> {
  return firstRunId === undefined ? undefined : (await deps.runs(source)).findBegun(firstRunId);
}
