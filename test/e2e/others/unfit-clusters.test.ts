/** What a plan must find on a cluster, before a table or a snapshot of ours can do harm there. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startSandbox } from '../../../sandbox/index.ts';
import { openStage, readFindings, toCommand } from '../advice/follow-fixes.ts';
import { ACCEPTED, openBench, readFailure, runWorkflow } from '../support.ts';

const NAMES = { source: 'old', target: 'new' };
const PLACE = { cluster: 'old', root: 'backups' };
const QUOTAS = { 'hbase.quota.enabled': true };

const stack = new AsyncDisposableStack();
let stage;

beforeAll(async () => {
  const sandbox = stack.use(await startSandbox({ hbaseSite: { old: QUOTAS }, pinnedTemporal: true }));
  const bench = stack.use(await openBench(sandbox.description, 'unfit'));
  stage = stack.use(openStage(bench, { names: NAMES, root: PLACE.root }));
});

afterAll(() => stack.disposeAsync());

async function find(code, type, request) {
  return (await readFindings(stage.bench, type, request)).filter((one) => one.code === code);
}

test('a family for archive disks reaches a cluster without such disks only with the usual storage', async () => {
  const { source, target } = stage.shells;
  // Neither cluster has such disks. So the files are written first, and the source never flushes again.
  await source.run(
    "create 'cold', 'd'; fill 'cold', 'd', 1..20; flush 'cold'; alter 'cold', NAME => 'd', STORAGE_POLICY => 'COLD'",
    "create 'fit', { NAME => 'd', STORAGE_POLICY => 'ONE_SSD', DFS_REPLICATION => 2 }",
    "create 'many', { NAME => 'd', DFS_REPLICATION => 600 }",
  );
  const request = { ...NAMES, tables: ['cold', 'fit', 'many'], acceptWarnings: ACCEPTED };
  expect((await find('family.storage', 'migrateTables', request)).map(({ message }) => message)).toEqual([
    expect.stringMatching(/^cold, family d, has STORAGE_POLICY COLD, and the HDFS of new cannot store such files/),
    expect.stringMatching(/^many, family d, has DFS_REPLICATION 600, and the HDFS of new cannot/),
  ]);
  const cells = await source.readCells('cold');
  const expectInUse = async (table) => {
    expect(await target.readCells(table)).toEqual(cells);
    await target.run(`fill '${table}', 'd', 21..30; flush '${table}'`);
    expect(await target.run(`count_rows '${table}'`)).toBe('30');
    expect(await target.run('plain_admin.listDeadServers.size')).toBe('0');
  };

  await runWorkflow(stage.bench, 'backUpTables', { ...PLACE, set: 'cold', tables: ['cold'] });
  const restore = { ...PLACE, cluster: 'new', set: 'cold', as: { suffix: '_back' } };
  expect((await readFailure(runWorkflow(stage.bench, 'restoreTables', restore))).message).toContain('family.storage');
  await runWorkflow(stage.bench, 'restoreTables', { ...restore, acceptWarnings: ['family.storage'] });
  await expectInUse('cold_back');

  const cutover = { approval: 'automatic', switchClients: 'switch-writers', maxWritePause: '3m' };
  const storage = { STORAGE_POLICY: 'HOT' };
  await runWorkflow(stage.bench, 'migrateTables', { ...request, tables: ['cold'], storage, cutover });
  await expectInUse('cold');
  expect(await target.run("list_files('/{,tmp/,user/*/}.temporal-hbase-probe-*').size")).toBe('0');
});

test('a table with a closed region or a hole is refused, and one whose region was assigned again is not', async () => {
  const { source } = stage.shells;
  const middle = (table) => `regions('${table}').find { |one| String.from_java_bytes(one.getStartKey) == 'r010' }`;
  for (const table of ['closed', 'holed'])
    await source.run(
      `create '${table}', 'd', SPLITS => ['r010', 'r020']; $${table} = ${middle(table)}; unassign $${table}.getEncodedName`,
    );
  await source.run("deleteall 'hbase:meta', $holed.getRegionNameAsString");
  const plan = (tables) => find('table.broken-regions', 'migrateTables', { ...NAMES, tables });
  expect((await plan(['closed', 'holed'])).map(({ message }) => message)).toEqual([
    expect.stringContaining(`closed has the closed region ${await source.run('$closed.getEncodedName')} on old`),
    expect.stringContaining('holed has no region for the rows from "r010" on old'),
  ]);
  await source.run('assign $closed.getEncodedName');
  expect(await plan(['closed'])).toEqual([]);
});

test('no snapshot is kept that would exceed a space quota, until the advised quota is set', async () => {
  const { source } = stage.shells;
  await source.run(
    "create 'tight', 'd'; fill 'tight', 'd', 1..70, 'x' * 100_000; flush 'tight'",
    "set_quota TYPE => SPACE, TABLE => 'tight', LIMIT => '10M', POLICY => NO_INSERTS",
  );
  await runWorkflow(stage.bench, 'backUpTables', { ...PLACE, set: 'tight', tables: ['tight'] });
  const restore = { ...PLACE, set: 'tight', overwrite: true };
  const take = () => runWorkflow(stage.bench, 'snapshotTables', { cluster: 'old', set: 'tight', tables: ['tight'] });
  const [finding] = await find('quota.no-room', 'restoreTables', restore);
  expect(finding.message).toMatch(/table tight can reach 1\d\.\d MiB on old, and its space quota is 10\.0 MiB/);
  expect(await find('quota.no-room', 'migrateTables', { ...NAMES, tables: ['tight'] })).toHaveLength(1);
  expect((await readFailure(take())).message).toContain('set_quota');
  await source.run(toCommand(finding));
  expect(await find('quota.no-room', 'restoreTables', restore)).toEqual([]);
  expect((await take()).snapshots).toMatchObject([{ table: 'tight' }]);
});
