import type { PhaseName } from '../../contract/migration/run-state.ts';
import { BEFORE_MARK, type ResumePolicy, retryOnResume } from './retry-on-resume.ts';
import { isClaimed, type Run } from './run.ts';

export type Phase = (run: Run) => Promise<void>;

interface PhaseRow {
  /** Absent for the last phase before the mark, which each run of the workflow enters. */
  name?: PhaseName;
  /** What the status says has failed. */
  what: string;
  policy?: ResumePolicy;
}

/**
 * Makes one line of the recipe. A phase first checks what is done, so it can begin again at any time: in a new run of the
 * workflow, or after a failure when an operator sends `resume`. A phase that an earlier run has finished is skipped.
 */
export function definePhase({ name, what, policy = BEFORE_MARK }: PhaseRow, work: Phase): Phase {
  return async (run) => {
    const { state, history, tracker } = run;
    if (name !== undefined && state.finishedPhases.includes(name)) return;
    const finish = async (): Promise<void> => {
      await retryOnResume(tracker, { what, policy }, () => work(run));
      if (name !== undefined) state.finishedPhases.push(name);
    };
    // The step that claims would take a new run for one that was reset.
    if (!isClaimed(run)) return finish();
    history.stopIfLong();
    await history.interruptIfTooLong(finish, () => isWaiting(run));
  };
}

/** A phase without a blocker is working, and will end. A cutover is never interrupted, since writers may wait for it. */
function isWaiting({ tracker: { status }, requests }: Run): boolean {
  return status.blockers.length > 0 && status.phase !== 'cutting-over' && !requests.isPastNoReturn;
}
