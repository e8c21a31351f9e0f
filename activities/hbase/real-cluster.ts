import type * as z from 'zod';
import { Failure } from '../../workflows/contract/failure.ts';
import type { ClusterConfig } from '../inventory/inventory.ts';
import type { Gateway } from '../ssh/gateway.ts';
import { type Agent, AgentClient, type AgentClientOptions } from './agent-client.ts';
import type { BackupVerbs, SnapshotDescription, SnapshotPlace } from './backup-verbs.ts';
import { collectCalls } from './batch-request.ts';
import { type BatchVerbs, callAlone } from './batch-verbs.ts';
import { cacheIdentities } from './cached-identities.ts';
import { formatQuorum, parseClusterKey } from './cluster-key.ts';
import type { ClusterFacts, FileStore, HBaseCluster, ServerClock, TableDescription } from './cluster.ts';
import type { clock, FactVerbs } from './fact-verbs.ts';
import { type FenceVerbs, redirectProbe } from './fence-verbs.ts';
import type { ReplicationVerbs } from './replication-verbs.ts';
import { parseColumnDigests, parseRowDigests, type RowVerbs } from './row-verbs.ts';
import { type Neighbours, reachNameservices } from './nameservices.ts';
import { createGatewayCopier } from './gateway-copier.ts';
import { OtherGateways } from './other-gateways.ts';
import { listRoot, listSnapshotFiles, listSnapshotStores, readSnapshotFiles } from './paged-listings.ts';
import { getSchemaDigest } from './schema-digest.ts';
import type { SequenceVerbs } from './sequence-verbs.ts';
import type { SnapshotVerbs } from './snapshot-verbs.ts';
import type { StoreFileVerbs } from './store-file-verbs.ts';
import type { SurroundingVerbs } from './surroundings.ts';
import type { TableVerbs } from './table-verbs.ts';
import type { TargetWriteVerbs } from './target-write-verbs.ts';
import { type Call, createCall, MOVE_LIMIT_MS, PROBE_LIMIT_MS } from './verbs.ts';
import type { HdfsVerbs } from './file-store.ts';

export interface RealClusterOptions extends AgentClientOptions {
  /** If omitted, only the nameservices in the gateway's own configuration can be reached. */
  neighbours?: Neighbours;
  /** Reads the cluster key from Ambari. It is set if the cluster has `overrides.ambari`. */
  readClusterKey?: (() => Promise<string>) | undefined;
}

/** Implements the verbs by calling the cluster's agent. The agent starts at the first call, and then keeps running. */
export function createRealCluster(
  gateway: Gateway,
  { neighbours, readClusterKey, ...options }: RealClusterOptions = {},
): HBaseCluster {
  const agent = new AgentClient(gateway, options);
  const reach = (own: AgentClient): Agent => (neighbours === undefined ? own : withNeighbours(own, neighbours));
  const reaching = reach(agent);
  const call = createCall(reaching);
  const others = new OtherGateways(gateway, options, (own) => createCall(reach(own)));
  return {
    name: gateway.cluster.name,
    ...createFactVerbs(call, { ...gateway.cluster, readClusterKey }),
    ...createTableVerbs(call),
    ...createSnapshotVerbs(call),
    ...createStoreFileVerbs(call),
    ...createSequenceVerbs(call),
    ...createTargetWriteVerbs(call),
    ...createReplicationVerbs(call),
    ...createRowVerbs(call),
    ...createSurroundingVerbs(call),
    ...createFenceVerbs(call),
    ...createBackupVerbs(call, others),
    runCopier: createGatewayCopier(call),
    listOtherCopiers: async () => others.list(),
    ...createHdfsVerbs(call),
    ...createBatchVerbs(reaching, others),
    files: createFileStore(call),
    close: async () => void (await Promise.all([agent.close(), others.close()])),
  };
}

/**
 * Adds the other clusters' nameservice settings to every request that needs them. Sending them once is not enough,
 * since the agent may have restarted.
 */
