import { afterAll, beforeAll, expect, test } from 'vitest';
import { startSandbox } from '../../../sandbox/index.ts';
import type { BackupReport } from '../../../workflows/contract/backup/back-up.ts';
import type { BackupDetails } from '../../../workflows/contract/backup/record.ts';
import { untilLater } from '../backup/until-later.ts';
import { openPlainClient, type PlainClient } from '../plain-client.ts';
import {
  ACCEPTED,
  approveWhenReady,
  type Bench,
  openBench,
  readFailure,
  runWorkflow,
  waitForGateWithoutBlockedTable,
  waitForStatus,
} from '../support.ts';
import { withCopyJobs } from '../with-copy-jobs.ts';

/** What HBase does within a day, it does here within seconds. No cache hides a file that was deleted. */
const QUICK_CLEANERS = {
  'hbase.master.mob.cleaner.period': 3,
  'hbase.mob.min.age.archive': 10_000,
  'hbase.master.hfilecleaner.ttl': 1_000,
  'hbase.master.hfilecleaner.cache.refresh.period': 2_000,
  'hbase.mob.file.cache.size': 0,
};
const MOB = "{ NAME => 'd', IS_MOB => true, MOB_THRESHOLD => 100 }";
const toFilled = (table: string, rows: string, letter: string): string =>
  `fill '${table}', 'd', ${rows}, '${letter}' * 50_000; flush '${table}'`;

const stack = new AsyncDisposableStack();
let bench: Bench;
let source: PlainClient;
let target: PlainClient;

beforeAll(async () => {
  const sandbox = stack.use(await startSandbox({ pinnedTemporal: true, hbaseSite: { new: QUICK_CLEANERS } }));
  bench = stack.use(await openBench(await withCopyJobs(sandbox.description), 'mob'));
  source = stack.use(openPlainClient(bench.sandbox.clusters.old));
  target = stack.use(openPlainClient(bench.sandbox.clusters.new));
});

afterAll(() => stack.disposeAsync());

/** Returns when the cleaners of the target have taken the values from a clone that was made by hand, and so from any like it. */
async function waitForCleaners(name: string): Promise<void> {
  await target.run(
    `create '${name}', ${MOB}; ${toFilled(name, '1..1', 'c')}; snapshot '${name}', '${name}'`,
    `disable '${name}'; drop '${name}'; clone_snapshot '${name}', '${name}'; delete_snapshot '${name}'`,
  );
  const read = () => target.run('catalogjanitor_run', `cells '${name}'`).catch(String);
  await expect.poll(read, { timeout: 120_000, interval: 2_000 }).toContain('FileNotFoundException');
}

test('delete markers kept by KEEP_DELETED_CELLS on 2.4 refuse a MOB table, which moves after the fix', async () => {
  const table = 'marked:photos';
  await source.run(
    `create_namespace 'marked'; create '${table}', ${MOB.replace('}', ', KEEP_DELETED_CELLS => true }')}`,
    toFilled(table, '1..5', 'a'),
    `deleteall '${table}', 'r002'; flush '${table}'; major_compact '${table}'; close_compacted_files '${table}'`,
  );
  const place = { root: 'copies', set: 'marked' };
  await runWorkflow(bench, 'backUpTables', { ...place, cluster: 'old', tables: [table] });
  const { message } = await readFailure(runWorkflow(bench, 'restoreTables', { ...place, cluster: 'new' }));
  expect(message).toContain('Restore it on HBase 2.4 or earlier');

  const request = { source: 'old', target: 'new', tables: [table], acceptWarnings: [...ACCEPTED, 'family.mob-splits'] };
  const { workflowId } = await bench.hbase.startMigration({ ...request, cutover: { switchClients: 'switch-writers' } });
  const findRefusal = ({ blockers }) => blockers.find(({ code }) => code === 'table-quarantined');
  const blocked = await waitForStatus(bench, workflowId, { what: 'the refusal', is: findRefusal });
  for (const shell of [source, target]) await shell.run(/`(alter .+)`/.exec(findRefusal(blocked).message)[1]);
  await expect
    .poll(() => bench.hbase.retryTable(workflowId, table), { timeout: 120_000, interval: 1_000 })
    .toBeDefined();
  await waitForStatus(bench, workflowId, { what: 'the gate', timeoutMs: 300_000, is: ({ canCutOver }) => canCutOver });
  expect(Number(await target.run(`setting '${table}', 'hbase.hstore.time.to.purge.deletes'`))).toBeGreaterThan(0);
  await approveWhenReady(bench, workflowId);
  expect(await bench.hbase.waitForMigration(workflowId)).toMatchObject({ phase: 'done', leaks: [] });
  expect(await target.readCells(table)).toEqual(await source.readMovedCells(table));
});

