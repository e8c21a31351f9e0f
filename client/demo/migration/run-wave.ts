import { setTimeout as sleep } from 'node:timers/promises';
import type { MigrationReport, MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import type { RequestCurve } from '../../../workflows/contract/migration/request-curve.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { confirm } from '../../terminal/confirm.ts';
import { toUiLink, type ConnectedClient } from '../../temporal/connect.ts';
import type { AppContext } from '../../terminal/context.ts';
import { MigrationClient } from '../../migration/migration-client.ts';
import type { Output } from '../../terminal/output.ts';
import type { StatusView } from '../../render/migration/migration-status.ts';
import { readRequestCurves } from '../../runs/read-report.ts';
import { ENDED } from '../../runs/watch-run.ts';
import { readViewPatiently } from '../../migration/watch-migration.ts';
import type { DemoWave } from './demo-tables.ts';
import { createWaveNews } from './wave-news.ts';

export interface WaveRun {
  wave: DemoWave;
  connected: ConnectedClient;
  context: AppContext;
  output: Output;
  /** Approve without asking. */
  yes: boolean;
  /** Kills the worker and starts another one. */
  replaceWorker(): Promise<void>;
}

export type ReportedWave = MigrationReport & { requestCurves: RequestCurve[] };

const POLL_MS = 250;
const MOST_ATTEMPTS = 3;

/** Starts a wave and follows it to its end. A wave with a way back is rolled back. */
export async function runWave(run: WaveRun): Promise<ReportedWave> {
  const { wave, connected, output } = run;
  const client = new MigrationClient({ client: connected.client, taskQueue: connected.target.taskQueue });
  const { workflowId } = await client.startMigration(wave.request);
  output.note(`${wave.title}: ${toUiLink(connected.target, workflowId)}`);
  const move = { client, workflowId, source: wave.request.source };
  const { phase, source } = await followMove(run, { ...move, verb: 'Cut over', killsWorker: wave.killsWorker });
  if (phase === 'way-back') {
    output.note(`rolling back: ${source} has kept every write since the cutover`);
    await client.rollBack(workflowId, 'demo');
    const back = await followMove(run, { ...move, source, verb: 'Roll back', killsWorker: false });
    if (back.phase === 'way-back') await client.completeMigration(workflowId, 'demo');
  }
  const report = await client.waitForMigration(workflowId);
  return { ...report, requestCurves: await readRequestCurves(connected.client, workflowId) };
}

interface Move {
  client: MigrationClient;
  workflowId: string;
  /** The cluster that the writer leaves. */
  source: string;
  verb: string;
  killsWorker: boolean;
}

/** Shows the run, kills the worker when asked to, and gets the approval. It returns at the end, or with the next way back. */
async function followMove(run: WaveRun, move: Move): Promise<MigrationStatus> {
  const { connected, context, output } = run;
  const readNews = createWaveNews();
  const pending = { kill: move.killsWorker, attempt: 0 };
  for (;;) {
    context.interrupted.throwIfAborted();
    const view = await readViewPatiently({ connected, workflowId: move.workflowId, context, output });
    const { status } = view;
    for (const line of readNews(status)) output.note(`  ${line}`);
    if (ENDED.has(status.phase) || (status.phase === 'way-back' && status.source !== move.source)) return status;
    if (pending.kill && isCopying(view)) {
      pending.kill = false;
      output.note('  killing the worker in the middle of the copy (kill -9), and starting another one');
      await run.replaceWorker();
    } else if (isApprovalDue(status, pending.attempt)) {
      if (await approve(run, move, view)) pending.attempt = status.cutovers.length + 1;
    }
    await sleep(POLL_MS);
  }
}

/**
 * On a busy machine a cutover may not fit its time. It is undone then, and needs another approval.
 *
 * @param approved number of the last attempt that was approved, from 1.
 * @throws Failure `cutover.failed` after three attempts.
 */
export function isApprovalDue(
  { phase, canCutOver, cutovers }: Pick<MigrationStatus, 'phase' | 'canCutOver'> & { cutovers: readonly unknown[] },
  approved: number,
): boolean {
  if (phase !== 'awaiting-approval' || !canCutOver || cutovers.length < approved) return false;
  if (cutovers.length < MOST_ATTEMPTS) return true;
  throw new Failure(
    'cutover.failed',
    `${MOST_ATTEMPTS} cutovers were undone. Start the demo again when this machine is less busy.`,
  );
}

function isCopying({ status, progress }: StatusView): boolean {
  return (
    status.phase === 'copying' && progress.some(({ step }) => step === 'exportSnapshot' || step === 'restoreTable')
  );
}

/** True when the approval was sent. */
async function approve(run: WaveRun, { client, verb }: Move, { status }: StatusView): Promise<boolean> {
  const { output } = run;
  if (status.evidenceDigest === undefined) return false;
  const question = `${verb} ${run.wave.tables.join(' and ')} now?`;
  if (!(await confirm(run.context, { question, isAgreed: run.yes })))
    throw new Failure('gate.rejected', 'you did not approve the cutover');
  const answer = await client.approveCutover(status.workflowId, { by: 'demo', digest: status.evidenceDigest });
  output.note(`  ${answer}`);
  return true;
}
