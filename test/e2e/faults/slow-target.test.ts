import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { MAX_PART_BYTES, PART_SIZE_SETTING } from '../../../activities/replication/divided-batches.ts';
import { type StartedSandbox, startSandbox } from '../../../sandbox/index.ts';
import { compileForServers } from '../compile-for-servers.ts';
import { openClusters } from '../hbase/open-clusters.ts';
import { openPlainClient, type PlainClient } from '../plain-client.ts';
import { approveWhenReady, openBench, waitForStatus } from '../support.ts';
import { ACCEPTED_BOTH_WAYS, isOfferedFrom } from '../way-back/operator.ts';

/** The target needs 20 s for them, and gives a call up after 10 s (HB172). */
const BACKLOG_ROWS = 20_000;
const CLIENT = 'org.apache.hadoop.hbase.client';
const SERVERS = 'plain_admin.getRegionServers.to_a.to_s';
const SLOWLY = { timeoutMs: 240_000, pollMs: 1_000 };
const POLL = { timeout: 180_000, interval: 1_000 };

const stack = new AsyncDisposableStack();
let sandbox: StartedSandbox;
let onOld: PlainClient;
let onNew: PlainClient;

beforeAll(async () => {
  sandbox = stack.use(await startSandbox({ pinnedTemporal: true }));
  const clusters = [sandbox.clusters.old, sandbox.clusters.new];
  [onOld, onNew] = clusters.map((cluster) => stack.use(openPlainClient(cluster)));
  await Promise.all(clusters.map((one) => compileForServers(one, path.join(import.meta.dirname, 'SlowSink.java'))));
});

afterAll(() => stack.disposeAsync());

function createSlowTable(table: string, scope: number): string {
  const family = `${CLIENT}.ColumnFamilyDescriptorBuilder.newBuilder('d'.to_java_bytes).setScope(${scope}).build`;
  const builder = `${CLIENT}.TableDescriptorBuilder.newBuilder(table_name('${table}'))`;
  return `plain_admin.createTable(${builder}.setColumnFamily(${family}).setCoprocessor('SlowSink').build)`;
}

function addPlainPeer(table: string): string {
  return `add_peer '${table}', CLUSTER_KEY => '${sandbox.clusters.new.clusterKey}', STATE => 'DISABLED', TABLE_CFS => { '${table}' => [] }`;
}

function writeBacklog(table: string, letter: string, timeMs = Date.now()): string {
  return `(1..${BACKLOG_ROWS}).each_slice(50) { |rows| fill '${table}', 'd', rows, '${letter}' * 200, ${timeMs} }`;
}

test('a peer with the defaults of HBase repeats one batch for ever, also after its settings are changed (HB239)', async () => {
  await using opened = openClusters(sandbox.clustersFile);
  const countRefused = () => opened.cluster('new').countRefusedBatches();
  const readShipped = async () =>
    (await opened.cluster('old').measureQueuedWals('bare')).map((wal) => wal.shippedBytes);
  await Promise.all([onOld, onNew].map((shell) => shell.run(createSlowTable('bare', 1))));
  await onOld.run(
    addPlainPeer('bare'),
    writeBacklog('bare', 'a'),
    "$peer = org.apache.hadoop.hbase.replication.ReplicationPeerConfig.newBuilder(plain_admin.getReplicationPeerConfig('bare'))",
    ...[PART_SIZE_SETTING, 'replication.source.size.capacity'].map(
      (key) => `$peer.putConfiguration('${key}', '${MAX_PART_BYTES}')`,
    ),
    // Other families make the server build its source again.
    "$peer.setTableCFsMap(java.util.Collections.singletonMap(table_name('bare'), java.util.ArrayList.new(['d'])))",
    "plain_admin.updateReplicationPeerConfig('bare', $peer.build)",
    "enable_peer 'bare'",
  );
  await expect.poll(countRefused, POLL).toBeGreaterThanOrEqual(3);
  expect(Math.max(...(await readShipped()))).toBeLessThan(MAX_PART_BYTES);
  await onOld.run("remove_peer 'bare'");
});

