import { isDeepStrictEqual } from 'node:util';
import type { Wait } from '../hbase/request-scope.ts';
import { type ProgressReport, type StepContext, withProgress } from './context.ts';

/** A heartbeat says that the worker lives, so it never waits for a cluster. */
const BEAT_MS = 1_000;
/** Temporal Cloud bills each heartbeat. A step whose time-out outlasts two such pauses slows down to this pace. */
const SLOW_BEAT_MS = 60_000;
/** The pause is this share of the attempt's age, so that a young attempt still hears of a cancel soon. */
const SHARE_OF_AGE = 0.1;
/** The worker holds a heartbeat back for up to 1.5 s, and the server's answer to it brings the cancel. */
const ANSWER_MS = 3_000;
/** A cluster that takes longer to answer is named in the progress. */
const SILENT_MS = 60_000;

export interface Frame {
  readonly ctx: StepContext;
  /** Requests that have no reply yet, as `whileWaiting` keeps them. */
  readonly waits: Set<Wait>;
}

/**
 * Runs one attempt of a step and gives its heartbeat by a clock until it has ended, also after a cancellation: the work
 * may wait for a change that has begun, and a silent attempt would be taken for ended while the cluster still makes it.
 * Each beat repeats what the step reported last, and names a cluster that has been silent for a minute.
 */
export async function withHeartbeat<T>(
  { ctx, phase }: { ctx: StepContext; phase: string },
  work: (frame: Frame) => Promise<T>,
): Promise<T> {
  const [last, startedMs] = [withCheckpoint({ phase }, ctx.checkpoint), ctx.nowMs()];
  const state: State = { last, startedMs, sentMs: Number.NEGATIVE_INFINITY, finished: false, waits: new Set() };
  void beat(ctx, state);
  try {
    return await work({ ctx: remembering(ctx, state), waits: state.waits });
  } finally {
    state.finished = true;
  }
}

interface State {
  last: ProgressReport;
  readonly startedMs: number;
  sentMs: number;
  finished: boolean;
  readonly waits: Set<Wait>;
}

async function beat(ctx: StepContext, state: State): Promise<void> {
  for (;;) {
    await ctx.sleepRegardless(BEAT_MS);
    if (state.finished) return;
    if (isBeatDue(ctx, state)) send(ctx, state);
  }
}

function isSlow({ heartbeatTimeoutMs = 0 }: StepContext): boolean {
  return heartbeatTimeoutMs > 2 * SLOW_BEAT_MS;
}

function isBeatDue(ctx: StepContext, { startedMs, sentMs }: State): boolean {
  const nowMs = ctx.nowMs();
  return !isSlow(ctx) || nowMs - sentMs >= Math.min(SLOW_BEAT_MS, SHARE_OF_AGE * (nowMs - startedMs));
}

function send(ctx: StepContext, state: State): void {
  state.sentMs = ctx.nowMs();
  ctx.progress(withSilence(state, state.sentMs));
}

function withSilence({ last, waits }: State, nowMs: number): ProgressReport {
  const silent = [...waits].filter(({ sinceMs }) => nowMs - sinceMs >= SILENT_MS).toSorted(byStart)[0];
  if (silent === undefined) return last;
  const { cluster, verb, sinceMs } = silent;
  const since = new Date(sinceMs).toISOString();
  return { ...last, phase: `${last.phase}; ${cluster} has not answered ${verb} since ${since}` };
}

/** The server keeps the last report only, so each carries what the next attempt goes on from. */
function withCheckpoint(report: ProgressReport, checkpoint: unknown): ProgressReport {
  return checkpoint === undefined || report.checkpoint !== undefined ? report : { ...report, checkpoint };
}

function byStart(a: Wait, b: Wait): number {
  return a.sinceMs - b.sinceMs;
}

function remembering(ctx: StepContext, state: State): StepContext {
  const progress = (report: ProgressReport): void => {
    const before = state.last.silentServers;
    const silentServers = (before ?? report.silentServers) && { ...before, ...report.silentServers };
    state.last = { ...withCheckpoint(report, state.last.checkpoint), ...(silentServers && { silentServers }) };
    // The next slow beat could come after the master has given the server up.
    if (isBeatDue(ctx, state) || !isDeepStrictEqual(before, silentServers)) send(ctx, state);
  };
  const confirmWanted = async (): Promise<void> => {
    if (!isSlow(ctx) || ctx.nowMs() - state.startedMs < BEAT_MS / SHARE_OF_AGE) return;
    send(ctx, state);
    await ctx.sleep(ANSWER_MS);
  };
  return { ...withProgress(ctx, progress), confirmWanted };
}
