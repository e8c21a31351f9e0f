import type { Notice } from '../notice.ts';
import type { ComparedRows } from '../comparing/compare-tables.ts';
import type { FailureCode } from '../failures.ts';
import type { Blocker, Finding } from '../findings.ts';
import type { ReplicationBacklog, HeldWals, Locality } from '../progress.ts';
import type { ChangedCutover } from './cutover-change.ts';
import type { FailoverStatus } from './failover.ts';
import type { RedirectStatus } from './hold.ts';
import type { FoundLateWrites } from './late-writes.ts';
import type { PauseForecast } from './pause-forecast.ts';
import type { Reopenings } from './reopenings.ts';
import type { TargetWrites } from './target-writes.ts';

/** WARNING: phase names are in recorded histories and in users' scripts; never rename one. */
export type MigrationPhase =
  | 'planning'
  | 'claiming'
  | 'preparing'
  | 'copying'
  | 'catching-up'
  | 'verifying'
  | 'awaiting-approval'
  /** Only in `replicateTables`: the tables are copied, and the target is kept up to date. */
  | 'replicating'
  | 'cutting-over'
  /** The clients are switched, and the run keeps a rollback possible. */
  | 'way-back'
  /** Everything is cleaned up except the redirect, which lasts until `clientsSwitched`. */
  | 'redirecting'
  | 'failing-over'
  /**
   * The clients use the target of a standing replication. The run waits for the source to return, or for a failback.
   */
  | 'failed-over'
  | 'completing'
  | 'cancelling'
  | 'undoing'
  | 'done'
  | 'cancelled'
  | 'failed';

export type MoveKind = 'cutover' | 'rollback';

export type TablePhase =
  | 'waiting'
  /** The table is between its snapshot and its restore. The status of its child workflow has the exact phase. */
  | 'copying'
  | 'snapshot'
  | 'export'
  | 'transfer'
  | 'import'
  | 'restore'
  | 'restored'
  | 'verified'
  /** Shown in place of `verified` while the table's new writes cannot be trusted to arrive. */
  | 'stalled'
  | 'mismatch'
  | 'quarantined'
  | 'cut-over';

export interface TableStatus {
  table: string;
  phase: TablePhase;
  /** ISO time when this phase began. */
  since: string;
  /**
   * The size of the table's files, counting one replica. It is the planned size at first, and later that of the
   * snapshot.
   */
  sizeBytes: number;
  /** How far the planned `sizeBytes` may be off, since servers report each region's size in whole MiB. */
  sizeMarginBytes?: number;
  /** The bytes of the snapshot that are copied, including those that an earlier attempt copied. */
  copiedBytes: number;
  /**
   * True if the table is copied through a staging folder. `copiedBytes` then counts the bytes of each leg of the copy.
   */
  isStaged?: true;
  /** The number of copies of this table that were started. It is 0 until the first one. */
  attempts: number;
  verification?: VerificationVerdict;
  /** Why the table failed. `logTail` has the last lines of the remote log, at most 1 KB, if there is a log. */
  failure?: { code: FailureCode; message: string; logTail?: string };
  /** Who decided to cut over without this table. The table stays on the source, and is no longer in the wave. */
  leftOutBy?: string;
  targetWrites?: TargetWrites;
}

/** The result of comparing one table. It states what was proven and up to what time, and claims nothing more (I8). */
export interface VerificationVerdict extends ComparedRows {
  table: string;
  method: 'agents' | 'jobs' | 'counts' | 'files';
  /**
   * `table`: the whole table was compared. `window`: only the rows touched since the previous verdict's
   * `provenUntilMs`.
   */
  scope: 'table' | 'window';
  /** The verdict covers all writes that were acknowledged before this time, in ms by the source's clock. */
  provenUntilMs: number;
  /** True if a client has written to the source's table without WAL. Replication does not carry such writes. */
  skipsWal?: true;
  /**
   * Up to 10 keys of differing rows, in hex. Only with `verify.showKeys`; otherwise a file on the gateway is named
   * instead.
   */
  exampleKeys?: string[];
  /** The same keys in the notation of the HBase shell, which requests also accept. */
  exampleRowKeys?: string[];
  digest: string;
  /** The name of an entry in the run record. The entry describes the table as it was when its whole compare began. */
  proof?: string;
  /** The writes per second to the source's table during its whole compare. Absent if there were none. */
  writesPerSecond?: number;
  /**
   * Why later writes to the table cannot be checked by comparing sums of cell hashes from the WALs. Every written row
   * is then read, however many there are.
   */
  whyNotSummed?: string | undefined;
  /**
   * How many of the differing rows exist only on the target. A repair or a new copy deletes them. Absent if there are
   * none.
   */
  onlyOnTarget?: number;
  /** True if a repair cannot make the table equal, so that it must be copied again. */
  needsCopy?: true | undefined;
}

