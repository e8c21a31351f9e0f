import { expect, test } from 'vitest';
import { connectFake } from '../fake-temporal.ts';
import { runCli } from '../run-cli.ts';

const types = { 'backup-1': 'backUpTables', 'compare-1': 'compareTables' };

test.each([
  ['approve backup-1', 'status backup-1'],
  ['pause compare-1', 'status compare-1'],
])('%s: names the command that shows this kind of run, and sends nothing', async (line, shownBy) => {
  const { connected, sent } = connectFake({ types });
  const { exitCode, stderr, document } = await runCli([...line.split(' '), '--json'], { connected });
  expect(exitCode).toBe(13);
  expect(stderr).toContain(`See it with: temporal-hbase ${shownBy}\n`);
  expect(document()).toMatchObject({ error: { code: 'workflow.not-found' } });
  expect(sent).toEqual([]);
});

const AT = '2026-11-20T10:01:00.000Z';
const RUNNING = { since: AT, tables: [], unread: [], blockers: [], notices: [], residues: [] };

test.each([
  ['compare-1', { ...RUNNING, phase: 'comparing', source: 'old', target: 'new' }, '  old with new'],
  ['backup-1', { ...RUNNING, phase: 'working', operation: 'backup', cluster: 'old' }, '  backup of old'],
])('status %s: shows that run once', async (workflowId, status, line) => {
  const fake = { types, answers: { status: { ...status, workflowId } } };
  const { exitCode, stdout } = await runCli(['status', workflowId], connectFake(fake));
  expect([exitCode, stdout.split('\n')[1]]).toEqual([0, line]);
  const { document } = await runCli(['status', workflowId, '--json'], connectFake(fake));
  expect(document()).toMatchObject({ workflowId, phase: status.phase, workflow: 'RUNNING' });
});

test('status --watch of a compare: exits with the result of the compare', async () => {
  const results = { 'compare-1': { source: 'old', target: 'new', result: 'different', tables: [], unread: [] } };
  const fake = connectFake({ types, results, answers: { status: { ...RUNNING, phase: 'done' } } });
  const { exitCode, stdout } = await runCli(['status', 'compare-1', '--watch'], fake);
  expect([exitCode, stdout]).toEqual([16, expect.stringContaining('old and new: DIFFERENT')]);
});

test('status --watch of a copy: ends with the report that `copy --wait` prints', async () => {
  const results = { 'copy-1': { source: 'old', target: 'new', horizon: AT, tables: [] } };
  const status = { ...RUNNING, phase: 'done', operation: 'copy', cluster: 'old' };
  const fake = connectFake({ types: { 'copy-1': 'copyTables' }, results, answers: { status } });
  const { exitCode, stdout } = await runCli(['status', 'copy-1', '--watch'], fake);
  expect([exitCode, stdout]).toEqual([0, expect.stringContaining(`--from ${AT} --into-existing`)]);
});

test.each([
  ['copyRoot', { copy: 'far/1', uri: 'hdfs://far/1', files: 2, sizeBytes: 10, downtimeMs: 1 }, 'far/1 is complete'],
  ['openRootCopy', { cluster: 'new', tables: [], findings: [] }, 'new was compared, and takes writes'],
])('status --watch of %s: ends with its report', async (type, result, line) => {
  const status = { ...RUNNING, phase: 'done', operation: 'root-copy', cluster: 'old' };
  const fake = connectFake({ types: { w: type }, results: { w: result }, answers: { status } });
  const { exitCode, stdout } = await runCli(['status', 'w', '--watch'], fake);
  expect([exitCode, stdout]).toEqual([0, expect.stringContaining(line)]);
});

test.each([
  ['backUpTables', { backupId: 'b1' }],
  ['restoreSnapshot', { cluster: 'old', tables: [] }],
])('status --watch --json of %s: prints its result', async (type, result) => {
  const status = { ...RUNNING, phase: 'done', operation: 'backup', cluster: 'old' };
  const fake = connectFake({ types: { w: type }, results: { w: result }, answers: { status } });
  const { exitCode, document } = await runCli(['status', 'w', '--watch', '--json'], fake);
  expect([exitCode, document()]).toEqual([0, result]);
});

test('status of a run that answers no query: shows what Temporal knows, and --watch ends with its result', async () => {
  const clean = { types: { 'clean-1': 'cleanRun' }, results: { 'clean-1': { outcome: 'undone' } } };
  const running = connectFake(clean);
  expect(await runCli(['status', 'clean-1'], running)).toMatchObject({ stdout: 'clean-1 (cleanRun): working\n' });
  expect(running.sent).toEqual([]);
  const ended = connectFake({ ...clean, getState: () => 'COMPLETED' });
  const { exitCode, document } = await runCli(['status', 'clean-1', '--watch', '--json'], ended);
  expect([exitCode, document()]).toEqual([0, { outcome: 'undone' }]);
});
