import type { MigrationRequest, PlannedTable } from '../../../workflows/contract/migration/plan.ts';
import type { ClusterFacts, TableDescription } from '../../hbase/cluster.ts';
import { fitTracker } from '../../restoring/fitted-schema.ts';
import { toTargetSchema } from '../../facts/table-classes.ts';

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
