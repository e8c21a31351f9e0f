import { waitUntil } from '../../step/wait-until.ts';
import { METRICS } from '../../../workflows/contract/metrics.ts';
import type { WatchEvent, WatchRunInput } from '../../../workflows/contract/migration/run-watch.ts';
import { isCurrent } from '../../../workflows/contract/progress.ts';
import type { StepWorld } from '../../step/define-step.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { keepProvingArrivals } from '../failover/prove-arrivals.ts';
import { keepProbingLag } from './probe-lag.ts';
import { showFigures, withdrawFigures } from './show-figures.ts';
import { LINKS_EVERY_MS, type LinksWatch, watchLinks } from './watch-links.ts';
import { keepReadingLocality, readLocality } from './watch-locality.ts';
import { keepReadingShipping } from './watch-shipping.ts';
import { keepFindingSilentServers } from './watch-silent-servers.ts';
import { listShippingPeers, CHECKS, startWatch, type RunWatch } from './watch-checks.ts';
import {
  findResolved,
  judgeCheckState,
  CHECK_KINDS,
  type CheckKind,
  type CheckState,
  startCheckState,
  toBlind,
} from './check-state.ts';
import { waitOutWritePause } from '../fencing/write-pauses.ts';

const POLL_MS = 3_000;
/** The longest delay before a failed check is retried. */
const SOON_MS = 5_000;
/** The number of attempts for each check when `once` is set. */
const TRIES = 3;
const TRY_AGAIN_MS = 2_000;
const NOTHING_NEW: WatchEvent = { key: 'looked', kind: 'looked', message: 'found nothing new', events: [] };

/**
 * Returns as soon as a check finds a problem that is not in `seen`, or finds that one in `seen` is resolved. With
 * `once`, it runs all checks immediately, and reports unreadable data as a problem. The loop is in the activity, since
 * a workflow timer for each check would fill the history (H35).
 */
export async function watchUntilChange(input: WatchRunInput, world: StepWorld): Promise<WatchEvent> {
  const state: WatchLoop = { watch: startWatch(input, world), input, world, isOver: false };
  const event = input.once === true ? await checkAll(state) : await watchOn(state);
  const { heldWals, locality } = state.watch;
  return { ...(heldWals && { heldWals }), ...(locality && { locality }), ...event };
}

/**
 * Checks the network links while a starting watch reads the plan from the source. If a broken link prevents that read,
 * this returns the link's event.
 *
 * @returns undefined if the read has ended and no link has changed its state.
 */
export async function watchLinksUntilRead(
  reading: Promise<unknown>,
  input: Pick<WatchRunInput, 'run' | 'links' | 'seen'>,
  world: StepWorld,
): Promise<WatchEvent | undefined> {
  const watch: LinksWatch = { input, world, brokenLinks: new Set() };
  const ended = Promise.allSettled([reading]).then(([{ status }]) => status);
  const isUnseen = (key: string): boolean => !input.seen.includes(key);
  for (;;) {
    const state = await Promise.race([ended, world.ctx.sleep(LINKS_EVERY_MS)]);
    if (state === 'fulfilled') return undefined;
    const check = { ...startCheckState('links', world.ctx.nowMs()), events: await watchLinks(watch) };
    const event = toAnswer([...check.events.filter(({ key }) => isUnseen(key)), ...findResolved(check, input)]);
    if (event !== undefined) return event;
    if (state !== 'rejected') continue;
    // A link is reported only if it is broken at two checks in a row. So check again if one has just been found broken.
    if (![...watch.brokenLinks].some(isUnseen)) return undefined;
    await world.ctx.sleep(LINKS_EVERY_MS);
  }
}

interface WatchLoop {
  watch: RunWatch;
  input: WatchRunInput;
  world: StepWorld;
  isOver: boolean;
}

/**
 * Returns the checks to run. The check `plan` is left out if a cutover is near (`twins` is set) but `recheck` is
 * absent. Without `recheck` that check finds nothing, and so would withdraw its earlier reports. They must stay in
 * force while a cutover is near.
 */
function listCheckKinds({ twins, recheck }: WatchRunInput): CheckKind[] {
  return CHECK_KINDS.filter((kind) => kind !== 'plan' || twins === undefined || recheck !== undefined);
}

async function watchOn(state: WatchLoop): Promise<WatchEvent> {
  const nowMs = state.world.ctx.nowMs();
  const checks = listCheckKinds(state.input).map((kind) => startCheckState(kind, nowMs));
  const { input, watch } = state;
  const pause = (ms: number): Promise<void> => sleepOn(state, ms);
  const loops = [...checks.map((check) => keepChecking(state, check)), watchForBlindChecks(state, checks)];
  loops.push(
    keepProbingLag(watch, pause),
    keepReadingLocality(watch, pause),
    keepReadingShipping(watch, { listPeers: () => listShippingPeers(watch), pause }),
    ...[input.run.source, input.run.target].map((cluster) => keepFindingSilentServers(watch, { cluster, pause })),
  );
  if (input.arrival) loops.push(keepProvingArrivals(watch, pause));
  try {
    return await Promise.race(loops);
  } finally {
    state.isOver = true;
    withdrawFigures(watch);
  }
}

