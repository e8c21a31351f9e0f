import { Failure } from '../../workflows/contract/failure.ts';
import { toLateWritesMessage } from '../../workflows/contract/migration/late-writes.ts';
import type { MigrationPhase, MigrationStatus } from '../../workflows/contract/migration/status.ts';
import { toShellWord } from '../../workflows/contract/shell-words.ts';
import { progressOf } from '../temporal/read-pending.ts';
import { readStatus } from '../temporal/read-status.ts';
import { drawStatus, formatStatus } from '../render/migration/migration-status.ts';
import { formatUnattendedMigration, formatUnattendedMigrationLine } from './format-unattended.ts';
import { formatEnd } from '../render/unattended.ts';
import { toStuckFailure } from '../temporal/read-unattended.ts';
import { toReportedFailure } from '../temporal/reported-failure.ts';
import { isCutOff, isOpen } from '../temporal/workflow-states.ts';
import { type Following, followRun, isAttended, type WatchedRun } from '../runs/follow-run.ts';
import { forecastCopy } from '../render/migration/forecast-copy.ts';
import { formatPause } from '../render/migration/pause-forecast.ts';
import { warnOfSilentServers } from '../render/progress.ts';
import { joinFigures } from './join-figures.ts';
import { joinTables } from './join-tables.ts';
import { readChildStatuses } from './read-child-statuses.ts';
import {
  type AttendedMigration,
  type MigrationView,
  readUnattendedMigration,
  type UnattendedMigration,
} from './read-unattended.ts';
import { ENDED } from '../../workflows/contract/run.ts';

export { isAttended };

type MigrationFollowing = Following<AttendedMigration, UnattendedMigration>;

type AskedRun = Pick<WatchedRun, 'connected' | 'workflowId'> & { context: Pick<WatchedRun['context'], 'nowMs'> };

interface FollowOptions extends Pick<MigrationFollowing, 'isQuiet' | 'comeBack'> {
  /** Called with every status. Returning true stops following before the run ends. It may throw. */
  until?: ((status: MigrationStatus, view: AttendedMigration) => boolean | Promise<boolean>) | undefined;
}

/**
 * Follows a run like `followMigration`, and prints its last status as the JSON output.
 *
 * @throws Failure `cutover.late-writes` too, although the run itself has succeeded.
 */
export async function watchMigration(watch: WatchedRun & Pick<FollowOptions, 'until'>): Promise<void> {
  const view = await followMigration(watch, { until: watch.until });
  const { lateWrites, phase, source, target } = view.status;
  // In a rollback window the roles are exchanged, so the clients use the source.
  if (lateWrites !== undefined)
    throw new Failure('cutover.late-writes', toLateWritesMessage(lateWrites, phase === 'way-back' ? source : target));
  watch.output.document(toDocument(view));
}

/**
 * Follows a run until it ends or `until` returns true, even while no worker is running.
 *
 * @throws Failure if the run ends without success, or if the workers cannot replay it.
 */
export async function followMigration(
  watch: WatchedRun,
  { until, ...options }: FollowOptions,
): Promise<AttendedMigration> {
  const view = await followRun(watch, {
    ...toFollowing(watch),
    ...options,
    until: (seen) => isAttended(seen) && !isCutOff(seen.workflow) && (until?.(seen.status, seen) ?? false),
  });
  if (!isAttended(view) || (!isOpen(view.workflow) && !ENDED.has(view.status.phase))) {
    const how = `${watch.workflowId} has ended without a report; Temporal shows it as ${view.workflow}`;
    throw new Failure('run.leaks', `${how}. \`temporal-hbase leaks\` lists what it left`);
  }
  requireSuccess(view.status);
  return view;
}

function toFollowing(watch: WatchedRun): MigrationFollowing {
  return {
    read: () => readAnyView(watch),
    draw: drawStatus,
    drawUnattended: (view) => ({ full: formatUnattendedMigration(view), line: formatUnattendedMigrationLine(view) }),
    comeBack: `temporal-hbase status ${toShellWord(watch.workflowId)} --watch`,
  };
}

/** The status, or what is known of it when no worker answers. */
export async function readAnyView(watch: AskedRun): Promise<MigrationView> {
  const { connected, workflowId, context } = watch;
  try {
    return await readView(watch);
  } catch (error) {
    // If the query failed because Temporal itself is unreachable, this call fails too, and reports that.
    const view = await readUnattendedMigration(connected.client, { workflowId, nowMs: context.nowMs(), error });
    // A run that has ended meanwhile needs no worker any more.
    return isOpen(view.workflow) ? view : readView(watch);
  }
}

async function readView({ connected, workflowId, context }: AskedRun): Promise<AttendedMigration> {
  const { client } = connected;
  const { status, pending, workflow } = await readStatus<MigrationStatus>(client, workflowId);
  const children = await readChildStatuses(client, pending);
  const view = { pending, progress: progressOf(pending), nowMs: context.nowMs() };
  const tables = joinTables(status.tables, { ...view, children });
  return { ...view, workflow, status: { ...joinFigures(status, view), tables } };
}

/** What `status` prints. */
export function formatView(view: MigrationView): string[] {
  if (!isAttended(view)) return formatUnattendedMigration(view);
  if (!isCutOff(view.workflow)) return formatStatus(view);
  // The workflow was terminated or timed out, so omit its blockers and their commands, which no longer apply.
  const { workflowId, phase, source, target, runId } = view.status;
  const move = `${source} → ${target}${runId === undefined ? '' : `, run ${runId}`}`;
  const last = phase === 'failed' ? move : `its last phase was ${phase}: ${move}`;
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
function requireSuccess({ phase, workflowId, failure }: MigrationStatus): void {
  if (!ENDED.has(phase) || phase === 'done') return;
  if (failure !== undefined) throw new Failure(failure.code, failure.message);
  throw new Failure('cancelled', `${workflowId} was cancelled`);
}

const CHECKING: ReadonlySet<MigrationPhase> = new Set(['planning', 'claiming']);
/**
 * With one poll a second, the command waits two minutes for the preflight. With hundreds of tables the preflight may
 * take longer; the command then stops waiting, and the run continues.
 */
const MAX_POLLS = 120;
/** A busy worker may fail to answer a poll. */
const MAX_UNANSWERED_POLLS = 3;

/**
 * Waits for the preflight, so that a script learns from the start command whether the migration can run.
 *
 * @returns false if the checks were still running after two minutes, or if no worker answers.
 * @throws Failure that ended the migration. In that case nothing was written.
 */
export async function awaitChecks(watch: WatchedRun): Promise<boolean> {
  let [polls, silent] = [0, 0];
  const warned = new Set<string>();
  const until = (view: MigrationView): boolean => {
    for (const line of warnOfSilentServers(isAttended(view) ? view.progress : [])) {
      if (!warned.has(line)) watch.output.note(line);
      warned.add(line);
    }
    polls += 1;
    silent = isAttended(view) ? 0 : silent + 1;
    const isChecking = isAttended(view) ? CHECKING.has(view.status.phase) : silent < MAX_UNANSWERED_POLLS;
    return !isChecking || polls >= MAX_POLLS;
  };
  const view = await followRun(watch, { ...toFollowing(watch), until, isQuiet: true });
  if (!isAttended(view)) return false;
  if (ENDED.has(view.status.phase)) requireSuccess(view.status);
  for (const line of formatPause(view.status)) watch.output.note(line);
  return !CHECKING.has(view.status.phase);
}
