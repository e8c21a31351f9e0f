import { afterAll, beforeAll, expect, test } from 'vitest';
import { type StartedSandbox, startSandbox } from '../../../sandbox/index.ts';
import { runCli } from '../cli/run-cli.ts';
import { runShell } from '../migrate/run-shell.ts';
import { openPlainClient, type PlainClient } from '../plain-client.ts';
import { BACKUP_ROOT, type Bench, openBench } from '../support.ts';

const HBASE = 'org.apache.hadoop.hbase';
const SITE = {
  'hbase.quota.enabled': true,
  'hbase.coprocessor.master.classes': `${HBASE}.security.access.AccessController,${HBASE}.rsgroup.RSGroupAdminEndpoint`,
  'hbase.master.loadbalancer.class': `${HBASE}.rsgroup.RSGroupBasedLoadBalancer`,
};
const PLACE = ['--cluster', 'old', '--root', BACKUP_ROOT];

const stack = new AsyncDisposableStack();
let sandbox: StartedSandbox;
let bench: Bench;
let old: PlainClient;
let other: PlainClient;

beforeAll(async () => {
  const hbaseSite = { old: SITE, new: { 'hbase.quota.enabled': true } };
  sandbox = stack.use(await startSandbox({ acl: true, hbaseSite, regionServers: 2, pinnedTemporal: true }));
  bench = stack.use(await openBench(sandbox.description, 'left-out'));
  old = stack.use(openPlainClient(sandbox.clusters.old));
  other = stack.use(openPlainClient(sandbox.clusters.new));
});

afterAll(() => stack.disposeAsync());

async function succeed(args: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await runCli(bench, args);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

/** The lines that an operator pastes into the HBase shell. */
const toCommands = (output: string): string[] => output.match(/(?<=^ {6})[a-z_]+ .*/gm) ?? [];

/** Permissions, quotas and properties of a table and its namespace, as HBase's own client lists them. */
async function readAround(shell: PlainClient, table: string): Promise<string[]> {
  const [namespace] = table.split(':');
  const permissions = `['${table}', '@${namespace}'].flat_map { |name| ${HBASE}.security.access.AccessControlClient.getUserPermissions(plain_connection, name).to_a }`;
  const quotas = `plain_admin.getQuota(${HBASE}.quotas.QuotaFilter.new).select { |one| one.getTableName.to_s == '${table}' || one.getNamespace == '${namespace}' }`;
  const answers = await Promise.all([
    shell.run(`${permissions}.map { |one| one.to_s }.join('|')`),
    shell.run(`${quotas}.map { |one| "#{one.getUserName} #{one}" }.join('|')`),
    shell.run(`plain_admin.getNamespaceDescriptor('${namespace}').to_s`),
  ]);
  return answers.flatMap((answer) => answer.split('|')).toSorted();
}

test('the commands that the restore of a dropped table prints give back its grants, quotas and group', async () => {
  const table = 'gone:t';
  const readGroup = () =>
    old.run(
      `${HBASE}.rsgroup.RSGroupAdminClient.new(plain_connection).getRSGroupInfoOfTable(table_name('${table}')).getName`,
    );
  await old.run(
    `create_namespace 'gone', { 'team' => "o'neil" }; create '${table}', 'd', 'e'; fill '${table}', 'd', 1..5`,
    `grant 'app', 'RW', '${table}'; grant '@analysts', 'R', '${table}', 'd', 'q'; grant 'carol', 'RX', '@gone'`,
    `set_quota TYPE => THROTTLE, TABLE => '${table}', LIMIT => '9000req/sec'`,
    `set_quota TYPE => THROTTLE, THROTTLE_TYPE => WRITE, USER => 'app', TABLE => '${table}', LIMIT => '1536K/min'`,
    `set_quota TYPE => THROTTLE, THROTTLE_TYPE => READ, NAMESPACE => 'gone', LIMIT => '50M/sec'`,
    `set_quota TYPE => SPACE, TABLE => '${table}', LIMIT => '10G', POLICY => NO_INSERTS`,
    `add_rsgroup 'fast'; move_servers_rsgroup 'fast', [last_server]; move_tables_rsgroup 'fast', ['${table}']`,
  );
  const [before, cells] = [await readAround(old, table), await old.readCells(table)];
  await succeed(['backup', 'now', ...PLACE, '--set', 'gone', '--tables', table, '--wait']);
  await old.run(`disable '${table}'; drop '${table}'; drop_namespace 'gone'`);

  const restore = ['backup', 'restore', ...PLACE, '--set', 'gone'];
  const planned = await succeed([...restore, '--plan']);
  const result = await succeed([...restore, '--wait']);
  expect(toCommands(result)).toContain(`grant 'app', 'RW', '${table}'`);
  expect(toCommands(result)).toEqual(toCommands(planned));
  expect([await old.readCells(table), await readGroup()]).toEqual([cells, 'default']);
  const put = [`put '${table}', 'by app', 'd:q', 'x'`];
  await expect(runShell(sandbox.clusters.old, put, 'app')).rejects.toThrow(/AccessDenied/);

  await old.run(...toCommands(result));
  expect([await readAround(old, table), await readGroup()]).toEqual([before, 'fast']);
  await runShell(sandbox.clusters.old, put, 'app');
});

test('the commands in the plan of a copy let a prepared table take all versions, old cells and users', async () => {
  const table = 'kept:t';
  await old.run(
    `create_namespace 'kept'; create '${table}', { NAME => 'd', VERSIONS => 3 }; grant 'app', 'R', '${table}', 'd'`,
    `fill '${table}', 'd', 1..5, 'first', 1000; fill '${table}', 'd', 1..5, 'second'`,
  );
  await other.run(`create_namespace 'kept'; create '${table}', { NAME => 'd', TTL => 3600 }`);
  const copy = ['copy', '--source', 'old', '--target', 'new', '--tables', table];
  expect(await succeed([...copy, '--start-row', 'x', '--plan'])).toContain(`No row of ${table} is in the range`);

  const commands = toCommands(await succeed([...copy, '--plan']));
  expect(commands).toContain(`grant 'app', 'R', '${table}', 'd'`);
  await other.run(...commands);
  const result = await succeed([...copy, '--wait']);
  expect(toCommands(result)).toEqual([]);
  expect(await other.readCells(table)).toEqual(await old.readCells(table));
});

test('an import prints the grants and quotas that its export has recorded', async () => {
  const table = 'sent:t';
  await old.run(
    `create_namespace 'sent'; create '${table}', 'd'; fill '${table}', 'd', 1..5, 'v', 1000; grant 'app', 'RW', '${table}'`,
    `set_quota TYPE => THROTTLE, TABLE => '${table}', LIMIT => '1536K/sec'`,
    `set_quota TYPE => SPACE, NAMESPACE => 'sent', LIMIT => '10G', POLICY => NO_INSERTS`,
  );
  await succeed(['backup', 'export', ...PLACE, '--chain', 'sent', '--tables', table, '--wait']);
  const result = await succeed([
    'backup',
    'import',
    '--cluster',
    'new',
    '--root',
    BACKUP_ROOT,
    '--chain',
    'sent',
    '--wait',
  ]);
  await other.run(...toCommands(result));
  expect(await readAround(other, table)).toEqual(await readAround(old, table));
});
