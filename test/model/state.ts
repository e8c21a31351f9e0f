import type { FileEvent } from '../../activities/hbase/backup-verbs.ts';
import type { PeerInfo, PeerLag, Quota, TableChange, WalRoot } from '../../activities/hbase/cluster.ts';
import type { Grant } from '../../activities/hbase/surroundings.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import type { ModelClock } from './clock.ts';
import type { ModelFileSystem } from './files.ts';
import type { Random } from './random.ts';
import type { Cell, FamilyRules, RowStore } from './rows.ts';
import type { LoggedIds } from '../../activities/hbase/sequence-verbs.ts';

/** Everything one modelled cluster consists of. Only the files of this folder touch it. */
export interface ClusterState {
  /** Keeps each fence guard that starts now from ever getting warm. */
  guardTrouble?: string | undefined;
  readonly name: string;
  readonly clock: ModelClock;
  readonly random: Random;
  readonly traits: ClusterTraits;
  readonly clusterId: string;
  readonly clusterKey: string;
  /** Further keys that reach it. */
  otherKeys?: string[];
  rootDir: string;
  /** No server listens. `killed`: their WALs are still open. */
  down?: 'stopped' | 'killed' | undefined;
  readonly fileSystem: ModelFileSystem;
  readonly servers: ServerState[];
  readonly tables: Map<string, TableState>;
  readonly namespaces: Set<string>;
  readonly namespaceProperties: Map<string, Record<string, string>>;
  readonly quotas: Quota[];
  /** `hbase.quota.enabled`. */
  hasQuotas?: boolean;
  /** Subjects with permissions, e.g. `table shop:orders`. */
  readonly grants: Grant[];
  /** HBase asks for permissions. */
  hasGrants?: boolean;
  /** What the user of the gateway does not see. */
  hiddenCells?: { labeled: boolean; families: string[] };
  /** The model has no blocks, so a test says how many of them are local. */
  locality?: { bytes: number; localBytes: number };
  /** Tables of each group of region servers. */
  readonly groups: Map<string, string[]>;
  readonly peers: Map<string, PeerState>;
  readonly queues: QueueState[];
  /** Every log ever written, oldest first. */
  /** Of the gateway's user. */
  homeDir?: string;
  /** Region server groups are on. */
  hasGroups?: boolean;
  readonly wals: Wal[];
  /** Of servers that are gone, which no recovery has taken away. */
  readonly leftWals: WalRoot['left'];
  /** HFiles waiting for bulk-load replication, by peer. */
  readonly hfileRefs: Map<string, number>;
  /** Nothing of it reaches another cluster. */
  isCutOff?: boolean;
  /** The folders of the holds whose coprocessor `hbase:meta` has. */
  metaHolds?: string[] | undefined;
  failsToLoadHolds?: boolean;
  /** `hbase:meta` has opened while the jar could not be loaded. */
  metaLacksHolds?: boolean;
  /** The last look-ups that a redirect has answered. By default, one client looks up all the time. */
  redirectedClients?: Record<string, number>;
  /** Is called when an alter begins to reopen the regions of a table. */
  onReopen?: (table: string, change: TableChange) => void;
  /** As after `compaction_switch false`. */
  areCompactionsOff?: boolean;
  /** The cluster a peer's key names. */
  findCluster(clusterKey: string): ClusterState | undefined;
  /** Something has changed that a waiting shipper of any cluster may go on with. */
  wakeShippers(): void;
  /** By server name: those of tables that are not modelled. */
  readonly unloggedMutations: Map<string, number>;
  /** Of other people's peers; a test sets them. */
  readonly otherPeerLags: PeerLag[];
  /** When replication last brought it a write. */
  lastReceivedMs?: number;
  nextId: number;
}

