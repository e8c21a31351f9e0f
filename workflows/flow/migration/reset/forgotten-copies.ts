import { getExternalWorkflowHandle, sleep } from '@temporalio/workflow';
import type { MigrationPlan } from '../../../contract/migration/plan.ts';
import type { TableName } from '../../../contract/names.ts';
import type { RunRef } from '../../../contract/run.ts';
import { step } from '../../step-proxies.ts';
import { failWith } from '../../workflow-failure.ts';
import type { MigrationStatusTracker } from '../status/status-tracker.ts';
import { wasReset } from './was-reset.ts';

const POLL_MS = 5_000;
const LIMIT_MS = 10 * 60_000;

/**
 * A reset ends no child workflow, and the run forgets the children that it started after the reset point. They have to end
 * before an undo, or they would create again what the undo removes.
 *
 * @throws ApplicationFailure `run.active` when they do not end.
 */
export async function endForgottenCopies(
  { ref, tracker }: { ref: RunRef; tracker: MigrationStatusTracker },
  forgotten: readonly string[],
): Promise<void> {
  if (forgotten.length === 0) return;
  const names = forgotten.join(', ');
  const message = `waits for the end of copies that began before a reset: ${names}`;
  tracker.block({ code: 'cancelling', message, fix: 'nothing to do: they were cancelled' });
  // The cancel of a child that has ended meanwhile fails. The loop below finds the children that are still open.
  for (const id of forgotten)
    await getExternalWorkflowHandle(id)
      .cancel()
      .catch(() => undefined);
  const startedMs = Date.now();
  for (let open = forgotten; open.length > 0;) {
    if (Date.now() - startedMs > LIMIT_MS)
      throw failWith('run.active', `Workflow ${open.join(', ')} did not end after the cancel.`);
    await sleep(POLL_MS, { summary: 'until the copies from before the reset have ended' });
    const marks = await step('readMarks', { run: ref, copies: [...open] }, { summary: `have they ended: ${names}` });
    open = marks.copying ?? [];
  }
  tracker.unblock('cancelling');
}

export function toCopyId(workflowId: string, table: TableName): string {
  return `${workflowId}/${table}`;
}

/** Use the answer only as the input of a step: a replay after a reset must give the commands that the run gave before it. */
export function listPossibleCopies({ workflowId, tables }: MigrationPlan): { copies?: string[] } {
  return wasReset() ? { copies: tables.map(({ table }) => toCopyId(workflowId, table)) } : {};
}
