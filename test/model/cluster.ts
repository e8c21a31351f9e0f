import { subtractGrants, uniteGrants } from '../../activities/migration/planning/grant-sets.ts';
import type { ClusterFacts, FileStore, HBaseCluster } from '../../activities/hbase/cluster.ts';
import { splitTableName } from '../../workflows/contract/names.ts';
import {
  copyStoreFile,
  describeSnapshot,
  digestFiles,
  findUnreadable,
  listRoot,
  listSnapshotFiles,
  placeManifest,
} from './backup-roots.ts';
import { runCopier } from './copier.ts';
import { createHoldVerbs } from './holds.ts';
import { closeSnapshotReading, digestSnapshot, openSnapshotReading, readSnapshotRows } from './readings.ts';
import {
  addHolder,
  addPeer,
  findBulkLoads,
  heldWalBytes,
  measureQueuedWals,
  readPeerQueues,
  readWalRoot,
  removePeer,
  setPeerBandwidth,
  setPeerState,
  setPeerTables,
} from './replication.ts';
import { describeTable } from './descriptors.ts';
import { HOME, readUsage } from './files.ts';
import { createRowVerbs, writeToEachRegion } from './row-verbs.ts';
import { findReplayingServers, readServerClocks, readUnloggedMutations, requestRoll } from './servers.ts';
import * as snapshots from './snapshots.ts';
import { hbaseFailed, liveServers, notFound, requireTable, toPeerInfo, type ClusterState } from './state.ts';
import { createStoreFileVerbs } from './store-files.ts';
import { readTableLocks } from './table-lock.ts';
import * as tables from './tables.ts';
import { copyFile, copyWal, listHeldWals, readWalRows } from './wal-archive.ts';
import { createMobVerbs } from './mob.ts';
import { createLoadedFileVerbs } from './loaded-files.ts';
import { callAlone } from '../../activities/hbase/batch-verbs.ts';
import { createSequenceVerbs } from './sequence-ids.ts';
import { createTargetWriteVerbs } from './target-writes.ts';

const MIN_REGION_BYTES = 2 * 1024 ** 2;

/** The verbs of one modelled cluster: single Admin calls with HBase's own refusals. */
export function createModelCluster(world: snapshots.SnapshotWorld, files: FileStore): HBaseCluster {
  const { state } = world;
  const cluster = refuseWhileDown(state, {
    name: state.name,
    files,
    readFacts: async () => readFacts(state),
    readClusterKey: async () => readFacts(state).clusterKey,
    readIdentity: async () => {
      const { clusterId, homeDir, settings, hadoopVersion, version } = readFacts(state);
      return { clusterId, homeDir, settings, hadoopVersion, shellVersion: version };
    },
    readFolderRights: async (folder) =>
      folder === state.rootDir
        ? { posix: { owner: 'hbase', group: 'hbase', mode: '755' }, isOpenToAll: true }
        : undefined,
    readFolderUsage: async (folder) => readUsage(world.fileSystems.locate(state.fileSystem.uri, folder)),
    listOpenFiles: async (folder) =>
      folder === `${state.rootDir}/WALs` && state.down !== 'stopped' ? [`${folder}/newest`] : [],
    createFolderSnapshot: async (folder, name) => void (await files.create(`${folder}/.snapshot/${name}`, '')),
    deleteFolderSnapshot: async (folder, name) => void (await files.remove(`${folder}/.snapshot/${name}`)),
    readSpace: async () => {
      const { capacityBytes, freeBytes } = readFacts(state);
      return { capacityBytes, freeBytes };
    },
    // The regions of the model open at once.
    listTransitions: async () => [],
    // The jobs of the model end with their process.
    listApplications: async () => [],
    readClocks: async (markerTable) => readServerClocks(state, writeToEachRegion(state, markerTable)),
    readWrittenClocks: async (markerTable) =>
      readServerClocks(state, writeToEachRegion(state, markerTable)).filter(({ lowerBound }) => !lowerBound),
    ...createTableVerbs(state),
    ...createSnapshotVerbs(world),
    ...createBackupVerbs(world),
    ...createStoreFileVerbs(world, files),
    ...createSequenceVerbs(state),
    ...createTargetWriteVerbs(state, files),
    ...createReplicationVerbs(state),
    ...createRowVerbs(state),
    ...createHoldVerbs(state, files),
    ...createSurroundingVerbs(state),
    batch: (verb, calls) => Promise.allSettled(calls.map(async (args) => callAlone(cluster, verb, args))),
    close: async () => {},
  });
  return cluster;
}

