import { formatTrying, isTryingAgain } from '../render/pending.ts';
import { describeWork, hasOwnWords } from '../render/progress.ts';
import { formatUnattended, formatUnattendedLine } from '../render/unattended.ts';
import { type PendingStep, progressOf } from '../temporal/read-pending.ts';
import { readStatus, type StatusReading } from '../temporal/read-status.ts';
import { readUnattended, type UnattendedRun } from '../temporal/read-unattended.ts';
import { isOpen } from '../temporal/workflow-states.ts';
import { type Following, followRun, type WatchedRun } from './follow-run.ts';

export interface RunView<Status> {
  status: Status;
  workflow: string;
  pending: PendingStep[];
  nowMs: number;
  /** Progress messages of the running steps. */
  now: string[];
}

type StatusFollowing<Status> = Pick<Following<RunView<Status>, UnattendedRun>, 'draw' | 'isQuiet' | 'comeBack'> & {
  /** @default the status that the run itself gives */
  read?: () => Promise<StatusReading<Status>>;
};

/**
 * Follows an operation or a compare to its end. The caller then gets the report or the failure from the workflow's
 * result.
 */
export async function followStatus<Status extends { phase: string }>(
  watch: WatchedRun,
  { read, ...following }: StatusFollowing<Status>,
): Promise<void> {
  await followRun<RunView<Status>, UnattendedRun>(watch, {
    ...following,
    read: () => readRunView(watch, read),
    drawUnattended: (view) => ({ full: formatUnattended(view), line: formatUnattendedLine(view) }),
  });
}

/** The status, or what Temporal knows of the run when no worker answers. */
export async function readRunView<Status extends { phase: string }>(
  { connected: { client }, workflowId, context }: WatchedRun,
  read: () => Promise<StatusReading<Status>> = () => readStatus(client, workflowId),
): Promise<RunView<Status> | UnattendedRun> {
  const readView = async (): Promise<RunView<Status>> => {
    const { status, pending, workflow } = await read();
    const nowMs = context.nowMs();
    const now = progressOf(pending).filter(hasOwnWords).map(describeWork);
    const trying = pending.filter(isTryingAgain).map((step) => formatTrying(step, nowMs));
    return { status, workflow, pending, nowMs, now: [...now, ...trying] };
  };
  try {
    return await readView();
  } catch (error) {
    // If the query failed because Temporal itself is unreachable, this call fails too, and reports that.
    const { view } = await readUnattended(client, { workflowId, nowMs: context.nowMs(), error });
    // A run that has ended meanwhile needs no worker any more.
    return isOpen(view.workflow) ? view : readView();
  }
}
