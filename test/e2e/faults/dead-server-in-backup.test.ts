import { afterAll, beforeAll, expect, test } from 'vitest';
import { BackupClient } from '../../../client/index.ts';
import { loadTables, startSandbox, type StartedSandbox } from '../../../sandbox/index.ts';
import { waitUntil } from '../../../sandbox/host/wait-until.ts';
import { newNamespace } from '../hbase/open-clusters.ts';
import { listRunningSteps, openBench } from '../support.ts';

let sandbox: StartedSandbox;

beforeAll(async () => {
  sandbox = await startSandbox({ regionServers: 2, pinnedTemporal: true });
});

afterAll(async () => {
  await sandbox?.stop();
});

test('a backup completes without leaks if worker, Temporal and a region server die during its export', async () => {
  const namespace = newNamespace();
  await using bench = await openBench(sandbox.description, namespace);
  await loadTables(sandbox.description.clusters.old, [{ name: `${namespace}:t`, regions: 8, rows: 2_000 }]);
  const backups = new BackupClient({ client: bench.temporal, taskQueue: bench.taskQueue });
  const place = { cluster: 'old', root: 'backups' };
  const request = { ...place, tables: [`${namespace}:*`], set: namespace, digests: true };
  const started = await backups.startOperation('backUpTables', request);
  // Not earlier: a snapshot that loses a region server takes five minutes (HB93).
  const isExporting = async () =>
    (await listRunningSteps(bench, started.workflowId)).includes('copyToRoot') || undefined;
  await waitUntil(isExporting, { what: 'the backup to be exported', timeoutMs: 60_000, pollMs: 100 });
  await Promise.all([bench.killWorker(), sandbox.temporal.kill(), sandbox.clusters.old.killRegionServer(1)]);

  await sandbox.temporal.restart();
  await bench.startWorker();
  const report = await backups.waitForOperation(started);
  await sandbox.clusters.old.startRegionServer(1);
  expect([report.tables, report.failed]).toEqual([[`${namespace}:t`], []]);
  const { backups: listed, damaged } = await backups.listBackups({ ...place, set: namespace });
  expect([listed.map(({ id }) => id), damaged]).toEqual([[report.backupId], []]);
  const audit = await backups.verifyBackup({ ...place, backup: report.backupId, by: 'test' });
  expect(audit).toMatchObject({ damaged: [] });
  const { record } = await backups.showBackup({ ...place, backup: report.backupId });
  expect(record.tables.map(({ files, read }) => read?.files === files)).toEqual([true]);
  expect(await bench.findNewLeaks()).toEqual([]);
});
