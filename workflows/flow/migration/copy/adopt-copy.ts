import { NO_ACCESS as holdsOn } from '../../../contract/failures.ts';
import type { SnapshotName, TableName } from '../../../contract/names.ts';
import { rewriteMobFiles } from '../../rewrite-mob-files.ts';
import { step } from '../../step-proxies.ts';
import { getPlannedTable, type Run } from '../run.ts';
import { hasSafeRecovery } from '../safe-recovery.ts';

/** Takes the table that the target has in place of a new copy. Its next compare has to repair it (H63). */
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
  // The repair brings the rows of earlier bulk loads, and the watch reports the later ones.
  state.loadedUntilMs[table] ??= Date.parse(run.plan.createdAt);
  if (!state.restoredTables.includes(table)) state.restoredTables.push(table);
  // The run that has left the copy may have ended before its regions had their own MOB files (H60).
  if (input.table.rewritesMob && hasSafeRecovery())
    await rewriteMobFiles(ref, { ...input.table, snapshot }, { holdsOn });
  tracker.setTable(table, { phase: 'restored' });
}
