import { row } from './finding-codes.ts';
import type { Finding } from './findings.ts';
import type { ClusterName, TableName } from './names.ts';
import { formatSome } from './quantities.ts';

/**
 * A table that clients do not use on this cluster, and that lacks some of their writes. A standby does not count as
 * unused, because replication keeps it current, and people back it up on purpose.
 * WARNING: stored in the records of backups.
 */
export interface UnusedTable {
  table: TableName;
  state: 'moved' | 'stale' | 'arriving';
  /** Set for a table that has moved: the cluster that its clients went to. `at` is the ISO time of the move. */
  to?: ClusterName | undefined;
  at?: string | undefined;
  /**
   * True if clients may use the table all the same, so that it is backed up. It has moved but takes writes, or it is a
   * migration's copy, and the source cluster could not say whether the migration has cut over.
   */
  mayBeUsed?: boolean | undefined;
}

/** `a, b (moved to new); c (stale copy)`. */
export function formatUnused(tables: readonly UnusedTable[]): string {
  const groups = Map.groupBy(tables, describeState);
  return [...groups].map(([state, group]) => `${formatSome(group.map(({ table }) => table))} (${state})`).join('; ');
}

function describeState({ state, to = 'another cluster', mayBeUsed }: UnusedTable): string {
  return {
    moved: `moved to ${to}${mayBeUsed ? ', but not fenced' : ''}`,
    stale: 'stale copy',
    arriving: 'copy of a running migration',
  }[state];
}

/** The finding `table.unused` of backups, exports and local snapshots. */
export const UNUSED_ROW = row(
  'warn',
  'The run saves a table that has moved away, a stale copy, or the copy of a running migration',
  'Save it on the cluster that its clients use',
);

export function judgeSavedUnused(
  unused: readonly UnusedTable[],
  cluster: ClusterName,
): (Finding & { code: 'table.unused'; fix: string })[] {
  if (unused.length === 0) return [];
  const message = `Clients do not use these tables on ${cluster}, so what is saved lacks their writes: ${formatUnused(unused)}.`;
  return [{ code: 'table.unused', level: UNUSED_ROW.level, cluster, message, fix: `${UNUSED_ROW.fix}.` }];
}
