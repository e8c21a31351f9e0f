import type { MigrationPlan } from '../../../workflows/contract/migration/plan.ts';
import type { RunId } from '../../../workflows/contract/names.ts';
import type { Side } from '../../../workflows/contract/run.ts';
import { digestOf } from '../../digest.ts';
import { type ReplicatedCells, toLeftOutFamily, type WritesQuestion } from '../../hbase/target-write-verbs.ts';

/** The cluster ID with which a run marks its own writes on the target. It has the form of a UUID. */
export function toOwnClusterId(runId: RunId): string {
  return digestOf(runId).replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5');
}

/** Families that are not migrated do not count: clients may rightly write to them on either cluster. */
export function toReplicatedCells({ tables, source }: MigrationPlan, side: Side): ReplicatedCells {
  const leftOut = tables.flatMap(({ table, leftOut: families = [] }) =>
    families.map((family) => toLeftOutFamily(table, family)),
  );
  return { leftOut, ...(side === 'target' && { sourceId: source.clusterId }) };
}

export function toWritesQuestion(plan: MigrationPlan, sinceMs: number): WritesQuestion {
  return { sinceMs, replicated: toReplicatedCells(plan, 'target'), ownId: toOwnClusterId(plan.runId) };
}
