import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { WorkflowNotFoundError } from '@temporalio/client';
import { expect, test } from 'vitest';
import {
  COMMAND_WORDS,
  findProgramName,
  toCalledForm,
  withConnection,
} from '../../../../client/terminal/program-name.ts';
import { told } from '../../../support/tell.ts';
import { connectFake } from '../fake-temporal.ts';
import { runCli } from '../run-cli.ts';

test.each([
  ['in a git clone', '/home/me/temporal-hbase/client/main.ts', {}, 'npx temporal-hbase'],
  [
    'in a git clone, run by npm',
    '/home/me/temporal-hbase/client/main.ts',
    { npm_command: 'run' },
    'npx temporal-hbase',
  ],
  [
    'run by npx',
    '/home/me/.npm/_npx/1/node_modules/.bin/temporal-hbase',
    { npm_command: 'exec' },
    'npx temporal-hbase',
  ],
  ['installed in a project', '/home/me/project/node_modules/.bin/temporal-hbase', {}, 'npx temporal-hbase'],
  ['run by an npm script of a project', '/x/main.js', { npm_command: 'run' }, 'npx temporal-hbase'],
  [
    'installed in a project, and on the PATH',
    '/p/node_modules/.bin/temporal-hbase',
    { PATH: '/p/node_modules/.bin:/bin' },
    'temporal-hbase',
  ],
  ['installed globally', '/usr/local/bin/temporal-hbase', {}, 'temporal-hbase'],
])('findProgramName returns the name that the user types (%s)', (_how, program, env, expected) => {
  expect(findProgramName({ argv: ['node', program], env })).toBe(expected);
});

test('COMMAND_WORDS lists exactly the top-level commands', async () => {
  const { stdout } = await runCli(['--help']);
  const listed = [...stdout.matchAll(/^ {2}([a-z]+) {2,}\S/gm)].map(([, name = '']) => name);
  expect(listed.toSorted()).toEqual(COMMAND_WORDS.toSorted());
});

test('toCalledForm rewrites the commands in a text, and leaves the name of the product alone', () => {
  const text =
    'not made by temporal-hbase; see `temporal-hbase list`, temporal-hbase --version, or npx temporal-hbase needs';
  expect(toCalledForm(text, 'npm run cli --')).toBe(
    'not made by temporal-hbase; see `npm run cli -- list`, npm run cli -- --version, or npx temporal-hbase needs',
  );
});

test('errors and help show commands as the program was called, and JSON output leaves them unchanged', async () => {
  const program = 'npm run cli --';
  const unknown = { answers: { pause: new WorkflowNotFoundError('not found', 'w', undefined) } };
  const failed = await runCli(['pause', 'w'], { ...connectFake(unknown), program });
  expect(failed.stderr).toContain('`npm run cli -- list`');
  const asked = await runCli(['status', '--help'], { program });
  expect(asked.stdout).toContain('npm run cli -- status migrate-dc-exit-1');
  expect(asked.stdout).not.toContain('temporal-hbase status migrate');
  const document = await runCli(['pause', 'w', '--json'], { ...connectFake(unknown), program });
  expect(document.stdout).toContain('`temporal-hbase list`');
});

test("a command's output shows the next command as the program was called", async () => {
  const { connected } = connectFake({ list: [] });
  const { stdout } = await runCli(['list'], { connected, program: 'npm run cli --' });
  expect(stdout).toBe('no migration yet: npm run cli -- migrate --help\n');
});

test('a command that was given connection options repeats them in the next command that it shows', async () => {
  const server = ['--address', 'h:1', '--namespace', 'n', '--profile', 'p', '--task-queue', 'q'];
  const request = ['--source', 'old', '--target', 'new', '--tables', 'orders', '--name', 'dc'];
  const { stderr } = await runCli(['migrate', ...request, ...server], connectFake());
  const [, shown = ''] = /follow: +temporal-hbase (.*)/.exec(stderr) ?? [];
  expect(shown).toBe(`status ${server.join(' ')} migrate-dc --watch`);
  const { connects } = await runCli(shown.split(' '));
  expect(connects).toMatchObject([{ address: 'h:1', namespace: 'n', profile: 'p', taskQueue: 'q' }]);
});

test.each([
  ['temporal-hbase backup show b', 'temporal-hbase backup show --address h:1 --task-queue q b'],
  ['temporal-hbase backup schedule list', 'temporal-hbase backup schedule list --address h:1 --task-queue q'],
  ['`temporal-hbase worker --task-queue own`', '`temporal-hbase worker --address h:1 --task-queue own`'],
  ['temporal-hbase sandbox up', 'temporal-hbase sandbox up'],
])('%s gets the connection options that it accepts, once each', (text, expected) => {
  expect(withConnection(text, { address: 'h:1', taskQueue: 'q' })).toBe(expected);
});

test('a closed pipe ends the program silently with exit code 141', async () => {
  const main = fileURLToPath(new URL('../../../../client/main.ts', import.meta.url));
  const child = spawn(process.execPath, [main, 'input', 'migrateTables'], { stdio: ['ignore', 'pipe', 'pipe'] });
  // The reader is gone before anything is written.
  child.stdout.destroy();
  let stderr = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));
  const ended = once(child, 'close').then(([exitCode]) => ({ exitCode: exitCode as number, stdout: '', stderr }));
  expect(await told(['input', 'migrateTables'], ended)).toEqual({ exitCode: 141, stdout: '', stderr: '' });
});
