/** docs/compatibility.md and README's summary of it. Both say only what the record of results says. */
import { basename } from 'node:path';
import type { Result, Results } from '../testing/results.ts';
import { toKey, type Project } from '../testing/suites.ts';
import { SET_UPS, type SetUp } from './set-ups.ts';

const LAYERS: readonly { projects: Project[]; against: string }[] = [
  { projects: ['unit'], against: 'nothing, or a model of HBase' },
  { projects: ['replay'], against: 'recorded histories of released versions' },
  { projects: ['ssh'], against: 'a real OpenSSH server and a real shell' },
  { projects: ['agent'], against: 'real JRuby and the jars of HBase, without a cluster' },
  { projects: ['workflows'], against: 'a real Temporal server and the model' },
  { projects: ['schedules'], against: 'the model and a virtual clock, with faults chosen by a seed' },
  { projects: ['package'], against: 'the installed package' },
  { projects: ['e2e', 'e2e-own', 'e2e-s3', 'e2e-azure'], against: 'real HBase, HDFS, MapReduce and Temporal' },
];

type Verdict = 'passed' | 'failed' | 'no result';

export function formatCompatibility(results: Results): string {
  const sections = Object.entries(SET_UPS).map(([heading, setUps]) => {
    const rows = setUps.map((setUp) => formatSetUp(setUp, results));
    return `## ${heading}\n\n${formatTable(['set-up', 'result', 'commits', 'tests'], rows)}`;
  });
  return `# Compatibility

This page lists the set-ups that have a test on real clusters, with the last recorded result of each. Treat a set-up as
tested only if it says _passed_. [Blind spots](blind-spots.md#not-tested) lists what has no test.

All clusters run on one machine, with loopback networks and small tables. They have HBase 2.4.17 and 2.6.1 unless a row
names other versions. HBase before 1.4 is refused.

\`npm run verify\` generates this page from \`test/results.jsonl\`; \`npm run verify -- --status\` lists every file.

${sections.join('\n\n')}

## All recorded results

${formatLayers(results)}
`;
}

export function formatEvidence(results: Results): string {
  const verdicts = Object.values(SET_UPS).flatMap((setUps) => setUps.map((setUp) => toVerdict(setUp, results)));
  const count = (wanted: Verdict): number => verdicts.filter((verdict) => verdict === wanted).length;
  return `${formatLayers(results)}

Of ${verdicts.length} [set-ups on real clusters](docs/compatibility.md), ${count('passed')} passed, ${count('failed')} failed, and ${count('no result')} lack a result.`;
}

function toVerdict({ files }: SetUp, results: Results): Verdict {
  const outcomes = files.map((file) => results.get(toKey(file))?.outcome);
  if (outcomes.includes('failed')) return 'failed';
  return outcomes.includes(undefined) ? 'no result' : 'passed';
}

function formatSetUp(setUp: SetUp, results: Results): string[] {
  const verdict = toVerdict(setUp, results);
  const found = setUp.files.flatMap((file) => results.get(toKey(file)) ?? []);
  const tests = setUp.files.map((file) => {
    const outcome = results.get(toKey(file))?.outcome ?? 'no result';
    return `\`${basename(file.path, '.test.ts')}\`${outcome === verdict ? '' : ` (${outcome})`}`;
  });
  return [setUp.title, verdict === 'failed' ? '**failed**' : verdict, formatCommits(found), tests.join(', ')];
}

function formatLayers(results: Results): string {
  const rows = LAYERS.map(({ projects, against }) => {
    const found = [...results.values()].filter(({ project }) => projects.includes(project));
    const passed = found.filter(({ outcome }) => outcome === 'passed');
    const tests = passed.reduce((sum, result) => sum + result.tests, 0);
    const failed = found.length > passed.length ? `; **files that failed: ${found.length - passed.length}**` : '';
    const summary = found.length === 0 ? 'no result' : `${tests} tests in ${passed.length} files${failed}`;
    return [`\`${projects[0]}\``, against, summary, formatCommits(found)];
  });
  return formatTable(['layer', 'runs against', 'passed', 'commits'], rows);
}

/** The commits of the oldest and of the newest result, and the day of the oldest. */
function formatCommits(results: readonly Result[]): string {
  const sorted = results.toSorted((a, b) => a.at.localeCompare(b.at));
  const [oldest, newest] = [sorted[0], sorted.at(-1)];
  if (oldest === undefined || newest === undefined) return '';
  const commits = new Set([oldest, newest].map(({ commit }) => commit.slice(0, 8)));
  return `${[...commits].join(' to ')}, ${commits.size > 1 ? 'since ' : ''}${oldest.at.slice(0, 10)}`;
}

function formatTable(head: string[], rows: string[][]): string {
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}
