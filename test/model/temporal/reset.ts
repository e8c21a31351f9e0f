import type { CommandWorld } from './commands.ts';
import { carryOut, joinChild } from './commands.ts';
import type { Execution, PastTask } from './execution.ts';
import type { Command, Job } from './payloads.ts';

/**
 * Takes over what the server keeps at a reset to the task `history[at]`: everything before it, what made that task due,
 * and the messages that came later, which are delivered again. What was pending then is begun again, but for children:
 * they were left running, and are joined.
 */
export function takeOver(world: CommandWorld, { from, to, at }: { from: Execution; to: Execution; at: number }): void {
  const kept = from.history.slice(0, at);
  to.history.push(...kept);
  to.updatesSent = from.updatesSent;
  to.signalsTaken = from.signalsTaken;
  const due = from.history[at]?.jobs ?? [];
  const later = [...from.history.slice(at + 1).flatMap(({ jobs }) => jobs), ...from.pending];
  for (const job of [...due, ...later.filter(isMessage)]) world.push(to, job);
  for (const [seq, child] of [...from.formerChildren, ...from.children]) to.formerChildren.set(seq, child);
  const jobs = [...kept.flatMap((task) => task.jobs), ...due];
  for (const command of findPending(kept, jobs)) {
    const seq = command.startChildWorkflowExecution?.seq;
    const child = seq === undefined || seq === null ? undefined : to.formerChildren.get(seq);
    if (child === undefined) carryOut(world, to, command);
    else joinChild(world, to, { child, seq: seq!, isKnown: hasStarted(jobs, seq!) });
  }
}

function hasStarted(jobs: readonly Job[], seq: number): boolean {
  return jobs.some(({ resolveChildWorkflowExecutionStart: start }) => start?.seq === seq);
}

/** Index of the task that brought a message of this name; -1 when none did. */
export function findMessage({ history }: Execution, name: string): number {
  return history.findIndex(({ jobs }) =>
    jobs.some(({ signalWorkflow, doUpdate }) => signalWorkflow?.signalName === name || doUpdate?.name === name),
  );
}

function isMessage({ signalWorkflow, doUpdate }: Job): boolean {
  return Boolean(signalWorkflow ?? doUpdate);
}

/** Activities, timers and children that had begun and had not ended. */
function findPending(kept: readonly PastTask[], jobs: readonly Job[]): Command[] {
  const ended = {
    activities: new Set(jobs.map(({ resolveActivity }) => resolveActivity?.seq)),
    timers: new Set(jobs.map(({ fireTimer }) => fireTimer?.seq)),
    children: new Set(jobs.map(({ resolveChildWorkflowExecution }) => resolveChildWorkflowExecution?.seq)),
    refused: new Set(jobs.map(({ resolveChildWorkflowExecutionStart: start }) => start?.failed && start.seq)),
  };
  const commands = kept.flatMap(({ scheduled }) => scheduled);
  const cancelled = new Set(commands.map(({ cancelTimer }) => cancelTimer?.seq));
  return commands.filter(
    ({ scheduleActivity, startTimer, startChildWorkflowExecution: child }) =>
      (scheduleActivity && !ended.activities.has(scheduleActivity.seq)) ||
      (startTimer && !ended.timers.has(startTimer.seq) && !cancelled.has(startTimer.seq)) ||
      (child && !ended.children.has(child.seq) && !ended.refused.has(child.seq)),
  );
}
