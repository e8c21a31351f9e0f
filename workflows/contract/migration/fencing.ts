import type { StepResult, RunRef } from '../run.ts';
import type { PeerId, TableName } from '../names.ts';
import type { ChangedCutover, Decisions } from './cutover-change.ts';
import type { MigrationRequest } from './requests/migrate-tables.ts';

export interface AttemptMark extends Mark {
  epoch: number;
}

/** What the run record on the source says about cutover attempts. Resetting the workflow does not change it. */
export interface RunMarks {
  marks: AttemptMark[];
  /** The attempts whose guard may still be running. A guard is a process that lifts the fence if no worker does. */
  guarded: number[];
  /** The tables that the run has fenced and not unfenced. */
  fenced: TableName[];
  /** The run's peers that are not removed yet. */
  peerIds: PeerId[];
  /** The IDs of the workflows that are still copying a table, out of those that `readMarks` was asked about. */
  copying?: string[];
  /** The settings with which an attempt cut over, if an operator had changed them. */
  changedCutover?: ChangedCutover | undefined;
  /** True if an attempt has created the run record for a rollback, and that record still exists. */
  hasWayBackRecord?: true;
  /** True if the run record no longer exists. The record is the last thing that a run removes, so the run has ended. */
  isGone: boolean;
  /** True if the record lists no change on either cluster, so that an undo only has to release the reserved tables. */
  isEmpty: boolean;
}

export interface CutoverForecast {
  fits: boolean;
  predictedPauseMs: number;
  predictedUnfenceMs: number;
  /** How long the guard process waits, once it is ready, before it lifts the fence. */
  guardDeadlineMs: number;
  /**
   * A `maxWritePause` that would fit. Absent if the forecast fits, or if replication is too far behind for an estimate.
   */
  neededBoundMs?: number;
  /**
   * True if the forecast would fit without the durations that this run has measured, which a stalled server may have
   * inflated. A cutover is then refused, but a rehearsal is allowed, so that they can be measured again.
   */
  canRehearse?: true;
  reason: string;
  /** Absent if replication is too far behind. */
  rehearsed?: Rehearsed;
}

/** The durations of some cutover steps, just measured by trying those steps without a fence. */
export interface Rehearsed {
  /**
   * The time to alter the marker table, which has one empty region on each server. A fence that reopens the regions of
   * real tables takes at least as long.
   */
  reopenMs: number;
  drainMs: number;
  clocksMs: number;
  /**
   * The number of the source's region servers, and the time of one request to the more distant gateway. Releases up to
   * 0.5.0 report neither.
   */
  servers?: number;
  roundTripMs?: number;
}

/** The durations from a trial without a fence that ran in parallel with the last compare of newly written rows. */
export interface RecentRehearsal extends Rehearsed {
  /**
   * How long writes have gone unchecked: the time since the last compare of newly written rows began to read its WALs.
   * Absent if newly written rows will be compared once more before the fence.
   */
  unprovenMs?: number | undefined;
}

/** How long writers waited in an attempt of `approve --rehearse`. */
export interface RehearsedPause {
  fenceMs: number;
  drainMs: number;
  /** The time from the start of the pause until the mark would have been set, minus `fenceMs` and `drainMs`. */
  restMs: number;
  /** The time to lift the fence. Absent in rehearsals of releases before 0.6.0. */
  unfenceMs?: number | undefined;
}

/** Whether this kind of fence reopens regions. `command` and `hold` do not, as they alter no table during the pause. */
export function reopensRegions(fence: FenceInput['fence']): fence is 'readonly' | 'disable' {
  return fence === 'readonly' || fence === 'disable';
}

export interface FenceInput {
  run: RunRef;
  epoch: number;
  fence: MigrationRequest['cutover']['fence'];
  /** The name of the command of an application fence. */
  command?: string;
  tables: { table: TableName; readOnlyBefore: boolean }[];
}

export interface FenceTablesInput extends FenceInput {
  /** What operators have changed since the plan, to be stored in the run record. Absent if they changed nothing. */
  decisions?: Decisions | undefined;
  /**
   * The time limit for fencing all tables. If they would take longer at the current pace, the step fences no further
   * table and fails. A slower fence could not be lifted again within `maxWritePause`.
   */
  mostMs?: number;
}

export interface FenceResult {
  changed: boolean;
  /** The source's clock after the fence was proven. */
  provenAtMs: number;
  regions: number;
}

export interface ArmedGuard extends StepResult {
  /**
   * How long the arming of the guards took. A guard's deadline may have been running for this long, so the workflow
   * subtracts it from its own time limit for the pause.
   */
  armedForMs?: number;
  /** Why only one guard runs, although the clusters file names a second gateway. */
  alone?: string;
  /**
   * The task queue on which the plugin runs the steps that writers wait for. Absent if the worker has no separate queue
   * for them.
   */
  urgentTaskQueue?: string;
}

export interface StoppedGuard extends StepResult {
  /** The time from when the guard was ready until it lifted the fence, by a monotonic clock. Absent if it did not. */
  openedAfterMs?: number;
  /**
   * The reasons why some guards may still be running. Set only after the attempt has cut over, because a guard can no
   * longer lift the fence then. The remaining guards are stopped when the run ends.
   */
  silent?: string[];
}

export interface FencedTables extends FenceResult {
  /** How long ago the first fence was submitted. Writes may have been refused since then. */
  fencedForMs?: number;
  /** The time when the first fence was submitted, by the worker's clock. */
  firstFenceAtMs?: number;
  /**
   * The earliest time that a source server's clock showed right after the fence. Set only if a command has fenced the
   * application, and `proveQuiet` must still check that its writes have stopped.
   */
  quietSinceMs?: number;
}

export interface UnfencedTables extends FenceResult {
  /** Whether any fence of the attempt was submitted. */
  fenced?: boolean;
}

export type MarkDecision = 'cut-over' | 'unfence';

/** The marker file that commits or aborts a cutover attempt. Whoever creates the file first decides. */
export interface Mark {
  decision: MarkDecision;
  by: string;
  at: string;
}
