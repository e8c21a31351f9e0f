import { type Client, QueryNotRegisteredError } from '@temporalio/client';
import { Failure } from '../../workflows/contract/failure.ts';
import { REQUEST_CURVES_QUERY, type RequestCurve } from '../../workflows/contract/migration/request-curve.ts';
import type { ReportedRun } from '../render/html-report.ts';
import type { RunStatus } from '../render/report/run-sections.ts';
import { askEndedRun, readStatus } from '../temporal/read-status.ts';
import { describeWorkflow, queryWorkflow } from '../temporal/read-workflow.ts';
import type { Rebuilt } from '../temporal/rebuild-status.ts';
import { toReportedFailure } from '../temporal/reported-failure.ts';
import { isOpen } from '../temporal/workflow-states.ts';

/** `workflow` is Temporal's execution status. It is the only field that shows a termination. */
export async function readReport(
  client: Client,
  workflowId: string,
): Promise<ReportedRun & Rebuilt & { workflow: string }> {
  const read = await ifKnown(readStatus<RunStatus & Rebuilt>(client, workflowId));
  // The child workflow that copies one table answers the query too, but its status has no `formatVersion`.
  if (read?.status.formatVersion === undefined) {
    const advice = '`temporal-hbase list` shows the runs that have one.';
    throw new Failure('workflow.not-found', `The workflow ${workflowId} has no report. ${advice}`);
  }
  const { status, workflow } = read;
  const mayHaveCurves = 'cutovers' in status && status.isRebuilt !== true;
  return { ...status, workflow, requestCurves: mayHaveCurves ? await readRequestCurves(client, workflowId) : [] };
}

/**
 * Reads the request rates that were recorded around each cutover. They are not in the stored report, so an ended run has
 * them only while a worker can replay it.
 */
export async function readRequestCurves(client: Client, workflowId: string): Promise<RequestCurve[]> {
  const described = await describeWorkflow(client, workflowId);
  const curves = await (isOpen(described.status.name)
    ? ifKnown(queryWorkflow(client, workflowId, REQUEST_CURVES_QUERY))
    : askEndedRun(client, described, REQUEST_CURVES_QUERY));
  return (curves ?? []) as RequestCurve[];
}

/** Returns undefined if the workflow has no such query. */
async function ifKnown<Answer>(asking: Promise<Answer>): Promise<Answer | undefined> {
  try {
    return await asking;
  } catch (error) {
    if (error instanceof QueryNotRegisteredError && toReportedFailure(error).code !== 'workflow.stuck')
      return undefined;
    throw error;
  }
}
