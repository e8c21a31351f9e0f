/** The facts for judging whether each table of a set is backed up on the cluster where its clients are (H69). */

import type { SetCoverage } from '../../../workflows/contract/backup/catalogue.ts';
import type { RecordOutline } from '../../../workflows/contract/backup/record.ts';
import type { Trouble } from '../../../workflows/contract/backup/set-status.ts';
import type { ClusterName, TableName } from '../../../workflows/contract/names.ts';
import { formatSome } from '../../../workflows/contract/quantities.ts';
import { toShellWord } from '../../../workflows/contract/shell-words.ts';
import {
  adviseSecondSet,
  APPLY_SETS,
  excludesTable,
  findCoveringSet,
  type ScheduledSet,
  takesTable,
} from '../../../workflows/contract/scheduled-sets.ts';
import { formatUnused, type UnusedTable } from '../../../workflows/contract/unused-table.ts';
import { listCurrent } from '../catalogue/held-tables.ts';

export interface CoverageFacts {
  set: string;
  cluster: ClusterName;
  /** Absent if another scheduler starts the set's backups, or none does any more. */
  schedule: ScheduledSet | undefined;
  /** `tables` are the set's tables on its cluster. `unused` are those of them that clients do not use. */
  tables: readonly TableName[];
  unused: readonly UnusedTable[];
  /** The scheduled sets of all clusters and roots. */
  scheduled: readonly ScheduledSet[];
  /** All backups of the root, oldest first. */
  records: readonly RecordOutline[];
}

/** Pure. */
export function judgeCoverage(known: CoverageFacts): SetCoverage {
  const { set, cluster, tables, unused } = known;
  const skipped = unused.filter(({ mayBeUsed }) => mayBeUsed !== true).map(({ table }) => table);
  const isEmpty = tables.length > 0 && skipped.length === tables.length;
  const leftBehind = judgeLeftBehind(known);
  const errors = [
    ...judgeMoved(known, isEmpty),
    ...judgeUnfenced(known),
    ...(leftBehind.length > 0 ? leftBehind : judgeStale(known)),
  ];
  const problems = isEmpty && errors.length === 0 ? judgeEmpty(known) : errors;
  return { set, cluster, unused: skipped, isEmpty, problems };
}

/** A moved table that takes writes is backed up, but a person must say which of the two tables is in use. */
function judgeUnfenced({ cluster, unused }: CoverageFacts): Trouble[] {
  const open = unused.filter(({ state, mayBeUsed }) => state === 'moved' && mayBeUsed === true);
  const [first] = open;
  if (first === undefined) return [];
  const message =
    `clients may use both tables: ${formatUnused(open)}. The set backs them up on ${cluster}. ` +
    `If the clients use ${cluster} again: temporal-hbase unfence ${cluster} ${toShellWord(first.table)}. ` +
    `If not, run in its HBase shell: alter '${first.table}', READONLY => 'true'`;
  return [{ code: 'table-unfenced', level: 'warn', message }];
}

function judgeMoved(known: CoverageFacts, isEmpty: boolean): Trouble[] {
  const { set, cluster, schedule, scheduled } = known;
  const lost = known.unused.filter((one) => one.state === 'moved' && !isCoveredThere(one, known));
  const byCluster = [...Map.groupBy(lost, ({ to = '' }) => to)];
  const said = byCluster.map(([to, moved]) => {
    const tables = moved.map(({ table }) => table);
    const canFollow = isEmpty && lost.length === known.tables.length && byCluster.length === 1;
    const fix =
      schedule === undefined
        ? `Back them up on ${to} too.`
        : canFollow
          ? `The set has no other table. Give it "cluster: ${to}", and ${APPLY_SETS}.`
          : `Keep the set ${set}. ${adviseSecondSet(scheduled, { like: schedule, cluster: to, tables })}`;
    return `the clients of ${formatSome(tables)} were moved to ${to}, where no set backs them up. ${fix}`;
  });
  if (said.length === 0) return [];
  const back = `If they use ${cluster} again: temporal-hbase unfence ${cluster} ${toShellWord(lost[0]?.table ?? '')}`;
  const message = `${said.join(' And ')} ${back}${listAll(lost.map(({ table }) => table))}`;
  return [{ code: 'table-moved', level: 'error', message }];
}

/**
 * Whether a moved table is backed up on its new cluster. Normally a scheduled set of that cluster must include the
 * table, and a manual backup is not enough. The exception is a set that has no Temporal schedule itself, since another
 * scheduler may start it. The schedules of that scheduler cannot be read, so any backup of the table on the new cluster
 * since the move counts.
 */
