import {
  type Client,
  ScheduleNotFoundError,
  type ScheduleDescription,
  WorkflowFailedError,
  WorkflowNotFoundError,
} from '@temporalio/client';
import { ApplicationFailure } from '@temporalio/common';
import {
  type EndedRun,
  PART_NAMES,
  type ScheduledInput,
  type ScheduledPart,
  type SchedulePart,
  toScheduleId,
} from '../workflows/contract/backup/schedule-parts.ts';
import type { ScheduledSet } from '../workflows/contract/scheduled-sets.ts';

/** How many recent runs are searched for one that has ended. The newest may still be running. */
const MAX_SEARCHED_RUNS = 3;
/** Failure messages are truncated to this length. */
const MAX_MESSAGE_LENGTH = 500;

/**
 * Reads from Temporal the schedules that a backup set has: for its backups, expiry, copies, drills, WAL archive and
 * watch. Those that do not exist are left out.
 */
export async function readSetSchedules(client: Client, set: string): Promise<ScheduledPart[]> {
  const found = await Promise.all(PART_NAMES.map((part) => readPart(client, { part, set })));
  return found.filter((part) => part !== undefined);
}

export async function listScheduledSets(client: Client): Promise<ScheduledSet[]> {
  const prefix = toScheduleId('backup', '');
  const sets: ScheduledSet[] = [];
  for await (const { scheduleId } of client.schedule.list()) {
    if (!scheduleId.startsWith(prefix)) continue;
    const [input] = (await describeSchedule(client, scheduleId))?.action.args ?? [];
    const { cluster, tables, root } = (input ?? {}) as Partial<ScheduledSet>;
    if (cluster !== undefined && Array.isArray(tables))
      sets.push({ set: scheduleId.slice(prefix.length), cluster, tables, root });
  }
  return sets;
}

export async function readScheduledInput(
  client: Client,
  { part, set }: { part: SchedulePart; set: string },
): Promise<ScheduledInput | undefined> {
  const description = await describeSchedule(client, toScheduleId(part, set));
  const [input = {}] = description?.action.args ?? [];
  return description && { input: input as ScheduledInput['input'], isPaused: description.state.paused };
}

async function readPart(
  client: Client,
  { part, set }: { part: SchedulePart; set: string },
): Promise<ScheduledPart | undefined> {
  const description = await describeSchedule(client, toScheduleId(part, set));
  if (description === undefined) return undefined;
  const { info, state } = description;
  const ids = info.recentActions.slice(-MAX_SEARCHED_RUNS).map(({ action }) => action.workflow.workflowId);
  const runs = await readNewest(client, ids.toReversed());
  const [next] = state.paused ? [] : info.nextActionTimes;
  return {
    part,
    paused: state.paused,
    note: state.note ?? '',
    nextRunAt: next?.toISOString(),
    ...runs,
  };
}

export async function describeSchedule(client: Client, id: string): Promise<ScheduleDescription | undefined> {
  try {
    return await client.schedule.getHandle(id).describe();
  } catch (error) {
    if (error instanceof ScheduleNotFoundError) return undefined;
    throw error;
  }
}

/**
 * Reads the runs, newest first, until it finds one that has ended, which becomes `lastRun`. `lastRun` is absent if no
 * run has ended, or if Temporal has deleted the runs: its retention may be only a day.
 */
async function readNewest(
  client: Client,
  workflowIds: readonly string[],
): Promise<Pick<ScheduledPart, 'runningSince' | 'lastRun'>> {
  let running: Pick<ScheduledPart, 'runningSince'> = {};
  for (const workflowId of workflowIds) {
    const run = await readRun(client, workflowId);
    if (run === undefined) break;
    if ('outcome' in run) return { ...running, lastRun: run };
    running = { ...run, ...running };
  }
  return running;
}

const OUTCOMES: Record<string, EndedRun['outcome']> = {
  COMPLETED: 'completed',
  FAILED: 'failed',
  CANCELLED: 'cancelled',
  TERMINATED: 'terminated',
  TIMED_OUT: 'timed-out',
};

async function readRun(client: Client, workflowId: string): Promise<EndedRun | { runningSince: string } | undefined> {
  const handle = client.workflow.getHandle(workflowId);
  try {
    const { status, startTime, closeTime } = await handle.describe();
    const outcome = OUTCOMES[status.name];
    if (outcome === undefined || closeTime === undefined) return { runningSince: startTime.toISOString() };
    const ended: EndedRun = { workflowId, endedAt: closeTime.toISOString(), outcome };
    return outcome === 'failed' ? { ...ended, ...(await readFailure(() => handle.result())) } : ended;
  } catch (error) {
    if (error instanceof WorkflowNotFoundError) return undefined;
    throw error;
  }
}

async function readFailure(result: () => Promise<unknown>): Promise<Pick<EndedRun, 'code' | 'message'>> {
  try {
    await result();
    return {};
  } catch (error) {
    if (!(error instanceof WorkflowFailedError)) throw error;
    const { cause } = error;
    const message = (cause?.message ?? error.message).slice(0, MAX_MESSAGE_LENGTH);
    return { ...(cause instanceof ApplicationFailure && cause.type ? { code: cause.type } : {}), message };
  }
}
