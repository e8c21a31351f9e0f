/** Which tables a set has, by its backups alone. Retention, status, drills and restores judge each of them (H112). */

import { BASE_TAGS } from '../../../workflows/contract/backup/archive.ts';
import type { BackupOutline, RecordOutline } from '../../../workflows/contract/backup/record.ts';
import { toScheduleId } from '../../../workflows/contract/backup/schedule-parts.ts';
import { matchesTable, type TableName } from '../../../workflows/contract/names.ts';
import { compareAge } from './backup-order.ts';
import { listUnused } from './held-tables.ts';

type Recorded = Pick<
  RecordOutline,
  'set' | 'cause' | 'tags' | 'workflowId' | 'nominalAt' | 'failed' | 'unused' | 'left' | 'tables'
>;

/** The backups of each set of each cluster, oldest first. */
export function groupBySet<Backup extends BackupOutline>(backups: readonly Backup[]): Backup[][] {
  const sets = Map.groupBy(backups.toSorted(compareAge), ({ record }) => `${record.cluster.clusterId}\n${record.set}`);
  return [...sets.values()];
}

export function listHeld({ tables }: Pick<RecordOutline, 'tables'>): TableName[] {
  return tables.map(({ table }) => table);
}

/**
 * A table joins a set with the first backup that asks for it. It leaves when it is dropped, when a backup skips it as
 * unused, or when its schedule no longer asks for it. A backup by hand may be of a few tables only, so it removes none.
 *
 * @param records of one set of one cluster, oldest first
 */
export function listSetTables(records: readonly Recorded[]): Set<TableName> {
  const scheduleOf = new Map<TableName, string | undefined>();
  for (const record of records) {
    const schedule = findSchedule(record);
    // Only `apply` defines a whole set. Several schedules that were made by hand may share one.
    const isOfSet = schedule === toScheduleId('backup', record.set);
    const skipped = listUnused(record).map(({ table }) => table);
    for (const table of [...(record.left ?? []), ...skipped]) scheduleOf.delete(table);
    for (const [table, asker] of schedule === undefined ? [] : scheduleOf)
      if ((isOfSet || (asker ?? schedule) === schedule) && !hasFailed(record, table)) scheduleOf.delete(table);
    const failed = record.failed.map(({ table }) => table).filter((name) => !name.includes('*'));
    for (const table of [...listHeld(record), ...failed]) scheduleOf.set(table, schedule ?? scheduleOf.get(table));
  }
  return new Set(scheduleOf.keys());
}

/** Temporal appends the due time to the workflow ID of a schedule. The runs of other schedulers cannot be told apart. */
function findSchedule({ cause, tags, workflowId, nominalAt }: Recorded): string | undefined {
  if (cause !== 'schedule' || tags['base'] === BASE_TAGS.base) return undefined;
  return nominalAt === undefined ? 'another scheduler' : workflowId.replace(/-\d{4}-\d\d-\d\dT[\d:.]+Z$/, '');
}

/** A pattern fails if it matches nothing, for example because the gateway's user has lost its grant (HB123). */
function hasFailed({ failed }: Pick<Recorded, 'failed'>, table: TableName): boolean {
  return failed.some((one) => matchesTable(one.table, table));
}

/**
 * Returns `left` for a new record: the tables of the set's earlier backups that it no longer has. Each record repeats
 * them, since the one that first showed a table gone may expire.
 */
export function listLeft(
  record: Recorded,
  { earlier, existing }: { earlier: readonly Recorded[]; existing: readonly TableName[] },
): TableName[] {
  const inSet = listSetTables([...earlier, record]);
  const staying = new Set([...existing, ...listHeld(record)]);
  const known = new Set([...earlier.flatMap(listHeld), ...inSet]);
  return [...known].filter((table) => !inSet.has(table) || !(staying.has(table) || hasFailed(record, table)));
}

/**
 * Says why this backup of a table is not to be relied on. Each line of damage, and each difference of a drill, begins
 * with its table. One that names no table of the backup counts for all of them.
 */
export function findDoubt({ record, damaged, lastDrill }: BackupOutline, table: TableName): string | undefined {
  const damage = listAbout(damaged, { record, table });
  if (damage.length > 0) return `damaged: ${damage[0]}${damage.length > 1 ? ` and ${damage.length - 1} more` : ''}`;
  if (lastDrill?.result !== 'different') return undefined;
  const lines = lastDrill.differences.length === 0 ? ['a difference'] : lastDrill.differences;
  const [difference] = listAbout(lines, { record, table });
  return difference && `doubtful: its last drill found ${difference}`;
}

function listAbout(lines: readonly string[], { record, table }: { record: RecordOutline; table: TableName }): string[] {
  return lines.filter((line) => {
    const [named = ''] = line.split(': ', 1);
    return named === table || !record.tables.some((one) => one.table === named);
  });
}

/** The backups from which each table can be restored, in the given order. A table without any has an empty list. */
export function listSound<Backup extends BackupOutline>(backups: readonly Backup[]): Map<TableName, Backup[]> {
  const sound = new Map<TableName, Backup[]>();
  for (const backup of backups) {
    for (const table of listHeld(backup.record)) {
      const ofTable = sound.getOrInsert(table, []);
      if (backup.expiringSince === undefined && findDoubt(backup, table) === undefined) ofTable.push(backup);
    }
  }
  return sound;
}
