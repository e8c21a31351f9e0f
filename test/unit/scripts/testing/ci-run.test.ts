import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { runProgram } from '../../../../sandbox/host/run-program.ts';
import { importLog } from '../../../../scripts/testing/import-log.ts';
import { readRecord } from '../../../../scripts/testing/results.ts';
import { ROOT, toKey } from '../../../../scripts/testing/suites.ts';
import { createFolder } from './fixtures.ts';

const [ONE, OTHER] = ['one', 'other'].map((path) => ({ project: 'e2e' as const, path }));
const FILES = [ONE!, OTHER!];

function toJson(change: object) {
  const usual = { outcome: 'passed', commit: 'c0ffee0000', tree: '0123456789ab', at: '2026-01-05T00:00:00.000Z' };
  return JSON.stringify({ ...ONE, ...usual, tests: 1, seconds: 2, ...change });
}

/** Runs `.ci/run` in a folder whose `npm` has these three commands. */
async function runCi(commands: { test?: string; demo?: string; verify?: string }, files = {}) {
  const {
    test = 'echo 10 passed, 0 failed, 0 skipped',
    demo = ':',
    verify = 'echo 3 passed, 0 failed, 0 skipped',
  } = commands;
  using folder = createFolder({
    ...files,
    '.ci/run': readFileSync(join(ROOT, '.ci/run'), 'utf8'),
    'bin/npm': `#!/bin/sh
      echo "$*" >> calls
      case "$*" in
        test) ${test} ;;
        'run demo') ${demo} ;;
        'run verify -- --ci') ${verify} ;;
      esac`,
  });
  chmodSync(join(folder.path, 'bin/npm'), 0o755);
  const env = { ...process.env, PATH: `${folder.path}/bin:${process.env['PATH']}` };
  const { exitCode, stdout } = await runProgram(['bash', '.ci/run'], { cwd: folder.path, env, timeoutMs: 25_000 });
  const calls = readFileSync(join(folder.path, 'calls'), 'utf8').trimEnd().split('\n');
  return { exitCode, stdout, calls, end: stdout.slice(stdout.indexOf('CI took')).trimEnd().split('\n').slice(1) };
}

describe('.ci/run', () => {
  const calls = ['test', 'run demo', 'run verify -- --ci'];

  test('adds up npm test, the demo and the chosen files', async () => {
    expect(await runCi({})).toMatchObject({ exitCode: 0, calls, end: ['14 passed, 0 failed, 0 skipped'] });
  });

  test.each([
    [
      { test: 'echo FAILED unit a; echo 9 passed, 1 failed, 0 skipped; exit 1' },
      ['FAILED unit a', '13 passed, 1 failed, 0 skipped'],
    ],
    [{ test: 'echo 9 passed, 0 failed, 1 skipped' }, ['13 passed, 0 failed, 1 skipped']],
    [
      { test: ':' },
      ['FAILED npm test: printed no counts, and ended with exit code 0', '4 passed, 1 failed, 0 skipped'],
    ],
    [{ demo: 'exit 13' }, ['FAILED npm run demo: ended with exit code 13', '13 passed, 1 failed, 0 skipped']],
    [
      { verify: 'echo 3 passed, 0 failed, 0 skipped; exit 1' },
      ['FAILED npm run verify -- --ci: ended with exit code 1', '14 passed, 1 failed, 0 skipped'],
    ],
    [
      // This is the exit code of `timeout`.
      { verify: 'exit 124' },
      ['FAILED npm run verify -- --ci: cut off at the time limit', '11 passed, 1 failed, 0 skipped'],
    ],
  ])('fails, and runs each command once, with %j', async (commands, end) => {
    expect(await runCi(commands)).toMatchObject({ exitCode: 1, calls, end });
  });

  test('prints the results of this run, which another clone imports with its failures', async () => {
    const journal = (change: object) => `echo '${toJson(change)}' >> report/results.jsonl`;
    const { stdout } = await runCi(
      { test: journal({ pages: 'ba9876543210' }), verify: journal({ ...OTHER, outcome: 'failed' }) },
      { 'report/results.jsonl': `${toJson({ path: 'of an earlier run' })}\n` },
    );
    using clone = createFolder({
      'test/results.jsonl': toJson({ ...OTHER, commit: 'beef000000', at: '2026-01-01T00:00:00.000Z' }),
      'ci.log': stdout.replaceAll('\n', '\r\n12:00:00 '),
    });
    expect(importLog(join(clone.path, 'ci.log'), FILES, clone.path)).toEqual({
      report: [
        'Imported: 1 passed, 1 failed. Left out: 0 not newer than the record, 0 of files that do not exist here.',
        'FAILED e2e other on c0ffee0000',
      ],
    });
    expect([...readRecord(clone.path).values()]).toMatchObject([
      { ...ONE, outcome: 'passed', tree: '0123456789ab', pages: 'ba9876543210' },
      { ...OTHER, outcome: 'failed', lastPassedOn: 'beef000000' },
    ]);
  });
});

describe('the import of a log', () => {
  function createLog(lines: string[], record = '') {
    const log = lines.map((line) => `test-result ${line}\n`).join('');
    const clone = createFolder({ 'test/results.jsonl': record, 'ci.log': `some output\n${log}` });
    return { ...clone, run: (name = 'ci.log') => importLog(join(clone.path, name), FILES, clone.path) };
  }

  test('does not replace a newer failure by an older pass, and leaves out a deleted file', () => {
    const failure = toJson({ outcome: 'failed', at: '2026-01-09T00:00:00.000Z' });
    using clone = createLog([toJson({}), toJson({ path: 'deleted' })], failure);
    expect(clone.run()).toEqual({ report: [expect.stringContaining('1 not newer than the record, 1 of files that')] });
    expect([...readRecord(clone.path).values()]).toMatchObject([{ ...ONE, outcome: 'failed' }]);
  });

  test('takes the failure of a file that was first reported as passed', () => {
    using clone = createLog([toJson({}), toJson({ outcome: 'failed' })]);
    clone.run();
    expect(readRecord(clone.path).get(toKey(ONE!))?.outcome).toBe('failed');
  });

  test('names every problem with its line, and writes nothing', () => {
    using clone = createLog([toJson({}), toJson({}).slice(0, 50), toJson({ outcome: 'fine', tree: undefined })]);
    expect(clone.run()).toEqual({
      problems: [
        expect.stringContaining('ci.log:3: the result is not JSON'),
        expect.stringMatching(/ci\.log:4: outcome is "fine": .*"passed"\|"failed"/),
        expect.stringContaining('ci.log:4: tree is missing'),
      ],
    });
    expect(readRecord(clone.path).size).toBe(0);
  });

  test('refuses a log that has no result, and one that does not exist', () => {
    using clone = createLog([]);
    expect(clone.run()).toEqual({ problems: [expect.stringContaining('has no line "test-result')] });
    expect(clone.run('other.log')).toEqual({ problems: [expect.stringContaining('other.log is not a file')] });
  });
});
