import { FAILURES } from '../../workflows/contract/failures.ts';
import type { TableCopyReport } from '../../workflows/contract/table-copy/copy-tables.ts';
import { DIFFERENT, drawCompare, formatCompareReport } from '../render/compare.ts';
import { drawOperation } from '../render/operation-status.ts';
import type { Picture } from '../render/picture.ts';
import { formatRootReport } from '../render/root-copy.ts';
import { formatCopyReport } from '../render/table-copy.ts';
import { formatUnattended } from '../render/unattended.ts';
import { describeRun } from '../temporal/read-pending.ts';
import { readResult } from '../temporal/read-result.ts';
import type { StatusReading } from '../temporal/read-status.ts';
import { isCutOff, toPlainPhase } from '../temporal/workflow-states.ts';
import { toClientOptions } from './cluster-client.ts';
import { isAttended, type WatchedRun } from './follow-run.ts';
import { followStatus, readRunView, type RunView } from './follow-status.ts';
import { OperationClient } from './operation-client.ts';
import { type RunFamily, toFollowCommand } from './run-family.ts';
import { watchOperation } from './watch-operation.ts';

/** Implements `status` for a compare or an operation, and returns the exit code. */
export async function showRun(
  watch: WatchedRun,
  { family, isWatched }: { family: RunFamily; isWatched: boolean },
): Promise<number> {
  const { output } = watch;
  if (family === 'compare') return isWatched ? watchCompare(watch) : showOnce(watch, drawCompare);
  if (!isWatched) return showOnce(watch, drawOperation);
  const report = await watchOperation(watch);
  output.document(report);
  if (family === 'copy') for (const line of formatCopyReport(report as TableCopyReport)) output.line(line);
  if (family === 'root') for (const line of formatRootReport(report)) output.line(line);
  return 0;
}

/** Follows a compare to its end, prints its report, and returns the exit code. */
export async function watchCompare(watch: WatchedRun): Promise<number> {
  const { connected, workflowId, output } = watch;
  const client = new OperationClient(toClientOptions(connected, output));
  await followStatus(watch, {
    draw: drawCompare,
    comeBack: toFollowCommand(workflowId),
  });
  const report = await client.waitForCompare(workflowId);
  output.document(report);
  for (const line of formatCompareReport(report)) output.line(line);
  return report.result === 'equal' ? 0 : DIFFERENT;
}

/** Implements `status` for a run without a status query, such as a `clean`. It shows what Temporal knows. */
export async function showPlainRun(
  watch: WatchedRun,
  { type, isWatched }: { type: string; isWatched: boolean },
): Promise<number> {
  const { connected, workflowId, output } = watch;
  const read = async (): Promise<StatusReading<{ workflowId: string; phase: string }>> => {
    const { described, pending } = await describeRun(connected.client, workflowId);
    const workflow = described.status.name;
    return { status: { workflowId, phase: toPlainPhase(workflow) }, pending, workflow };
  };
  const draw = ({ status, now }: RunView<{ phase: string }>): Picture => {
    const line = `${workflowId} (${type}): ${status.phase}`;
    return { full: [line, ...now.map((work) => `  ${work}`)], line, state: line, notes: [] };
  };
  if (!isWatched) return showOnce(watch, draw, read);
  await followStatus(watch, { read, draw, comeBack: toFollowCommand(workflowId) });
  output.document(await readResult(connected.client.workflow.getHandle(workflowId)));
  return 0;
}

async function showOnce<Status extends { phase: string }>(
  watch: WatchedRun,
  draw: (view: RunView<Status>) => Picture,
  read?: () => Promise<StatusReading<Status>>,
): Promise<number> {
  const { output } = watch;
  const view = await readRunView(watch, read);
  if (!isAttended(view)) {
    output.document(view);
    for (const line of formatUnattended(view)) output.line(line);
    return FAILURES['temporal.no-worker'].exit;
  }
  output.document({ ...view.status, workflow: view.workflow });
  for (const line of draw(view).full) output.line(line);
  if (isCutOff(view.workflow)) output.line(`It does not run any more: Temporal shows it as ${view.workflow}.`);
  return 0;
}
