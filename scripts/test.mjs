// Everything that proves the product, in one command: first the static checks, then every layer of tests. Each layer
// runs even when one before it failed; the last line counts over all of them.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { constants, setPriority, tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';

/** In order of cost. Minutes are outer limits, far above what each needs: see the time budget in CONTRIBUTING. */
const LAYERS = [
  ['unit', 10],
  ['workflows', 30],
  ['replay', 6],
  ['ssh', 10],
  ['e2e', 75],
];

/**
 * Real clusters leave a third of the machine idle. This layer only computes, on a clock of its own, so it takes what is left
 * while they run.
 */
const BESIDE = ['schedules', 75];

/** Only when named: `npm run matrix`, `npm run matrix -- storages`, which runs `storages-azure` too. */
const NAMED = [
  ['matrix', 480],
  ['storages', 60],
  ['storages-azure', 90],
];

const scratch = mkdtempSync(join(tmpdir(), 'temporal-hbase-test-'));
const chosen = process.argv.slice(2);
const totals = { passed: 0, failed: 0, skipped: 0 };
const failures = [];
const secondAttempts = [];
/** Kept for `scripts/update-evidence.mjs`: the last result of each layer that ran whole in this clone. */
const RESULTS = 'report/tests.json';

/**
 * A line for each failure, and for each test that passed at its second attempt only, for the end of the output: a log
 * that is cut off keeps its end.
 */
function listFailures({ testResults }, project) {
  const toLine = (where, message = '') =>
    `${project}: ${where}: ${stripVTControlCharacters(message).replaceAll(/\s+/g, ' ').slice(0, 500)}`;
  for (const { name, status, message, assertionResults } of testResults) {
    const file = relative(process.cwd(), name);
    for (const { fullName, status: outcome, failureMessages } of assertionResults) {
      const line = toLine(`${file} > ${fullName}`, failureMessages?.[0]);
      if (outcome === 'failed') failures.push(line);
      else if (outcome === 'passed' && failureMessages?.length > 0) secondAttempts.push(line);
    }
    if (status === 'failed' && assertionResults.every((test) => test.status !== 'failed')) {
      failures.push(toLine(file, message));
    }
  }
}

function countLayer(file, ok, project) {
  const report = JSON.parse(readFileSync(file, 'utf8'));
  listFailures(report, project);
  totals.passed += report.numPassedTests;
  totals.failed += report.numFailedTests;
  totals.skipped += report.numPendingTests + (report.numTodoTests ?? 0);
  keepResult(project, report);
  // A suite that could not be loaded has no failed test of its own.
  if (!ok && report.numFailedTests === 0) totals.failed += Math.max(1, report.numFailedTestSuites);
}

function keepResult(project, { numPassedTests: passed, numFailedTests: failed, numPendingTests: skipped }) {
  const kept = existsSync(RESULTS) ? JSON.parse(readFileSync(RESULTS, 'utf8')) : {};
  const at = new Date().toISOString().slice(0, 10);
  mkdirSync('report', { recursive: true });
  writeFileSync(RESULTS, `${JSON.stringify({ ...kept, [project]: { passed, failed, skipped, at } }, null, 2)}\n`);
}

const toReport = (project) => join(scratch, `${project}.json`);
const toArgs = (project) =>
  ['run', '--project', project, '--reporter=default', '--reporter=json'].concat(
    `--outputFile.json=${toReport(project)}`,
  );

/** Never synchronous: Ctrl-C would end only the layer that is running, and the next one would start. */
const run = (command, args, minutes) =>
  once(spawn(command, args, { stdio: 'inherit', timeout: minutes * 60_000 }), 'exit');

async function runLayer([project, minutes]) {
  const startedAt = Date.now();
  console.log(`\n=== ${project}`);
  const [status, why] = await run('vitest', toArgs(project), minutes);
  tellLayer(project, { startedAt, status, why });
}

/** @returns what waits for its end, and then prints all that it has said. */
function startBeside([project, minutes]) {
  const startedAt = Date.now();
  const log = join(scratch, `${project}.log`);
  const output = openSync(log, 'a');
  // A session of its own: Linux shares the processors among sessions first, and only then by priority.
  const options = { stdio: ['ignore', output, output], timeout: minutes * 60_000, detached: true };
  const child = spawn('vitest', toArgs(project), options);
  setPriority(child.pid, constants.priority.PRIORITY_LOW);
  const group = `/proc/${child.pid}/autogroup`;
  if (existsSync(group)) writeFileSync(group, String(constants.priority.PRIORITY_LOW));
  const endWithUs = () => process.kill(-child.pid, 'SIGKILL');
  process.once('exit', endWithUs);
  const ended = once(child, 'exit');
  return async () => {
    const [status, why] = await ended;
    process.off('exit', endWithUs);
    console.log(`\n=== ${project}, beside the layer before\n${readFileSync(log, 'utf8')}`);
    tellLayer(project, { startedAt, status, why });
  };
}

function tellLayer(project, { startedAt, status, why }) {
  const ok = status === 0;
  try {
    countLayer(toReport(project), ok, project);
  } catch (error) {
    console.error(`${project}: no report (${why ?? `exit ${status}`}): ${error.message}`);
    totals.failed += 1;
  }
  console.log(`=== ${project}: ${ok ? 'ok' : 'FAILED'} in ${((Date.now() - startedAt) / 1000).toFixed(0)} s`);
}

// So that `exit` is told of them too.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(130));

if (chosen.length === 0) {
  const [status] = await run(process.execPath, ['scripts/check.mjs'], 20);
  totals[status === 0 ? 'passed' : 'failed'] += 1;
}
for (const layer of [...LAYERS, BESIDE, ...NAMED]) {
  const isChosen = chosen.some((name) => layer[0] === name || layer[0].startsWith(`${name}-`));
  const endBeside = chosen.length === 0 && layer[0] === 'e2e' ? startBeside(BESIDE) : undefined;
  if (chosen.length === 0 ? LAYERS.includes(layer) : isChosen) await runLayer(layer);
  await endBeside?.();
}

rmSync(scratch, { recursive: true, force: true });
for (const line of secondAttempts) console.log(`SECOND ATTEMPT ${line}`);
for (const line of failures) console.log(`FAILED ${line}`);
console.log(`${totals.passed} passed, ${totals.failed} failed, ${totals.skipped} skipped`);
process.exit(totals.failed === 0 && totals.passed > 0 ? 0 : 1);
