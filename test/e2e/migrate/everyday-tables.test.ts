import { afterAll, beforeAll, expect, test } from 'vitest';
import { startSandbox } from '../../../sandbox/index.ts';
import type { BackupReport } from '../../../workflows/contract/backup/back-up.ts';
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

const TRACKER = 'hbase.store.file-tracker.impl';
const VISIBILITY = 'org.apache.hadoop.hbase.security.visibility.VisibilityController';
const LABELS = {
  'hbase.security.authorization': 'true',
  'hbase.coprocessor.master.classes': VISIBILITY,
  'hbase.coprocessor.region.classes': VISIBILITY,
};
const ENDPOINT = 'org.apache.hadoop.hbase.coprocessor.MultiRowMutationEndpoint';
const TABLES = ['day:hooked', 'day:ordered', 'day:replicas', 'day:retired', 'day:tagged'];
const DAY_MS = 86_400_000;
const WRITTEN_MS = Date.now();
const BACKUPS = { root: 'backups', set: 'day' };

const stack = new AsyncDisposableStack();
let bench: Bench;
let source: PlainClient;
let target: PlainClient;

const putTagged = (row: string, tags: string): string =>
  `put 'day:tagged', '${row}', 'd:q', 'v', ${WRITTEN_MS}, { ${tags} }`;

beforeAll(async () => {
  const hbaseSite = { old: LABELS, new: { ...LABELS, [TRACKER]: 'FILE' } };
  const sandbox = stack.use(await startSandbox({ pinnedTemporal: true, hbaseSite }));
  bench = stack.use(await openBench(sandbox.description, 'everyday'));
  source = stack.use(openPlainClient(bench.sandbox.clusters.old));
  target = stack.use(openPlainClient(bench.sandbox.clusters.new));
  const [jar] = await Promise.all([source, target].map((shell) => shell.run("put_jar '/jars/hook.jar'")));
  await target.run("create_namespace 'day'");
  await source.run(
    "create_namespace 'day'; add_labels ['staff']; add_labels ['secret']",
    `create 'day:hooked', 'd'; alter 'day:hooked', METHOD => 'table_att', 'coprocessor' => '${jar}|${ENDPOINT}|1001|'`,
    "create 'day:ordered', { NAME => 'd', VERSIONS => 3, NEW_VERSION_BEHAVIOR => true }",
    "create 'day:replicas', 'd', { REGION_REPLICATION => 2, SPLITS => ['r010'] }",
    "create 'day:retired', { NAME => 'd', TTL => 864_000 }, { SPLITS => ['r010'] }; create 'day:tagged', 'd'",
    ...TABLES.map((table) => `fill '${table}', 'd', 1..20`),
    putTagged('brief', `TTL => ${DAY_MS}`),
    putTagged('hidden', "VISIBILITY => 'secret&staff'"),
    "flush 'day:tagged'",
  );
});

afterAll(() => stack.disposeAsync());

const acceptWarnings = [...ACCEPTED, 'cells.visibility-labels', 'family.new-version-behavior'];
const request = { source: 'old', target: 'new', tables: TABLES, acceptWarnings };
const readSettings = (tables: string[], key: string) =>
  Promise.all(tables.map((table) => target.run(`setting '${table}', '${key}'`)));

test('different label numbers refuse a migration and a restore, and with equal ones the tags are kept', async () => {
  await target.run("add_labels ['staff']");
  const { message } = await readFailure(runWorkflow(bench, 'planMigration', request));
  expect(message).toMatch(/cells\.labels-differ.*secret is missing in place of 3/s);
  expect(message).toMatch(/table\.coprocessor.*from hdfs:\/\/\S+\/jars\/hook\.jar/s);

  const tables = ['day:tagged'];
  const { backupId } = await runWorkflow<BackupReport>(bench, 'backUpTables', { ...BACKUPS, cluster: 'old', tables });
  const restore = { cluster: 'new', root: BACKUPS.root, backup: backupId, as: { suffix: '_restored' } };
  expect((await readFailure(runWorkflow(bench, 'restoreTables', restore))).message).toContain('cells.labels-differ');
  await target.run("add_labels ['secret']");
  await runWorkflow(bench, 'restoreTables', restore);
  expect(await target.readCells('day:tagged_restored')).toEqual(await source.readCells('day:tagged'));
  expect(await target.run("tags 'day:tagged_restored'")).toBe(await source.run("tags 'day:tagged'"));
  expect(await readSettings(['day:tagged_restored'], TRACKER)).toEqual(['FILE']);
});

test('a wave of everyday tables moves, and a cell that has lost its tag is found and repaired', async () => {
  const retired = await source.readCells('day:retired');
  await source.run("disable 'day:retired'");
  await target.run("create 'day:hooked', 'd'");
  const { workflowId } = await bench.hbase.startMigration({
    ...request,
    name: 'everyday',
    coprocessors: 'local',
    cutover: { switchClients: 'switch-writers' },
    // Only `day:tagged` has files, so jobs compare it.
    verify: { by: 'cells', fullInsideFenceCells: 0, agentCompareCells: 0 },
  });
  await waitForGateWithoutBlockedTable(bench, workflowId);
  await source.run(
    "fill 'day:replicas', 'd', 5..30, 'w'; fill 'day:ordered', 'd', 1..5, 'w'; deleteall 'day:ordered', 'r007'",
    putTagged('later', `TTL => ${DAY_MS}, VISIBILITY => 'secret'`),
  );
  await target.run(putTagged('brief', ''));
  await approveWhenReady(bench, workflowId);
  const { blockers } = await waitForStatus(bench, workflowId, {
    what: 'the cell without its tag',
    is: (status) => status.blockers.some(({ code }) => code === 'verification'),
  });
  expect(blockers).toMatchObject([{ table: 'day:tagged', message: '1 row differs' }]);
  await bench.hbase.retryTable(workflowId, 'day:tagged', { repair: true });
  const { tables } = await waitForStatus(bench, workflowId, {
    what: 'the repair',
    is: (status) => status.tables.at(-1)?.verification?.repairedRows !== undefined,
  });
  expect(tables.at(-1)?.verification).toMatchObject({ method: 'jobs', result: 'equal', repairedRows: 1 });
  await approveWhenReady(bench, workflowId);
  expect(await bench.hbase.waitForMigration(workflowId)).toMatchObject({ phase: 'done', leaks: [] });

  const isDisabled = "plain_admin.isTableDisabled(table_name('day:retired'))";
  expect([await source.run(isDisabled), await target.run(isDisabled)]).toEqual(['true', 'true']);
  await target.run("enable 'day:retired'");
  for (const table of TABLES)
    expect(await target.readCells(table)).toEqual(
      table === 'day:retired' ? retired : await source.readMovedCells(table),
    );
  const tags = await target.run("tags 'day:tagged'");
  expect([tags, tags.split(' ').length]).toEqual([await source.run("enable 'day:tagged'", "tags 'day:tagged'"), 3]);
  expect(await readSettings(TABLES, TRACKER)).toEqual(TABLES.map(() => 'FILE'));
  expect(await readSettings(['day:replicas'], 'REGION_REPLICATION')).toEqual(['2']);
  const jar = await target.run("put_jar '/jars/hook.jar'");
  expect(await readSettings(['day:hooked'], 'coprocessor$1')).toEqual([`${jar}|${ENDPOINT}|1001|`]);
  expect(await bench.findNewLeaks()).toEqual([]);
});
