/** The order in which `npm run verify` runs what has not passed on this tree. */
import { findCommit, listChanges, listRecentChanges } from './git.ts';
import { measureReach, readImporters } from './reach.ts';
import type { Result, Results } from './results.ts';
import { toKey, type TestFile } from './suites.ts';

/** Nearly every test reaches nearly every source over more imports than these, so such a path says nothing. */
const TOUCHING_IMPORTS = 2;

export const hasPassedOn = (tree: string | undefined, result: Result | undefined): boolean =>
  result?.outcome === 'passed' && result.tree === tree;

/** First what has failed, then what recent changes touch, nearest first, then what has waited longest. */
export function sortByUrgency<File extends TestFile>(
  files: readonly File[],
  { results, distanceOf }: { results: Results; distanceOf: (file: File) => number },
): File[] {
  const ranked = files.map((file) => {
    const result = results.get(toKey(file));
    const rank = result?.outcome === 'failed' ? -1 : Math.min(distanceOf(file), TOUCHING_IMPORTS + 1);
    return { file, rank, at: result?.at ?? '' };
  });
  return ranked.toSorted((a, b) => a.rank - b.rank || a.at.localeCompare(b.at)).map(({ file }) => file);
}

/** The distance of a test from those changes of the last commits that it has not run on yet. */
export function measureRecentReach(results: Results): (file: TestFile) => number {
  const importers = readImporters();
  const recent = new Set([...listRecentChanges(), ...listChanges('HEAD')]);
  const byCommit = new Map<string | undefined, (file: TestFile) => number>();
  return (file) => {
    const commit = results.get(toKey(file))?.commit;
    let distanceOf = byCommit.get(commit);
    if (distanceOf === undefined) {
      const isKnown = commit !== undefined && findCommit(commit) !== undefined;
      const untested = isKnown ? listChanges(commit).filter((path) => recent.has(path)) : [...recent];
      distanceOf = measureReach(untested, importers);
      byCommit.set(commit, distanceOf);
    }
    return distanceOf(file);
  };
}
