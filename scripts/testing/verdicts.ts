/** What a recorded result says about some code. */
import { getDigests, isSameDigests, type Checkout } from './git.ts';
import type { Result, Results } from './results.ts';
import { toKey, type TestFile } from './suites.ts';

export type Verdict = 'passed' | 'passed on older code' | 'failed' | 'no result';

export interface Standing {
  results: Results;
  checkout: Checkout;
}

/** A failure stays one on any code, until the file passes. */
export function judgeResult(result: Result | undefined, isCurrent: (result: Result) => boolean): Verdict {
  if (result === undefined) return 'no result';
  if (result.outcome === 'failed') return 'failed';
  return isCurrent(result) ? 'passed' : 'passed on older code';
}

/** Judges against the checkout. While its code is not committed, every pass is one on older code. */
export function judgeFile(file: TestFile, { results, checkout }: Standing): Verdict {
  return judgeResult(results.get(toKey(file)), (result) => isSameDigests(result, getDigests(file, checkout)));
}
