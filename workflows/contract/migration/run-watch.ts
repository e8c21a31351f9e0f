import type { RunRef, Side } from '../run.ts';
import type { HeldWals, Locality } from '../progress.ts';
import type { ClusterName, PeerId, TableName } from '../names.ts';
import type { CopiedLoads } from './draining.ts';
import type { MigrationPlan, PlannedTable } from './plan.ts';
import type { KnownTargetWrites, TargetWrites } from './target-writes.ts';

/**
 * The blocker code of a cutover that would break someone else's peer. The run waits for a twin, which is a peer that
 * takes over after the cutover.
 * WARNING: `resume` takes this code; never rename it.
 */
export const NO_TWIN = 'no-twin';

/**
 * The blocker code of a cutover that waits because the plan no longer matches the clusters.
 * WARNING: `resume` takes this code; never rename it.
 */
export const PLAN_OUTDATED = 'plan-outdated';

/** The blocker code of replication that has made no progress for two minutes. */
export const STALLED = 'stalled';

export interface WatchRunInput extends Partial<CopiedLoads> {
  run: RunRef;
  peerIds: PeerId[];
  tables: PlannedTable[];
  /** Only bulk loads and writes without WAL after this time are reported. */
  sinceMs: number;
  /** The tables whose replication scope the run had set before this watch began. */
  scoped?: TableName[];
  /** Tables whose copy was on the target before this watch began. */
  restored?: TableName[];
  /** The keys of the events that were already reported, and are not resolved. */
  seen: string[];
  /** The previous watch's measurement of the retained WALs. This watch uses it to calculate how fast they grow. */
  heldWals?: HeldWals | undefined;
  /**
   * The codes of accepted preflight warnings, each of which says that someone else's peer ships a table of this run.
   */
  accepted: string[];
  /** The source's disk usage at which the run aborts. */
  diskLimitPercent?: number;
  /**
   * The disk limit, if an operator has changed it since the plan. The watch then replaces any running disk guard (the
   * process on a gateway that enforces the limit) that still has another limit.
   */
  tunedDiskLimitPercent?: number | undefined;
  newTables: KnownTables;
  /** Check everything once and return all new events, instead of watching continuously. */
  once?: boolean;
  /**
   * For each server, the count of writes without WAL that an earlier compare has covered. Only a higher count is
   * reported.
   *
   * @default the count before the run
   */
  unloggedFrom?: Record<string, number>;
  targetWrites?: KnownTargetWrites;
  /** The network paths to check. */
  links: WatchedLink[];
  /**
   * The peers that the run has enabled. The list lets the watch notice a peer that someone disabled before the watch
   * began.
   */
  shippingIds?: PeerId[];
  /**
   * If set, the watch keeps recording the time up to which all writes have arrived. It stores that time on the target,
   * where a failover can read it without the source.
   */
  arrival?: { markerTable: TableName | undefined };
  /** If set, the watch reports other people's peers that a cutover would break, unless `accepted` has their codes. */
  twins?: { clusterKeys: Record<Side, string>; senders: ClusterName[]; accepted: string[] };
  /**
   * If set, the watch repeats this plan's preflight checks. It also looks for changes to the permissions, quotas and
   * groups that the run copies to the target. This plan lists only the tables that will cut over.
   */
  recheck?: MigrationPlan;
}

/**
 * A network path: from the worker to the gateway of the cluster `from`, and from there to the ZooKeeper of the cluster
 * `to`, which may be the same one.
 */
export interface WatchedLink {
  from: ClusterName;
  to: ClusterName;
  clusterKey: string;
}

/**
 * Returns the network paths to watch. A path that the preflight found broken is left out, since the user has accepted
 * that warning.
 */
export function listLinks({ source, target, findings }: MigrationPlan): WatchedLink[] {
  const isAccepted = (from: ClusterName, to: ClusterName): boolean => {
    const wanted = from === to ? 'network.server-unreachable' : 'network.target-unreachable';
    return findings.some(({ code, cluster }) => code === wanted && cluster === from);
  };
  return [
    { from: source.name, to: source.name, clusterKey: source.clusterKey },
    { from: target.name, to: target.name, clusterKey: target.clusterKey },
    { from: source.name, to: target.name, clusterKey: target.clusterKey },
  ].filter(({ from, to }) => !isAccepted(from, to));
}

