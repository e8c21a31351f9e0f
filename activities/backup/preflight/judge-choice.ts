/**
 * The facts for judging what a restore's chosen backup lacks: writes that a newer backup has, and writes that went to
 * another cluster (H69).
 */

import { type BackupFinding, backupFinding } from '../../../workflows/contract/backup/finding-codes.ts';
import type { BackupOutline, RecordOutline } from '../../../workflows/contract/backup/record.ts';
import type { RestoreRequest } from '../../../workflows/contract/backup/requests.ts';
import type { ClusterName, TableName } from '../../../workflows/contract/names.ts';
import { formatSome } from '../../../workflows/contract/quantities.ts';
import { toShellWord } from '../../../workflows/contract/shell-words.ts';
import { takesTable } from '../../../workflows/contract/scheduled-sets.ts';
import { formatUnused, type UnusedTable } from '../../../workflows/contract/unused-table.ts';
import { findingIf } from '../../facts/facts.ts';
import { judgeOutdated } from '../../restoring/judge-unused.ts';
import { listCurrent, listUnused } from '../catalogue/held-tables.ts';

export interface ChoiceFacts {
  request: Pick<RestoreRequest, 'cluster' | 'backup' | 'set' | 'tags' | 'tables' | 'toMs'>;
  record: RecordOutline;
  /** The tables that are restored from this backup, by their names in it. */
  tables: readonly TableName[];
  /** Those that are restored from any backup. */
  restored: readonly TableName[];
  /** All backups of the root. */
  backups: readonly BackupOutline[];
  /**
   * The restored tables that clients no longer use on the backup's cluster. Empty unless the restore goes to that same
   * cluster: another cluster is not asked, since it may be lost.
   */
  unusedNow: readonly UnusedTable[];
}

/** Pure. */
export function judgeChoice(known: ChoiceFacts): BackupFinding[] {
  const { request, record, tables } = known;
  const copies = listUnused(record).filter(({ table, state }) => state !== 'moved' && tables.includes(table));
  const left = findLeft(known);
  return [
    ...judgeOutdated(copies, { cluster: request.cluster, source: record.id, level: 'warn' }),
    ...judgeSkipped(known),
    ...judgeStandby(known),
    ...(request.toMs === undefined ? judgeMoved(left, known) : []),
    ...(request.toMs === undefined && request.backup === undefined ? judgePassedOver(left, known) : []),
  ];
}

export function describeDueTick(cluster: ClusterName, archivedTo: string): BackupFinding {
  const message = `The restore first archives the writes after ${archivedTo}. This plan shows a restore to that time.`;
  return backupFinding('restore.tick-first', { cluster, message });
}

/**
 * Finds the restored tables that clients had left: a table counts if clients did not use it on the backup's cluster at
 * the time of the backup, or at some time since.
 */
function findLeft({ record, tables, backups, unusedNow }: ChoiceFacts): Map<TableName, UnusedTable> {
  const since = backups
    .map((state) => state.record)
    .filter(({ cluster, endMs }) => cluster.clusterId === record.cluster.clusterId && endMs >= record.endMs);
  const unused = new Map([...since.flatMap(listUnused), ...unusedNow].map((one) => [one.table, one]));
  return new Map(tables.flatMap((table) => unused.get(table) ?? []).map((one) => [one.table, one]));
}

function judgeMoved(left: ReadonlyMap<TableName, UnusedTable>, { request, record }: ChoiceFacts): BackupFinding[] {
  const moved = [...left.values()].filter(({ state }) => state === 'moved');
  return findingIf(moved.length > 0, () =>
    backupFinding('restore.moved', {
      cluster: request.cluster,
      message: `${record.id} lacks the newest writes of ${formatUnused(moved)}.`,
    }),
  );
}

function judgeStandby({ request, record, tables }: ChoiceFacts): BackupFinding[] {
  const standbys = (record.standbys ?? []).filter(({ table }) => tables.includes(table));
  const groups = Map.groupBy(standbys, ({ source, arrivedUntil }) => `${source} after ${arrivedUntil}`);
  return [...(request.toMs === undefined ? groups : [])].map(([later, group]) =>
    backupFinding('restore.standby', {
      cluster: request.cluster,
      message: `${record.id} has ${formatSome(group.map(({ table }) => table))} from a standby, so it may lack the writes on ${later}.`,
    }),
  );
}

