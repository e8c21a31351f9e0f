import { Client, Connection } from '@temporalio/client';
import { MigrationClient } from '../../../client/migration/migration-client.ts';
import { startSandbox, startWorkerProcess } from '../../../sandbox/index.ts';
import { installBusyWriter, type Workload, WORKLOADS } from '../../support/busy-writer/busy-writer.ts';
import type { PartsOptions } from '../figures.ts';
import { type BusyBenchResult, type BusyFigures, toBusyBenchResult } from './busy-figures.ts';
import { findReplicationLimit, moveByHand } from './by-hand.ts';
import { measureMigration } from './measure-migration.ts';

export const BUSY_PARTS = ['hand', 'idle', ...WORKLOADS] as const;
type BusyPart = (typeof BUSY_PARTS)[number];

const ROWS = 1_000_000;
const GATE_SECONDS = 600;

interface BusyOptions extends PartsOptions<BusyPart, BusyBenchResult> {
  /** @default half of `replicationLimit`, which is measured first */
  rate?: number | undefined;
  /** How long a migration waits at its gate before the approval. */
  gateSeconds?: number | undefined;
}

/** Each part has a new pair of clusters with HBase's default timings, so that none pays for the tables of another. */
export async function runBusyBench({ parts, note, keep, ...asked }: BusyOptions): Promise<void> {
  const figures: BusyFigures = { replicationLimit: null, rate: asked.rate ?? 0, workloads: {} };
  if (asked.rate === undefined) {
    await using stage = await openStage('uniform', note);
    figures.replicationLimit = await findReplicationLimit(stage);
    figures.rate = figures.replicationLimit / 2;
  }
  for (const part of parts) {
    await using stage = await openStage(part === 'hand' || part === 'idle' ? 'uniform' : part, note);
    if (part === 'hand') figures.hand = await moveByHand(stage, figures.rate);
    else if (part === 'idle') figures.idle = await migrate(stage, { rate: 0, gateSeconds: 30 });
    else
      figures.workloads[part] = await migrate(stage, {
        rate: figures.rate,
        gateSeconds: asked.gateSeconds ?? GATE_SECONDS,
      });
    keep(toBusyBenchResult(figures, stage.sandbox.pair));
  }
}

export type Stage = Awaited<ReturnType<typeof openStage>>;

async function openStage(workload: Workload, note: (text: string) => void) {
  await using opening = new AsyncDisposableStack();
  const started = opening.use(await startSandbox({ defaultTimings: true, isLarge: true }));
  const installed = await installBusyWriter(started.description);
  note(`${workload}: loading ${ROWS} rows`);
  const writer = opening.use(await installed.start({ name: 'busy:rows', workload, rows: ROWS }));
  const opened = opening.move();
  return { sandbox: installed.sandbox, writer, note, [Symbol.asyncDispose]: () => opened.disposeAsync() };
}

async function migrate(stage: Stage, load: { rate: number; gateSeconds: number }) {
  await using worker = await startWorkerProcess(stage.sandbox);
  const connection = await Connection.connect({ address: stage.sandbox.environment['TEMPORAL_ADDRESS'] ?? '' });
  try {
    const hbase = new MigrationClient({ client: new Client({ connection }) });
    // As operators do before a migration; a worker that runs for weeks has its agents warm.
    await hbase.checkClusters();
    return await measureMigration({ ...stage, hbase, worker }, load);
  } finally {
    await connection.close();
  }
}