test('a migration and its way back ship a backlog to a slow target, and repair reordered rows (H92)', async () => {
  await using bench = await openBench(sandbox.description, 'slow-target');
  const readServers = () => Promise.all([onOld.run(SERVERS), onNew.run(SERVERS)]);
  const digest = "digest_cells 'orders'";
  const readDigests = (left: typeof onOld) =>
    Promise.all(
      [onOld, onNew].map((shell) => shell.run(shell === left ? `while_enabled('orders') { ${digest} }` : digest)),
    );
  const servers = await readServers();
  await onOld.run(createSlowTable('orders', 0), "fill 'orders', 'd', 1..20");
  const { workflowId } = await bench.hbase.startMigration({
    source: 'old',
    target: 'new',
    tables: ['orders'],
    acceptWarnings: ACCEPTED_BOTH_WAYS,
    cutover: { switchClients: 'switch-writers', rollbackWindow: '1h' },
  });
  const waitFor = (what, is) => waitForStatus(bench, workflowId, { ...SLOWLY, what, is });
  await waitForStatus(bench, workflowId, { what: 'the copy', pollMs: 100, is: ({ phase }) => phase === 'copying' });
  await bench.hbase.pause(workflowId, 'test');
  // The last part is sent first, so the earlier values of these rows arrive after the later ones (HB173).
  const timeMs = Date.now();
  await onOld.run(writeBacklog('orders', 'a', timeMs), `fill 'orders', 'd', 15001..15100, 'later', ${timeMs}`);
  await bench.hbase.resume(workflowId, { by: 'test' });

  const compared = await waitFor('the first proof', ({ phase }) => phase === 'awaiting-approval');
  expect(compared).toMatchObject({ canCutOver: false, tables: [{ verification: { differentRows: 100 } }] });
  await bench.hbase.retryTable(workflowId, 'orders', { repair: true });
  await approveWhenReady(bench, workflowId, SLOWLY);
  await waitFor('the way back', isOfferedFrom('new'));
  const [moved, arrived] = await readDigests(onOld);
  expect(moved).toMatch(new RegExp(`^${BACKLOG_ROWS} `));
  expect(arrived).toBe(moved);

  const settings = 'plain_admin.listReplicationPeers.map { |peer| peer.getPeerConfig.getConfiguration.to_s }.join';
  expect(await onNew.run(settings)).toContain(PART_SIZE_SETTING);
  await onNew.run(writeBacklog('orders', 'b'));
  await bench.hbase.rollBack(workflowId, 'test');
  await approveWhenReady(bench, workflowId, SLOWLY);
  await waitFor('the way forward', isOfferedFrom('old'));
  const [returned, written] = await readDigests(onNew);
  expect(written).not.toBe(moved);
  expect(returned).toBe(written);
  await bench.hbase.completeMigration(workflowId, 'test');
  expect(await bench.hbase.waitForMigration(workflowId)).toMatchObject({ phase: 'done', leaks: [] });
  expect(await readServers()).toEqual(servers);
});

test('a peer with whole batches ships such a backlog after the setting and the restart that its blocker names', async () => {
  const { old } = sandbox.clusters;
  await Promise.all([onOld, onNew].map((shell) => shell.run(createSlowTable('whole', 1))));
  await onOld.run(addPlainPeer('whole'), writeBacklog('whole', 'a'));
  const siteFile = path.join(old.confDir, 'hbase-site.xml');
  const setting = '<property><name>replication.source.size.capacity</name><value>1048576</value></property>';
  await writeFile(siteFile, (await readFile(siteFile, 'utf8')).replace('</configuration>', `${setting}$&`));
  await old.killRegionServer(1);
  await old.startRegionServer(1);
  await onOld.run("enable_peer 'whole'");
  // The queue of the server before the restart goes when its last batch is accepted.
  await expect.poll(() => onOld.run('left_queues'), POLL).not.toBe('');
  await expect.poll(() => onOld.run('left_queues'), POLL).toBe('');
  expect(await onNew.run("digest_cells 'whole'")).toBe(await onOld.run("digest_cells 'whole'"));
});
