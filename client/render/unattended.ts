import { FAILURES } from '../../workflows/contract/failures.ts';
import { formatSince } from '../../workflows/contract/quantities.ts';
import type { UnattendedRun } from '../temporal/read-unattended.ts';
import { formatLastFailure, formatTrying } from './pending.ts';
import { toWorkerCommand } from '../temporal/silence.ts';

/** An idle worker polls at least once a minute. If the last poll is older than this, no worker is polling. */
const POLL_LASTS_MS = 70_000;

/**
 * Formats what is known of a run while no worker answers, and what to do. `known` has the lines that are specific to
 * the kind of run.
 */
export function formatUnattended(view: UnattendedRun, known: readonly string[] = []): string[] {
  const { workflowId, workflow, taskQueue, pending, stuck, nowMs } = view;
  return [
    `${workflowId}: ${formatWhy(view)}; Temporal shows it as ${workflow}`,
    ...known.map((line) => `  ${line}`),
    ...pending.map((step) => `  pending: ${formatTrying(step, nowMs)}`),
    `  ${formatWorker(view)}`,
    stuck === undefined
      ? `  start one: ${toWorkerCommand(taskQueue)}`
      : `  do: ${stuck.fix ?? FAILURES['workflow.stuck'].hint}`,
  ];
}

/**
 * Formats a run that ended without a report, for example because it was terminated. Starting a worker does not help.
 */
export function formatEnd(
  { workflowId, workflow }: Pick<UnattendedRun, 'workflowId' | 'workflow'>,
  known: readonly string[],
): string[] {
  return [
    `${workflowId}: has ended without a report; Temporal shows it as ${workflow}`,
    ...known.map((line) => `  ${line}`),
    '  do: `temporal-hbase leaks` lists what it left on the clusters, and `temporal-hbase clean <run-id>` removes that',
  ];
}

/** Like `formatUnattended`, but formats a single line, for pipes and logs. */
export function formatUnattendedLine(view: UnattendedRun, known: readonly string[] = [view.workflow]): string {
  const [first = '', ...others] = known;
  return [formatWhy(view), first, formatWorker(view), ...others].join('; ');
}

function formatWhy({ stuck }: UnattendedRun): string {
  if (stuck === undefined) return 'no worker answers';
  const since = stuck.beganOn === undefined ? '' : `, since it began on release ${stuck.beganOn}`;
  return `no worker can continue it (workflow.stuck)${since}`;
}

function formatWorker({ taskQueue, polledAt, seenAt, stuck, nowMs }: UnattendedRun): string {
  if (stuck !== undefined) {
    if (stuck.attempt === undefined) return stuck.message;
    return `its workflow task fails: attempt ${stuck.attempt}${formatLastFailure(stuck, nowMs)}`;
  }
  const queue = `the task queue "${taskQueue}"`;
  if (polledAt === undefined) {
    const seen = seenAt === undefined ? '' : `; one was last seen ${formatSince(seenAt, nowMs)} ago`;
    return `no worker has polled ${queue} for minutes${seen}`;
  }
  const ago = formatSince(polledAt, nowMs);
  return nowMs - Date.parse(polledAt) > POLL_LASTS_MS
    ? `no worker has polled ${queue} for ${ago}`
    : `${queue} was last polled ${ago} ago: its worker is starting, busy or gone`;
}
