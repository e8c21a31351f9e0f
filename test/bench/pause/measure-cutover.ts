import { setTimeout as sleep } from 'node:timers/promises';
import { MigrationClient } from '../../../client/migration/migration-client.ts';
import { startWriter } from '../../../sandbox/index.ts';
import { listPausesOf } from '../../../sandbox/writer/write-pauses.ts';
import type { MigrationReport, MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { BY_APPLICATION, type InstalledApplication } from '../../e2e/example-application/start-application.ts';
import type { PlainClient } from '../../e2e/plain-client.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { timed } from '../backup/by-hand.ts';
import type { Bench } from '../bench.ts';
import { ACCEPTED } from '../migration.ts';

export interface PauseStage extends Bench {
  shell: PlainClient;
  application: InstalledApplication;
}

/** Two tables that are alike. The first one is migrated, and the twin is only fenced. */
export interface Twins {
  table: string;
  twin: string;
}

export interface MeasuredCutover {
  /** From the first refused or delayed write to the first one that the target has acknowledged. */
  pauseMs: number;
  /** What `Admin.modifyTable` took to make the twin READONLY. */
  bareFenceMs: number;
  approvalToSwitchMs: number;
  predictedPauseMs: number;
  /** Writes to the migrated table that have failed. */
  clientErrors: number;
}

export const ROWS = 500;
/** Operations a second on each table. */
const RATE = 100;
/** An operator reads the evidence first. The JVM of the fence guard starts in that time. */
export const READING_MS = 8_000;
const GATE_LIMIT_MS = 15 * 60_000;

export async function measureDefaultFence(stage: PauseStage, twins: Twins): Promise<MeasuredCutover> {
  const waiting = await migrateToGate(stage, twins, { switchClients: 'switch-writers' });
  await using writer = await startOneWriter(stage, [twins.table, twins.twin]);
  const run = await cutOver(stage, twins, waiting);
  await writer.stop();
  const [pause, ...more] = await writer.readPauses();
  if (pause === undefined || more.length > 0) throw new Error(`${twins.table}: the writer has not moved exactly once`);
  const refusals = (await writer.readRefusals()).filter(({ table }) => table === twins.table);
  const clientErrors = refusals.reduce((sum, { count }) => sum + count, 0);
  return toMeasured(stage, { ...run, ...pause, clientErrors });
}

export async function measureCommandFence(stage: PauseStage, twins: Twins): Promise<MeasuredCutover> {
  const waiting = await migrateToGate(stage, twins, BY_APPLICATION);
  await using _writerOfTwin = await startOneWriter(stage, [twins.twin]);
  await using application = await stage.application.start(twins.table, 'b');
  const run = await cutOver(stage, twins, waiting);
  await application.waitForWriteOn('new');
  await application.stop();
  const writes = application.acknowledged.map((write) => ({ ...write, outcome: 'ACK' as const }));
  const [pause, ...more] = listPausesOf(twins.table, writes);
  if (pause === undefined || more.length > 0)
    throw new Error(`${twins.table}: the application has not moved exactly once`);
  return toMeasured(stage, { ...run, ...pause, clientErrors: application.errors.length });
}

function startOneWriter({ sandbox: { clusters, stateDir } }: PauseStage, tables: string[]) {
  return startWriter({
    stateDir,
    cluster: clusters.old,
    other: clusters.new,
    // The twin is used again, and a preloaded row belongs to one writer.
    tables: tables.map((name) => ({ name })),
    rate: RATE * tables.length,
  });
}

interface ApprovedRun {
  report: MigrationReport;
  bareFenceMs: number;
  approvedAtMs: number;
}

interface WaitingRun {
  hbase: MigrationClient;
  workflowId: string;
  readStatus: () => Promise<MigrationStatus>;
}

/** No writer runs yet: on two cores it would triple the time of a copy, which is not measured here. */
async function migrateToGate(stage: PauseStage, { table }: Twins, cutover: object): Promise<WaitingRun> {
  const hbase = new MigrationClient({ client: stage.migrator.temporal });
  const request = { source: 'old', target: 'new', tables: [table], acceptWarnings: ACCEPTED };
  const { workflowId } = await hbase.startMigration({ ...request, cutover: { maxWritePause: '5m', ...cutover } });
  const readStatus = async () => {
    const status = await hbase.readStatus(workflowId);
    const failure = status.failure ?? status.cutovers.at(-1)?.failure;
    if (failure !== undefined) throw new Error(`${workflowId}: ${failure.message}`);
    return status;
  };
  await waitForStatus('the gate is open', async () => (await readStatus()).canCutOver);
  return { hbase, workflowId, readStatus };
}

/** It asks once a second, as `status --watch` does. More queries would take the worker's time while writers wait. */
export function waitForStatus(what: string, holds: () => Promise<boolean>): Promise<unknown> {
  return waitUntil(what, () => sleep(1_000).then(holds), GATE_LIMIT_MS);
}

/** The twin is fenced while the run waits for its approval, so both fences meet the same load. */
async function cutOver(stage: PauseStage, { twin }: Twins, waiting: WaitingRun): Promise<ApprovedRun> {
  const { hbase, workflowId, readStatus } = waiting;
  await sleep(READING_MS);
  const bareFenceMs = await timed(() => stage.shell.run(`set_read_only '${twin}', true`));
  await stage.shell.run(`set_read_only '${twin}', false`);

  const { evidenceDigest: digest = '' } = await readStatus();
  const approvedAtMs = Date.now();
  await hbase.approveCutover(workflowId, { by: 'bench', digest });
  await waitForStatus('the run has ended', async () => (await readStatus()).phase === 'done');
  return { report: await hbase.waitForMigration(workflowId), bareFenceMs, approvedAtMs };
}

interface SeenCutover extends ApprovedRun {
  table: string;
  startedMs: number;
  firstMs: number;
  clientErrors: number;
}

function toMeasured({ note }: PauseStage, seen: SeenCutover): MeasuredCutover {
  const { report, bareFenceMs, approvedAtMs, startedMs, firstMs, clientErrors } = seen;
  const { steps = [], predictedPauseMs = Number.NaN } = report.cutovers.at(-1) ?? {};
  const pauseMs = firstMs - startedMs;
  const approvalToSwitchMs = firstMs - approvedAtMs;
  // Each step is shown by its start and its end, counted from the start of the pause.
  const spans = steps.map(({ name, startedAt, durationMs = 0 }) => {
    const fromMs = Date.parse(startedAt) - startedMs;
    return `${name} ${fromMs}..${fromMs + durationMs}`;
  });
  const times = `pause ${pauseMs}, bare fence ${Math.round(bareFenceMs)}, predicted ${predictedPauseMs}`;
  note(`${seen.table}: ${times}, approval to switch ${approvalToSwitchMs} ms (${spans.join(', ')})`);
  return { pauseMs, bareFenceMs, approvalToSwitchMs, predictedPauseMs, clientErrors };
}
