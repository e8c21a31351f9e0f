import type { TableName } from '../../../contract/names.ts';
import { endsTheRun, toCause } from '../../workflow-failure.ts';
import type { Run } from '../run.ts';

/** Runs the work of one table. If it fails, the table waits for an operator, and the other tables continue. */
export async function quarantineOnFailure(
  { tracker }: Run,
  table: TableName,
  work: () => Promise<void>,
): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (endsTheRun(error)) throw error;
    const { code, message, details } = toCause(error);
    tracker.setTable(table, { phase: 'quarantined', failure: { code, message, logTail: details.logTail } });
    const fix = 'fix the cause, then retryTable, or cutOverWithout, or cancelMigration';
    tracker.block({ code: 'table-quarantined', table, message: `${code}: ${message}`, fix });
    tracker.recordMilestone('wait');
  }
}
