import pLimit from 'p-limit';
import type { ClusterName, FamilyName, TableName } from '../../workflows/contract/names.ts';
import type { CopyWay } from '../../workflows/contract/copy.ts';
import type { MigrationRequest } from '../../workflows/contract/migration/plan.ts';
import type { StepWorld } from '../step/define-step.ts';
import type { HBaseCluster } from '../hbase/cluster.ts';
import { toSharedUri } from '../hbase/nameservices.ts';
import { withoutFamilies } from '../hbase/schema-digest.ts';
import { inParallel } from '../in-parallel.ts';
import { identifyReceivers } from '../other-peers/receivers.ts';
import { findNewOwner } from './gateway-user.ts';
import { isOfPhoenix, listOtherPhoenixTables } from './phoenix.ts';
import { findHBaseRoot } from './find-hbase-root.ts';
import { findForbidden, probePaths } from './probe-paths.ts';
import { readPeerClusters } from './read-peer-clusters.ts';
import { readRedirectFacts } from './read-redirect-facts.ts';
import { findLastingFlaw } from './region-flaws.ts';
import { readSenders } from './read-senders.ts';
import { toPeerMove } from './carried-tables.ts';
import { readListedTable } from './read-sized-table.ts';
import { type CopyDoubts, readCopyDoubts, toTargetSchema } from './table-classes.ts';
import { addPeers } from './add-peers.ts';
import { startCountingWrites } from './count-writes.ts';
import { findClosedPorts } from './closed-ports.ts';
import type { FailedProbe, PreflightFacts, SideFacts, TableFacts } from './facts.ts';
import { readSeenRoot } from './seen-root.ts';
import { readStaleCopy } from './stale-copy.ts';
import { withOnlyStuckRegions } from './stuck-regions.ts';
import { addWhereabouts } from './whereabouts.ts';
import { readServers } from './silent-servers.ts';

/** Tables are read a few at a time, since each needs several calls to the same master. */
const READERS = 8;

export interface WaveInput {
  request: MigrationRequest;
  tables: TableName[];
  /** URI of the named storage root, when copying by staging. */
  stagingRoot?: string;
}

/** Reads everything the preflight judges, from both clusters at once. Writes nothing but probe files. */
export async function readPreflightFacts(input: WaveInput, world: StepWorld): Promise<PreflightFacts> {
  const { request, tables, stagingRoot } = input;
  const sourceCluster = await world.deps.cluster(request.source);
  // Run these in parallel. If a server hangs, counting the writes blocks, and `readSettledSide` can meanwhile name that
  // server in the step's progress.
  const [measureWrites, source, target] = await Promise.all([
    startCountingWrites(sourceCluster, tables, world.ctx),
    readSettledSide(request.source, world),
    readSettledSide(request.target, world),
  ]);
  const measureTarget = await startCountingOnTarget(tables, target, world);
  const targetRoot = toSharedUri(target.facts.rootDir, { owner: target, reader: source });
  const [tableFacts, failedProbes, surroundings, closedPorts] = await Promise.all([
    readTables({ tables, source, target, families: request.families }, world).then((read) =>
      addFlaws(read, sourceCluster, world),
    ),
    probePaths(
      {
        request,
        targetRoot,
        owner: findNewOwner({ writer: source.facts, target: target.facts }),
        stagingRoot,
        forbidden: findForbidden({ source: source.facts, target: target.facts }),
      },
      world,
    ),
    readSurroundings(input, world),
    findClosedPorts({ from: source, to: target }, world),
  ]);
  const copyFacts = await COPY_FACTS[request.copy.via]({ input, targetRoot, failedProbes }, world);
  const phoenixLeftOut = await findPhoenixLeftOut(input, tableFacts, world);
  const doubts = await readTargetDoubts(await world.deps.cluster(target.name), { request, target, tables: tableFacts });
  const others = [...world.deps.inventory.clusters.keys()].filter(
    (name) => name !== source.name && name !== target.name,
  );
  const senders = await readSenders(others, toPeerMove({ request, source, target, tables: tableFacts }), world);
  const peerClusters = await readPeerClusters({ source, target, tables: tableFacts }, world);
  const located = await addWhereabouts(world.deps, request, { pairs: tableFacts, getTarget: (one) => one.target });
  const found = {
    tables: request.standing ? located : await addStaleCopies(located, target, world),
    failedProbes,
    surroundings,
    closedPorts,
    peerClusters,
    senders,
    lastReceivedMs: await (await world.deps.cluster(source.name)).readLastReceivedMs(),
    redirect: await readRedirectFacts(request, world),
    phoenixLeftOut,
    writesPerSecond: (await measureWrites()).perSecond,
    targetWritesPerSecond: (await measureTarget?.())?.perSecond ?? {},
    ...doubts,
  };
  return { request, source, target, ...found, ...copyFacts };
}