function isCoveredThere({ table, to = '', at = '' }: UnusedTable, known: CoverageFacts): boolean {
  if (findCoveringSet(known.scheduled, { cluster: to, table })) return true;
  const isLater = (record: RecordOutline): boolean => record.cluster.name === to && record.finishedAt >= at;
  return known.schedule === undefined && known.records.some((one) => isLater(one) && listCurrent(one).includes(table));
}

/**
 * Finds tables that lost their backups when the set's `cluster` was changed: the set backed them up on its former
 * cluster, and they have not moved to the present one.
 */
function judgeLeftBehind({ set, cluster, schedule, tables, unused, scheduled, records }: CoverageFacts): Trouble[] {
  const ofSet = records.filter((record) => record.set === set);
  const firstHere = ofSet.findIndex((record) => record.cluster.name === cluster);
  const former = ofSet.findLast((record) => record.cluster.name !== cluster);
  // If the other cluster has a backup of this set that is newer than the set's first backup here, the set has not
  // changed its cluster. Instead, two clusters share the root, and each has a set with this name.
  if (schedule === undefined || former === undefined || (firstHere >= 0 && ofSet.indexOf(former) > firstHere))
    return [];
  const from = former.cluster.name;
  const copies = new Set(unused.filter(({ state }) => state !== 'moved').map(({ table }) => table));
  const backedUpHere = records.filter((record) => record.cluster.name === cluster).flatMap(listCurrent);
  const came = new Set([...tables.filter((table) => !copies.has(table)), ...backedUpHere]);
  const lost = listCurrent(former)
    .filter((table) => !came.has(table) && !excludesTable(schedule, table))
    .filter((table) => findCoveringSet(scheduled, { cluster: from, table }) === undefined);
  if (lost.length === 0) return [];
  const message =
    `the set had ${formatSome(lost)} on ${from}. They have not moved to ${cluster}, and no set backs them up any more. ` +
    `${adviseSecondSet(scheduled, { like: schedule, cluster: from, tables: lost })} ${adviseExclusion(lost)}`;
  return [{ code: 'table-lost', level: 'error', message: message + listAll(lost) }];
}

/**
 * Finds tables that the set now skips because they became stale copies, as a standby does when its replication ends.
 * The stale label does not say where the clients are, so a set of any other cluster counts as covering the table.
 */
function judgeStale({ set, cluster, schedule, unused, scheduled, records }: CoverageFacts): Trouble[] {
  const stale = unused.filter(({ state }) => state === 'stale').map(({ table }) => table);
  if (schedule === undefined || stale.length === 0) return [];
  const had = new Set(records.filter((one) => one.set === set && one.cluster.name === cluster).flatMap(listCurrent));
  const others = scheduled.filter((other) => other.cluster !== cluster);
  const lost = stale.filter((table) => had.has(table) && !others.some((other) => takesTable(other, table)));
  if (lost.length === 0) return [];
  const message =
    `the set skips ${formatSome(lost)}, which became a stale copy on ${cluster}, and no set of another cluster has it. ` +
    `Add a set on the cluster that its clients use. ${adviseExclusion(lost)}`;
  return [{ code: 'table-lost', level: 'error', message: message + listAll(lost) }];
}

function adviseExclusion([table]: readonly TableName[]): string {
  return `If a table needs no backup any more, add '!${table}' or its like to the tables of the set.`;
}

function judgeEmpty({ set, cluster, schedule, unused }: CoverageFacts): Trouble[] {
  if (schedule === undefined) return [];
  const fix = unused.some(({ state }) => state === 'arriving')
    ? 'It continues after the cutover.'
    : `If none of them comes back, retire it: \`temporal-hbase backup schedule delete ${set}\`. Its backups stay. ` +
      `Then remove it from the backups file, and give its lines to any set that has \`<<: *${set}\`.`;
  const message = `the set has no table left on ${cluster}: ${formatUnused(unused)}. ${fix}`;
  return [{ code: 'set-empty', level: 'warn', message }];
}

const NAMED_FIRST = 5;
const MAX_NAMED = 200;

/**
 * Returns the full list of tables, for the end of a message. An alert is cut off after some lines, so a long list must
 * come after the advice.
 */
function listAll(tables: readonly TableName[]): string {
  return tables.length > NAMED_FIRST ? ` (the tables: ${formatSome(tables, MAX_NAMED)})` : '';
}
