import type { CleanReport } from '../notes.ts';
import type { WithFailsafe } from '../failsafe.ts';
import type { StepResult, Side, RunRef } from '../run.ts';
import type { FailoverSteps } from './failover.ts';
import type { ClientNews, RedirectTrouble, RedirectWatchInput, SeenRedirect } from './hold.ts';
import type { MovedTableSteps } from './moved-tables.ts';
import type { MoveSteps } from './moves.ts';
import type { RequestCurveSteps } from './request-curve.ts';
import type {
  PeerRef,
  PlanMigrationInput,
  PlanReport,
  MigrationPlan,
  MigrationRequest,
  PlannedTable,
  RenamedTable,
  ReplannedTable,
} from './plan.ts';
import type { Estate, MoveCounts } from './estate.ts';
import type {
  ArmedGuard,
  CutoverForecast,
  FencedTables,
  FenceInput,
  FenceResult,
  FenceTablesInput,
  Mark,
  MarkDecision,
  RecentRehearsal,
  RehearsedPause,
  RunMarks,
  StoppedGuard,
  UnfencedTables,
} from './fencing.ts';
import type { QuietHours, QuietState } from '../requests/quiet-hours.ts';
import type { CopyResult, CopySnapshotInput } from '../copy.ts';
import type { RestoreTableInput } from './bootstrap.ts';
import type { CompareTableInput, CompareInsideFenceInput } from './compare.ts';
import type { CopiedLoads, DrainProof, ProveDrainedInput } from './draining.ts';
import type { WatchClustersInput, WatchEvent } from './run-watch.ts';
import type { VerificationVerdict } from './status.ts';
import type { ReplicationBacklog } from '../progress.ts';
import type { ClusterName, FamilyName, PeerId, RunId, SnapshotName, TableName } from '../names.ts';
import type { FailureCode } from '../failures.ts';
import type { FollowWritesInput, ProofWindow, RenewedProofs, RenewProofsInput, WindowCost } from './proof-window.ts';
import type { WaitAttributeFact } from '../run-labels.ts';
import type { TableReopening } from './reopenings.ts';

export interface ChangedScope extends StepResult {
  /** How long the regions took to reopen. Absent if this run has not changed the table. */
  reopenMs?: number;
  hasHold?: boolean;
}

/**
 * The activities of migrations, except those that they share with backups.
 *
 * WARNING: these names (with the prefix `hbase.`) are in recorded histories; never rename one.
 */
export interface MigrationSteps extends MovedTableSteps, MoveSteps, FailoverSteps, RequestCurveSteps {
  // --- before anything is written
  /**
   * Validates the request, resolves its patterns, checks both clusters, and generates every name. Reports all problems
   * at once, and writes nothing.
   */
  planMigration(
    input: PlanMigrationInput,
  ): Promise<MigrationPlan & Pick<PlanReport, 'busiestServer' | 'waves' | 'reopenings'> & WaitAttributeFact>;

  // --- the run record
  /** Creates the run record on both clusters and claims every table, before anything else is written. */
  claimRun(input: { plan: MigrationPlan; wasReset?: boolean }): Promise<StepResult>;
  /**
   * Reads which cutover attempts were committed or aborted. It runs before every undo and every attempt, because a
   * workflow that was reset may have forgotten earlier attempts.
   */
  readMarks(input: { run: RunRef; copies?: string[]; mayHaveFailedOver?: true }): Promise<RunMarks>;

  /**
   * Waits until requests to the cluster no longer fail with `code`. The step waits by failing and being retried by
   * Temporal, because retries add no events to the history, however long the wait is.
   */
  waitForCluster(input: { cluster: ClusterName; code: FailureCode; againMs: number }): Promise<StepResult>;

  /** Returns whether quiet hours are in effect, and when that changes. */
  readQuietHours(input: { quietHours: QuietHours; atMs: number }): Promise<QuietState>;

