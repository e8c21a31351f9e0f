import type { TableName } from '../names.ts';
import type { RunRef, StepResult } from '../run.ts';
import type { ChangeCutover, CutoverChangeInput, JudgedWindow } from './cutover-change.ts';
import type { Remark } from './messages.ts';
import type { MigrationPlan } from './plan.ts';
import type { MigrationRequest } from './requests/migrate-tables.ts';
import type { CutoverInput } from './requests/start-cutover.ts';
import type { MoveKind } from './status.ts';

/** Starts the cutover of a standing replication, or another cutover after a rollback. */
export interface StartCutover extends Remark, CutoverInput {}

/**
 * Without `digest`, this message only asks what a failover would lose. Sending it again with the digest from the answer
 * starts the failover.
 */
export interface FailOver extends Remark {
  digest?: string;
  /**
   * The command in the clusters file that switches the clients.
   *
   * @default a person switches them
   */
  switchClients?: string;
}

export interface FailBack extends StartCutover {
  /**
   * Continue even if some of the writes that never reached the target could not be exported.
   *
   * @default false
   */
  giveUpUnshipped?: boolean;
  /**
   * Tables whose clients stay where they are, for example because the former source cannot take them.
   *
   * @default none
   */
  without?: string[];
}

/**
 * The messages that move clients, or that change how they are moved. They are separate from `MESSAGES`, which lists
 * only the messages that every release accepts.
 * WARNING: these names are in recorded histories and in users' scripts; never rename one.
 */
export const MOVE_MESSAGES = {
  startCutover: 'startCutover',
  rollBack: 'rollBack',
  completeMigration: 'completeMigration',
  failOver: 'failOver',
  failBack: 'failBack',
  changeCutover: 'changeCutover',
} as const;

export type MoveMessageName = keyof typeof MOVE_MESSAGES;

export interface MoveMessageBodies {
  startCutover: StartCutover;
  rollBack: Remark;
  completeMigration: Remark;
  failOver: FailOver;
  failBack: FailBack;
  changeCutover: ChangeCutover;
}

/** The operators' unfinished requests about moving the clients. */
export interface PendingMoves {
  /** The settings of `startCutover`, until a step has checked them. */
  unchecked?: CutoverInput | undefined;
  /** The last `changeCutover`, until a step has checked it. */
  cutoverChange?: ChangeCutover | undefined;
  /** Further changes of the rollback window that are queued behind `cutoverChange`, oldest first. */
  laterChanges?: ChangeCutover[] | undefined;
  /** Who has cancelled the cutover or rollback that `status.requested` shows. */
  withdrawnBy?: string | undefined;
  /** A move that was asked for while the cutover waited for its last readers. The way back then begins with it. */
  nextMove?: { move: MoveKind; by: string } | undefined;
  /** Who has ended the rollback window, by `completeMigration`. */
  completedBy?: string | undefined;
  /** A `failOver` without a digest, which asks what a failover would lose. */
  failoverAsked?: FailOver | undefined;
  failback?: FailBack | undefined;
  /** If this run is a failback, who requested it. The run requests its own cutover once the tables are compared. */
  failbackBy?: string | undefined;
}

/**
 * The plan of a way back, which is the run that keeps a rollback possible, and the compare results (proofs) that it
 * inherits from the cutover. With them, a rollback need not compare whole tables again.
 */
export interface HandedOverProofs {
  plan: MigrationPlan;
  /** The WALs of the way back's source are retained from this time on. */
  sinceMs: number;
  /**
   * For each table, the name of an entry in the way back's run record. The entry describes the table as it was when it
   * was proven equal.
   */
  proofs: Record<TableName, string>;
  /** Tables that have changed since their proof in a way that no WAL shows. */
  outdated: TableName[];
}

/** WARNING: these names (with the prefix `hbase.`) are in recorded histories; never rename one. */
export interface MoveSteps {
  /**
   * Validates the cutover settings of a standing replication, and returns the request with those settings. Writes
   * nothing.
   */
  planCutover(input: { run: RunRef; settings: CutoverInput; tables: TableName[] }): Promise<MigrationRequest>;
  /** Validates a `changeCutover`, and returns the parts of the plan that it changes. Writes nothing. */
  planCutoverChange(
    input: CutoverChangeInput,
  ): Promise<Pick<MigrationRequest, 'cutover'> & Pick<MigrationPlan, 'inventoryDigest'> & { window?: JudgedWindow }>;
  /**
   * Runs the preflight from the target to the source, and creates the run record of the way back, the run that keeps a
   * rollback possible. `plan` is absent only in a dry run.
   */
  planWayBack(input: {
    run: RunRef;
    request: MigrationRequest;
    tables: TableName[];
  }): Promise<{ plan?: MigrationPlan }>;
  /**
   * Returns this run's way back, if the way back has a run record. `isUnused` says that the caller assumes that no
   * cutover has happened. The step then fails if this run has cut over after all.
   */
  findWayBack(input: { run: RunRef; isUnused?: true }): Promise<{ wayBack?: RunRef }>;
  /**
   * Makes the cluster that the clients move to retain its WALs, so that a rollback can find every row written there.
   */
  watchWayBack(input: { run: RunRef }): Promise<StepResult>;
  /** Once the cutover is committed, turns the cutover's proofs into the first proofs of the way back. */
  handOverProofs(input: {
    run: RunRef;
    epoch: number;
    tables: { table: TableName; proof?: string | undefined }[];
  }): Promise<HandedOverProofs | { plan?: undefined }>;
  /**
   * Lifts the fence that a cutover left on a table of the former source, so that the table accepts the writes that are
   * replicated back to it. An undo restores the fence.
   */
  openToSink(input: { run: RunRef; table: TableName }): Promise<StepResult>;
}

/** The prefix of the notice for a `startCutover` whose settings or preflight have failed. */
export const CUTOVER_REFUSED = 'the cutover was refused';
