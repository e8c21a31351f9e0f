import type { Problem } from '../../workflows/contract/failures.ts';
import {
  isExclusion,
  isHBaseTable,
  isOwnTable,
  isPhoenixTable,
  matchesTable,
  meansTable,
  type TableName,
  toCanonicalName,
  withoutMark,
} from '../../workflows/contract/names.ts';
import { findNearest } from '../../workflows/contract/requests/nearest.ts';
import { limitProblems } from '../../workflows/contract/requests/problems.ts';

/** Limits the spelling suggestions, since each compares a name with every table of the cluster. */
const MAX_SUGGESTIONS = 20;

export interface ExistingTables {
  /** Every table of the source. */
  existing: TableName[];
  cluster: string;
}

export interface ResolvedTables {
  /** Sorted and unique. Excludes the internal tables of HBase, Phoenix and this product. */
  tables: TableName[];
  /** The entries that match no table. Each is also listed as a problem. */
  missing: { table: string; message: string }[];
  problems: Problem[];
}

/**
 * Resolves names and patterns to the tables that exist on the source, and reports those that match nothing. A table
 * that `!` excludes need not exist, so a backup keeps working after that table is dropped.
 */
export function resolveTables(patterns: string[], { existing, cluster }: ExistingTables): ResolvedTables {
  const candidates = existing.filter((table) => !isHBaseTable(table) && !isOwnTable(table));
  const findNamed = createMatcher(candidates);
  const leftOut = new Set(patterns.filter(isExclusion).flatMap((pattern) => findNamed(withoutMark(pattern))));
  const named = patterns.map((pattern) =>
    isExclusion(pattern) ? [] : findNamed(pattern).filter((table) => meansTable(pattern, table)),
  );
  const matches = named.map((tables) => tables.filter((table) => !leftOut.has(table)));
  const unmatched = [...patterns.entries()].filter(
    ([index, pattern]) => !isExclusion(pattern) && !named[index]?.length,
  );
  const problems = unmatched.map(([index, pattern], count) => ({
    field: `tables.${index}`,
    message: whyMissing(pattern, { existing: candidates, cluster, maySuggest: count < MAX_SUGGESTIONS }),
  }));
  const missing = unmatched.map(([, table], count) => ({ table, message: problems[count]?.message ?? '' }));
  const tables = [...new Set(matches.flat())].toSorted();
  const isEmpty = tables.length === 0 && missing.length === 0;
  const empty = isEmpty ? [{ field: 'tables', message: `after all exclusions no table of ${cluster} is left` }] : [];
  return {
    tables,
    missing,
    problems: limitProblems([...problems, ...empty, ...findTwice(patterns, matches)], 'tables'),
  };
}

/** A name without `*` is looked up in a map, so that a long list of names does not take quadratic time. */
function createMatcher(tables: readonly TableName[]): (pattern: string) => TableName[] {
  const byName = Map.groupBy(tables, toCanonicalName);
  return (pattern) =>
    pattern.includes('*')
      ? tables.filter((table) => matchesTable(pattern, table))
      : (byName.get(toCanonicalName(pattern)) ?? []);
}

/**
 * Returns the Phoenix system tables that a pattern such as `*` appears to match, and that no entry includes or excludes
 * explicitly.
 */
export function findSkipped(patterns: string[], existing: readonly TableName[]): TableName[] {
  const named = patterns.map(withoutMark).filter(isPhoenixTable);
  const wide = patterns.filter((pattern) => !isExclusion(pattern) && !isPhoenixTable(pattern));
  return existing.filter((table) => isPhoenixTable(table) && matchesAny(wide, table) && !matchesAny(named, table));
}

function matchesAny(patterns: string[], table: TableName): boolean {
  return patterns.some((pattern) => matchesTable(pattern, table));
}

/**
 * Reports a table that two entries match. That is probably a mistake: someone who later removes one entry would expect
 * the table to be gone.
 */
function findTwice(patterns: string[], matches: TableName[][]): Problem[] {
  const firstPatterns = new Map<TableName, string>();
  return patterns.flatMap((pattern, index) => {
    const tables = matches[index] ?? [];
    const twice = tables.find((table) => firstPatterns.has(table));
    for (const table of tables) firstPatterns.getOrInsert(table, pattern);
    if (twice === undefined) return [];
    return [{ field: `tables.${index}`, message: `"${pattern}" and "${firstPatterns.get(twice)}" both name ${twice}` }];
  });
}

function whyMissing(
  pattern: string,
  { existing, cluster, maySuggest }: ExistingTables & { maySuggest: boolean },
): string {
  // HBase hides tables from a user without a grant (HB123).
  const doubt = existing.length === 0 ? ', or the user of its gateway has no grant for it' : '';
  if (pattern.includes('*')) return `"${pattern}" matches no table on ${cluster}${doubt}`;
  const nearest = maySuggest ? findNearest(pattern, existing) : undefined;
  return `"${pattern}" does not exist on ${cluster}${nearest === undefined ? doubt : `; did you mean "${nearest}"?`}`;
}
