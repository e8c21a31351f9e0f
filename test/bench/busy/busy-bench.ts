import { Client, Connection } from '@temporalio/client';
import { MigrationClient } from '../../../client/migration/migration-client.ts';
import { startSandbox, startWorkerProcess } from '../../../sandbox/index.ts';
import { installBusyWriter, type Workload, WORKLOADS } from '../../support/busy-writer/busy-writer.ts';
import type { PartsOptions } from '../figures.ts';
import { type BusyBenchResult, type BusyFigures, toBusyBenchResult, toMedians } from './busy-figures.ts';
import { findReplicationLimit, moveByHand } from './by-hand.ts';
import { LARGE, moveLargeTable } from './large-table.ts';
import { findHighestRate, measureMigration } from './measure-migration.ts';

export const BUSY_PARTS = [
  'hand',
  'idle',
  ...WORKLOADS,
  'at-once-uniform',
  'at-once-mixed',
  ...WORKLOADS.map((name) => `highest-${name}` as const),
  'large',
] as const;
type BusyPart = (typeof BUSY_PARTS)[number];

const ROWS = 1_000_000;
const GATE_SECONDS = 600;
const RUNS = 3;

interface BusyOptions extends PartsOptions<BusyPart, BusyBenchResult> {
  /** @default half of `replicationLimit`, which is measured first */
  rate?: number | undefined;
  /** How long a migration waits at its gate before the approval. */
  gateSeconds?: number | undefined;
  /** The figures of a timed part are the medians of so many runs. */
  runs?: number | undefined;
}

/** Each run has a new pair of clusters with HBase's default timings, so that none pays for the tables of another. */
export async function runBusyBench({ parts, note, keep, ...asked }: BusyOptions): Promise<void> {
  const figures: BusyFigures = {
    replicationLimit: null,
    rate: asked.rate ?? 0,
    workloads: {},
    atOnce: {},
    highest: {},
  };
  if (asked.rate === undefined && parts.some((part) => part !== 'large')) {
    await using stage = await openStage('uniform', note);
    figures.replicationLimit = await findReplicationLimit(stage);
    figures.rate = figures.replicationLimit / 2;
  }
  const gateSeconds = asked.gateSeconds ?? GATE_SECONDS;
  const { rate } = figures;
  for (const part of parts) {
    const workload = WORKLOADS.find((name) => part.endsWith(name)) ?? 'uniform';
    const runs = part === 'large' || part.startsWith('highest') ? 1 : (asked.runs ?? RUNS);
    const measured = [];
    const add = (one) => (measured.push(one), toMedians(measured));
    for (let run = 1; run <= runs; run += 1) {
      await using stage = await openStage(workload, note, part === 'large' ? LARGE : undefined);
      await using served = part === 'hand' ? undefined : await serve(stage);
      if (part === 'hand') figures.hand = add(await moveByHand(stage, rate));
      else if (part === 'idle') figures.idle = add(await measureMigration(served, { rate: 0, gateSeconds: 30 }));
      else if (part === 'large') figures.large = await moveLargeTable(served, gateSeconds);
      else if (part === workload) figures.workloads[part] = add(await measureMigration(served, { rate, gateSeconds }));
      else if (part.startsWith('at-once')) figures.atOnce[workload] = add(await measureMigration(served, { rate }));
      else figures.highest[workload] = await findHighestRate(served, 2 * rate);
      keep(toBusyBenchResult(figures, stage.sandbox.pair));
    }
  }
}

type Stage = Awaited<ReturnType<typeof openStage>>;

async function openStage(workload: Workload, note: (text: string) => void, { rows = ROWS, sandbox = {} } = {}) {
  await using opening = new AsyncDisposableStack();
  const started = opening.use(await startSandbox({ defaultTimings: true, isLarge: true, ...sandbox }));
  const installed = await installBusyWriter(started.description);
  note(`${workload}: loading ${rows} rows`);
  const writer = opening.use(await installed.start({ name: 'busy:rows', workload, rows }));
  const opened = opening.move();
  const { clusters } = started;
  return { sandbox: installed.sandbox, clusters, writer, note, [Symbol.asyncDispose]: () => opened.disposeAsync() };
}

/** Adds a worker and a client of Temporal. */
async function serve(stage: Stage) {
  await using opening = new AsyncDisposableStack();
  const startWorker = (name = 'second-worker') => startWorkerProcess({ ...stage.sandbox, name });
  const worker = opening.use(await startWorker('worker'));
  const connection = await Connection.connect({ address: stage.sandbox.environment['TEMPORAL_ADDRESS'] ?? '' });
  opening.defer(() => connection.close());
  const client = new Client({ connection });
  const hbase = new MigrationClient({ client });
  // As operators do before a migration; a worker that runs for weeks has its agents warm.
  await hbase.checkClusters();
  const opened = opening.move();
  return { ...stage, client, hbase, worker, startWorker, [Symbol.asyncDispose]: () => opened.disposeAsync() };
}
