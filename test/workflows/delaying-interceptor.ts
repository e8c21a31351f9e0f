import { sleep, workflowInfo, type WorkflowInterceptors } from '@temporalio/workflow';

/** An interceptor of a user's own, which adds a timer to the history of each child workflow. */
export function interceptors(): WorkflowInterceptors {
  const execute = async (input, next) => {
    if (workflowInfo().parent !== undefined) await sleep(1);
    return next(input);
  };
  return { inbound: [{ execute }] };
}
