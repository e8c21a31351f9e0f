import { Failure } from '../../../workflows/contract/failure.ts';
import type { ClusterName, FamilyName, TableName } from '../../../workflows/contract/names.ts';
import type { RunRef, Side } from '../../../workflows/contract/run.ts';
import type { PlannedTable } from '../../../workflows/contract/migration/plan.ts';
import type { KnownTables, WatchEvent } from '../../../workflows/contract/migration/run-watch.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import { getSchemaDigest, GROUP_ATTRIBUTE, withoutFamilies } from '../../hbase/schema-digest.ts';
import { withSettings } from '../../hbase/table-settings.ts';
import type { TableSchema } from '../../hbase/table-verbs.ts';
import { watchNewTables } from './watch-new-tables.ts';

export interface SchemaWatch {
  run: Pick<RunRef, Side>;
  tables: readonly PlannedTable[];
  /** The keys of the events that were reported and are not resolved. */
  seen: readonly string[];
  /**
   * Target tables that the run has restored, or that were seen with the planned schema. Only these are reported, since
   * any other table may still be absent or have another schema.
   */
  settledOnTarget: Set<TableName>;
  /**
   * Source tables that were seen with the replication scope that the run sets. A scope of 0 is reported only for these,
   * since the watch starts before the run sets the scope.
   */
  scoped: Set<TableName>;
  newTables: KnownTables;
  readSide?(side: Side): Promise<HBaseCluster>;
  /** The schemas that the last check of each side found. */
  described: Partial<Record<Side, Descriptions>>;
}

type Descriptions = ReadonlyMap<TableName, TableSchema | undefined>;

/** Reports dropped tables, changed descriptors and new tables on the source, even while the target is unreachable. */
export async function watchSourceSchemas(watch: SchemaWatch, source: HBaseCluster): Promise<WatchEvent[]> {
  const found = await describeAll(watch, 'source', source);
  await describeOtherIfNeeded(watch, 'source');
  const events = watch.tables.flatMap((table) => watchSource(watch, table, found.get(table.table)));
  return [...events, ...(await watchNewTables(source, watch.newTables))];
}

/** Reports dropped tables and changed descriptors on the target, where a missing family blocks replication. */
export async function watchTargetSchemas(watch: SchemaWatch, target: HBaseCluster): Promise<WatchEvent[]> {
  const found = await describeAll(watch, 'target', target);
  await describeOtherIfNeeded(watch, 'target');
  return watch.tables.flatMap((table) => watchTarget(watch, table, found.get(table.table)));
}

/**
 * If a schema on `side` has changed, reads the other side's schemas, unless a check has already read them. `isFollowed`
 * needs both sides to judge the change.
 */
async function describeOtherIfNeeded(watch: SchemaWatch, side: Side): Promise<void> {
  const other = side === 'source' ? 'target' : 'source';
  const isChanged = (planned: PlannedTable): boolean => {
    const now = watch.described[side]?.get(planned.table);
    const shipped = now && side === 'source' ? withoutFamilies(now, planned.leftOut) : now;
    return shipped !== undefined && shipped.schemaDigest !== toPlannedDigest(planned, side);
  };
  if (!watch.readSide || watch.described[other] || !watch.tables.some(isChanged)) return;
  try {
    await describeAll(watch, other, await watch.readSide(other));
  } catch (error) {
    // The other side's own check hits this failure too, and reports it.
    if (!(error instanceof Failure && error.retryable)) throw error;
  }
}

async function describeAll(watch: SchemaWatch, side: Side, cluster: HBaseCluster): Promise<Descriptions> {
  const schemas = await cluster.readSchemas(watch.tables.map(({ table }) => table));
  const rows = watch.tables.map((planned) => {
    const now = schemas.find(({ table }) => table === planned.table);
    return [
      planned.table,
      now && side === 'target' ? withoutOwnGroup(watch, planned, withLeftOut(planned, now)) : now,
    ] as const;
  });
  const found = new Map(rows);
  watch.described[side] = found;
  return found;
}

/** Adds the coprocessors that the request has left out to the copy's schema, so that they do not count as a change. */
function withLeftOut({ leftOutCoprocessors = [] }: PlannedTable, onTarget: TableSchema): TableSchema {
  if (leftOutCoprocessors.length === 0) return onTarget;
  const whole = { ...onTarget, coprocessors: [...new Set([...onTarget.coprocessors, ...leftOutCoprocessors])] };
  return { ...whole, schemaDigest: getSchemaDigest(whole) };
}

/**
 * Ignores a region server group that only the copy's descriptor has. HBase 2.6 writes the group there, even if the
 * source stores it elsewhere or has none.
 */
function withoutOwnGroup(watch: SchemaWatch, planned: PlannedTable, onTarget: TableSchema): TableSchema {
  const { [GROUP_ATTRIBUTE]: group, ...attributes } = onTarget.attributes;
  const isOfSource = watch.described.source?.get(planned.table)?.attributes[GROUP_ATTRIBUTE] !== undefined;
  if (group === undefined || isOfSource || onTarget.schemaDigest === toPlannedDigest(planned, 'target'))
    return onTarget;
  return { ...onTarget, attributes, schemaDigest: getSchemaDigest({ ...onTarget, attributes }) };
}

