import { symlink } from 'node:fs/promises';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { waitUntil } from '../../../sandbox/host/wait-until.ts';
import { loadTables, type SandboxDescription } from '../../../sandbox/index.ts';
import { COMMAND } from '../../package/expect-usable.ts';
import { createForeignProject, type Place } from '../../package/foreign-project.ts';
import { readPage, readPluginPrograms } from '../../package/read-page.ts';

/** The pages name this folder, so the test moves it into its project. */
const STATE_DIR = '~/.local/state/temporal-hbase/sandbox';

let project: Place;
let sandbox: SandboxDescription;
const stateDir = () => path.join(project.folder, 'sandbox');

beforeAll(async () => {
  project = await createForeignProject({ from: 'tarball', sdk: 'newest' });
  sandbox = JSON.parse(await project.runOrFail([COMMAND, 'sandbox', 'up', '--json', '--state-dir', stateDir()]));
});
afterAll(async () => {
  await project?.runOrFail([COMMAND, 'sandbox', 'down', '--state-dir', stateDir()]);
  await project?.[Symbol.asyncDispose]();
});

async function expectSuccess(command: [string, ...string[]]): Promise<string> {
  const { stdout, exitCode } = await project.run(command, sandbox.environment);
  expect(exitCode).toBe(0);
  return stdout;
}

/** Types a line of a page. One whose comment says `repeat until it shows "…"` is repeated. */
function type(line: string): Promise<string> {
  const script = `PATH=$PWD/node_modules/.bin:$PATH; ${line.replaceAll(STATE_DIR, stateDir())}`;
  const awaited = /# repeat until it shows "(.*)"/.exec(line)?.[1] ?? '';
  let shown = '';
  const look = async () => {
    shown = await expectSuccess(['bash', '-o', 'pipefail', '-c', script]);
    return shown.includes(awaited) ? shown : undefined;
  };
  return waitUntil(look, { what: line, timeoutMs: 300_000, pollMs: 2000, describe: () => shown });
}

test('the sandbox page: its first migration ends in done, with the row on the target', async () => {
  const { environment } = sandbox;
  await using _worker = await project.start([COMMAND, 'worker'], { ready: /^polling /m, environment });
  const block = /^## A first migration$.*?^```sh\n(.*?)\n```/ms.exec(readPage('internals/sandbox.md'))?.[1] ?? '';
  const lines = block.split('\n');

  // Someone who leaves out the option is told exactly this option.
  const [create = '', migrate = '', ...rest] = lines;
  const [unaccepted = '', option] = migrate.split(/ (?=--accept-warnings)/);
  await type(create);
  const refused = await project.run([COMMAND, ...unaccepted.split(' ').slice(1), '--wait'], environment);
  expect(refused.stderr).toContain(`To accept the warnings: ${option}`);

  let shown = await type(migrate);
  for (const line of rest) shown = await type(line.replace('DIGEST', /--digest (\w+)/.exec(shown)?.[1] ?? 'none'));
  expect(shown).toMatch(/row-1 +column=a:state.*value=paid/);
  const status = JSON.parse(await expectSuccess([COMMAND, 'status', 'migrate-dc-exit-1', '--json']));
  expect(status).toMatchObject({ phase: 'done', leaks: [] });
});

test('the plugin page: its worker serves its programs, which back up, restore, migrate and compare', async () => {
  const programs = readPluginPrograms();
  const run = ['back-up.ts', 'migrate.ts', 'compare.ts'];
  // test/workflows/own-workflow.test.ts runs the last two.
  const others = ['temporal.ts', 'worker.ts', 'workflows.ts', 'move-shop.ts', 'shop-activities.ts'];
  expect(Object.keys(programs).toSorted()).toEqual([...run, ...others].toSorted());
  await project.write(programs);
  await symlink(sandbox.clustersFile, path.join(project.folder, 'clusters.yaml'));
  await loadTables(sandbox.clusters.old, [{ name: 'shop:items', rows: 100, families: [{ name: 'a' }, { name: 'b' }] }]);
  await using _worker = await project.start(['node', 'worker.ts'], {
    ready: /RUNNING/,
    environment: sandbox.environment,
  });

  expect(await expectSuccess(['node', 'back-up.ts'])).toMatch(/^\S+: 0 damaged\nrestore: done\n$/);
  expect(await expectSuccess(['node', 'migrate.ts'])).toMatch(/^done: [1-9]\d+ cells verified\n$/m);
  expect(await expectSuccess(['node', 'compare.ts'])).toBe('equal shop:items\n');
});
