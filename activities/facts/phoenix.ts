import {
  isExclusion,
  isHBaseTable,
  isOwnTable,
  isPhoenixCatalogue,
  matchesTable,
  type TableName,
  withoutMark,
} from '../../workflows/contract/names.ts';
import type { HBaseCluster, TableDescription } from '../hbase/cluster.ts';
import { inParallel } from '../in-parallel.ts';
import { findSkipped } from './resolve-tables.ts';
import { listCoprocessors } from './table-classes.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import type { ClusterFact } from '../../workflows/contract/findings.ts';

/** The servers of each cluster write their own, so two of them are never equal. Phoenix creates the table if it is absent. */
export const PHOENIX_STATISTICS: readonly TableName[] = ['SYSTEM.STATS', 'SYSTEM:STATS'];

/** Names and patterns of a wave. */
export function withoutStatistics(patterns: readonly string[]): string[] {
  return [...patterns, ...PHOENIX_STATISTICS.map((table) => `!${table}`)];
}

const READERS = 8;

export const isPhoenixClass = (name: string): boolean => name.startsWith('org.apache.phoenix.');

/** Phoenix gives classes of its own to each table that it makes, its catalogue included. */
export function isOfPhoenix(table: Pick<TableDescription, 'attributes'>): boolean {
  return listCoprocessors(table).some(({ name }) => isPhoenixClass(name));
}

/**
 * Phoenix tables of a cluster beside those that are given.
 *
 * @param plain tables that are none, which are not read again; those that are found are added
 */
export async function listOtherPhoenixTables(
  cluster: HBaseCluster,
  known: readonly TableName[],
  plain: Set<TableName> = new Set(),
): Promise<TableName[]> {
  const leftOut = new Set([...known, ...plain, ...PHOENIX_STATISTICS]);
  const others = (await cluster.listTables()).filter(
    (table) => !leftOut.has(table) && !isHBaseTable(table) && !isOwnTable(table),
  );
  const found = await inParallel({ items: others, limit: READERS }, async (table) => {
    const description = await cluster.readTable(table);
    if (description && isOfPhoenix(description)) return [table];
    plain.add(table);
    return [];
  });
  return found.flat();
}

/** What `check` shows of a cluster that has Phoenix. */
export async function readPhoenixFacts(cluster: HBaseCluster): Promise<ClusterFact[]> {
  const catalogue = (await cluster.listTables()).find(isPhoenixCatalogue);
  if (catalogue === undefined) return [];
  const mapping = `namespace mapping ${catalogue.includes(':') ? 'on' : 'off'}`;
  try {
    const { version = 'version unknown', tables, indexes, views, systemTables } = await cluster.readPhoenix(catalogue);
    const counts = `tables: ${tables}, indexes: ${indexes}, views: ${views}, SYSTEM tables: ${systemTables}`;
    return [{ fact: 'phoenix', value: `${version}, ${mapping}; ${counts}` }];
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    return [{ fact: 'phoenix', value: `${mapping}; ${catalogue} cannot be read: ${error.message}` }];
  }
}

interface KeptTables {
  /** Names and patterns, as the request has them. */
  patterns: string[];
  existing: readonly TableName[];
  /** Those that are kept. */
  tables: readonly TableName[];
}

/**
 * Phoenix tables that are not in a backup or a set of snapshots, though others are, or a pattern seems to name them. What `!`
 * leaves out is left out on purpose.
 */
export async function findPhoenixLeftOut(
  cluster: HBaseCluster,
  { patterns, existing, tables }: KeptTables,
): Promise<TableName[]> {
  const skipped = findSkipped(patterns, existing);
  if (!existing.some(isPhoenixCatalogue)) return skipped;
  const all = await listOtherPhoenixTables(cluster, []);
  const isMixed = all.some((table) => tables.includes(table));
  const excluded = patterns.filter(isExclusion).map(withoutMark);
  const missing = all.filter(
    (table) => !tables.includes(table) && !excluded.some((pattern) => matchesTable(pattern, table)),
  );
  return [...new Set([...skipped, ...(isMixed ? missing : [])])].toSorted();
}

/**
 * Phoenix tables that SQL would not find any more, or find without rows: a catalogue that comes back does not know what was made since.
 *
 * @param known tables that were kept together with it
 */
export async function findForgotten(
  cluster: HBaseCluster,
  { replaced, known }: Record<'replaced' | 'known', readonly TableName[]>,
): Promise<TableName[]> {
  if (!replaced.some(isPhoenixCatalogue)) return [];
  // Phoenix makes its own tables again.
  return (await listOtherPhoenixTables(cluster, known)).filter((table) => !/^SYSTEM[.:]/.test(table));
}
