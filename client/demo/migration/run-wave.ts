import type { MigrationReport, MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import type { RequestCurve } from '../../../workflows/contract/migration/request-curve.ts';
import type { MigrateTablesInput } from '../../../workflows/contract/migration/requests/migrate-tables.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { confirm } from '../../terminal/confirm.ts';
import type { ConnectedClient } from '../../temporal/connect.ts';
import { toUiLink } from '../../../workflows/contract/alerts.ts';
import type { AppContext } from '../../terminal/context.ts';
import { MigrationClient } from '../../migration/migration-client.ts';
import type { Output } from '../../terminal/output.ts';
import type { StatusView } from '../../render/migration/migration-status.ts';
import { readRequestCurves } from '../../runs/read-report.ts';
import { followMigration } from '../../migration/watch-migration.ts';
import { toReportedFailure } from '../../temporal/reported-failure.ts';
import { createWaveNews } from './wave-news.ts';

export interface WaveRun {
  request: MigrateTablesInput;
  connected: ConnectedClient;
  context: AppContext;
  output: Output;
  /** Approve without asking. */
  yes: boolean;
  /** Kills the worker and starts another one. */
  replaceWorker(): Promise<void>;
  stopWriter(): Promise<void>;
  /** The approval waits until this is true. @default at once */
  mayCutOver?: (() => Promise<boolean>) | undefined;
}

export type ReportedWave = MigrationReport & { requestCurves: RequestCurve[] };

const MAX_ATTEMPTS = 3;
const COPY_STEPS: ReadonlySet<string> = new Set(['exportSnapshot', 'restoreTable']);

/** Starts a wave (one migration) and follows it to its end. If its request allows a rollback, it is rolled back. */
export async function runWave(run: WaveRun): Promise<ReportedWave> {
  const { request, connected, output } = run;
  const client = new MigrationClient({ client: connected.client, taskQueue: connected.target.taskQueue });
  const { workflowId } = await client.startMigration(request);
  output.note(`migrating from ${request.source} to ${request.target}: ${toUiLink(connected.target, workflowId)}`);
  const move = { client, workflowId, source: request.source };
  const { phase, source } = await accompanyMove(run, { ...move, verb: 'Cut over', killsWorker: true });
  if (phase === 'way-back') {
    output.note(`rolling back: ${source} has kept every write since the cutover`);
    await client.rollBack(workflowId, 'demo');
    const back = await accompanyMove(run, { ...move, source, verb: 'Roll back', killsWorker: false });
    if (back.phase === 'way-back') await client.completeMigration(workflowId, 'demo');
  }
  await endRedirect(run, move);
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

/**
 * Follows the run, kills the worker if requested, and approves the cutover. Returns after the cutover, when the run
 * redirects the clients or keeps a rollback possible (the phase `way-back`).
 */
async function accompanyMove(run: WaveRun, move: Move): Promise<MigrationStatus> {
  const { connected, context, output } = run;
  const readNews = createWaveNews();
  const approve = createApprover(run, move);
  let isKillDue = move.killsWorker;
  const until = async (status: MigrationStatus, view: StatusView): Promise<boolean> => {
    for (const line of readNews(status)) output.note(`  ${line}`);
    const moment = isKillDue ? findKillMoment(view) : undefined;
    if (moment !== undefined) {
      isKillDue = false;
      output.note(`  killing the worker ${moment} (kill -9), and starting another one`);
      await run.replaceWorker();
    } else if (isApprovalDue(status) && (await run.mayCutOver?.()) !== false) await approve(status);
    return isRedirecting(status) || (status.phase === 'way-back' && status.source !== move.source);
  };
  const watch = { connected, workflowId: move.workflowId, context, output };
  return (await followMigration(watch, { until, isQuiet: true, comeBack: undefined })).status;
}

const isRedirecting = ({ phase }: MigrationStatus): boolean => phase === 'redirecting';

/**
 * Stops the writer, and then ends the redirect. The writer is still configured for the source, so it reaches the target
 * only while the redirect lasts.
 */
async function endRedirect(run: WaveRun, { client, workflowId }: Pick<Move, 'client' | 'workflowId'>): Promise<void> {
  const { connected, context, output } = run;
  const watch = { connected, workflowId, context, output };
  const { redirect } = (await followMigration(watch, { until: isRedirecting, isQuiet: true, comeBack: undefined }))
    .status;
  if (redirect === undefined) return;
  output.note('stopping the writer, and ending the redirect');
  await run.stopWriter();
  await client.clientsSwitched(workflowId, 'demo');
}

/**
 * Returns text such as `in the middle of the copy` if the demo should kill the worker now, and otherwise undefined. If
 * the whole copy fell between two polls, the worker is killed after the copy, since the demo proves nothing without a
 * kill.
 */
function findKillMoment({ status, pending }: Pick<StatusView, 'status' | 'pending'>): string | undefined {
  if (['catching-up', 'verifying', 'awaiting-approval'].includes(status.phase)) return 'after the copy';
  const isCopying = pending.some(({ step, state }) => state === 'started' && COPY_STEPS.has(step));
  return isCopying ? 'in the middle of the copy' : undefined;
}

/**
 * Whether the run needs an approval. A new approval is needed if the last one has lapsed, or if a cutover timed out on
 * a busy machine and was undone.
 *
 * @throws Failure `cutover.failed` after three cutovers.
 */
export function isApprovalDue({
  phase,
  canCutOver,
  cutovers,
}: Pick<MigrationStatus, 'phase' | 'canCutOver'> & { cutovers: readonly unknown[] }): boolean {
  if (phase !== 'awaiting-approval' || !canCutOver) return false;
  if (cutovers.length < MAX_ATTEMPTS) return true;
  throw new Failure(
    'cutover.failed',
    `${MAX_ATTEMPTS} cutovers were undone. Start the demo again when this machine is less busy.`,
  );
}

/**
 * The run may stop accepting approvals right after a poll, for example to compare the tables again. The approval is
 * then retried at the next poll.
 */
function createApprover(run: WaveRun, { client, verb }: Move): (status: MigrationStatus) => Promise<void> {
  let refusals = 0;
  return async ({ workflowId, evidenceDigest: digest }) => {
    if (digest === undefined) return;
    const question = `${verb} the tables now?`;
    if (!(await confirm(run.context, { question, isAgreed: run.yes })))
      throw new Failure('gate.rejected', 'you did not approve the cutover');
    try {
      run.output.note(`  ${await client.approveCutover(workflowId, { by: 'demo', digest })}`);
    } catch (error) {
      const { code, message } = toReportedFailure(error);
      refusals += 1;
      if (code !== 'message.refused' || refusals === MAX_ATTEMPTS) throw error;
      run.output.note(`  the approval was refused: ${message}`);
    }
  };
}
