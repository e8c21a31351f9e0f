import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { cliOn } from './command-line.ts';
import { type ModelEnvironment, requestFor, startModelEnvironment } from './model-environment.ts';
import { approve, until } from './workflow-environment.ts';

let env: ModelEnvironment;
beforeAll(async () => {
  env = await startModelEnvironment();
});
afterAll(() => env.stop());

test('the report of a migration that was rolled back has both moves, and a curve for each', async () => {
  await env.withWorld(async (site) => {
    await site.addTables(['shop:a']);
    const handle = await site.start(requestFor(['shop:a'], { rollbackWindow: '1h' }));
    const move = async (to: string) => {
      await approve(handle);
      await until(handle, ({ phase, source }) => phase === 'way-back' && source === to);
    };
    await move('new');
    await handle.executeUpdate('rollBack', { args: [{ by: 'ann' }] });
    await move('old');
    await handle.executeUpdate('completeMigration', { args: [{ by: 'ann' }] });
    await handle.result();

    const cli = cliOn(env, site.taskQueue);
    const { stdout } = await cli(['report', handle.workflowId]);
    expect(stdout).toMatch(/shop:a +cut-over .* equal, .*old → new: cut-over, approved by .*new → old: cut-over/s);
    const folder = await mkdtemp(path.join(tmpdir(), 'thb-report-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    const file = path.join(folder, 'page.html');
    expect(await cli(['report', handle.workflowId, '--html', file])).toMatchObject({ exitCode: 0, stdout: '' });
    const curves = [...(await readFile(file, 'utf8')).matchAll(/Requests from \S+: ([^<]+)/g)];
    expect(curves.map(([, direction]) => direction)).toEqual(['old → new', 'new → old']);
  });
});

test('a run of another kind has a report too, and its page is named after its ID', async () => {
  await env.withWorld(async (site) => {
    await site.addTables(['shop:a']);
    const handle = await site.launch('snapshotTables', { cluster: 'old', tables: ['shop:a'] });
    await handle.result();
    const file = `${handle.workflowId}.html`;
    onTestFinished(() => rm(file, { force: true }));
    expect(await cliOn(env, site.taskQueue)(['report', handle.workflowId, '--html'])).toMatchObject({ exitCode: 0 });
    expect(await readFile(file, 'utf8')).toMatch(/snapshot of old, done since .*<td>shop:a<\/td><td>done/s);
  });
});

test('a workflow without a status, and an unknown one, have no report', async () => {
  await env.withWorld(async (site) => {
    const handle = await site.launch('findLeaks', {});
    await handle.result();
    const cli = cliOn(env, site.taskQueue);
    expect((await cli(['report', handle.workflowId])).stderr).toContain('has no report');
    expect((await cli(['report', 'no-such-run'])).stderr).toContain('workflow.not-found');
  });
});
