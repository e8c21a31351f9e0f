import type { RunOverview } from './run-overview.ts';
import { toShellWord } from '../shell-words.ts';
import { toScheduleId } from '../backup/schedule-parts.ts';

type RunFacts = Pick<RunOverview, 'run' | 'workflow' | 'marks'> & Partial<Pick<RunOverview, 'notes'>>;

/** The command for a run whose workflow is still running: past the mark there is nothing to cancel. */
export function commandForLiving({ run, marks, notes = [] }: RunFacts): string {
  // The record of a hold has no marks, and may outlast them.
  const isPastMark = marks.some(({ decision }) => decision === 'cut-over') || notes.some(({ kind }) => kind === 'hold');
  return `temporal-hbase ${isPastMark ? 'status' : 'cancel'} ${toShellWord(run.workflowId)}`;
}

/** The set whose WALs this run holds; undefined for any other run. Its record names the schedule in place of a workflow. */
export function getArchivedSet({ runId, workflowId }: RunOverview['run']): string | undefined {
  const prefix = toScheduleId('archive', '');
  return runId.startsWith('hold_') && workflowId.startsWith(prefix) ? workflowId.slice(prefix.length) : undefined;
}

/** undefined: its workflow has ended, so `clean` may undo or complete it. */
export function whyNotToClean(overview: RunFacts): string | undefined {
  const { run, workflow } = overview;
  if (workflow === 'running')
    return `The workflow ${run.workflowId} of run ${run.runId} is still running. See or stop it with: ${commandForLiving(overview)}`;
  const set = getArchivedSet(run);
  if (workflow === 'unknown' && set !== undefined)
    return (
      `Run ${run.runId} holds WALs for the archive of the set ${set}. To clean it ends that archive: no later time can be ` +
      'restored. See with `temporal-hbase leaks` whether the archive is in use.'
    );
  if (workflow === 'unknown')
    return (
      `Temporal knows no workflow ${run.workflowId || 'of the run'} in this namespace, so it is unknown whether run ` +
      `${run.runId} has ended. If you are sure that it has: temporal-hbase clean ${toShellWord(run.runId)} --force`
    );
  return undefined;
}
