import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { WorkflowNotFoundError } from '@temporalio/client';
import { expect, onTestFinished, test } from 'vitest';
import { parseUser, toIdentity } from '../../../client/temporal/identity.ts';
import { connectFake } from './fake-temporal.ts';
import { runCli } from './run-cli.ts';

function runAmong(args, { open = [], ended = [], env = {} }) {
  const { connected, sent } = connectFake({
    answers: { pause: 'paused' },
    getState: (id) =>
      [...open, ...ended].includes(id) ? 'RUNNING' : new WorkflowNotFoundError('not found', id, undefined),
  });
  connected.client.connection.workflowService.listWorkflowExecutions = async () => ({
    executions: open.map((workflowId) => ({ execution: { workflowId } })),
    nextPageToken: new Uint8Array(),
  });
  return runCli(args, { connected, env }).then((result) => ({ ...result, sent }));
}

test.each([
  [
    'wave-1',
    { open: ['migrate-wave-1-a8da3fca', 'migrate-wave-10'], ended: ['migrate-wave-1'] },
    'migrate-wave-1-a8da3fca',
  ],
  ['standby', { ended: ['replicate-standby'] }, 'replicate-standby'],
  ['hbase-backup/a', { open: ['hbase-backup/a-2027-01-10T03:00:00Z'] }, 'hbase-backup/a-2027-01-10T03:00:00Z'],
  ['wave-1', { open: ['wave-1', 'migrate-wave-1'] }, 'wave-1'],
])('the name %s among %j means %s', async (name, runs, workflowId) => {
  expect((await runAmong(['pause', name], runs)).sent).toMatchObject([{ name: 'pause', workflowId }]);
});

test.each([
  [['migrate-a', 'replicate-a'], 'Give one of their IDs: migrate-a, replicate-a'],
  [['migrate-ab'], 'no running workflow with the id "a"'],
])('a name that does not fit exactly one of %j sends nothing', async (open, words) => {
  const { sent, stderr, exitCode } = await runAmong(['pause', 'a'], { open });
  expect([sent, exitCode === 0]).toEqual([[], false]);
  expect(stderr).toContain(words);
});

test('completion offers the names of clusters, roots, runs and shells', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'names-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = path.join(folder, 'clusters.json');
  const cluster = { ssh: { host: 'gw1', user: 'ops', useAgent: true } };
  const storageRoots = { backups: { uri: 'hdfs://nn/backups' } };
  writeFileSync(file, JSON.stringify({ clusters: { old: cluster, new: cluster }, storageRoots }), { mode: 0o600 });
  const among = { open: ['migrate-a', 'backup-1'], env: { TEMPORAL_HBASE_CLUSTERS: file } };
  const propose = async (...words) =>
    (await runAmong(['__propose', ...words], among)).stdout
      .split('\n')
      .flatMap((line) => /^[^-\t][^\t]*/.exec(line) ?? []);
  expect(await propose('migrate', '--source', '')).toEqual(['old', 'new']);
  expect(await propose('backup', 'list', '--root', 'b')).toEqual(['backups']);
  expect(await propose('status', 'mi')).toEqual(['migrate-a']);
  expect(await propose('completion', 'z')).toEqual(['zsh']);
});

test("the audit finds the user in the command line's identity, and in no other", () => {
  expect([toIdentity({ USER: 'ann' }), toIdentity({}), '4711@host'].map(parseUser)).toEqual([
    'ann',
    undefined,
    undefined,
  ]);
});
