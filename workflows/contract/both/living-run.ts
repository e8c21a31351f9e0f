import type { RunOverview } from './run-overview.ts';
import { toShellWord } from '../shell-words.ts';

type RunFacts = Pick<RunOverview, 'run' | 'workflow' | 'marks'>;

/** The command for a run whose workflow is still running: past the mark there is nothing to cancel. */
export function commandForLiving({ run, marks }: RunFacts): string {
  const isPastMark = marks.some(({ decision }) => decision === 'cut-over');
  return `temporal-hbase ${isPastMark ? 'status' : 'cancel'} ${toShellWord(run.workflowId)}`;
}

/** undefined: its workflow has ended, so `clean` may undo or complete it. */
export function whyNotToClean(overview: RunFacts): string | undefined {
  const { run, workflow } = overview;
  if (workflow === 'running')
    return `The workflow ${run.workflowId} of run ${run.runId} is still running. See or stop it with: ${commandForLiving(overview)}`;
  if (workflow === 'unknown')
    return (
      `Temporal knows no workflow ${run.workflowId || 'of the run'} in this namespace, so it is unknown whether run ` +
      `${run.runId} has ended. If you are sure that it has: temporal-hbase clean ${toShellWord(run.runId)} --force`
    );
  return undefined;
}
