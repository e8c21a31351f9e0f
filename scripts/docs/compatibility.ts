/**
 * docs/compatibility.md and README's summary of it. Both say only what the record of results says. They judge each result
 * against the code of the newest one, and name its commit, so a later commit makes them neither untrue nor out of date.
 */
import { basename } from 'node:path';
import { sortByTime, type Result, type Results } from '../testing/results.ts';
import { toKey, type Project, type TestFile } from '../testing/suites.ts';
import { judgeResult, type Verdict } from '../testing/verdicts.ts';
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
| \`oss://\` | tested against a test server, except archived WALs | the same | no test |
| \`file://\` | tested | no test | no test |

- A backup root is tested with increments, archived WALs, restores on another cluster, drills, \`backup verify\` and expiry. Object Lock is tested on MinIO.
- Azurite speaks only the protocol of Blob Storage, over plain HTTP. A real account behind \`abfss://\` speaks that of Data Lake Storage.
- \`oss://\` is tested with the real \`hadoop-aliyun\` of Hadoop 2.10.2 and 3.4.3, against a small server of our tests that has no login and no uploads in parts.
  That shows what the client does, and nothing about the service.
- Archived objects, throttling, Amazon's demand for checksums and failed logins are simulated, mostly by a proxy in front of MinIO and Azurite.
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
- **Storages:** real accounts of S3 and Azure; real OSS, JindoSDK and OSS-HDFS; \`viewfs\`, \`gs\`, \`obs\` and \`cosn\`; the copiers \`jindo-distcp\` (JindoDistCp) and \`s3-dist-cp\`, whose arguments follow their makers' documentation.
- **On HBase 1.x:** restores, drills, exports, imports, CopyTable, snapshots as rollback points and standing replications.
- **Rollback, failover and failback:** on HBase 1.x, with Kerberos, in a bucket, with Phoenix or MOB. The curves of \`report\` on HBase 1.x.
- **Phoenix:** drills, and backups restored to a cluster that has tables.
- **Temporal:** PostgreSQL and Temporal Cloud; a power loss under \`serve\`.
- **Others:** alerts to real services; runs of more than 210 tables, a number that is only tested on a model of HBase.

The random tables of \`npm run lives\` never have: coprocessors, encryption or codecs other than GZ; cells that expire during a run; writes without WAL; more than one
region server; an owner's \`restore_snapshot\` of a table that HBase itself breaks by it; [deletes whose effect depends on compactions](point-in-time.md#what-it-cannot-see).
`;

/** A set-up has the first of these verdicts that any of its files has. */
const WORST_FIRST: readonly Verdict[] = ['failed', 'no result', 'passed on older code', 'passed'];

type Judge = (file: TestFile) => Verdict;

export function formatCompatibility(results: Results): string {
  const judge = createJudge(results);
  const sections = Object.entries(SET_UPS).map(([heading, setUps]) => {
    const rows = setUps.map((setUp) => formatSetUp(setUp, results, judge));
    return `## ${heading}\n\n${formatTable(['set-up', 'result', 'commits', 'tests'], rows)}`;
  });
  return `# Compatibility

This page lists the set-ups that have a test on real clusters, with the last recorded result of each.
[What has no test](#not-tested) is at the end.

| result | means |
| --- | --- |
| passed | Each of its tests passed on the code of ${formatCommit(findNewest(results))}, the last one with a recorded result. |
| passed on older code | Each of its tests passed, but at least one has not run on that code. The set-up may have broken since. |
| failed | The last run of one of its tests failed. |
| no result | One of its tests has no recorded run. |

The page does not cover later commits. \`npm run verify -- --status\` judges every file against the code of your clone, and
\`npm run verify\` generates this page from \`test/results.jsonl\`.

All clusters run on one machine, on loopback or in network namespaces, with small tables. They have HBase 2.4.17 and 2.6.1 unless a row
names other versions. From 2.4 on their WALs are written by \`asyncfs\`, and they [differ from a stock cluster](internals/sandbox.md#differences-from-a-stock-cluster)
in timings, JVMs and replicas. HBase before 1.2 is refused.

${sections.join('\n\n')}

## All recorded results

${formatLayers(results, judge)}

${BEYOND_THE_RECORD}`;
}

