import { workflowInfo } from '@temporalio/workflow';

/** True in a run that a reset has started, and in one that continues another run. A workflow cannot tell the two apart. */
export function wasReset(): boolean {
  const { runId, firstExecutionRunId } = workflowInfo();
  return runId !== firstExecutionRunId;
}
