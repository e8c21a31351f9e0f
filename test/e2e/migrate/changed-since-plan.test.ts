import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startSandbox } from '../../../sandbox/index.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { parseShellCommands } from '../../../workflows/contract/shell-advice.ts';
import { openStage, type Stage } from '../advice/follow-fixes.ts';
import type { PlainClient } from '../plain-client.ts';
import { ACCEPTED, approveWhenReady, openBench, waitForStatus } from '../support.ts';
import { runShell } from './run-shell.ts';

const QUOTAS = { 'hbase.quota.enabled': true };
const TRACKER = 'hbase.store.file-tracker.impl';
const ENDPOINT = 'org.apache.hadoop.hbase.coprocessor.MultiRowMutationEndpoint';
const JAR = '/jars/endpoint.jar';
const TABLES = ['shop:orders', 'shop:items', 'prepared'];

const throttle = (table: string, limit: string): string =>
  `set_quota TYPE => THROTTLE, TABLE => '${table}', LIMIT => ${limit}`;

const stack = new AsyncDisposableStack();
let stage: Stage;
let workflowId: string;

/** Only the daemons of the target know that its default file tracker is `FILE`. */
beforeAll(async () => {
  // A region can split again once its compacted files are closed, which HBase does every two minutes.
  const ofTarget = { ...QUOTAS, [TRACKER]: 'FILE', 'hbase.hfile.compaction.discharger.interval': 2_000 };
  const hbaseSite = { old: QUOTAS, new: ofTarget };
  const sandbox = stack.use(await startSandbox({ hbaseSite, acl: true, pinnedTemporal: true }));
  const site = path.join(sandbox.clusters.new.binDir, '../conf/hbase-site.xml');
  await writeFile(site, (await readFile(site, 'utf8')).replace(TRACKER, 'unused.setting'));
  const bench = stack.use(await openBench(sandbox.description, 'changed'));
  stage = stack.use(openStage(bench, { names: { source: 'old', target: 'new' }, root: '' }));
  const { source, target } = stage.shells;
  const [jar] = await Promise.all([source.run(`put_jar '${JAR}'`), target.run(`put_jar '${JAR}'`)]);
  await Promise.all([
    source.run(
      "create_namespace 'shop'; create 'shop:orders', 'd'; create 'prepared', 'd'",
      // A source on HBase 2.5 names this tracker in every table.
      `create 'shop:items', 'd', METADATA => { '${TRACKER}' => 'DEFAULT', 'coprocessor$1' => '${jar}|${ENDPOINT}|1001|' }`,
      ...TABLES.map((table) => `fill '${table}', 'd', 1..40`),
      "grant 'alice', 'RW', 'shop:orders'; grant 'bob', 'X', 'shop:orders'; grant 'bob', 'R', 'shop:orders', 'd'; grant 'carol', 'RX', '@shop'",
      `${throttle('shop:orders', "'1000req/sec'")}; ${throttle('shop:items', "'5000req/sec'")}`,
    ),
    target.run(String.raw`create 'prepared', 'd', SPLITS => ['r010', 'r020\xFF#', 'r030']`),
  ]);
});

afterAll(() => stack.disposeAsync());

/** The entries of `hbase:acl`, without those that each cluster gives to the creator of a table. */
async function readGrants(shell: PlainClient): Promise<string[]> {
  const entries = (await shell.readCells('hbase:acl')).map((cell) => /^(.*)\/l:(.*)\/\d+=(.*)$/.exec(cell) ?? []);
  return entries
    .map(([, place, user, actions = '']) => `${place} ${user} ${actions.split('').toSorted().join('')}`)
    .filter((entry) => !entry.endsWith(' ACRWX'));
}

/** A step that is held, or an attempt that has failed, ends the wait at once. */
async function waitFor(what: string, isWanted: (status: MigrationStatus) => boolean): Promise<MigrationStatus> {
  const listTroubles = ({ blockers, cutovers }: MigrationStatus) => [
    ...blockers.filter(({ code }) => code === 'held'),
    ...cutovers.filter(({ failure }) => failure !== undefined),
  ];
  const is = (status: MigrationStatus) => isWanted(status) || listTroubles(status).length > 0;
  const status = await waitForStatus(stage.bench, workflowId, { what, is, timeoutMs: 120_000, pollMs: 500 });
  expect(listTroubles(status)).toEqual([]);
  return status;
}

async function approve(): Promise<void> {
  await approveWhenReady(stage.bench, workflowId, { timeoutMs: 90_000, pollMs: 500 });
}

async function waitForOutdatedPlan(): Promise<{ status: MigrationStatus; message: string; fix: string }> {
  const find = ({ blockers }: MigrationStatus) => blockers.find(({ code }) => code === 'plan-outdated');
  const status = await waitFor(
    'the blocker plan-outdated',
    (now) => find(now) !== undefined && now.phase === 'awaiting-approval',
  );
  return { status, message: find(status)?.message ?? '', fix: find(status)?.fix ?? '' };
}

// The tests build on each other.