export function formatEvidence(results: Results): string {
  const judge = createJudge(results);
  const setUps = Object.values(SET_UPS).flat();
  const verdicts = setUps.map((setUp) => judgeSetUp(setUp, judge));
  const [oldest] = sortByTime(setUps.flatMap(({ files }) => files).flatMap((file) => results.get(toKey(file)) ?? []));
  const count = (wanted: Verdict): number => verdicts.filter((verdict) => verdict === wanted).length;
  return (
    `Of ${verdicts.length} [set-ups on real clusters](docs/compatibility.md), ${count('passed')} passed on ${formatCommit(findNewest(results))}, ` +
    `the last one with a recorded result.\n${count('passed on older code')} passed on older code, ` +
    `${count('failed')} failed, and ${count('no result')} lack a result. Their oldest result is from ${formatCommit(oldest)}.`
  );
}

const findNewest = (results: Results): Result | undefined => sortByTime(results.values()).at(-1);

function formatCommit(result: Result | undefined): string {
  return result === undefined ? 'no commit' : `commit ${result.commit.slice(0, 8)} (${result.at.slice(0, 10)})`;
}

/** The record does not say which pages a commit has, so only the code counts here. */
function createJudge(results: Results): Judge {
  const newestTree = findNewest(results)?.tree;
  return (file) => judgeResult(results.get(toKey(file)), ({ tree }) => tree === newestTree);
}

function judgeSetUp({ files }: SetUp, judge: Judge): Verdict {
  return WORST_FIRST.find((verdict) => files.some((file) => judge(file) === verdict)) ?? 'no result';
}

function formatSetUp(setUp: SetUp, results: Results, judge: Judge): string[] {
  const verdict = judgeSetUp(setUp, judge);
  const found = setUp.files.flatMap((file) => results.get(toKey(file)) ?? []);
  const tests = setUp.files.map(
    (file) => `\`${basename(file.path, '.test.ts')}\`${judge(file) === verdict ? '' : ` (${judge(file)})`}`,
  );
  return [setUp.title, verdict === 'failed' ? '**failed**' : verdict, formatCommits(found), tests.join(', ')];
}

function formatLayers(results: Results, judge: Judge): string {
  const rows = LAYERS.map(({ projects, against }) => {
    const found = [...results.values()].filter(({ project }) => projects.includes(project));
    const summarize = (verdict: Verdict): string => {
      const files = found.filter((result) => judge(result) === verdict);
      const tests = files.reduce((sum, result) => sum + result.tests, 0);
      return files.length === 0 ? 'none' : `${tests} tests in ${files.length} ${files.length === 1 ? 'file' : 'files'}`;
    };
    const failed = found.filter(({ outcome }) => outcome === 'failed').length;
    const counts = [summarize('passed'), summarize('passed on older code'), failed === 0 ? 'none' : `**${failed}**`];
    return [`\`${projects[0]}\``, against, ...counts, formatCommits(found)];
  });
  return formatTable(['layer', 'runs against', 'passed', 'passed on older code', 'files that failed', 'commits'], rows);
}

/** The commits of the oldest and of the newest result, and the day of the oldest. */
function formatCommits(results: readonly Result[]): string {
  const sorted = sortByTime(results);
  const [oldest, newest] = [sorted[0], sorted.at(-1)];
  if (oldest === undefined || newest === undefined) return '';
  const commits = new Set([oldest, newest].map(({ commit }) => commit.slice(0, 8)));
  return `${[...commits].join(' to ')}, ${commits.size > 1 ? 'since ' : ''}${oldest.at.slice(0, 10)}`;
}

function formatTable(head: string[], rows: string[][]): string {
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}
