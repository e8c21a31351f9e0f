import type { SetTables, TableBackups } from '../../../workflows/contract/backup/catalogue.ts';
import type { BackupOutline } from '../../../workflows/contract/backup/record.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import { compareEnds } from './choose-backup.ts';
import { listSetTables, listSound } from './set-tables.ts';

/** What can be restored of each table of each set. The status knows a cluster by its name. Pure. */
export function summariseTables(backups: readonly BackupOutline[]): SetTables[] {
  const sets = Map.groupBy(backups.toSorted(compareEnds), ({ record }) => `${record.cluster.name}\n${record.set}`);
  return [...sets].map(([key, ofSet]) => {
    const [cluster = '', set = ''] = key.split('\n');
    const inSet = listSetTables(ofSet.map(({ record }) => record));
    const sound = listSound(ofSet);
    const tables = [...new Set([...inSet, ...sound.keys()])].toSorted().map((table): TableBackups => {
      return { table, ...(!inSet.has(table) && { hasLeft: true }), ...summarise(table, sound.get(table) ?? []) };
    });
    return { set, cluster, tables: tables.filter(({ hasLeft, newest }) => !hasLeft || newest !== undefined) };
  });
}

/** @param sound oldest first */
function summarise(table: TableName, sound: readonly BackupOutline[]): Omit<TableBackups, 'table'> {
  const [oldest, newest] = [sound.at(0), sound.at(-1)];
  if (oldest === undefined || newest === undefined) return { backups: 0 };
  const toPoint = ({ record }: BackupOutline): TableBackups['newest'] => {
    const standby = record.standbys?.find((one) => one.table === table);
    return {
      id: record.id,
      at: standby?.arrivedUntil ?? record.finishedAt,
      ...(standby && { source: standby.source }),
    };
  };
  const proofs = sound.flatMap(({ record: { id }, provenAt }) => (provenAt === undefined ? [] : { id, at: provenAt }));
  const proven = proofs.toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at)).at(-1);
  return { backups: sound.length, oldest: toPoint(oldest), newest: toPoint(newest), ...(proven && { proven }) };
}
