import { Failure } from '../../../../workflows/contract/failure.ts';
import {
  getNewTablesWatch,
  hasChosenMappers,
  type MigrationPlan,
} from '../../../../workflows/contract/migration/plan.ts';
import { requireAcceptable } from '../../../facts/require-acceptable.ts';
import { resolveTables } from '../../../facts/resolve-tables.ts';
import { digestUse } from '../../../inventory/digest.ts';
import { readPlan } from '../../../migration/planning/read-plan.ts';
import { buildPlan } from '../../../migration/planning/build-plan.ts';
import { toUse } from '../../../migration/planning/check-request.ts';
import { toStagingRoot } from '../../../migration/planning/plan-request.ts';
import { judgeAgain } from '../../../migration/preflight/judge-again.ts';
import { judgeWayBack } from '../../../migration/preflight/judge-way-back.ts';
import { readWayBackPlan } from '../../../migration/way-back/read-way-back.ts';
import { readWayBackFacts } from '../../../migration/way-back/way-back-facts.ts';
import { toWayBackId } from '../../../names/mint-names.ts';
import { defineActivity, type StepInput, type StepWorld } from '../../../step/define-step.ts';

/**
 * Plans the way back, and creates its run record. It claims no tables yet, since the run that cuts over keeps its own
 * claims on them until it ends.
 */
export const planWayBack = defineActivity({
  name: 'planWayBack',
  plan: ({ run }) => ({
    cluster: run.target,
    command: `create, if absent, runs/${toWayBackId(run.runId)}/plan.json in the state folder`,
    undo: 'remove the record, last of all',
    doneWhen: `nothing prevents replication from ${run.target} to ${run.source}`,
  }),
  run: async (input, world) => {
    const { run } = input;
    const plan = (await readWayBackPlan(run, world)) ?? (await planNow(input, world));
    // Create the record on this run's target first. That cluster is the way back's source, where the plan is looked up.
    for (const cluster of [run.target, run.source]) await (await world.deps.runs(cluster)).of(plan.runId).create(plan);
    return { plan };
  },
});

async function planNow(input: StepInput<'planWayBack'>, world: StepWorld): Promise<MigrationPlan> {
  const { run, request: ofCutover } = input;
  const { deps } = world;
  const facts = await readWayBackFacts(input, world);
  const { request } = facts;
  // Retry while a table is disabled. It may be disabled only briefly, but the plan would treat it as a table that no
  // client ever writes to.
  const disabled = facts.tables.find(({ source }) => !source.enabled)?.table;
  if (disabled !== undefined)
    throw new Failure('step.not-converged', `${disabled} is disabled on ${run.target}.`, { table: disabled });
  const findings = judgeWayBack(facts, ofCutover.cutover.rollbackWindowMs ?? 0);
  // It is too late for the operator to accept warnings. So only errors stop the run, and one warning: that another peer
  // would ship the rows to a third cluster (I6).
  const binding = findings.filter(({ level, code }) => level === 'error' || code.startsWith('peer.matches-table:'));
  requireAcceptable(binding, { refusal: `There is no way back from ${run.target} to ${run.source}`, ...request });
  const ofRun = await readPlan(run, deps);
  const { firstRunId, senders, disablesMoved } = ofRun;
  const { patterns } = getNewTablesWatch(ofRun);
  const matching = resolveTables(patterns, { existing: facts.source.tableNames, cluster: run.target }).tables;
  const { fence, fenceCommand } = ofCutover.cutover;
  const wayBack = { of: run.runId, ...(fence === 'command' && { fenceCommand }) };
  const knownDifferences = judgeAgain(facts, { tables: [], findings, wayBack }).map(({ id }) => id);
  return buildPlan({
    runId: toWayBackId(run.runId),
    workflowId: run.workflowId,
    firstRunId,
    senders,
    disablesMoved,
    wayBack: { ...wayBack, ...(knownDifferences.length > 0 && { knownDifferences }) },
    newTables: { patterns, others: matching.filter((table) => !input.tables.includes(table)) },
    choosesMappers: hasChosenMappers(ofRun),
    stagingRoot: toStagingRoot(request, world),
    request,
    facts,
    findings,
    inventory: deps.inventory,
    inventoryDigest: await digestUse(deps, toUse(ofCutover)),
    nowMs: deps.nowMs(),
  });
}
