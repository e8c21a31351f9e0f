/**
 * Generates docs/compatibility.md from the recorded test results. Each row names the commit on which its tests passed,
 * so a later commit cannot make it untrue.
 */
import { basename } from 'node:path';
import { sortByTime, type Result, type Results } from '../testing/results.ts';
import { toKey, type TestFile } from '../testing/suites.ts';
import { SET_UPS, type SetUp } from './set-ups.ts';

/** The hand-written end of the page: what the tests cover, and what is untested. Update it when the tests change. */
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

- **Clusters:** releases of HBase after 2.5.13 and 2.6.4; HBase 3.0, which gets the warning \`version.untested\`; the builds of vendors; thousands of regions; federated HDFS; networks that lose single packets; region servers that are
  added or removed during a backup; a real systemd-logind, for which an ssh server that kills what a session has started is used.
- **Security:** Kerberos on only one cluster, with a KMS, or with permissions of HDFS; Ranger; a replay of cells with ACLs or labels; fewer rights for \`clean\`,
  \`unfence\`, \`stopArchive\`, \`backup verify\` and the \`root\` commands.
- **Storages:** real accounts of S3 and Azure; real OSS, JindoSDK and OSS-HDFS; \`viewfs\`, \`gs\`, \`obs\` and \`cosn\`; the copiers \`jindo-distcp\` (JindoDistCp) and \`s3-dist-cp\`, whose arguments follow their makers' documentation.
- **On HBase 1.x:** restores, drills, exports, imports, CopyTable, snapshots as rollback points and standing replications.
- **Rollback, failover and failback:** on HBase 1.x, with Kerberos, in a bucket, with Phoenix or MOB. The curves of \`report\` on HBase 1.x.
- **Phoenix:** drills, and backups restored to a cluster that has tables.
- **Temporal:** Temporal Cloud and its \`tcld\`; a power loss under \`serve\`.
- **Others:** alerts to real services; runs of more than 210 tables, a number that is only tested on a model of HBase.

The random tables of \`npm run lives\` never have: coprocessors, encryption or codecs other than GZ; cells that expire during a run; writes without WAL outside of a cutover or a point in time; more than two
region servers; an owner's \`restore_snapshot\` of a table that HBase itself breaks by it; [deletes whose effect depends on compactions](point-in-time.md#what-it-cannot-see).
`;

export function formatCompatibility(results: Results): string {
  const sections = Object.entries(SET_UPS).map(([heading, setUps]) => {
    const rows = setUps.map((setUp) => formatSetUp(setUp, results));
    return `## ${heading}\n\n${formatTable(['set-up', 'last pass', 'tests'], rows)}`;
  });
  return `# Compatibility

These set-ups have tests on real clusters; [what has none](#not-tested) is at the end. Each row has the date and the commit of its last pass, that of the
oldest if it has several tests. Later commits may have broken it. \`npm run verify\` runs the tests, and each release generates this page.

${formatFailures(results)}

All clusters run on one machine, on loopback or in network namespaces, with small tables. They have HBase 2.4.17 and 2.6.1 unless a row
names other versions. From 2.4 on their WALs are written by \`asyncfs\`, and they [differ from a stock cluster](internals/sandbox.md#differences-from-a-stock-cluster)
in timings, JVMs and replicas. HBase before 1.2 is refused.

${sections.join('\n\n')}

${BEYOND_THE_RECORD}`;
}

function formatFailures(results: Results): string {
  const failed = [...results.values()].filter(({ outcome }) => outcome === 'failed');
  if (failed.length === 0) return 'No test has failed in its last recorded run.';
  return [
    'These tests have **failed** in their last run:\n',
    ...failed.map((one) => `- \`${one.path}\`: ${formatRun(one)}`),
  ].join('\n');
}

function formatSetUp({ title, files }: SetUp, results: Results): string[] {
  const found = files.flatMap((file) => results.get(toKey(file)) ?? []);
  const [oldest] = sortByTime(found);
  const lastPass = oldest === undefined || found.length < files.length ? 'none recorded' : formatRun(oldest);
  const hasFailed = found.some(({ outcome }) => outcome === 'failed');
  return [title, hasFailed ? '**failed**' : lastPass, files.map(formatTest).join(', ')];
}

const formatTest = ({ path }: TestFile): string => `\`${basename(path, '.test.ts')}\``;

const formatRun = ({ at, commit }: Result): string => `${at.slice(0, 10)}, ${commit.slice(0, 8)}`;

function formatTable(head: string[], rows: string[][]): string {
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}