/** These verbs need only the gateway, HDFS or YARN. */
const WITHOUT_HBASE = new Set<string>([
  'readIdentity',
  'readFolderRights',
  'readFolderUsage',
  'listOpenFiles',
  'createFolderSnapshot',
  'deleteFolderSnapshot',
  'readSpace',
  'listApplications',
  'probePorts',
  'batch',
  'close',
] satisfies (keyof HBaseCluster)[]);

function refuseWhileDown(state: ClusterState, cluster: HBaseCluster): HBaseCluster {
  const guarded = Object.entries(cluster)
    .filter(([name, verb]) => typeof verb === 'function' && !WITHOUT_HBASE.has(name))
    .map(([name, verb]) => [
      name,
      (...args: unknown[]) =>
        state.down ? Promise.reject(hbaseFailed(state, `${name}: MasterNotRunningException`)) : verb(...args),
    ]);
  return { ...cluster, ...Object.fromEntries(guarded) };
}

function createTableVerbs(state: ClusterState) {
  return {
    listTables: async () => [...state.tables.keys()],
    readTable: async (name) => {
      const table =
        name === 'hbase:meta' ? { ...tables.buildTable(name, []), holds: state.metaHolds } : state.tables.get(name);
      return table && describeTable(table);
    },
    isTableEnabled: async (name) => state.tables.get(name)?.enabled === true,
    readSchemas: async (names) =>
      names
        .flatMap((name) => state.tables.get(name) ?? [])
        .map((table) => {
          const { enabled: _enabled, regions: _regions, ...schema } = describeTable(table);
          return schema;
        }),
    readTableSize: async (name) => requireTable(state, name).rows.keys().length * Math.max(100, state.traits.cellBytes),
    readRequestCounts: async (names) =>
      names.flatMap((name) =>
        (state.tables.get(name)?.regions ?? []).flatMap(({ encodedName, server, reads = 0, writes = 0 }) =>
          server ? [{ region: `${name},${encodedName}`, reads, writes }] : [],
        ),
      ),
    listRegions: async (name) => tables.describeRegions(requireTable(state, name)),
    listServersOf: async (names) =>
      names.flatMap((name) => (state.tables.get(name)?.regions ?? []).flatMap(({ server }) => server ?? [])),
    listRegionFolders: async (name) => tables.listRegionFolders(state, name),
    listStoreFiles: async (name) =>
      state.tables.get(name)?.regions.map(({ encodedName, server, storeFiles = [], missingFiles = [] }) => ({
        region: encodedName,
        ...(server !== undefined && { files: storeFiles }),
        missing: missingFiles,
      })),
    ...createMobVerbs(state),
    listNamespaces: async () => [...state.namespaces],
    createNamespace: async (name, properties = {}) => {
      if (state.namespaces.has(name)) throw hbaseFailed(state, `NamespaceExistException: ${name}`);
      state.namespaces.add(name);
      if (Object.keys(properties).length > 0) state.namespaceProperties.set(name, properties);
    },
    deleteNamespace: async (name) => {
      if (!state.namespaces.has(name)) throw notFound(state, `NamespaceNotFoundException: ${name}`);
      const used = [...state.tables.keys()].some((table) => table.startsWith(`${name}:`));
      if (used) throw hbaseFailed(state, `ConstraintException: namespace ${name} is not empty`);
      state.namespaces.delete(name);
      state.namespaceProperties.delete(name);
    },
    createTable: (spec) => tables.createTable(state, spec),
    clearBlockCache: async () => {},
    enableTable: (name) => tables.enableTable(state, name),
    disableTable: (name, guard) => tables.disableTable(state, name, guard),
    deleteTable: (name) => tables.deleteTable(state, name),
    alterTable: (table, change, guard) => tables.alterTable(state, { table, change, guard }),
    isEveryRegionOpen: async (name) => requireTable(state, name).regions.every(({ server }) => server !== undefined),
    giveBack: (table, as) => tables.giveBack(state, { table, ...as }),
    readTableLocks: async (names) => readTableLocks(state, names),
    probeFence: async (name) => tables.probeFence(state, name),
  } satisfies Partial<HBaseCluster>;
}