function withNeighbours(agent: AgentClient, neighbours: Neighbours): Agent {
  return {
    cluster: agent.cluster,
    call: async (verb, args = {}, options = {}) => {
      const { wanted, settings } = await reachNameservices(args, agent.cluster, neighbours);
      const isAlone = Object.keys(settings).length === 0;
      return agent.call(verb, isAlone ? wanted : { ...wanted, nameservices: settings }, options);
    },
  };
}

function createBatchVerbs(agent: Agent, others: OtherGateways): BatchVerbs {
  return {
    batch: async (verb, calls) => {
      const { collector, send } = collectCalls(agent);
      const call = createCall(collector);
      const verbs = {
        ...createTableVerbs(call),
        ...createRowVerbs(call),
        ...createFenceVerbs(call),
        ...createBackupVerbs(call, others),
        files: createFileStore(call),
      };
      const outcomes = Promise.allSettled(calls.map((args) => callAlone(verbs, verb, args)));
      await send();
      return outcomes;
    },
  };
}

type Overriding = Pick<ClusterConfig, 'overrides' | 'stateDir'> & Pick<RealClusterOptions, 'readClusterKey'>;

function createFactVerbs(call: Call, overriding: Overriding): FactVerbs {
  return {
    readFacts: async () => withOverrides(await call('readFacts'), overriding),
    readClusterKey: async () =>
      (await overriding.readClusterKey?.()) ?? withOverrides(await call('readFacts'), overriding).clusterKey,
    readIdentity: () => call('readIdentity'),
    readSpace: () => call('readSpace'),
    listTransitions: () => call('listTransitions'),
    listApplications: (tag) => call('listApplications', { tag }),
    readClocks: (markerTable) => readClocks(call, markerTable),
    readWrittenClocks: async (table) => (await call('readWrittenClocks', { table })).map(toServerClock),
  };
}

function withOverrides(
  facts: ClusterFacts,
  { overrides: { clusterKey, rootDir }, stateDir }: Overriding,
): ClusterFacts {
  return {
    ...facts,
    ...(stateDir !== undefined && { stateDir }),
    clusterKey: clusterKey ?? facts.clusterKey,
    rootDir: rootDir ?? facts.rootDir,
  };
}

async function readClocks(call: Call, markerTable: string | undefined): Promise<ServerClock[]> {
  const [reported, written] = await Promise.all([
    call('readReportedClocks'),
    markerTable === undefined ? [] : call('readWrittenClocks', { table: markerTable }),
  ]);
  if (reported.length === 0)
    throw new Failure('hbase.failed', 'No region server has reported to the master, so no clock is known.');
  const known = new Set(written.map(({ server }) => server));
  return [...written, ...reported.filter(({ server }) => !known.has(server))].map(toServerClock);
}

function toServerClock({ exact, server, clockMs, reportEveryMs }: z.output<typeof clock>): ServerClock {
  return exact ? { server, clockMs } : { server, clockMs, lowerBound: true, reportEveryMs };
}

function createTableVerbs(call: Call): TableVerbs {
  return {
    listTables: () => call('listTables'),
    readTable: (table) => readTable(call, table),
    isTableEnabled: (table) => call('isTableEnabled', { table }),
    readSchemas: async (tables) =>
      (await call('readSchemas', { tables })).map((one) => ({ ...one, schemaDigest: getSchemaDigest(one) })),
    readTableSize: (table) => call('readTableSize', { table }),
    readRequestCounts: (tables) => call('readRequestCounts', { tables }),
    listRegions: (table) => call('listRegions', { table }),
    listServersOf: (tables) => call('listServersOf', { tables }),
    listRegionFolders: (table) => call('listRegionFolders', { table }),
    listStoreFiles: (table) => call('listStoreFiles', { table }),
    findBorrowedMobCell: (page) => call('findBorrowedMobCell', page),
    removeMobLinks: (table) => call('removeMobLinks', { table }),
    compactFamily: (store) => call('compactFamily', store),
    isEveryRegionOpen: (table) => call('isEveryRegionOpen', { table }),
    listNamespaces: () => call('listNamespaces'),
    createNamespace: (namespace, properties) => call('createNamespace', { namespace, properties }),
    deleteNamespace: (namespace) => call('deleteNamespace', { namespace }),
    createTable: (spec) => call('createTable', spec),
    clearBlockCache: (table) => call('clearBlockCache', { table }),
    enableTable: (table) => call('enableTable', { table }),
    disableTable: (table, guard) => call('disableTable', { table, ...guard }),
    deleteTable: (table) => call('deleteTable', { table }),
    alterTable: (table, change, guard) => call('alterTable', { table, change, ...guard }),
  };
}

