import type { FamilyName, SnapshotName } from '../../workflows/contract/names.ts';
import type { PlannedTable } from '../../workflows/contract/migration/plan.ts';
import type { HBaseCluster, TableChange, TableDescription } from '../hbase/cluster.ts';
import type { RunRecord } from '../run-record/run-record.ts';
import { MOVED_ATTRIBUTE, STALE_ATTRIBUTE } from '../names/own-names.ts';
import { alterNamingTracker } from './fitted-schema.ts';
import { isRestoredFrom, notePurgeHold } from './purge-hold.ts';

export interface RestoreTarget {
  cluster: HBaseCluster;
  record: RunRecord;
  table: PlannedTable;
}

type ExpectedRestore = { table: PlannedTable; snapshot: SnapshotName };

/** Why the table does not yet count as restored from this snapshot; undefined if it does. */
export function findUnrestored(
  found: TableDescription | undefined,
  { table, snapshot }: ExpectedRestore,
): string | undefined {
  if (!found) return `${table.table} does not exist`;
  if (!isRestoredFrom(found, snapshot)) return `${table.table} was not restored from ${snapshot}`;
  const scoped = findWrongScopes(found, table);
  if (Object.keys(scoped).length > 0) return `${table.table} still has the source's replication scope`;
  const left = findLeftOut(found, table);
  return left.length > 0 ? `${table.table} still has families that stay on the source: ${left.join(', ')}` : undefined;
}

/**
 * Applies everything in one alter:
 * - drops the families that stay on the source, since a snapshot has all of them;
 * - resets the scopes to those before the run, since the snapshot has scope 1 and the target's own peers would ship the
 *   replicated edits further (H10);
 * - sets `PURGE_HOLD`, which keeps tombstones. Its value also marks the restore from this snapshot as done.
 *
 * A restore resets that attribute, so a table never carries the mark of another snapshot.
 */
export async function keepTombstonesAndMark({
  cluster,
  record,
  table,
  snapshot,
}: RestoreTarget & ExpectedRestore): Promise<void> {
  const found = await cluster.readTable(table.table);
  if (!found) return;
  const hold = await notePurgeHold(record, { found, snapshot });
  const scopes = findWrongScopes(found, table);
  const left = findLeftOut(found, table);
  const settings = table.targetSettings;
  const change: TableChange = {
    ...(Object.keys(scopes).length > 0 ? { scopes } : {}),
    ...(found.readOnly === table.readOnlyBefore ? {} : { readOnly: table.readOnlyBefore }),
    ...(left.length > 0 ? { dropFamilies: left } : {}),
    // An adopted table, one that the target already had, was not restored from the snapshot. So it gets the planned
    // settings only here.
    ...settings,
    attributes: {
      ...settings?.attributes,
      ...hold,
      ...removeLabels(found),
    },
  };
  // An adopted table gets no tracker attribute, since an undo must restore its descriptor exactly.
  await (table.adopted ? cluster.alterTable(table.table, change) : alterNamingTracker(cluster, found, change));
}

/** @returns the attribute changes that remove the stale and moved labels from a table that is kept current again. */
export function removeLabels({ attributes }: TableDescription): Record<string, null> {
  return Object.fromEntries(
    [STALE_ATTRIBUTE, MOVED_ATTRIBUTE].filter((name) => name in attributes).map((name) => [name, null]),
  );
}

function findLeftOut({ families }: TableDescription, { leftOut = [], keptOnTarget = [] }: PlannedTable): FamilyName[] {
  return families.map(({ name }) => name).filter((name) => leftOut.includes(name) && !keptOnTarget.includes(name));
}

/**
 * The replication scopes that must change. A table that was adopted from the target keeps its non-zero scopes, since a
 * peer of the target may ship those families.
 */
function findWrongScopes(found: TableDescription, { families, adopted }: PlannedTable): Record<string, number> {
  const wanted = new Map(families.map(({ name, scopeBefore }) => [name, adopted?.scopes[name] || scopeBefore]));
  const wrong = found.families.filter(({ name, scope }) => wanted.has(name) && wanted.get(name) !== scope);
  return Object.fromEntries(wrong.map(({ name }) => [name, wanted.get(name) ?? 0]));
}
