import { expect, test } from 'vitest';
import { waitUntil } from '../../../sandbox/host/wait-until.ts';
import { startWriter, loadTables } from '../../../sandbox/index.ts';
import { LONG, startWarmGuard } from '../hbase/guards.ts';
import { newNamespace, openClusters } from '../hbase/open-clusters.ts';
import { sharedSandbox } from '../support.ts';

test('the fence guard gives a writer its table back at the deadline, without a worker or Temporal', async () => {
  const name = newNamespace();
  const table = `${name}:t`;
  const { clusters, clustersFile, stateDir } = sharedSandbox();
  await using opened = openClusters(clustersFile);
  const source = opened.cluster('old');
  const gateway = opened.gateway('old');
  const folder = `/tmp/guard-${name}`;
  const [guard] = await Promise.all([
    startWarmGuard({ gateway, folder }, { warm: LONG, tables: [{ table }] }),
    loadTables(clusters.old, [{ name: table, regions: 2, rows: 10 }]),
    // The agent must be running before the deadline begins, as it is in a cutover.
    source.listPeers(),
  ]);
  const tables = [{ name: table, preloadedRows: 10 }];
  await using writer = await startWriter({
    stateDir,
    name,
    cluster: clusters.old,
    other: clusters.new,
    tables,
    rate: 20,
  });
  await writer.waitForAcknowledged(5);

  const fence = { table, fence: 'readonly', readOnlyBefore: false } as const;
  await guard.arm({ markPath: guard.markPath, deadlineMs: 15_000, tables: [fence] });
  await source.alterTable(table, { readOnly: true }, guard);
  expect(await source.probeFence(table)).toMatchObject({ rejected: 2 });
  const isRefused = async () => (await writer.readCounts()).refused > 0 || undefined;
  await waitUntil(isRefused, { what: 'a refused write', timeoutMs: 60_000 });

  expect(await guard.exit, guard.log()).toMatchObject({ exitCode: 3 });
  await writer.waitForAcknowledged(20);
  await writer.stop();
  expect(JSON.parse((await source.files.read(guard.markPath)) ?? '')).toMatchObject({ decision: 'unfence' });
  expect(await writer.check(clusters.old)).toMatchObject({ lost: [], resurrected: [], unexpected: [] });
  await source.files.remove(folder, { recursive: true });
  await gateway.exec(['rm', '-rf', '--', folder], { timeoutMs: 10_000 });
});
