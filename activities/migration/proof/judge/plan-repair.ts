import type { CompareTableInput } from '../../../../workflows/contract/migration/compare.ts';
import type { MigrationPlan } from '../../../../workflows/contract/migration/plan.ts';
import type { TableName } from '../../../../workflows/contract/names.ts';
import { MAX_SUSPECTS } from '../../../comparing/comparison.ts';
import { inParallel } from '../../../in-parallel.ts';
import { takeRepairFailsafe } from '../../../restoring/take-failsafe.ts';
import type { StepWorld } from '../../../step/define-step.ts';
import { readExportedRows } from '../../failover/unshipped-files.ts';
import { requireClientsOnSource } from '../../fencing/marks.ts';
import { toOwnClusterId } from '../../target-writes/writes-question.ts';
import type { FirstCheck } from './judge-table.ts';

const ROWS_AT_ONCE = 8;

/** How the compare of one table may change the target. */
export function toRepairOptions(
  { run, table, isUnasked }: CompareTableInput,
  { plan, world }: { plan: MigrationPlan; world: StepWorld },
): NonNullable<FirstCheck['repair']> {
  // A standing replication, a way back and a run that continues from an earlier copy repair any number of rows. Copying
  // again would remove the target's table for a while, and that table may be the only spare copy.
  const repairsAll = (plan.request.standing ?? plan.wayBack) !== undefined || table.targetBefore === 'copy';
  return {
    maxRows: repairsAll ? MAX_SUSPECTS : undefined,
    clusterId: toOwnClusterId(run.runId),
    requireWritable: () => requireClientsOnSource(run, world),
    takeFailsafe: () => takeRepairFailsafe(run, table.table, world),
    countLost: isUnasked && ((rows) => countLost({ plan, table: table.table, rows }, world)),
  };
}

/**
 * Of the rows that only the target has, counts those that a repair would delete for good. A row does not count if the
 * failover's export has it, or if the source has a delete marker for it, which shows that a client deleted it (H68).
 */
async function countLost(
  { plan, table, rows }: { plan: MigrationPlan; table: TableName; rows: string[] },
  { deps, ctx }: StepWorld,
): Promise<number> {
  if (rows.length === 0) return 0;
  const [source, target] = await Promise.all([deps.cluster(plan.source.name), deps.cluster(plan.target.name)]);
  const { unshippedFolder: folder } = plan;
  const exported = folder === undefined ? new Set() : await readExportedRows(target, { folder, table });
  const items = rows.filter((row) => !exported.has(row));
  const areLost = await inParallel({ items, limit: ROWS_AT_ONCE }, async (row) => {
    ctx.progress({ table, phase: 'looking for the deletes of rows that only the target has', unit: 'rows' });
    const always = { fromMs: 0, toMs: Number.MAX_SAFE_INTEGER };
    return (await source.listTouchedRows({ table, ...always, startRow: row, limit: 1 })).rows[0] !== row;
  });
  return areLost.filter(Boolean).length;
}
