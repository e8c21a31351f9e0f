import { patched } from '@temporalio/workflow';
import { isDryRun } from '../dry-run.ts';

/** Call it only where a run of 0.3.0 would have done something else. */
export function hasSafeRecovery(): boolean {
  // WARNING: this name is in recorded histories; never rename it.
  return isDryRun() || patched('safe-recovery');
}