function createSnapshotVerbs(world: snapshots.SnapshotWorld) {
  return {
    listSnapshots: async () => snapshots.listSnapshots(world),
    findSnapshots: async (part) =>
      snapshots.listSnapshots(world).flatMap(({ name }) => (name.includes(part) ? [name] : [])),
    takeSnapshot: (name, table, options) => snapshots.takeSnapshot(world, { name, table, ...options }),
    removeUnfinishedSnapshot: async (name) => snapshots.removeUnfinishedSnapshot(world, name),
    alterSnapshot: async (name, change) => snapshots.alterSnapshot(world, name, change),
    deleteSnapshot: (name) => snapshots.deleteSnapshot(world, name),
    cloneSnapshot: (name, table) => snapshots.cloneSnapshot(world, name, table),
    restoreSnapshot: (name) => snapshots.restoreSnapshot(world, name),
    readSnapshotFiles: async (name, rootUri) => snapshots.measureSnapshot(world, name, rootUri),
  } satisfies Partial<HBaseCluster>;
}

function createBackupVerbs(world: snapshots.SnapshotWorld) {
  return {
    listSnapshotFiles: async (place) => listSnapshotFiles(world, place),
    describeSnapshot: async (place) => describeSnapshot(world, place),
    listRoot: async (rootUri) => listRoot(world, rootUri),
    digestFiles: async (files) => digestFiles(world, files),
    runCopier: (route, files) => runCopier(world, route, files),
    listOtherCopiers: async () => [],
    findUnreadable: async (files) => findUnreadable(world, files),
    copyStoreFile: async (copy) => copyStoreFile(world, copy),
    placeManifest: async (manifest) => placeManifest(world, manifest),
    openSnapshotReading: (reading) => openSnapshotReading(world, reading),
    readSnapshotRows: async (scratchUri, range) => readSnapshotRows(world, scratchUri, range),
    digestSnapshot: async (page) => digestSnapshot(world, page),
    closeSnapshotReading: async (scratchUri) => closeSnapshotReading(world, scratchUri),
    addHolder: (id) => addHolder(world.state, id),
    listHeldWals: async (id) => listHeldWals(world.state, id),
    copyFile: (copy) => copyFile(world, copy),
    copyWal: (copy) => copyWal(world, copy),
    readWalRows: async (page) => readWalRows(world, page),
    listWalReaders: async () => [],
  } satisfies Partial<HBaseCluster>;
}

function createReplicationVerbs(state: ClusterState) {
  return {
    identifyCluster: async (clusterKey) => {
      const clusterId = state.findCluster(clusterKey)?.clusterId;
      return clusterId === undefined ? { why: 'its ZooKeeper cannot be reached' } : { clusterId };
    },
    listPeers: async () => [...state.peers.values()].map(toPeerInfo),
    addPeer: (peer) => addPeer(state, peer),
    enablePeer: (id) => setPeerState(state, id, true),
    disablePeer: (id) => setPeerState(state, id, false),
    removePeer: (id) => removePeer(state, id),
    setPeerTables: (id, wanted) => setPeerTables(state, id, wanted),
    setPeerBandwidth: (id, bytesPerSecond) => setPeerBandwidth(state, id, bytesPerSecond),
    readWalRoot: async () => readWalRoot(state),
    readPeerQueues: async (id) => readPeerQueues(state, id),
    measureQueuedWals: async (id) => measureQueuedWals(state, id),
    countRefusedBatches: async () => 0,
    rollWals: async (servers) => requestRoll(state, servers),
    listOpenWals: async (wals) =>
      wals.map(({ name }) => name).filter((name) => state.wals.some((wal) => wal.name === name && !wal.closed)),
    listLiveWals: async () =>
      state.servers
        .filter(({ live }) => live)
        .map(({ name, current }) => ({ server: name, wals: [...current.values()].map((wal) => wal.name) })),
    findReplayingServers: async (names) => findReplayingServers(state, names),
    flushFullRegions: async () => {},
    flushServer: async () => {},
    ...createLoadedFileVerbs(state),
    findBulkLoads: async (names, sinceMs) => findBulkLoads(state, names, sinceMs),
  } satisfies Partial<HBaseCluster>;
}

/** Classes that HBase 1.x had for coprocessors to extend. */
const GONE = /\.Base(?:Region|Master|RegionServer)Observer$/;

function readLimits(state: ClusterState, names: string[]) {
  return {
    quotas: state.quotas.filter(({ subject }) => isSubject(subject, names)),
    groups: [...state.groups].map(([name, held]) => ({
      name,
      servers: 1,
      tables: held.filter((one) => names.includes(one)),
    })),
    grants: state.grants.filter(({ subject }) => isSubject(subject, names)),
  };
}

