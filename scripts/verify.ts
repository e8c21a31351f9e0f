/** `npm run verify`: every test that has not passed on this code, shard by shard, with each result recorded. */
import { execFileSync } from 'node:child_process';
import { RELEASES } from '../test/support/releases.ts';
import { parseDuration } from '../workflows/contract/parse-time.ts';
import { readCheckout } from './testing/checkout.ts';
import { chooseForCi, fitBudget, formatChoice, toShards } from './testing/ci-choice.ts';
import { CI_SETS } from './testing/ci-sets.ts';
import { parseCommandLine, refuse } from './testing/command-line.ts';
import type { FileOutcome } from './testing/file-reporter.ts';
import { findCommit, listChanges } from './testing/git.ts';
import { readRecord, readResults, recordOutcome, updateRecord, type Results } from './testing/results.ts';
import { afterSeconds, exitOnSignals, runVitest } from './testing/run-vitest.ts';
import {
  estimateSeconds,
  planShards,
  sortByUrgency,
  splitIntoLanes,
  takeNextShard,
  type Lane,
  type Shard,
} from './testing/shards.ts';
import { formatCounts, formatStatus } from './testing/status.ts';
import { listTestFiles, PAIR_SELECTION, ROOT, selectFiles, toKey, type SuiteFile } from './testing/suites.ts';
import { formatSeconds, listFailures, Tally } from './testing/tally.ts';
import { judgeFile } from './testing/verdicts.ts';

const USAGE = `npm run verify                       every test file that has not passed on this code
npm run verify -- --for 20m          as many of them as fit into this time: failed ones first, then the oldest
npm run verify -- --shard kerberos   only this shard, or all shards of this suite; may be repeated
npm run verify -- phoenix            only the files whose path contains this text
npm run verify -- --ci               only the files that CI chooses by the folders that changed since $CI_BASE, or the last release
npm run verify -- --status           runs nothing; lists the shards, and the verdict of each file; also with --ci
npm run verify -- --record           runs nothing; writes this clone's results into test/results.jsonl, as a release does`;

/**
 * A shard counts as hung when it exceeds its estimate by this time. It is the longest timeout of any test
 * (`thirty-servers`), so a test that is only slow ends by its own rule.
 */
const SPARE_SECONDS = 3 * 60 * 60;

const { values: options, positionals: pathParts } = parseCommandLine(USAGE, {
  allowPositionals: true,
  options: {
    for: { type: 'string' },
    shard: { type: 'string', multiple: true },
    ci: { type: 'boolean' },
    status: { type: 'boolean' },
    record: { type: 'boolean' },
  },
});
const checkout = readCheckout() ?? refuse(USAGE, ['Results are recorded by commit, so this needs a Git clone.']);
const allFiles = listTestFiles();
// Use only the committed durations, so that all machines compute the same shards for a commit.
const committed = readRecord();
const allShards = planShards(allFiles, committed);
const ciBase: string = process.env['CI_BASE'] ?? Object.values(RELEASES).at(-1) ?? 'HEAD';
const budget = options.for === undefined ? { ms: Infinity } : parseDuration(options.for);
const budgetSeconds = 'ms' in budget ? budget.ms / 1_000 : 0;

const problems = listProblems();
if (problems.length > 0) refuse(USAGE, problems);
const shards = options.ci ? chooseCiShards() : chooseShards();
const files = shards.flatMap((shard) => shard.files);

if (options.record) writeRecord();
else if (options.status) console.log(formatStatus(shards, { results: readResults(), checkout }));
else await verify();

/** docs/compatibility.md shows the record, and `npm run check` fails while it is out of date. */
function writeRecord(): void {
  updateRecord(allFiles);
  execFileSync(process.execPath, ['scripts/generate-docs.mjs'], { cwd: ROOT, stdio: 'inherit' });
  console.log(formatCounts(files, { results: readResults(), checkout }));
}

async function verify(): Promise<void> {
  exitOnSignals();
  const unrecorded = files.filter((file) => checkout.getDigest(file) === undefined);
  if (unrecorded.length > 0)
    console.log(`${unrecorded.length} of ${files.length} files run code that is not committed, so they get no result.`);
  const results = readResults();
  const open = files.filter((file) => judgeFile(file, { results, checkout }) !== 'passed');
  if (open.length < files.length)
    console.log(
      `${files.length - open.length} of ${files.length} files have passed on this code, and do not run again.`,
    );
  const tally = new Tally();
  await Promise.all(splitIntoLanes(sortByUrgency(open, results)).map((lane) => runLane(lane, { results, tally })));
  tally.printSlowest();
  console.log(`\n${formatCounts(files, { results: readResults(), checkout })}`);
  tally.finish();
}

