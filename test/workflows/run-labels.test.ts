import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { defineSearchAttributeKey } from '@temporalio/common';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { BackupClient, MigrationClient } from '../../client/index.ts';
import { CREATE_ATTRIBUTES } from '../../client/temporal/search-attributes.ts';
import { defaultCacheDir } from '../../sandbox/host/folders.ts';
import { runProgramOrFail } from '../../sandbox/host/run-program.ts';
import { installTemporal } from '../../sandbox/temporal/install-temporal.ts';
import { readPage } from '../package/read-page.ts';
import { waitUntil } from '../support/wait-until.ts';
import { cliOn } from './command-line.ts';
import { requestFor, startModelEnvironment } from './model-environment.ts';
import { until } from './workflow-environment.ts';

const BACKUPS = `sets:
  nightly: { cluster: old, tables: ['shop:a'], root: backups, schedule: { cron: '0 3 * * *' } }`;

let env;
const folder = mkdtempSync(path.join(tmpdir(), 'thb-labels-'));
beforeAll(async () => {
  env = await startModelEnvironment();
});
afterAll(async () => {
  await env.stop();
  rmSync(folder, { recursive: true });
});

/** It runs the command that the docs and the failure of `list` give. */
async function createAttributes(command) {
  const { path: program } = await installTemporal({ cacheDir: defaultCacheDir(), pinnedOnly: true });
  const argv = [program, ...command.split(' ').slice(1), '--address', env.temporal.address];
  await runProgramOrFail(argv, { timeoutMs: 60_000 });
}

async function readLabels(workflowId) {
  const described = await env.temporal.client.workflow.getHandle(workflowId).describe();
  const ours = described.typedSearchAttributes.getAll().filter(({ key }) => key.name.startsWith('HBase'));
  const attributes = Object.fromEntries(ours.map(({ key, value }) => [key.name, value]));
  return { summary: await described.staticSummary(), ...attributes };
}

test('runs work without the search attributes, and set them as soon as they exist', async () => {
  await env.withWorld(async ({ addTables, taskQueue }) => {
    await addTables(['shop:a', 'shop:b']);
    const { client } = env.temporal;
    const cli = cliOn(env.plain, taskQueue);
    const list = async (...filter) =>
      (await cli(['list', '--json', ...filter])).document().map(({ workflowId }) => workflowId);
    const untilListed = (filter, ids) =>
      waitUntil(`list ${filter}`, async () => String((await list(...filter.split(' '))).toSorted()) === String(ids));
    const migrations = new MigrationClient({ client, taskQueue });
    const file = path.join(folder, 'backups.yaml');
    writeFileSync(file, BACKUPS);
    const apply = async () => (await cli(['backup', 'schedule', 'apply', file, '--yes'])).stdout;

    await migrations.startMigration({ ...requestFor(['shop:b']), name: 'early' });
    expect(await readLabels('migrate-early')).toEqual({ summary: 'old → new: migrate shop:b' });
    expect(await apply()).not.toContain('HBase');
    const refused = await cli(['list', '--cluster', 'old']);
    expect([refused.exitCode, refused.stderr]).toEqual([2, expect.stringContaining(CREATE_ATTRIBUTES)]);

    expect(readPage('production.md')).toContain(CREATE_ATTRIBUTES);
    await createAttributes(CREATE_ATTRIBUTES);
    await waitUntil('the server knows them', async () => (await cli(['list', '--cluster', 'old'])).exitCode === 0);
    const schedule = client.schedule.getHandle('hbase-backup/nightly');
    const foreign = { key: defineSearchAttributeKey('Team', 'KEYWORD'), value: 'shop' };
    await createAttributes('temporal operator search-attribute create --name Team --type Keyword');
    await schedule.update((previous) => ({
      ...previous,
      action: { ...previous.action, typedSearchAttributes: [foreign] },
    }));
    expect(await apply()).toContain('HBaseSet: none → nightly');
    expect(await apply()).not.toContain('HBase');
    expect((await schedule.describe()).action.typedSearchAttributes.get(foreign.key)).toBe('shop');

    await schedule.trigger();
    await waitUntil('the schedule has started a run', async () => (await list('--set', 'nightly')).length === 1);
    const [scheduled] = await list('--set', 'nightly');
    await client.workflow.getHandle(scheduled).result();
    expect(await readLabels(scheduled)).toMatchObject({ HBaseKind: 'backup', HBaseCluster: ['old'] });

    const request = { cluster: 'new', root: 'backups', set: 'nightly', tables: ['shop:a'] };
    const backups = new BackupClient({ client, taskQueue: 'no-worker-polls-this' });
    await backups.startOperation('restoreTables', request, { name: 'late' });
    expect(await readLabels('restore-late')).toEqual({
      summary: 'new, set nightly: restore shop:a',
      HBaseKind: 'restore',
      HBaseCluster: ['new'],
      HBaseSet: 'nightly',
    });
    await until(client.workflow.getHandle('migrate-early'), ({ canCutOver }) => canCutOver);
    await untilListed('--cluster new', ['restore-late']);
    await untilListed('--kind migration', ['migrate-early']);
    await untilListed('--set nightly --kind backup', [scheduled]);
    await untilListed('--waiting', ['migrate-early', 'restore-late']);
    expect(await list('--set', "it's \\")).toEqual([]);

    await migrations.cancelMigration('migrate-early', { by: 'test' });
    await untilListed('--waiting', ['restore-late']);
  });
});
