import { expect, test } from 'vitest';
import { connectFake } from '../fake-temporal.ts';
import { runCli } from '../run-cli.ts';

const types = { 'backup-1': 'backUpTables', 'migrate-1': 'migrateTables', 'compare-1': 'compareTables' };

test.each([
  ['status backup-1', 'backup follow backup-1'],
  ['status backup-1 --watch', 'backup follow backup-1'],
  ['approve backup-1', 'backup follow backup-1'],
  ['pause compare-1', 'compare compare-1'],
  ['compare migrate-1', 'status migrate-1'],
  ['backup follow migrate-1', 'status migrate-1'],
  ['backup follow compare-1', 'compare compare-1'],
])('%s: names the command that shows this run, and asks nothing of it', async (line, shownBy) => {
  const { connected, sent } = connectFake({ types });
  const { exitCode, stderr, document } = await runCli([...line.split(' '), '--json'], { connected });
  expect(exitCode).toBe(13);
  expect(stderr).toContain(`See it with: temporal-hbase ${shownBy}\n`);
  expect(document()).toMatchObject({ error: { code: 'workflow.not-found' } });
  expect(sent).toEqual([]);
});
