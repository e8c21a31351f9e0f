import type { Alarm } from '../alerts.ts';
import type { Columns } from '../columns.ts';
import type { Blocker } from '../findings.ts';
import type { PeerId, TableName } from '../names.ts';
import type { RehearsedPause } from './fencing.ts';
import type { Approval, CancelMigration, ChangeCopyLimits } from './messages.ts';
import type { PendingMoves } from './moves.ts';
import type { MigrationPlan, PlannedTable } from './plan.ts';
import type { WindowCost } from './proof-window.ts';
import type { SeenEvent } from './run-watch.ts';
import type { RequestCurve } from './request-curve.ts';
import type { MigrationStatus, TableStatus } from './status.ts';

/**
 * A `RunData` in the form of a continue-as-new input. Temporal limits a payload to 2 MB, so lists with one row for each
 * table are stored by column.
 * WARNING: the new run may have newer code, so change the types in this file only by adding optional fields.
 */
export interface ContinuedRun {
  /** Version 1 is `CarriedRun`. */
  formatVersion: 2;
  /** The run's data, with its long lists emptied. The fields below store those lists by column. */
  data: RunData;
  plannedTables: Columns<PlannedTable>;
  tables: Columns<TableStatus>;
  blockers: Columns<Blocker>;
  seen: Columns<SeenEvent>;
  alerted: [target: string, alarms: Columns<Alarm>][];
}

/** Everything that a migration or a replication needs to start a phase. */
export interface RunData {
  plan: MigrationPlan;
  /** The status without the findings, which are in the plan. */
  status: MigrationStatus;
  state: RunState;
  proofs: ProofState;
  requests: PendingRequests;
  alerted: AlertedAlarms;
  requestCurves?: RequestCurve[] | undefined;
}

/**
 * The phases that are recorded as finished, so that they are not repeated after continue-as-new. A run's last phase is
 * not listed, since the run ends with it.
 */
export type PhaseName =
  | 'claim'
  | 'add-peer'
  | 'scopes'
  | 'copy'
  | 'catch-up'
  | 'release-copies'
  | 'verify'
  | 'open-to-sink'
  | 'fail-over'
  | 'old-source';

/** The state that the phases share, apart from the plan and the status. */
export interface RunState {
  finishedPhases: PhaseName[];
  /** The peers to the target. The first one also ships the marker table, if the plan has one. */
  peers: Peer[];
  /** Peers without a table, which still have to be removed. */
  idlePeers: PeerId[];
  /** The tables that this run has copied to the target. If it copies one again, it may overwrite its own copy. */
  restoredTables: TableName[];
  /** For each table, the time before which bulk loads are in its copy. */
  loadedUntilMs: Record<TableName, number>;
  /** True if the run record lists changes to undo. After a reset, the workflow's history may not show those changes. */
  hasNotes: boolean;
  /** True if the last `readMarks` found a run record that was prepared for a rollback. */
  hasWayBackRecord?: true | undefined;
  /** The number of the last cutover attempt, or 0. */
  epoch: number;
  /**
   * The times of the last successful rehearsal. They apply only to a cutover with the same fence and the same number of
   * tables. `earlier` has up to two rehearsals before it.
   */
  rehearsedPause?: RehearsedPause & { fence: string; tables: number; earlier?: RehearsedPause[] };
  /** The tables that may keep their delete markers only for minutes, since a cutover was prepared. */
  shortPurgeHolds?: TableName[] | undefined;
  watched: WatchMemory;
  /** When quiet hours begin or end next. */
  quietChangesAtMs?: number;
  /** When the tables of a standing replication were last compared. */
  comparedAtMs?: number;
}

export interface Peer {
  id: PeerId;
  tables: TableName[];
  state: PeerState;
  /** True while HBase may not list this peer yet, so that the watch does not report it as removed. */
  isBeingAdded?: true;
  /** The last limit that was set, in MB/s for each region server. */
  bandwidthMb?: number;
}

/**
 * Which tables are still proven equal, and which WALs are retained for the next compare. Holders, the disabled peers
 * that retain WALs, are identified by number.
 */
export interface ProofState {
  /** Writes may have bypassed the WALs, so all tables have to be compared whole again (H19). */
  areAllOutdated: boolean;
  /** Single tables that have to be compared whole again. */
  outdatedTables: TableName[];
  /** The earliest time at which all tables may be compared whole again. */
  wholeAgainMs: number;
  renewedAtMs: number;
  /** The number of the newest holder, or 0 before the first compare. */
  newestHolder: number;
  /**
   * The highest holder number that the run has tried to use. A number is never reused, even if adding its peer failed.
   */
  lastHolder: number;
  /** For each table, the oldest holder whose WALs are not compared yet. */
  neededHolders: [table: TableName, holder: number][];
  /** The cost of the last compare of newly written rows. It predicts how long the compare in the write pause takes. */
  lastCost?: Omit<WindowCost, 'held'>;
  windowCompareMs: number;
}

/** The operators' requests that the run has not finished. */
export interface PendingRequests {
  retries: TableName[];
  /** The tables in `retries` that are to be repaired instead of copied. */
  repairs: TableName[];
  copyLimits: Omit<ChangeCopyLimits, 'by'>;
  approval?: Approval | undefined;
  moves?: PendingMoves;
  cancel?: CancelMigration | undefined;
  /** True if the workflow was cancelled through Temporal, which then shows it as cancelled. */
  isCancelledFromOutside?: boolean;
}

/** For each alert target, the alarms that it has received, and that were not yet reported as resolved. */
export type AlertedAlarms = [target: string, alarms: Alarm[]][];

/**
 * The state of a replication peer. `held`: not enabled yet. `halted`: disabled while the run changes the peer. A halted
 * peer must be enabled again before the cutover.
 */
export type PeerState = 'held' | 'shipping' | 'halted';

/** The unresolved events that the watch has reported, and the counters of writes without WAL. */
export interface WatchMemory {
  seen: SeenEvent[];
  /** Each server's counter of writes without WAL, at the last complete check. */
  unlogged?: Record<string, number>;
  /**
   * The counters as they were when all tables were last compared whole. If one has grown since, a new compare is due.
   */
  unloggedFrom?: Record<string, number>;
}
