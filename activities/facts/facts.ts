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

/** What the preflight judges: everything was read before, so each check is a pure function of it. The doubts are the target's. */
export interface PreflightFacts extends SchemaDoubts {
  request: MigrationRequest;
  source: SideFacts;
  target: SideFacts;
  tables: TableFacts[];
  /** Tables that a pattern of the request matches, and whose clients have left the source. */
  skipped?: TableMove[];
  /** Of the tables that were written to while these facts were read. */
  writesPerSecond?: Record<TableName, number>;
  /** The same of the tables that the target has under these names. */
  targetWritesPerSecond?: Record<TableName, number>;
  /** Codecs of the tables that the target lacks, as far as its gateway can tell. */
  missingCodecs: string[];
  /** Why a place could not be written or read, by what was probed. */
  failedProbes: FailedProbe[];
  surroundings: { source: Surroundings; target: Surroundings };
  /** Phoenix tables of the source that are not in the wave, if others are. */
  phoenixLeftOut: TableName[];
  /** Ports of the target that a gateway of the source cannot reach. */
  closedPorts: ProbedPort[];
  /** The target's root directory, as a gateway of the source sees it; absent when it does not write there itself. */
  copyRoot?: SeenRoot;
  /** Clusters to which other peers would begin to ship tables of the wave because of this run. */
  peerClusters: PeerCluster[];
  /** The other clusters of the clusters file that ship into the wave. A way back takes those of its cutover. */
  senders?: Senders;
  /** When the last write was made that the source has received by replication, from whichever cluster. */
  lastReceivedMs?: number | undefined;
  /** Only a request with a redirect reads it. */
  redirect?: RedirectFacts | undefined;
  /** `hbaseRoot`: the root directory of a cluster that it lies in. */
  staging?: { uri: string; freeBytes: number | null; hbaseRoot?: string };
}

export interface RedirectFacts {
  /** The clusters that would redirect, and whose `hbase:meta` has replicas by its descriptor. */
  withMetaReplicas: ClusterName[];
  /** What the region servers of the source load for all tables, without the packages. */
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
  /** Tables that another run holds. */
  claims: { table: TableName; workflowId: string; runId: string }[];
}

export interface TableFacts {
  table: TableName;
  /** The table without the families that stay. */
  source: SizedTable;
  /** Families that stay on the source alone. */
  leftOut: FamilyDescription[];
  /** Absent when it does not exist there. */
  target?: TableDescription & { hasRows: boolean };
  /** The split points, in hex, that an empty table of the target has and the source lacks. Absent if there is none. */
  lostSplitKeys?: string[];
  /** Where it lives. `target` is undefined if the table does not exist there. */
  whereabouts?: { source: Whereabouts | undefined; target: Whereabouts | undefined };
  /** Only a migration reads it, and only of a target with the label of a stale copy. */
  staleCopy?: StaleCopy | undefined;
}

export interface SizedTable extends TableDescription {
  sizeBytes: number;
}

export interface PeerCluster {
  /** Address of the cluster, as the peer has it. */
  clusterKey: string;
  /** Its name in the clusters file; absent when none of them says that it is this one. */
  name?: ClusterName;
  /** Clusters of the file that could not be asked. */
  why?: string;
  /** Tables of the wave that exist on this cluster. */
  tables: TableFamilies[];
}

export interface FailedProbe {
  cluster: string;
  folder: string;
  what: string;
  /** Writing went well, giving the file to this user did not. */
  owner?: string | undefined;
  /** It was only to be read. */
  isRead?: boolean | undefined;
  /** Nothing was tried: it would have made the DataNodes refuse everyone (HB113). */
  isHarmful?: boolean;
  message: string;
}

export type Check = (facts: PreflightFacts) => PreflightFinding[];

/** `finding` when the condition holds. */
export function findingIf<const F extends Finding>(condition: boolean, finding: () => F): F[] {
  return condition ? [finding()] : [];
}

/** HBase's own incremental backups; in 2.6 and later only, and off unless they are configured (HB86). */
export function isHBaseBackupOn({ settings }: Pick<ClusterFacts, 'settings'>): boolean {
  return settings['hbase.backup.enable'] === 'true';
}