/** The input of `watchClusters`, which reads the rest from the plan in the run record. */
export interface WatchClustersInput extends Pick<
  WatchRunInput,
  | 'run'
  | 'peerIds'
  | 'shippingIds'
  | 'seen'
  | 'heldWals'
  | 'once'
  | 'unloggedFrom'
  | 'targetWrites'
  | 'loadedUntilMs'
  | 'links'
  | 'tunedDiskLimitPercent'
> {
  /** The planned tables that are no longer in the wave. */
  leftOut: TableName[];
  /** The tables whose copy has not begun. They may still lack the replication scope. */
  notBegun: TableName[];
  /** Tables whose copy is not on the target. */
  notRestored: TableName[];
  /** New tables that stay on the source. */
  leftBehind: TableName[];
  /**
   * True if a cutover or a rollback was requested. The watch then writes no test rows into the marker table, because
   * the cutover uses that table itself.
   */
  isMoving?: true;
  /**
   * Set shortly before and during the wait for approval. `acceptWarnings` may have more codes than the stored plan,
   * because `startCutover` can accept more. `rechecksPlan` makes the watch repeat the preflight checks. A step
   * that release 0.5.0 has scheduled lacks it.
   */
  gate?: { acceptWarnings: string[]; rechecksPlan?: true | undefined };
}

/** What the watch needs to detect new tables: a table is new if it matches `patterns`, and is not in `known`. */
export interface KnownTables {
  patterns: string[];
  known: TableName[];
  /** The target's cluster key, `quorum:port:znode`. */
  clusterKey: string;
}

export type WatchEvent = {
  /** Identifies the problem across checks, so that it is reported only once (see `seen` in the watch's input). */
  key: string;
  kind:
    | 'disk-warning'
    | 'disk-hold'
    /** The disk has reached `diskLimitPercent`. */
    | 'disk-limit'
    | 'schema-changed'
    | 'peer-changed'
    | 'peer-lags'
    /** A queue of the run's peers stands still. */
    | 'stalled'
    | 'marker-taken'
    | 'tables-taken'
    /** The cutover would break someone else's replication. */
    | 'no-twin'
    /**
     * Another cluster replicates into the wave's tables, and has a second peer (a twin) that takes over at the cutover.
     */
    | 'ships-in'
    /** A permission, a quota or another fact that the plan relies on has changed, and no one has accepted that. */
    | 'plan-outdated'
    /** Like `plan-outdated`, but the change does not need to be accepted. */
    | 'plan-notice'
    | 'hfile-refs'
    | 'bulk-load'
    | 'unlogged-writes'
    | 'metrics-unreadable'
    /** Someone other than replication has written to the target. */
    | 'target-writes'
    | 'table-dropped'
    /** A table's descriptor was rewritten, for example by a restore. */
    | 'table-rewritten'
    /** A new table matches the request, and no peer ships it. */
    | 'not-replicated'
    /** The worker cannot reach a gateway, or a gateway cannot reach a cluster. */
    | 'link'
    /** One kind of check has failed or timed out, so its result is unknown. */
    | 'watch-blind'
    /** A full check has finished. The new events are in `events`. */
    | 'looked';
  /** True if the problem that was reported with this key is resolved. */
  gone?: boolean;
  events?: WatchEvent[];
  /** Each server's count of writes without WAL at this check. */
  unlogged?: Record<string, number>;
  targetWrites?: TargetWrites;
  table?: TableName;
  message: string;
  /** The commands that fix this particular problem. */
  fix?: string;
  heldWals?: HeldWals;
  locality?: Locality;
  /** True if the source's permissions or quotas differ from those that the run has planned to set on the target. */
  hasChangesToCarry?: true;
};

/** An event that the watch has reported, and that is not resolved. */
export type SeenEvent = WatchEvent & {
  /** When the workflow received the event. */
  atMs: number;
  /** True if the files of this bulk load could not be loaded on the target. */
  isRefused?: true;
};

/** The key of the event which says that the target is refusing the edits that the run's peers ship. */
export const REFUSED_BATCHES = 'peer-lags:refused-batches';