function readTargetDoubts(
  cluster: HBaseCluster,
  { request, target, tables }: Pick<PreflightFacts, 'request' | 'target' | 'tables'>,
): Promise<CopyDoubts> {
  const copied = tables.map(({ source, leftOut }) => ({
    ...toTargetSchema(source, request.coprocessors, target.facts),
    families: [...source.families, ...leftOut],
  }));
  return readCopyDoubts(cluster, copied, request.storage);
}

/** @returns undefined if the target has none of the tables, as is usual. */
async function startCountingOnTarget(tables: TableName[], { name, tableNames }: SideFacts, { deps, ctx }: StepWorld) {
  const existing = tables.filter((table) => tableNames.includes(table));
  return existing.length === 0 ? undefined : startCountingWrites(await deps.cluster(name), existing, ctx);
}

function addFlaws(tables: TableFacts[], source: HBaseCluster, { ctx }: StepWorld): Promise<TableFacts[]> {
  return inParallel({ items: tables, limit: READERS }, async (one) =>
    one.source.enabled ? { ...one, flaw: await findLastingFlaw(source, one.table, ctx) } : one,
  );
}

async function addStaleCopies(
  tables: TableFacts[],
  { name, facts }: SideFacts,
  world: StepWorld,
): Promise<TableFacts[]> {
  const cluster = await world.deps.cluster(name);
  return inParallel({ items: tables, limit: READERS }, async (table) => {
    const staleCopy = table.target && (await readStaleCopy(cluster, { found: table.target, rootDir: facts.rootDir }));
    return staleCopy === undefined ? table : { ...table, staleCopy };
  });
}

/**
 * Reads the facts that decide whether replication works from `source` to `target`. Nothing will be copied, so paths and
 * schemas are not probed.
 */
export async function readReplicationFacts(
  known: Pick<PreflightFacts, 'request' | 'source' | 'target' | 'tables'>,
  world: StepWorld,
): Promise<PreflightFacts> {
  const { request, source, target, tables } = known;
  const [surroundings, closedPorts, peerClusters] = await Promise.all([
    readSurroundings({ request, tables: tables.map(({ table }) => table) }, world),
    findClosedPorts({ from: source, to: target }, world),
    readPeerClusters({ source, target, tables }, world),
  ]);
  const unprobed = { failedProbes: [], phoenixLeftOut: [], missingCodecs: [], missingClasses: [], refusedSchemas: [] };
  return { ...known, surroundings, closedPorts, peerClusters, ...unprobed };
}

interface ProbeOutcome {
  input: WaveInput;
  targetRoot: string;
  failedProbes: FailedProbe[];
}

type CopyFacts = Pick<PreflightFacts, 'copyRoot' | 'staging'>;

/**
 * For each copy method, reads the facts about the place to which the source's gateway writes: the target's root
 * directory, or the staging root.
 */
const COPY_FACTS: Record<CopyWay, (probed: ProbeOutcome, world: StepWorld) => Promise<CopyFacts>> = {
  direct: readCopyRoot,
  staging: readStaging,
};

/**
 * Reads which cluster the source's gateway finds at the target's root URI, since the same URI may mean a different file
 * system on each side. Skipped after a failed probe, which is already reported.
 */
async function readCopyRoot(
  { input, targetRoot, failedProbes }: ProbeOutcome,
  { deps }: StepWorld,
): Promise<CopyFacts> {
  if (failedProbes.length > 0) return {};
  return { copyRoot: await readSeenRoot(await deps.cluster(input.request.source), targetRoot) };
}

export async function readSide(name: ClusterName, { deps, ctx }: StepWorld): Promise<SideFacts> {
  const cluster = await deps.cluster(name);
  const runs = await deps.runs(name);
  const [{ facts, root }, wals, servers, namespaces, tableNames, peerLags, summaries] = await Promise.all([
    readOwnRoot(cluster),
    cluster.readWalRoot(),
    readServers(cluster, ctx),
    cluster.listNamespaces(),
    cluster.listTables(),
    cluster.readPeerLags(),
    runs.list(),
  ]);
  ctx.progress({ phase: `read ${name}` });
  const claims = summaries.flatMap(({ runId, workflowId, claims: held }) =>
    held.map((table) => ({ table, runId, workflowId })),
  );
  return { name, facts, root, wals, ...servers, namespaces, tableNames, peerLags, claims };
}

/**
 * Like `readSide`, but waits for regions that are moving, so that only stuck regions count as in transition. The plan
 * of a way back (the reverse replication after a cutover) does not check regions, and so does not call this.
 */