async function readTable(call: Call, table: string): Promise<TableDescription | undefined> {
  const description = await call('readTable', { table });
  return description && { ...description, schemaDigest: getSchemaDigest(description) };
}

function createSnapshotVerbs(call: Call): SnapshotVerbs {
  return {
    listSnapshots: () => call('listSnapshots'),
    findSnapshots: (part) => call('findSnapshots', { part }),
    takeSnapshot: (name, table, options) => call('takeSnapshot', { name, table, ...options }),
    deleteSnapshot: (name) => call('deleteSnapshot', { name }),
    cloneSnapshot: (name, table) => call('cloneSnapshot', { name, table }),
    restoreSnapshot: (name) => call('restoreSnapshot', { name }),
    removeUnfinishedSnapshot: (name) => call('removeUnfinishedSnapshot', { name }),
    alterSnapshot: (name, change) => call('alterSnapshot', { name, change }),
    placeManifest: (manifest) => call('placeManifest', manifest),
    copyStoreFile: (copy) => call('copyStoreFile', copy),
    readSnapshotFiles: (name, rootUri) => readSnapshotFiles(call, name, rootUri),
  };
}

export function createStoreFileVerbs(call: Call): StoreFileVerbs {
  return {
    listSnapshotStores: (name) => listSnapshotStores(call, name),
    readStoreFiles: (files) => call('readStoreFiles', { files }),
    decodeStoreRange: (task) => call('decodeStoreRange', task),
  };
}

function createSequenceVerbs(call: Call): SequenceVerbs {
  return {
    readLastIds: (tables) => call('readLastIds', { tables }),
    // The agent parses one long text much faster than a list.
    listRowsByIds: (regions, limit) =>
      call('listRowsByIds', {
        regions: regions.map(({ ranges, ...place }) => ({ ...place, ids: ranges.join(',') })),
        limit,
      }),
  };
}

function createTargetWriteVerbs(call: Call): TargetWriteVerbs {
  return {
    findLocalWrites: (question) => call('findLocalWrites', question),
    exportWrites: ({ seconds, digests, ...question }) =>
      call('exportWrites', { ...question, seconds: seconds?.join(','), digests: digests?.join(',') }),
  };
}

