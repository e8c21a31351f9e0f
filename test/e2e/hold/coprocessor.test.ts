/** The rules of docs/internals/hold.md, on the coprocessors alone. HBase's shell is the client and the judge. */
import { readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { getClusterFolders, readClusterState } from '../../../sandbox/hbase/cluster-state.ts';
import { startSandbox, type StartedSandbox } from '../../../sandbox/index.ts';
import { type OpenedClusters, openClusters } from '../hbase/open-clusters.ts';
import { runShell } from '../migrate/run-shell.ts';
import { openPlainClient, type PlainClient } from '../plain-client.ts';
import { COMMANDS, createHoldByHand } from './hold-by-hand.ts';
import { listAborts, listTraces, searchLogs } from './traces.ts';

const META = 'hbase:meta';
const WRITES = 'put unlogged batch delete increment append check atomic';
const OPEN = `ok: get scan ${WRITES}`;
const HELD = `ok: get scan; held: ${WRITES}`;
const OF_REDIRECT = ['TargetRegions', 'TableCopy', 'MetaCallers'];
const SOON = { timeout: 90_000 };

let sandbox: StartedSandbox;
let opened: OpenedClusters;
let onOld: PlainClient;
let onNew: PlainClient;
let tables = 0;

beforeAll(async () => {
  sandbox = await startSandbox({ acl: true, pinnedTemporal: true });
  opened = openClusters(sandbox.clustersFile);
  [onOld, onNew] = [openPlainClient(sandbox.clusters.old), openPlainClient(sandbox.clusters.new)];
  await Promise.all([onOld.run(COMMANDS, "create 'other', 'd'"), onNew.run(COMMANDS)]);
});
afterEach(async () => {
  expect([await listAborts(sandbox), await onOld.run("try_calls 'other'")]).toEqual([[], OPEN]);
});
afterAll(async () => {
  for (const one of [onOld, onNew, opened, sandbox]) await one?.[Symbol.asyncDispose]();
});

async function createHold({ target }: { target?: string } = {}) {
  const table = `t${(tables += 1)}`;
  await onOld.run(`create '${table}', 'd', SPLITS => ['r010']`, `fill '${table}', 'd', 1..20`);
  const hold = await createHoldByHand(opened.cluster('old'), { table, target });
  return { ...hold, calls: () => onOld.run(`try_calls '${table}'`) };
}

async function restartServer() {
  await sandbox.clusters.old.killRegionServer(1);
  await sandbox.clusters.old.startRegionServer(1);
  await expect.poll(() => onOld.run("try_calls 'other'"), SOON).toBe(OPEN);
}

test('the hold blocks every kind of write, even in reopened or split regions, until a mark lifts it', async () => {
  await using hold = await createHold();
  await hold.install();
  await hold.until('OPEN');
  expect(await hold.calls()).toBe(OPEN);
  await onOld.run(`load_rows '${hold.table}', 1..2, 'early'`);
  await hold.fence();
  const cells = await onOld.readCells(hold.table);
  const loading = onOld.run(`load_rows '${hold.table}', 15..16, 'late'`);
  expect(await hold.calls()).toBe(HELD);
  await onOld.run(`reopen_regions '${hold.table}'`, `split_at '${hold.table}', 'r005'`);
  await hold.cluster.files.create(hold.mark, '{"decision":"unf');
  await hold.until('HOLDING');
  expect([await hold.calls(), await onOld.readCells(hold.table)]).toEqual([HELD, cells]);

  await hold.decide('unfence', `${hold.mark}.settled`);
  await expect.poll(hold.calls, SOON).toBe(OPEN);
  await loading;
  expect((await onOld.readCells(hold.table)).filter((cell) => cell.endsWith('=late'))).toHaveLength(2);
});

test('no write of busy clients lands after the hold is confirmed', async () => {
  await using hold = await createHold();
  await hold.install();
  await hold.until('OPEN');
  const writing = Array.from({ length: 4 }, () =>
    onOld.run(`20.times { fill '${hold.table}', 'd', 1..4000, rand.to_s }`),
  );
  await expect.poll(() => onOld.run(`count '${hold.table}'`), SOON).toBe('4000');
  await hold.fence();
  const digest = await onOld.run(`digest_cells '${hold.table}'`);
  expect([await hold.calls(), await onOld.run(`digest_cells '${hold.table}'`)]).toEqual([HELD, digest]);
  await hold.decide('unfence');
  await Promise.all(writing);
  expect(await onOld.run(`digest_cells '${hold.table}'`)).not.toBe(digest);
});

test('a write that the hold blocks gets a one-line error, without a server stack trace', async () => {
  await using hold = await createHold();
  await hold.install();
  await hold.fence();
  expect(await onOld.run(`batch_refusal '${hold.table}'`)).toBe(
    `org.apache.hadoop.hbase.NotServingRegionException: ${hold.table} is held by a cutover of temporal-hbase`,
  );
});

test('after the mark the source takes no write: not after a restart, and not when the hold is deleted', async () => {
  await using hold = await createHold({ target: sandbox.clusters.new.clusterKey });
  const { cluster, table, folder } = hold;
  await onNew.run(`create '${table}', 'd'`);
  await hold.install();
  await hold.fence();
  const readOwn = () => cluster.digestRange({ table, startRow: '', stopRow: '', limit: 100 });
  const own = await readOwn();
  await hold.decide('cut-over');
  await restartServer();
  await expect.poll(hold.calls, SOON).toBe(OPEN);
  expect(await onOld.readCells(table)).toEqual(await onNew.readCells(table));

  // A table with a list of its own gets new coprocessors at each reload of the configuration (HB179).
  const attributes = {
    'hbase.coprocessor.user.region.classes': 'org.apache.hadoop.hbase.constraint.ConstraintProcessor',
  };
  await cluster.alterTable(table, { readOnly: true, attributes });
  await hold.order({ tables: [], moved: [table] });
  // A region that has reopened on its server hears of no reload.
  await restartServer();
  await hold.until('MOVED');
  await onOld.run('update_all_config');
  expect(await searchLogs(sandbox, /HRegion: Update the system coprocessors/g)).not.toEqual([]);
  await expect(cluster.putSentinels(table, '00')).rejects.toThrow('read only');
  // The regions of the source are READONLY now.
  await onOld.run(`cache_regions_of_source '${table}'`, `fill '${table}', 'd', 30..30`);
  expect((await onNew.readCells(table)).at(-1)).toMatch(/^r030/);

  await cluster.files.remove(folder, { recursive: true });
  await restartServer();
  await expect.poll(hold.calls, SOON).toBe(`ok: get scan; readonly: ${WRITES}`);
  expect(await readOwn()).toEqual(own);
});

test('an open scan misses no row on a target whose sequence IDs are higher', async () => {
  await using hold = await createHold({ target: sandbox.clusters.new.clusterKey });
  const { table } = hold;
  await onNew.run(`create '${table}', 'd'`, `50.times { fill '${table}', 'd', 1..1 }`, `fill '${table}', 'd', 2..20`);
  await hold.install();
  await hold.fence();
  const scan = 'org.apache.hadoop.hbase.client.Scan.new.setCaching(1)';
  await onOld.run(`@open = plain_connection.getTable(table_name('${table}')).getScanner(${scan})`, '@open.next');
  await hold.decide('cut-over');
  await hold.until('MARKED');
  expect(await onOld.run('@open.next(100).size')).toBe('19');
});

test('an unreachable target delays no region lookup, and no client reads a stale row', async () => {
  await using hold = await createHold({ target: `${sandbox.clusters.new.zkQuorum}:/no-cluster` });
  await hold.install();
  await hold.fence();
  await hold.decide('cut-over');
  await expect
    .poll(() => hold.cluster.probeRedirect(hold.folder), SOON)
    .toMatchObject({ redirected: [hold.table], problem: expect.any(String) });
  expect([await hold.calls(), await onOld.run("try_calls 'other'")]).toEqual([`no server: get scan ${WRITES}`, OPEN]);
});

test.each([
  ['is missing', 'hdfs.delete(hdfs_path(JAR), false)'],
  ['cannot be read', "hdfs.setPermission(hdfs_path(JAR), org.apache.hadoop.fs.permission.FsPermission.new('000'))"],
  ['is damaged', "overwrite_file JAR, 'no jar'"],
  ...['Internals', 'Orders', 'View', 'View$Stage', 'HoldCoprocessor$Action', ...OF_REDIRECT].map((name) => [
    `lacks ${name}`,
    `remove_class JAR, '${name}'`,
  ]),
])('a hold jar that %s stops no server and no table, and the hold is not confirmed', async (_what, damage) => {
  await using hold = await createHold({ target: sandbox.clusters.new.clusterKey });
  await onOld.run(damage.replace('JAR', `'${hold.folder}/hold.jar'`));
  await hold.install();
  expect([await hold.calls(), await onOld.run("try_calls 'other'")]).toEqual([OPEN, OPEN]);
  expect(await hold.cluster.probeRedirect(hold.folder)).toBeUndefined();
  if (!OF_REDIRECT.some((name) => damage.includes(name))) expect(await hold.probe()).toEqual({ ABSENT: 2 });
});

test('a jar that lacks the superclass of the coprocessors is refused by the master', async () => {
  await using hold = await createHold();
  await onOld.run(`remove_class '${hold.folder}/hold.jar', 'HoldCoprocessor'`);
  await expect(hold.install()).rejects.toThrow('NoClassDefFoundError');
  expect([await hold.calls(), await listTraces(onOld, [hold.table])]).toEqual([OPEN, []]);
});

test("our snapshots lack the coprocessor, and a user's snapshot restores on both clusters without a hold", async () => {
  await using hold = await createHold();
  const { cluster, table } = hold;
  const { holds: _none, ...before } = (await cluster.readTable(table))!;
  await hold.install();
  await hold.fence();
  expect(await cluster.readTable(table)).toEqual({ ...before, holds: [hold.folder] });
  await cluster.takeSnapshot('thb_test_own', table);
  await onOld.run(
    `snapshot '${table}', 'users'`,
    "clone_snapshot 'users', 'clone'",
    "clone_snapshot 'thb_test_own', 'own'",
  );
  expect([await listTraces(onOld, ['own']), await onOld.run("try_calls 'clone'")]).toEqual([[], OPEN]);

  expect(await onOld.run(`export_snapshot 'users', '${sandbox.clusters.new.rootDir}'`)).toBe('0');
  await onNew.run(`clone_snapshot 'users', '${table}'`, `set_read_only '${table}', false`);
  expect(await onNew.run(`try_calls '${table}'`)).toBe(OPEN);
});

test('two holds share hbase:meta, and the table settings are restored when the last hold is removed', async () => {
  const target = sandbox.clusters.new.clusterKey;
  const [first, second] = [await createHold({ target }), await createHold({ target })];
  await first.cluster.alterTable(first.table, { attributes: { 'hbase.coprocessor.abortonerror': 'true' } });
  await first.install();
  await second.install();
  await first[Symbol.asyncDispose]();
  await expect.poll(() => second.cluster.probeRedirect(second.folder), SOON).toMatchObject({ order: 1 });
  expect(await onOld.run(`setting '${META}', 'hbase.coprocessor.abortonerror'`)).toBe('false');
  await second[Symbol.asyncDispose]();
  expect(await listTraces(onOld, [META, second.table])).toEqual([]);
  expect(await onOld.run(`setting '${first.table}', 'hbase.coprocessor.abortonerror'`)).toBe('true');
});

/** Linux names a thread by the first 15 characters of its name in Java. */
async function countPoolThreads() {
  const { pid } = sandbox.clusters.old.processes.findLast(({ what }) => what.endsWith('regionserver-1'));
  const threads = await readdir(`/proc/${pid}/task`);
  const names = await Promise.allSettled(threads.map((id) => readFile(`/proc/${pid}/task/${id}/comm`, 'utf8')));
  return names.filter(({ value }) => value?.startsWith('hconnection')).length;
}

async function countScansOfTarget() {
  const { regionServers } = await readClusterState(getClusterFolders(sandbox.stateDir, 'new'));
  const query = 'qry=Hadoop:service=HBase,name=RegionServer,sub=Server';
  const { beans } = await (await fetch(`http://127.0.0.1:${regionServers[0].infoPort}/jmx?${query}`)).json();
  return beans[0].rpcScanRequestCount;
}

test('a standing redirect does not fill the server of hbase:meta with threads', async () => {
  await using hold = await createHold({ target: sandbox.clusters.new.clusterKey });
  await onNew.run(`create '${hold.table}', 'd'`);
  await hold.install();
  await hold.cutOver();
  const before = await countPoolThreads();
  const scans = await countScansOfTarget();
  await expect.poll(countScansOfTarget, { ...SOON, interval: 1_000 }).toBeGreaterThan(scans + 80);
  expect(before).toBeGreaterThan(0);
  expect((await countPoolThreads()) - before).toBeLessThan(10);
});

test("another user can neither write an order for the coprocessor nor bypass the table's permissions", async () => {
  await using hold = await createHold();
  await hold.install();
  const order = `org.apache.hadoop.fs.Path.new('${hold.folder}/order-000009.json')`;
  const create = `${order}.getFileSystem(@hbase.configuration).create(${order})`;
  const lines = [create, `scan '${hold.table}'`].map((line) => `begin; ${line}; rescue => e; puts e.message; end`);
  expect(await runShell(sandbox.clusters.old, lines, 'guest')).toMatch(/Permission denied.*Insufficient permissions/s);
});

test('the commands of the manual remove the coprocessor by hand', async () => {
  const hold = await createHold({ target: sandbox.clusters.new.clusterKey });
  await hold.install();
  const manual = await readFile(path.join(import.meta.dirname, '../../../docs/hold.md'), 'utf8');
  const lines = /```ruby\n([^`]+)\n```/.exec(manual)![1]!.replaceAll('shop:orders', hold.table);
  await onOld.run(...lines.split('\n'));
  expect([await listTraces(onOld, [META, hold.table]), await hold.calls()]).toEqual([[], OPEN]);
});
