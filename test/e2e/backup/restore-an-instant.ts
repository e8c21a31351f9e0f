import { expect } from 'vitest';
import { checkLedger, WRITER_FAMILIES } from '../../../sandbox/index.ts';
import type { RestoreReport } from '../../../workflows/contract/backup/restore.ts';
import type { BackupReport } from '../../../workflows/contract/backup/back-up.ts';
import type { BackupDetails } from '../../../workflows/contract/backup/record.ts';
import { newNamespace, openClusters } from '../hbase/open-clusters.ts';
import { openPlainClient } from '../plain-client.ts';
import { type Bench, runWorkflow, startTraffic } from '../support.ts';
import { untilLater } from './until-later.ts';

/** Archives the WALs of `old` under a live writer, restores an instant on `new`, and holds it against what was acknowledged then. */
export async function expectInstantRestored(bench: Bench, root: string): Promise<void> {
  const name = newNamespace();
  const peersBefore = await countPeers(bench);
  const spec = { name: `${name}:t`, rows: 100, families: [...WRITER_FAMILIES] };
  await using writer = await startTraffic(bench, [spec], { name, rate: 20 });
  const place = { cluster: 'old', root, set: name };
  const set = { ...place, tables: [spec.name] };
  const { coveredToMs } = await runWorkflow<{ coveredToMs: number }>(bench, 'archiveWals', set);
  await untilLater(coveredToMs + 5_000);
  const { backupId } = await runWorkflow<BackupReport>(bench, 'backUpTables', set);
  const { record } = await runWorkflow<BackupDetails>(bench, 'showBackup', {
    cluster: 'old',
    root,
    backup: backupId,
  });
  await untilLater(record.endMs + record.skewMs);
  await writer.waitForAcknowledged(50);
  // No edit is in flight at the instant, and none has its millisecond: writer, servers and test share one clock.
  await writer.fence();
  const instantMs = await untilLater(Date.now());
  await untilLater(instantMs);
  await writer.unfence();
  await writer.waitForAcknowledged(150);
  await runWorkflow(bench, 'archiveWals', set);
  await writer.stop();
  const request = { ...place, cluster: 'new', to: new Date(instantMs).toISOString() };
  const { tables } = await runWorkflow<RestoreReport>(bench, 'restoreTables', request);
  expect(tables.map(({ checkedCells }) => checkedCells)).toEqual([
    { rows: expect.any(Number), cells: expect.any(Number) },
  ]);
  const check = await checkLedger({
    ledger: writer.ledgerFile,
    cluster: bench.sandbox.clusters.new,
    asOfMs: instantMs,
  });
  expect(check).toMatchObject({ lost: [], resurrected: [], unexpected: [] });
  expect(check.acknowledged).toBeGreaterThan(50);
  await runWorkflow(bench, 'stopArchive', { ...place, dropWals: true });
  expect(await countPeers(bench)).toBe(peersBefore);
}

async function countPeers({ sandbox }: Bench): Promise<number> {
  // Between two data centres only the worker reaches the gateways.
  if (sandbox.like === 'hosts') {
    await using shell = openPlainClient(sandbox.clusters.old);
    return Number(await shell.run('plain_admin.listReplicationPeers.size'));
  }
  await using opened = openClusters(sandbox.clustersFile);
  return (await opened.cluster('old').listPeers()).length;
}
