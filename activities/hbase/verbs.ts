import * as z from 'zod';
import { Failure } from '../../workflows/contract/failure.ts';
import type { Agent } from './agent-client.ts';
import {
  describedSnapshot,
  fileCopy,
  fileDigest,
  heldQueue,
  rootManifest,
  rootPage,
  snapshotPage,
  unreadableFile,
  walCopy,
  walRows,
} from './backup-verbs.ts';
import { clock, diskSpace, facts, identity } from './fact-verbs.ts';
import { fenceProbe, heldTable, tableLocks } from './fence-verbs.ts';
import { fileEntry, fileGroups, folderRights, folderUsage, measure, subfolder } from './file-store.ts';
import { count, space, text, texts } from './reply.ts';
import { bulkLoads, keyIdentity, liveWals, peer, queuedWal, queues, walRoot, loadedFile } from './replication-verbs.ts';
import { cell, deleteMarker, rangeDigest, rowPage, storedCell, touchedRows } from './row-verbs.ts';
import { snapshot } from './snapshot-verbs.ts';
import { lastIds, rowsByIds } from './sequence-verbs.ts';
import { storeFileFacts, storesPage } from './store-file-verbs.ts';
import {
  hiddenCells,
  limits,
  localBytes,
  peerLag,
  phoenix,
  probedPort,
  refusedSchema,
  storageRefusal,
  surroundings,
  unloggedCount,
} from './surroundings.ts';
import { mobPage, region, regionFiles, regionFolder, requestCount, table, tableSchema } from './table-verbs.ts';
import { localWrites } from './target-write-verbs.ts';

/** The kind of a verb (as in `agent/verbs.rb`), the shape of its reply, and its time limit. */
interface VerbSpec<Reply extends z.ZodType = z.ZodType> {
  kind: 'read' | 'bulk' | 'change' | 'bulk_change';
  reply: Reply;
  limitMs: number;
}

/** The time limit of short requests. If one takes longer, there is an outage that the step should notice. */
const LIMIT_MS = 150_000;
/** The time limit of long reads, such as a digest of 20,000 wide rows, or an hour's WALs. */
const BULK_LIMIT_MS = 600_000;
/** HBase's own blocking calls give up after 600 s. */
const BLOCKING_LIMIT_MS = 660_000;
/**
 * The time limit of moving a file or a folder. It is long, since an object store moves files by copying them. The copy
 * must not still be running after its caller has stopped waiting (H27).
 */
export const MOVE_LIMIT_MS = 6 * 3_600_000;
/**
 * The time limit of each probe. HDFS clients retry for too long if a firewall drops the packets to a NameNode (HB80).
 */
export const PROBE_LIMIT_MS = 45_000;

const read = <R extends z.ZodType>(reply: R) => ({ kind: 'read', reply, limitMs: LIMIT_MS }) as const;
const bulk = <R extends z.ZodType>(reply: R) => ({ kind: 'bulk', reply, limitMs: BULK_LIMIT_MS }) as const;
/** A change that returns a value. */
const write = <R extends z.ZodType>(reply: R) => ({ kind: 'change', reply, limitMs: LIMIT_MS }) as const;
/** A call of HBase's Admin that returns nothing. */
const change = { kind: 'change', reply: z.undefined(), limitMs: BLOCKING_LIMIT_MS } as const;
const flag = z.boolean();

