import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { loadTables, startSandbox } from '../../../sandbox/index.ts';
import type { BackupReport } from '../../../workflows/contract/backup/back-up.ts';
import type { DrillReport } from '../../../workflows/contract/backup/drill.ts';
import { openPlainClient } from '../plain-client.ts';
import { openBench, runWorkflow } from '../support.ts';

const TABLE = 'large';
const ROWS = 12_000;

/** Only a JVM with its optimising compiler reads fast enough to fill the heap, and only Hadoop 3.4.3 reads ahead. */
test('with default timings and the default heap, 1.2 GB go into S3, are drilled, and come back', async () => {
  await using sandbox = await startSandbox({
    pair: '2.6.1:2.6.1',
    storage: ['s3'],
    defaultTimings: true,
    pinnedTemporal: true,
  });
  await using bench = await openBench(sandbox.description, 'large');
  await loadTables(sandbox.clusters.old, [{ name: TABLE, regions: 4, rows: ROWS, bytesPerRow: 100_000 }]);
  const root = 'backups-on-s3';

  const request = { cluster: 'old', root, set: TABLE, tables: [TABLE], digests: true };
  const { backupId, bytes } = await runWorkflow<BackupReport>(bench, 'backUpTables', request);
  expect(bytes).toBeGreaterThan(1.2e9);
  const onTarget = { cluster: 'new', root, backup: backupId };
  expect(await runWorkflow<DrillReport>(bench, 'testRestore', onTarget)).toMatchObject({ result: 'equal' });
  await runWorkflow(bench, 'restoreTables', onTarget);

  await using onOld = openPlainClient(sandbox.clusters.old);
  await using onNew = openPlainClient(sandbox.clusters.new);
  const [original, restored] = await Promise.all([onOld.readCells(TABLE), onNew.readCells(TABLE)]);
  expect(original).toHaveLength(2 * ROWS);
  expect(restored).toEqual(original);
  // A step that ran out of heap may pass at its next attempt.
  const [workerLog] = globSync(path.join(sandbox.stateDir, 'logs', 'worker-large-*.log'));
  expect(readFileSync(workerLog!, 'utf8')).not.toMatch(/ran out of heap|OutOfMemoryError/);
});
