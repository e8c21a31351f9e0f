/** What `npm run verify -- --status` prints. */
import type { Result, Results } from './results.ts';
import { estimateSeconds, type Shard } from './shards.ts';
import { toKey, type SuiteFile } from './suites.ts';
import { formatSeconds } from './tally.ts';
import { hasPassedOn } from './urgency.ts';

export interface Standing {
  results: Results;
  /** The tree of the checkout; undefined if it has uncommitted changes. */
  tree: string | undefined;
}

export function formatStatus(shards: readonly Shard[], standing: Standing): string {
  const { results } = standing;
  const lines = shards.flatMap(({ name, files }) => [
    `${name} (about ${formatSeconds(estimateSeconds(files, results))})`,
    ...files.map((file) => `  ${formatFile(file, results.get(toKey(file)))}`),
  ]);
  const files = shards.flatMap((shard) => shard.files);
  return [...lines, '', formatCounts(files, standing)].join('\n');
}

export function formatCounts(files: readonly SuiteFile[], { results, tree }: Standing): string {
  const found = files.map((file) => results.get(toKey(file)));
  const count = (isSo: (result: Result | undefined) => boolean): number => found.filter(isSo).length;
  const current = count((result) => hasPassedOn(tree, result));
  const earlier = count((result) => result?.outcome === 'passed') - current;
  return (
    `Of ${files.length} files, ${current} passed on this tree and ${earlier} on an earlier one; ` +
    `${count((result) => result?.outcome === 'failed')} failed, and ${count((result) => result === undefined)} have no result.`
  );
}

function formatFile({ path }: SuiteFile, result: Result | undefined): string {
  if (result === undefined) return `${'no result'.padEnd(38)}  ${path}`;
  const { outcome, commit, at, seconds, lastPassedOn } = result;
  const verdict = outcome === 'failed' ? 'FAILED' : outcome;
  const lastPass = lastPassedOn === undefined ? [] : [`(last passed on ${lastPassedOn})`];
  return [verdict, commit, at.slice(0, 10), formatSeconds(seconds).padStart(6), path, ...lastPass].join('  ');
}
