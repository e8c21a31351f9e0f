/** The messages that release 0.2.0 did not have. A cutover or a failover is carried into the next run of the replication. */
import { MOVE_RULES } from '../../flow/migration/requests/move-rules.ts';
import { OperatorRequests } from '../../flow/migration/requests/operator-requests.ts';
import { MigrationStatusTracker } from '../../flow/migration/status/status-tracker.ts';
import { type MessageVerdict, takeMessage } from '../../flow/take-message.ts';
import { mayHandOverEarly } from './early-hand-over.ts';
import type { Inbox } from './inbox.ts';

const MESSAGES = ['startCutover', 'rollBack', 'completeMigration', 'failOver', 'failBack'] as const;

export function listenForMoves(inbox: Inbox): void {
  for (const name of MESSAGES) {
    takeMessage(name, {
      description: MOVE_RULES[name].description,
      judge: (body) => judgeMove(inbox, name, body),
      // Earlier workers have ignored a signal of this name, so its replay must change nothing.
      notice: (message) => void (mayHandOverEarly() && inbox.live.notice(message)),
    });
  }
}

/** Today's rules judge the message, on a copy of the status. Of what they accept, only a cutover and a failover can occur here. */
function judgeMove(inbox: Inbox, name: (typeof MESSAGES)[number], body: unknown): MessageVerdict {
  const { live, handOver } = inbox;
  const status = { ...live.status, requested: handOver.asked?.requested };
  const requests = new OperatorRequests(new MigrationStatusTracker(status, { publish: () => undefined }));
  requests.cancel = inbox.cancel;
  requests.moves = { ...handOver.asked?.moves };
  const verdict = MOVE_RULES[name].judge(requests, body);
  if ('refused' in verdict) return verdict;
  if (!handOver.isInStep)
    return { refused: 'too early: it began on release 0.2.0, so all its tables must be copied and compared first' };
  return {
    accept: () => {
      if (!handOver.begin()) return 'ignored';
      const answer = verdict.accept();
      handOver.asked = { moves: requests.moves, requested: requests.tracker.status.requested };
      live.notice(`it began on release 0.2.0, so ${name} is carried out by a new run of the workflow`);
      return answer;
    },
  };
}

/** In today's flow a cancel takes back only the cutover, but here it would end the whole replication. */
export function refuseCancelOfMove({ handOver }: Inbox, name: string): MessageVerdict | undefined {
  if (name !== 'cancelMigration' || handOver.asked?.requested === undefined) return undefined;
  return { refused: 'a new run of the workflow is taking over the cutover; send it again in a minute' };
}
