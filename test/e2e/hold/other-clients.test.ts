import path from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startSandbox } from '../../../sandbox/index.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { compileForServers } from '../compile-for-servers.ts';
import { openPlainClient, openShellProcess, type PlainClient } from '../plain-client.ts';
import { openBench } from '../support.ts';
import { createOperator } from '../way-back/operator.ts';
import { startCurl, startHappybase } from './clients/gateways.ts';
import { installGohbase } from './clients/install-clients.ts';
import { readColumn, startLedger, toRowClient, toWords } from './clients/ledger.ts';
import { listAborts, REDIRECTED } from './traces.ts';

/** The source splits a region of the second table after the copy, and the target one of the third after the cutover. */
const TABLES = ['equal', 'source_split', 'target_split'];
const JOB_ROWS = 20_000;
/** Each of the two tasks of the job has more rows than this. */
const MIN_TASK_ROWS = 8_000;
const TIMED_OUT = 'context deadline exceeded';

const stack = new AsyncDisposableStack();
let world: Awaited<ReturnType<typeof cutOverUnderClients>>;

/** Leaves the redirect standing and the clients running. All of them know only `old`. */
async function cutOverUnderClients() {
  const goProgram = await installGohbase();
  const sandbox = stack.use(await startSandbox({ pinnedTemporal: true }));
  const { old } = sandbox.clusters;
  const [onOld, onNew] = [stack.use(openPlainClient(old)), stack.use(openPlainClient(sandbox.clusters.new))];
  const bench = stack.use(await openBench(sandbox.description, 'clients'));
  const openGo = (family = 'single') => stack.use(openShellProcess([goProgram, old.zkQuorum, family]));
  await onOld.run(
    ...TABLES.map((table) => `create '${table}', 'd', 'thrift', 'rest', 'go', 'single', 'job', SPLITS => ['m']`),
    `fill 'source_split', 'd', 1..${JOB_ROWS}`,
    "fill 'equal', 'd', 1..9",
  );
  const { workflowId } = await bench.hbase.startMigration({ ...REDIRECTED, tables: TABLES });
  const operator = createOperator(bench, workflowId);
  const gateways = [stack.use(await startHappybase(sandbox)), await startCurl(sandbox)];
  await compileForServers(old, path.join(import.meta.dirname, 'clients/CopyJob.java'));
  const { evidenceDigest } = await operator.until('the gate', ({ canCutOver }) => canCutOver);

  const go = { idle: openGo(), stuck: openGo(), scanning: openGo() };
  const goClient = toRowClient('go', openGo('go'));
  const ledgers = [
    ...gateways.flatMap((client) => TABLES.map((table) => startLedger(client, table))),
    ...['equal', 'target_split'].map((table) => startLedger(goClient, table)),
  ].map((ledger) => stack.use(ledger));
  const waitForProgress = () => Promise.all(ledgers.map((ledger) => ledger.waitForProgress()));
  // The regions reopen for the coprocessor now, so that the cutover finds scanners open.
  await operator.run('approve', '--digest', evidenceDigest!, '--rehearse', '--wait');
  await go.idle.run('put source_split r1 idle');
  await onOld.run("split_at 'source_split', 'r2'");
  const job = stack.use(openShellProcess([path.join(old.binDir, 'hbase'), 'CopyJob', 'source_split']));
  const hasJobWritten = async () => (await readColumn(onOld, 'source_split', 'job:q')).length > 0;
  await waitUntil('the job has written a row', hasJobWritten, 120_000);
  await go.stuck.run(...['a', 'r1', 'r5'].map((row) => `put source_split ${row} before`));
  await waitForProgress();
  for (const gateway of gateways)
    expect(await gateway.listRegions('source_split')).toEqual(await listRegions(onOld, 'source_split'));

  await go.scanning.run('begin-scan equal');
  await operator.approve();
  await operator.until('the redirect', ({ phase }) => phase === 'redirecting');
  await waitForProgress();
  await onNew.run("split_at 'target_split', 'r2'");
  await waitForProgress();
  return { sandbox, onOld, onNew, bench, workflowId, operator, gateways, ledgers, job, go, openGo };
}

/** Each region as `name@port`, for a cluster with one region server. */
async function listRegions(shell: PlainClient, table: string): Promise<string[]> {
  const port = (await shell.run('last_server')).split(':')[1];
  const names = await shell.run(`regions('${table}').map(&:getRegionNameAsString).join(' ')`);
  return toWords(names).map((name) => `${name}@${port}`);
}

