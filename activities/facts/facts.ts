import type { ClusterName, TableName } from '../../workflows/contract/names.ts';
import type { MigrationRequest } from '../../workflows/contract/migration/plan.ts';
import type { PreflightFinding } from '../../workflows/contract/migration/preflight-codes.ts';
import type {
  ClusterFacts,
  PeeredFacts,
  FamilyDescription,
  PeerLag,
  ProbedPort,
  ServerClock,
  Surroundings,
  TableDescription,
  TableFamilies,
  UnloggedCount,
  WalRoot,
} from '../hbase/cluster.ts';
import type { Finding } from '../../workflows/contract/findings.ts';
import type { TableMove } from '../../workflows/contract/table-move.ts';
import type { Whereabouts } from '../../workflows/contract/whereabouts.ts';
import type { Senders } from './read-senders.ts';
import type { SeenRoot } from './seen-root.ts';
import type { SchemaDoubts } from './table-classes.ts';
import type { StaleCopy } from './stale-copy.ts';

/**
 * The input of the preflight. Everything is read beforehand, so each check is a pure function. The fields inherited
 * from `SchemaDoubts` say which classes the target lacks, and which schemas it would refuse.
 */
export interface PreflightFacts extends SchemaDoubts {
  request: MigrationRequest;
  source: SideFacts;
  target: SideFacts;
  tables: TableFacts[];
  /** Tables that a pattern of the request matches, but that are skipped because their clients have left the source. */
  skipped?: TableMove[];
  /** The write rate of each table that received writes while these facts were read. */
  writesPerSecond?: Record<TableName, number>;
  /** The write rates of the target's tables with the same names. */
  targetWritesPerSecond?: Record<TableName, number>;
  /** Codecs of the tables that the target lacks, as far as its gateway can tell. */
  missingCodecs: string[];
  /** The paths that could not be written or read, each with the reason. */
  failedProbes: FailedProbe[];
  surroundings: { source: Surroundings; target: Surroundings };
  /** The source's Phoenix tables that the wave omits. Empty if the wave has no Phoenix table at all. */
  phoenixLeftOut: TableName[];
  /** Ports of the target that a gateway of the source cannot reach. */
  closedPorts: ProbedPort[];
  /** The target's root directory as a source gateway sees it. Absent if that gateway does not write there directly. */
  copyRoot?: SeenRoot;
  /** Clusters to which other peers would begin to ship tables of the wave because of this run. */
  peerClusters: PeerCluster[];
  /**
   * The other clusters in the clusters file that replicate into the wave's tables. A way back (the reverse replication
   * after a cutover) reuses the list from that cutover.
   */
  senders?: Senders;
  /** The timestamp of the last write that the source received by replication from any cluster. */
  lastReceivedMs?: number | undefined;
  /** Read only if the request asks for a redirect. */
  redirect?: RedirectFacts | undefined;
  /** `hbaseRoot` is set if the staging folder lies inside a cluster's root directory. */
  staging?: { uri: string; freeBytes: number | null; hbaseRoot?: string };
}

export interface RedirectFacts {
  /** Of the clusters that would redirect clients, those whose `hbase:meta` descriptor sets region replicas. */
  withMetaReplicas: ClusterName[];
  /** The coprocessors that the source's region servers load for all tables, as class names without packages. */
  serverCoprocessors: string[];
}

export interface SideFacts {
  name: string;
  facts: PeeredFacts;
  root: SeenRoot;
  wals: WalRoot;
  clocks: ServerClock[];
  namespaces: string[];
  tableNames: TableName[];
  unlogged: UnloggedCount[];
  /** Live servers that do not answer. `clocks` and `unlogged` leave them out. */
  silentServers?: string[];
  peerLags: PeerLag[];
  /** Tables that another run has claimed. */
  claims: { table: TableName; workflowId: string; runId: string }[];
}

export interface TableFacts {
  table: TableName;
  /** The source table, without the families that are not migrated. */
  source: SizedTable;
  /** The families that are not migrated. */
  leftOut: FamilyDescription[];
  /** A lasting hole, overlap or closed region of the source table. Read only before a copy. */
  flaw?: string | undefined;
  /** Absent if the table does not exist on the target. */
  target?: TableDescription & { hasRows: boolean };
  /** The split points, in hex, that an empty table of the target has and the source lacks. Absent if there is none. */
  lostSplitKeys?: string[];
  /**
   * Where the table's clients are, as seen from each cluster. `target` is undefined if the table does not exist there.
   */
  whereabouts?: { source: Whereabouts | undefined; target: Whereabouts | undefined };
  /** Read only for a migration, and only if the target table is labelled as a stale copy. */
  staleCopy?: StaleCopy | undefined;
}

export interface SizedTable extends TableDescription {
  sizeBytes: number;
}

export interface PeerCluster {
  /** Address of the cluster, as the peer has it. */
  clusterKey: string;
  /** The cluster's name in the clusters file. Absent if no cluster in that file matches the key. */
  name?: ClusterName;
  /** Set to explain a missing `name`: says which clusters of the clusters file could not be queried for their keys. */
  why?: string;
  /** Tables of the wave that exist on this cluster. */
  tables: TableFamilies[];
}

export interface FailedProbe {
  cluster: string;
  folder: string;
  what: string;
  /** Set if the write succeeded, but changing the file's owner to this user failed. */
  owner?: string | undefined;
  /** The probe only tried to read. */
  isRead?: boolean | undefined;
  /**
   * The probe was skipped, since this gateway's old Hadoop client would make the DataNodes refuse all clients (HB113).
   */
  isHarmful?: boolean;
  message: string;
}

export type Check = (facts: PreflightFacts) => PreflightFinding[];

/** Returns a list with the finding if the condition is true, and otherwise an empty list. */
export function findingIf<const F extends Finding>(condition: boolean, finding: () => F): F[] {
  return condition ? [finding()] : [];
}

/** Whether HBase's own incremental backups are enabled. They exist since 2.6, and are off by default (HB86). */
export function isHBaseBackupOn({ settings }: Pick<ClusterFacts, 'settings'>): boolean {
  return settings['hbase.backup.enable'] === 'true';
}
