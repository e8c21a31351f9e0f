import { describeNotYet, toFailoverSwitch } from '../../../contract/migration/describe-switch.ts';
import { HOW_TO_GIVE_UP_WRITES, listMovedTables } from '../../../contract/migration/failover.ts';
import { READERS } from '../../../contract/migration/moved-tables.ts';
import type { FailBack, FailOver } from '../../../contract/migration/moves.ts';
import { defineRule, refuseAtEnd, refusePastMark, who } from './define-rule.ts';
import { readBody } from './message-bodies.ts';
import type { OperatorRequests } from './operator-requests.ts';
import { kindOf } from '../run-kind.ts';

export const failOverRule = defineRule<FailOver>({
  description:
    'Show in status.failover up to when the target has all writes. With the "digest" shown there, move the clients without the source.',
  body: readBody.failOver,
  refuse: refuseFailover,
  accept: (requests, message) => {
    const { tracker } = requests;
    const { failover, target } = tracker.status;
    if (message.digest !== undefined && failover !== undefined) {
      requests.confirmFailover(failover, who(message));
      return `failing over: ${target} is being opened; ${describeNotYet(toFailoverSwitch(tracker.status))}`;
    }
    requests.moves.failoverAsked = message;
    tracker.update({ failover: undefined });
    return `asking ${target} up to when it has all writes; nothing changes until the digest is sent`;
  },
});

function refuseFailover(requests: OperatorRequests, { digest, switchClients }: FailOver): string | undefined {
  const { failover, phase, tables } = requests.tracker.status;
  if (!kindOf(requests.tracker.status).isStanding) return 'only a standing replication can fail over';
  if (failover?.confirmed) return `${failover.confirmed.by} has failed over already`;
  const refused = refusePastMark(requests) ?? refuseAtEnd(requests);
  if (refused !== undefined) return refused;
  if (phase === 'planning' && tables.length === 0) return 'too early: the run has no plan yet';
  if (digest === undefined) return requests.moves.failoverAsked && 'the target is being asked already';
  if (failover === undefined) return 'send it without a digest first, and read status.failover';
  if (switchClients !== undefined && switchClients !== failover.switchClients)
    return 'switchClients is part of what the digest confirms; send it without a digest first';
  return digest === failover.digest ? undefined : `the digest is out of date; status shows ${failover.digest}`;
}

export const failBackRule = defineRule<FailBack>({
  description: 'After a failover: replicate to the former source, and then ask for the approval of a cutover to it.',
  body: readBody.failBack,
  refuse: refuseFailback,
  accept: (requests, message) => {
    requests.moves.failback = message;
    const { source, target, failover } = requests.tracker.status;
    const hasExport = failover?.unshipped?.tables.some(({ rows }) => rows > 0) === true;
    const later = hasExport ? '. Exported writes that are not applied by now need new timestamps' : '';
    return `the failback is checked; then ${target} is replicated to ${source}, and the run asks for an approval${later}`;
  },
});

function refuseFailback(
  { tracker, moves }: OperatorRequests,
  { giveUpUnshipped, without = [] }: FailBack,
): string | undefined {
  const { failover, source, phase } = tracker.status;
  if (failover?.confirmed === undefined) return 'there was no failover';
  if (moves.completedBy !== undefined) return `${moves.completedBy} has ended this run`;
  if (moves.failback !== undefined) return 'a failback was asked for already';
  if (failover.returned === undefined) return `${source} has not answered yet, so it still has its peers and no fence`;
  const moved = listMovedTables(failover);
  const unknown = without.filter((table) => !moved.includes(table));
  if (unknown.length > 0) return `the failover has not moved ${unknown.join(', ')}`;
  if (without.length > 0 && moved.every((table) => without.includes(table)))
    return 'no table would be left; send completeMigration instead';
  if (giveUpUnshipped === true) return undefined;
  const { unshipped } = failover;
  if (unshipped === undefined)
    return `the writes that never arrived are not exported yet; wait, or ${HOW_TO_GIVE_UP_WRITES}`;
  if (unshipped.gaps)
    return `the export may lack writes: ${unshipped.gaps.join('; ')}. A failback keeps a snapshot of each table; to continue, ${HOW_TO_GIVE_UP_WRITES}`;
  return phase === 'failed-over' || tracker.isBlockedBy(READERS)
    ? undefined
    : `the peers of ${source} are not removed yet`;
}
