import { ActivityFailure, ApplicationFailure, condition, TimeoutFailure } from '@temporalio/workflow';
import { type Cause, describePlace, isCancelled, toCause } from './workflow-failure.ts';
import { FAILURES, isFailureCode } from '../contract/failures.ts';
import { isInterruption } from '../contract/interruptions.ts';
import type { Blocker } from '../contract/findings.ts';
import { formatDuration, toIso } from '../contract/quantities.ts';
import { toMarkdownSummary } from '../contract/markdown.ts';

/** A step that used up its attempts, though what stopped it may heal by itself. */
export interface HeldStep {
  readonly summary: string;
  /** The one table it is about. */
  readonly table?: string;
  /** What failed, where, why, and when it is tried again: of the last round. */
  message: string;
  /** The failure of the last round. */
  cause?: Cause;
}

/** The part of a workflow's status that shows steps which cannot continue. */
export interface HeldStepBoard {
  show(held: HeldStep): void;
  /** It went on, or ended otherwise. */
  clear(held: HeldStep): void;
  /** A person asked for another try at once. */
  isLifted(held: HeldStep): boolean;
  /** Ends the pause between two rounds, in place of a timer. A board that has it keeps an outage out of the history. */
  waitForNextRound?(wait: NextRound): Promise<void>;
}

export interface NextRound {
  cause: Cause;
  /** The least pause, and the longest one between two attempts of a probe. */
  waitMs: number;
  mostMs: number;
  isLifted(): boolean;
}

/** The board of this workflow. A workflow without one fails instead, and its parent starts it again. */
let board: HeldStepBoard | undefined;

export function setHeldStepBoard(ours: HeldStepBoard): void {
  board = ours;
}

export const getHeldStepBoard = (): HeldStepBoard | undefined => board;

/** Shows them as blockers. @returns what tries all of them again at once. */
export function showHeldSteps(publish: (blockers: Blocker[]) => void): () => void {
  const lifted = new WeakSet<HeldStep>();
  const since = new Map<HeldStep, string>();
  const tell = (): void => publish([...since].map(([held, at]) => toBlocker(held, at)));
  setHeldStepBoard({
    show: (held) => {
      lifted.delete(held);
      since.set(held, since.get(held) ?? toIso(Date.now()));
      tell();
    },
    clear: (held) => {
      if (since.delete(held)) tell();
    },
    isLifted: (held) => lifted.has(held),
  });
  return () => {
    for (const held of since.keys()) lifted.add(held);
  };
}

function toBlocker({ table, message }: HeldStep, since: string): Blocker {
  return { code: 'held', message, since, table, fix: 'fix the cause' };
}

/** How long a step waits between two rounds of attempts: longer the longer it holds, or histories grow without end. */
export interface RetryPause {
  leastMs: number;
  mostMs: number;
}

/** Lets a step wait for a person instead of failing its run, for example when a login is refused. */
export interface Patience {
  /** Codes of failures that a person must fix. After such a failure the step waits and is tried again. */
  holdsOn?: RegExp;
  /** Called after each round that failed: others need not wait for it. */
  onHeld?: (() => void) | undefined;
}

const SLOWER_BY = 6;
/** Ten workers that ended one after another in less time were ended by the step itself. */
const DEATHS_MS = 3_600_000;

/** Runs rounds of attempts, each bounded by its retry policy, and shows between them why it holds. */
export async function untilRoundIsGood<T>(
  {
    summary,
    table,
    pause,
    holdsOn,
    onHeld,
  }: { summary: string; table: string | undefined; pause: RetryPause } & Patience,
  round: () => Promise<T>,
): Promise<T> {
  const held: HeldStep = { summary, table, message: '' };
  const startedMs = Date.now();
  for (;;) {
    const roundMs = Date.now();
    try {
      const result = await round();
      board?.clear(held);
      return result;
    } catch (error) {
      if (board === undefined) throw error;
      const isForPerson = !isCancelled(error) && holdsOn?.test(toCause(error).code) === true;
      if (!isUsedUp(error) && !isForPerson) {
        board.clear(held);
        throw error;
      }
      if (isWornOut(error, roundMs)) continue;
      onHeld?.();
      const waitMs = toPauseMs(pause, startedMs);
      const next = board.waitForNextRound
        ? `within ${formatDuration(pause.mostMs)}`
        : `at ${toIso(Date.now() + waitMs)}`;
      const cause = toCause(error);
      Object.assign(held, { cause, message: toMessage(summary, cause, { startedMs, next }) });
      await pauseOn(board, held, { cause, waitMs, mostMs: pause.mostMs });
    }
  }
}

export function toPauseMs({ leastMs, mostMs }: RetryPause, startedMs: number): number {
  return Math.round(Math.min(mostMs, Math.max(leastMs, (Date.now() - startedMs) / SLOWER_BY)));
}

async function pauseOn(shown: HeldStepBoard, held: HeldStep, wait: Omit<NextRound, 'isLifted'>): Promise<void> {
  shown.show(held);
  const isLifted = (): boolean => shown.isLifted(held);
  try {
    if (shown.waitForNextRound) await shown.waitForNextRound({ ...wait, isLifted });
    else await condition(isLifted, wait.waitMs, { summary: toMarkdownSummary(`next try: ${held.summary}`) });
  } catch (error) {
    shown.clear(held);
    throw error;
  }
}

/**
 * True when every attempt of the retry policy has failed, or so many that the step itself gave up though it may heal. False
 * for a final failure, and after a cancellation.
 */
export function isUsedUp(error: unknown): boolean {
  if (!(error instanceof ActivityFailure)) return false;
  const { retryState, cause } = error;
  if (retryState !== 'NON_RETRYABLE_FAILURE') return retryState === 'MAXIMUM_ATTEMPTS_REACHED';
  const code = cause instanceof ApplicationFailure ? (cause.type ?? '') : '';
  return isFailureCode(code) && FAILURES[code].retry;
}

/** Workers that were replaced one after another over hours or days: nothing is wrong with the step. */
export function isWornOut(error: unknown, roundMs: number): boolean {
  return isUsedUp(error) && isWorkerLost(error) && Date.now() - roundMs > DEATHS_MS;
}

function isWorkerLost(error: unknown): boolean {
  const cause = error instanceof ActivityFailure ? error.cause : undefined;
  if (cause instanceof ApplicationFailure) return isInterruption(cause.type);
  return cause instanceof TimeoutFailure && cause.timeoutType === 'HEARTBEAT';
}

function toMessage(summary: string, cause: Cause, { startedMs, next }: { startedMs: number; next: string }): string {
  const since = `it has failed since ${toIso(startedMs)}`;
  return `${summary}${describePlace(cause)}: ${cause.code}: ${cause.message}; ${since}; next try ${next}`;
}
