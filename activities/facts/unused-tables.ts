/**
 * Finds the tables that get none of the clients' writes, because the clients use a copy on another cluster. The clients
 * may have left the table, or may not have arrived yet. Backups and restores need to know this (H69).
 */

import type { ClusterName, TableName } from '../../workflows/contract/names.ts';
import type { UnusedTable } from '../../workflows/contract/unused-table.ts';
import type { Whereabouts } from '../../workflows/contract/whereabouts.ts';
import type { TableDescription } from '../hbase/cluster.ts';
import type { StepDeps } from '../step/deps.ts';
import { describeTables } from './describe-tables.ts';
import { judgeLabels, readWhereabouts } from './whereabouts.ts';

export async function readUnused(
  deps: StepDeps,
  name: ClusterName,
  tables: readonly TableDescription[],
): Promise<UnusedTable[]> {
  return findUnused(tables, await readWhereabouts(deps, name, tables));
}

/** Someone may have lifted the fence of a moved table by hand, and have moved the clients back. */
export function findUnused(
  tables: readonly TableDescription[],
  whereabouts: ReadonlyMap<TableName, Whereabouts>,
): UnusedTable[] {
  const writable = new Set(tables.filter(takesWrites).map(({ table }) => table));
  return [...whereabouts]
    .flatMap(([table, found]) => toUnused(table, found))
    .map((one) => (one.state === 'moved' && writable.has(one.table) ? { ...one, mayBeUsed: true } : one));
}

function takesWrites({ enabled, readOnly, holds = [] }: TableDescription): boolean {
  return enabled && !readOnly && holds.length === 0;
}

/** Tables that do not exist are not returned. */
export async function readUnusedByName(
  deps: StepDeps,
  name: ClusterName,
  tables: readonly TableName[],
): Promise<UnusedTable[]> {
  return readUnused(deps, name, await describeTables(await deps.cluster(name), tables));
}

/**
 * Like `readUnused`, but judges only by the labels in the descriptors. Nothing else is known of a table in a backup, a
 * snapshot or an export.
 */
export function findLabelled(tables: readonly Pick<TableDescription, 'table' | 'attributes'>[]): UnusedTable[] {
  return tables.flatMap((found) => toUnused(found.table, judgeLabels(found)));
}

function toUnused(table: TableName, found: Whereabouts): UnusedTable[] {
  if (found.state === 'moved') return [{ table, state: 'moved', to: found.to, at: found.at }];
  if (found.state === 'arriving') return [{ table, state: 'arriving', ...(found.doubt && { mayBeUsed: true }) }];
  return found.state === 'stale' ? [{ table, state: 'stale' }] : [];
}
