import { executeChild, ParentClosePolicy, sleep, workflowInfo } from '@temporalio/workflow';
import type { DueTick } from '../../contract/backup/restore.ts';
import { toScheduleId } from '../../contract/backup/schedule-parts.ts';
import { WORKFLOW_TYPES } from '../../contract/workflow-types.ts';
import { toChildLabels } from '../child-labels.ts';
import { toCause } from '../workflow-failure.ts';

/** A tick ends two seconds before the oldest report of a server, and servers report every three seconds. */
const TICK_ENDS_BEFORE_MS = 6_000;

/** Archives the WALs up to a restore's instant. */
export async function tickFirst({ set, request, toMs }: DueTick): Promise<void> {
  const restMs = toMs + TICK_ENDS_BEFORE_MS - Date.now();
  if (restMs > 0) await sleep(restMs, { summary: 'until a tick can reach the instant' });
  try {
    await executeChild(WORKFLOW_TYPES.archiveWals, {
      workflowId: `${toScheduleId('archive', set)}/${workflowInfo().runId}`,
      args: [request],
      ...toChildLabels('archiveWals', request),
      // The tick holds the archive's lease, and releases it only if it runs to its end.
      parentClosePolicy: ParentClosePolicy.ABANDON,
    });
  } catch (error) {
    // The instant may be before the gap. If it is not, the plan's refusal names the gap.
    if (toCause(error).code !== 'archive.gap') throw error;
  }
}
