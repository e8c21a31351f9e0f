/** What an operator does to the migration of a busy table. */
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import type { MigrationClient } from '../../../client/migration/migration-client.ts';
import { describeRun, progressOf } from '../../../client/temporal/read-pending.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { type BusyWriter, SWITCH_COMMAND } from '../../support/busy-writer/busy-writer.ts';
import { ACCEPTED } from '../migration.ts';

export interface MigrationStage {
  client: Client;
  hbase: MigrationClient;
  worker: { pid: number; logFile: string };
  writer: BusyWriter;
  note(text: string): void;
}

const LIMIT_MS = 40 * 60_000;

export async function startMigration(
  { hbase, writer }: MigrationStage,
  { cutover = {}, accepted = [] } = {},
): Promise<string> {
  const { workflowId } = await hbase.startMigration({
    source: 'old',
    target: 'new',
    tables: [writer.table],
    acceptWarnings: [...ACCEPTED, ...accepted],
    cutover: { switchClients: SWITCH_COMMAND, ...cutover },
  });
  return workflowId;
}

/** Approves once. @returns whether that has cut over, or false if no attempt has ended within the time. */
export async function approve(stage: MigrationStage, gate: MigrationStatus, withinMs = Infinity): Promise<boolean> {
  const { hbase, note } = stage;
  const { workflowId, evidenceDigest, cutovers: before, runId } = gate;
  // A run that keeps a way back moves its attempts into `moves`.
  const findAttempt = (status: MigrationStatus) =>
    [status, ...(status.moves ?? [])].find((move) => move.runId === runId)?.cutovers[before.length];
  await hbase.approveCutover(workflowId, { by: 'bench', digest: evidenceDigest });
  const endMs = Date.now() + withinMs;
  const decided = await follow(stage, workflowId, (status) => {
    const attempt = findAttempt(status);
    if (Date.now() > endMs && status.phase === 'verifying') return true;
    return status.tables[0].phase === 'mismatch' || (attempt?.failure ?? attempt?.writePauseMs) !== undefined;
  });
  const attempt = findAttempt(decided);
  note(`forecast: ${decided.pauseForecast?.reason} ${attempt?.failure?.message ?? ''}`);
  note(`cutover: ${attempt?.steps.map(({ name, durationMs }) => `${name} ${durationMs}`).join(', ')}`);
  return attempt?.outcome === 'cut-over';
}

export async function follow(
  { client, hbase, note }: MigrationStage,
  workflowId: string,
  isThere: (status: MigrationStatus) => boolean,
): Promise<MigrationStatus> {
  const deadlineMs = Date.now() + LIMIT_MS;
  for (let shown = '', poll = 1; ; poll += 1, await sleep(1_000)) {
    // A worker that has just started on a full machine may not answer in time.
    const status = await hbase.readStatus(workflowId).catch((error) => {
      if (Date.now() > deadlineMs) throw error;
      note(`no status: ${error.message}`);
    });
    if (!status) continue;
    const now = [status.phase, ...status.blockers.map(({ code }) => code)].join(' ');
    if (now !== shown) note((shown = now));
    if (isThere(status)) return status;
    const { pending = [] } = poll % 8 === 0 ? await describeRun(client, workflowId) : {};
    for (const { summary } of progressOf(pending)) if (summary) note(`  ${summary}`);
    if (status.phase === 'failed' || Date.now() > deadlineMs)
      throw new Error(`The migration is stuck: ${JSON.stringify(status)}`);
  }
}

/** Waits that long. @returns the worker's memory after each minute. */
export async function watchWorkerMb(worker: { pid: number }, seconds: number): Promise<number[]> {
  const samples: number[] = [];
  for (let left = seconds; left > 0; left -= 60) {
    await sleep(Math.min(left, 60) * 1_000);
    samples.push(await readWorkerMb(worker, 'VmRSS'));
  }
  return samples;
}

export async function readWorkerMb({ pid }: { pid: number }, figure: 'VmHWM' | 'VmRSS'): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8');
  return Math.round(Number(new RegExp(`${figure}:\\s+(\\d+)`).exec(status)[1]) / 1_024);
}
