import {
  type Client,
  ScheduleAlreadyRunning,
  ScheduleNotFoundError,
  type ScheduleOptions,
  type ScheduleUpdateOptions,
  type ScheduleDescription,
} from '@temporalio/client';
import { Failure } from '../../../workflows/contract/failure.ts';
import { SCHEDULE_PARTS } from '../../../workflows/contract/backup/schedule-parts.ts';
import { toRunAttributes } from '../../../workflows/contract/run-labels.ts';
import { retryRead } from '../../temporal/retry-read.ts';
import { refuseTooLarge } from '../../temporal/request-size.ts';
import { hasSearchAttributes } from '../../temporal/search-attributes.ts';
import type { DesiredSchedule } from './desired-schedules.ts';
import { endArchive, type StopWaitOptions } from './end-archive.ts';
import { diffSchedules, type ScheduleChange, type ScheduleDifference } from './diff-schedules.ts';
import { listAttributes, listOwnSchedules, MEMO_KEY, readSchedules } from './live-schedules.ts';
import { toScheduleSpec } from './timing.ts';

interface DesiredState {
  desired: DesiredSchedule[];
  prune: boolean;
}

/** Compares the schedules on the Temporal server with those that the backups file asks for. Changes nothing. */
export async function planSchedules(client: Client, { desired, prune }: DesiredState): Promise<ScheduleDifference> {
  for (const { id, shape } of desired)
    await refuseTooLarge(client, { what: `the input of "${id}"`, input: shape.input });
  const ids = desired.map(({ id }) => id);
  const wanted = await readSchedules(client, ids);
  const listed = await listOwnSchedules(client);
  const live = [...wanted, ...listed.filter(({ id }) => !ids.includes(id))];
  const hasAttributes = await retryRead({ what: 'the search attributes' }, () => hasSearchAttributes(client));
  return diffSchedules({ desired: hasAttributes ? desired.map(withAttributes) : desired, live, prune });
}

function withAttributes(desired: DesiredSchedule): DesiredSchedule {
  return { ...desired, attributes: toRunAttributes(SCHEDULE_PARTS[desired.part].workflowType, desired.shape.input) };
}

/**
 * Applies the differences to the server, one schedule at a time. It can be interrupted and repeated at any point. An
 * update preserves what the file cannot express: the pause and its note, remaining actions, skipped times, timeouts,
 * and other people's search attributes.
 *
 * @returns The workflows that were started: `stopArchive` for each archive that no schedule continues.
 * @throws Failure `schedule.foreign`, before anything is written, if the file needs an ID that someone else uses.
 */
export async function applySchedules(
  client: Client,
  { difference, file, stopWait }: { difference: ScheduleDifference; file: string; stopWait: StopWaitOptions },
): Promise<{ started: string[] }> {
  if (difference.foreign.length > 0) throw toForeignFailure(difference.foreign);
  const started: string[] = [];
  for (const change of difference.changes) {
    started.push(...(await applyWithArchive(client, { change, file, stopWait })));
  }
  for (const id of difference.runNow) await client.schedule.getHandle(id).trigger('SKIP');
  return { started };
}

interface Change {
  change: ScheduleChange;
  file: string;
}

async function applyWithArchive(
  client: Client,
  { change, file, stopWait }: Change & { stopWait: StopWaitOptions },
): Promise<string[]> {
  const apply = () => applyChange(client, { change, file });
  const isDeletion = change.action === 'delete';
  if ((!isDeletion && change.action !== 'update') || change.endsArchive === undefined) {
    await apply();
    return [];
  }
  const { id, endsArchive: place } = change;
  const taskQueue = isDeletion ? change.taskQueue : change.desired.shape.taskQueue;
  return [await endArchive(client, { id, place, taskQueue, isDeletion, change: apply, stopWait })];
}

export function toForeignFailure(ids: string[]): Failure {
  const which = ids.length === 1 ? `the schedule "${ids[0]}" was` : `the schedules ${ids.join(', ')} were`;
  return new Failure('schedule.foreign', `${which} not made by temporal-hbase; nothing was applied`);
}

