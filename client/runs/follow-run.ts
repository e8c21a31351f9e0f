import { setTimeout as sleep } from 'node:timers/promises';
import { createPainter, type Painter } from '../render/painter.ts';
import type { Picture } from '../render/picture.ts';
import type { ConnectedClient } from '../temporal/connect.ts';
import { requireReplayable, type UnattendedRun } from '../temporal/read-unattended.ts';
import { toReportedFailure } from '../temporal/reported-failure.ts';
import { isOpen } from '../temporal/workflow-states.ts';
import type { AppContext } from '../terminal/context.ts';
import type { Output } from '../terminal/output.ts';
import { ENDED } from '../../workflows/contract/run.ts';

const POLL_MS = 1_000;
const MAX_MISSES = 12;

export interface WatchedRun {
  connected: ConnectedClient;
  workflowId: string;
  context: AppContext;
  output: Output;
}

/** A run for which a worker has answered. */
interface AttendedRun {
  status: { phase: string; failure?: unknown };
  /** Temporal's execution status, e.g. `RUNNING`. */
  workflow: string;
}

/** Longer lines are wrapped, since a run is often followed in a log, where no terminal wraps them. */
const MAX_LINE_LENGTH = 160;

/** How one kind of run is read and drawn, and how long it is followed. */
export interface Following<Attended, Unattended> {
  read(): Promise<Attended | Unattended>;
  draw(view: Attended): Picture;
  drawUnattended(view: Unattended): Pick<Picture, 'full' | 'line'>;
  /** Called with every view. Returning true stops following before the run ends. It may throw. */
  until?(view: Attended | Unattended): boolean | Promise<boolean>;
  /** Display no status, and only report on stderr when no worker answers. */
  isQuiet?: boolean;
  /** The command that shows the run again after Ctrl-C; absent for a run that ends with this process. */
  comeBack?: string | undefined;
}

/**
 * Polls a run every second and displays it, even while no worker is running. All commands follow runs with this
 * function. Ctrl-C stops following, even during a poll, and leaves the run alone.
 *
 * @returns the last view.
 * @throws Failure `workflow.stuck` when the workers cannot replay the run.
 * @throws Interruption after Ctrl-C, since the run's outcome is unknown and must not count as a success.
 */
export async function followRun<Attended extends AttendedRun, Unattended extends UnattendedRun>(
  watch: WatchedRun,
  following: Following<Attended, Unattended>,
): Promise<Attended | Unattended> {
  const { workflowId, context, output } = watch;
  const painter = createPainter(context, output, {
    isQuiet: following.isQuiet ?? false,
    maxLineLength: MAX_LINE_LENGTH,
  });
  const last = await paintUntilEnd(watch, following, painter).finally(() => painter.finish());
  if (last !== undefined) return last;
  if (following.comeBack !== undefined) {
    output.note(`left ${workflowId} running; come back with: ${following.comeBack}`);
    output.document({ workflowId, left: 'running' });
  }
  throw context.interrupted.reason as Error;
}

/** Returns the last view, or undefined after Ctrl-C. */
async function paintUntilEnd<Attended extends AttendedRun, Unattended extends UnattendedRun>(
  watch: WatchedRun,
  following: Following<Attended, Unattended>,
  painter: Painter,
): Promise<Attended | Unattended | undefined> {
  const { interrupted } = watch.context;
  const draw = createDrawing(watch.workflowId, following);
  while (!interrupted.aborted) {
    try {
      // Derive a new abort signal for each poll. The SDK's client never removes its listeners, so they would pile up on
      // `interrupted`.
      const signal = AbortSignal.any([interrupted]);
      const read = () => readWithRetries(watch, () => following.read());
      const view = await watch.connected.client.withAbortSignal(signal, read);
      if (!isAttended(view)) requireReplayable(view);
      const isThere = (await following.until?.(view)) === true;
      painter.paint(draw(view));
      if (isThere || hasEnded(view)) return view;
      await sleep(POLL_MS, undefined, { signal });
    } catch (error) {
      if (!interrupted.aborted) throw error;
    }
  }
  return undefined;
}

/** Retries a poll that a busy server does not answer. Only repeated failures stop the command. */
async function readWithRetries<View>({ context, output }: WatchedRun, read: () => Promise<View>): Promise<View> {
  for (let misses = 1; ; misses += 1) {
    try {
      return await read();
    } catch (error) {
      const { code } = toReportedFailure(error);
      if (code !== 'temporal.unreachable' || misses === MAX_MISSES || context.interrupted.aborted) throw error;
      output.note(`no answer from Temporal or the worker, trying again (${misses} of ${MAX_MISSES})`);
      await sleep(POLL_MS);
    }
  }
}

/**
 * Returns the function that draws each view. While no worker answers, it shows the last status that was seen, and below
 * it what Temporal knows of the run.
 */
function createDrawing<Attended extends AttendedRun, Unattended extends UnattendedRun>(
  workflowId: string,
  following: Following<Attended, Unattended>,
): (view: Attended | Unattended) => Picture {
  let last: Pick<Picture, 'full' | 'notes'> = { full: [], notes: [] };
  return (view) => {
    // Leave the failure out of the status, since the command prints it as an error afterwards.
    const picture = isAttended(view) ? following.draw(withoutFailure(view)) : undefined;
    last = picture ?? last;
    if (hasEnded(view) && !hasLastPhase(view)) {
      // The workflow has ended, but no status with a final phase is available. Omit the last status that was seen,
      // since its running steps and its advice no longer apply.
      const line = `${workflowId}: has ended; Temporal shows it as ${view.workflow}`;
      return { full: [line], line, state: line, notes: last.notes };
    }
    if (picture !== undefined) return picture;
    const { full, line } = following.drawUnattended(view as Unattended);
    const state = (view as Unattended).stuck === undefined ? 'unattended' : 'stuck';
    return { full: [...last.full, ...full], line, state, notes: last.notes, isUnattended: true };
  };
}

export function isAttended<Attended extends AttendedRun>(view: Attended | UnattendedRun): view is Attended {
  return 'status' in view;
}

function hasLastPhase(view: AttendedRun | UnattendedRun): boolean {
  return isAttended(view) && ENDED.has(view.status.phase);
}

function hasEnded(view: AttendedRun | UnattendedRun): boolean {
  return hasLastPhase(view) || !isOpen(view.workflow);
}

function withoutFailure<Attended extends AttendedRun>(view: Attended): Attended {
  return hasLastPhase(view) ? { ...view, status: { ...view.status, failure: undefined } } : view;
}