beforeAll(async () => void (world = await cutOverUnderClients()), 1_200_000);
afterAll(() => stack.disposeAsync(), 300_000);

test('a scan of gohbase that is open at the mark ends with an error', async () => {
  await expect(world.go.scanning.run('continue-scan')).rejects.toThrow('UnknownScannerException');
});

test('happybase, curl and gohbase get right answers and no error, and the target has all their writes', async () => {
  for (const ledger of world.ledgers) {
    const acknowledged = await ledger.finish();
    console.log(`${ledger.title}: ${acknowledged.cells.length} puts, ${acknowledged.count} increments`);
    expect.soft(ledger.problems, ledger.title).toEqual([]);
    expect.soft(await ledger.read(world.onNew), ledger.title).toEqual(acknowledged);
  }
});

test('a job reads each row once, and the target has all that it wrote through TableOutputFormat', async () => {
  const { job, onNew } = world;
  expect(await job.run('finish')).toBe(String(JOB_ROWS));
  const rows = Array.from({ length: JOB_ROWS }, (_, at) => `r${String(at + 1).padStart(3, '0')}=v${at + 1}`);
  expect(await readColumn(onNew, 'source_split', 'job:q')).toEqual(rows.toSorted());
});

test("the gateways list the target's regions", async () => {
  for (const table of TABLES)
    for (const gateway of world.gateways)
      expect.soft(await gateway.listRegions(table), gateway.family).toEqual(await listRegions(world.onNew, table));
});

test('a bulk load through the source puts its rows on the target (HB228)', async () => {
  for (const table of TABLES) {
    await world.onOld.run(`load_rows '${table}', 198..201, 'loaded'`);
    expect(await readColumn(world.onNew, table, 'd:loaded')).toEqual(
      [198, 199, 200, 201].map((number) => `r${number}=loaded`),
    );
  }
});

test("gohbase follows the redirect if it is new, or has not used the source's daughter regions", async () => {
  const { go, openGo, onNew } = world;
  await go.idle.run('put source_split r1 idle-after');
  await openGo().run('put source_split r5 new-after');
  await go.stuck.run('put source_split a after');
  expect(await readColumn(onNew, 'source_split', 'single:q')).toEqual(['a=after', 'r1=idle-after', 'r5=new-after']);
});

test("gohbase gets no answer from a region that is newer than the target's, until the target splits (HB227)", async () => {
  const { go, onNew } = world;
  const lookUpsBefore = Number(await go.stuck.run('look-ups'));
  const calls = ['put source_split r1 lost', 'get source_split r5', 'increment source_split r5', 'scan source_split'];
  for (const call of calls) await expect(go.stuck.run(`within 3s ${call}`)).rejects.toThrow(TIMED_OUT);
  const lookUps = Number(await go.stuck.run('look-ups')) - lookUpsBefore;
  console.log(`gohbase looked up ${lookUps} regions in 12 s`);
  // So the calls did not wait for a slow machine: they were refused again and again.
  expect(lookUps).toBeGreaterThan(10 * calls.length);

  await onNew.run("split_at 'source_split', 'r4'");
  expect(await go.stuck.run('scan source_split')).toBe('a=after r1=idle-after r5=new-after');
});

test('the source has only what was written before the mark', async () => {
  const { operator, bench, workflowId, onOld, ledgers, sandbox } = world;
  await operator.run('switched');
  expect(await bench.hbase.waitForMigration(workflowId)).toMatchObject({ phase: 'done', leaks: [] });
  // This shell has been redirected, and still knows the target's regions.
  await onOld.run('plain_connection.clearRegionLocationCache');
  await onOld.run(
    'plain_admin.listTableNames.select { |one| plain_admin.isTableDisabled(one) }.each { |one| plain_admin.enableTable(one) }',
  );
  for (const ledger of ledgers)
    expect((await ledger.read(onOld)).count, ledger.title).toBeLessThan((await ledger.finish()).count);
  expect((await readColumn(onOld, 'source_split', 'job:q')).length).toBeLessThan(MIN_TASK_ROWS);
  for (const table of TABLES) expect(await readColumn(onOld, table, 'd:loaded')).toEqual([]);
  expect(await listAborts(sandbox)).toEqual([]);
});
