/** Chooses the files that CI runs after `npm test`, and says why. */
import { isInSource, toTestPath, type CiSet } from './ci-sets.ts';
import { listChanges, listChangesBetween, listCommitsAfter } from './git.ts';
import type { Results } from './results.ts';
import { estimateSeconds, type Shard } from './shards.ts';
import { ROOT, toKey, type SuiteFile } from './suites.ts';
import { formatSeconds } from './tally.ts';

/**
 * CI may take 45 minutes. `npm test`, the demo and the downloads of a first run take about 21 of them. The other 24 are
 * enough for these files even if they take half as long again as recorded.
 */
export const BUDGET_SECONDS = 16 * 60;

export interface CiQuestion {
  sets: readonly CiSet[];
  files: readonly SuiteFile[];
  /** The committed results. */
  record: Results;
  /** Its commit. */
  lastRelease: string;
  /** @default the repository */
  root?: string;
}

interface Candidate {
  file: SuiteFile;
  setName: string;
}

interface Selection {
  /** Each set that a change concerns, with the changed files that are its reason. */
  changedSets: { set: CiSet; paths: string[] }[];
  chosen: Candidate[];
  /** The files of those sets that do not fit into the budget. */
  left: Candidate[];
}

export interface CiChoice extends Selection {
  base: string;
  isBaseRelease: boolean;
}

export function chooseForCi(question: CiQuestion): CiChoice {
  const base = findBase(question);
  const selection = selectForChanges(listChanges(base, question.root), question);
  return { ...selection, base, isBaseRelease: base === question.lastRelease };
}

/**
 * CI is not told which commit it has seen last, so it starts at the last release. The base moves on to a later commit
 * if the record shows that every file which CI chooses there has passed on that commit or after it. A record that is not
 * kept up therefore makes CI run more, never less.
 */
function findBase(question: CiQuestion): string {
  const { record, lastRelease, root = ROOT } = question;
  const commits = listCommitsAfter(lastRelease, root);
  const recorded = new Set([...record.values()].map(({ commit }) => commit));
  let base = lastRelease;
  for (const [index, commit] of commits.entries()) {
    if (!recorded.has(commit)) continue;
    const hasPassedSince = ({ file }: Candidate): boolean => {
      const result = record.get(toKey(file));
      return result?.outcome === 'passed' && commits.includes(result.commit, index);
    };
    if (selectForChanges(listChangesBetween(base, commit, root), question).chosen.every(hasPassedSince)) base = commit;
  }
  return base;
}

/** Goes through the files of the changed sets by rank, and takes each that still fits into the budget. */
export function selectForChanges(
  changed: readonly string[],
  { sets, files, record }: Pick<CiQuestion, 'sets' | 'files' | 'record'>,
): Selection {
  const changedSets = sets
    .map((set) => ({ set, paths: changed.filter((path) => concerns(path, set)) }))
    .filter(({ paths }) => paths.length > 0);
  const ranked = (['first', 'more'] as const).flatMap((part) =>
    changedSets.flatMap(({ set }) => set[part].map((name) => ({ file: getFile(name, files), setName: set.name }))),
  );
  const chosen: Candidate[] = [];
  const left: Candidate[] = [];
  for (const candidate of ranked) {
    if ([...chosen, ...left].some(({ file }) => file === candidate.file)) continue;
    const fits = estimateTotalSeconds([...chosen, candidate], record) <= BUDGET_SECONDS;
    (fits ? chosen : left).push(candidate);
  }
  return { changedSets, chosen, left };
}

/** A change of one of its own test files concerns a set too. */
function concerns(path: string, { sources, first, more }: CiSet): boolean {
  return [...sources, ...first.map(toTestPath), ...more.map(toTestPath)].some((source) => isInSource(path, source));
}

/** Of a test that runs with several storages, this is the run on the usual pair, whose suites are listed first. */
function getFile(name: string, files: readonly SuiteFile[]): SuiteFile {
  const file = files.find(({ path }) => path === toTestPath(name));
  if (file === undefined) throw new Error(`scripts/testing/ci-sets.ts names ${name}, which does not exist.`);
  return file;
}

/** One shard for each project, so that the shared pair starts once. */
export function toShards(files: readonly SuiteFile[]): Shard[] {
  return [...Map.groupBy(files, ({ project }) => project)].map(([name, ofProject]) => ({ name, files: ofProject }));
}

function estimateTotalSeconds(candidates: readonly Candidate[], record: Results): number {
  const shards = toShards(candidates.map(({ file }) => file));
  return shards.reduce((sum, { files }) => sum + estimateSeconds(files, record), 0);
}

export function formatChoice({ base, isBaseRelease, changedSets, chosen, left }: CiChoice, record: Results): string {
  const why = isBaseRelease ? 'the last release' : "the last commit for which the record has passed CI's choice";
  const since = `since ${base.slice(0, 10)}, ${why}`;
  if (changedSets.length === 0) return `No set of test files is concerned by the changes ${since}.`;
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
    `Chosen, about ${total} of at most ${formatSeconds(BUDGET_SECONDS)} with the start of clusters:`,
    ...chosen.map(formatCandidate),
    ...(left.length === 0 ? [] : ['Left to `npm run verify`, because they do not fit:', ...left.map(formatCandidate)]),
  ].join('\n');
}