/** Every verb of the agent but `ping`. */
export const VERBS = {
  readFacts: read(facts),
  readIdentity: read(identity),
  readSpace: read(diskSpace),
  listTransitions: read(texts),
  listApplications: read(texts),
  readReportedClocks: read(z.array(clock)),
  readUnloggedMutations: read(z.array(unloggedCount)),
  readSurroundings: read(surroundings),
  findHiddenCells: read(hiddenCells),
  readLimits: read(limits),
  findMissingClasses: read(texts),
  findMissingCodecs: read(texts),
  findRefusedSchemas: read(z.array(refusedSchema)),
  readLastReceivedMs: read(count.optional()),
  listServerCoprocessors: read(texts),
  readLocality: read(localBytes),
  readPeerLags: read(z.array(peerLag)),
  readPhoenix: read(phoenix),
  probePorts: read(z.array(probedPort)),
  probeStorage: { ...change, reply: storageRefusal.optional(), limitMs: LIMIT_MS },
  setQuota: change,
  moveToGroup: change,
  grant: change,
  revoke: change,

  listTables: read(texts),
  readTable: read(table.optional()),
  isTableEnabled: read(flag),
  readSchemas: read(z.array(tableSchema)),
  readTableSize: read(count),
  readRequestCounts: bulk(z.array(requestCount)),
  listRegions: read(z.array(region)),
  listServersOf: read(z.array(text)),
  listRegionFolders: bulk(z.array(regionFolder)),
  listStoreFiles: bulk(z.array(regionFiles).optional()),
  readLastIds: read(z.array(lastIds)),
  listRowsByIds: { ...bulk(z.array(rowsByIds)), kind: 'bulk_change' },
  findBorrowedMobCell: bulk(mobPage),
  removeMobLinks: { ...change, reply: flag },
  compactFamily: { ...change, reply: flag },
  isEveryRegionOpen: read(flag),
  listNamespaces: read(texts),
  createNamespace: change,
  deleteNamespace: change,
  createTable: change,
  enableTable: change,
  clearBlockCache: change,
  disableTable: change,
  deleteTable: change,
  alterTable: change,
  probeFence: read(fenceProbe),
  placeHoldJar: change,
  probeHold: read(z.record(text, count)),
  probeRedirect: read(text.optional()),
  readHeldTables: read(z.array(heldTable)),
  reopenRegion: { ...change, reply: flag },
  readTableLocks: read(z.array(tableLocks)),
  giveBack: change,

  listSnapshots: read(z.array(snapshot)),
  findSnapshots: read(texts),
  takeSnapshot: change,
  deleteSnapshot: change,
  cloneSnapshot: change,
  restoreSnapshot: change,
  removeUnfinishedSnapshot: change,
  alterSnapshot: change,
  placeManifest: change,
  copyStoreFile: { ...bulk(count), kind: 'bulk_change' },
  listSnapshotFiles: bulk(snapshotPage.optional()),
  describeSnapshot: bulk(describedSnapshot.optional()),
  openSnapshotReading: { ...change, kind: 'bulk_change' },
  digestSnapshot: bulk(rangeDigest),
  readSnapshotRows: bulk(rowPage),
  closeSnapshotReading: write(flag),
  listSnapshotStores: bulk(storesPage.optional()),
  readStoreFiles: bulk(z.array(storeFileFacts)),
  decodeStoreRange: { ...change, kind: 'bulk_change' },
  listRoot: bulk(rootPage),
  listManifests: bulk(z.array(rootManifest)),
  digestFiles: bulk(z.array(fileDigest)),
  runCopier: { ...bulk(text), kind: 'bulk_change' },
  findUnreadable: bulk(z.array(unreadableFile)),

  identifyCluster: read(keyIdentity),
  listPeers: read(z.array(peer)),
  addHolder: change,
  listHeldWals: read(z.array(heldQueue)),
  copyFile: { ...bulk(fileCopy), kind: 'bulk_change' },
  copyWal: { ...bulk(walCopy), kind: 'bulk_change' },
  readWalRows: bulk(walRows),
  addPeer: change,
  enablePeer: change,
  disablePeer: change,
  removePeer: change,
  setPeerTables: change,
  setPeerBandwidth: change,
  readPeerQueues: read(queues),
  measureQueuedWals: read(z.array(queuedWal)),
  countRefusedBatches: read(count),
  readWalRoot: read(walRoot),
  rollWals: change,
  listOpenWals: read(texts),
  listLiveWals: read(z.array(liveWals)),
  findReplayingServers: bulk(z.array(liveWals)),
  flushFullRegions: { ...change, kind: 'bulk_change' },
  flushServer: { ...change, kind: 'bulk_change' },
  findBulkLoads: bulk(z.array(bulkLoads)),
  listTableFiles: bulk(z.array(loadedFile).optional()),
  findLocalWrites: bulk(z.array(localWrites)),
  exportWrites: { ...change, kind: 'bulk_change' },
  listLoadedFiles: bulk(z.array(loadedFile)),
  loadFiles: { ...change, kind: 'bulk_change' },

  // This gets the long time limit: if all rows were deleted, the search for a live one scans the whole table.
  hasRows: { ...read(flag), limitMs: BULK_LIMIT_MS },
  putRow: change,
  readRow: read(z.array(cell).optional()),
  readSmallRows: read(z.array(z.array(cell))),
  listMissingValues: read(texts),
  readVersions: bulk(z.array(z.array(storedCell))),
  readRows: bulk(rowPage),
  readMarkers: bulk(z.array(deleteMarker)),
  writeVersions: change,
  putSentinels: write(texts),
  readWrittenClocks: write(z.array(clock)),
  digestRange: bulk(rangeDigest),
  digestRows: bulk(text),
  digestColumns: bulk(texts),
  mayHaveMaxTimestamp: bulk(z.boolean()),
  listTouchedRows: bulk(touchedRows),

  createFile: write(flag),
  readFile: read(text.optional()),
  hashFile: read(text.optional()),
  listFiles: read(z.array(fileEntry)),
  listSubfolders: read(z.array(subfolder)),
  listFileGroups: bulk(fileGroups),
  measureFiles: read(measure),
  readFreeBytes: read(space),
  readEncryptionZone: read(text.optional()),
  moveFile: { ...write(flag), limitMs: MOVE_LIMIT_MS },
  removeInBulk: write(flag),
  removeFile: write(flag),
  readFolderRights: read(folderRights.optional()),
  readFolderUsage: { ...bulk(folderUsage), limitMs: LIMIT_MS },
  listOpenFiles: bulk(texts),
  createFolderSnapshot: change,
  deleteFolderSnapshot: change,
  probeWrite: { ...change, limitMs: PROBE_LIMIT_MS },
} as const satisfies Record<string, VerbSpec>;

export type Verb = keyof typeof VERBS;

/** Calls a verb of the agent, and validates the reply against the verb's schema. */
export type Call = <V extends Verb>(
  verb: V,
  args?: object,
  options?: { limitMs?: number },
) => Promise<z.output<(typeof VERBS)[V]['reply']>>;

/**
 * @throws Failure `internal` for a reply of another shape. That is a bug, since the agent and the caller have the same
 * version.
 */
export function createCall(agent: Agent): Call {
  return async (verb, args = {}, options = {}) => {
    const { kind, reply, limitMs }: VerbSpec = VERBS[verb];
    const isChange = kind.endsWith('change');
    const value = await agent.call(verb, args, { limitMs, ...options, isChange, table: toTable(args) });
    const parsed = reply.safeParse(value);
    if (parsed.success) return parsed.data as z.output<(typeof VERBS)[typeof verb]['reply']>;
    const why = z.prettifyError(parsed.error);
    throw new Failure('internal', `${verb}: the agent answered in an unexpected shape: ${why}`);
  };
}

/** The table that a failure names. */
function toTable(args: object): string | undefined {
  return 'table' in args && typeof args.table === 'string' ? args.table : undefined;
}
