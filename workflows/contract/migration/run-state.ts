import type { Alarm } from '../alerts.ts';
import type { Columns } from '../columns.ts';
import type { Blocker } from '../findings.ts';
import type { PeerId, TableName } from '../names.ts';
import type { PeerState, WatchMemory } from './carried-run.ts';
import type { RehearsedPause } from './fencing.ts';
import type { Approval, CancelMigration, ChangeCopyLimits } from './messages.ts';
import type { PendingMoves } from './moves.ts';
import type { MigrationPlan, PlannedTable } from './plan.ts';
import type { WindowCost } from './proof-window.ts';
import type { SeenEvent } from './run-watch.ts';
import type { RequestCurve } from './request-curve.ts';
import type { MigrationStatus, TableStatus } from './status.ts';

/**
 * A `RunData` as the input of a new run of the workflow. Temporal limits a payload to 2 MB, so the lists with a row for each
 * table are stored by column. WARNING: the new run may have newer code, so only add optional fields to all types of this file.
 */
export interface ContinuedRun {
  /** Version 1 is `CarriedRun`. */
  formatVersion: 2;
  /** The lists that are in the fields below are empty here. */
  data: RunData;
  plannedTables: Columns<PlannedTable>;
  tables: Columns<TableStatus>;
  blockers: Columns<Blocker>;
  seen: Columns<SeenEvent>;
  alerted: [target: string, alarms: Columns<Alarm>][];
}

/** All that a migration or a replication needs to begin a phase. */
export interface RunData {
  plan: MigrationPlan;
  /** The status lacks the findings, which are in the plan. */
  status: MigrationStatus;
  state: RunState;
  proofs: ProofState;
  requests: PendingRequests;
  alerted: AlertedAlarms;
  requestCurves?: RequestCurve[] | undefined;
}

/** The phases of the recipe that a later run must not repeat. The last phase of a recipe is never among them. */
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

/** What the phases know beside the plan and the status. */
export interface RunState {
  finishedPhases: PhaseName[];
  /** The peers to the target. The first one also ships the marker table, if the plan has one. */
  peers: Peer[];
  /** Peers without a table, which still have to be removed. */
  idlePeers: PeerId[];
  /** The tables of which the target has a copy of this run, which another restore may replace. */
  restoredTables: TableName[];
  /** For each table, the time before which bulk loads are in its copy. */
  loadedUntilMs: Record<TableName, number>;
  /** The run record was seen to have journal entries. A run that was reset may not remember making them. */
  hasNotes: boolean;
  /** The record of a way back was seen when the marks were last read. */
  hasWayBackRecord?: true | undefined;
  /** The number of the last cutover attempt, or 0. */
  epoch: number;
  /** The last rehearsal that succeeded, for which fence and number of tables it counts, and up to two such rehearsals before it. */
  rehearsedPause?: RehearsedPause & { fence: string; tables: number; earlier?: RehearsedPause[] };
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
  /** HBase may not list this peer yet, so the watch must not report the peer as removed. */
  isBeingAdded?: true;
  /** The last limit that was set, in MB/s for each region server. */
  bandwidthMb?: number;
}

/** Which proofs still count, and which WALs are retained for them. Retention peers are named by their number. */
export interface ProofState {
  /** Writes may have bypassed the WALs, so all tables have to be compared whole again (H19). */
  areAllOutdated: boolean;
  /** Single tables that have to be compared whole again. */
  outdatedTables: TableName[];
  /** The earliest time of the next whole compare of all tables. */
  wholeAgainMs: number;
  renewedAtMs: number;
  /** The newest retention peer, or 0 before the first compare. */
  newestHolder: number;
  /** The highest number that was tried. A window that failed to open has used its number. */
  lastHolder: number;
  /** For each table, the oldest retention peer whose WALs are not compared yet. */
  neededHolders: [table: TableName, holder: number][];
  /** What the last renewal cost, which predicts the compare inside the fence. */
  lastCost?: Omit<WindowCost, 'held'>;
  windowCompareMs: number;
}

/** What operators have asked for, and the run has not finished. */
export interface PendingRequests {
  retries: TableName[];
  /** The tables of `retries` whose rows are repaired instead of copied. */
  repairs: TableName[];
  copyLimits: Omit<ChangeCopyLimits, 'by'>;
  approval?: Approval | undefined;
  moves?: PendingMoves;
  cancel?: CancelMigration | undefined;
  /** The cancel came through Temporal, which then shows the run as cancelled. */
  isCancelledFromOutside?: boolean;
}

/** The alarms that each alert target has received, and whose end it has not received. */
export type AlertedAlarms = [target: string, alarms: Alarm[]][];
