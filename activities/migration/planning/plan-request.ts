import { compareLevels } from '../../../workflows/contract/findings.ts';
import type { MigrationPlan, PlanMigrationInput } from '../../../workflows/contract/migration/plan.ts';
import type { MigrationRequest } from '../../../workflows/contract/migration/requests/migrate-tables.ts';
import { type TableName, toCanonicalName } from '../../../workflows/contract/names.ts';
import type { TableMove } from '../../../workflows/contract/table-move.ts';
import { describeTables } from '../../facts/describe-tables.ts';
import type { PreflightFacts } from '../../facts/facts.ts';
import { withoutStatistics } from '../../facts/phoenix.ts';
import { readPreflightFacts } from '../../facts/read-facts.ts';
import { requireAcceptable } from '../../facts/require-acceptable.ts';
import { resolveTables } from '../../facts/resolve-tables.ts';
import { readWhereabouts } from '../../facts/whereabouts.ts';
import { digestUse } from '../../inventory/digest.ts';
import type { StepWorld } from '../../step/define-step.ts';
import { runPreflight } from '../preflight/run-preflight.ts';
import { foreseeWayBack } from '../way-back/way-back-facts.ts';
import { buildPlan, type PlanParts } from './build-plan.ts';
import { refuse, toUse } from './check-request.ts';
import { findBackupSets } from '../preflight/find-backup-sets.ts';

interface Planning
  extends
    Pick<PlanMigrationInput, 'workflowId' | 'firstRunId' | 'isPreview'>,
    Pick<PlanParts, 'unshippedFolder' | 'newTables' | 'choosesMappers' | 'disablesMoved'> {
  facts: PreflightFacts;
}

/** @throws Failure `request.invalid` if a pattern matches no table. */
export async function readRequestFacts(request: MigrationRequest, world: StepWorld): Promise<PreflightFacts> {
  const tables = await resolve(request, world);
  const moved = await findMovedByPattern(request, tables, world);
  // If all tables have moved, skip none, so that the preflight's refusal names each table and where it went.
  const skipped = moved.length < tables.length ? moved : [];
  const wave = tables.filter((table) => !skipped.some((one) => one.table === table));
  const facts = await readPreflightFacts({ request, tables: wave, stagingRoot: toStagingRoot(request, world) }, world);
  return { ...facts, skipped };
}

/**
 * Finds the tables that only a pattern matches and that have already moved away. The run skips them. A table that the
 * request names explicitly is never skipped, since the run would then seem to have moved it.
 */
async function findMovedByPattern(
  { source, tables: patterns }: MigrationRequest,
  tables: TableName[],
  { deps }: StepWorld,
): Promise<TableMove[]> {
  const named = new Set(patterns.map(toCanonicalName));
  const cluster = await deps.cluster(source);
  const matched = tables.filter((table) => !named.has(table));
  const whereabouts = await readWhereabouts(deps, source, await describeTables(cluster, matched));
  return [...whereabouts].flatMap(([table, here]) =>
    here.state === 'moved' ? { table, to: here.to, at: here.at } : [],
  );
}

/** @throws Failure `preflight.failed` with all reasons at once. */
export async function planByFacts({ facts, isPreview, ...names }: Planning, world: StepWorld): Promise<MigrationPlan> {
  const { request } = facts;
  const { deps } = world;
  const findings = [
    ...runPreflight(facts),
    ...(await foreseeWayBack(facts, world)),
    ...(await findBackupSets(facts, world)),
  ].toSorted(compareLevels);
  if (isPreview !== true || findings.some(({ level }) => level === 'error')) {
    const refusal = `${request.source} → ${request.target} cannot be ${request.standing ? 'replicated' : 'migrated'} yet`;
    requireAcceptable(findings, { refusal, acceptWarnings: request.acceptWarnings });
  }
  // Check now that a job on the gateway outlives its SSH connection. Otherwise the first fence guard would reveal the
  // problem only after days of copying.
  await (await deps.jobs(request.source)).probeLasting();
  const others = facts.skipped?.map(({ table }) => table) ?? [];
  return buildPlan({
    // List the skipped tables as known. Otherwise the watch would report them as new ones, and block the cutover.
    ...(others.length > 0 && { newTables: { patterns: request.tables, others } }),
    ...names,
    stagingRoot: toStagingRoot(request, world),
    request,
    facts,
    findings,
    inventory: deps.inventory,
    inventoryDigest: await digestUse(deps, toUse(request)),
    runId: deps.mintId(),
    nowMs: deps.nowMs(),
  });
}

export function toStagingRoot({ copy }: MigrationRequest, { deps }: StepWorld): string | undefined {
  return deps.inventory.storageRoots.get(copy.staging ?? '')?.uri;
}

async function resolve(request: MigrationRequest, { deps, ctx }: StepWorld): Promise<string[]> {
  // List both clusters, so that both agents start in parallel. The target's list is not needed yet.
  const clusters = await Promise.all([deps.cluster(request.source), deps.cluster(request.target)]);
  const [existing = []] = await Promise.all(clusters.map((cluster) => cluster.listTables()));
  ctx.progress({ phase: `listed tables of ${request.source}` });
  const patterns = withoutStatistics(request.tables);
  const { tables, problems } = resolveTables(patterns, { existing, cluster: request.source });
  refuse(problems, request.standing !== undefined);
  return tables;
}
