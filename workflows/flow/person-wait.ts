/**
 * Shows in the Web UI that a run waits for a person. The first screen of a run has no text of ours except the names of its
 * timers and steps, and the list knows only search attributes. One workflow run has one copy of this module.
 */
import { CancellationScope, patched, sleep, upsertSearchAttributes, workflowInfo } from '@temporalio/workflow';
import { type Blocker, needsPerson } from '../contract/findings.ts';
import { ENDED } from '../contract/run.ts';
import { type WaitAttributeFact, WAIT_ATTRIBUTE } from '../contract/run-labels.ts';
import { isDryRun } from './dry-run.ts';
import { waitForOtherCommands } from './other-commands.ts';
import { ignoreCancellation } from './workflow-failure.ts';

const SUMMARY = 'waits for a person: see the tab User Metadata';
/** The timer only carries its name, so nothing happens at its end. */
const TIMER_MS = 365 * 86_400_000;
/** More than any other code waits for other commands within one workflow task. */
const TURNS_OF_OTHERS = 10;

let timer: CancellationScope | undefined;

/** Gives commands when a wait begins or ends. So a change of the blockers that need a person needs `patched()`. */
export function showPersonWait({ phase, blockers = [] }: { phase: string; blockers?: readonly Blocker[] }): void {
  const isWaiting = !ENDED.has(phase) && blockers.some(({ code }) => needsPerson(code));
  if (isWaiting === (timer !== undefined) || !showsWaits()) return;
  if (timer !== undefined) void cancelLast(timer);
  timer = undefined;
  if (isWaiting) void CancellationScope.nonCancellable(startTimer).catch(ignoreCancellation);
  // A run that continues as new keeps its attributes.
  if (workflowInfo().typedSearchAttributes.get(WAIT_ATTRIBUTE) !== undefined) writeAttribute();
}

/** From now on the list of runs can be filtered by the waits of this run. */
export function addWaitAttribute({ hasWaitAttribute }: WaitAttributeFact): void {
  if (hasWaitAttribute === true && showsWaits()) writeAttribute();
}

/** Call it before a run continues as new, since the next run finds its waits again. */
export function endPersonWait(): void {
  showPersonWait({ phase: 'done' });
}

function startTimer(): Promise<void> {
  timer = new CancellationScope();
  return timer.run(() => sleep(TIMER_MS, { summary: SUMMARY }));
}

/** A timer is cancelled one `await` later, so an interceptor would change its order with the steps that start beside it. */
function cancelLast(scope: CancellationScope): Promise<void> {
  return CancellationScope.nonCancellable(async () => {
    for (let turn = 0; turn < TURNS_OF_OTHERS; turn += 1) await waitForOtherCommands();
    scope.cancel();
  });
}

function writeAttribute(): void {
  upsertSearchAttributes([{ key: WAIT_ATTRIBUTE, value: timer !== undefined }]);
}

function showsWaits(): boolean {
  // WARNING: this name is in recorded histories; never rename it.
  return !isDryRun() && patched('shows-waits');
}
