import type { ClusterName, TableName } from '../../../workflows/contract/names.ts';
import type { RunRef, Side } from '../../../workflows/contract/run.ts';
import type { PlannedTable } from '../../../workflows/contract/migration/plan.ts';
import type { StandingWatch, WatchEvent } from '../../../workflows/contract/migration/run-watch.ts';
import { isSameCluster } from '../../facts/endpoints.ts';
import { withoutStatistics } from '../../facts/phoenix.ts';
import { resolveTables } from '../../facts/resolve-tables.ts';
import type { HBaseCluster, TableDescription } from '../../hbase/cluster.ts';
import { doesPeerMatch } from '../../hbase/peer-match.ts';
import { getSchemaDigest, GROUP_ATTRIBUTE, withoutFamilies } from '../../hbase/schema-digest.ts';
import { inParallel } from '../../in-parallel.ts';

export interface SchemaWatch {
  run: Pick<RunRef, Side>;
  tables: readonly PlannedTable[];
  /** Keys that were told and not taken back. */
  seen: readonly string[];
  /** Target tables that are restored, or were seen as planned: before their restore they may be absent or differ. */
  settledOnTarget: Set<TableName>;
  /** Source tables that were seen with the scope that the run sets: the watch begins before that. */
  scoped: Set<TableName>;
  standing?: StandingWatch | undefined;
  /** What the last look at each side found. */
  described: Partial<Record<Side, Descriptions>>;
}

type Descriptions = ReadonlyMap<TableName, TableDescription | undefined>;

/** Dropped tables, changed descriptors and new tables of the source. A target that is away hides none of them. */
export async function watchSourceSchemas(watch: SchemaWatch, source: HBaseCluster): Promise<WatchEvent[]> {
  const found = await describeAll(watch, 'source', source);
  const events = watch.tables.flatMap((table) => watchSource(watch, table, found.get(table.table)));
  return watch.standing ? [...events, ...(await findNewTables(source, watch.standing))] : events;
}

/** The same of the target: a family that it lacks blocks the sink. */
export async function watchTargetSchemas(watch: SchemaWatch, target: HBaseCluster): Promise<WatchEvent[]> {
  const found = await describeAll(watch, 'target', target);
  return watch.tables.flatMap((table) => watchTarget(watch, table, found.get(table.table)));
}

async function describeAll(watch: SchemaWatch, side: Side, cluster: HBaseCluster): Promise<Descriptions> {
  const rows = await inParallel({ items: watch.tables, limit: 8 }, async (planned) => {
    const now = await cluster.readTable(planned.table);
    return [
      planned.table,
      now && side === 'target' ? withoutOwnGroup(watch, planned, withLeftOut(planned, now)) : now,
    ] as const;
  });
  const found = new Map(rows);
  watch.described[side] = found;
  return found;
}

/** The copy counts as having the coprocessors that the request has left out. */
function withLeftOut({ leftOutCoprocessors = [] }: PlannedTable, onTarget: TableDescription): TableDescription {
  if (leftOutCoprocessors.length === 0) return onTarget;
  const whole = { ...onTarget, coprocessors: [...new Set([...onTarget.coprocessors, ...leftOutCoprocessors])] };
  return { ...whole, schemaDigest: getSchemaDigest(whole) };
}

/** HBase 2.6 writes the region server group into the descriptor, also where the source keeps it elsewhere or has none. */
function withoutOwnGroup(watch: SchemaWatch, planned: PlannedTable, onTarget: TableDescription): TableDescription {
  const { [GROUP_ATTRIBUTE]: group, ...attributes } = onTarget.attributes;
  const isOfSource = watch.described.source?.get(planned.table)?.attributes[GROUP_ATTRIBUTE] !== undefined;
  if (group === undefined || isOfSource || onTarget.schemaDigest === toPlannedDigest(planned, 'target'))
    return onTarget;
  return { ...onTarget, attributes, schemaDigest: getSchemaDigest({ ...onTarget, attributes }) };
}

function toPlannedDigest({ schemaDigest, targetSchemaDigest = schemaDigest }: PlannedTable, side: Side): string {
  return side === 'source' ? schemaDigest : targetSchemaDigest;
}