async function applyChange(client: Client, { change, file }: Change): Promise<void> {
  switch (change.action) {
    case 'create':
      await createSchedule(client, { desired: change.desired, file });
      break;
    case 'update':
      await refuseBadSpec(change.id, () => updateSchedule(client, { desired: change.desired, file }));
      break;
    case 'delete':
      await ensureDeleted(client, change.id);
      break;
    case 'unchanged':
    case 'left':
      break;
  }
}

/** A missing schedule counts as deleted, since the reply to an earlier try may have been lost. */
export async function ensureDeleted(client: Client, id: string): Promise<void> {
  try {
    await retryRead({ what: `the schedule "${id}"` }, () => client.schedule.getHandle(id).delete());
  } catch (error) {
    if (!(error instanceof ScheduleNotFoundError)) throw error;
  }
}

/** Safe to retry: the update reads the schedule first, and is idempotent. */
async function updateSchedule(client: Client, { desired, file }: { desired: DesiredSchedule; file: string }) {
  const handle = client.schedule.getHandle(desired.id);
  await retryRead({ what: `the schedule "${desired.id}"` }, () =>
    handle.update((previous) => toUpdateOptions(desired, { previous, file })),
  );
}

async function createSchedule(client: Client, { desired, file }: { desired: DesiredSchedule; file: string }) {
  try {
    await refuseBadSpec(desired.id, () => client.schedule.create(toScheduleOptions(desired, file)));
  } catch (error) {
    if (!(error instanceof ScheduleAlreadyRunning)) throw error;
    const message = `someone else created the schedule "${desired.id}" at the same moment; run the command again`;
    throw new Failure('schedule.foreign', message, {}, { cause: error });
  }
}

/**
 * The SDK throws a TypeError if the server rejects the times, e.g. a time zone that is not in the server's own list.
 */
async function refuseBadSpec(id: string, send: () => Promise<unknown>): Promise<void> {
  try {
    await send();
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    const message = `the Temporal server refuses the times of "${id}": ${error.message}`;
    throw new Failure('backups.invalid', message, {}, { cause: error });
  }
}

function toScheduleOptions(desired: DesiredSchedule, file: string): ScheduleOptions {
  const { id, set, part, timing, paused } = desired;
  return {
    scheduleId: id,
    spec: toScheduleSpec(timing),
    action: { ...toAction(desired), typedSearchAttributes: desired.attributes },
    policies: toPolicies(desired),
    memo: { [MEMO_KEY]: { set, part } },
    state: paused === true ? { paused, note: toPauseNote(file) } : {},
  };
}

function toUpdateOptions(
  desired: DesiredSchedule,
  { previous, file }: { previous: ScheduleDescription; file: string },
): ScheduleUpdateOptions {
  const { skip, startAt, endAt } = previous.spec;
  const { paused, attributes = [] } = desired;
  const others = listAttributes(previous).filter(({ key }) => attributes.every((own) => own.key.name !== key.name));
  const isSwitched = paused !== undefined && paused !== previous.state.paused;
  return {
    spec: {
      ...toScheduleSpec(desired.timing),
      skip,
      startAt,
      endAt,
    },
    action: {
      ...previous.action,
      ...toAction(desired),
      memo: { ...previous.action.memo, ...toMemo(desired) },
      typedSearchAttributes: [...others, ...attributes],
    },
    policies: toPolicies(desired),
    state: { ...previous.state, ...(isSwitched ? { paused, note: paused ? toPauseNote(file) : '' } : {}) },
  };
}

const toPauseNote = (file: string): string => `paused by ${file}`;

function toAction(desired: DesiredSchedule) {
  const { workflowType, taskQueue, workflowId, input, summary } = desired.shape;
  const args = [input];
  const memo = toMemo(desired);
  return { type: 'startWorkflow', workflowType, taskQueue, workflowId, args, staticSummary: summary, memo } as const;
}

/**
 * Builds the memo of the schedule's runs. Unlike the schedule's own memo, it can be updated (temporalio/temporal#8581).
 */
function toMemo({ set, part, digest, shape }: DesiredSchedule): Record<string, unknown> {
  return { [MEMO_KEY]: { set, part, digest, watch: shape.watch } };
}

function toPolicies({ timing }: DesiredSchedule) {
  return { overlap: 'SKIP', catchupWindow: timing.windowMs, pauseOnFailure: timing.pauseOnFailure } as const;
}
