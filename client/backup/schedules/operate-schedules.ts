import { setTimeout as sleep } from 'node:timers/promises';
import type { Client, ScheduleHandle } from '@temporalio/client';
import { Failure } from '../../../workflows/contract/failure.ts';
import { retryRead } from '../../temporal/retry-read.ts';
import { ensureDeleted, toForeignFailure } from './apply-schedules.ts';
import {
  PART_NAMES,
  PAUSED_WITH_SET,
  toScheduleId,
  type SchedulePart,
} from '../../../workflows/contract/backup/schedule-parts.ts';
import { endArchive, type Ending, findEndedArchive, type StopWaitOptions } from './end-archive.ts';
import { listOwnSchedules, readSchedules, type LiveSchedule } from './live-schedules.ts';

/** Selects all schedules that `apply` created for a set or, with `part`, only one of them, such as `drill`. */
export interface Selection {
  set: string;
  part?: SchedulePart | undefined;
}

/**
 * @throws Failure `schedule.unknown`, which lists the known sets, if nothing matches; `schedule.foreign` if someone
 * else created one of the schedules.
 */
export async function selectSchedules(
  client: Client,
  { set, part, parts = part === undefined ? PART_NAMES : [part] }: Selection & { parts?: readonly SchedulePart[] },
): Promise<LiveSchedule[]> {
  const ids = parts.map((name) => toScheduleId(name, set));
  const found = await readSchedules(client, ids);
  const foreign = found.filter(({ mark }) => mark === undefined).map(({ id }) => id);
  if (foreign.length > 0) throw toForeignFailure(foreign);
  if (found.length > 0) return found;
  const sets = new Set((await listOwnSchedules(client)).map(({ mark }) => mark?.set));
  const known = sets.size === 0 ? 'no set has a schedule' : `sets with schedules: ${[...sets].join(', ')}`;
  throw new Failure(
    'schedule.unknown',
    `the set "${set}" has no ${part === undefined ? '' : `${part} `}schedule; ${known}`,
  );
}

/**
 * Pauses schedules, and leaves running workflows alone. If the selection names the part `archive`, the WAL archive is
 * also stopped, as when its schedule is deleted.
 *
 * @returns The paused schedules, and the IDs of the started `stopArchive` workflows, which are not waited for.
 */
export async function pauseSchedules(
  client: Client,
  { selection, note, stopWait }: { selection: Selection; note: string; stopWait: StopWaitOptions },
): Promise<{ changed: LiveSchedule[]; started: string[] }> {
  const parts = selection.part === undefined ? PAUSED_WITH_SET : [selection.part];
  const changed = await selectSchedules(client, { ...selection, parts });
  const started: string[] = [];
  for (const live of changed) {
    const change = () => changeSchedule(client, { id: live.id, change: (handle) => handle.pause(note) });
    started.push(...(await changeWithArchive(client, { live, change, isDeletion: false, stopWait })));
  }
  return { changed, started };
}

export async function resumeSchedules(
  client: Client,
  { selection, note }: { selection: Selection; note: string },
): Promise<LiveSchedule[]> {
  const changed = await selectSchedules(client, selection);
  for (const { id } of changed) await changeSchedule(client, { id, change: (handle) => handle.unpause(note) });
  return changed;
}

/** `change` must be idempotent, since it may be retried. */
function changeSchedule(
  client: Client,
  { id, change }: { id: string; change: (handle: ScheduleHandle) => Promise<void> },
): Promise<void> {
  return retryRead({ what: `the schedule "${id}"` }, () => change(client.schedule.getHandle(id)));
}

/** @returns The IDs of the workflows that were started to stop its archive. They are not waited for. */
export function deleteSchedule(
  client: Client,
  { live, stopWait }: { live: LiveSchedule; stopWait: StopWaitOptions },
): Promise<string[]> {
  return changeWithArchive(client, { live, change: () => ensureDeleted(client, live.id), isDeletion: true, stopWait });
}

/**
 * Changes a schedule. For a WAL archive's schedule, it also removes the disabled peer that keeps the WALs, since only
 * that schedule's runs release them.
 */
async function changeWithArchive(
  client: Client,
  { live, ...ending }: { live: LiveSchedule } & Pick<Ending, 'change' | 'isDeletion' | 'stopWait'>,
): Promise<string[]> {
  const { id, shape } = live;
  const place = findEndedArchive(live);
  if (place !== undefined) return [await endArchive(client, { id, place, taskQueue: shape.taskQueue, ...ending })];
  await ending.change();
  return [];
}

const START_LIMIT_MS = 30_000;
const START_POLL_MS = 100;

/**
 * Triggers one schedule now, even if it is paused.
 *
 * @returns the ID of the workflow that it has started
 * @throws Failure `run.claimed` if one of its runs is still running, since the server would silently skip the new one.
 */
export async function triggerSchedule(client: Client, { id, description }: LiveSchedule): Promise<string> {
  const [running] = description.info.runningActions;
  if (running !== undefined) {
    throw new Failure(
      'run.claimed',
      `${running.workflow.workflowId} is still running; "${id}" starts only one run at a time`,
    );
  }
  const handle = client.schedule.getHandle(id);
  await handle.trigger('SKIP');
  // The server starts the run a moment after it has answered.
  for (const untilMs = Date.now() + START_LIMIT_MS; Date.now() < untilMs; await sleep(START_POLL_MS)) {
    const { info } = await retryRead({ what: `the schedule "${id}"` }, () => handle.describe());
    const started = info.numActionsTaken > description.info.numActionsTaken ? info.recentActions.at(-1) : undefined;
    if (started !== undefined) return started.action.workflow.workflowId;
  }
  const message = `"${id}" was triggered, but has started no run within ${START_LIMIT_MS / 1_000} s`;
  throw new Failure('step.not-converged', message);
}
