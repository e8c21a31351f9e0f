import type { PlannedTable } from '../../../workflows/contract/migration/plan.ts';
import type { RunRef } from '../../../workflows/contract/run.ts';
import { describeTables } from '../../facts/describe-tables.ts';
import { readMove } from '../../facts/moved-table.ts';
import type { TableDescription } from '../../hbase/cluster.ts';
import type { RunSide, StepWorld } from '../../step/define-step.ts';
import { readPlan } from '../planning/read-plan.ts';

/** The name under which a run record says that the clients were switched. WARNING: never rename it. */
export const CLIENTS_LEFT = 'clients-left';

export interface MovedTable {
  found: TableDescription;
  planned: PlannedTable;
  /** ISO time of the mark, or of the failover. */
  movedAt: string;
}

/**
 * Lists the source's tables that carry this run's label. A rollback, `unfence` and a later migration all remove that
 * label, so a workflow that is reset to its clean-up never finds a table that clients use again (H101).
 */
export async function listMoved(run: RunRef, { cluster, record }: RunSide, { deps }: StepWorld): Promise<MovedTable[]> {
  if (!(await record.exists())) return [];
  const { tables } = await readPlan(run, deps);
  const described = await describeTables(
    cluster,
    tables.map(({ table }) => table),
  );
  return tables.flatMap((planned) => {
    const found = described.find(({ table }) => table === planned.table);
    const move = found && readMove(found);
    return found !== undefined && move?.runId === run.runId ? [{ found, planned, movedAt: move.at }] : [];
  });
}

/** Whether the table has a family that did not move, whose readers must go on reading it here. */
export function hasOwnFamilies({ found, planned }: MovedTable): boolean {
  return found.families.some(({ name }) => !planned.families.some((moved) => moved.name === name));
}

/** A table without READONLY may have writes that the last drain has not shipped, so someone has to look at it first. */
export function mayDisable(moved: MovedTable): boolean {
  return moved.found.readOnly && !hasOwnFamilies(moved);
}
