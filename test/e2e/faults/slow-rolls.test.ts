import path from 'node:path';
import { expect, test } from 'vitest';
import { startSandbox } from '../../../sandbox/index.ts';
import { compileForServers } from '../compile-for-servers.ts';
import { openPlainClient } from '../plain-client.ts';
import { ACCEPTED, approveWhenReady, openBench, waitForGateWithoutBlockedTable } from '../support.ts';

/** The class is compiled against the running cluster, so the first start has to do without it. */
const SITE = { 'hbase.coprocessor.wal.classes': 'SlowRolls', 'hbase.coprocessor.abortonerror': false };

test('servers take seconds to roll their WALs: the peer ships no row that a truncate has removed (H59)', async () => {
  await using sandbox = await startSandbox({ pinnedTemporal: true, hbaseSite: { old: SITE, new: SITE } });
  const restartWithClass = async (cluster) => {
    await compileForServers(cluster, path.join(import.meta.dirname, 'SlowRolls.java'));
    await cluster.killRegionServer(1);
    await cluster.startRegionServer(1);
  };
  await Promise.all([sandbox.clusters.old, sandbox.clusters.new].map(restartWithClass));
  await using bench = await openBench(sandbox.description, 'slow-rolls');
  await using onOld = openPlainClient(sandbox.clusters.old);
  await using onNew = openPlainClient(sandbox.clusters.new);
  for (const shell of [onOld, onNew]) {
    const loaded = 'plain_admin.getClusterMetrics.getLiveServerMetrics.values.first.getCoprocessorNames.to_s';
    await expect.poll(() => shell.run(loaded), { timeout: 60_000 }).toContain('SlowRolls');
  }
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
  expect(cells).toEqual(await onOld.readCells('orders'));
});
