import { warnOfClientList } from '../../../contract/migration/hold.ts';
import { warnOfWritableCopies } from '../../../contract/migration/redirect-troubles.ts';
import { CHANGING_CUTOVER } from '../../../contract/migration/cutover-change.ts';
import { describeNotYet, describeSwitch } from '../../../contract/migration/describe-switch.ts';
import type {
  Approval,
  CancelMigration,
  ChangeCopyLimits,
  CutOverWithout,
  MessageName,
  Rejection,
  Remark,
  Resume,
  RetryTable,
} from '../../../contract/migration/messages.ts';
import { isPhoenixCatalogue } from '../../../contract/names.ts';
import { toCopyId } from '../reset/forgotten-copies.ts';
import { defineRule, type MessageRule, refuseAtEnd, refusePastMark, refuseStanding, who } from './define-rule.ts';
import { RESUMABLE, type OperatorRequests } from './operator-requests.ts';
import { readBody } from './message-bodies.ts';
import {
  findStop,
  isFencing,
  isProven,
  listLeftOnSource,
  listNewTables,
  stuckTables,
  waveTables,
} from '../status/readiness.ts';
import { toShownStatus } from '../status/shown-status.ts';
import { markPatch } from '../../retired-patches.ts';
import { READERS } from '../../../contract/migration/moved-tables.ts';
import { TARGET_WRITES } from '../../../contract/migration/target-writes.ts';

