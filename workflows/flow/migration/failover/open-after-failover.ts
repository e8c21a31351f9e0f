import { type FailoverStatus, listMovedTables } from '../../../contract/migration/failover.ts';
import { isLive } from '../../../contract/migration/plan.ts';
import type { TableName } from '../../../contract/names.ts';
import { step } from '../../step-proxies.ts';
import { failWith } from '../../workflow-failure.ts';
import { switchClients } from '../cutover/open-target-and-switch-clients.ts';
import { MUST_FINISH, retryOnResume } from '../retry-on-resume.ts';
import { waitForOpenSteps } from '../undo/open-steps.ts';
import { getPlannedTable, type Run } from '../run.ts';

/**
 * Sets the failover mark, opens the target, and switches the clients. This needs only the target. It does not wait for
 * running steps on the source, but it does wait for any step that changes a table on the target.
 */
export async function openAfterFailover(run: Run): Promise<void> {
  const { tracker, ref, plan } = run;
  tracker.update({ blockers: [], canCutOver: false, paused: false, requested: undefined, backlog: undefined });
  tracker.enter('failing-over');
  const confirmed = getFailover(run);
  const failover = await insist(run, `set the mark on ${ref.target}`, (summary) =>
    step('markFailover', { run: ref, failover: confirmed }, { summary }),
  );
  tracker.update({ failover });
  await waitForOpenSteps(tracker, ['target-table']);
  const tables = listFailedOver(run);
  const live = tables.filter((table) => isLive(getPlannedTable(run, table)));
  await insist(run, `open ${ref.target} for writes`, (summary) =>
    step('openTarget', { run: ref, markerTable: plan.markerTable, tables: live, isFailover: true }, { summary }),
  );
  for (const table of tables) tracker.setTable(table, { phase: 'cut-over' });
  await switchClients(run, { tables, command: failover.switchClients });
  await waitForOpenSteps(tracker, ['wal-holder']);
  await insist(run, `release the WALs of ${ref.target}`, (summary) =>
    step('closeProofWindow', { run: ref, keep: 0, only: 'target' }, { summary }),
  );
  tracker.update({ heldWals: undefined });
  tracker.enter('failed-over');
}

export function getFailover({ tracker }: Run): FailoverStatus {
  const { failover } = tracker.status;
  if (failover === undefined) throw failWith('internal', 'The run has no failover.');
  return failover;
}

export function listFailedOver(run: Run): TableName[] {
  return listMovedTables(getFailover(run));
}

/** Runs work that must succeed. A failover cannot be undone, so after a failure the work waits for `resume`. */
export function insist<T>({ tracker }: Run, what: string, work: (summary: string) => Promise<T>): Promise<T> {
  return retryOnResume(tracker, { what, policy: MUST_FINISH }, () => work(what));
}