export interface CutoverStep {
  name: string;
  startedAt: string;
  durationMs?: number;
  outcome?: 'ok' | 'failed';
  detail?: string;
}

export interface CutoverAttempt {
  /** The number of the attempt, starting at 1. */
  epoch: number;
  /** Who approved the attempt, as given in the approval. */
  approvedBy: string;
  /**
   * True for a rehearsal, which lifts the fence instead of committing the cutover. It has succeeded if it has no
   * `failure`.
   */
  isRehearsal?: true;
  /** The settings of this attempt, if they differ from the request's. */
  changedCutover?: ChangedCutover;
  /** Forecast of the write pause in ms, made before the fence. */
  predictedPauseMs?: number;
  /**
   * ISO time, by the workflow's clock, at which the first fence was submitted. `writePauseMs` counts from here. Absent
   * if nothing was fenced.
   */
  pausedAt?: string;
  /** ISO time by which the fence guard lifts the fence, unless the cutover is committed first. */
  guardedUntil?: string;
  /** ISO time, by the source's clock, at which every region was proven to be fenced. */
  fencedAt?: string;
  /**
   * The time from the first fence call until clients could write again. No write was refused before that call. The
   * pause ends when a command or a person has switched the clients to the target, or when the workflow or the guard has
   * lifted the source's fence. This is an upper bound on the pause that any writer saw.
   */
  writePauseMs?: number;
  /** Time from the first fence call to the mark, which commits the cutover, in ms. `maxWritePause` limits it. */
  pauseToMarkMs?: number;
  steps: CutoverStep[];
  /** `unfenced` means that the source accepts writes again. Absent while the attempt is running. */
  outcome?: 'cut-over' | 'unfenced';
  failure?: { code: FailureCode; message: string };
}

/** The option to move the clients back to the cluster that they have left. */
export interface WayBackStatus {
  /** The cluster that the clients have left. */
  to: string;
  /** ISO time at which the rollback window ends. A rollback that has begun by then continues. */
  until: string;
  /** True if the clients are back on the original source. The way back then offers another cutover. */
  isRolledBack: boolean;
  /** Why the way back was closed. Absent while it is open. */
  ended?: { by: 'time' | 'operator' | 'disk-limit'; message: string };
}

/** A cutover, rollback or failover that was completed before the current one. */
export interface FinishedMove extends Pick<
  MigrationStatus,
  'runId' | 'source' | 'target' | 'cutovers' | 'failover' | 'leftBehind' | 'backupSets' | 'warnings'
> {
  /** Empty for all moves except the newest. */
  tables: TableStatus[];
}

/** Lists the warnings that were accepted for all moves of a workflow, each once. */
export function listAcceptedWarnings(status: Pick<MigrationStatus, 'moves' | 'warnings' | 'findings'>): Finding[] {
  const earlier = [...(status.moves ?? []), status].flatMap(({ warnings = [] }) => warnings);
  const all = [...earlier, ...status.findings.filter(({ level }) => level === 'warn')];
  return [...new Map(all.map((one) => [one.message, one])).values()];
}

