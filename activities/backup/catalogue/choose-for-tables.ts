/** Chooses a backup for each table of a restore, so that a backup of a few tables hides none of the others (H112). */

import type { LackingTable } from '../../../workflows/contract/backup/plans.ts';
import type { BackupOutline, Catalogue } from '../../../workflows/contract/backup/record.ts';
import { isExclusion, isOwnTable, meansTable, type TableName } from '../../../workflows/contract/names.ts';
import { takesTable } from '../../../workflows/contract/scheduled-sets.ts';
import { type BackupWish, chooseSource, compareEnds, isOfWish, requireBackup, toNoBackup } from './choose-backup.ts';
import { findDoubt, groupBySet, listHeld, listSetTables, listSound } from './set-tables.ts';

export interface TableChoice {
  /** The backup from which each table is restored. */
  chosen: Map<TableName, BackupOutline>;
  /** The backups in `chosen`, newest first. */
  from: [BackupOutline, ...BackupOutline[]];
  /** The tables that are asked for, and that no backup can bring. */
  lacking: LackingTable[];
  /** Tables that a person may expect, but that the request does not ask for: see `listWanted`. */
  others: TableName[];
}

/**
 * Takes each table from its newest undamaged backup, or all tables from the backup that the wish names.
 *
 * @throws Failure `backup.unknown` if no table can be restored, or none that one of the wish's names matches.
 */
export function chooseForTables(catalogue: Catalogue, asked: BackupWish): TableChoice {
  if (asked.backup !== undefined) return takeWhole(requireBackup(catalogue, asked));
  const wish = { ...asked, clusterId: chooseSource(catalogue.backups, asked) };
  const newestFirst = catalogue.backups
    .filter((state) => isOfWish(state, wish))
    .toSorted(compareEnds)
    .toReversed();
  const sound = listSound(newestFirst);
  return pickEach(listWanted(newestFirst, wish), wish, {
    findBackup: (table) => sound.get(table)?.[0],
    explain: (table) => explainLacking(newestFirst, table),
    refuse: (unmet) => toNoBackup(catalogue, { ...wish, tables: unmet }),
  });
}

function takeWhole(named: BackupOutline): TableChoice {
  const chosen = new Map(listHeld(named.record).map((table) => [table, named]));
  return { chosen, from: [named], lacking: [], others: [] };
}

export interface WantedTables {
  wanted: TableName[];
  others: TableName[];
}

/**
 * Finds the tables that a wish means. A set or a pattern means the tables that the sets have now. A table that was
 * dropped, or has left its set, comes only for a name or pattern that matches nothing else. A wish without set and
 * tables means only those of the newest backup.
 */
export function listWanted(newestFirst: readonly BackupOutline[], { set, tables = [] }: BackupWish): WantedTables {
  const [newest] = newestFirst.filter(({ expiringSince }) => expiringSince === undefined);
  if (newest === undefined) return { wanted: [], others: [] };
  const isOfNewest = set === undefined && tables.length === 0;
  const backups = newestFirst.filter(({ record }) => !isOfNewest || record.set === newest.record.set);
  const isAsked = (table: TableName): boolean =>
    !isOwnTable(table) && (tables.length === 0 || takesTable({ tables }, table));
  const sets = isOfNewest ? [[newest]] : groupBySet(backups);
  const current = new Set(sets.flatMap((one) => [...listSetTables(one.map(({ record }) => record))]).filter(isAsked));
  const former = [...new Set(backups.flatMap(({ record }) => listHeld(record)))].filter(
    (table) => isAsked(table) && !current.has(table),
  );
  const unmatched = tables.filter((name) => ![...current].some((table) => meansTable(name, table)));
  const isNamed = (table: TableName): boolean => unmatched.some((name) => meansTable(name, table));
  return {
    wanted: [...current, ...former.filter(isNamed)].toSorted(),
    others: former.filter((table) => !isNamed(table)).toSorted(),
  };
}

interface Picking {
  findBackup(this: void, table: TableName): BackupOutline | undefined;
  /** Says why a table has no backup. */
  explain(this: void, table: TableName): string;
  /** Gets the wish's names for which no table can be restored. It gets none if the wish has none. */
  refuse(this: void, unmet: string[]): Error;
}

export function pickEach(
  { wanted, others }: WantedTables,
  { tables = [] }: BackupWish,
  { findBackup, explain, refuse }: Picking,
): TableChoice {
  const chosen = new Map<TableName, BackupOutline>();
  const lacking: LackingTable[] = [];
  for (const table of wanted) {
    const backup = findBackup(table);
    if (backup === undefined) lacking.push({ table, why: explain(table) });
    else chosen.set(table, backup);
  }
  const unmet = tables.filter((name) => !isExclusion(name) && !chosen.keys().some((table) => meansTable(name, table)));
  const [newest, ...older] = [...new Set(chosen.values())].toSorted(compareEnds).toReversed();
  if (newest === undefined || unmet.length > 0) throw refuse(unmet);
  return { chosen, from: [newest, ...older], lacking, others };
}

function explainLacking(newestFirst: readonly BackupOutline[], table: TableName): string {
  const last = newestFirst.find(({ record }) => listHeld(record).includes(table));
  if (last !== undefined) return `its newest backup, ${last.record.id}, is ${findDoubt(last, table) ?? 'expiring'}`;
  const failure = newestFirst.flatMap(({ record }) => record.failed).find((one) => one.table === table);
  return `every backup of it has failed, the newest with ${failure?.code}`;
}