function judgeSkipped({ request, record, restored }: ChoiceFacts): BackupFinding[] {
  const isAsked = (table: TableName): boolean => request.tables.length === 0 || takesTable(request, table);
  const skipped = listUnused(record).filter(({ table }) => !restored.includes(table) && isAsked(table));
  const failed = request.backup === undefined ? [] : record.failed.map(({ table }) => table).filter(isAsked);
  return [
    ...findingIf(failed.length > 0, () =>
      backupFinding('restore.partial', {
        cluster: request.cluster,
        message: `${record.id} has failed for these tables, so they are not restored: ${formatSome(failed, 20)}.`,
      }),
    ),
    ...findingIf(skipped.length > 0, () =>
      backupFinding('restore.skipped', {
        cluster: request.cluster,
        message: `${record.id} has skipped these tables, so they are not restored: ${formatUnused(skipped)}.`,
      }),
    ),
  ];
}

/**
 * Reports newer backups that were not chosen, naming for each table the newest backup that has it. Clusters that share
 * a root may have unrelated tables with the same name. So the finding is a warning only if the newer backup is
 * restorable and is of the same cluster, or if the table is known to have moved. Otherwise its level is `info`.
 */
function judgePassedOver(left: ReadonlyMap<TableName, UnusedTable>, known: ChoiceFacts): BackupFinding[] {
  const { request, record } = known;
  const rated = listNewer(known).map((state) => {
    const isOwn = state.record.cluster.clusterId === record.cluster.clusterId;
    const current = new Set(listCurrent(state.record));
    const tables = known.tables.filter((table) => current.has(table));
    const came = isOwn ? new Set<TableName>() : listMovedFrom(state.record, known);
    const isSame = isOwn || tables.some((table) => left.has(table) || came.has(table));
    return { state, tables, level: isSame && findDoubt(state) === undefined ? 'warn' : 'info' } as const;
  });
  const named = { warn: new Set<TableName>(), info: new Set<TableName>() };
  return rated.flatMap(({ state, tables, level }) => {
    const unnamed = tables.filter((table) => !named.warn.has(table) && !named[level].has(table));
    for (const table of unnamed) named[level].add(table);
    const { id, set, cluster, finishedAt } = state.record;
    const doubt = findDoubt(state);
    const about = [
      `set ${set} of ${cluster.name}`,
      `finished ${finishedAt}`,
      doubt ?? (state.partial ? 'partial' : []),
    ];
    return findingIf(unnamed.length > 0, () =>
      backupFinding('restore.newer-backup', {
        level,
        cluster: request.cluster,
        message: `The restore takes ${record.id}, finished ${record.finishedAt}. The newer backup ${id} (${about.flat().join(', ')}) has ${formatSome(unnamed)}.`,
        fix:
          doubt === undefined
            ? `For the newer rows, name it instead of a set: "backup": "${id}" (--backup ${toShellWord(id)}). Restore what it lacks with "tables" (--tables).`
            : `\`temporal-hbase backup show\` says what is wrong with ${id}.`,
      }),
    );
  });
}

/**
 * The newer backups, newest first. If the request names a set, other sets of the same cluster are ignored, but all sets
 * of other clusters count.
 */
function listNewer({ request: { set, tags }, record: chosen, backups }: ChoiceFacts): BackupOutline[] {
  return backups
    .filter(({ record, expiringSince }) => record.endMs > chosen.endMs && expiringSince === undefined)
    .filter(({ record }) => (set ?? record.set) === record.set || record.cluster.clusterId !== chosen.cluster.clusterId)
    .filter(({ record }) => Object.entries(tags).every(([key, value]) => record.tags[key] === value))
    .toSorted((a, b) => b.record.endMs - a.record.endMs);
}

/** The tables that once moved from the cluster of a newer backup to that of the chosen one. */
function listMovedFrom({ cluster }: RecordOutline, { record: chosen, backups }: ChoiceFacts): Set<TableName> {
  const there = backups.filter(({ record }) => record.cluster.clusterId === cluster.clusterId);
  const unused = there.flatMap(({ record }) => listUnused(record));
  return new Set(unused.filter(({ to }) => to === chosen.cluster.name).map(({ table }) => table));
}

function findDoubt({ damaged, lastDrill }: BackupOutline): string | undefined {
  if (damaged.length > 0) return 'damaged';
  return lastDrill?.result === 'different' ? 'its last drill found differences' : undefined;
}