export const MESSAGE_RULES: Record<MessageName, MessageRule> = {
  approveCutover: defineRule<Approval>({
    description: 'Approve the cutover, bound to the evidence digest that status shows.',
    body: readBody.approval,
    refuse: refuseApproval,
    accept: (requests, approval) => {
      const { status } = requests.tracker;
      if (approval.rehearse === true) {
        requests.approval ??= approval;
        return `approved by ${approval.by}: the rehearsal begins. Writes pause, and the clients stay on ${status.source}`;
      }
      if (isSameApproval(requests, approval)) {
        const advice = describeSwitch(toShownStatus(status, approval));
        return `approved by ${approval.by} already: the cutover continues${advice === undefined ? '' : `; ${advice}`}`;
      }
      requests.approval = approval;
      return `approved by ${approval.by}: the cutover begins; ${describeNotYet(status)}`;
    },
  }),
  rejectCutover: defineRule<Rejection>({
    description: 'Reject the cutover. It waits until resume is sent; then it can be approved again.',
    body: readBody.rejection,
    refuse: (requests) =>
      refuseStanding(requests) ?? refusePastMark(requests) ?? refuseAtEnd(requests) ?? refuseRejection(requests),
    accept: (requests, { by, reason }) => {
      requests.reject(by, reason);
      return `rejected by ${by}: send resume with {"code": "rejected"} to allow approvals again`;
    },
  }),
  pause: defineRule<Remark>({
    description: 'Start no new step until resume. Running steps finish; the source keeps its WALs.',
    body: readBody.remark,
    refuse: (requests) => refusePastMark(requests) ?? refuseAtEnd(requests) ?? refusePause(requests),
    accept: (requests, remark) => {
      requests.pause(who(remark));
      return 'paused';
    },
  }),
  resume: defineRule<Resume>({
    description: 'Continue after a pause, a full disk or a fixed failure; after a rejection only with its code.',
    body: readBody.resume,
    refuse: refuseResume,
    accept: (requests, resume) => requests.resume(resume),
  }),
  retryTable: defineRule<RetryTable>({
    description:
      'Try one quarantined, different or blocked table again. It also adds a new table that matches the request.',
    body: readBody.retryTable,
    refuse: (requests, retry) =>
      refusePastMark(requests) ??
      refuseAtEnd(requests) ??
      refuseRetry(requests, retry.table) ??
      refuseRepair(requests, retry),
    accept: (requests, retry) => {
      requests.retry(retry);
      return `${retry.table} will be ${retry.repair === true ? 'repaired' : 'tried again'}`;
    },
  }),
  cutOverWithout: defineRule<CutOverWithout>({
    description: 'Cut over without these tables; they stay on the source, and take writes there.',
    body: readBody.cutOverWithout,
    refuse: (requests, { tables }) =>
      refusePastMark(requests) ?? refuseAtEnd(requests) ?? refuseLeavingOut(requests, tables),
    markSignal: (requests, { tables }) => {
      if (listHealthy(requests, tables).length > 0) markPatch('change-wave');
    },
    accept: (requests, { by, tables }) => {
      requests.leaveOut(by, tables);
      return `cutting over without ${tables.join(', ')}`;
    },
  }),
  cancelMigration: defineRule<CancelMigration>({
    description:
      'Undo everything and end, or take back a rollback or a started cutover. Refused once the mark is set. With "giveUp": true it ends an undo that is held.',
    body: readBody.cancelMigration,
    refuse: refuseCancel,
    accept: (requests, cancel) => {
      if (requests.isUndoHeld) {
        requests.giveUpUndo(who(cancel));
        return 'the undo is given up: the run ends and names what is left; then clean the run';
      }
      // The cancel may be too late: a step may be setting the mark, or the run may have forgotten the mark in a reset.
      const unless =
        requests.tracker.status.phase === 'cutting-over' || requests.mayHaveMark
          ? ', unless the mark is set first'
          : '';
      const { requested } = requests.tracker.status;
      if (requested !== undefined) {
        requests.withdrawMove(who(cancel));
        return `cancelling the ${requested.move}${unless}; the run itself continues`;
      }
      requests.requestCancel(cancel);
      return `cancelling: everything is undone${unless}`;
    },
  }),
  changeCopyLimits: defineRule<ChangeCopyLimits>({
    description: 'Copy faster or slower from now on. Running copies continue with the new limits.',
    body: readBody.changeCopyLimits,
    refuse: (requests, change) =>
      refusePastMark(requests) ?? refuseAtEnd(requests) ?? refuseDiskLimit(requests, change),
    accept: (requests, change) => requests.changeCopyLimits(change, who(change)),
  }),
  clientsSwitched: defineRule<Remark>({
    description: 'Say that the clients use the target now, when no command does it. It also ends a redirect.',
    body: readBody.remark,
    refuse: refuseSwitched,
    accept: (requests, remark) => {
      const { redirect } = requests.tracker.status;
      if (redirect !== undefined && !requests.tracker.isBlockedBy('clients', READERS)) {
        requests.tracker.update({ redirect: { endedBy: who(remark), ...redirect } });
        const warnings = [warnOfClientList(redirect, Date.now()), warnOfWritableCopies(redirect)];
        return [
          `the redirect ends: a client that still looks its tables up on ${redirect.from} no longer reaches ${redirect.to}`,
          ...warnings.flatMap((warning) => warning ?? []),
        ].join('. Warning: ');
      }
      requests.clientsSwitchedBy = who(remark);
      return 'noted: the clients use the target';
    },
  }),
};

/** An operator who got no response may send the same approval again. */
function isSameApproval({ approval }: OperatorRequests, { by, digest, rehearse = false }: Approval): boolean {
  return approval?.by === by && approval.digest === digest && (approval.rehearse ?? false) === rehearse;
}

function refuseApproval(requests: OperatorRequests, approval: Approval): string | undefined {
  const { by, digest, notAfter } = approval;
  const { status } = requests.tracker;
  const unasked = refuseStanding(requests);
  if (unasked !== undefined) return unasked;
  if (requests.moves.withdrawnBy !== undefined) return 'it is being cancelled';
  if (requests.tracker.isBlockedBy(CHANGING_CUTOVER)) return 'too early: new settings of the cutover are being checked';
  if (isSameApproval(requests, approval)) return requests.cancel && 'it is being cancelled';
  if (status.approvers?.includes(by) === false)
    return `${by} may not approve; only ${status.approvers.join(' or ')} may`;
  if (requests.approval) return `approved already, by ${requests.approval.by}`;
  const rejected = status.blockers.find(({ code }) => code === 'rejected');
  if (rejected) return `${rejected.message}; send resume with {"code": "rejected"} before approving again`;
  if (status.paused) return 'paused; send resume first';
  if (status.phase !== 'awaiting-approval')
    return refusePastMark(requests) ?? refuseAtEnd(requests) ?? `too early: the phase is ${status.phase}`;
  const expired = status.blockers.find(({ code }) => code === 'approval-expired');
  if (expired) return `${expired.message}; send resume before approving again`;
  if (notAfter !== undefined && Date.parse(notAfter) <= Date.now()) return `notAfter ${notAfter} is in the past`;
  const quiet = status.blockers.find(({ code }) => code === 'quiet-hours');
  if (quiet) return `${quiet.message}; approve after them, or first send resume with {"code": "quiet-hours"}`;
  if (digest !== status.evidenceDigest)
    return `the digest that ${by} sent is out of date; status shows ${status.evidenceDigest ?? 'none yet'}`;
  if (!status.canCutOver || !isProven(status))
    return `too early: ${status.blockers.map(({ message }) => message).join('; ')}`;
  return undefined;
}

