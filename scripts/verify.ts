/** `npm run verify`: every test that has not passed on this tree, shard by shard, with each result recorded. */
import { execFileSync } from 'node:child_process';
import { parseDuration } from '../workflows/contract/parse-time.ts';
import { parseCommandLine, refuse } from './testing/command-line.ts';
import type { FileOutcome } from './testing/file-reporter.ts';
import { readCheckout, readCommitted } from './testing/git.ts';
import { parseResults, readResults, RECORD, recordOutcome, updateRecord } from './testing/results.ts';
import { afterSeconds, exitOnSignals, runVitest } from './testing/run-vitest.ts';
import { estimateSeconds, planShards, takeNextShard, type Shard } from './testing/shards.ts';
import { formatCounts, formatStatus } from './testing/status.ts';
import { listTestFiles, ROOT, toKey, type SuiteFile } from './testing/suites.ts';
import { formatSeconds, Tally } from './testing/tally.ts';
import { hasPassedOn, measureRecentReach, sortByUrgency } from './testing/urgency.ts';

const USAGE = `npm run verify                       every test file that has not passed on this tree
npm run verify -- --for 20m          as many of them as fit into this time, the most urgent first
npm run verify -- --shard kerberos   only this shard, or all shards of this suite; may be repeated
npm run verify -- phoenix            only the files whose path contains this text
npm run verify -- --status           runs nothing; lists the shards, and the last result of each file`;

/** This only ends a shard that hangs. It leaves room for the downloads of a first run. */
const SHARD_LIMIT_SECONDS = 60 * 60;

const { values: options, positionals: pathParts } = parseCommandLine(USAGE, {
  allowPositionals: true,
  options: { for: { type: 'string' }, shard: { type: 'string', multiple: true }, status: { type: 'boolean' } },
});
const checkout = readCheckout() ?? refuse(USAGE, ['Results are recorded by commit, so this needs a Git clone.']);
const tree = checkout.uncommitted.length === 0 ? checkout.tree : undefined;
const allFiles = listTestFiles();
// The committed durations decide, so that all machines divide one commit into the same shards.
const allShards = planShards(allFiles, parseResults(readCommitted(RECORD)));
const budget = options.for === undefined ? { ms: Infinity } : parseDuration(options.for);
const budgetSeconds = 'ms' in budget ? budget.ms / 1_000 : 0;

const problems = listProblems();
if (problems.length > 0) refuse(USAGE, problems);
const shards = chooseShards();
const files = shards.flatMap((shard) => shard.files);

if (options.status) console.log(formatStatus(shards, { results: readResults(), tree }));
else await verify();

async function verify(): Promise<void> {
  exitOnSignals();
  process.once('exit', generateDocs);
  if (tree === undefined)
    console.log(`Nothing is recorded, because these are not committed: ${checkout.uncommitted.join(', ')}`);
  updateRecord(allFiles);
  const results = readResults();
  const open = files.filter((file) => !hasPassedOn(tree, results.get(toKey(file))));
  let waiting = sortByUrgency(open, { results, distanceOf: measureRecentReach(results) });
  const tally = new Tally();
  for (;;) {
    const seconds = budgetSeconds - process.uptime();
    const shard = takeNextShard(waiting, { shards, results, seconds });
    if (shard === undefined) break;
    console.log(
      `\n=== ${shard.name}: ${shard.files.length} files, about ${formatSeconds(estimateSeconds(shard.files, results))}`,
    );
    const run = await runVitest(shard.files, {
      signal: afterSeconds(Math.min(seconds, SHARD_LIMIT_SECONDS)),
      onFile: record,
    });
    if (seconds > SHARD_LIMIT_SECONDS) tally.addWholeRun(shard.name, run);
    else tally.addRun(shard.name, run);
    if (run.isCutOff)
      console.log(`\nThe time ran out. These have no new result: ${run.unfinished.map(toKey).join(', ')}`);
    waiting = waiting.filter((file) => !shard.files.includes(file));
  }
  tally.printSlowest();
  console.log(`\n${formatCounts(files, { results: readResults(), tree })}`);
  tally.finish();
}

function record(outcome: FileOutcome): void {
  if (recordOutcome(outcome, checkout)) updateRecord(allFiles);
  else if (tree !== undefined) console.log(`\n${toKey(outcome)} is not recorded: the checkout changed during the run.`);
}

/** README and docs/compatibility.md show the record, and `npm run check` fails while they are out of date. */
function generateDocs(): void {
  execFileSync(process.execPath, ['scripts/generate-docs.mjs'], { cwd: ROOT, stdio: 'inherit' });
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

function isNamed(shard: Shard, name: string): boolean {
  return shard.name === name || shard.files[0]?.suite.name === name;
}

function listProblems(): string[] {
  const names = allShards.map(({ name }) => name).join(', ');
  return [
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