export interface ClusterTraits {
  hasArchiveDisks?: boolean;
  spaceQuotas?: { subject: string; limitBytes: number; policy: string; usedBytes?: number }[];
  /** @default 3.3.6 */
  hadoopVersion?: string;
  /** The chance that a batch is shipped again although it has arrived. @default 0.02 */
  repeatChance?: number;
  /** Further settings of the site. */
  settings?: Record<string, string>;
  version: string;
  servers: number;
  /** WAL groups of one server; above 1 is multiwal. */
  walGroups: number;
  /** How far this cluster's clocks are ahead of the true time. */
  clockSkewMs: number;
  /** A dead server's queue stays where it was for this long (H2). */
  queueClaimMs: number;
  /** How long a crash procedure runs: its regions are offline. */
  crashMs: number;
  /** After this a server starts again on the same host, with another name. */
  restartMs: number;
  /** Upper bound of the time between a roll's call and the roll (measured: up to 2 s). */
  rollDelayMs: number;
  /** Upper bound of the time until a source reads what was appended. */
  shipDelayMs: number;
  /** Peers are born enabled and refreshed asynchronously (so in HBase 1.x). */
  lineOne: boolean;
  capacityBytes: number;
  /** What a cell takes of a store file: large ones make a large table of few rows. */
  cellBytes: number;
  /** Larger cells are refused by the sink of replication, again and again. */
  largestCellBytes: number;
  /** How long a restore takes at least: its procedure may hang. */
  restoreMs: number;
  /** The servers' metrics pages answer. */
  metricsOpen: boolean;
  /** No task of any job begins. */
  yarnIsFull: boolean;
}

export interface ServerState {
  name: string;
  live: boolean;
  crashing: boolean;
  rollPending: boolean;
  /** The time of its last report, while it sends none and its metrics page times out. Its regions still answer. */
  silentSinceMs?: number | undefined;
  /** How far its clock is ahead in its reports. */
  reportSkewMs?: number;
  /** The log being written, by group. */
  current: Map<string, Wal>;
}

export interface Wal {
  name: string;
  server: string;
  group: string;
  startedMs: number;
  closed: boolean;
  /** The server's clock; it is moved to oldWALs a while after. */
  closedMs?: number;
  /** Someone has deleted its file, and a queue that reaches it waits for ever (HB279). */
  isDeleted?: true;
  entries: WalEntry[];
}

export interface WalEntry {
  table: string;
  /** Its encoded name. */
  region: string;
  id: number;
  /** The marker of a flush, an opening or a close. The model logs only those of a split, and of a flush that a test asks for. */
  mark?: LoggedIds['marks'][number][1];
  cells: Omit<Cell, 'sequence'>[];
  /** As the region knew it when it wrote: an edit without scope is never shipped, whatever comes later. */
  scopes: Record<string, number>;
  consumedBy: string[];
  /** HFiles of a bulk load; its rows are not in the log. */
  bulkLoadFiles: number;
  /** Its file, in the archive folder of the root. */
  loaded?: { region: string; family: string; name: string; path: string };
  /** A region that has opened without a file. */
  emptyRegion?: string;
  fileEvent?: Omit<FileEvent, 'atMs'>;
  /** When its region logged its first entry on this server, which stands for the marker of its opening. */
  openedMs: number;
  atMs: number;
}

export interface TableState {
  name: string;
  enabled: boolean;
  /** When it was enabled or disabled last. */
  stateMs: number;
  families: Map<string, FamilyState>;
  readOnly: boolean;
  attributes: Record<string, string>;
  holds?: string[] | undefined;
  durability: string;
  regions: RegionState[];
  rows: RowStore;
  /** Ends when the operation holding the table's lock ends. */
  lock: Promise<void>;
  /** Who holds the lock, and then who waits for it, in the order of their turns. */
  queued: TableWork[];
}

export interface TableWork {
  what: string;
  /** Not only a lock. */
  isChange?: boolean;
  /** What it will leave behind. */
  readOnly?: boolean | undefined;
  enabled?: boolean;
  families?: string;
  /** It never ends by itself. */
  bypass?: () => void;
}

export interface FamilyState extends FamilyRules {
  name: string;
  scope: number;
  attributes?: Record<string, string>;
}

