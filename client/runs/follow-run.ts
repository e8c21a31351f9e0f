import { createPainter, type Painter } from '../render/painter.ts';
import { formatTrying, isTryingAgain } from '../render/pending.ts';
import { formatUnattended, formatUnattendedLine } from '../render/unattended.ts';
import { progressOf } from '../temporal/read-pending.ts';
import { readStatus } from '../temporal/read-status.ts';
import { readUnattended } from '../temporal/read-unattended.ts';
import { toReportedFailure } from '../temporal/reported-failure.ts';
import { ENDED, pollUntilFound, type WatchedRun } from './watch-run.ts';
import { describeWork, hasOwnWords } from '../render/progress.ts';

interface EndingStatus {
  phase: string;
  failure?: unknown;
}

export interface RunView<Status> {
  status: Status;
  nowMs: number;
  /** What the running steps say they do. */
  now: string[];
}

interface Follow<Status> {
  ask(): Promise<Status>;
  format(view: RunView<Status>): { full: string[]; line: string };
  /** The command that shows it again. */
  comeBack: string;
}

/** Paints a run until its end, also while no worker lives. */
export async function followRun<Status extends EndingStatus>(
  watch: WatchedRun,
  followed: Follow<Status>,
): Promise<void> {
  const painter = createPainter(watch.context, watch.output);
  const look = async (): Promise<true | undefined> => ((await paint(watch, followed, painter)) ? true : undefined);
  await pollUntilFound(watch, { look, comeBack: followed.comeBack });
  painter.finish();
}

/** Whether it has ended. */
async function paint<Status extends EndingStatus>(
  watch: WatchedRun,
  { ask, format }: Follow<Status>,
  painter: Painter,
): Promise<boolean> {
  try {
    const view = await readView(watch, ask);
    const hasEnded = ENDED.has(view.status.phase);
    // The failure is told below the last picture, like any other one.
    const shown = hasEnded ? { ...view, status: { ...view.status, failure: undefined } } : view;
    painter.paint({ full: format(shown).full, line: format(view).line });
    return hasEnded;
  } catch (error) {
    if (toReportedFailure(error).code !== 'temporal.unreachable') throw error;
  }
  const { connected, workflowId, context } = watch;
  // It throws too when it is Temporal that does not answer.
  const { view, isOpen } = await readUnattended(connected.client, { workflowId, nowMs: context.nowMs() });
  if (isOpen) painter.paint({ full: formatUnattended(view), line: formatUnattendedLine(view) });
  return !isOpen;
}

async function readView<Status>(
  { connected: { client }, workflowId, context }: WatchedRun,
  ask: () => Promise<Status>,
): Promise<RunView<Status>> {
  const { status, pending } = await readStatus(client, { workflowId, ask });
  const nowMs = context.nowMs();
  const now = progressOf(pending).filter(hasOwnWords).map(describeWork);
  const trying = pending.filter(isTryingAgain).map((step) => formatTrying(step, nowMs));
  return { status, now: [...now, ...trying], nowMs };
}
