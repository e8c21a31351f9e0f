import { expect, test } from 'vitest';
import { checkLedger, WRITER_FAMILIES } from '../../../sandbox/index.ts';
import { newNamespace } from '../hbase/open-clusters.ts';
import { openPlainClient } from '../plain-client.ts';
import { ACCEPTED, approveWhenReady, BACKUP_ROOT, openSharedBench, runWorkflow, startTraffic } from '../support.ts';
import { untilLater } from './until-later.ts';

const SPLIT_EVERY_MS = 20_000;
/** Without compactions each region collects dozens of files. On two cores, reopening all of them can exceed the default bound. */
const CUTOVER = { switchClients: 'switch-writers', maxWritePause: '2m' };
const NOTHING_WRONG = { lost: [], resurrected: [], unexpected: [] };

/** Splits a region at once, and then another one every 20 s. */
async function keepSplitting(shell, table) {
  const split = () => shell.run(`split_another_region '${table}'`);
  await split();
  let last = Promise.resolve();
  const timer = setInterval(() => void (last = last.then(split)), SPLIT_EVERY_MS);
  return {
    [Symbol.asyncDispose]: async () => {
      clearInterval(timer);
      await last;
    },
  };
}

/** Only the files that a table links to stay, as after HBase's own chores. */
async function cleanUp(shell, table) {
  await shell.run('plain_admin.runCatalogJanitor', 'plain_admin.runCleanerChore', `reopen_regions '${table}'`);
}

test('a table that splits every 20 s under a writer is backed up, restored to an instant, drilled and migrated', async () => {
  const name = newNamespace();
  const table = `${name}:t`;
  await using bench = await openSharedBench();
  const { clusters } = bench.sandbox;
  await using source = openPlainClient(clusters.old);
  await using target = openPlainClient(clusters.new);
  const spec = { name: table, regions: 16, rows: 3_000, families: [...WRITER_FAMILIES] };
  await using writer = await startTraffic(bench, [spec], { name, rate: 20 });
  const place = { cluster: 'old', root: BACKUP_ROOT, set: name };
  const set = { ...place, tables: [table] };
  const { coveredToMs } = await runWorkflow(bench, 'archiveWals', set);
  await untilLater(coveredToMs + 5_000);
  // HBase would compact so small a table within a second. A large one keeps its references for minutes.
  await source.run(`flush '${table}'; alter '${table}', COMPACTION_ENABLED => 'false'`);
  await using _splitting = await keepSplitting(source, table);

  const { backupId } = await runWorkflow(bench, 'backUpTables', { ...set, digests: true });
  expect(Number(await source.run(`store_files_of('${table}', '*/*/[0-9a-f]*.[0-9a-f]*').size`))).toBeGreaterThan(0);
  const { record } = await runWorkflow(bench, 'showBackup', { cluster: 'old', root: BACKUP_ROOT, backup: backupId });
  await untilLater(record.endMs + record.skewMs);
  await writer.fence();
  const instantMs = await untilLater(Date.now());
  await untilLater(instantMs);
  await writer.unfence();
  await untilLater(instantMs + 3_000);
  await runWorkflow(bench, 'archiveWals', set);
  expect(await runWorkflow(bench, 'testRestore', { ...place, cluster: 'new' })).toMatchObject({ result: 'equal' });
  await runWorkflow(bench, 'restoreTables', { ...place, cluster: 'new', to: new Date(instantMs).toISOString() });
  await runWorkflow(bench, 'stopArchive', { ...place, dropWals: true });
  await cleanUp(target, table);
  const restored = await checkLedger({ ledger: writer.ledgerFile, cluster: clusters.new, asOfMs: instantMs });
  expect(restored).toMatchObject(NOTHING_WRONG);
  await target.run(`disable '${table}'; drop '${table}'`);

  const request = { source: 'old', target: 'new', tables: [table], name, acceptWarnings: ACCEPTED };
  const { workflowId } = await bench.hbase.startMigration({ ...request, cutover: CUTOVER });
  await approveWhenReady(bench, workflowId);
  expect(await bench.hbase.waitForMigration(workflowId)).toMatchObject({ phase: 'done' });
  await writer.stop();
  await cleanUp(target, table);
  expect(await writer.check(clusters.new)).toMatchObject(NOTHING_WRONG);
});