function refuseSwitched({ tracker }: OperatorRequests): string | undefined {
  const { redirect, requested } = tracker.status;
  if (tracker.isBlockedBy('clients', READERS)) return undefined;
  if (redirect === undefined) return 'the migration does not wait for the clients now';
  return requested && `the ${requested.move} needs the redirect; end it afterwards`;
}

function refuseCancel(requests: OperatorRequests, cancel: CancelMigration): string | undefined {
  const { giveUp = false } = cancel;
  if (requests.isUndoHeld) return giveUp ? undefined : requests.whyNotGivenUp;
  return (
    refusePastMark(requests) ??
    refuseAtEnd(requests) ??
    refuseCancelOfMove(requests, cancel) ??
    (giveUp ? 'there is no undo that is held: nothing to give up' : undefined)
  );
}

function refuseCancelOfMove({ tracker, moves }: OperatorRequests, cancel: CancelMigration): string | undefined {
  const { requested, wayBack, source } = tracker.status;
  if (requested === undefined)
    return (
      wayBack &&
      `the clients use ${source}; send ${wayBack.isRolledBack ? 'startCutover' : 'rollBack'} to move them, or send completeMigration to close the way back`
    );
  if (moves.withdrawnBy !== undefined) return `the ${requested.move} is already being cancelled`;
  return cancel.dropTargetTables === true
    ? `only the ${requested.move} can be cancelled now, which drops nothing`
    : undefined;
}

function refuseRejection({ tracker, approval }: OperatorRequests): string | undefined {
  if (tracker.isBlockedBy('rejected')) return 'rejected already';
  const { phase } = tracker.status;
  if (approval && isFencing(tracker.status))
    return `too late: approved by ${approval.by}; send cancelMigration to stop it`;
  return approval || phase === 'awaiting-approval' ? undefined : `too early: the phase is ${phase}`;
}

function refuseResume(requests: OperatorRequests, resume: Resume): string | undefined {
  if (requests.liftedBy(resume).length > 0) return undefined;
  const { code } = resume;
  if (code !== undefined && !RESUMABLE.includes(code))
    return `resume cannot lift ${code}; it lifts ${RESUMABLE.join(', ')}`;
  if (code !== undefined) return `there is no blocker with the code ${code}`;
  const rejected = requests.tracker.status.blockers.find((blocker) => blocker.code === 'rejected');
  return rejected === undefined
    ? 'nothing waits for resume'
    : `${rejected.message}; only resume with {"code": "rejected"} takes that back`;
}

function refusePause({ tracker }: OperatorRequests): string | undefined {
  if (tracker.status.paused) return 'paused already';
  return isFencing(tracker.status) ? 'too late: the cutover is running' : undefined;
}

const RETRY_PHASES = new Set(['preparing', 'copying', 'verifying', 'awaiting-approval', 'replicating']);

