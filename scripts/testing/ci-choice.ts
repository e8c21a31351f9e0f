/** Chooses the files that CI runs after `npm test`, and says why. */
import { isInSource, toTestPath, type CiSet } from './ci-sets.ts';
import type { Results } from './results.ts';
import { estimateSeconds, type Shard } from './shards.ts';
import { toKey, type SuiteFile, type TestFile } from './suites.ts';
import { formatSeconds } from './tally.ts';

/** The most that CI chooses, by the recorded durations. With `npm test` and the demo it fits into CI's 45 minutes. */
export const BUDGET_SECONDS = 16 * 60;

/** The chosen files may take this much longer than expected. */
const MARGIN = 1.5;

interface Machine {
  /** What is left of CI's time. */
  leftSeconds: number;
  /** The files on real clusters that have just run here. */
  timed: readonly TestFile[];
  record: Results;
  /** The record, together with the results of this clone. */
  results: Results;
}

/** A slow machine gets less, so that CI ends in time there too. */
export function fitBudget({ leftSeconds, timed, record, results }: Machine): number {
  const keys = timed.map(toKey).filter((key) => record.has(key));
  const sum = (of: Results): number => keys.reduce((total, key) => total + (of.get(key)?.seconds ?? 0), 0);
  const slowdown = keys.length === 0 ? 1 : Math.max(1, sum(results) / sum(record));
  return Math.min(BUDGET_SECONDS, Math.max(0, leftSeconds) / (slowdown * MARGIN));
}

export interface CiQuestion {
  sets: readonly CiSet[];
  files: readonly SuiteFile[];
  /** The committed results. */
  record: Results;
  /** @default BUDGET_SECONDS */
  budgetSeconds?: number;
}

interface Candidate {
  file: SuiteFile;
  setName: string;
}

export interface CiChoice {
  /** Each set of tests whose sources have changed, with those changed files. */
  changedSets: { set: CiSet; paths: string[] }[];
  chosen: Candidate[];
  /** The files of those sets that do not fit into the budget. */
  left: Candidate[];
  budgetSeconds: number;
}

/**
 * Takes each test file that still fits into the budget, in this order: the `first` files of the changed sets, the test
 * files that were edited themselves, and the `more` files of the changed sets.
 */
export function chooseForCi(changed: readonly string[], question: CiQuestion): CiChoice {
  const { sets, files, record, budgetSeconds = BUDGET_SECONDS } = question;
  const changedSets = sets
    .map((set) => ({ set, paths: changed.filter((path) => set.sources.some((source) => isInSource(path, source))) }))
    .filter(({ paths }) => paths.length > 0);
  const toCandidates = (set: CiSet, names: string[]): Candidate[] =>
    names.map((name) => ({ file: getFile(name, files), setName: set.name }));
  const isEdited = (name: string): boolean => changed.includes(toTestPath(name));
  const ranked = [
    ...changedSets.flatMap(({ set }) => toCandidates(set, set.first)),
    ...sets.flatMap((set) => toCandidates(set, [...set.first, ...set.more].filter(isEdited))),
    ...changedSets.flatMap(({ set }) => toCandidates(set, set.more)),
  ];
  const chosen: Candidate[] = [];
  const left: Candidate[] = [];
  for (const candidate of ranked) {
    if ([...chosen, ...left].some(({ file }) => file === candidate.file)) continue;
    const fits = estimateTotalSeconds([...chosen, candidate], record) <= budgetSeconds;
    (fits ? chosen : left).push(candidate);
  }
  return { changedSets, chosen, left, budgetSeconds };
}

/**
 * Finds a test file. If it runs with several storages, this returns the first entry, which uses the default clusters.
 */
function getFile(name: string, files: readonly SuiteFile[]): SuiteFile {
  const file = files.find(({ path }) => path === toTestPath(name));
  if (file === undefined) throw new Error(`scripts/testing/ci-sets.ts names ${name}, which does not exist.`);
  return file;
}

/** One shard for each project, so that the project's pair of clusters starts only once. */
export function toShards(files: readonly SuiteFile[]): Shard[] {
  return [...Map.groupBy(files, ({ project }) => project)].map(([name, ofProject]) => ({ name, files: ofProject }));
}

function estimateTotalSeconds(candidates: readonly Candidate[], record: Results): number {
  const shards = toShards(candidates.map(({ file }) => file));
  return shards.reduce((sum, { files }) => sum + estimateSeconds(files, record), 0);
}

export function formatChoice(
  { changedSets, chosen, left, budgetSeconds }: CiChoice,
  base: string,
  record: Results,
): string {
  const since = `since ${base.slice(0, 10)}`;
  if (chosen.length + left.length === 0) return `The changes ${since} ask for no further test file.`;
  const formatCandidate = ({ file, setName }: Candidate): string => {
    const seconds = record.get(toKey(file))?.seconds ?? file.suite.guessSeconds;
    return `${formatSeconds(seconds).padStart(7)}  ${file.path} (${setName})`;
  };
  const total = formatSeconds(estimateTotalSeconds(chosen, record));
  return [
    `Changed ${since}:`,
    ...changedSets.map(
      ({ set, paths }) => `  ${set.name}: ${paths[0]}${paths.length > 1 ? ` and ${paths.length - 1} more` : ''}`,
    ),
    `Chosen, about ${total} of at most ${formatSeconds(budgetSeconds)} with the start of clusters:`,
    ...chosen.map(formatCandidate),
    ...(left.length === 0 ? [] : ['Left to `npm run verify`, because they do not fit:', ...left.map(formatCandidate)]),
  ].join('\n');
}
