import type { Remark } from '../../../contract/migration/messages.ts';
import type { MessageVerdict } from '../../take-message.ts';
import type { Body } from './message-bodies.ts';
import type { OperatorRequests } from './operator-requests.ts';
import { kindOf } from '../run-kind.ts';

/**
 * The rule for one message that an operator can send as a signal or as an update. A rule is synchronous, because update
 * validators cannot wait.
 */
export interface MessageRule {
  /** The Web UI shows the first line as the summary. */
  description: string;
  /**
   * Validates a message. Nothing changes until the verdict's `accept` is called, which returns a description of its
   * effect.
   */
  readonly judge: (requests: OperatorRequests, body: unknown) => MessageVerdict;
}

interface Spec<B> {
  description: string;
  body: Body<B>;
  refuse: (requests: OperatorRequests, body: B) => string | undefined;
  accept: (requests: OperatorRequests, body: B) => string;
  /** Issues the markers of patches before a signal is accepted. The validator of an update must not do that. */
  markSignal?: (requests: OperatorRequests, body: B) => void;
}

export const defineRule = <B>({ description, body, refuse, accept, markSignal }: Spec<B>): MessageRule => ({
  description: `${description}\nJSON: ${body.example}`,
  judge: (requests, raw) => {
    const parsed = body.read(raw);
    if (parsed === undefined) return { refused: `the body must be ${body.example}` };
    const refused = refuse(requests, parsed);
    if (refused !== undefined) return { refused };
    return { accept: () => accept(requests, parsed), markSignal: () => markSignal?.(requests, parsed) };
  },
});

export const refusePastMark = (requests: OperatorRequests): string | undefined =>
  requests.isPastNoReturn ? 'the mark is set: the migration only goes forward now' : undefined;
export const refuseAtEnd = (requests: OperatorRequests): string | undefined =>
  requests.isEndingOrEnded
    ? `the migration is ${requests.tracker.status.phase}`
    : requests.cancel && 'it is already being cancelled';
export const refuseStanding = ({ tracker }: OperatorRequests): string | undefined =>
  kindOf(tracker.status).isStanding && tracker.status.requested === undefined
    ? 'no one has asked this replication for a cutover; send startCutover first'
    : undefined;
export const who = ({ by }: Remark): string => by ?? 'someone';
