import {
  type AdoptedTable,
  type MigrationPlan,
  type MigrationRequest,
  type PlannedCluster,
  type PlannedTable,
  type PlannedWayBack,
  type SettingsChange,
  toWriteProof,
} from '../../../workflows/contract/migration/plan.ts';
import type { PauseForecast } from '../../../workflows/contract/migration/pause-forecast.ts';
import type { RunId } from '../../../workflows/contract/names.ts';
import { shareMappers } from '../../copying/share-mappers.ts';
import { withStorage } from '../../facts/table-classes.ts';
import type { TableDescription } from '../../hbase/cluster.ts';
import { chooseDiskLimit, toWalSpace } from '../../hbase/disk-use.ts';
import { toSharedUri } from '../../hbase/nameservices.ts';
import { withSettings } from '../../hbase/table-settings.ts';
import type { Inventory } from '../../inventory/inventory.ts';
import { digestOf } from '../../digest.ts';
import { OWN_PREFIX } from '../../../workflows/contract/names.ts';
import { mintMarkerSplitKeys, mintRunNames, mintSnapshotName } from '../../names/mint-names.ts';
import { planLooseSettings } from '../preflight/judge-drift.ts';
import { isComparedByFiles } from '../preflight/judge-files.ts';
import { findCarried } from '../preflight/judge-limits.ts';
import { findMarkerTakers, listGrouped } from '../preflight/judge-marker.ts';
import type { PreflightFacts, SideFacts, TableFacts } from '../../facts/facts.ts';
import type { Finding } from '../../../workflows/contract/findings.ts';
import { planMobRewrite } from '../../restoring/mob-files.ts';
import { countReplicas } from '../preflight/judge-tables.ts';
import { STALE_ATTRIBUTE } from '../../names/own-names.ts';
import {
  findOwnTuning,
  isAdopted,
  isEarlierCopy,
  isTakenOver,
  listKeptFamilies,
  planTargetSchema,
  planTargetSettings,
} from './target-schema.ts';

export interface PlanParts extends Pick<MigrationPlan, 'unshippedFolder' | 'newTables' | 'senders' | 'disablesMoved'> {
  runId: RunId;
  workflowId: string;
  firstRunId?: string;
  request: MigrationRequest;
  facts: PreflightFacts;
  findings: Finding[];
  stagingRoot?: string;
  wayBack?: PlannedWayBack;
  /** The user has left the number of mappers to the plan. */
  choosesMappers?: boolean;
  inventory: Inventory;
  inventoryDigest: string;
  nowMs: number;
}

/**
 * Builds the plan, with every name that the run will use and a digest. It is the two-cluster counterpart of `sealPlan`.
 */
export function buildPlan(parts: PlanParts): MigrationPlan {
  const { runId, facts, request, inventory } = parts;
  const source = toPlannedCluster(facts.source, inventory);
  const target = toPlannedCluster(facts.target, inventory);
  const { stagingRoot, wayBack, unshippedFolder, newTables, disablesMoved } = parts;
  const senders =
    parts.senders ?? facts.senders?.found.flatMap(({ name, incoming }) => (incoming.length > 0 ? name : [])) ?? [];
  const limitPercent =
    request.diskLimitPercent === undefined ? chooseDiskLimit(toWalSpace(facts.source.facts)) : undefined;
  const plan: Omit<MigrationPlan, 'digest'> = {
    formatVersion: 1,
    runId,
    workflowId: parts.workflowId,
    ...(parts.firstRunId === undefined ? {} : { firstRunId: parts.firstRunId }),
    request,
    createdAt: new Date(parts.nowMs).toISOString(),
    ...mintNames(runId, { facts, regionServers: Math.max(source.regionServers, target.regionServers) }),
    stagingUri:
      stagingRoot && toStagingUri(toSharedUri(stagingRoot, { owner: facts.source, reader: facts.target }), runId),
    source,
    target: { ...target, rootDir: toSharedUri(target.rootDir, { owner: facts.target, reader: facts.source }) },
    tables: planTables(parts),
    findings: parts.findings,
    writeProof: toWriteProof(request),
    ...(wayBack && { wayBack }),
    ...(disablesMoved && { disablesMoved }),
    ...(limitPercent !== undefined && { defaultDiskLimitPercent: limitPercent }),
    ...(unshippedFolder !== undefined && { unshippedFolder }),
    ...(newTables && { newTables }),
    ...(senders.length > 0 && { senders }),
    inventoryDigest: parts.inventoryDigest,
  };
  return { ...plan, digest: digestOf(plan) };
}

function planTables(parts: PlanParts): PlannedTable[] {
  const { facts, request, wayBack, choosesMappers = false } = parts;
  const tables = facts.tables.map((table) => (wayBack ? planReturn(table, parts) : planTable(table, parts)));
  const [source, target] = [facts.source.facts, facts.target.facts];
  // The jobs run on the source, but each byte also passes the target, so the cluster with fewer servers limits the
  // number of mappers.
  const { liveServers } = target.liveServers.length < source.liveServers.length ? target : source;
  return shareMappers(tables, { request, facts: { ...source, liveServers }, hasMapperLimit: !choosesMappers });
}

/** Adds the forecast to a finished plan, and recomputes the plan's digest so that it covers the forecast. */
export function withPauseForecast({ digest: _digest, ...plan }: MigrationPlan, forecast: PauseForecast): MigrationPlan {
  const unsealed = { ...plan, pauseForecast: forecast };
  return { ...unsealed, digest: digestOf(unsealed) };
}

/**
 * Chooses the names of the run's peer and marker table. The run gets no marker table if another peer would ship that
 * table, since a peer stalls for good if its receiver lacks a table. It also gets none if a cluster has region server
 * groups, since the marker table needs a region on every server.
 */