function createReplicationVerbs(call: Call): ReplicationVerbs {
  return {
    listPeers: () => call('listPeers'),
    identifyCluster: cacheIdentities(async (clusterKey) => {
      const { quorum, znode } = parseClusterKey(clusterKey);
      if (quorum.length === 0) return { why: 'the key names no ZooKeeper' };
      return call('identifyCluster', { quorum: formatQuorum(quorum), znode });
    }),
    addPeer: (peer) => call('addPeer', { ...peer, settings: peer.settings ?? {} }),
    enablePeer: (id) => call('enablePeer', { id }),
    disablePeer: (id) => call('disablePeer', { id }),
    removePeer: (id) => call('removePeer', { id }),
    setPeerTables: (id, tables) => call('setPeerTables', { id, tables }),
    setPeerBandwidth: (id, bytesPerSecond) => call('setPeerBandwidth', { id, bytesPerSecond }),
    readPeerQueues: (id) => call('readPeerQueues', { id }),
    measureQueuedWals: (id) => call('measureQueuedWals', { id }),
    countRefusedBatches: () => call('countRefusedBatches'),
    readWalRoot: () => call('readWalRoot'),
    rollWals: (servers) => call('rollWals', { servers }),
    listOpenWals: (wals) => call('listOpenWals', { wals }),
    listLiveWals: () => call('listLiveWals'),
    findReplayingServers: (tables, readForMs) => call('findReplayingServers', { tables, readForMs }),
    flushFullRegions: (tables, limitMs) => call('flushFullRegions', { tables, limitMs }),
    flushServer: (server) => call('flushServer', { server }),
    findBulkLoads: (tables, sinceMs) => call('findBulkLoads', { tables, sinceMs }),
    listTableFiles: (table) => call('listTableFiles', { table }),
    listLoadedFiles: (table, sinceMs) => call('listLoadedFiles', { table, sinceMs }),
    loadFiles: (table, folder) => call('loadFiles', { table, folder }),
  };
}

function createRowVerbs(call: Call): RowVerbs {
  return {
    hasRows: (table) => call('hasRows', { table }),
    putRow: (table, put) => call('putRow', { table, ...put }),
    readRow: (table, row) => call('readRow', { table, row }),
    readSmallRows: (table, rows) => call('readSmallRows', { table, rows }),
    listMissingValues: (table, wanted, withinMs) => call('listMissingValues', { table, wanted, withinMs }),
    readVersions: async (table, row) => (await call('readVersions', { table, rows: [row] })).flat(),
    readVersionsOfRows: (table, rows) => call('readVersions', { table, rows }),
    readRows: (table, range) => call('readRows', { table, ...range }),
    readMarkers: (table, row) => call('readMarkers', { table, row }),
    writeVersions: (table, change) => call('writeVersions', { table, ...change }),
    putSentinels: (table, value, name) => call('putSentinels', { table, value, name }),
    digestRange: (range) => call('digestRange', range),
    // The agent parses one long text much faster than a list.
    digestColumns: async (request) => (await call('digestColumns', request)).map(parseColumnDigests),
    mayHaveMaxTimestamp: (table) => call('mayHaveMaxTimestamp', { table }),
    digestRows: async (request) =>
      parseRowDigests(await call('digestRows', { ...request, rows: request.rows?.join(',') })),
    listTouchedRows: (request) => call('listTouchedRows', request),
  };
}

export function createSurroundingVerbs(call: Call): SurroundingVerbs {
  return {
    readUnloggedMutations: () => call('readUnloggedMutations'),
    readSurroundings: (tables) => call('readSurroundings', { tables }),
    findHiddenCells: (tables) => call('findHiddenCells', { tables }),
    readLimits: (tables) => call('readLimits', { tables }),
    findMissingCodecs: (names) => call('findMissingCodecs', { names }),
    findMissingClasses: (names) => call('findMissingClasses', { names }),
    probeStorage: (need) => call('probeStorage', { ...need }),
    findRefusedSchemas: (tables) => call('findRefusedSchemas', { tables }),
    readLastReceivedMs: () => call('readLastReceivedMs'),
    listServerCoprocessors: () => call('listServerCoprocessors'),
    readLocality: (tables) => call('readLocality', { tables }),
    readPeerLags: () => call('readPeerLags'),
    readPhoenix: (table) => call('readPhoenix', { table }),
    setQuota: (request) => call('setQuota', { request }),
    moveToGroup: (table, group) => call('moveToGroup', { table, group }),
    grant: (grant) => call('grant', grant),
    revoke: (place) => call('revoke', place),
    // The agent probes 24 ports at once and waits three seconds for each. Host names that do not resolve take longer.
    probePorts: (endpoints) =>
      call('probePorts', { endpoints }, { limitMs: PROBE_LIMIT_MS + endpoints.length * 1_000 }),
  };
}

