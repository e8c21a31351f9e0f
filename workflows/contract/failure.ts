import { FAILURES, type FailureCode, type FailureDetails, type FailurePlace, type Problem } from './failures.ts';

/** An error of the closed table. Its `message` says what failed and why; the hint of the table says what to do. */
export class Failure extends Error {
  override readonly name = 'Failure';
  readonly code: FailureCode;
  /** The frame of a step adds the cluster when it is not named. */
  place: FailurePlace;
  readonly problems: Problem[];
  /** When a step that only waits for others looks again. It needs no slot of its worker until then. */
  readonly retryAfterMs: number | undefined;
  /** May heal by itself, but the step has failed so often in a row that its workflow has to show it. */
  isLastTry = false;

  constructor(
    code: FailureCode,
    message: string,
    place: FailurePlace = {},
    options: { cause?: unknown; problems?: Problem[]; retryAfterMs?: number } = {},
  ) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.place = place;
    this.problems = options.problems ?? [];
    this.retryAfterMs = options.retryAfterMs;
  }

  get retryable(): boolean {
    return FAILURES[this.code].retry;
  }

  toDetails(): FailureDetails {
    return { code: this.code, ...this.place, ...(this.problems.length > 0 ? { problems: this.problems } : {}) };
  }
}

/** Whether HBase or a file system has answered with this failure. Otherwise the request may never have reached them. */
export function isAnswer(error: unknown): error is Failure {
  return error instanceof Failure && !error.code.startsWith('ssh.') && !error.code.startsWith('agent.');
}
