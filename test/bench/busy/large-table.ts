import { setTimeout as sleep } from 'node:timers/promises';
import type { StartedSandbox, StartedWorkerProcess } from '../../../sandbox/index.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import type { LargeMove } from './busy-figures.ts';
import {
  approve,
  follow,
  type MigrationStage,
  readWorkerMb,
  startMigration,
  watchWorkerMb,
} from './drive-migration.ts';

/** Six region servers share the machine. On two cores three of HBase's batches of 64 MB time out, and are repeated for ever. */
const SMALL_BATCHES = { 'replication.source.size.capacity': 4 * 1024 ** 2 };

export const LARGE = {
  rows: 10_000_000,
  rate: 3_000,
  sandbox: { regionServers: 3, yarn: true, gateways: 2, hbaseSite: { old: SMALL_BATCHES, new: SMALL_BATCHES } },
};

interface LargeStage extends MigrationStage {
  clusters: StartedSandbox['clusters'];
  worker: StartedWorkerProcess;
  startWorker(): Promise<StartedWorkerProcess>;
}

/** Moves the table and rolls it back, while regions split, and a worker and a region server are killed. */
export async function moveLargeTable(stage: LargeStage, gateSeconds: number): Promise<LargeMove> {
  const { hbase, writer, clusters, note } = stage;
  await writer.setRate(LARGE.rate);
  const startedMs = Date.now();
  const before = await writer.readCounts();
  const workflowId = await startMigration(stage, {
    cutover: { rollbackWindow: '2h' },
    accepted: ['bug.HBASE-28850', 'rollback.window'],
  });
  const waitFor = (isThere: (status: MigrationStatus) => boolean) => follow(stage, workflowId, isThere);

  await waitFor(({ tables }) => tables[0]?.copiedBytes > 0);
  await writer.ask('split 08');
  await waitFor(({ phase }) => phase === 'verifying');
  await writer.ask('split 48');
  await sleep(60_000);
  note('the worker is killed');
  await stage.worker.kill();
  await using worker = await stage.startWorker();
  const compared = await waitFor(({ canCutOver }) => canCutOver);
  note(JSON.stringify(compared.tables[0].verification));

  note('a region server of the source is killed');
  await writer.ask('split 88');
  await clusters.old.killRegionServer(1);
  const workerMb = await watchWorkerMb(worker, gateSeconds);
  while (Number(await writer.ask('lag')) > 5_000) continue;
  const cutOver = await approve(stage, await waitFor(({ canCutOver }) => canCutOver));
  let rolledBack = false;
  if (cutOver) {
    await waitFor(({ phase }) => phase === 'way-back');
    await sleep(60_000);
    await hbase.rollBack(workflowId, 'bench');
    rolledBack = await approve(stage, await waitFor(({ canCutOver }) => canCutOver));
  }
  await writer.setRate(0);
  const { written, cluster } = await writer.readCounts();
  const reachedRate = Math.round((1_000 * (written - before.written)) / (Date.now() - startedMs));
  const memory = { workerMb, workerPeakMb: await readWorkerMb(worker, 'VmHWM') };
  const moved = {
    cutOver,
    rolledBack,
    wrongRows: await writer.countWrongRows(cutOver && !rolledBack ? 'new' : 'old'),
    reachedRate,
    ...memory,
  };
  note(`last write on ${cluster}: ${JSON.stringify(moved)}`);
  return moved;
}