function createFenceVerbs(call: Call): FenceVerbs {
  return {
    giveBack: (table, as) => call('giveBack', { table, ...as }),
    readTableLocks: (tables) => call('readTableLocks', { tables }),
    probeFence: (table) => call('probeFence', { table }),
    placeHoldJar: (folder) => call('placeHoldJar', { folder }),
    probeHold: (table, folder, order) => call('probeHold', { table, folder, order }),
    readHeldTables: (tables, folder) => call('readHeldTables', { tables, folder }),
    reopenRegion: (table, region) => call('reopenRegion', { table, region }),
    probeRedirect: async (folder) => {
      const answer = await call('probeRedirect', { folder });
      return answer === undefined ? undefined : redirectProbe.parse(JSON.parse(answer));
    },
  };
}

function createBackupVerbs(call: Call, others: OtherGateways): BackupVerbs {
  return {
    listSnapshotFiles: (place) => listSnapshotFiles(call, place),
    describeSnapshot: (place) => describeSnapshot(call, place),
    listRoot: (rootUri, filesAtOnce) => listRoot(call, rootUri, filesAtOnce),
    digestFiles: (files) => call('digestFiles', files),
    findUnreadable: (files) => call('findUnreadable', files),
    openSnapshotReading: (reading) => call('openSnapshotReading', reading),
    digestSnapshot: (page) => call('digestSnapshot', page),
    readSnapshotRows: (scratchUri, range) => call('readSnapshotRows', { scratchUri, ...range }),
    closeSnapshotReading: (scratchUri) => call('closeSnapshotReading', { scratchUri }),
    addHolder: (id) => call('addHolder', { id }),
    listHeldWals: (id) => call('listHeldWals', { id }),
    copyFile: (copy) => call('copyFile', copy),
    copyWal: (copy) => call('copyWal', copy),
    readWalRows: (page) => call('readWalRows', page),
    listWalReaders: async () => others.list(),
  };
}

async function describeSnapshot(call: Call, place: SnapshotPlace): Promise<SnapshotDescription | undefined> {
  const description = await call('describeSnapshot', place);
  return description && { ...description, schemaDigest: getSchemaDigest(description) };
}

function createHdfsVerbs(call: Call): HdfsVerbs {
  return {
    readFolderRights: (folder) => call('readFolderRights', { folder }),
    readFolderUsage: (folder) => call('readFolderUsage', { folder }),
    listOpenFiles: (folder) => call('listOpenFiles', { folder }),
    createFolderSnapshot: (folder, name) => call('createFolderSnapshot', { folder, name }),
    deleteFolderSnapshot: (folder, name) => call('deleteFolderSnapshot', { folder, name }),
  };
}

export function createFileStore(call: Call): FileStore {
  return {
    create: (path, content, options) => call('createFile', { path, content, ...options }),
    read: (path) => call('readFile', { path }),
    hash: (path) => call('hashFile', { path }),
    list: (path) => call('listFiles', { path }),
    listSubfolders: (path) => call('listSubfolders', { path }),
    listGroups: (path, page) => call('listFileGroups', { path, ...page }),
    measure: (path) => call('measureFiles', { path }),
    readFreeBytes: (path) => call('readFreeBytes', { path }),
    readEncryptionZone: (path) => call('readEncryptionZone', { path }),
    move: (from, to) => call('moveFile', { from, to }),
    // A recursive removal gets a long time limit, since an object store may delete a folder file by file.
    remove: (path, options) =>
      call('removeFile', { path, ...options }, options?.recursive === true ? { limitMs: MOVE_LIMIT_MS } : {}),
    removeInBulk: async (paths) => paths[0]?.startsWith('s3a:') === true && call('removeInBulk', { paths }),
    probeWrite: (folder, options) => call('probeWrite', { folder, ...options }),
  };
}