  // --- replication
  createMarkerTable(input: {
    run: RunRef;
    side: Side;
    table: TableName;
    splitKeys: string[];
    peerId: PeerId;
  }): Promise<StepResult>;
  /** Adds the peer in the disabled state, and reads it back. The run record notes the peer before it is added. */
  addPeer(input: { run: RunRef; peer: PeerRef }): Promise<StepResult>;
  /** Waits until every live server has a queue for the peer, with the current WAL of every WAL group (H11). */
  waitForPeerQueues(input: { run: RunRef; peerId: PeerId }): Promise<StepResult>;
  /**
   * Sets REPLICATION_SCOPE to 1 on the families that lack it, and returns when every region has reopened. `provenBy`
   * names another run that has proven the table equal. The step must keep that run's proof valid, although it alters
   * the table.
   */
  setReplicationScope(input: {
    run: RunRef;
    table: TableName;
    families: FamilyName[];
    provenBy?: RunId;
    /** If the table is altered to set the scope, add the coprocessor of the fence `hold` in the same alteration. */
    withHold?: boolean;
  }): Promise<ChangedScope>;
  /**
   * Removes tables from TABLE_CFS of the disabled peer. A table whose copy has failed must be removed before the peer
   * is enabled, since restoring the table later would wipe out the edits that the peer has shipped (H1).
   */
  setPeerTables(input: { run: RunRef; peer: PeerRef }): Promise<StepResult>;
  /** Sets the limit of each of these peers, in MB/s for each region server. 0 removes the limit. */
  setPeerBandwidth(input: { run: RunRef; peerIds: PeerId[]; bandwidthMb: number }): Promise<StepResult>;
  enablePeer(input: { run: RunRef; peerId: PeerId }): Promise<StepResult>;
  /** Disables the peer, and waits until the batch in flight has arrived. */
  disablePeer(input: { run: RunRef; peerId: PeerId }): Promise<StepResult>;
  /**
   * Waits until all WALs that are closed by now are shipped, and a test row from the marker table has reached the
   * target. If the run has no marker table, the step rolls the WALs and waits for those instead of a test row.
   */
  waitForCatchUp(input: {
    run: RunRef;
    peerIds: PeerId[];
    markerTable?: TableName | undefined;
  }): Promise<ReplicationBacklog>;
  /**
   * Generates the names of a new peer and a new snapshot, for copying a table again after its peer has begun to ship.
   * The snapshot is noted in the run record.
   */
  mintRetry(input: {
    run: RunRef;
    table: TableName;
    attempt: number;
  }): Promise<{ peerId: PeerId; snapshot: SnapshotName }>;

  /**
   * Checks one table, reserves it for the run, and adds it to the plan. This is for a table that is new to a standing
   * replication, or whose schema has changed.
   */
  replanTable(input: { run: RunRef; table: TableName }): Promise<ReplannedTable>;

  // --- one table's bootstrap
  /** Adopts the target's existing table as the run's copy. Later steps treat it as if restored from `snapshot`. */
  adoptCopy(input: Omit<RestoreTableInput, 'again'>): Promise<StepResult & WithFailsafe>;
  exportSnapshot(input: CopySnapshotInput): Promise<CopyResult>;
  /** Copies the staging folder to the target's side with DistCp (or JindoDistCp), on the target's gateway. */
  transferStaging(input: CopySnapshotInput): Promise<CopyResult>;
  /** Runs ExportSnapshot with `-copy-from` the staging folder, on the target's gateway. */
  importSnapshot(input: CopySnapshotInput): Promise<CopyResult>;
  /**
   * Creates the namespace and clones the snapshot. If the table already exists, and is this run's copy or empty, it is
   * disabled, restored and enabled instead. Then the step resets the replication scope, and makes the table keep its
   * delete markers.
   */
  restoreTable(input: RestoreTableInput): Promise<StepResult & WithFailsafe>;

  /**
   * Loads into the target's table the files that were bulk-loaded on the source since `sinceMs`. They include at least
   * the bulk load that the watch saw at `seenMs`. Returns the time up to which the target has all bulk loads.
   */
  carryBulkLoads(input: {
    run: RunRef;
    table: TableName;
    sinceMs: number;
    seenMs: number;
    /** MB/s of the whole step. Absent or 0 for no limit. */
    bandwidthMb?: number;
  }): Promise<{ files: number; loadedUntilMs: number }>;
  /**
   * Repeats on the target the grants and revocations that were made on the source since the plan. It also records the
   * source's current quotas.
   */
  carryChanges(input: { run: RunRef; leftOut: TableName[] }): Promise<{ changed: boolean; notices: string[] }>;
  /**
   * After the mark, finds the tables, permissions, quotas and labels that came after the last check. `carried` has a
   * notice for what it has given to the target, and `left` the entries of the report for the rest.
   */
  findLateChanges(input: {
    run: RunRef;
    leftOnSource: TableName[];
    acceptWarnings: string[];
  }): Promise<{ carried: string[]; left: CleanReport['residues'] }>;

