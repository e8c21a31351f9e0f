import {
  getDiskLimitPercent,
  getNewTablesWatch,
  type MigrationPlan,
} from '../../../../workflows/contract/migration/plan.ts';
import type { WatchClustersInput, WatchRunInput } from '../../../../workflows/contract/migration/run-watch.ts';
import type { TableName } from '../../../../workflows/contract/names.ts';
import type { RunRef } from '../../../../workflows/contract/run.ts';
import { readPlan } from '../../../migration/planning/read-plan.ts';
import { watchLinksUntilRead, watchUntilChange } from '../../../migration/run-watch/watch-loop.ts';
import { requireOpen } from '../../../run-record/require-open.ts';
import { defineActivity } from '../../../step/define-step.ts';
import type { StepDeps } from '../../../step/deps.ts';

/** Watches the disks, schemas, peers, bulk loads and unlogged writes of a run, until something changes. */
export const watchClusters = defineActivity({
  name: 'watchClusters',
  on: ({ run }) => run.source,
  plan: () => ({
    command: 'read disks, schemas, peers, bulk loads and unlogged writes of the tables',
    undo: 'none needed: it only reads',
    doneWhen: 'nothing was found that prevents the cutover',
  }),
  run: async (input, world) => {
    const reading = readOpenPlan(input.run, world.deps);
    const event = input.once === true ? undefined : await watchLinksUntilRead(reading, input, world);
    return event ?? watchUntilChange(withPlan(input, await reading), world);
  },
});

async function readOpenPlan(run: RunRef, deps: StepDeps): Promise<MigrationPlan> {
  await requireOpen(await deps.runs(run.source), run);
  return readPlan(run, deps);
}

function withPlan(
  { leftOut, notBegun, notRestored, isMoving, leftBehind, gate, ...input }: WatchClustersInput,
  plan: MigrationPlan,
): WatchRunInput {
  const { request, tables, source, target, findings, createdAt, senders = [] } = plan;
  const clusterKeys = { source: source.clusterKey, target: target.clusterKey };
  const names = tables.map(({ table }) => table);
  const allBut = (others: readonly TableName[]): TableName[] => names.filter((table) => !others.includes(table));
  const { patterns, others } = getNewTablesWatch(plan);
  const newTables = { patterns, known: [...names, ...others, ...leftBehind], clusterKey: target.clusterKey };
  const wave = tables.filter(({ table }) => !leftOut.includes(table));
  return {
    ...input,
    tables: wave,
    sinceMs: Date.parse(createdAt),
    // The tables that must have their replication scope: all whose copy has begun. With this list the step also notices
    // a scope that someone has removed before the step started.
    scoped: allBut(notBegun),
    restored: allBut(notRestored),
    accepted: findings.map(({ code }) => code).filter((code) => code.startsWith('peer.matches-table:')),
    ...(request.standing && !isMoving && { arrival: { markerTable: plan.markerTable } }),
    ...(gate && { twins: { clusterKeys, senders, accepted: gate.acceptWarnings } }),
    ...(gate?.rechecksPlan && {
      recheck: { ...plan, tables: wave, request: { ...request, acceptWarnings: gate.acceptWarnings } },
    }),
    diskLimitPercent: input.tunedDiskLimitPercent ?? getDiskLimitPercent(plan),
    newTables,
  };
}
