import * as z from 'zod';
import type { FamilyName, PeerId, TableName } from '../../workflows/contract/names.ts';
import { count, text, texts } from './reply.ts';

export interface ReplicationVerbs {
  listPeers(): Promise<PeerInfo[]>;
  /**
   * Reads the cluster ID from the ZooKeeper of a cluster key, within ten seconds. The result may be cached for minutes.
   */
  identifyCluster(clusterKey: string): Promise<KeyIdentity>;
  /**
   * Adds a disabled peer. On 1.x a peer starts enabled, and a second call disables it (HB1). It ships nothing in
   * between, since a run sets the families' replication scopes later.
   */
  addPeer(peer: PeerSpec): Promise<void>;
  enablePeer(id: PeerId): Promise<void>;
  disablePeer(id: PeerId): Promise<void>;
  removePeer(id: PeerId): Promise<void>;
  setPeerTables(id: PeerId, tables: TableFamilies[]): Promise<void>;
  /**
   * Limits the rate at which each region server ships to the peer. With 0, the cluster's own limit applies, if any
   * (HB90).
   */
  setPeerBandwidth(id: PeerId, bytesPerSecond: number): Promise<void>;
  /**
   * Reads the current queues of a peer from the queue store. Any read error throws, and never yields an empty result.
   */
  readPeerQueues(id: PeerId): Promise<PeerQueues>;
  /**
   * Lists the WALs in a peer's queues with their true lengths, for display only. Each open WAL costs a call to a
   * DataNode.
   */
  measureQueuedWals(id: PeerId): Promise<QueuedWal[]>;
  /**
   * How many replicated batches the live servers have refused since they started, as far as their metrics say (HB172).
   */
  countRefusedBatches(): Promise<number>;
  /** Returns the folder in which the gateway expects the WALs, and a summary of its contents. */
  readWalRoot(): Promise<WalRoot>;
  /** Starts a roll of the WALs of these live servers, or of all. The call returns BEFORE the roll has happened (H2). */
  rollWals(servers?: string[]): Promise<void>;
  /** The names of those of these WALs that are still open in the folder of their server. */
  listOpenWals(wals: { server: string; name: string }[]): Promise<string[]>;
  /** For each live server, the WALs that its crash would replay. */
  listLiveWals(): Promise<LiveWals[]>;
  /**
   * Lists the servers whose WALs have edits or compactions of tables with these names, each with all its WALs. That
   * includes a crashed server until its WALs are split, and one whose WALs could not be read within `readForMs`.
   */
  findReplayingServers(tables: TableName[], readForMs: number): Promise<LiveWals[]>;
  /** Flushes the regions of these tables that have at least 2 MB in their memstores, and stops after `limitMs`. */
  flushFullRegions(tables: TableName[], limitMs: number): Promise<void>;
  /** Flushes every region of a server, so that its next WAL roll releases its older WALs. */
  flushServer(server: string): Promise<void>;
  /** Tables with bulk-load markers in WALs written since `sinceMs` (H12); empty when there is none. */
  findBulkLoads(tables: TableName[], sinceMs: number): Promise<BulkLoads[]>;
  /** Lists the files that the bulk-load markers of a table name. */
  listLoadedFiles(table: TableName, sinceMs: number): Promise<LoadedFile[]>;
  /**
   * Lists the files in the folders of a table's regions, also if it is disabled. `atMs` is when a file was written. It
   * leaves out links, references, and what a MOB compaction has loaded (HB150). Returns undefined if the gateway does not
   * see the table's folder.
   */
  listTableFiles(table: TableName): Promise<LoadedFile[] | undefined>;
  /** Bulk-loads the files in `<folder>/<family>/`, and may move them away. */
  loadFiles(table: TableName, folder: string): Promise<void>;
}

/** `uri` is where the file is now. It is absent when the file was compacted and deleted since. */
export const loadedFile = z.object({ region: text, family: text, name: text, atMs: count, uri: text.optional() });
export type LoadedFile = z.output<typeof loadedFile>;

export interface TableFamilies {
  table: TableName;
  families: FamilyName[];
}

export interface PeerSpec {
  id: PeerId;
  clusterKey: string;
  tables: TableFamilies[];
  /** The peer's `CONFIG`. */
  settings?: Record<string, string>;
}

