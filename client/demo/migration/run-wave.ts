import { setTimeout as sleep } from 'node:timers/promises';
import type { MigrationReport, MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { confirm } from '../../terminal/confirm.ts';
import { toUiLink, type ConnectedClient } from '../../temporal/connect.ts';
import type { AppContext } from '../../terminal/context.ts';
import { MigrationClient } from '../../migration/migration-client.ts';
import type { Output } from '../../terminal/output.ts';
import type { StatusView } from '../../render/migration/migration-status.ts';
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

const POLL_MS = 250;
const MOST_ATTEMPTS = 3;

/** Starts a wave, shows it, kills the worker when asked to, gets the approval, and returns the report. */
export async function runWave(run: WaveRun): Promise<MigrationReport> {
  const { wave, connected, context, output } = run;
  const client = new MigrationClient({ client: connected.client, taskQueue: connected.target.taskQueue });
  const { workflowId } = await client.startMigration(wave.request);
  output.note(`${wave.title}: ${toUiLink(connected.target, workflowId)}`);
  const readNews = createWaveNews();
  const pending = { kill: wave.killsWorker, attempt: 0 };
  for (;;) {
    context.interrupted.throwIfAborted();
    const view = await readViewPatiently({ connected, workflowId, context, output });
    for (const line of readNews(view.status)) output.note(`  ${line}`);
    if (ENDED.has(view.status.phase)) break;
    if (pending.kill && isCopying(view)) {
      pending.kill = false;
      output.note('  killing the worker in the middle of the copy (kill -9), and starting another one');
      await run.replaceWorker();
    } else if (isApprovalDue(view.status, pending.attempt)) {
      if (await approve(run, client, view)) pending.attempt = view.status.cutovers.length + 1;
    }
    await sleep(POLL_MS);
  }
  return client.waitForMigration(workflowId);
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
async function approve(run: WaveRun, client: MigrationClient, { status }: StatusView): Promise<boolean> {
  const { output } = run;
  if (status.evidenceDigest === undefined) return false;
  const question = `Cut over ${run.wave.tables.join(' and ')} now?`;
  if (!(await confirm(run.context, { question, isAgreed: run.yes })))
    throw new Failure('gate.rejected', 'you did not approve the cutover');
  const answer = await client.approveCutover(status.workflowId, { by: 'demo', digest: status.evidenceDigest });
  output.note(`  ${answer}`);
  return true;
}