/** What `status` shows, also with `--json`. Times are ISO 8601 in UTC, sizes are bytes. */
export interface MigrationStatus {
  formatVersion: 1;
  workflowId: string;
  /** ID of the run record on the clusters, as `leaks` and `clean` take it. */
  runId?: string;
  phase: MigrationPhase;
  /** ISO time when this phase began. */
  since: string;
  /** ISO time of the last change of this status. */
  asOf: string;
  /** The source's name in the clusters file; likewise `target`. On a way back the two are swapped. */
  source: string;
  target: string;
  /** The HBase version of each cluster when the run was planned, by cluster name. Absent if 0.2.0 planned it. */
  hbaseVersions?: Record<string, string>;
  /** True for a standing replication, which cuts over only after `startCutover`. Otherwise absent. */
  standing?: true;
  tables: TableStatus[];
  /** New tables that match the request, and that an operator left on the source before the run planned them. */
  leftBehind?: { table: string; by: string }[];
  /**
   * The findings about scheduled backup sets that still back up the source instead of the target. This field is set
   * only in the entries of `moves`. For the current move, the same findings are in `findings`.
   */
  backupSets?: Finding[];
  /** Like `backupSets`: the warnings that were accepted for a finished move, and for no earlier one. */
  warnings?: Finding[];
  /** The preflight's findings, including accepted warnings (docs/preflight.md). */
  findings: Finding[];
  paused: boolean;
  /** True when an approval would be accepted now. If not, `blockers` says why. */
  canCutOver: boolean;
  /** What the run is waiting for, each with the time since when. */
  blockers: Blocker[];
  /**
   * The digest of what an approver sees: the plan, the tables and their schemas, failed copies, and compare results. An
   * approval must name this digest, and counts only while it stays the same.
   */
  evidenceDigest?: string;
  /**
   * ISO time after which approvals are refused until `resume` is sent. Only present while the run waits for an
   * approval.
   */
  approvalExpiresAt?: string;
  /** `cutover.approvers` of the request. Present once the run has first waited for approval. */
  approvers?: string[];
  /**
   * Who has approved the cutover. Present until the cutover is committed or the approval becomes invalid.
   */
  approvedBy?: string;
  /**
   * The command that will switch the clients, or null if a person must. Present once the run has first waited for
   * approval.
   */
  switchClients?: string | null;
  /**
   * How long a rollback will stay possible after the cutover, or null if none will be possible. Present once the run
   * has first waited for approval.
   */
  rollbackWindowMs?: number | null;
  /**
   * False if the wave cannot have a rollback window, because a table is renamed or all tables are disabled. Present
   * once the run has first waited for approval.
   */
  canRollBack?: boolean;
  /**
   * A failover keeps every write that was acknowledged before this ISO time. Only the command `status` sets this field.
   */
  arrivedUntil?: string;
  /** The writes that replication has yet to ship. Absent until the peer is enabled. */
  backlog?: ReplicationBacklog;
  /**
   * The disk space that the migration's retained WALs use on the source. `heldWals.target` has the target's figures.
   */
  heldWals?: HeldWals;
  /** The latest data locality of the wave's tables on both clusters. `evidenceDigest` does not cover it. */
  locality?: Locality;
  /** The cutover settings that currently apply. Present after the first `changeCutover`. */
  changedCutover?: ChangedCutover;
  /** The latest forecast of the write pause, from the plan, the wait for approval, or the last attempt. */
  pauseForecast?: PauseForecast;
  /** How long regions took to reopen outside the write pause, while clients used them. Newest last, at most 20. */
  reopenings?: Reopenings[];
  /** Every cutover attempt, oldest first. */
  cutovers: CutoverAttempt[];
  /** Present once the cutover is committed, if `cutover.rollbackWindow` is set. */
  wayBack?: WayBackStatus;
  /**
   * True if the source will redirect its clients to the target, and otherwise absent. Set when the wait for approval
   * begins.
   */
  willRedirect?: true;
  /** With `cutover.redirect`, present from the cutover's commit until the redirect's coprocessors are removed. */
  redirect?: RedirectStatus;
  /** The clusters whose servers may currently be running coprocessors of the fence `hold`. */
  holds?: string[];
  /** Present after the first `failOver`. */
  failover?: FailoverStatus;
  /** Earlier cutovers, rollbacks and failovers of this workflow, oldest first. */
  moves?: FinishedMove[];
  /** A rollback, or the cutover of a standing replication, that was requested and is not committed yet. */
  requested?: { move: MoveKind; by: string; at: string; predictedPauseMs?: number };
  /** Refused signals, and other events that an operator may need to see later. Newest last, at most 20. */
  notices: Notice[];
  /** Writes that stayed on a cluster which the clients have left. Absent if there are none. */
  lateWrites?: FoundLateWrites[];
  /** What the run has left behind on purpose, each with the command that removes it. */
  residues: { cluster: string; what: string; command: string }[];
  /** What the run created and could not remove. `clean` removes it. Absent until the run has checked for leaks. */
  leaks?: string[];
  /** Duration of each phase that has ended, in ms. */
  durationsMs: Partial<Record<MigrationPhase, number>>;
  /** Why the migration failed. The code is in docs/troubleshooting.md. */
  failure?: { code: FailureCode; message: string };
}

/** What `migrateTables` returns, and the report shows. */
export interface MigrationReport extends MigrationStatus {
  /**
   * The number of cells that were read through the region servers, in all tables that were cut over.
   * `verification.files` shows what was proven by store files instead.
   */
  verifiedCells: number;
  /** `writePauseMs` of each cutover attempt, in their order. */
  writePauseMs: number[];
}

/** The result of the query `status` of a `bootstrapTable` child workflow. */
export interface BootstrapStatus {
  table: string;
  phase: TablePhase;
  since: string;
  generation: number;
  sizeBytes: number;
  copiedBytes: number;
  /** Why a step of this table keeps being retried. */
  held?: string;
}
