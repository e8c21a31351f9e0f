import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { BusyMigration, HighestRate } from './busy-figures.ts';
import {
  approve,
  follow,
  type MigrationStage,
  readWorkerMb,
  startMigration,
  watchWorkerMb,
} from './drive-migration.ts';

const UNIT_MS = { ms: 1, s: 1_000, min: 60_000 };

/** With all defaults of the product, and one approval: after `gateSeconds`, or at once. */
export async function measureMigration(
  stage: MigrationStage,
  { rate, gateSeconds }: { rate: number; gateSeconds?: number },
): Promise<BusyMigration> {
  const { writer, worker, note } = stage;
  await writer.setRate(rate);
  const startedMs = Date.now();
  const workflowId = await startMigration(stage);
  const compared = await follow(stage, workflowId, ({ tables }) => tables[0]?.verification !== undefined);
  const beforeRounds = await readCounts(stage);
  const gate = await follow(stage, workflowId, ({ canCutOver }) => canCutOver);
  const toGateMs = Date.now() - startedMs;
  const { startedAt, finishedAt } = compared.tables[0].verification;
  const atGate = gateSeconds && (await waitAtGate(stage, { seconds: gateSeconds, before: beforeRounds }));
  await writer.readCounts();

  const approvedMs = Date.now();
  const cutOver = await approve(stage, gate);
  const approvalToSwitchMs = Date.now() - approvedMs;
  await writer.setRate(0);
  const measured = {
    cutOver,
    wrongRows: await writer.countWrongRows(cutOver ? 'new' : 'old'),
    ...atGate,
    firstCompareMs: Date.parse(finishedAt) - Date.parse(startedAt),
    approvalToSwitchMs,
    wholeMs: toGateMs + approvalToSwitchMs,
    stallMs: (await writer.readCounts()).longestStallMs,
    workerPeakMb: await readWorkerMb(worker, 'VmHWM'),
  };
  for (const [line] of await readRounds(stage)) note(line);
  for (const id of [`${workflowId}/${writer.table}`, workflowId]) await noteSlowSteps(stage, id, approvedMs);
  note(JSON.stringify(measured));
  return measured;
}

/**
 * Reads are counted by the region servers of both clusters. The plain scans come last, since they would count too. They also slow
 * replication and proof down, so both get time to recover.
 */
async function waitAtGate(stage: MigrationStage, { seconds, before }) {
  const { writer } = stage;
  const workerMb = await watchWorkerMb(stage.worker, seconds);
  const after = await readCounts(stage);
  const provenWritesPerSecond = await readProvenRate(stage);
  const scanMs = Number(await writer.ask('scan'));
  await sleep(scanMs / 2);
  const written = after.written - before.written;
  return {
    reachedRate: Math.round((1_000 * written) / (after.atMs - before.atMs)),
    readsPerWrite: (after.reads - before.reads) / written,
    scanMs,
    workerMb,
    provenWritesPerSecond,
  };
}

async function readCounts({ writer }: MigrationStage) {
  return { reads: Number(await writer.ask('reads')), ...(await writer.readCounts()), atMs: Date.now() };
}

async function noteSlowSteps({ client, note }: MigrationStage, workflowId: string, approvedMs: number): Promise<void> {
  const { events } = await client.workflow.getHandle(workflowId).fetchHistory();
  const toMs = ({ eventTime }) => Number(eventTime.seconds) * 1_000 + Math.round(eventTime.nanos / 1e6);
  const steps = events.flatMap((event) => {
    const ended = event.activityTaskCompletedEventAttributes;
    const begun = ended && events[Number(ended.scheduledEventId) - 1];
    if (!begun || toMs(event) - toMs(begun) < 500) return [];
    return `${begun.activityTaskScheduledEventAttributes.activityType.name} ${toMs(event) - toMs(begun)} at ${toMs(begun) - approvedMs}`;
  });
  note(`slow steps, in ms, counted from the approval: ${steps.join(', ')}`);
}

async function readRounds({ worker }: MigrationStage) {
  const log = await readFile(worker.logFile, 'utf8');
  return [...log.matchAll(/round of proof(?:[^"]*? (\d+) cells summed[^"]*?, in ([^",]+))?[^"]*/g)];
}

/** By the lines that each round logs. Null if no round has summed. */
async function readProvenRate(stage: MigrationStage): Promise<number | null> {
  let [cells, ms] = [0, 0];
  for (const [, summed = '0', took = ''] of await readRounds(stage)) {
    cells += Number(summed);
    for (const [, count, unit] of took.matchAll(/([\d.]+) (\w+)/g)) ms += Number(count) * UNIT_MS[unit];
  }
  return cells === 0 ? null : Math.round((1_000 * cells) / ms);
}

/** Each attempt has this share of the rate before it. */
const LOWER = 0.8;
const SEARCH_SECONDS = 60;
/** While replication falls behind, the renewal after an approval begins again and again. */
const APPROVAL_LIMIT_MS = 150_000;

/**
 * The table is copied under a light writer. At the gate the writer then keeps a rate for a minute, and through the approval. After a
 * refusal the proof catches up, and a lower rate is tried.
 *
 * @returns the rate that the writer has reached in that minute.
 */
export async function findHighestRate(stage: MigrationStage, limit: number): Promise<HighestRate> {
  const { writer, note } = stage;
  await writer.setRate(1_000);
  const workflowId = await startMigration(stage);
  const handle = stage.client.workflow.getHandle(workflowId);
  for (let rate = limit; rate >= 1_000; rate = Math.round(rate * LOWER)) {
    const gate = await follow(stage, workflowId, ({ canCutOver }) => canCutOver);
    await writer.setRate(rate);
    const before = await writer.readCounts();
    await sleep(SEARCH_SECONDS * 1_000);
    const reachedRate = Math.round(((await writer.readCounts()).written - before.written) / SEARCH_SECONDS);
    const cutOver = await approve(stage, gate, APPROVAL_LIMIT_MS);
    if (!cutOver) await handle.executeUpdate('rejectCutover', { args: [{ by: 'bench', reason: 'too slow' }] });
    await writer.setRate(0);
    note(`${rate} writes a second asked, ${reachedRate} reached, cut over: ${cutOver}`);
    if (cutOver) return { rate: reachedRate, wrongRows: await writer.countWrongRows('new') };
    while (Number(await writer.ask('lag')) > 3_000) continue;
    await handle.executeUpdate('resume', { args: [{ by: 'bench', code: 'rejected' }] });
  }
  return { rate: 0, wrongRows: await writer.countWrongRows('old') };
}