test('MOB values migrated from 2.4 to 2.6 survive a MOB compaction, a rename and the cleaners', async () => {
  const tables = ['mob:photos', 'mob:quiet'];
  await source.run(
    `create_namespace 'mob'; create 'mob:photos', ${MOB}, { SPLITS => ['r010'] }`,
    `create 'mob:quiet', ${MOB}, { COMPACTION_ENABLED => 'false' }`,
    ...tables.flatMap((table) => [toFilled(table, '1..20', 'a'), toFilled(table, '15..30', 'b')]),
    "put 'mob:quiet', 'brief', 'd:q', 'x' * 500, { TTL => 86_400_000 }; flush 'mob:quiet'",
  );
  const acceptWarnings = [...ACCEPTED, 'family.mob-splits'];
  const request = {
    source: 'old',
    target: 'new',
    tables: ['mob:photos', { table: 'mob:quiet', as: 'mob:calm' }],
    name: 'mob',
    acceptWarnings,
  };
  const { plan } = await bench.hbase.planMigration(request);
  for (const { sizeBytes } of plan.tables) expect(sizeBytes).toBeGreaterThan(36 * 50_000);

  const cutover = { switchClients: 'switch-writers' };
  const { workflowId } = await bench.hbase.startMigration({ ...request, cutover, verify: { fullInsideFenceCells: 0 } });
  const isSnapshotTaken = "plain_admin.listSnapshots.any? { |one| one.getTableNameAsString == 'mob:photos' }";
  await expect.poll(() => source.run(isSnapshotTaken), { timeout: 180_000, interval: 200 }).toBe('true');
  await source.run("major_compact 'mob:photos', 'd', 'MOB'");
  await expect.poll(() => source.run("count_store_files 'mob:photos', '*_SeqId_*'"), { timeout: 60_000 }).not.toBe('0');
  await source.run(toFilled('mob:photos', '25..40', 'c'), "deleteall 'mob:photos', 'r003'");
  await waitForGateWithoutBlockedTable(bench, workflowId);
  await source.run(toFilled('mob:photos', '41..42', 'd'));
  await approveWhenReady(bench, workflowId);
  expect(await bench.hbase.waitForMigration(workflowId)).toMatchObject({ phase: 'done', leaks: [] });

  const warning = plan.findings.find(({ code, table }) => code === 'family.mob-splits' && table === 'mob:photos');
  await target.run(
    "plain_admin.splitRegionAsync(regions('mob:photos').last.getRegionName, 'r020'.to_java_bytes).get",
    "sleep 0.2 until plain_admin.getCompactionState(table_name('mob:photos')).to_s == 'NONE'",
    /`(.+)`/.exec(warning?.fix ?? '')?.[1] ?? '',
    "close_compacted_files 'mob:photos'",
  );
  await waitForCleaners('after_migration');
  expect(await target.readCells('mob:photos')).toEqual(await source.readMovedCells('mob:photos'));
  expect(await target.readCells('mob:calm')).toEqual(await source.readMovedCells('mob:quiet'));
  expect(await target.run("tags 'mob:calm'")).toMatch(/^brief=\w+$/);
  expect(await target.readCells('mob:photos')).toHaveLength(41);
  expect(await target.run("plain_admin.getDescriptor(table_name('mob:calm')).isCompactionEnabled")).toBe('false');
});

