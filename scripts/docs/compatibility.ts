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

/** The record cannot show how far a test goes, nor what has none. Change this text with the tests. */
const BEYOND_THE_RECORD = `## How far the tests go

| storage | backup root | staging | chain of exports |
| --- | --- | --- | --- |
| \`hdfs://\`, \`s3a://\`, \`abfs://\` | tested | tested | tested |
| \`wasb://\` | tested, except archived WALs | tested | no test |
| \`file://\` | tested | no test | no test |

- A backup root is tested with increments, archived WALs, restores on another cluster, drills, \`backup verify\` and expiry. Object Lock is tested on MinIO.
- Azurite speaks only the protocol of Blob Storage, over plain HTTP. A real account behind \`abfss://\` speaks that of Data Lake Storage.
- The copiers DistCp and AzCopy are tested, AzCopy only up to and down from Azurite.
- The [least rights](security.md#least-rights) are tested on 2.6.1: each workflow succeeds with its row, and is denied without any one right of it.
- A test looks for twenty secrets in payloads, logs, arguments and errors after a migration and a backup.
- The package is tested with the oldest and the newest version of Temporal's SDK that it allows.
- [The findings](preflight.md) mark each fix that a test carries out.

## Not tested

These should work, but no test shows it. Begin with one small table.

- **Clusters:** HBase 3.0, which gets the warning \`version.untested\`; the builds of vendors; thousands of regions; federated HDFS; networks that lose single packets; region servers that are
  added or removed during a backup; a real systemd-logind, for which an ssh server that kills what a session has started is used.
- **Security:** Kerberos on only one cluster, with a KMS, or with permissions of HDFS; Ranger; a replay of cells with ACLs or labels; fewer rights for \`clean\`,
  \`unfence\`, \`stopArchive\`, \`backup verify\` and the \`root\` commands.
- **Storages:** real accounts of S3 and Azure; \`viewfs\`, \`oss\` with and without OSS-HDFS, \`gs\`, \`obs\` and \`cosn\`; the copiers \`jindo-distcp\` (JindoDistCp) and \`s3-dist-cp\`, whose arguments follow their makers' documentation.
- **On HBase 1.x:** restores, drills, exports, imports, CopyTable, snapshots as rollback points and standing replications.
- **Rollback, failover and failback:** on HBase 1.x, with Kerberos, in a bucket, with Phoenix or MOB. The curves of \`report\` on HBase 1.x.
- **Phoenix:** drills, and backups restored to a cluster that has tables.
- **Others:** alerts to real services; runs of more than 210 tables, a number that is only tested on a model of HBase.

The random tables of \`npm run lives\` never have: coprocessors, encryption or codecs other than GZ; cells that expire during a run; writes without WAL; more than one
region server; an owner's \`restore_snapshot\` of a table that HBase itself breaks by it; [deletes whose effect depends on compactions](point-in-time.md#what-it-cannot-see).
`;

type Verdict = 'passed' | 'failed' | 'no result';

export function formatCompatibility(results: Results): string {
  const sections = Object.entries(SET_UPS).map(([heading, setUps]) => {
    const rows = setUps.map((setUp) => formatSetUp(setUp, results));
    return `## ${heading}\n\n${formatTable(['set-up', 'result', 'commits', 'tests'], rows)}`;
  });
  return `# Compatibility

This page lists the set-ups that have a test on real clusters, with the last recorded result of each. Treat a set-up as
tested only if it says _passed_. [What has no test](#not-tested) is at the end.

All clusters run on one machine, on loopback or in network namespaces, with small tables. They have HBase 2.4.17 and 2.6.1 unless a row
names other versions. HBase before 1.2 is refused.

\`npm run verify\` generates this page from \`test/results.jsonl\`; \`npm run verify -- --status\` lists every file.

${sections.join('\n\n')}

## All recorded results

${formatLayers(results)}

${BEYOND_THE_RECORD}`;
}

export function formatEvidence(results: Results): string {
  const verdicts = Object.values(SET_UPS).flatMap((setUps) => setUps.map((setUp) => toVerdict(setUp, results)));
  const count = (wanted: Verdict): number => verdicts.filter((verdict) => verdict === wanted).length;
  return `Of ${verdicts.length} [set-ups on real clusters](docs/compatibility.md), ${count('passed')} passed, ${count('failed')} failed, and ${count('no result')} lack a result.`;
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
