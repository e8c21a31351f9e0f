import type { FailureCode } from '../../../contract/failures.ts';
import type { Blocker } from '../../../contract/findings.ts';
import { CHANGE_REFUSED, type ChangeCutover, CHANGING_CUTOVER } from '../../../contract/migration/cutover-change.ts';
import type { FailoverStatus } from '../../../contract/migration/failover.ts';
import type {
  Approval,
  CancelMigration,
  ChangeCopyLimits,
  Resume,
  RetryTable,
} from '../../../contract/migration/messages.ts';
import { READERS } from '../../../contract/migration/moved-tables.ts';
import type { PendingMoves } from '../../../contract/migration/moves.ts';
import { NO_TWIN, PLAN_OUTDATED } from '../../../contract/migration/run-watch.ts';
import type { PendingRequests } from '../../../contract/migration/run-state.ts';
import type { MoveKind } from '../../../contract/migration/status.ts';
import { TARGET_WRITES } from '../../../contract/migration/target-writes.ts';
import { toIso } from '../../../contract/quantities.ts';
import { listNewTables, stuckTables } from '../status/readiness.ts';
import type { MigrationStatusTracker } from '../status/status-tracker.ts';
import { kindOf } from '../run-kind.ts';

/** Tells an operator how to end an undo that is stuck. On the command line, this message is `cancel --give-up`. */
export const HOW_TO_GIVE_UP =
  'cancelMigration with {"giveUp": true}: the run ends, and clean can remove the rest later';

/** The blockers that `resume` lifts. */
export const RESUMABLE = [
  'paused',
  'rejected',
  'approval-expired',
  'disk',
  'watch',
  'held',
  'quiet-hours',
  NO_TWIN,
  PLAN_OUTDATED,
  TARGET_WRITES,
];
/**
 * Lifting these blockers is a deliberate decision, so `resume` must name their code. A `resume` that was meant for
 * another blocker must not lift them.
 */
const BY_NAME_ONLY = new Set(['rejected', 'quiet-hours', NO_TWIN, PLAN_OUTDATED, TARGET_WRITES]);

interface Settings {
  /** Called when the approval changes. The approval is not stored in the status, but it affects what is shown. */
  onApproval?: () => void;
  mayHaveMark?: boolean;
}

/** The operators' pending requests. The message handlers write them, and the phases read and clear them. */
export class OperatorRequests {
  readonly tracker: MigrationStatusTracker;
  /** The tables to be tried again, oldest first. */
  readonly retries: string[] = [];
  /** The tables in `retries` that are to be repaired instead of copied. */
  readonly repairs = new Set<string>();
  /** The operators' changes to `copy` in the request. */
  copyLimits: PendingRequests['copyLimits'] = {};
  cancel: CancelMigration | undefined;
  /** True if the workflow was cancelled through Temporal, which then shows it as cancelled. */
  isCancelledFromOutside = false;
  /** Why the run aborted itself, for example because a disk reached its limit. */
  givenUp: Error | undefined;
  clientsSwitchedBy: string | undefined;
  moves: PendingMoves = {};
  /** True if an operator has changed the wave or its settings since the digest for the approval was computed. */
  isEvidenceOutdated = false;
  /** Stops the rollback or the cutover that `status.requested` shows. It is set only while that move runs. */
  stopMove: (() => void) | undefined;
  /** True if a reset may have made the run forget its mark. Use this only in messages, never for a decision. */
  readonly mayHaveMark: boolean;
  /** Stops the work before the mark. */
  stopWork: () => void = () => undefined;
  /** Ends a blocked undo, and leaves the rest to `clean`. It is set only during an undo. */
  stopUndo: (() => void) | undefined;
  /** A text that says who gave up the undo, and what had blocked it. */
  undoGivenUp: string | undefined;
  #approval: Approval | undefined;
  readonly #onApproval: (() => void) | undefined;

  constructor(tracker: MigrationStatusTracker, { onApproval, mayHaveMark = false }: Settings = {}) {
    this.tracker = tracker;
    this.mayHaveMark = mayHaveMark;
    this.#onApproval = onApproval;
  }