/** Nothing stands around these tables. */
function createSurroundingVerbs(state: ClusterState) {
  return {
    readUnloggedMutations: async () => readUnloggedMutations(state),
    readLimits: async (names) => readLimits(state, names),
    findHiddenCells: async () => state.hiddenCells ?? { labeled: false, families: [] },
    readSurroundings: async (names) => ({
      ...readLimits(state, names),
      globalQuotas: [],
      spaceQuotas: state.traits.spaceQuotas?.filter(({ subject }) => isSubject(subject, names)) ?? [],
      globalGrants: state.grants.filter(({ subject }) => subject === 'global'),
      hasQuotas: state.hasQuotas === true,
      hasGrants: state.hasGrants === true,
      hasLabels: false,
      hidesLabeledCells: state.hiddenCells?.labeled === true,
      hasGroups: state.hasGroups === true,
      namespaces: [...state.namespaceProperties].map(([name, properties]) => ({ name, properties })),
      unread: [],
    }),
    findMissingCodecs: async (names) => names.filter((name) => name === 'LZO'),
    findMissingClasses: async (names) =>
      names.filter((name) => !name.startsWith('org.apache.hadoop.hbase.') || GONE.test(name)),
    findRefusedSchemas: async (tables) =>
      tables.map(({ table, attributes }) => ({
        table,
        why:
          Number(attributes['MAX_FILESIZE'] ?? Infinity) < MIN_REGION_BYTES ? 'MAX_FILESIZE is too small' : undefined,
      })),
    probeStorage: async ({ policy }) =>
      policy === 'COLD' && !state.traits.hasArchiveDisks ? { why: 'no ARCHIVE storage', isTried: true } : undefined,
    readPhoenix: async () => ({ tables: 0, indexes: 0, views: 0, systemTables: 1 }),
    readLastReceivedMs: async () => state.lastReceivedMs,
    listServerCoprocessors: async () => ['MultiRowMutationEndpoint'],
    readLocality: async () => state.locality ?? { bytes: 0, localBytes: 0 },
    readPeerLags: async () => [...state.otherPeerLags],
    probePorts: async (endpoints) =>
      endpoints.map((one) =>
        state.down || (state.isCutOff && !one.host.includes(state.name))
          ? { ...one, why: 'Connection refused' }
          : probePort(one),
      ),
    setQuota: async (request) => {
      const quota = JSON.parse(Buffer.from(request, 'hex').toString()) as { subject: string; text: string };
      state.quotas.push({ ...quota, request });
    },
    grant: async (grant) => void state.grants.splice(0, Infinity, ...uniteGrants(state.grants, [grant])),
    revoke: async (place) =>
      void state.grants.splice(0, Infinity, ...subtractGrants(state.grants, [{ ...place, actions: 'RWXCA' }])),
    moveToGroup: async (table, group) => {
      if (!state.groups.has(group)) throw hbaseFailed(state, `ConstraintException: group ${group} does not exist`);
      for (const [name, held] of state.groups)
        state.groups.set(
          name,
          held.filter((one) => one !== table),
        );
      state.groups.get(group)?.push(table);
    },
  } satisfies Partial<HBaseCluster>;
}

function isSubject(subject: string, names: readonly string[]): boolean {
  return names.some((name) => [`table ${name}`, `namespace ${splitTableName(name).namespace}`].includes(subject));
}

function probePort({ host, port }: { host: string; port: number }) {
  if (host.endsWith('.invalid')) return { host, port, why: 'the name does not resolve' };
  return port === 1 ? { host, port, why: 'Connection refused' } : { host, port };
}

function readFacts(state: ClusterState): ClusterFacts {
  const { traits, fileSystem } = state;
  const live = liveServers(state).map(({ name }) => name);
  const walBytes = heldWalBytes(state);
  const regions = [...state.tables.values()].flatMap((table) => table.regions);
  return {
    clusterId: state.clusterId,
    version: traits.version,
    hadoopVersion: state.traits.hadoopVersion ?? '3.3.6',
    javaVersion: '17.0.15',
    jrubyVersion: '9.3.13.0',
    clusterKey: state.clusterKey,
    rootDir: state.rootDir,
    defaultFs: fileSystem.uri,
    homeDir: state.homeDir ?? HOME,
    activeMaster: `master-${state.name},16000,1`,
    backupMasters: [],
    liveServers: live,
    deadServers: state.servers.filter((server) => server.crashing).map(({ name }) => name),
    regionsInTransition: 0,
    regions: regions.length,
    capacityBytes: traits.capacityBytes,
    freeBytes: traits.capacityBytes - fileSystem.usedBytes - walBytes,
    walBytes,
    settings: {
      'hbase.replication': 'true',
      'hbase.regionserver.wal.enablecompression': 'false',
      'hbase.snapshot.enabled': 'true',
      'mapreduce.framework.name': 'yarn',
      ...traits.settings,
    },
    abilities: [],
  };
}
