import { ApplicationFailure, defineSignal, defineUpdate, setHandler } from '@temporalio/workflow';
import type { FailureCode } from '../contract/failures.ts';

/** `accept` carries out the message, and returns the reply to its sender. */
export type MessageVerdict = Acceptance | { refused: string };

interface Acceptance {
  accept(): string;
  /** Issues the markers of patches before a signal is accepted. An update has none. */
  markSignal?(): void;
}

interface MessageTaker {
  description: string;
  /** Must not change any state, since it is also the update's validator. */
  judge(body: unknown): MessageVerdict;
  /** A further reason to refuse an update. A replay skips validators, so this may become stricter without a patch. */
  refuseUpdate?(body: unknown): string | undefined;
  notice(message: string): void;
  /** Code of a refusal. @default `message.refused` */
  getCode?(): FailureCode;
}

/**
 * Registers a message both as a signal and as an update. The sender of an update gets the answer at once. A refused
 * signal becomes a notice in the status.
 */
export function takeMessage(name: string, { description, judge, refuseUpdate, notice, getCode }: MessageTaker): void {
  const requireAccepted = (body: unknown, refused?: string) => {
    const judged = refused === undefined ? judge(body) : { refused };
    if ('accept' in judged) return judged;
    const code = getCode?.() ?? 'message.refused';
    throw ApplicationFailure.nonRetryable(judged.refused, code, { code });
  };
  const onSignal = (body: unknown): void => {
    const judged = judge(body);
    if ('refused' in judged) return notice(`${name} was refused: ${judged.refused}`);
    judged.markSignal?.();
    judged.accept();
  };
  setHandler(defineSignal<[unknown]>(name), onSignal, { description });
  setHandler(defineUpdate<string, [unknown]>(name), (body) => requireAccepted(body).accept(), {
    description,
    validator: (body) => void requireAccepted(body, refuseUpdate?.(body)),
  });
}
