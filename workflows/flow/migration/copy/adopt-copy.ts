import { NO_ACCESS as holdsOn } from '../../../contract/failures.ts';
import type { SnapshotName, TableName } from '../../../contract/names.ts';
import { rewriteMobFiles } from '../../rewrite-mob-files.ts';
import { step } from '../../step-proxies.ts';
import { getPlannedTable, type Run } from '../run.ts';
import { markPatch } from '../../retired-patches.ts';

/**
 * Uses the table that already exists on the target instead of a new copy. Its rows may be out of date, so the next
 * compare must repair them (H63).
 */
export async function adoptCopy(
  run: Run,
  { table, snapshot }: { table: TableName; snapshot: SnapshotName },
): Promise<void> {
  const { ref, tracker, state } = run;
  const attempts = (tracker.getTable(table)?.attempts ?? 0) + 1;
  tracker.setTable(table, { phase: 'copying', attempts, failure: undefined, verification: undefined });
  const input = { run: ref, table: getPlannedTable(run, table), snapshot };
  const { failsafe } = await step('adoptCopy', input, {
    summary: `continue from the copy of ${table} on ${ref.target}`,
    holdsOn,
  });
  tracker.showFailsafe(failsafe);
  // Bulk loads from before the plan count as copied, because the repair writes their rows to the target. The watch
  // reports any later bulk load.
  state.loadedUntilMs[table] ??= Date.parse(run.plan.createdAt);
  if (!state.restoredTables.includes(table)) state.restoredTables.push(table);
  // The run that left this copy may have ended before the regions had rewritten their MOB files (H60).
  if (input.table.rewritesMob && markPatch('safe-recovery'))
    await rewriteMobFiles(ref, { ...input.table, snapshot }, { holdsOn });
  tracker.setTable(table, { phase: 'restored' });
}
