/** Which scheduled set backs up a table on a cluster, and what to write into the backups file if none does (H69). */

import { type ClusterName, isExclusion, matchesTable, meansTable, type TableName, withoutMark } from './names.ts';

/** What the schedule of a set backs up. */
export interface ScheduledSet {
  set: string;
  cluster: ClusterName;
  /** Names and patterns. */
  tables: string[];
  /** Name of its root in the clusters file. */
  root?: string | undefined;
}

export const APPLY_SETS = 'run `temporal-hbase backup schedule apply backups.yaml`';

/**
 * Returns the first set of that cluster whose names or patterns match the table. A match does not mean that the table
 * is being backed up: the set's runs skip it while its clients use another cluster.
 */
export function findCoveringSet(
  sets: readonly ScheduledSet[],
  { cluster, table }: { cluster: ClusterName; table: TableName },
): ScheduledSet | undefined {
  return sets.find((set) => set.cluster === cluster && takesTable(set, table));
}

export function takesTable({ tables }: Pick<ScheduledSet, 'tables'>, table: TableName): boolean {
  return (
    tables.some((pattern) => !isExclusion(pattern) && meansTable(pattern, table)) && !excludesTable({ tables }, table)
  );
}

export function excludesTable({ tables }: Pick<ScheduledSet, 'tables'>, table: TableName): boolean {
  return tables.some((pattern) => isExclusion(pattern) && matchesTable(withoutMark(pattern), table));
}

interface WantedSet {
  /** The existing set whose settings the new set gets. */
  like: ScheduledSet;
  cluster: ClusterName;
  /** The tables that the new set must cover, by their names on `cluster`. */
  tables: readonly TableName[];
}

/**
 * Returns the advice to add a set for `cluster` that inherits from the set `like` by a YAML merge key. The new set gets
 * the same schedule, retention, drills, archive and alerts, and also covers tables that are migrated later.
 */
export function adviseSecondSet(sets: readonly ScheduledSet[], { like, cluster, tables }: WantedSet): string {
  const { set } = like;
  const name = toSecondName(set, cluster);
  if (sets.some((other) => other.set === name))
    return `In the backups file, give the set ${name} \`cluster: ${cluster}\` and tables that include ${toYamlList(tables)}. Then ${APPLY_SETS}.`;
  const renamed = tables.filter((table) => !takesTable(like, table));
  const ownTables = renamed.length === 0 ? '' : `, tables: ${toYamlList([...like.tables, ...renamed])}`;
  return (
    `In the backups file, change \`${set}:\` to \`${set}: &${set}\`, and add a second set below that set: ` +
    `\`${name}: { <<: *${set}, cluster: '${cluster}'${ownTables} }\`. Then ${APPLY_SETS}.`
  );
}

const MAX_SET_NAME_LENGTH = 100;

function toSecondName(set: string, cluster: ClusterName): string {
  return `${set.slice(0, MAX_SET_NAME_LENGTH - cluster.length - 1)}-${cluster}`;
}

/** Needs no escaping, since no table name or pattern can contain a quote. */
function toYamlList(tables: readonly string[]): string {
  return `[${tables.map((table) => `'${table}'`).join(', ')}]`;
}