/** On a bad day no one wants to learn which tables came later. A peer counts, no matter who set it up. */
async function findNewTables(source: HBaseCluster, standing: StandingWatch): Promise<WatchEvent[]> {
  const { patterns, known, clusterKey } = standing;
  const { tables } = resolveTables(withoutStatistics(patterns), {
    existing: await source.listTables(),
    cluster: source.name,
  });
  const later = tables.filter((table) => !known.includes(table));
  const peers = later.length === 0 ? [] : await source.listPeers();
  const toTarget = peers.filter((peer) => isSameCluster(peer.clusterKey, clusterKey));
  const left = later.filter((table) => !toTarget.some((peer) => doesPeerMatch(peer, table)));
  if (left.length === 0) return [];
  const names = `${left.slice(0, 5).join(', ')}${left.length > 5 ? ` and ${left.length - 5} more` : ''}`;
  const message = `New tables of ${source.name} match this replication and are not replicated: ${names}.`;
  return [{ key: `not-replicated:${names}`, kind: 'not-replicated', message }];
}

/**
 * The schema that both sides should have: the one they do have, as long as the families are those that the peer ships.
 * Undefined while the other side was not seen: what was told of this one stays then.
 */
function toWantedDigest({ described }: SchemaWatch, planned: PlannedTable): string | undefined {
  const { schemaDigest: before, families: shipped, leftOut, table } = planned;
  const { source, target } = described;
  const here = source?.get(table);
  if (source && !here) return before;
  const now = here && withoutFamilies(here, leftOut);
  const isShipped = (name: string): boolean => shipped.some((family) => family.name === name);
  if (now && (now.families.length !== shipped.length || !now.families.every(({ name }) => isShipped(name))))
    return before;
  if (!now || !target) return undefined;
  return now.schemaDigest === target.get(table)?.schemaDigest ? now.schemaDigest : before;
}

function findDrift(
  watch: SchemaWatch,
  planned: PlannedTable,
  { side, digest }: { side: Side; digest: string },
): WatchEvent[] {
  const changed = toChanged(watch.run[side], planned.table);
  const wanted = watch.standing ? toWantedDigest(watch, planned) : toPlannedDigest(planned, side);
  const isSo = wanted === undefined ? watch.seen.includes(changed.key) : digest !== wanted;
  return isSo ? [changed] : [];
}

function watchSource(watch: SchemaWatch, planned: PlannedTable, found: TableDescription | undefined): WatchEvent[] {
  const { run, scoped } = watch;
  const { table, leftOut } = planned;
  if (!found) return [toDropped(run.source, table)];
  const { families, schemaDigest } = withoutFamilies(found, leftOut);
  // A family that came later never had the scope, and another copy does not help with it.
  const isPlanned = (name: string): boolean => planned.families.some((family) => family.name === name);
  const unshipped = families.filter(({ name, scope }) => scope === 0 && isPlanned(name)).map(({ name }) => name);
  if (unshipped.length === 0) scoped.add(table);
  return [
    ...findDrift(watch, planned, { side: 'source', digest: schemaDigest }),
    ...(unshipped.length === 0 || !scoped.has(table) || planned.disabled
      ? []
      : [toUnshipped(run.source, table, unshipped)]),
  ];
}

function watchTarget(watch: SchemaWatch, planned: PlannedTable, now: TableDescription | undefined): WatchEvent[] {
  const { run, settledOnTarget } = watch;
  const { table } = planned;
  const drift = now && findDrift(watch, planned, { side: 'target', digest: now.schemaDigest });
  if (drift?.length === 0) settledOnTarget.add(table);
  if (!settledOnTarget.has(table)) return [];
  return drift ?? [toDropped(run.target, table)];
}

function toDropped(cluster: ClusterName, table: TableName): WatchEvent {
  const message = `${cluster}: table ${table} was dropped or renamed.`;
  return { key: `table-dropped:${cluster}:${table}`, kind: 'table-dropped', table, message };
}

function toChanged(cluster: ClusterName, table: TableName): WatchEvent {
  const message = `${cluster}: the schema of ${table} was changed since the plan.`;
  return { key: `schema-changed:${cluster}:${table}`, kind: 'schema-changed', table, message };
}

/** What was written since is on one side only: the next compare finds it, and another copy sets the scope again. */
function toUnshipped(cluster: ClusterName, table: TableName, families: string[]): WatchEvent {
  const message = `${cluster}: someone set REPLICATION_SCOPE of ${table} to 0 (${families.join(', ')}), so new writes are not replicated.`;
  return { key: `schema-changed:${cluster}:${table}:scope`, kind: 'schema-changed', table, message };
}
