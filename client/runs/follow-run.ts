import { createPainter, type Painter } from '../render/painter.ts';
import { formatTrying, isTryingAgain } from '../render/pending.ts';
import { formatUnattended, formatUnattendedLine } from '../render/unattended.ts';
import { progressOf } from '../temporal/read-pending.ts';
import { readStatus } from '../temporal/read-status.ts';
import { readUnattended, requireReplayable } from '../temporal/read-unattended.ts';
import { isCutOff, isOpen } from '../temporal/workflow-states.ts';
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

/**
 * Paints a run until its end, also while no worker lives.
 *
 * @throws Failure `workflow.stuck` when it has not ended, and the workers cannot replay it.
 */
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
    return hasEnded || isCutOff(view.workflow);
  } catch (error) {
    const { connected, workflowId, context } = watch;
    // It throws too when it is Temporal that does not answer.
    const { view } = await readUnattended(connected.client, { workflowId, nowMs: context.nowMs(), error });
    if (!isOpen(view.workflow)) {
      // Its history has the result, also if no worker can replay it.
      const line = `${workflowId}: has ended; Temporal shows it as ${view.workflow}`;
      painter.paint({ full: [line], line });
      return true;
    }
    requireReplayable(view);
    painter.paint({ full: formatUnattended(view), line: formatUnattendedLine(view) });
    return false;
  }
}

async function readView<Status>(
  { connected: { client }, workflowId, context }: WatchedRun,
  ask: () => Promise<Status>,
): Promise<RunView<Status> & { workflow: string }> {
  const { status, pending, workflow } = await readStatus(client, { workflowId, ask });
  const nowMs = context.nowMs();
  const now = progressOf(pending).filter(hasOwnWords).map(describeWork);
  const trying = pending.filter(isTryingAgain).map((step) => formatTrying(step, nowMs));
  return { status, now: [...now, ...trying], nowMs, workflow };
}