function mintNames(runId: RunId, { facts, regionServers }: { facts: PreflightFacts; regionServers: number }) {
  const { peerId, markerTable } = mintRunNames(runId);
  const isLeftOut = findMarkerTakers(facts).length > 0 || listGrouped(facts).length > 0;
  return isLeftOut
    ? { peerId, markerSplitKeys: [] }
    : { peerId, markerTable, markerSplitKeys: mintMarkerSplitKeys(regionServers) };
}

function toPlannedCluster({ name, facts }: SideFacts, { clusters }: Inventory): PlannedCluster {
  const overrides = clusters.get(name)?.overrides ?? {};
  return {
    name,
    clusterId: facts.clusterId,
    version: facts.version,
    clusterKey: overrides.clusterKey ?? facts.clusterKey,
    rootDir: overrides.rootDir ?? facts.rootDir,
    regionServers: facts.liveServers.length,
  };
}

/**
 * @param before set if the table is planned again: the tuning settings (such as compression) that its earlier plan had
 * for the target.
 */
export function planTable(
  table: TableFacts,
  { facts, runId }: Pick<PlanParts, 'facts' | 'runId'>,
  before?: SettingsChange,
): PlannedTable {
  const { request } = facts;
  const taken = isTakenOver(table, facts) ? table.target : undefined;
  const target = facts.target.facts;
  const as = request.as?.[table.table];
  return {
    ...toPlannedTable(table, runId),
    ...(isEarlierCopy(table, facts) && { targetBefore: 'copy', staleSinceMs: table.staleCopy?.sinceMs }),
    ...(taken && isAdopted(table, facts) && { targetBefore: 'copy', adopted: toAdopted(taken, request) }),
    ...planMobRewrite(table.source.families, target.version),
    ...planTargetSchema(table.source, { request, target }),
    ...planTargetSettings(table.source, { request, kept: taken ? findOwnTuning(table.source, taken) : before }),
    ...(taken && planKeptFamilies({ ...table, target: taken }, facts)),
    ...findCarried(facts, table.table),
    ...(isComparedByFiles(table, facts) && { byFiles: true }),
    // Quotas are not carried for a renamed table, since a quota names its table in an opaque binary form.
    ...(as !== undefined && {
      renamed: { as, snapshot: mintSnapshotName(runId, { table: table.table, round: 'as_' }) },
      quotas: [],
    }),
  };
}

function planKeptFamilies(
  table: TableFacts & { target: TableDescription },
  facts: PreflightFacts,
): Pick<PlannedTable, 'leftOut' | 'keptOnTarget' | 'targetSchemaDigest'> {
  const keptOnTarget = listKeptFamilies(table, facts);
  if (keptOnTarget.length === 0) return {};
  const kept = findOwnTuning(table.source, table.target);
  const { targetSettings } = planTargetSettings(table.source, { request: facts.request, kept });
  // The run removes the stale label when it takes the table over.
  const unlabelled = withSettings(table.target, { attributes: { [STALE_ATTRIBUTE]: null } });
  return {
    leftOut: [...table.leftOut.map(({ name }) => name), ...keptOnTarget],
    keptOnTarget,
    targetSchemaDigest: withSettings(unlabelled, targetSettings).schemaDigest,
  };
}

function toAdopted(found: TableDescription, { storage }: MigrationRequest): AdoptedTable {
  const { familyAttributes } = findOwnTuning(withStorage(found, storage), found) ?? {};
  const scopes = Object.fromEntries(found.families.map(({ name, scope }) => [name, scope]));
  return { scopes, ...(familyAttributes && { familyAttributes }) };
}

/**
 * Plans a table for a way back (the reverse replication after a cutover). The table already exists on both clusters,
 * and families that were not migrated may be on either of them.
 */
function planReturn(table: TableFacts, { request, runId, facts }: PlanParts): PlannedTable {
  const wanted = request.families?.[table.table];
  const onlyOnTarget = table.target?.families.filter(({ name }) => wanted?.includes(name) === false) ?? [];
  const targetSettings = table.target && findOwnTuning(table.source, table.target);
  const isOnlyTuned = withSettings(table.source, targetSettings).schemaDigest === table.target?.schemaDigest;
  return {
    ...toPlannedTable({ ...table, leftOut: [...table.leftOut, ...onlyOnTarget] }, runId),
    ...(targetSettings && isOnlyTuned && { targetSettings }),
    targetSchemaDigest: table.target?.schemaDigest,
    ...(isComparedByFiles(table, facts) && { byFiles: true }),
  };
}

function toPlannedTable({ table, source, target, leftOut }: TableFacts, runId: RunId): PlannedTable {
  return {
    table,
    families: source.families.map(({ name, scope, maxVersions, ttlSeconds }) => ({
      name,
      scopeBefore: scope,
      maxVersions,
      ttlSeconds,
    })),
    ...(leftOut.length === 0 ? {} : { leftOut: leftOut.map(({ name }) => name) }),
    regions: source.regions,
    ...(countReplicas(source) > 1 && { replicas: countReplicas(source) }),
    ...(!source.enabled && { disabled: true }),
    readOnlyBefore: source.readOnly,
    sizeBytes: source.sizeBytes,
    snapshot: mintSnapshotName(runId, { table }),
    targetBefore: target ? 'empty' : 'absent',
    schemaDigest: source.schemaDigest,
    ...planLooseSettings(source),
  };
}

function toStagingUri(root: string, runId: RunId): string {
  return `${root.replace(/\/+$/, '')}/${OWN_PREFIX}${runId}`;
}
