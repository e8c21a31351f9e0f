import { afterAll, beforeAll, expect, test } from 'vitest';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { parseShellCommands } from '../../../workflows/contract/shell-advice.ts';
import { runCli } from '../cli/run-cli.ts';
import { newNamespace, openClusters } from '../hbase/open-clusters.ts';
import { openPlainClient, type PlainClient } from '../plain-client.ts';
import {
  ACCEPTED,
  approveWhenReady,
  type Bench,
  openSharedBench,
  readFailure,
  sharedSandbox,
  waitForStatus,
} from '../support.ts';

const stack = new AsyncDisposableStack();
let bench: Bench;
let source: PlainClient;
let target: PlainClient;

const [namespace, other] = [newNamespace(), newNamespace()];
const [standby, bystander, copied] = [`${namespace}:standby`, `${other}:bystander`, `${other}:copied`];
const PEERS = ['tables', 'namespace', 'all'].map((kind) => `${namespace}_feeds_${kind}`);
const REQUEST = {
  source: 'old',
  target: 'new',
  tables: [standby, copied],
  adopt: [standby],
  storage: { COMPRESSION: 'GZ', DATA_BLOCK_ENCODING: 'FAST_DIFF' },
  acceptWarnings: [...ACCEPTED, 'target.adopted', 'peer.buffers'],
  cutover: { switchClients: 'switch-writers' },
} as const;
const WAIT = { timeout: 90_000, interval: 1_000 };
const describeTarget = (table: string) => target.run(`plain_admin.getDescriptor(table_name('${table}')).toString`);

beforeAll(async () => {
  source = stack.use(openPlainClient(sharedSandbox().clusters.old));
  target = stack.use(openPlainClient(sharedSandbox().clusters.new));
  bench = stack.use(await openSharedBench());
  await using opened = openClusters(bench.sandbox.clustersFile);
  // The target does not spell its own key so.
  const key = `CLUSTER_KEY => '${(await opened.cluster('new').readClusterKey()).replace('127.0.0.1', 'localhost')}'`;
  const create = (client: PlainClient, family: string) =>
    client.run(
      `create_namespace '${namespace}'; create_namespace '${other}'`,
      ...[standby, bystander].map((table) => `create '${table}', { NAME => 'd', ${family} }`),
    );
  await Promise.all([create(source, 'REPLICATION_SCOPE => 1'), create(target, 'VERSIONS => 2, BLOCKSIZE => 8192')]);
  stack.defer(async () => {
    await source.run(
      `plain_admin.listReplicationPeers.map(&:getPeerId).grep(/^${namespace}/).each { |id| remove_peer id }`,
    );
  });
  await source.run(
    `add_peer '${PEERS[0]}', ${key}, TABLE_CFS => { '${standby}' => ['d'], '${bystander}' => [] }`,
    `add_peer '${PEERS[1]}', ${key}, NAMESPACES => ['${namespace}', 'none'], STATE => 'DISABLED'`,
    `add_peer '${PEERS[2]}', ${key}, STATE => 'DISABLED'; set_peer_exclude_namespaces '${PEERS[2]}', ['${other}']`,
    `create '${copied}', 'd'; fill '${copied}', 'd', 1..20; fill '${standby}', 'd', 1..20`,
  );
});

afterAll(() => stack.disposeAsync());

/** @returns the commands that the blockers have named, each of which was run once. */
async function followBlockers(workflowId: string): Promise<string[]> {
  const followed: string[] = [];
  const listNew = ({ blockers }: MigrationStatus) =>
    blockers.flatMap(({ message }) => parseShellCommands(message)).filter(({ command }) => !followed.includes(command));
  for (;;) {
    const is = (status: MigrationStatus) => status.canCutOver || listNew(status).length > 0;
    const status = await waitForStatus(bench, workflowId, { what: 'advice or the gate', is, pollMs: 1_000 });
    if (status.canCutOver) return followed;
    const commands = listNew(status).map(({ command }) => command);
    await source.run(...commands);
    followed.push(...commands);
  }
}

test('a standby is adopted, leaves its peers as advised, and is compacted to the requested format', async () => {
  await expect.poll(() => target.readCells(standby), WAIT).toHaveLength(20);
  const refused = await readFailure(bench.hbase.planMigration(REQUEST));
  expect(refused.message).toContain('VERSIONS of family d is the default on old and "2" on new');
  await target.run(`alter '${standby}', NAME => 'd', VERSIONS => 1`, `fill '${standby}', 'd', 5..5, 'stray'`);
  await target.run(`flush '${standby}'; split '${standby}', 'r010'`);
  await expect.poll(() => target.run(`regions('${standby}').size`), WAIT).toBe('2');

  const { workflowId } = await bench.hbase.startMigration(REQUEST);
  const followed = await followBlockers(workflowId);
  expect(PEERS.filter((id) => followed.some((command) => command.includes(id)))).toEqual(PEERS);
  await source.run(
    `fill '${standby}', 'd', 18..25, 'late'; deleteall '${standby}', 'r002'; fill '${bystander}', 'd', 1..3`,
  );
  await approveWhenReady(bench, workflowId);
  const { tables, leaks } = await bench.hbase.waitForMigration(workflowId);
  expect([tables.find(({ table }) => table === standby)!.copiedBytes, leaks]).toEqual([0, []]);
  await expect.poll(() => target.readCells(bystander), WAIT).toHaveLength(3);

  for (const [table, count] of Object.entries({ [standby]: 24, [copied]: 20 })) {
    await target.run(`flush '${table}'; major_compact '${table}'`);
    await expect.poll(() => target.run(`file_formats '${table}'`), WAIT).toContain('GZ/FAST_DIFF');
    // The parent of a split keeps its old files until the janitor comes, which is every five minutes.
    const readFormats = () =>
      target.run(`close_compacted_files '${table}'; catalogjanitor_run`, `file_formats '${table}'`);
    await expect.poll(readFormats, WAIT).toBe('GZ/FAST_DIFF');
    const cells = await source.readMovedCells(table);
    expect([cells.length, await target.readCells(table)]).toEqual([count, cells]);
    expect(await source.run(`family '${table}', 'd'`)).toContain('NONE');
  }
  expect(await describeTarget(standby)).toContain("BLOCKSIZE => '8192");
});

test('a cancel gives an adopted table back, and its own peer still feeds it', async () => {
  await target.run(`alter '${bystander}', NAME => 'd', VERSIONS => 1`);
  const descriptor = `plain_admin.getDescriptor(table_name('${bystander}'))`;
  // A label or a hold would be one more value of the table.
  const readSchema = () =>
    target.run(
      `${descriptor}.instance_eval { |t| [t.getValues.size, *t.getColumnFamilies.map { |f| [f.getScope, f.getCompressionType, f.getDataBlockEncoding] }].join(' ') }`,
    );
  const before = await readSchema();
  const { workflowId } = await bench.hbase.startMigration({ ...REQUEST, tables: [bystander], adopt: [bystander] });
  await expect.poll(readSchema, { ...WAIT, timeout: 180_000 }).toContain('1 GZ FAST_DIFF');
  expect(await runCli(bench, ['cancel', workflowId, '--drop-target-tables'])).toMatchObject({ exitCode: 0 });
  await waitForStatus(bench, workflowId, { what: 'the end', is: ({ phase }) => phase === 'cancelled' });

  expect(await readSchema()).toBe(before);
  await source.run(`fill '${bystander}', 'd', 1..5, 'later'`);
  await expect.poll(() => target.readCells(bystander), WAIT).toEqual(await source.readCells(bystander));
});