  toPending(): PendingRequests {
    const { retries, repairs, copyLimits, approval, cancel, isCancelledFromOutside, moves } = this;
    return { retries, repairs: [...repairs], copyLimits, approval, cancel, isCancelledFromOutside, moves };
  }

  /** Restores the requests that were pending at continue-as-new. Call this before any handler is registered. */
  restore(pending: PendingRequests): void {
    const { retries, repairs, copyLimits, approval, cancel, isCancelledFromOutside = false, moves = {} } = pending;
    this.retries.push(...retries);
    for (const table of repairs) this.repairs.add(table);
    Object.assign(this, { copyLimits, approval, isCancelledFromOutside, moves });
    if (cancel !== undefined) this.requestCancel(cancel);
    if (this.isFailedOver) this.stopWork();
  }

  get approval(): Approval | undefined {
    return this.#approval;
  }

  set approval(approval: Approval | undefined) {
    this.#approval = approval;
    this.#onApproval?.();
  }

  /** True once the mark says `cut-over`. The run can then only be completed, not undone. */
  get isPastNoReturn(): boolean {
    return this.isFailedOver || this.tracker.status.cutovers.some(({ outcome }) => outcome === 'cut-over');
  }

  get isFailedOver(): boolean {
    return this.tracker.status.failover?.confirmed !== undefined;
  }

  get hasEnded(): boolean {
    return ['done', 'cancelled', 'failed'].includes(this.tracker.status.phase);
  }

  get isEndingOrEnded(): boolean {
    return this.hasEnded || this.tracker.status.phase === 'undoing';
  }

  /** True if an operator has cancelled the run, or the run has aborted itself. */
  get isStopping(): boolean {
    return this.cancel !== undefined || this.givenUp !== undefined;
  }

  /** True while the undo waits for an operator, who may resume it or give it up. */
  get isUndoHeld(): boolean {
    return this.stopUndo !== undefined && this.tracker.isBlockedBy('held');
  }

  /** The answer to a cancel without `giveUp` while the undo waits for an operator. */
  get whyNotGivenUp(): string {
    return `its undo is held: ${this.#describeHeld()}; send resume when that is fixed, or ${HOW_TO_GIVE_UP}`;
  }

  reject(by: string, reason: string | undefined): void {
    this.approval = undefined;
    this.tracker.block({
      code: 'rejected',
      message: `rejected by ${by}${reason === undefined ? '' : `: ${reason}`}`,
      fix: 'send resume with {"code": "rejected"} to allow approvals again, or cancelMigration',
    });
  }

  pause(by: string): void {
    this.tracker.update({ paused: true });
    this.tracker.block({ code: 'paused', message: `paused by ${by}`, fix: 'send resume' });
  }

  /** The blockers that this `resume` would lift. */
  liftedBy({ code }: Resume): Blocker[] {
    const codes = code === undefined ? RESUMABLE.filter((one) => !BY_NAME_ONLY.has(one)) : [code];
    return this.#listResumable().filter((blocker) => codes.includes(blocker.code));
  }

  /** @returns a text that says which blockers were lifted, and which remain. */
  resume(resume: Resume): string {
    const lifted = this.liftedBy(resume);
    for (const { code, table } of lifted) this.tracker.unblock(code, table);
    if (lifted.some(({ code }) => code === 'paused')) this.tracker.update({ paused: false });
    const gap = lifted.find(({ code }) => code === NO_TWIN);
    if (gap) this.tracker.notice(`${resume.by ?? 'someone'} accepted this gap: ${gap.message}`);
    const changes = lifted.find(({ code }) => code === PLAN_OUTDATED);
    if (changes) this.tracker.notice(`${resume.by ?? 'someone'} accepted these changes. ${changes.message}`);
    for (const blocker of lifted) if (blocker.code === TARGET_WRITES) this.#acceptWrites(resume, blocker);
    const left = this.#listResumable();
    return `lifted ${describe(lifted)}${left.length === 0 ? '' : `; still waiting: ${describe(left)}`}`;
  }

