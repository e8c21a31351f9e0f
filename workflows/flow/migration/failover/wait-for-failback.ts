import { condition, workflowInfo } from '@temporalio/workflow';
import { FAILBACK_REFUSED } from '../../../contract/migration/failover.ts';
import { getNewTablesWatch, hasChosenMappers, type MigrationPlan } from '../../../contract/migration/plan.ts';
import { step } from '../../step-proxies.ts';
import { toCause } from '../../workflow-failure.ts';
import { HistoryIsLong } from '../history-limit.ts';
import { isRunOld } from '../run-age.ts';
import { createRun, type Run } from '../run.ts';
import { startNextMove } from '../start-next-move.ts';
import { listLeftOnSource } from '../status/readiness.ts';
import { getFailover, listFailedOver } from './open-after-failover.ts';

/**
 * Waits for `failBack`.
 *
 * @returns the run that replicates in the other direction, or undefined if an operator ended the workflow instead.
 */
export async function waitForFailback(run: Run): Promise<Run | undefined> {
  const { tracker, requests, ref, plan } = run;
  for (;;) {
    tracker.enter('failed-over');
    const isDecided = (): boolean => (requests.moves.failback ?? requests.moves.completedBy) !== undefined;
    await condition(() => isDecided() || isRunOld());
    if (!isDecided()) throw new HistoryIsLong();
    const { failback } = requests.moves;
    if (failback === undefined) return undefined;
    const { by = 'someone', giveUpUnshipped, without = [], ...settings } = failback;
    if (giveUpUnshipped === true) tracker.update({ failover: { ...getFailover(run), givenUpBy: by } });
    tracker.enter('planning');
    const { firstExecutionRunId: firstRunId } = workflowInfo();
    // The failback finds new tables on the target by the request's patterns. Tables that an earlier wave has moved
    // there match the patterns too, but must stay on the target, so `others` excludes them.
    const { patterns, others } = getNewTablesWatch(plan);
    const newTables = { patterns, others: [...others, ...listLeftOnSource(tracker.status)] };
    const tables = listFailedOver(run).filter((table) => !without.includes(table));
    const ofFirstRun = { newTables, choosesMappers: hasChosenMappers(plan), disablesMoved: plan.disablesMoved };
    const input = { run: ref, firstRunId, request: plan.request, settings, tables, ...ofFirstRun };
    try {
      const planned = await step('planFailback', input, { summary: 'check both clusters for the failback' });
      return toFailback(run, planned, { by, without });
    } catch (error) {
      const { code, message: why } = toCause(error);
      const message = tables.some((table) => why.includes(table)) ? `${why}\n${HOW_TO_LEAVE_OUT}` : why;
      tracker.notice(`${FAILBACK_REFUSED}: ${code}: ${message}`, { code, message });
      requests.moves.failback = undefined;
    }
  }
}

const HOW_TO_LEAVE_OUT = 'To leave tables where they are, send failBack with {"without": ["TABLE"]}';

function toFailback(run: Run, plan: MigrationPlan, { by, without }: { by: string; without: string[] }): Run {
  const { tracker, requests } = run;
  const { residues } = tracker.status;
  const isLifted = (what: string): boolean =>
    what.startsWith('fence ') && !without.some((table) => what.startsWith(`fence ${table}:`));
  tracker.update({ residues: residues.filter(({ what }) => !isLifted(what)) });
  startNextMove(run);
  if (without.length > 0) tracker.update({ leftBehind: without.map((table) => ({ table, by })) });
  requests.moves = { failbackBy: by };
  tracker.update({ standing: true });
  return createRun({ ...run, plan, continued: undefined });
}