function refuseRetry(requests: OperatorRequests, table: string): string | undefined {
  const row = requests.tracker.getTable(table);
  if (row === undefined && !requests.tracker.isBlockedBy('not-replicated')) return `${table} is not in this migration`;
  if (row?.leftOutBy !== undefined) return `${table} was left out by ${row.leftOutBy}`;
  if (requests.retries.includes(table)) return `${table} will be tried again already`;
  if (listLeftOnSource(requests.tracker.status).includes(table)) return `${table} was left on the source`;
  const { phase, wayBack } = requests.tracker.status;
  if (phase === 'way-back')
    return `nothing is copied or compared while the way back waits; ${wayBack?.isRolledBack ? 'send startCutover' : 'send rollBack'} first`;
  if (!RETRY_PHASES.has(phase)) return `not while the phase is ${phase}`;
  const isCopying = ['preparing', 'copying'].includes(phase);
  if (isCopying && row?.phase !== 'quarantined') return `${table} can be tried again once the other tables are copied`;
  // A table that is not in the status may have been created since the plan. The retry checks that later.
  if (row === undefined) return undefined;
  if (stuckTables(requests.tracker.status).includes(table)) return undefined;
  const stop = findStop(requests.tracker.status);
  return stop === undefined
    ? `${table} is ${row.phase}: there is nothing to try again`
    : `a new copy of ${table} would not help. ${stop.message} What helps: ${stop.fix}`;
}

/** A repair only fixes differing rows. Writes on the target wait for `resume`, and any other problem needs a new copy. */
function refuseRepair({ tracker }: OperatorRequests, { table, repair }: RetryTable): string | undefined {
  if (repair !== true) return undefined;
  const other = tracker.status.blockers.find(
    (blocker) => blocker.table === table && !['verification', TARGET_WRITES].includes(blocker.code),
  );
  if (other !== undefined) return `${table} cannot be repaired, only copied again: ${other.message}`;
  const phase = tracker.getTable(table)?.phase;
  return phase === 'mismatch' ? undefined : `${table} is ${phase}: only a table whose rows differ can be repaired`;
}

function refuseLeavingOut(requests: OperatorRequests, tables: string[]): string | undefined {
  const { status } = requests.tracker;
  const refusals = listHealthy(requests, tables).flatMap((table) => refuseHealthy(requests, table) ?? []);
  if (refusals.length > 0) return refusals.join('; ');
  const left = waveTables(status).filter(({ table }) => !tables.includes(table));
  if (left.length === 0) return 'no table would be left; cancel instead';
  const { phase } = status;
  return RETRY_PHASES.has(phase) || phase === 'way-back' ? undefined : `not while the phase is ${phase}`;
}

function listHealthy({ tracker }: OperatorRequests, tables: string[]): string[] {
  const stuck = new Set([...stuckTables(tracker.status), ...listNewTables(tracker.status)]);
  return tables.filter((table) => !stuck.has(table));
}

function refuseHealthy({ tracker }: OperatorRequests, table: string): string | undefined {
  const { workflowId, tables } = tracker.status;
  const row = tracker.getTable(table);
  if (row === undefined) return `${table} is not in this migration`;
  if (row.leftOutBy !== undefined) return `${table} was left out by ${row.leftOutBy}`;
  if (tables.some((one) => isPhoenixCatalogue(one.table)))
    return `${table} is in one wave with Phoenix's catalogue, which only works together with its tables and indexes`;
  return row.phase === 'copying'
    ? `${table} is being copied. Wait for its copy; or to give it up, cancel the workflow ${toCopyId(workflowId, table)}`
    : undefined;
}

/**
 * Refuses a disk limit that could never trigger, because the disk's size is unknown. Also refuses a limit that is
 * already reached, which would undo days of copying at once. The preflight makes the same checks.
 */
function refuseDiskLimit({ tracker }: OperatorRequests, { diskLimitPercent }: ChangeCopyLimits): string | undefined {
  const { heldWals, source } = tracker.status;
  if (diskLimitPercent === undefined || heldWals === undefined) return undefined;
  const { capacityBytes, freeBytes } = heldWals;
  if (capacityBytes === null || freeBytes === null)
    return `the file system of the WALs of ${source} has no known size, so a disk limit would never act`;
  const usedPercent = Math.floor(((capacityBytes - freeBytes) * 100) / capacityBytes);
  return usedPercent < diskLimitPercent
    ? undefined
    : `the disk of ${source} is ${usedPercent} % full, so a limit of ${diskLimitPercent} % would undo the run at once; choose a higher one, or cancel`;
}
