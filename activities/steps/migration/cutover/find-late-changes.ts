import { getNewTablesWatch, type MigrationPlan } from '../../../../workflows/contract/migration/plan.ts';
import type { TableName } from '../../../../workflows/contract/names.ts';
import { toShellWord } from '../../../../workflows/contract/shell-words.ts';
import { judgeLateChanges } from '../../../migration/planning/judge-late-changes.ts';
import { planCarrying } from '../../../migration/planning/plan-carrying.ts';
import { readMovedPlan } from '../../../migration/planning/read-current.ts';
import { readPlan } from '../../../migration/planning/read-plan.ts';
import { describeGrants } from '../../../migration/preflight/judge-grants.ts';
import { listUnshipped } from '../../../migration/run-watch/watch-new-tables.ts';
import {
  defineActivity,
  openSide,
  type StepInput,
  type StepOutput,
  type StepWorld,
} from '../../../step/define-step.ts';

type LateChanges = StepOutput<'findLateChanges'>;

/**
 * Looks once more, after the mark, at what the gate has checked last (H107). New permissions are carried, if the request
 * says so. All else is only named: an operator may lock or throttle the source on purpose once its clients have left.
 */
export const findLateChanges = defineActivity({
  name: 'findLateChanges',
  on: ({ run }) => run.source,
  plan: () => ({
    command: 'list the tables, permissions, quotas and labels of both clusters; grant what "carry" asks for',
    undo: 'none: the mark is set',
    doneWhen: 'the report names what came after the approval, and what the target lacks of it',
  }),
  evenEnded: true,
  run: async (input, world) => {
    const { record } = await openSide(input.run, world, 'target');
    if (!(await record.exists())) return { carried: [], left: [] };
    // The clean-up sets the quotas and removes notes, so a later look would judge differently.
    return record.keepFirst('late changes', () => look(input, world));
  },
});

async function look(
  { run, leftOnSource, acceptWarnings }: StepInput<'findLateChanges'>,
  world: StepWorld,
): Promise<LateChanges> {
  const plan = await readPlan(run, world.deps);
  const tables = plan.tables.filter(({ table }) => !leftOnSource.includes(table));
  const moved = { ...plan, tables, request: { ...plan.request, acceptWarnings } };
  const [current, newTables] = await Promise.all([
    readMovedPlan({ run, plan: moved }, world),
    findNewTables(plan, leftOnSource, world),
  ]);
  const carrying = planCarrying(current);
  const { toGrant = [] } = carrying ?? {};
  const target = await world.deps.cluster(run.target);
  for (const grant of toGrant) await target.grant(grant);
  const carried = `changed on ${run.source} during the cutover, and granted on ${run.target}: ${describeGrants(toGrant)}`;
  return {
    carried: toGrant.length === 0 ? [] : [carried],
    left: [...newTables, ...judgeLateChanges(current, carrying)],
  };
}

async function findNewTables(
  plan: MigrationPlan,
  leftOnSource: TableName[],
  { deps }: StepWorld,
): Promise<LateChanges['left']> {
  const { source, target } = plan;
  const { patterns, others } = getNewTablesWatch(plan);
  const known = [...plan.tables.map(({ table }) => table), ...others, ...leftOnSource];
  const tables = await listUnshipped(await deps.cluster(source.name), {
    patterns,
    known,
    clusterKey: target.clusterKey,
  });
  return tables.map((table) => ({
    cluster: source.name,
    what: `the new table ${table} matches the request, but came too late to move: ${target.name} does not have its rows`,
    command: `temporal-hbase plan --source ${toShellWord(source.name)} --target ${toShellWord(target.name)} --tables ${toShellWord(table)}`,
  }));
}
