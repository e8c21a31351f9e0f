// The static checks. A failure does not stop the others, so that one pass shows everything.
//   node scripts/check.mjs             the whole repository
//   node scripts/check.mjs <files…>    only what a change of these files needs
import { availableParallelism } from 'node:os';
import { delimiter, join, relative, resolve } from 'node:path';
import pLimit from 'p-limit';
import { runProgram } from '../sandbox/host/run-program.ts';
import { root } from './checks/files.mjs';
import { listAllChecks, selectChecks } from './checks/select-checks.ts';
import { listAddedFiles } from './checks/shell-and-ruby.ts';

const TIMEOUT_MS = 10 * 60_000;

const changedFiles = process.argv.slice(2).map((file) => relative(root, resolve(file)));
process.chdir(root);
process.env.PATH = [join(root, 'node_modules', '.bin'), process.env.PATH].join(delimiter);

async function runCommand(command) {
  return runProgram(Array.isArray(command) ? command : await command(), { timeoutMs: TIMEOUT_MS });
}

/** Prints the output of a check only if it fails. */
async function runCheck({ title, command }) {
  const startedAtMs = Date.now();
  const { exitCode, stdout, stderr } = await runCommand(command).catch((error) => ({
    exitCode: 1,
    stdout: '',
    stderr: error.message,
  }));
  const passed = exitCode === 0;
  if (!passed) console.log(`${stdout}${stderr}`.trimEnd());
  console.log(`${passed ? 'ok    ' : 'FAILED'} ${title} (${((Date.now() - startedAtMs) / 1000).toFixed(1)} s)`);
  return passed;
}

const addedFiles = await listAddedFiles(root);
const checks = changedFiles.length === 0 ? listAllChecks(addedFiles) : selectChecks(changedFiles, addedFiles);
const results = await pLimit(availableParallelism()).map(checks, runCheck);
const failed = results.filter((passed) => !passed).length;
console.log(`check: ${checks.length - failed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