export interface RegionState {
  /** The server of its last entry in a WAL, and the time of its first entry there. */
  logged?: { server: string; sinceMs: number };
  encodedName: string;
  startKey: string;
  endKey: string;
  server: string | undefined;
  /** What the open region enforces: it lags behind the table's descriptor until it has reopened. */
  readOnly: boolean;
  scopes: Record<string, number>;
  /** Its MOB cells name files of the snapshot that it was made from (HB148). */
  borrowsMob?: boolean;
  /** It has opened while the jar of a hold could not be loaded. */
  lacksHolds?: boolean;
  /** Waits to be opened again with a changed descriptor. */
  isReopening?: boolean;
  /** Mutations of clients since it was opened. */
  writes?: number;
  /** The model counts no reads by itself, so a test sets them. */
  reads?: number;
  /** The last sequence ID that it has taken. It begins with 1. */
  lastId?: number;
  /** The sequence ID and the row of each write. */
  written?: [id: number, row: string][];
  /** A compaction of all its files has run after this ID, as a test has set it. */
  compactedId?: number;
  /** Mutations without WAL that are in memory only. */
  unlogged?: number;
  /** The region that its folder describes, where that is another one (HB125). */
  describedRegion?: string;
  /** The store files that it reads, as a test or a bulk load has added them. The model's own flushes add none. */
  storeFiles?: string[];
  /** Those of them that someone has deleted. */
  missingFiles?: string[];
  /** When `truncate_region` has made its folder again. */
  madeMs?: number;
  /** The references that a clone has made, as a test has set them. They read files that only its snapshot keeps (HB128). */
  clonedReferences?: string[];
  /** A daughter that still reads its parent's files. */
  hasReferences: boolean;
  /** The file that a clone or a restore has linked in; it is the region's own until something is written. */
  origin?: { path: string; bytes: number; sequence: number } | undefined;
  /** The path of the file that it had first. */
  firstFile?: string;
  /** The file of its last flush. */
  flushed?: { path: string; bytes: number; isReference: boolean };
}

export interface PeerState extends PeerInfo {
  /** Servers that know the peer is enabled; a refresh reaches them one after another. */
  enabledOn: Set<string>;
  sinceMs: number;
}

export interface QueueState {
  /** `<peer>`, or `<peer>-<dead server>` once claimed. */
  id: string;
  peer: string;
  /** Under whose name it stands: who ships it, when that server lives. */
  server: string;
  recovered: boolean;
  groups: Map<string, WalGroup>;
}

export interface WalGroup {
  wals: Wal[];
  position: number;
  shipping: boolean;
  /** Not shipped yet. A source of 1.x keeps it, whatever becomes of its peer. */
  read?: ReadBatch;
}

export interface ReadBatch {
  entries: number;
  edits: Pick<WalEntry, 'table' | 'cells' | 'consumedBy'>[];
}

export function hbaseFailed(state: { name: string }, message: string): Failure {
  return new Failure('hbase.failed', `${state.name}: ${message}`, { cluster: state.name });
}

export function notFound(state: { name: string }, message: string): Failure {
  return new Failure('hbase.not-found', `${state.name}: ${message}`, { cluster: state.name });
}

export function requireTable(state: ClusterState, name: string): TableState {
  const table = state.tables.get(name);
  if (!table) throw notFound(state, `TableNotFoundException: ${name}`);
  return table;
}

export function requirePeer(state: ClusterState, id: string): PeerState {
  const peer = state.peers.get(id);
  if (!peer) throw notFound(state, `ReplicationPeerNotFoundException: ${id}`);
  return peer;
}

export function toPeerInfo(state: PeerState): PeerInfo {
  const { enabledOn: _enabledOn, ...info } = state;
  return info;
}

export function liveServers(state: ClusterState): ServerState[] {
  return state.servers.filter((server) => server.live);
}

export function serverNowMs(state: ClusterState): number {
  return state.clock.nowMs() + state.traits.clockSkewMs;
}

export function mintNumber(state: ClusterState): number {
  state.nextId += 1;
  return state.nextId;
}

/** As HBase names regions: an expiry leaves alone what has another name. */
export function mintRegionName(state: ClusterState): string {
  return mintNumber(state).toString(16).padStart(32, '0');
}

/** A pause of the model's own making, between its bounds by chance. */
export function pause(state: ClusterState, [fromMs, toMs]: readonly [number, number]): Promise<void> {
  return state.clock.sleep(state.random.between(fromMs, toMs));
}
