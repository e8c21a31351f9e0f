import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { MigrationClient } from '../../../client/migration/migration-client.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { type BusyWriter, SWITCH_COMMAND } from '../../support/busy-writer/busy-writer.ts';
import { ACCEPTED } from '../migration.ts';
import type { BusyMigration } from './busy-figures.ts';

interface MigrationStage {
  hbase: MigrationClient;
  worker: { pid: number; logFile: string };
  writer: BusyWriter;
  note(text: string): void;
}

const LIMIT_MS = 15 * 60_000;
const UNIT_MS = { ms: 1, s: 1_000, min: 60_000 };

/** With all defaults of the product, and one approval. */
export async function measureMigration(
  stage: MigrationStage,
  { rate, gateSeconds }: { rate: number; gateSeconds: number },
): Promise<BusyMigration> {
  const { hbase, writer, worker, note } = stage;
  await writer.setRate(rate);
  const startedMs = Date.now();
  const request = { source: 'old', target: 'new', tables: [writer.table], acceptWarnings: ACCEPTED };
  const { workflowId } = await hbase.startMigration({ ...request, cutover: { switchClients: SWITCH_COMMAND } });
  const gate = await follow(stage, workflowId, ({ canCutOver }) => canCutOver);
  const toGateMs = Date.now() - startedMs;
  const { startedAt, finishedAt } = gate.tables[0].verification;
  const atGate = await waitAtGate(stage, gateSeconds);

  const approvedMs = Date.now();
  await hbase.approveCutover(workflowId, { by: 'bench', digest: gate.evidenceDigest });
  const isDecided = ({ cutovers: [attempt], tables }: MigrationStatus) =>
    tables[0].phase === 'mismatch' || (attempt?.failure ?? attempt?.writePauseMs) !== undefined;
  const { cutovers, pauseForecast } = await follow(stage, workflowId, isDecided);
  const approvalToSwitchMs = Date.now() - approvedMs;
  note(`forecast: ${pauseForecast?.reason} ${cutovers[0]?.failure?.message ?? ''}`);
  note(`cutover: ${cutovers[0]?.steps.map(({ name, durationMs }) => `${name} ${durationMs}`).join(', ')}`);
  await writer.setRate(0);
  const cutOver = cutovers[0]?.outcome === 'cut-over';
  const measured = {
    cutOver,
    wrongRows: await writer.countWrongRows(cutOver ? 'new' : 'old'),
    ...atGate,
    firstCompareMs: Date.parse(finishedAt) - Date.parse(startedAt),
    approvalToSwitchMs,
    wholeMs: toGateMs + approvalToSwitchMs,
    stallMs: (await writer.readCounts()).longestStallMs,
    provenWritesPerSecond: await readProvenRate(stage),
    workerPeakMb: Math.round(
      Number(/VmHWM:\s+(\d+)/.exec(await readFile(`/proc/${worker.pid}/status`, 'utf8'))[1]) / 1_024,
    ),
  };
  note(JSON.stringify(measured));
  return measured;
}

/** Reads are counted by the region servers of both clusters. The plain scans come last, since they would count too. */
async function waitAtGate({ writer }: MigrationStage, seconds: number) {
  const readCounts = async () => ({ reads: Number(await writer.ask('reads')), ...(await writer.readCounts()) });
  const before = await readCounts();
  await sleep(seconds * 1_000);
  const after = await readCounts();
  const scanMs = Number(await writer.ask('scan'));
  await writer.readCounts();
  const written = after.written - before.written;
  return { reachedRate: Math.round(written / seconds), readsPerWrite: (after.reads - before.reads) / written, scanMs };
}

/** By the lines that each round logs. Null if no round has summed. */
async function readProvenRate({ worker, note }: MigrationStage): Promise<number | null> {
  const log = await readFile(worker.logFile, 'utf8');
  const rounds = [...log.matchAll(/round of proof[^"]*? (\d+) cells summed[^"]*?, in ([^"]+)/g)];
  let [cells, ms] = [0, 0];
  for (const [line, summed, took] of rounds) {
    note(line);
    cells += Number(summed);
    for (const [, count, unit] of took.matchAll(/([\d.]+) (\w+)/g)) ms += Number(count) * UNIT_MS[unit];
  }
  return cells === 0 ? null : Math.round((1_000 * cells) / ms);
}

async function follow(
  { hbase, note }: MigrationStage,
  workflowId: string,
  isThere: (status: MigrationStatus) => boolean,
) {
  const deadlineMs = Date.now() + LIMIT_MS;
  for (let phase = ''; ; await sleep(1_000)) {
    const status = await hbase.readStatus(workflowId);
    if (status.phase !== phase) note((phase = status.phase));
    if (isThere(status)) return status;
    if (phase === 'failed' || Date.now() > deadlineMs)
      throw new Error(`The migration is stuck: ${JSON.stringify(status)}`);
  }
}
