import type {
  MigrationPlan,
  MigrationRequest,
  PlanMigrationInput,
} from '../../../../workflows/contract/migration/plan.ts';
import { compareLevels, type Finding } from '../../../../workflows/contract/findings.ts';
import { digestUse } from '../../../inventory/digest.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import { foreseeWayBack } from '../../../migration/way-back/way-back-facts.ts';
import { defineActivity, type StepWorld } from '../../../step/define-step.ts';
import { buildPlan } from '../../../migration/planning/build-plan.ts';
import { checkRequest, refuse, toUse } from '../../../migration/planning/check-request.ts';
import { runPreflight } from '../../../migration/preflight/run-preflight.ts';
import { requireAcceptable } from '../../../facts/require-acceptable.ts';
import { readPreflightFacts } from '../../../facts/read-facts.ts';
import { withoutStatistics } from '../../../facts/phoenix.ts';
import { resolveTables } from '../../../facts/resolve-tables.ts';

/** Answers with all reasons at once, or with the plan. Writes nothing but probe files that it removes. */
export const planMigration = defineActivity({
  name: 'planMigration',
  run: plan,
});

async function plan(
  { request: input, workflowId, isStanding, firstRunId, onlyBegun, isPreview }: PlanMigrationInput,
  world: StepWorld,
): Promise<MigrationPlan> {
  const { inventory } = world.deps;
  const request = checkRequest(input, inventory, isStanding);
  const begun = await findBegun(request, firstRunId, world);
  if (begun !== undefined) return begun;
  if (onlyBegun === true) {
    const message = `${request.source}: workflow ${workflowId} has no run record there.`;
    throw new Failure('run.unknown', message, { cluster: request.source });
  }
  const tables = await resolve(request, world);
  const stagingRoot = inventory.storageRoots.get(request.copy.staging ?? '')?.uri;
  const facts = await readPreflightFacts({ request, tables, stagingRoot }, world);
  // A step of the run before the reset may have claimed them meanwhile.
  const late = await findBegun(request, firstRunId, world);
  if (late !== undefined) return late;
  const findings = [...runPreflight(facts), ...(await foreseeWayBack(facts, world))].toSorted(compareLevels);
  if (isPreview !== true || findings.some(({ level }) => level === 'error')) {
    const refusal = `${request.source} → ${request.target} cannot be ${isStanding === true ? 'replicated' : 'migrated'} yet`;
    requireAcceptable(findings, { refusal, acceptWarnings: listAccepted(request, findings) });
  }
  const { deps } = world;
  // Else days of copying would pass before the first fence guard says so.
  await (await deps.jobs(request.source)).probeLasting();
  return buildPlan({
    stagingRoot,
    request,
    facts,
    findings,
    inventory,
    inventoryDigest: await digestUse(deps, toUse(request)),
    workflowId,
    ...(firstRunId === undefined ? {} : { firstRunId }),
    runId: deps.mintId(),
    nowMs: deps.nowMs(),
  });
}

/**
 * A workflow that is reset to before its plan goes on with what it had planned, claimed and made: of all runs with one first
 * run Temporal keeps one open at most, so this is no one else's.
 */
async function findBegun(
  { source }: MigrationRequest,
  firstRunId: string | undefined,
  { deps }: StepWorld,
): Promise<MigrationPlan | undefined> {
  return firstRunId === undefined ? undefined : (await deps.runs(source)).findBegun(firstRunId);
}

async function resolve(request: MigrationRequest, { deps, ctx }: StepWorld): Promise<string[]> {
  // Both are asked, so that both agents start at the same time; what is on the target is read with its facts.
  const clusters = await Promise.all([deps.cluster(request.source), deps.cluster(request.target)]);
  const [existing = []] = await Promise.all(clusters.map((cluster) => cluster.listTables()));
  ctx.progress({ phase: `listed tables of ${request.source}` });
  const patterns = withoutStatistics(request.tables);
  const { tables, problems } = resolveTables(patterns, { existing, cluster: request.source });
  refuse(problems, request.standing !== undefined);
  return tables;
}

/** Release 0.1.0 called `disk.nearly-full` of the source `disk.source-nearly-full`. That name never accepts a full target. */
function listAccepted({ source, acceptWarnings }: MigrationRequest, findings: Finding[]): string[] {
  const isOnlySource = findings.every(({ code, cluster }) => code !== 'disk.nearly-full' || cluster === source);
  const hasOldName = acceptWarnings.includes('disk.source-nearly-full');
  return hasOldName && isOnlySource ? [...acceptWarnings, 'disk.nearly-full'] : acceptWarnings;
}
