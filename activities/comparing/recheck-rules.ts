/** How often, and for how long, a row that differed is read again. */
import type { Comparison } from './comparison.ts';

export interface RecheckRules {
  /**
   * A difference is real after this many consecutive checks in which neither side changed and replication was caught
   * up.
   */
  checks: number;
  firstPauseMs: number;
  maxPauseMs: number;
  timeLimitMs: number;
  /**
   * The number of initial checks that do not wait for replication, made only if few rows differ. Most rows arrive or
   * change during these checks.
   */
  quickChecks?: number;
  /**
   * If set, a difference is real once either side has stayed the same for `checks` checks, even if the other side keeps
   * changing. The writes to the changing side evidently do not reach the unchanged side.
   */
  needsOneStillSide?: true;
  /**
   * Limits the judging of busy rows, which the source has changed between two checks. Only checks in which replication
   * was caught up count. If absent, such rows stay unjudged.
   */
  busy?: { maxChecks: number; timeLimitMs: number } | undefined;
}

export interface JudgeOptions {
  comparison: Comparison;
  rules: RecheckRules;
  /** Whether replication has shipped everything that was written before this call. */
  isCaughtUp(): Promise<boolean>;
}

/**
 * While clients write, a row that differs is usually still being replicated (HB67). Busy rows get little time, since the
 * next round of the proof reads them again.
 */
export const LIVE_RULES: RecheckRules = {
  checks: 4,
  firstPauseMs: 100,
  maxPauseMs: 5_000,
  timeLimitMs: 600_000,
  quickChecks: 5,
  busy: { maxChecks: 6, timeLimitMs: 15_000 },
};

/**
 * The rules of a live compare that repairs. A slow batch, or a write to the row, starts its count of checks again. That
 * must not leave a busy row unrepaired, for the next round to find.
 */
export const LIVE_REPAIR_RULES: RecheckRules = { ...LIVE_RULES, busy: { maxChecks: 20, timeLimitMs: 120_000 } };

/**
 * The rules for a compare after the drain. No row is in flight then, but the target may acknowledge replicated edits
 * just before it has written them (HB20).
 */
export const EXACT_RULES: RecheckRules = {
  checks: 2,
  firstPauseMs: 50,
  maxPauseMs: 200,
  timeLimitMs: 10_000,
  busy: { maxChecks: 6, timeLimitMs: 10_000 },
};

/** @param check counts from 0. */
export function toPauseMs({ firstPauseMs, maxPauseMs }: RecheckRules, check: number): number {
  return Math.min(firstPauseMs * 2 ** check, maxPauseMs);
}
