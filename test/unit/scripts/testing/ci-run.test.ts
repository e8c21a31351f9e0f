import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { runProgram } from '../../../../sandbox/host/run-program.ts';
import { ROOT } from '../../../../scripts/testing/suites.ts';
import { createFolder } from './fixtures.ts';

/** Runs `.ci/run` in a folder whose `npm` has these three commands. */
async function runCi(commands: { test?: string; demo?: string; verify?: string }) {
  const {
    test = 'echo 10 passed, 0 failed, 0 skipped',
    demo = ':',
    verify = 'echo 3 passed, 0 failed, 0 skipped',
  } = commands;
  using folder = createFolder({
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

  test('adds up the results of npm test, the demo and the chosen files', async () => {
    expect(await runCi({})).toMatchObject({ exitCode: 0, calls, end: ['14 passed, 0 failed, 0 skipped'] });
  });

  test('tells the choice of files how much of 45 minutes is left', async () => {
    const verify = 'echo "left: $CI_LEFT_SECONDS"; echo 3 passed, 0 failed, 0 skipped';
    expect((await runCi({ test: 'sleep 1; echo 1 passed, 0 failed, 0 skipped', verify })).stdout).toMatch(
      /left: 26\d\d\n/,
    );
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
});
