import type { Problem } from '../../workflows/contract/failures.ts';
import {
  isExclusion,
  isHBaseTable,
  isOwnTable,
  isPhoenixTable,
  matchesTable,
  type TableName,
  withoutMark,
} from '../../workflows/contract/names.ts';
import { findNearest } from '../../workflows/contract/requests/nearest.ts';

export interface ExistingTables {
  /** Every table of the source. */
  existing: TableName[];
  cluster: string;
}

export interface ResolvedTables {
  /** Sorted, without repetition, without HBase's own, Phoenix's and our own tables. */
  tables: TableName[];
  /** Entries that name nothing; each is a problem too. */
  missing: { table: string; message: string }[];
  problems: Problem[];
}

/**
 * Turns names and patterns into the tables that exist on the source, or says which of them match nothing. What a `!`
 * leaves out need not exist: a backup goes on when it was dropped.
 */
export function resolveTables(patterns: string[], { existing, cluster }: ExistingTables): ResolvedTables {
  const candidates = existing.filter((table) => !isHBaseTable(table) && !isOwnTable(table));
  const leftOut = patterns.filter(isExclusion).map(withoutMark);
  const isWanted = (table: TableName): boolean => !leftOut.some((pattern) => matchesTable(pattern, table));
  const named = patterns.map((pattern) =>
    isExclusion(pattern) ? [] : candidates.filter((table) => isMeant(pattern, table)),
  );
  const matches = named.map((tables) => tables.filter(isWanted));
  const missing = patterns
    .filter((pattern, index) => !isExclusion(pattern) && !named[index]?.length)
    .map((table) => ({ table, message: whyMissing(table, { existing: candidates, cluster }) }));
  const problems = missing.map(({ table, message }) => ({ field: `tables.${patterns.indexOf(table)}`, message }));
  const tables = [...new Set(matches.flat())].toSorted();
  const isEmpty = tables.length === 0 && missing.length === 0;
  const empty = isEmpty ? [{ field: 'tables', message: `after all exclusions no table of ${cluster} is left` }] : [];
  return { tables, missing, problems: [...problems, ...empty, ...findTwice(patterns, matches)] };
}

/** Phoenix's catalogue is only meant by a pattern that is of it. */
function isMeant(pattern: string, table: TableName): boolean {
  return matchesTable(pattern, table) && (!isPhoenixTable(table) || isPhoenixTable(pattern));
}

/** Tables of Phoenix's catalogue that a pattern such as `*` seems to name, and that nothing takes or leaves out by name. */
export function findSkipped(patterns: string[], existing: readonly TableName[]): TableName[] {
  const named = patterns.map(withoutMark).filter(isPhoenixTable);
  const wide = patterns.filter((pattern) => !isExclusion(pattern) && !isPhoenixTable(pattern));
  return existing.filter((table) => isPhoenixTable(table) && matchesAny(wide, table) && !matchesAny(named, table));
}

function matchesAny(patterns: string[], table: TableName): boolean {
  return patterns.some((pattern) => matchesTable(pattern, table));
}

/** A name that a pattern covers as well is most likely a slip: the one who edits the list later removes the wrong one. */
function findTwice(patterns: string[], matches: TableName[][]): Problem[] {
  return patterns.flatMap((pattern, index) => {
    const earlier = patterns.findIndex(
      (_, other) => other < index && matches[other]?.some((table) => matches[index]?.includes(table)),
    );
    if (earlier < 0) return [];
    const table = matches[index]?.find((name) => matches[earlier]?.includes(name)) ?? pattern;
    return [{ field: `tables.${index}`, message: `"${pattern}" and "${patterns[earlier]}" both name ${table}` }];
  });
}

function whyMissing(pattern: string, { existing, cluster }: ExistingTables): string {
  // HBase hides tables from a user without a grant (HB123).
  const doubt = existing.length === 0 ? ', or the user of its gateway has no grant for it' : '';
  if (pattern.includes('*')) return `"${pattern}" matches no table on ${cluster}${doubt}`;
  const nearest = findNearest(pattern, existing);
  return `"${pattern}" does not exist on ${cluster}${nearest === undefined ? doubt : `; did you mean "${nearest}"?`}`;
}
