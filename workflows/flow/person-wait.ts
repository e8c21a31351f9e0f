/**
 * Shows in the Web UI that a run waits for a person. On the run's own page it uses a named timer, since the first
 * screen shows only the names of timers and steps. For the list of runs it sets a search attribute. Each workflow run
 * has its own instance of this module.
 */
import { CancellationScope, sleep, upsertSearchAttributes, workflowInfo } from '@temporalio/workflow';
import { type Blocker, needsPerson } from '../contract/findings.ts';
import { ENDED } from '../contract/run.ts';
import { type WaitAttributeFact, WAIT_ATTRIBUTE } from '../contract/run-labels.ts';
import { isDryRun } from './dry-run.ts';
import { waitForOtherCommands } from './other-commands.ts';
import { ignoreCancellation } from './workflow-failure.ts';
import { markPatch } from './retired-patches.ts';

const SUMMARY = 'waits for a person: see the tab User Metadata';
/** The timer exists only to display its name. Nothing happens when it fires. */
const TIMER_MS = 365 * 86_400_000;
/**
 * How many times `cancelLast` calls `waitForOtherCommands`. To come last, it must call it more often than any other
 * code does within one workflow task.
 */
const TURNS_OF_OTHERS = 10;

let timer: CancellationScope | undefined;

/**
 * Shows whether the run waits for a person. This issues workflow commands when such a wait begins or ends, so any
 * change to which blockers need a person requires `patched()`.
 */
export function showPersonWait({ phase, blockers = [] }: { phase: string; blockers?: readonly Blocker[] }): void {
  const isWaiting = !ENDED.has(phase) && blockers.some(({ code }) => needsPerson(code));
  if (isWaiting === (timer !== undefined) || !showsWaits()) return;
  if (timer !== undefined) void cancelLast(timer);
  timer = undefined;
  if (isWaiting) void CancellationScope.nonCancellable(startTimer).catch(ignoreCancellation);
  // Update the search attribute only if the run has it, either from `addWaitAttribute` or from before continue-as-new.
  if (workflowInfo().typedSearchAttributes.get(WAIT_ATTRIBUTE) !== undefined) writeAttribute();
}

/** Sets the search attribute, so that the list of runs can be filtered by whether this run waits for a person. */
export function addWaitAttribute({ hasWaitAttribute }: WaitAttributeFact): void {
  if (hasWaitAttribute === true && showsWaits()) writeAttribute();
}

/** Call this before a run continues as new. The next run detects its waits again. */
export function endPersonWait(): void {
  showPersonWait({ phase: 'done' });
}

function startTimer(): Promise<void> {
  timer = new CancellationScope();
  return timer.run(() => sleep(TIMER_MS, { summary: SUMMARY }));
}

/**
 * Cancels the timer after all other commands of this workflow task. A cancel takes one more `await` than the start of a
 * step. Without this wait, a user's interceptor could therefore change which of the two commands comes first.
 */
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
  return !isDryRun() && markPatch('shows-waits');
}
