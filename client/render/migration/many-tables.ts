/** Words for many tables, so that a text about an estate stays as short as one about a few tables. */
import { splitTableName, type TableName } from '../../../workflows/contract/names.ts';
import { formatSome } from '../../../workflows/contract/quantities.ts';

/** Up to this many tables get a row each. */
export const MAX_LISTED_TABLES = 10;
/** So few lines of one kind, or names of one namespace, are read faster than a summary of them. */
const MAX_REPEATS = 3;

/** `72 verified, 8 waiting`, the most frequent first. */
export function countByState(states: readonly string[]): string {
  return [...Map.groupBy(states, (state) => state)]
    .toSorted(([, a], [, b]) => b.length - a.length)
    .map(([state, { length }]) => `${length} ${state}`)
    .join(', ');
}

export function groupByNamespace<T extends { table: TableName }>(tables: readonly T[]): Map<string, T[]> {
  return Map.groupBy(tables, ({ table }) => splitTableName(table).namespace);
}

/** `20 in billing, 18 in shop, audit:log`. */
export function formatTableNames(tables: readonly TableName[]): string {
  if (tables.length <= MAX_REPEATS + 1) return tables.join(', ');
  const groups = [...groupByNamespace(tables.map((table) => ({ table })))];
  if (groups.length === 1) return formatSome(tables, MAX_REPEATS);
  const parts = groups.map(([namespace, own]) => (own.length > 1 ? `${own.length} in ${namespace}` : own[0]?.table));
  return formatSome(parts.flatMap((part) => part ?? []));
}

export interface TableLine {
  table?: TableName | undefined;
  /** Lines are of one kind if this differs only in the table's name and in numbers. */
  kind: string;
  line: string;
}

/** Of many lines of one kind, the first one stays, and one more line names the other tables. */
export function foldAlike(lines: readonly TableLine[]): string[] {
  const kinds = Map.groupBy(lines, ({ table, kind }, at) =>
    table === undefined ? at : kind.replaceAll(table, '').replace(/\d+/g, ''),
  );
  return [...kinds.values()].flatMap((alike) => {
    if (alike.length <= MAX_REPEATS) return alike.map(({ line }) => line);
    const others = alike.slice(1).flatMap(({ table }) => table ?? []);
    return [alike[0]?.line ?? '', `  likewise for ${others.length} more tables: ${formatTableNames(others)}`];
  });
}
