import { condition, workflowInfo } from '@temporalio/workflow';
import { FAILBACK_REFUSED } from '../../../contract/migration/failover.ts';
import { getNewTablesWatch, type MigrationPlan } from '../../../contract/migration/plan.ts';
import { step } from '../../step-proxies.ts';
import { toCause } from '../../workflow-failure.ts';
import { HistoryIsLong } from '../history-limit.ts';
import { isRunOld } from '../run-age.ts';
import { createRun, type Run } from '../run.ts';
import { startNextMove } from '../start-next-move.ts';
import { listLeftOnSource } from '../status/readiness.ts';
import { getFailover, listFailedOver } from './open-after-failover.ts';

/** @returns the replication in the other direction; undefined if an operator has ended the workflow instead. */
export async function waitForFailback(run: Run): Promise<Run | undefined> {
  const { tracker, requests, ref, plan } = run;
  for (;;) {
    tracker.enter('failed-over');
    const isDecided = (): boolean => (requests.moves.failback ?? requests.moves.completedBy) !== undefined;
    await condition(() => isDecided() || isRunOld());
    if (!isDecided()) throw new HistoryIsLong();
    const { failback } = requests.moves;
    if (failback === undefined) return undefined;
    const { by = 'someone', giveUpUnshipped, ...settings } = failback;
    if (giveUpUnshipped === true) tracker.update({ failover: { ...getFailover(run), givenUpBy: by } });
    tracker.enter('planning');
    const { firstExecutionRunId: firstRunId } = workflowInfo();
    const newTables = { patterns: getNewTablesWatch(plan).patterns, others: listLeftOnSource(tracker.status) };
    const input = { run: ref, firstRunId, request: plan.request, settings, tables: listFailedOver(run), newTables };
    try {
      return toFailback(
        run,
        await step('planFailback', input, { summary: 'check both clusters for the failback' }),
        by,
      );
    } catch (error) {
      const { code, message } = toCause(error);
      tracker.notice(`${FAILBACK_REFUSED}: ${code}: ${message}`, { code, message });
      requests.moves.failback = undefined;
    }
  }
}

function toFailback(run: Run, plan: MigrationPlan, by: string): Run {
  const { tracker, requests } = run;
  const { residues } = tracker.status;
  // The new run lifts these fences.
  tracker.update({ residues: residues.filter(({ what }) => !what.startsWith('fence ')) });
  startNextMove(run);
  requests.moves = { failbackBy: by };
  tracker.update({ standing: true });
  return createRun({ ...run, plan, continued: undefined });
}