  // --- proof
  compareTable(input: CompareTableInput): Promise<VerificationVerdict>;
  /** Returns the digest of what an approver sees. */
  sealEvidence(input: { evidence: unknown }): Promise<{ digest: string }>;
  /**
   * Watches disks, schemas, bulk loads and other people's changes. The step reports its measurements in heartbeats, and
   * returns when it finds an event that the workflow must react to.
   */
  watchClusters(input: WatchClustersInput): Promise<WatchEvent>;

  // --- cutover
  /**
   * Predicts the time to fence, drain and unfence, so that a pause that cannot fit `maxWritePause` is refused (H15).
   */
  predictCutover(input: {
    run: RunRef;
    tables: PlannedTable[];
    /** The number of cells in each table, as counted by its last proof. */
    cells: Record<TableName, number>;
    request: MigrationRequest;
    peerIds: PeerId[];
    /** How long the last compare of newly written rows took for the slowest table, outside the fence. */
    windowCompareMs: number;
    /** The WALs that the compare inside the fence will read, and the cost of the previous compare of written rows. */
    window: WindowCost;
    /**
     * True if the forecast is only shown, and no fence follows. The step then flushes nothing. It also ignores the WALs
     * that are not compared yet, because their rows will be compared between the approval and the fence.
     */
    isPreview?: true;
    /**
     * The durations from a recent trial without a fence. If they are given, the step skips its flush and its own trial.
     */
    recent?: RecentRehearsal | undefined;
    rehearsedPause?: RehearsedPause | undefined;
    /** True for an attempt of `approve --rehearse`, which is allowed even if earlier attempts were too slow. */
    isRehearsal?: boolean | undefined;
  }): Promise<CutoverForecast>;
  /** Adds the coprocessors of the fence `hold`, and proves that every region runs them. */
  installHold(input: {
    run: RunRef;
    tables: Pick<PlannedTable, 'table'>[];
    redirect: boolean;
  }): Promise<StepResult & { reopened?: TableReopening[] }>;
  confirmHold(input: FenceInput): Promise<StepResult>;
  /**
   * Reads which clients are redirected. `run` refers to the hold's run record on one cluster. The step returns once the
   * `awaited` tables are redirected, or after the wait that `news` specifies.
   */
  readRedirect(input: { run: RunRef; awaited?: TableName[]; news?: ClientNews }): Promise<SeenRedirect>;
  watchRedirect(input: RedirectWatchInput): Promise<RedirectTrouble[]>;
  repairRedirect(input: Pick<RedirectWatchInput, 'run' | 'ignored'>): Promise<{ reopened: number }>;
  checkClientSwitch(input: { run: RunRef; command: string; tables?: TableName[] }): Promise<StepResult>;
  /**
   * Starts the JVM of a fence guard on the source's gateways ahead of time. The guard connects, but is not armed yet. A
   * later call keeps or replaces that JVM.
   */
  warmFenceGuard(input: Pick<FenceInput, 'run' | 'fence' | 'tables'>): Promise<StepResult>;
  /**
   * Starts the guard, a detached process on the source's gateways that lifts the fence unless the cutover is committed
   * by the deadline. Returns when the guard is armed.
   */
  startFenceGuard(input: FenceInput & { deadlineMs: number }): Promise<ArmedGuard>;
  stopFenceGuard(input: { run: RunRef; epoch: number }): Promise<StoppedGuard>;
  /**
   * Fences all tables in parallel, and proves the fence for each region. First it checks that no mark has committed or
   * aborted the attempt yet, and records the tables' old settings.
   */
  fenceTables(input: FenceTablesInput): Promise<FencedTables>;
  /**
   * Waits until the fenced application has written nothing for a second. `hasSeenWrites` is true if it still wrote
   * after `sinceMs`. The drain that ran at the same time may have missed those writes, and must then be repeated.
   */
  proveQuiet(input: {
    run: RunRef;
    tables: TableName[];
    markerTable?: TableName | undefined;
    sinceMs: number;
  }): Promise<{ hasSeenWrites: boolean }>;
  /**
   * Once the cutover is committed, makes the source's tables READONLY, in addition to an application fence or a hold.
   */
  setReadOnlyAfterMark(input: { run: RunRef; epoch: number; tables: TableName[]; isHeld?: true }): Promise<StepResult>;
  /**
   * With `fence: disable`, disables the tables after the last compare, just before the cutover is committed. It also
   * checks for bulk loads a last time.
   */
  disableTables(input: FenceInput & CopiedLoads): Promise<FenceResult>;
  unfenceTables(input: FenceInput): Promise<UnfencedTables>;
  /**
   * Proves that replication has shipped every write. It writes test rows, rolls the WALs, checks twice that the queues
   * are shipped (H2), and reads the test rows on the target.
   */
  proveDrained(input: ProveDrainedInput): Promise<DrainProof>;
  /**
   * Waits until every target server's clock has passed the latest time on any source server. Otherwise a new write on
   * the target could get an older timestamp than a copied cell, and be hidden by it (H6).
   */
  waitForClocks(input: {
    run: RunRef;
    markerTable?: TableName | undefined;
    /** Without a marker table, the source's clocks are read from the WALs that were rolled after the fence. */
    peerIds?: PeerId[];
  }): Promise<{ sourceClockMs: number; targetClockMs: number }>;
  /**
   * Closes the open WALs, and makes both clusters retain every WAL from now on, for the next compare. It does so by
   * adding a disabled peer. The older disabled peer, which retains the earlier WALs, is not removed.
   */
  openProofWindow(input: { run: RunRef; window: ProofWindow }): Promise<{ heldFromMs: number }>;
  /**
   * Compares the rows that were written since the last compare, for all tables at once. The rows are taken from the
   * WALs, so a write is found whatever its timestamp is.
   */
  renewProofs(input: RenewProofsInput): Promise<RenewedProofs>;
  /** Removes the run's disabled peers that retain WALs for compares, except the one with the number `keep`. */
  closeProofWindow(input: { run: RunRef; keep: number; only?: Side }): Promise<StepResult>;
  /**
   * Does part of the work of `compareInsideFence` in advance: it compares the rows that were written so far, and stores
   * its progress in the run record.
   */
  followWals(input: CompareInsideFenceInput): Promise<void>;
  /**
   * Keeps comparing newly written rows while the run waits for approval. The step ends when it is cancelled, or when
   * `openProofWindow` starts the next window of WALs.
   */
  followWrites(input: FollowWritesInput): Promise<void>;
  /**
   * Compares all tables inside the fence: small ones whole, and the others by the rows touched since their last proof.
   */
  compareInsideFence(input: CompareInsideFenceInput): Promise<VerificationVerdict[]>;
  /**
   * POINT OF NO RETURN: creates the mark, the file that commits or aborts the attempt. If the mark already exists, it
   * stays as it is. Returns the mark that is in effect, and the workflow follows that decision.
   */
  setMark(input: { run: RunRef; epoch: number; decision: MarkDecision; by: string }): Promise<Omit<Mark, 'at'>>;
  /**
   * Makes the target's tables writable again, and then writes and reads a probe in the target's marker table. Without a
   * marker table, every region gets a write that changes nothing. The tables in `renamed` get their new names first.
   */
  openTarget(input: {
    run: RunRef;
    /**
     * True if the target runs the coprocessors of the fence `hold`, as in a rollback. The step then ends the target's
     * redirect of these tables, if there is one.
     */
    endsRedirect?: true;
    /** No cutover has prepared the tables, so the step also shortens the time for which they keep delete markers. */
    isFailover?: true;
    markerTable?: TableName | undefined;
    tables: TableName[];
    renamed?: RenamedTable[];
    /** The command that stopped the application's writes to this cluster at an earlier cutover. */
    fenceCommand?: string | undefined;
  }): Promise<StepResult>;
  /** Sets for how long the target's tables keep delete markers: minutes for their clients, or long for replication. */
  setPurgeHold(input: { run: RunRef; tables: TableName[]; to: 'short' | 'long' }): Promise<StepResult>;
  /**
   * Tests before the fence that tables can be renamed: it creates and drops clones like those `openTarget` will make.
   */
  rehearseRenames(input: { run: RunRef; renamed: RenamedTable[] }): Promise<StepResult>;
  /**
   * Drops the target's tables with the old names, after they were renamed by cloning their snapshots. Returns when the
   * clones no longer need the snapshots. A new clone may read split reference files that only its snapshot keeps.
   */
  dropOldNames(input: { run: RunRef; renamed: RenamedTable[] }): Promise<StepResult>;
  switchClients(input: { run: RunRef; command: string; tables: TableName[] }): Promise<StepResult>;
  /** Reports which tables have left a cluster, and what still depends on it. The cluster is the source in `request`. */
  surveyEstate(input: { request: unknown }): Promise<Estate>;
  countMoves(input: { clusters?: ClusterName[] }): Promise<MoveCounts>;
  /** Lifts the fence that a finished migration left on the named table of the source. */
  liftFence(input: { cluster: ClusterName; table: TableName }): Promise<StepResult>;
}
