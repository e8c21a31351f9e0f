/** Decides whether a recorded test result is valid for a given checkout. */
import type { Checkout } from './checkout.ts';
import type { Results } from './results.ts';
import { toKey, type TestFile } from './suites.ts';

export type Verdict = 'passed' | 'passed on older code' | 'failed' | 'no result';

export interface Standing {
  results: Results;
  checkout: Checkout;
}

/** A failed file stays failed, even after the code has changed, until it passes again. */
export function judgeFile(file: TestFile, { results, checkout }: Standing): Verdict {
  const result = results.get(toKey(file));
  if (result === undefined) return 'no result';
  if (result.outcome === 'failed') return 'failed';
  return result.tree === checkout.getDigest(file) ? 'passed' : 'passed on older code';
}

/** One line for each test of the commit that has failed or has never run, the failures first. */
export function listGaps(files: readonly TestFile[], standing: Standing): string[] {
  const paths = standing.checkout.paths.filter((path) => /^test\/.*\.test\.ts$/.test(path));
  const byPath = Map.groupBy(files, ({ path }) => path);
  return paths
    .flatMap(
      (path) => byPath.get(path)?.map((file) => `${judgeFile(file, standing)}: ${toKey(file)}`) ?? `no result: ${path}`,
    )
    .filter((line) => !line.startsWith('passed'))
    .toSorted();
}
