import { type ReplannedTable, withTable } from '../../../contract/migration/plan.ts';
import type { TableName } from '../../../contract/names.ts';
import { step } from '../../step-proxies.ts';
import { endsTheRun, toCause } from '../../workflow-failure.ts';
import { kindOf } from '../run-kind.ts';
import { type Run, toWaitingTable } from '../run.ts';
import type { MigrationStatusTracker } from '../status/status-tracker.ts';
import { markPatch } from '../../retired-patches.ts';

const REFUSED = ' The retry was refused: ';

/**
 * Whether a retry must first plan the table again: the table is new, its schema has changed, or it may no longer be
 * disabled.
 */
export function needsNewPlan({ plan, tracker, state }: Run, table: TableName): boolean {
  const planned = plan.tables.find((one) => one.table === table);
  const isOutdated =
    planned === undefined ||
    (planned.disabled === true && tracker.getTable(table)?.failure !== undefined) ||
    state.watched.seen.some(
      (seen) => seen.table === table && seen.kind === 'schema-changed' && !seen.key.endsWith(':scope'),
    );
  if (isOutdated && !kindOf(tracker.status).isStanding) markPatch('safe-recovery');
  return isOutdated;
}

/**
 * Plans one table again.
 *
 * @returns undefined if the table is refused. Nothing has changed then, and a notice gives the reason.
 */
export async function replanTable({ ref, plan, tracker }: Run, table: TableName): Promise<ReplannedTable | undefined> {
  try {
    const replanned = await step('replanTable', { run: ref, table }, { summary: `check ${table} as it is now` });
    plan.tables = withTable(plan.tables, replanned.planned);
    // Drop the forecast of the write pause. A forecast records the number of its tables, but not their names. So it
    // would still look valid if one table is added and another is left out.
    if (tracker.status.pauseForecast !== undefined && markPatch('follows-changes'))
      tracker.update({ pauseForecast: undefined });
    if (tracker.getTable(table) === undefined)
      tracker.update({ tables: [...tracker.status.tables, toWaitingTable(replanned.planned)] });
    return replanned;
  } catch (error) {
    if (endsTheRun(error)) throw error;
    const { code, message } = toCause(error);
    tracker.notice(`${table} stays as it is: ${code}: ${message}`);
    showRefusal(tracker, table, message);
    return undefined;
  }
}

/** Updates the table's blockers, which would otherwise only advise the retry that was just refused. */
function showRefusal(tracker: MigrationStatusTracker, table: TableName, why: string): void {
  for (const { code, message, fix } of tracker.status.blockers.filter((blocker) => blocker.table === table))
    if (code === 'not-replicated')
      tracker.block({
        code,
        table,
        message: `the new table ${table} could not be added: ${why}`,
        fix: 'fix the cause, and then retryTable; or cutOverWithout leaves it where it is',
      });
    else tracker.block({ code, table, message: `${message.split(REFUSED)[0]}${REFUSED}${why}`, fix });
}