test('MOB values on 2.6 survive the cleaners after a restore to a new name, to an instant and in place', async () => {
  const table = 'kept:scans';
  const place = { cluster: 'new', root: 'backups', set: 'kept' };
  const archive = { ...place, tables: [table] };
  await target.run(`create_namespace 'kept'; create '${table}', ${MOB}`, toFilled(table, '1..10', 'a'));
  const { coveredToMs } = await runWorkflow<{ coveredToMs: number }>(bench, 'archiveWals', archive);
  await untilLater(coveredToMs + 5_000);
  const { backupId } = await runWorkflow<BackupReport>(bench, 'backUpTables', archive);
  const backup = { cluster: 'new', root: 'backups', backup: backupId };
  const { record } = await runWorkflow<BackupDetails>(bench, 'showBackup', backup);
  await untilLater(record.endMs + record.skewMs);
  const atBackup = await target.readCells(table);
  await target.run(toFilled(table, '8..15', 'b'), `major_compact '${table}'`);
  const atInstant = await target.readCells(table);
  const instantMs = await untilLater(Date.now());
  await runWorkflow(bench, 'snapshotTables', { cluster: 'new', set: 'kept', tables: [table] });
  await target.run(toFilled(table, '1..20', 'c'), `major_compact '${table}'`);
  await runWorkflow(bench, 'archiveWals', archive);

  await runWorkflow(bench, 'restoreTables', { ...backup, as: { suffix: '_backup' } });
  const to = new Date(instantMs).toISOString();
  await runWorkflow(bench, 'restoreTables', { ...backup, to, as: { suffix: '_instant' } });
  expect(await runWorkflow(bench, 'testRestore', backup)).toMatchObject({ result: 'equal' });
  await runWorkflow(bench, 'stopArchive', { ...place, dropWals: true });
  await runWorkflow(bench, 'restoreSnapshot', { cluster: 'new', set: 'kept', overwrite: true });

  await target.run('plain_admin.listSnapshots.each { |one| plain_admin.deleteSnapshot(one.getName) }');
  await waitForCleaners('after_restores');
  const restored = [];
  for (const suffix of ['_backup', '_instant', '']) restored.push(await target.readCells(table + suffix));
  expect(restored).toEqual([atBackup, atInstant, atInstant]);
  expect(await bench.findNewLeaks()).toEqual([]);
});

test('HB259: a table that gets MOB during its migration is copied again, over a copy without a MOB folder', async () => {
  const table = 'altered:photos';
  await source.run(`create_namespace 'altered'; create '${table}', 'd'`, toFilled(table, '1..5', 'a'));
  const request = { source: 'old', target: 'new', tables: [table], acceptWarnings: [...ACCEPTED, 'family.mob-splits'] };
  const { workflowId } = await bench.hbase.startMigration({ ...request, cutover: { switchClients: 'switch-writers' } });
  await waitForGateWithoutBlockedTable(bench, workflowId);
  await source.run(`alter '${table}', ${MOB}`, toFilled(table, '4..8', 'b'));
  const isBlocked = ({ blockers }) => blockers.some(({ code }) => code === 'schema-changed');
  await waitForStatus(bench, workflowId, { what: 'the new schema', is: isBlocked });
  await bench.hbase.retryTable(workflowId, table);
  await approveWhenReady(bench, workflowId);
  expect(await bench.hbase.waitForMigration(workflowId)).toMatchObject({ phase: 'done', leaks: [] });
  expect(await target.readCells(table)).toEqual(await source.readMovedCells(table));
});
