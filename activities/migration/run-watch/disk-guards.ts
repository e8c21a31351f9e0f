import type { ClusterName } from '../../../workflows/contract/names.ts';
import type { RunRef } from '../../../workflows/contract/run.ts';
import type { WatchEvent } from '../../../workflows/contract/migration/run-watch.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { JobKey, Jobs, JobSpec, JobState } from '../../jobs/jobs.ts';
import type { RunRecord } from '../../run-record/run-record.ts';
import type { StepContext } from '../../step/context.ts';
import type { RunSide, StepWorld } from '../../step/define-step.ts';
import { WORTH_PERCENT } from './held-wals.ts';

/** The name under which a guard stores its result in the run record, before it removes the peers. */
const RESULT = 'disk-guard';
const EVERY_MS = 30_000;
/**
 * How long a guard waits for a worker to react to a full disk before it acts itself. A worker reacts within seconds,
 * and also undoes the rest of the run.
 */
const WORKER_TIMEOUT_MS = 10 * 60_000;
/** The time limit of a guard. After that, the watch starts a new guard. */
const LIFE_MS = 30 * 86_400_000;

/** A guard that exits within this time has failed at startup. */
const SOON_MS = 10 * 60_000;
/** After two failures at startup, the watch waits this long before it starts another guard. */
const AGAIN_MS = 3_600_000;

interface GuardSite {
  run: RunRef;
  limitPercent: number;
  /** Whether an operator has changed the limit since the plan. */
  isTuned: boolean;
  jobs: Jobs;
  record: RunRecord;
  ctx: StepContext;
}

/** The newest guard on one gateway, and the problem that prevents it from running, if any. */
interface Kept {
  key?: JobKey;
  trouble?: string;
}

/**
 * Keeps a disk guard running on each gateway of the source, on two at most. A guard removes the run's peers if the disk
 * reaches the limit and no worker acts (H13).
 *
 * @returns events that say why a guard is not running, or that a guard has removed the peers.
 */
export async function keepDiskGuards(
  { run, limitPercent, isTuned }: Pick<GuardSite, 'run' | 'limitPercent' | 'isTuned'>,
  { deps, ctx }: StepWorld,
): Promise<WatchEvent[]> {
  const [jobs, records] = await Promise.all([deps.jobs(run.source), deps.runs(run.source)]);
  const site: GuardSite = { run, limitPercent, isTuned, jobs, record: records.of(run.runId), ctx };
  const givenUp = await readGivenUp(site.record);
  if (givenUp !== undefined) {
    const message = `The disk of the source ${run.source} stayed beyond the limit, and no worker acted. So the disk guard removed this run's peers at ${givenUp.at}.`;
    return [{ key: 'given-up', kind: 'disk-limit', message }];
  }
  const first = await tryToKeep(site, 'first');
  const gateways = deps.inventory.clusters.get(run.source)?.gateways ?? [];
  return judgeKept(run.source, gateways.length > 1 ? [first, await tryToKeep(site, 'second', first.key)] : [first]);
}

function judgeKept(source: ClusterName, kept: readonly Kept[]): WatchEvent[] {
  const [why] = kept.flatMap(({ trouble }) => trouble ?? []);
  if (why === undefined) return [];
  if (kept.every(({ trouble }) => trouble !== undefined)) {
    const message = `No disk guard runs on ${source}, so no one acts at the limit while no worker is running: ${why}`;
    return [{ key: 'unguarded', kind: 'disk-warning', message }];
  }
  const message = `Only one of two disk guards runs on ${source}. If its gateway is lost too, no one acts at the limit while no worker is running: ${why}`;
  return [{ key: 'unguarded:second', kind: 'disk-warning', message }];
}

async function tryToKeep(site: GuardSite, place: string, apartFrom?: JobKey): Promise<Kept> {
  try {
    return await keepGuard(site, place, apartFrom);
  } catch (error) {
    site.ctx.signal.throwIfAborted();
    if (!(error instanceof Failure)) throw error;
    return { trouble: error.message };
  }
}

/** Returns when a guard removed the run's peers, or undefined if none has. */
export async function readGivenUp(record: RunRecord): Promise<{ at: string } | undefined> {
  return (await record.readKept(RESULT))?.value as { at: string } | undefined;
}