const tableFamilies = z.object({ table: text, families: texts });
export const peer = z.object({
  id: text,
  /** Empty for a holder, a peer that only makes HBase keep WALs. */
  clusterKey: text,
  enabled: z.boolean(),
  replicateAll: z.boolean(),
  tables: z.array(tableFamilies),
  namespaces: texts,
  /** Tables that a peer for all tables does not ship. If families are listed, only these are excluded. */
  excludeTables: z.array(tableFamilies),
  excludeNamespaces: texts,
  /**
   * The endpoint's class, unless it is the default. The endpoint of a holder (a peer that only keeps WALs) ships
   * nothing, although 1.x reports `replicateAll` for it.
   */
  endpoint: text.optional(),
  /** The peer's own bandwidth limit for each region server, if it has one. */
  bytesPerSecond: count.optional(),
  isSerial: z.boolean().optional(),
  /** The keys of the peer's `CONFIG` and `DATA`, if any. The values may be secrets, and never leave the gateway. */
  configKeys: texts.optional(),
  dataKeys: texts.optional(),
});
/** `receiver` identifies the cluster that the peer ships to. Only `identifyReceivers` sets it. */
export type PeerInfo = z.output<typeof peer> & { receiver?: KeyIdentity };

/**
 * The ID of the cluster behind a cluster key, or in `why` the reason that it is unknown. If both fields are absent,
 * ZooKeeper has answered that no cluster is there.
 */
export const keyIdentity = z.object({ clusterId: text.optional(), why: text.optional() });
export type KeyIdentity = z.output<typeof keyIdentity>;

/** `startedMs` and the multiwal `group` are parsed from the WAL's name. */
export const wal = z.object({ name: text, group: text, startedMs: count });

/** `isNext` marks the oldest WAL of a group, which the peer is shipping. */
export const queuedWal = z.object({
  name: text,
  bytes: count,
  shippedBytes: count,
  isNext: z.boolean(),
  /** Only for the next WAL: no server writes to it any more. */
  isClosed: z.boolean().optional(),
  /** Only for the next WAL: its file is in none of its places. */
  isMissing: z.boolean().optional(),
});
export type QueuedWal = z.output<typeof queuedWal>;

/** WALs of user tables in the folder of a dead server, whose recovery is still running or has stopped halfway. */
const leftWals = z.object({
  server: text,
  path: text,
  wals: count,
  /** The server was dead by this time, and nothing in its folder has changed since. */
  goneByMs: count,
});

export const walRoot = z.object({
  /** `hbase.wal.dir`, or the root directory. */
  root: text,
  /** The live servers that have a folder under `root`. */
  seen: texts,
  /** The write rate of the live servers, estimated from the closed WALs that are still in their folders. */
  bytesPerSecond: count,
  left: z.array(leftWals),
});
export type WalRoot = z.output<typeof walRoot>;

/** The queues of one peer. A separate pure function decides from this whether the peer is drained. */
export const queues = z.object({
  liveServers: texts,
  /** Servers whose crash procedure is running. Always empty before HBase 2.0, which does not report them. */
  crashingServers: texts,
  leftWals: z.array(leftWals),
  /** When the peer was made, by ZooKeeper's clock; absent where peers are kept elsewhere. */
  peerSinceMs: count.optional(),
  queues: z.array(
    z.object({
      /** Queue id as stored: `<peer>` or `<peer>-<dead server>…`. */
      queue: text,
      /** The server under whose znode the queue is stored. */
      server: text,
      recovered: z.boolean(),
      wals: z.array(wal),
    }),
  ),
  /** HFile references waiting for bulk-load replication of this peer. */
  hfileRefs: count,
  /** Newest WAL each live server is writing, by group; from the server's WAL folder. */
  newestWals: z.array(wal.extend({ server: text })),
  bytes: count,
});
export type PeerQueues = z.output<typeof queues>;

/** Bulk-load markers of one table in the WALs. */
export const bulkLoads = z.object({
  table: text,
  files: count,
  /** The time of the newest marker, by the source's clock. It distinguishes one load from the next. */
  lastAtMs: count,
});
export type BulkLoads = z.output<typeof bulkLoads>;

export const liveWals = z.object({ server: text, wals: texts });
export type LiveWals = z.output<typeof liveWals>;
