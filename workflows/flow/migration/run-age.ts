/**
 * A waiting run adds few events to its history, so it could stay on the old branch of a `patched()` for years. It
 * therefore continues as new when it is a week old. Each workflow run has its own copy of this module's variables.
 */
import { sleep, workflowInfo } from '@temporalio/workflow';
import { markPatch } from '../retired-patches.ts';

const MAX_AGE_MS = 7 * 86_400_000;

let hasAged = false;

/** Issues no Temporal command, so it is safe to call in a `condition`. */
export function isRunOld(): boolean {
  return hasAged;
}

/**
 * Starts the timer that marks the run as old. When the timer fires, it also wakes any `condition` that checks
 * `isRunOld` and has no timeout of its own. Call this once, in a scope that is never cancelled.
 */
export function startAgeTimer(): void {
  markPatch('continues-by-age');
  const ageMs = Date.now() - workflowInfo().runStartTime.getTime();
  const summary = 'a run that waits continues as new when it is a week old';
  void sleep(Math.max(1, MAX_AGE_MS - ageMs), { summary }).then(() => (hasAged = true));
}
