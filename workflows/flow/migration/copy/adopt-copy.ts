import { NO_ACCESS as holdsOn } from '../../../contract/failures.ts';
import type { SnapshotName, TableName } from '../../../contract/names.ts';
import { step } from '../../step-proxies.ts';
import { getPlannedTable, type Run } from '../run.ts';

/** Takes the table that the target has in place of a new copy. Its next compare has to repair it (H63). */
export async function adoptCopy(
  run: Run,
  { table, snapshot }: { table: TableName; snapshot: SnapshotName },
): Promise<void> {
  const { ref, tracker, state } = run;
  const attempts = (tracker.getTable(table)?.attempts ?? 0) + 1;
  tracker.setTable(table, { phase: 'copying', attempts, failure: undefined, verification: undefined });
  const input = { run: ref, table: getPlannedTable(run, table), snapshot };
  await step('adoptCopy', input, { summary: `continue from the copy of ${table} on ${ref.target}`, holdsOn });
  if (!state.restoredTables.includes(table)) state.restoredTables.push(table);
  tracker.setTable(table, { phase: 'restored' });
}
