import type { ChangeCutover } from '../../../contract/migration/cutover-change.ts';
import type { Remark } from '../../../contract/migration/messages.ts';
import { READERS } from '../../../contract/migration/moved-tables.ts';
import type { MoveMessageName, StartCutover } from '../../../contract/migration/moves.ts';
import { wasReset } from '../reset/was-reset.ts';
import { isFencing } from '../status/readiness.ts';
import { kindOf } from '../run-kind.ts';
import { defineRule, type MessageRule, refuseAtEnd, refusePastMark, refuseStanding, who } from './define-rule.ts';
import { failBackRule, failOverRule } from './failover-rules.ts';
import { readBody } from './message-bodies.ts';
import type { OperatorRequests } from './operator-requests.ts';
import { markPatch } from '../../retired-patches.ts';

export const MOVE_RULES: Record<MoveMessageName, MessageRule> = {
  startCutover: defineRule<StartCutover>({
    description: 'Cut over a standing replication, or cut over again after a rollback. It asks for an approval first.',
    body: readBody.startCutover,
    refuse: refuseCutover,
    markSignal: markReturn,
    accept: (requests, { by, ...settings }) => {
      if (kindOf(requests.tracker.status).isStanding) requests.moves.unchecked = settings;
      requests.requestMove('cutover', who({ by }));
      return 'the cutover is prepared: the run catches up and compares, and then asks for an approval';
    },
  }),
  rollBack: defineRule<Remark>({
    description: 'Move the clients back, with every write since the cutover. It asks for an approval first.',
    body: readBody.remark,
    refuse: (requests) => {
      const { wayBack } = requests.tracker.status;
      if (wayBack?.isRolledBack === true && wayBack.ended === undefined)
        return `it is rolled back already; send startCutover to move the clients to ${wayBack.to} again`;
      return refuseReturn(requests);
    },
    markSignal: markReturn,
    accept: (requests, remark) => {
      requests.requestMove('rollback', who(remark));
      return 'the rollback is prepared: the run catches up and compares, and then asks for an approval';
    },
  }),
  completeMigration: defineRule<Remark>({
    description: 'Close the way back now, or end a run that has failed over. The clients stay where they are.',
    body: readBody.remark,
    refuse: (requests) =>
      requests.isFailedOver
        ? requests.moves.failback && 'a failback was asked for'
        : (refuseClosed(requests) ?? refuseSecondMove(requests)),
    accept: (requests, remark) => {
      requests.moves.completedBy = who(remark);
      if (requests.isFailedOver) return 'ending without a failback: the report names what is left';
      return 'closing the way back: its peer is removed';
    },
  }),
  failOver: failOverRule,
  failBack: failBackRule,
  changeCutover: defineRule<ChangeCutover>({
    description:
      'Give the cutover another "maxWritePause", "fence", "fenceCommand", "switchClients" or "rollbackWindow". It needs a new approval then.',
    body: readBody.changeCutover,
    refuse: (requests, change) =>
      refusePastMark(requests) ?? refuseAtEnd(requests) ?? refuseStanding(requests) ?? refuseChange(requests, change),
    markSignal: ({ moves }) => {
      if (moves.cutoverChange !== undefined) markPatch('follows-changes');
      markPatch('change-wave');
    },
    accept: (requests, change) => {
      requests.beginCutoverChange(change);
      return 'the new settings are being checked; a notice in the status says whether they are in force';
    },
  }),
};

function refuseChange(requests: OperatorRequests, { rollbackWindow }: ChangeCutover): string | undefined {
  const { tracker, moves } = requests;
  if (isFencing(tracker.status)) return 'too late: the cutover is running; if this attempt fails, send it again';
  if (moves.withdrawnBy !== undefined) return `the ${tracker.status.requested?.move} is being cancelled`;
  // A change is normally refused while an earlier one is being checked. But after a reset, Temporal reapplies all later
  // messages at once. Accept a change of the rollback window in that case, because no one would send it again.
  return rollbackWindow !== undefined && wasReset() ? undefined : refuseSecondChange(requests);
}

function refuseSecondChange({ moves }: OperatorRequests): string | undefined {
  return moves.cutoverChange && `the change by ${who(moves.cutoverChange)} is being checked; send this one after it`;
}

function refuseCutover(requests: OperatorRequests, { by: _by, ...settings }: StartCutover): string | undefined {
  const { wayBack, phase } = requests.tracker.status;
  if (wayBack?.isRolledBack === true) {
    const hasSettings = Object.keys(settings.cutover ?? {}).length + (settings.acceptWarnings?.length ?? 0) > 0;
    return hasSettings ? 'another cutover takes the settings of the first one' : refuseReturn(requests);
  }
  if (wayBack !== undefined) return refuseSecondMove(requests) ?? 'it has cut over already';
  if (!kindOf(requests.tracker.status).isStanding) return 'a migration asks for its approval by itself';
  const isReady = phase === 'replicating';
  return (
    refusePastMark(requests) ??
    refuseAtEnd(requests) ??
    refuseSecondMove(requests) ??
    (isReady ? refuseLostPeer(requests) : `too early: the phase is ${phase}`)
  );
}

function refuseReturn(requests: OperatorRequests): string | undefined {
  const { status } = requests.tracker;
  const refused = refuseClosed(requests) ?? refuseSecondMove(requests) ?? refuseLostPeer(requests);
  if (refused !== undefined) return refused;
  if (status.redirect?.endedBy !== undefined) return 'too early: the redirect is being removed';
  if (status.phase !== 'way-back' && !requests.tracker.isBlockedBy(READERS)) {
    const waits = status.blockers.map(({ message, fix }) => (fix === undefined ? message : `${message} → ${fix}`));
    return [`too early: the cutover has not ended, its phase is ${status.phase}`, ...waits].join('; ');
  }
  return undefined;
}

function markReturn({ tracker }: OperatorRequests): void {
  if (tracker.status.wayBack !== undefined && tracker.isBlockedBy('schema-changed', 'table-dropped'))
    markPatch('safe-recovery');
}

function refuseClosed({ tracker, moves, isStopping }: OperatorRequests): string | undefined {
  const { wayBack } = tracker.status;
  if (wayBack === undefined) return 'there is no way back: it exists after a cutover with `cutover.rollbackWindow`';
  if (wayBack.ended !== undefined) return `there is no way back any more. ${wayBack.ended.message}`;
  const isLate = tracker.status.requested === undefined && Date.now() >= Date.parse(wayBack.until);
  return moves.completedBy !== undefined || isStopping || isLate ? 'the way back is being closed' : undefined;
}

function refuseSecondMove({ tracker, moves }: OperatorRequests): string | undefined {
  const requested = tracker.status.requested ?? moves.nextMove;
  return requested && `${requested.by} has asked for the ${requested.move} already; cancelMigration takes it back`;
}

function refuseLostPeer({ tracker }: OperatorRequests): string | undefined {
  return tracker.status.blockers.find(({ code }) => code === 'peer-changed')?.message;
}