  #acceptWrites({ by = 'someone' }: Resume, { table = '', message }: Blocker): void {
    const writes = this.tracker.getTable(table)?.targetWrites;
    if (writes === undefined) return;
    const forGood = writes.coprocessor !== undefined && ({ isAcceptedForGood: true } as const);
    this.tracker.setTable(table, { targetWrites: { ...writes, acceptedCells: writes.cells, ...forGood } });
    this.tracker.notice(`${by} accepted these writes${forGood ? ', and all later ones' : ''}. ${message}`);
  }

  leaveOut(by: string, tables: readonly string[]): void {
    const stuck = [...stuckTables(this.tracker.status), ...listNewTables(this.tracker.status)];
    for (const table of tables) {
      const { leftBehind = [] } = this.tracker.status;
      if (this.tracker.getTable(table)) this.tracker.setTable(table, { leftOutBy: by });
      else if (!leftBehind.some((one) => one.table === table))
        this.tracker.update({ leftBehind: [...leftBehind, { table, by }] });
      this.tracker.unblockTable(table);
    }
    const how = kindOf(this.tracker.status).isStanding ? 'replicates' : 'cuts over';
    this.tracker.notice(`${by} ${how} without ${tables.join(', ')}`);
    // Leaving out a healthy table invalidates the digest that approvers have seen. Leaving out a stuck table
    // invalidates nothing, because no approval was possible while that table was in the wave.
    if (tables.some((table) => !stuck.includes(table))) this.#outdateEvidence('the wave has changed');
  }

  /** Starts validating new cutover settings, or queues them if an earlier change is still being validated. */
  beginCutoverChange(change: ChangeCutover): void {
    if (this.moves.cutoverChange !== undefined) {
      this.moves.laterChanges = [...(this.moves.laterChanges ?? []), change];
      return;
    }
    const { by = 'someone' } = change;
    this.moves.cutoverChange = change;
    this.tracker.block({ code: CHANGING_CUTOVER, message: `the settings that ${by} has sent are being checked` });
    this.#dropApproval(`${by} is changing the cutover`);
  }

  /**
   * Ends the check of a change. Does nothing if no change is being checked.
   *
   * @param failure says why the change was refused.
   */
  endCutoverChange(failure?: { code: FailureCode; message: string }): void {
    if (this.moves.cutoverChange === undefined) return;
    this.moves.cutoverChange = undefined;
    this.tracker.unblock(CHANGING_CUTOVER);
    if (failure !== undefined) this.tracker.notice(`${CHANGE_REFUSED}: ${failure.code}: ${failure.message}`, failure);
    this.#outdateEvidence('the cutover has changed');
    const next = this.moves.laterChanges?.shift();
    if (next !== undefined) this.beginCutoverChange(next);
  }

  retry({ table, repair }: RetryTable): void {
    this.retries.push(table);
    if (repair === true) this.repairs.add(table);
    this.tracker.notice(`${table} will be ${repair === true ? 'repaired' : 'tried again'}`);
  }

  changeCopyLimits({ by: _by, ...limits }: ChangeCopyLimits, by: string): string {
    this.copyLimits = { ...this.copyLimits, ...limits };
    const changed = Object.entries(limits).map(([name, value]) => `${name} ${value}`);
    this.tracker.notice(`${by} changed the limits: ${changed.join(', ')}`);
    return `from now on: ${changed.join(', ')}`;
  }

  requestMove(move: MoveKind, by: string): void {
    // The status still has the direction of the last cutover, so it can show this move only once the way back begins.
    if (this.tracker.isBlockedBy(READERS)) return void (this.moves.nextMove = { move, by });
    this.tracker.update({ requested: { move, by, at: toIso(Date.now()) } });
    this.tracker.notice(
      `${by} asked for the ${move} from ${this.tracker.status.source} to ${this.tracker.status.target}`,
    );
  }

  /** Records that the failover is confirmed, and stops the replication's phases without undoing their work. */
  confirmFailover(failover: FailoverStatus, by: string): void {
    this.tracker.update({ failover: { ...failover, confirmed: { by, at: toIso(Date.now()) } } });
    this.#refuseCutoverChanges('The replication fails over.');
    this.stopWork();
  }

  withdrawMove(by: string): void {
    this.moves.withdrawnBy = by;
    this.tracker.update({ canCutOver: false });
    this.stopMove?.();
  }

  /**
   * Clears the request for a rollback or a cutover. Call this when it has set its mark, or was refused or cancelled.
   */
  endMove(): void {
    if (this.isPastNoReturn && this.moves.withdrawnBy !== undefined)
      this.tracker.notice('cancel was refused: the mark was set first, the clients move now');
    this.#refuseCutoverChanges('The move that it was meant for has ended.');
    // The next `startCutover` of a replication brings its own settings.
    if (kindOf(this.tracker.status).isStanding && !this.isPastNoReturn)
      this.tracker.update({ changedCutover: undefined });
    this.moves = { ...this.moves, unchecked: undefined, withdrawnBy: undefined };
    this.tracker.update({ requested: undefined });
  }

  /** Clears the requests. Call this when the workflow goes on with a different run, such as a way back. */
  forgetRun(): void {
    this.retries.length = 0;
    this.repairs.clear();
    this.moves = { ...this.moves, cutoverChange: undefined, laterChanges: undefined };
    this.tracker.update({ changedCutover: undefined });
    Object.assign(this, { approval: undefined, copyLimits: {}, clientsSwitchedBy: undefined });
  }

  /** Stops the work before the mark. `withUndo` then undoes that work, and the run ends as cancelled. */
  requestCancel(cancel: CancelMigration): void {
    this.cancel = cancel;
    this.#stop();
  }

  /** Like `requestCancel`, but it is the run's own decision, and the run ends as failed. */
  giveUp(why: Error): void {
    this.givenUp = why;
    this.#stop();
  }

  giveUpUndo(by: string): void {
    this.undoGivenUp = `${by} gave up its undo, which was held: ${this.#describeHeld()}`;
    this.tracker.notice(this.undoGivenUp);
    this.stopUndo?.();
  }

  /** Handles a cancel through Temporal. Its sender cannot get a response, so a refusal becomes a notice. */
  cancelFromOutside(): void {
    if (this.isUndoHeld) this.tracker.notice(`cancel was refused: ${this.whyNotGivenUp}`);
    else if (this.isPastNoReturn)
      this.tracker.notice('cancel was refused: the mark is set, the migration only goes forward now');
    // A way back has no migration to undo, so a cancel only closes it.
    else if (this.tracker.status.wayBack !== undefined) {
      this.moves.completedBy ??= 'Temporal';
      if (this.tracker.status.requested !== undefined) this.withdrawMove('Temporal');
    } else if (!this.isEndingOrEnded) {
      this.isCancelledFromOutside = true;
      this.requestCancel(this.cancel ?? { by: 'Temporal' });
    }
  }

  /** Drops a cancel that came too late, because the step that was setting the mark has succeeded. */
  forgetCancel(): void {
    if (this.cancel === undefined) return;
    this.cancel = undefined;
    this.isCancelledFromOutside = false;
    this.tracker.unblock('cancelling');
    this.tracker.enter('cutting-over');
    this.tracker.notice('cancel was refused: the mark was set first, the migration only goes forward now');
  }

  #refuseCutoverChanges(message: string): void {
    while (this.moves.cutoverChange !== undefined) this.endCutoverChange({ code: 'message.refused', message });
  }

  #outdateEvidence(why: string): void {
    this.isEvidenceOutdated = true;
    this.#dropApproval(why);
  }

  #dropApproval(why: string): void {
    const by = this.approval?.by ?? 'automatic';
    if (by !== 'automatic') this.tracker.notice(`the approval by ${by} is no longer valid: ${why}; approve again`);
    this.approval = undefined;
  }

  #stop(): void {
    this.tracker.update({ canCutOver: false });
    this.tracker.enter('cancelling');
    this.stopWork();
  }

  #listResumable(): Blocker[] {
    return this.tracker.status.blockers.filter(({ code }) => RESUMABLE.includes(code));
  }

  #describeHeld(): string {
    const held = this.tracker.status.blockers.filter(({ code }) => code === 'held');
    return held.map(({ message }) => message).join('; ');
  }
}

function describe(blockers: readonly Blocker[]): string {
  return blockers.map(({ code, message }) => `${code} (${message})`).join(', ');
}