export async function readSettledSide(name: ClusterName, world: StepWorld): Promise<SideFacts> {
  const side = await readSide(name, world);
  return { ...side, facts: await withOnlyStuckRegions(await world.deps.cluster(name), side.facts, world.ctx) };
}

/** Reads the facts, including the cluster key by which the other cluster reaches this one. */
export async function readReachableFacts(cluster: HBaseCluster): Promise<SideFacts['facts']> {
  const [found, clusterKey] = await Promise.all([cluster.readFacts(), cluster.readClusterKey()]);
  return addPeers(cluster, { ...found, clusterKey });
}

async function readOwnRoot(cluster: HBaseCluster): Promise<Pick<SideFacts, 'facts' | 'root'>> {
  const facts = await readReachableFacts(cluster);
  const [peers, root] = await Promise.all([
    identifyReceivers(cluster, facts.peers),
    readSeenRoot(cluster, facts.rootDir),
  ]);
  return { facts: { ...facts, peers }, root };
}

async function readSurroundings({ request, tables }: WaveInput, { deps }: StepWorld) {
  const [from, to] = await Promise.all([deps.cluster(request.source), deps.cluster(request.target)]);
  const [source, target] = await Promise.all([from.readSurroundings(tables), to.readSurroundings(tables)]);
  return { source, target };
}

/** This reads every other table of the source, so it is done only if the wave has Phoenix tables. */
async function findPhoenixLeftOut({ request, tables }: WaveInput, found: readonly TableFacts[], { deps }: StepWorld) {
  if (!found.some(({ source }) => isOfPhoenix(source))) return [];
  return listOtherPhoenixTables(await deps.cluster(request.source), tables);
}

interface WaveSides {
  tables: TableName[];
  source: SideFacts;
  target: SideFacts;
  families: MigrationRequest['families'];
}

export async function readTables(
  { tables, source, target, families }: WaveSides,
  { deps, ctx }: StepWorld,
): Promise<TableFacts[]> {
  const [from, to] = await Promise.all([deps.cluster(source.name), deps.cluster(target.name)]);
  const limit = pLimit(READERS);
  const onTarget = new Set(target.tableNames);
  return Promise.all(
    tables.map((table) =>
      limit(async () => {
        const facts = await readTable(table, { from, to, onTarget, wanted: families?.[table] });
        ctx.progress({ phase: 'read tables', table });
        return facts;
      }),
    ),
  );
}

interface TablePlaces {
  from: HBaseCluster;
  to: HBaseCluster;
  onTarget: Set<TableName>;
  /** Families that are migrated; undefined for all. */
  wanted: readonly FamilyName[] | undefined;
}

async function readTable(table: TableName, { from, to, onTarget, wanted }: TablePlaces): Promise<TableFacts> {
  const whole = await readListedTable(from, table);
  const leftOut = whole.families.filter(({ name }) => wanted?.includes(name) === false);
  const names = leftOut.map(({ name }) => name);
  const facts = { table, source: withoutFamilies(whole, names), leftOut };
  const target = onTarget.has(table) ? await to.readTable(table) : undefined;
  if (!target) return facts;
  const hasRows = await to.hasRows(table);
  const lostSplitKeys = hasRows || target.regions <= 1 ? [] : await listLostSplitKeys(table, { from, to });
  return { ...facts, target: { ...target, hasRows }, ...(lostSplitKeys.length > 0 && { lostSplitKeys }) };
}

async function listLostSplitKeys(table: TableName, { from, to }: Pick<TablePlaces, 'from' | 'to'>): Promise<string[]> {
  const [kept, prepared] = await Promise.all([from.listRegions(table), to.listRegions(table)]);
  const startKeys = new Set(kept.map(({ startKey }) => startKey));
  return [...new Set(prepared.map(({ startKey }) => startKey))].filter((key) => !startKeys.has(key)).toSorted();
}

/**
 * Skips a staging root that could not be written, since reading it may hang. The write probe, which has a timeout, has
 * already reported that root.
 */
async function readStaging({ input, failedProbes }: ProbeOutcome, { deps }: StepWorld): Promise<CopyFacts> {
  const { request, stagingRoot: uri = '' } = input;
  if (failedProbes.some(({ cluster, folder }) => cluster === request.source && folder === uri)) return {};
  const { files } = await deps.cluster(request.source);
  const [freeBytes, hbaseRoot] = await Promise.all([files.readFreeBytes(uri), findHBaseRoot(files, { uri })]);
  return { staging: { uri, freeBytes, ...(hbaseRoot !== undefined && { hbaseRoot }) } };
}
