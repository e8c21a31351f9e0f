/** What `npm run verify -- --status` prints. */
import { sortByTime } from './results.ts';
import { estimateSeconds, type Shard } from './shards.ts';
import { toKey, type SuiteFile } from './suites.ts';
import { formatSeconds } from './tally.ts';
import { judgeFile, type Standing, type Verdict } from './verdicts.ts';

const VERDICT_WIDTH = 'passed on older code'.length;

export function formatStatus(shards: readonly Shard[], standing: Standing): string {
  const lines = shards.flatMap(({ name, files }) => [
    `${name} (about ${formatSeconds(estimateSeconds(files, standing.results))})`,
    ...files.map((file) => `  ${formatFile(file, standing)}`),
  ]);
  const files = shards.flatMap((shard) => shard.files);
  const [oldest] = sortByTime(files.flatMap((file) => standing.results.get(toKey(file)) ?? []));
  const age = oldest ? [`The oldest result is from commit ${oldest.commit} (${oldest.at.slice(0, 10)}).`] : [];
  return [...lines, '', ...age, formatCounts(files, standing)].join('\n');
}

export function formatCounts(files: readonly SuiteFile[], standing: Standing): string {
  const verdicts = files.map((file) => judgeFile(file, standing));
  const count = (wanted: Verdict): number => verdicts.filter((verdict) => verdict === wanted).length;
  return (
    `Of ${files.length} files, ${count('passed')} passed on this code and ${count('passed on older code')} on older code; ` +
    `${count('failed')} failed, and ${count('no result')} have no result.`
  );
}

function formatFile(file: SuiteFile, standing: Standing): string {
  const verdict = judgeFile(file, standing);
  const shown = (verdict === 'failed' ? 'FAILED' : verdict).padEnd(VERDICT_WIDTH);
  const result = standing.results.get(toKey(file));
  if (result === undefined) return `${shown}${' '.repeat(46)}${file.path}`;
  const { commit, at, seconds, cpuSeconds, lastPassedOn } = result;
  const cpu = (cpuSeconds === undefined ? '' : `${formatSeconds(cpuSeconds)} CPU`).padStart(10);
  const lastPass = lastPassedOn === undefined ? [] : [`(last passed on ${lastPassedOn})`];
  return [shown, commit, at.slice(0, 10), formatSeconds(seconds).padStart(6), cpu, file.path, ...lastPass].join('  ');
}
