import type { PlannedBringIn } from './plans.ts';
import type { BackupId } from './record.ts';

/** Groups the tables of a restore or a drill by the backup that they come from. */
export function groupByBackup<Table extends Pick<PlannedBringIn, 'backupId'>>(
  plan: { backupId: BackupId },
  tables: readonly Table[],
): [BackupId, Table[]][] {
  const groups = Map.groupBy(tables, ({ backupId = plan.backupId }) => backupId);
  // A restore of some rows replaces no table, but has a backup too.
  return groups.size === 0 ? [[plan.backupId, []]] : [...groups];
}