async function runLane(lane: Lane, { results, tally }: { results: Results; tally: Tally }): Promise<void> {
  let waiting = lane.files;
  for (;;) {
    const seconds = budgetSeconds - process.uptime();
    const shard = takeNextShard(waiting, { shards, results, seconds });
    if (shard === undefined) return;
    await runShard(shard, { tally, seconds, givesWay: lane.givesWay });
    waiting = waiting.filter((file) => !shard.files.includes(file));
  }
}

async function runShard(
  { name, files: ofShard }: Shard,
  { tally, seconds, givesWay }: { tally: Tally; seconds: number; givesWay: boolean },
): Promise<void> {
  const estimatedSeconds = estimateSeconds(ofShard, readResults());
  const limitSeconds = estimatedSeconds + SPARE_SECONDS;
  console.log(`\n=== ${name}: ${ofShard.length} files, about ${formatSeconds(estimatedSeconds)}`);
  const run = await runVitest(ofShard, {
    signal: afterSeconds(Math.min(seconds, limitSeconds)),
    onFile: (outcome) => record(givesWay ? withoutWaiting(outcome) : outcome),
    hasLowPriority: givesWay,
    holdsOutput: givesWay,
  });
  if (givesWay) console.log(`\n=== ${name}, from the second lane\n${run.output}`);
  if (seconds > limitSeconds) tally.addWholeRun(name, run);
  else tally.addRun(name, run);
  if (run.isCutOff)
    console.log(`\nThe time ran out. These have no new result: ${run.unfinished.map(toKey).join(', ')}`);
}

/**
 * Limits the duration of a low-priority file to its CPU time. Its waits for a processor must not be recorded, since
 * shards and CI are planned by the recorded durations.
 */
function withoutWaiting(outcome: FileOutcome): FileOutcome {
  return { ...outcome, seconds: Math.min(outcome.seconds, outcome.cpuSeconds ?? Infinity) };
}

function record(outcome: FileOutcome): void {
  // Vitest says why a test failed only when its shard ends, which can be hours later.
  for (const line of listFailures(outcome)) console.log(`\nfailed: ${line}`);
  if (!recordOutcome(outcome, checkout) && checkout.getDigest(outcome) !== undefined)
    console.log(`\n${toKey(outcome)} is not recorded: a file that it runs has changed since ${checkout.commit}.`);
}

function isWanted({ path }: SuiteFile): boolean {
  return pathParts.length === 0 || pathParts.some((part) => path.includes(part));
}

function chooseShards(): Shard[] {
  return allShards
    .filter((shard) => options.shard?.some((name) => isNamed(shard, name)) ?? true)
    .map((shard) => ({ ...shard, files: shard.files.filter(isWanted) }))
    .filter((shard) => shard.files.length > 0);
}

function chooseCiShards(): Shard[] {
  const machine = { timed: selectFiles(PAIR_SELECTION), record: committed, results: readResults() };
  const left = process.env['CI_LEFT_SECONDS'];
  const fitted = left === undefined ? {} : { budgetSeconds: fitBudget({ ...machine, leftSeconds: Number(left) }) };
  const choice = chooseForCi(listChanges(ciBase), { sets: CI_SETS, files: allFiles, record: committed, ...fitted });
  console.log(`${formatChoice(choice, ciBase, committed)}\n`);
  return toShards(choice.chosen.map(({ file }) => file));
}

function isNamed(shard: Shard, name: string): boolean {
  return shard.name === name || shard.files[0]?.suite.name === name;
}

function listProblems(): string[] {
  const names = allShards.map(({ name }) => name).join(', ');
  const isNarrowed = options.for !== undefined || options.shard !== undefined || pathParts.length > 0;
  return [
    ...(options.ci && isNarrowed ? ['--ci chooses the files itself, so it takes no --for, --shard or path.'] : []),
    ...(options.ci && findCommit(ciBase) === undefined
      ? [
          `--ci compares with ${JSON.stringify(ciBase)}, which is no commit here. In a shallow clone, run: git fetch --unshallow`,
        ]
      : []),
    ...(options.record && (isNarrowed || options.ci || options.status)
      ? ['--record takes no other option and no path.']
      : []),
    ...(budgetSeconds > 0
      ? []
      : [`--for ${JSON.stringify(options.for)} must be a duration above 0, such as 20m or 1h30m.`]),
    ...(options.shard ?? [])
      .filter((name) => !allShards.some((shard) => isNamed(shard, name)))
      .map((name) => `--shard ${JSON.stringify(name)} must be one of: ${names}.`),
    ...pathParts
      .filter((part) => !allFiles.some(({ path }) => path.includes(part)))
      .map((part) => `No test file has ${JSON.stringify(part)} in its path.`),
  ];
}
