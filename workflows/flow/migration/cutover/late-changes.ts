import { patched } from '@temporalio/workflow';
import type { CleanReport } from '../../../contract/notes.ts';
import { isDryRun } from '../../dry-run.ts';
import { uniqueResidues } from '../../settle.ts';
import { step } from '../../step-proxies.ts';
import { isStopped, toCause } from '../../workflow-failure.ts';
import type { Run } from '../run.ts';
import { listLeftOnSource } from '../status/readiness.ts';

/**
 * Looks for the tables, permissions, quotas and labels that came after the last check before the fence, or before a
 * failover (H107). The clients have moved, so what the target lacks goes into the report, and does not stop the run.
 */
export async function reportLateChanges(run: Run): Promise<void> {
  // WARNING: this name is in recorded histories; never rename it.
  if (!(isDryRun() || patched('looks-after-mark'))) return;
  const { tracker } = run;
  const { carried, left } = await look(run);
  for (const notice of carried) tracker.notice(notice);
  for (const { cluster, what } of left) tracker.notice(`${cluster}: ${what}`);
  tracker.update({ residues: uniqueResidues([...tracker.status.residues, ...left]) });
}

async function look({ tracker, ref, plan }: Run): Promise<{ carried: string[]; left: CleanReport['residues'] }> {
  const { acceptWarnings } = plan.request;
  const input = { run: ref, leftOnSource: listLeftOnSource(tracker.status), acceptWarnings };
  try {
    return await step('findLateChanges', input, { summary: `look for late tables and permissions on ${ref.source}` });
  } catch (error) {
    if (isStopped(error)) throw error;
    const what = `it is unknown whether tables, permissions, quotas or labels came during the cutover: ${toCause(error).message}`;
    return { carried: [], left: [{ cluster: ref.source, what, command: `compare them with those of ${ref.target}` }] };
  }
}