function toPlannedDigest({ schemaDigest, targetSchemaDigest = schemaDigest }: PlannedTable, side: Side): string {
  return side === 'source' ? schemaDigest : targetSchemaDigest;
}

/**
 * Whether a table whose schema has changed since the plan was altered in the same way on both clusters. Both sides must
 * have the same schema, apart from the planned tuning, and exactly the families that the peer ships. If so,
 * `findDrift` does not report the change.
 *
 * @returns undefined if the answer depends on a side that has not been read yet.
 */
function isFollowed(
  { described }: SchemaWatch,
  { families: shipped, leftOut, table, targetSettings }: PlannedTable,
): boolean | undefined {
  const { source, target } = described;
  const here = source?.get(table);
  if (source && !here) return false;
  const now = here && withoutFamilies(here, leftOut);
  const isShipped = (name: string): boolean => shipped.some((family) => family.name === name);
  if (now && (now.families.length !== shipped.length || !now.families.every(({ name }) => isShipped(name))))
    return false;
  if (!now || !target) return undefined;
  const digest = target.get(table)?.schemaDigest;
  return digest === now.schemaDigest || digest === withSettings(now, targetSettings).schemaDigest;
}

function findDrift(
  watch: SchemaWatch,
  planned: PlannedTable,
  { side, now }: { side: Side; now: TableSchema },
): WatchEvent[] {
  if (now.schemaDigest === toPlannedDigest(planned, side)) return [];
  const cluster = watch.run[side];
  const changed = toChanged(cluster, planned, now);
  if (isFollowed(watch, planned) ?? !watch.seen.includes(changed.key)) return [];
  const lacking = listRemoved(planned, now);
  if (side === 'source' || lacking.length === 0) return [changed];
  const message = `No write to ${lacking.join(', ')} can be shipped to it.`;
  return [changed, { ...changed, key: `${changed.key}:lacks`, message }];
}

function watchSource(watch: SchemaWatch, planned: PlannedTable, found: TableSchema | undefined): WatchEvent[] {
  const { run, scoped } = watch;
  const { table, leftOut } = planned;
  if (!found) return [toDropped(run.source, table)];
  const now = withoutFamilies(found, leftOut);
  const { families } = now;
  // Ignore families that were added after the plan: they never had the scope, and copying again would not help.
  const isPlanned = (name: string): boolean => planned.families.some((family) => family.name === name);
  const unshipped = families.filter(({ name, scope }) => scope === 0 && isPlanned(name)).map(({ name }) => name);
  if (unshipped.length === 0) scoped.add(table);
  return [
    ...findDrift(watch, planned, { side: 'source', now }),
    ...(unshipped.length === 0 || !scoped.has(table) || planned.disabled
      ? []
      : [toUnshipped(run.source, table, unshipped)]),
  ];
}

function watchTarget(watch: SchemaWatch, planned: PlannedTable, now: TableSchema | undefined): WatchEvent[] {
  const { run, settledOnTarget } = watch;
  const { table } = planned;
  const drift = now && findDrift(watch, planned, { side: 'target', now });
  if (drift?.length === 0) settledOnTarget.add(table);
  if (!settledOnTarget.has(table)) return [];
  return drift ?? [toDropped(run.target, table)];
}

export function toDropped(cluster: ClusterName, table: TableName): WatchEvent {
  const message = `${cluster}: table ${table} was dropped or renamed.`;
  return { key: `table-dropped:${cluster}:${table}`, kind: 'table-dropped', table, message };
}

function toChanged(cluster: ClusterName, planned: PlannedTable, now: TableSchema): WatchEvent {
  const { table, families, leftOut = [] } = planned;
  const known = new Set([...families.map(({ name }) => name), ...leftOut]);
  const added = now.families.map(({ name }) => name).filter((name) => !known.has(name));
  const removed = listRemoved(planned, now);
  const keepsMore = now.families.filter(({ name, maxVersions, ttlSeconds }) =>
    families.some((was) => was.name === name && (maxVersions > was.maxVersions || ttlSeconds > was.ttlSeconds)),
  );
  const message = [
    `${cluster}: the schema of ${table} was changed since the plan.`,
    added.length > 0 && `It has the new family ${added.join(', ')}; a change back would delete its cells.`,
    removed.length > 0 && `It has no family ${removed.join(', ')} any more.`,
    keepsMore.length > 0 &&
      `${keepsMore.map(({ name }) => name).join(', ')} keeps more versions or older cells, which a change back would delete.`,
  ];
  return {
    key: `schema-changed:${cluster}:${table}`,
    kind: 'schema-changed',
    table,
    message: message.filter(Boolean).join(' '),
  };
}

function listRemoved({ families }: PlannedTable, now: TableSchema): FamilyName[] {
  return families.map(({ name }) => name).filter((name) => !now.families.some((family) => family.name === name));
}

/**
 * Reports a replication scope that someone has cleared. Writes since then are only on the source. The next compare
 * finds them, and copying the table again restores the scope.
 */
function toUnshipped(cluster: ClusterName, table: TableName, families: string[]): WatchEvent {
  const message = `${cluster}: someone set REPLICATION_SCOPE of ${table} to 0 (${families.join(', ')}), so new writes are not replicated.`;
  return { key: `schema-changed:${cluster}:${table}:scope`, kind: 'schema-changed', table, message };
}