test("the plan knows the masters' file tracker, and the split points that a prepared table loses", async () => {
  ({ workflowId } = await stage.bench.hbase.startMigration({
    ...stage.names,
    tables: TABLES,
    carry: ['acls', 'quotas'],
    coprocessors: 'local',
    cutover: { switchClients: 'switch-writers', rollbackWindow: '1h' },
    acceptWarnings: [...ACCEPTED, 'bug.HBASE-28850'],
  }));
  const { findings, notices } = await waitForStatus(stage.bench, workflowId, {
    what: 'the gate',
    is: ({ canCutOver }) => canCutOver,
  });
  const listTables = (wanted: string) => findings.filter(({ code }) => code === wanted).map(({ table = '' }) => table);
  expect(listTables('table.file-tracker').toSorted()).toEqual(TABLES.toSorted());
  expect(listTables('target.regions-lost')).toEqual(['prepared']);
  expect(notices.filter(({ message }) => message.includes('since the plan'))).toEqual([]);
  for (const table of TABLES) expect(await stage.shells.target.run(`setting '${table}', '${TRACKER}'`)).toBe('FILE');
});

test('changes at the open gate void the approval, unless the run can carry them', async () => {
  const { source, target } = stage.shells;
  await source.run(
    "grant 'dave', 'RW', 'shop:items'; grant '@auditors', 'R', '@shop'; revoke 'bob', 'shop:orders', 'd'",
    "revoke 'alice', 'shop:orders'; grant 'alice', 'R', 'shop:orders'",
    `${throttle('shop:orders', "'2000req/sec'")}; ${throttle('shop:items', 'NONE')}`,
    "grant 'erin', 'R', 'prepared'; grant 'app', 'RW'",
  );
  await target.run("grant 'olga', 'R', 'shop:orders'", `move_file '${JAR}', '${JAR}.away'`);
  await approve();
  await waitFor('the end of the approval', ({ notices }) =>
    notices.some((one) => one.message.includes('no longer valid')),
  );
  const { status, message, fix } = await waitForOutdatedPlan();
  expect(status).toMatchObject({ canCutOver: false, cutovers: [] });
  for (const change of ['erin R on table prepared', 'app RW', `shop:items loads ${ENDPOINT}`])
    expect(message).toContain(change);
  await target.run(...parseShellCommands(fix).map(({ command }) => command), `move_file '${JAR}.away', '${JAR}'`);
});

test('after the cutover the target has the permissions and quotas that the source has now', async () => {
  const { source, target } = stage.shells;
  await approve();
  await waitFor('the way back', ({ phase }) => phase === 'way-back');
  expect(await readGrants(target)).toEqual([...(await readGrants(source)), 'shop:orders olga R'].toSorted());
  expect(await readGrants(target)).toContain('shop:orders alice R');
  const { new: cluster } = stage.bench.sandbox.clusters;
  const [quotas] = await Promise.all([
    runShell(cluster, ['list_quotas']),
    runShell(cluster, ["put 'shop:items', 'by hand', 'd:q', 'x'"], 'dave'),
    expect(runShell(cluster, ["put 'shop:orders', 'x', 'd:q', 'x'"], 'alice')).rejects.toThrow(/AccessDenied/),
  ]);
  expect(quotas.match(/TABLE => \S+|\d+(?=(\.\d+)?req)/g)).toEqual(['TABLE => shop:orders', '2000']);
});

test('a rollback shows the permissions that have changed since the cutover', async () => {
  const { source, target } = stage.shells;
  await target.run("grant 'frank', 'R', 'shop:items'; revoke 'erin', 'prepared'");
  await stage.bench.hbase.rollBack(workflowId, 'test');
  const { message } = await waitForOutdatedPlan();
  for (const change of ['frank R on table shop:items', 'erin R on table prepared']) expect(message).toContain(change);
  const before = await readGrants(source);
  await stage.bench.hbase.resume(workflowId, { by: 'test', code: 'plan-outdated' });
  await approve();
  const is = ({ phase, source: clientsOn }: MigrationStatus) => phase === 'way-back' && clientsOn === 'old';
  await waitFor('the end of the rollback', is);
  expect(await readGrants(source)).toEqual(before);
  for (const table of TABLES) expect(await source.readCells(table)).toEqual(await target.readMovedCells(table));
});

test('the command in the result gives the prepared table its split points again', async () => {
  const { source, target } = stage.shells;
  await stage.bench.hbase.completeMigration(workflowId, 'test');
  const { residues } = await stage.bench.hbase.waitForMigration(workflowId);
  const { command = '' } = residues.find(({ what }) => what.startsWith('other regions: prepared')) ?? {};
  // The rollback has fenced and disabled it, and a READONLY table does not compact.
  await target.run("set_read_only 'prepared', false", "enable 'prepared'");
  const listStarts =
    "regions('prepared').map { |one| org.apache.hadoop.hbase.util.Bytes.toStringBinary(one.getStartKey) }.join(' ')";
  expect(await target.run(listStarts)).toBe('');
  await expect
    .poll(() => target.run(command, listStarts), { interval: 3_000, timeout: 90_000 })
    .toBe(String.raw` r010 r020\xFF# r030`);
  expect(await target.readCells('prepared')).toEqual(await source.readCells('prepared'));
});
