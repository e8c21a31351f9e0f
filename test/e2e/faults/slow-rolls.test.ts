import path from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { addBetweenRolls } from '../../../activities/replication/add-between-rolls.ts';
import { closeOpenWals } from '../../../activities/replication/close-wals.ts';
import { waitUntil } from '../../../sandbox/host/wait-until.ts';
import { type StartedSandbox, startSandbox } from '../../../sandbox/index.ts';
import { createPlainContext } from '../../support/plain-context.ts';
import { compileForServers } from '../compile-for-servers.ts';
import { openClusters } from '../hbase/open-clusters.ts';
import { openPlainClient, type PlainClient } from '../plain-client.ts';
import { ACCEPTED, approveWhenReady, openBench, waitForGateWithoutBlockedTable } from '../support.ts';

/** The class is compiled against the running cluster, so the first start has to do without it. */
const SITE = { 'hbase.coprocessor.wal.classes': 'SlowRolls', 'hbase.coprocessor.abortonerror': false };
const SERVERS = 'plain_admin.getClusterMetrics.getLiveServerMetrics';

const stack = new AsyncDisposableStack();
let sandbox: StartedSandbox;
let onOld: PlainClient;
let onNew: PlainClient;

beforeAll(async () => {
  sandbox = stack.use(await startSandbox({ pinnedTemporal: true, hbaseSite: { old: SITE, new: SITE } }));
  const restartWithClass = async (cluster) => {
    await compileForServers(cluster, path.join(import.meta.dirname, 'SlowRolls.java'));
    await cluster.killRegionServer(1);
    await cluster.startRegionServer(1);
    const shell = stack.use(openPlainClient(cluster));
    const hasClass = async () =>
      (await shell.run(`${SERVERS}.values.first.getCoprocessorNames.to_s`)).includes('SlowRolls') || undefined;
    await waitUntil(hasClass, { what: 'the server with the class', timeoutMs: 120_000, pollMs: 500 });
    return shell;
  };
  [onOld, onNew] = await Promise.all([sandbox.clusters.old, sandbox.clusters.new].map(restartWithClass));
});

afterAll(() => stack.disposeAsync());

test('if servers roll their WALs slowly, the peer ships no row that a truncate has removed (H59)', async () => {
  await using bench = await openBench(sandbox.description, 'slow-rolls');
  await onOld.run(
    "create 'orders', NAME => 'd', REPLICATION_SCOPE => 1",
    "fill 'orders', 'd', 1..20",
    "truncate_preserve 'orders'",
    "fill 'orders', 'd', 21..30",
  );

  const { workflowId } = await bench.hbase.startMigration({
    source: 'old',
    target: 'new',
    tables: ['orders'],
    acceptWarnings: ACCEPTED,
    cutover: { switchClients: 'switch-writers' },
  });
  await waitForGateWithoutBlockedTable(bench, workflowId);
  await onOld.run("fill 'orders', 'd', 31..40");
  await approveWhenReady(bench, workflowId, { pollMs: 1_000 });
  expect(await bench.hbase.waitForMigration(workflowId)).toMatchObject({ phase: 'done', leaks: [] });
  const cells = await onNew.readCells('orders');
  expect(cells).toHaveLength(20);
  expect(cells).toEqual(await onOld.readMovedCells('orders'));
});

test('if someone rolls the WALs as a peer is added, every write arrives and the server survives (H72)', async () => {
  await using opened = openClusters(sandbox.clustersFile);
  const source = opened.cluster('new');
  await Promise.all([onOld, onNew].map((shell) => shell.run("create 'items', NAME => 'd', REPLICATION_SCOPE => 1")));
  const servers = await onNew.run(`${SERVERS}.keys.to_a.to_s`);
  await source.addHolder('witness');
  const countQueued = async () => (await source.readPeerQueues('witness')).queues.flatMap(({ wals }) => wals).length;
  const rollUntilQueued = async () => {
    const before = await countQueued();
    await source.rollWals();
    await expect.poll(countQueued, { timeout: 30_000, interval: 20 }).toBeGreaterThan(before);
  };
  const { newestWals: rolled } = await source.readPeerQueues('witness');
  let adds = 0;
  async function addPeer(spec) {
    adds += 1;
    if (adds === 1) await rollUntilQueued();
    await source.addPeer(spec);
  }
  const tables = [{ table: 'items', families: ['d'] }];
  const peer = { id: 'back', clusterKey: sandbox.clusters.old.clusterKey, tables };
  const ctx = createPlainContext();
  await addBetweenRolls({ cluster: { ...source, addPeer }, ctx }, peer, async () => {});

  // With a peer from the middle of the roll, these rows would be in a WAL that it lacks, and the next ones in the doubled WAL.
  await onNew.run("fill 'items', 'd', 1..5");
  await expect.poll(() => source.listOpenWals(rolled), { timeout: 30_000 }).toEqual([]);
  await onNew.run("fill 'items', 'd', 6..10");
  await closeOpenWals({ cluster: source, ctx }, 'back');
  await onNew.run("fill 'items', 'd', 11..15", "enable_peer 'back'");
  await expect.poll(() => onOld.readCells('items'), { timeout: 60_000, interval: 1_000 }).toHaveLength(15);
  expect(await onNew.run(`${SERVERS}.keys.to_a.to_s`)).toBe(servers);
  expect(adds).toBe(2);
});
