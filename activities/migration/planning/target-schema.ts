import type { MigrationRequest, PlannedTable } from '../../../workflows/contract/migration/plan.ts';
import { isLabelledCopy } from '../../facts/stale-copy.ts';
import type { ClusterFacts, TableDescription } from '../../hbase/cluster.ts';
import { fitTracker } from '../../restoring/fitted-schema.ts';
import { toTargetSchema } from '../../facts/table-classes.ts';
import type { PreflightFacts, TableFacts } from '../../facts/facts.ts';
import { getSchemaDigest, GROUP_ATTRIBUTE } from '../../hbase/schema-digest.ts';
import { STALE_ATTRIBUTE } from '../../names/own-names.ts';

/** How the descriptor of the copy differs from that of the source. Pure. */
export function planTargetSchema(
  source: TableDescription,
  { request, target }: { request: MigrationRequest; target: ClusterFacts },
): Pick<PlannedTable, 'targetAttributes' | 'leftOutCoprocessors'> {
  const fitted = toTargetSchema(source, request.coprocessors, target).attributes;
  const changed = Object.entries(source.attributes).filter(([key, value]) => fitted[key] !== value);
  const targetAttributes = {
    ...Object.fromEntries(changed.map(([key]) => [key, fitted[key] ?? null])),
    ...fitTracker(source, target),
  };
  const isLeftOut = request.coprocessors === 'none' && changed.length > 0;
  return {
    ...(Object.keys(targetAttributes).length > 0 && { targetAttributes }),
    ...(isLeftOut && { leftOutCoprocessors: source.coprocessors }),
  };
}

/** Whether the target's table has the state and the schema that a copy made now would have. Pure. */
export function isLikeSource(
  { source, target }: Pick<TableFacts, 'source' | 'target'>,
  { request, target: { facts } }: Pick<PreflightFacts, 'request' | 'target'>,
): boolean {
  if (target?.enabled !== source.enabled) return false;
  const { leftOutCoprocessors } = planTargetSchema(source, { request, target: facts });
  const wanted = leftOutCoprocessors ? { ...source, coprocessors: [] } : source;
  return toDigest(wanted) === toDigest(target);
}

/**
 * A run continues from the copy that an earlier one has labelled as stale (H63). Only a standing replication takes one that
 * someone has written to, as the former source is after a failover. Pure.
 */
export function isEarlierCopy(table: TableFacts, facts: Pick<PreflightFacts, 'request' | 'target'>): boolean {
  const isLabelled = table.target !== undefined && isLabelledCopy(table.target);
  const mayRepair = facts.request.standing !== undefined || table.staleCopy?.isUnwritten === true;
  return isLabelled && mayRepair && isLikeSource(table, facts);
}

/** The group of region servers is a matter of each cluster. */
function toDigest(table: TableDescription): string {
  const { [STALE_ATTRIBUTE]: _label, [GROUP_ATTRIBUTE]: _group, ...attributes } = table.attributes;
  return getSchemaDigest({ ...table, attributes });
}
