import { Failure } from '../../workflows/contract/failure.ts';
import type { MigrationPhase, MigrationStatus } from '../../workflows/contract/migration/status.ts';
import { toShellWord } from '../../workflows/contract/shell-words.ts';
import { MigrationClient } from './migration-client.ts';
import { progressOf } from '../temporal/read-pending.ts';
import { readStatus } from '../temporal/read-status.ts';
import { formatStatus, formatStatusLine, type StatusView } from '../render/migration/migration-status.ts';
import { formatUnattendedMigration, formatUnattendedMigrationLine } from './format-unattended.ts';
import { createPainter } from '../render/painter.ts';
import { formatEnd } from '../render/unattended.ts';
import { requireReplayable, toStuckFailure } from '../temporal/read-unattended.ts';
import { toReportedFailure } from '../temporal/reported-failure.ts';
import { isCutOff, isOpen } from '../temporal/workflow-states.ts';
import { ENDED, lookPatiently, pollUntilFound, type WatchedRun } from '../runs/watch-run.ts';
import { forecastCopy } from '../render/migration/forecast-copy.ts';
import { joinTables } from './join-tables.ts';
import { readChildStatuses } from './read-child-statuses.ts';
import { type AttendedMigration, isAttended, type MigrationView, readUnattendedMigration } from './read-unattended.ts';

export { isAttended };

/**
 * Follows a run to its end, or `until` its status is so, also while no worker lives.
 *
 * @throws Failure when it ends without success, or when the workers cannot replay it.
 */
export async function watchMigration(
  watch: WatchedRun & { until?: (status: MigrationStatus) => boolean },
): Promise<void> {
  const { context, output, workflowId } = watch;
  const painter = createPainter(context, output);
  let last: string[] = [];
  const look = async (): Promise<AttendedMigration | undefined> => {
    const view = await readAnyView(watch);
    requireFollowable(view, watch.workflowId);
    if (!isAttended(view)) {
      const full = [...last, ...formatUnattendedMigration(view)];
      painter.paint({ full, line: formatUnattendedMigrationLine(view) });
      return undefined;
    }
    const isEnded = ENDED.has(view.status.phase) || watch.until?.(view.status) === true;
    last = formatStatus(isEnded ? withoutFailure(view) : view);
    painter.paint({ full: last, line: formatStatusLine(view) });
    return isEnded ? view : undefined;
  };
  const ended = await pollUntilFound(watch, {
    look,
    comeBack: `temporal-hbase status ${toShellWord(workflowId)} --watch`,
  });
  painter.finish();
  requireSuccess(ended.status);
  output.document(toDocument(ended));
}

/** No later look would show this run at its end. */
export function requireFollowable(view: MigrationView, workflowId: string): void {
  const hasEndedSilently = isAttended(view) ? isCutOff(view.workflow) : !isOpen(view.workflow);
  if (hasEndedSilently) {
    const how = `${workflowId} has ended without a report; Temporal shows it as ${view.workflow}`;
    throw new Failure('run.leaks', `${how}. \`temporal-hbase leaks\` lists what it left`);
  }
  if (!isAttended(view)) requireReplayable(view);
}

/** The failure is printed once, as an error below the last view. */
function withoutFailure(view: StatusView): StatusView {
  const { failure: _told, ...status } = view.status;
  return { ...view, status };
}

/** The status, or what is known of it when no worker answers. */
export async function readAnyView(watch: Omit<WatchedRun, 'output'>): Promise<MigrationView> {
  const { connected, workflowId, context } = watch;
  try {
    return await readView(watch);
  } catch (error) {
    // It throws too when it is Temporal that does not answer.
    return readUnattendedMigration(connected.client, { workflowId, nowMs: context.nowMs(), error });
  }
}

async function readView({ connected, workflowId, context }: Omit<WatchedRun, 'output'>): Promise<AttendedMigration> {
  const { client } = connected;
  const ask = () => new MigrationClient({ client }).readStatus(workflowId);
  const { status, pending, workflow } = await readStatus(client, { workflowId, ask });
  const children = await readChildStatuses(client, pending);
  const view = { pending, progress: progressOf(pending), nowMs: context.nowMs() };
  // The workflow hears of the WALs only now and then, but each heartbeat of its watch has them.
  const heldWals = view.progress.find((step) => step.heldWals)?.heldWals ?? status.heldWals;
  const tables = joinTables(status.tables, { ...view, children });
  return { ...view, workflow, status: { ...status, tables, ...(heldWals && { heldWals }) } };
}

/** Retries until the worker answers: the demo starts its own worker and kills it. */
export function readViewPatiently(watch: WatchedRun): Promise<StatusView> {
  return lookPatiently(watch, () => readView(watch));
}

/** What `status` prints. */
export function formatView(view: MigrationView): string[] {
  if (!isAttended(view)) return formatUnattendedMigration(view);
  if (!isCutOff(view.workflow)) return formatStatus(view);
  // What the run waited for, and the commands for that, do not apply any more.
  const { workflowId, phase, source, target, runId } = view.status;
  const last = `its last phase was ${phase}: ${source} → ${target}${runId === undefined ? '' : `, run ${runId}`}`;
  return formatEnd({ workflowId, workflow: view.workflow }, [last]);
}

/** What `--json` prints. */
export function toDocument(view: MigrationView): object {
  if (!isAttended(view)) {
    const stuck = toStuckFailure(view);
    return stuck === undefined ? view : { ...view, error: toReportedFailure(stuck) };
  }
  const { status, progress, pending, workflow } = view;
  return { ...status, progress, pending, copy: forecastCopy(status, progress), workflow };
}

/** A run that did not succeed is reported like any other failure, with its exit code. */
export function requireSuccess({ phase, workflowId, failure }: MigrationStatus): void {
  if (!ENDED.has(phase) || phase === 'done') return;
  if (failure !== undefined) throw new Failure(failure.code, failure.message);
  throw new Failure('cancelled', `${workflowId} was cancelled`);
}

const CHECKING: ReadonlySet<MigrationPhase> = new Set(['planning', 'claiming']);
/** One a second. The checks of hundreds of tables may take longer; then only the waiting ends. */
const MOST_LOOKS = 120;
/** A busy worker may miss a look. */
const MOST_SILENT = 3;

/**
 * Waits until clusters and tables are checked, so that a script learns from the start whether the migration can run.
 *
 * @returns false if the checks were still running after two minutes, or if no worker answers.
 * @throws Failure that ended the migration. Nothing was written then.
 */
export async function awaitChecks(watch: WatchedRun): Promise<boolean> {
  let [looks, silent] = [0, 0];
  const look = async () => {
    looks += 1;
    const view = await readAnyView(watch);
    silent = isAttended(view) ? 0 : silent + 1;
    const isChecking = isAttended(view) ? CHECKING.has(view.status.phase) : silent < MOST_SILENT;
    return isChecking && looks < MOST_LOOKS ? undefined : view;
  };
  const comeBack = `temporal-hbase status ${toShellWord(watch.workflowId)} --watch`;
  const view = await pollUntilFound(watch, { look, comeBack });
  if (!isAttended(view)) return false;
  if (ENDED.has(view.status.phase)) requireSuccess(view.status);
  return !CHECKING.has(view.status.phase);
}