/** Call it before an operator's `resume` adds the peers again, so that guards start and cutovers are allowed again. */
export async function forgetGivenUp({ cluster, record }: RunSide): Promise<void> {
  await cluster.files.remove(record.keptPath(RESULT));
}

/** Starts a new guard if the last one has ended, for example in a reboot. Each guard gets a new job key (I7). */
async function keepGuard(site: GuardSite, place: string, apartFrom?: JobKey): Promise<Kept> {
  const { run, jobs, ctx } = site;
  const prefix = toPrefix(site, place);
  const listed = await jobs.list(run.runId);
  if (site.isTuned) await removeOtherLimits(site, { place, keys: listed });
  const keys = listed.filter((key) => key.startsWith(prefix));
  const numbers = keys.map((key) => Number(key.slice(prefix.length))).toSorted((a, b) => b - a);
  const guards = await Promise.all(numbers.slice(0, 3).map((number) => jobs.poll(`${prefix}${number}`)));
  const [newest] = guards;
  const trouble = findDeaths(guards, ctx.nowMs());
  const isTooSoon = trouble !== undefined && ctx.nowMs() - toMs(newest?.finishedAt) < AGAIN_MS;
  if (newest && (isThere(newest) || isTooSoon)) return { key: newest.key, ...trouble };
  const key = `${prefix}${(numbers[0] ?? 0) + 1}`;
  // Check that this watch was not cancelled. An undo of the run cancels the watch and stops the guards, and no new
  // guard may start after that.
  await ctx.confirmWanted?.();
  await jobs.ensure(toSpec(site, { key, apartFrom }));
  return { key, ...trouble };
}

/** A running guard cannot change its limit, so a tuned limit is part of the job key. */
function toPrefix({ run, limitPercent, isTuned }: GuardSite, place: string): string {
  return `${run.runId}/disk-guard/${isTuned ? `${place}-at-${limitPercent}` : place}/`;
}

async function removeOtherLimits(site: GuardSite, { place, keys }: { place: string; keys: JobKey[] }): Promise<void> {
  const { run, jobs, ctx } = site;
  const ofPlace = keys.filter((key) => key.startsWith(`${run.runId}/disk-guard/${place}`));
  for (const key of ofPlace.filter((one) => !one.startsWith(toPrefix(site, place)))) {
    // Check that this watch was not cancelled. If the limit was tuned again, a newer watch has started a guard for the
    // new limit, and this watch must not remove that guard.
    await ctx.confirmWanted?.();
    await jobs.stop(key);
    await jobs.remove(key);
  }
}

const isThere = ({ phase }: JobState): boolean => phase === 'unknown' || phase === 'starting' || phase === 'running';
const toMs = (iso = ''): number => Date.parse(iso);

/**
 * Reports repeated failures at startup. `guards` is sorted newest first. If the newest guard has been running for a
 * while, the cause of the earlier failures is gone.
 */
function findDeaths(guards: readonly JobState[], nowMs: number): { trouble: string } | undefined {
  const [newest] = guards;
  if (newest && isThere(newest) && !(nowMs - toMs(newest.startedAt) < SOON_MS)) return undefined;
  const died = guards.filter(({ phase, startedAt, finishedAt }) => {
    return phase === 'exited' && toMs(finishedAt) - toMs(startedAt) < SOON_MS;
  });
  const [last] = died;
  if (!last || died.length < 2) return undefined;
  const word = last.log.trimEnd().split('\n').at(-1)?.slice(0, 300) ?? '';
  return { trouble: `it ended by itself twice, on ${last.host} with exit code ${last.exitCode}: ${word}` };
}

function toSpec(
  { run, limitPercent, record }: GuardSite,
  { key, apartFrom }: { key: JobKey; apartFrom: JobKey | undefined },
): JobSpec {
  const limits = { limitPercent, worthPercent: WORTH_PERCENT, everyMs: EVERY_MS, patienceMs: WORKER_TIMEOUT_MS };
  const settings = { runId: run.runId, runFolder: record.folder, resultPath: record.keptPath(RESULT), ...limits };
  return { key, kind: 'disk-guard', timeLimitMs: LIFE_MS, ...(apartFrom ? { apartFrom } : {}), settings };
}
