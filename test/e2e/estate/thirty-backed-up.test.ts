import { expect, test } from 'vitest';
import { startSandbox } from '../../../sandbox/index.ts';
import { listAborts } from '../hold/traces.ts';
import { openPlainClient } from '../plain-client.ts';
import { BACKUP_ROOT, openBench, runWorkflow } from '../support.ts';
import { readDigests, TABLES } from './all-tables.ts';
import { keepLogs } from './keep-logs.ts';

test('all tables of thirty servers are backed up, and restored on ten others', { timeout: 2 * 3_600_000 }, async () => {
  await using sandbox = await startSandbox({ like: 'estate', pinnedTemporal: true });
  await using _logs = keepLogs(sandbox, 'thirty-backed-up');
  await using onOld = openPlainClient(sandbox.clusters.old);
  await using onNew = openPlainClient(sandbox.clusters.new);
  await using bench = await openBench(sandbox.description, 'thirty');
  const loaded = await readDigests(onOld, TABLES);

  const place = { root: BACKUP_ROOT, set: 'estate' };
  await runWorkflow(bench, 'backUpTables', { ...place, cluster: 'old', tables: ['*:*'] });
  await runWorkflow(bench, 'restoreTables', { ...place, cluster: 'new' });

  expect(await readDigests(onNew, TABLES)).toEqual(loaded);
  expect([await bench.findNewLeaks(), await listAborts(sandbox)]).toEqual([[], []]);
});