async function keepChecking(state: WatchLoop, check: CheckState): Promise<WatchEvent> {
  const { everyMs } = CHECKS[check.kind];
  for (;;) {
    const startedMs = state.world.ctx.nowMs();
    const hasSeen = await tryCheck(state, check);
    const event = toAnswer(hasSeen ? findNew(state, check) : []);
    if (event !== undefined) return event;
    if (hasSeen) state.watch.clearAtMs[check.kind] = startedMs;
    if (check.kind === 'peers' && hasSeen && mayHaveMissedEnabling(state)) return NOTHING_NEW;
    if (check.kind === 'disk' && hasSeen && !state.isOver) showFigures(state.watch);
    await sleepOn(state, hasSeen ? everyMs : Math.min(everyMs, SOON_MS));
  }
}

/**
 * Whether the input may be out of date about which peers should be enabled. A retry of this activity gets the input of
 * the first attempt. Since then, the run may have enabled a peer, and someone may have disabled it again. Only the
 * workflow knows, so in this case the watch returns, and the workflow restarts it with current input.
 */
function mayHaveMissedEnabling({ input: { peerIds, shippingIds }, watch, world }: WatchLoop): boolean {
  if (world.ctx.attempt === 1 || shippingIds === undefined) return false;
  return watch.peers.some(({ id, enabled }) => !enabled && peerIds.includes(id) && !shippingIds.includes(id));
}

/** Combines all events of a check into one result, since each restart of the watch adds to the history (H35). */
function toAnswer(events: WatchEvent[]): WatchEvent | undefined {
  const [first] = events;
  return first !== undefined && events.length > 1 ? { ...first, events } : first;
}

/** Reports checks that keep failing or hang, and withdraws the figures that they no longer update. */
async function watchForBlindChecks(state: WatchLoop, checks: readonly CheckState[]): Promise<WatchEvent> {
  for (;;) {
    const blind = checks.flatMap((check) => judgeCheckState(check, state.world.ctx.nowMs()));
    const [event] = listUnseen(state, blind);
    if (event !== undefined) return event;
    await sleepOn(state, POLL_MS);
    if (!isCurrent(state.watch.heldWals, state.world.ctx.nowMs())) showFigures(state.watch);
  }
}

/** Sleeps, and throws once another loop has returned a result. The error only ends this loop, and is ignored. */
async function sleepOn(state: WatchLoop, ms: number): Promise<void> {
  await state.world.ctx.sleep(ms);
  await waitOutWritePause(state.input.run, state.world);
  if (state.isOver) throw new Error('the watch is over');
}

async function checkAll(state: WatchLoop): Promise<WatchEvent> {
  const results = listCheckKinds(state.input).map((kind) =>
    insistOn(state, startCheckState(kind, state.world.ctx.nowMs())),
  );
  const [found] = await Promise.all([Promise.all(results), readLocality(state.watch)]);
  const unlogged = state.watch.writes?.counts;
  return {
    key: 'looked',
    kind: 'looked',
    message: 'looked at everything',
    events: found.flat(),
    unlogged,
    ...(state.watch.hasChangesToCarry === true && { hasChangesToCarry: true }),
  };
}

function insistOn(state: WatchLoop, check: CheckState): Promise<WatchEvent[]> {
  return waitUntil<WatchEvent[]>({ ctx: state.world.ctx, everyMs: TRY_AGAIN_MS }, async (attempt) => {
    if (await tryCheck(state, check)) return { found: findNew(state, check) };
    return attempt === TRIES ? { found: listUnseen(state, [toBlind(check)]) } : { missing: check.why };
  });
}

/** @returns whether the check has succeeded. A retryable failure is recorded, and any other ends the watch. */
async function tryCheck(state: WatchLoop, check: CheckState): Promise<boolean> {
  const {
    watch,
    world: { ctx },
  } = state;
  try {
    check.events = await CHECKS[check.kind].run(watch);
    check.failures = 0;
    check.seenAtMs = ctx.nowMs();
    if (check.kind === 'disk') recordCheckTime(state);
    return true;
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof Failure) || !error.retryable) throw error;
    check.failures += 1;
    check.why = `${error.code}: ${error.message}`;
    return false;
  }
}

function findNew(state: WatchLoop, check: CheckState): WatchEvent[] {
  return [...listUnseen(state, check.events), ...findResolved(check, state.input)];
}

function listUnseen({ input: { seen } }: WatchLoop, events: readonly WatchEvent[]): WatchEvent[] {
  return events.filter(({ key }) => !seen.includes(key));
}

function recordCheckTime({ input: { run }, world: { deps, ctx } }: WatchLoop): void {
  const labels = { source: run.source, target: run.target, migration: run.workflowId };
  deps.metrics?.record(METRICS.lookedAt, ctx.nowMs() / 1_000, labels);
}
