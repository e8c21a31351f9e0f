import { waitUntil } from '../../../step/wait-until.ts';
import { METRICS } from '../../../../workflows/contract/metrics.ts';
import type { WatchEvent, WatchRunInput } from '../../../../workflows/contract/migration/run-watch.ts';
import { defineActivity, type StepWorld } from '../../../step/define-step.ts';
import { requireOpen } from '../../../run-record/require-open.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import { LOOKS, startWatch, type RunWatch } from '../../../migration/run-watch/watch-looks.ts';
import {
  findResolved,
  judgeSight,
  LOOK_KINDS,
  type Sight,
  startSight,
  toBlind,
} from '../../../migration/run-watch/watch-sight.ts';

const POLL_MS = 3_000;
/** After a look that failed. */
const SOON_MS = 5_000;
/** Attempts for a look that has to succeed now. */
const TRIES = 3;
const TRY_AGAIN_MS = 2_000;

/**
 * One heartbeating activity instead of ticking timers: 30 s × 3 days would be 70,000 events (H35). Returns at
 * the first look with events that are not in `seen`, or with some of `seen` that are over; the workflow decides and watches
 * again. With `once` it looks at everything now, and says all that is new: what cannot be seen is among it.
 */
export const watchRun = defineActivity({
  name: 'watchRun',
  plan: ({ run, tables }) => ({
    cluster: run.source,
    command: `read disks, schemas, peers, bulk loads and unlogged writes of ${tables.length} tables`,
    undo: 'none needed: it only looks',
    doneWhen: 'nothing was found that prevents the cutover',
  }),
  run: async (input, world) => {
    await requireOpen(await world.deps.runs(input.run.source), input.run);
    const state: WatchLoop = { watch: startWatch(input, world), input, world, isOver: false };
    const event = input.once === true ? await lookAtAll(state) : await watchOn(state);
    const { heldWals } = state.watch;
    return heldWals === undefined ? event : { heldWals, ...event };
  },
});

interface WatchLoop {
  watch: RunWatch;
  input: WatchRunInput;
  world: StepWorld;
  isOver: boolean;
}

async function watchOn(state: WatchLoop): Promise<WatchEvent> {
  const nowMs = state.world.ctx.nowMs();
  const sights = LOOK_KINDS.map((kind) => startSight(kind, nowMs));
  const loops = [...sights.map((sight) => keepLooking(state, sight)), watchSights(state, sights)];
  try {
    return await Promise.race(loops);
  } finally {
    state.isOver = true;
  }
}

async function keepLooking(state: WatchLoop, sight: Sight): Promise<WatchEvent> {
  const { everyMs } = LOOKS[sight.kind];
  for (;;) {
    const hasSeen = await tryLook(state, sight);
    const event = toAnswer(hasSeen ? findNew(state, sight) : []);
    if (event !== undefined) return event;
    if (sight.kind === 'disk' && hasSeen && !state.isOver) report(state);
    await sleepOn(state, hasSeen ? everyMs : Math.min(everyMs, SOON_MS));
  }
}

/** Each start of the watch adds all tables to the history, so one answer has all that a look has found (H35). */
function toAnswer(events: WatchEvent[]): WatchEvent | undefined {
  const [first] = events;
  return first !== undefined && events.length > 1 ? { ...first, events } : first;
}

/** It also judges a look that has not ended. */
async function watchSights(state: WatchLoop, sights: readonly Sight[]): Promise<WatchEvent> {
  for (;;) {
    const blind = sights.flatMap((sight) => judgeSight(sight, state.world.ctx.nowMs()));
    const [event] = listUnseen(state, blind);
    if (event !== undefined) return event;
    await sleepOn(state, POLL_MS);
  }
}

/** Ends the loop of a watch that has said what it had to say; no one waits for its failure any more. */
async function sleepOn(state: WatchLoop, ms: number): Promise<void> {
  await state.world.ctx.sleep(ms);
  if (state.isOver) throw new Error('the watch is over');
}

async function lookAtAll(state: WatchLoop): Promise<WatchEvent> {
  const found = await Promise.all(LOOK_KINDS.map((kind) => insistOn(state, startSight(kind, state.world.ctx.nowMs()))));
  const unlogged = state.watch.writes?.counts;
  return {
    key: 'looked',
    kind: 'looked',
    message: 'looked at everything',
    events: found.flat(),
    unlogged,
  };
}

function insistOn(state: WatchLoop, sight: Sight): Promise<WatchEvent[]> {
  return waitUntil<WatchEvent[]>({ ctx: state.world.ctx, everyMs: TRY_AGAIN_MS }, async (look) => {
    if (await tryLook(state, sight)) return { found: findNew(state, sight) };
    return look === TRIES ? { found: listUnseen(state, [toBlind(sight)]) } : { missing: sight.why };
  });
}

/** True when it succeeded. What may heal by itself is remembered; anything else ends the watch. */
async function tryLook(looking: WatchLoop, sight: Sight): Promise<boolean> {
  const {
    watch,
    world: { ctx },
  } = looking;
  try {
    sight.events = await LOOKS[sight.kind].look(watch);
    sight.failures = 0;
    sight.seenAtMs = ctx.nowMs();
    if (sight.kind === 'disk') recordDisk(looking);
    return true;
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof Failure) || !error.retryable) throw error;
    sight.failures += 1;
    sight.why = `${error.code}: ${error.message}`;
    return false;
  }
}

function findNew(state: WatchLoop, sight: Sight): WatchEvent[] {
  return [...listUnseen(state, sight.events), ...findResolved(sight, state.input)];
}

function listUnseen({ input: { seen } }: WatchLoop, events: readonly WatchEvent[]): WatchEvent[] {
  return events.filter(({ key }) => !seen.includes(key));
}

function report({ watch: { heldWals }, world: { ctx } }: WatchLoop): void {
  ctx.progress({ phase: 'watching', heldWals });
}

/** Reports the metrics of every successful look, also if nothing has changed. */
function recordDisk({ watch: { heldWals }, input: { run }, world: { deps, ctx } }: WatchLoop): void {
  if (heldWals === undefined) return;
  const labels = { source: run.source, target: run.target, migration: run.workflowId };
  const fullAtMs = heldWals.diskFullAt === undefined ? 0 : Date.parse(heldWals.diskFullAt);
  if (heldWals.freeBytes !== null) deps.metrics?.record(METRICS.diskFree, heldWals.freeBytes, labels);
  deps.metrics?.record(METRICS.diskFullAt, fullAtMs / 1_000, labels);
  deps.metrics?.record(METRICS.lookedAt, ctx.nowMs() / 1_000, labels);
}
