import { Failure } from '../../../../workflows/contract/failure.ts';
import { isDisabledAsMoved, toLiftedFence } from '../../../facts/moved-table.ts';
import { isLabelledCopy, requireUnwritten } from '../../../facts/stale-copy.ts';
import { readPlan } from '../../../migration/planning/read-plan.ts';
import { noteTargetTable } from '../../../restoring/bring-back.ts';
import { retireEarlierWals } from '../../../restoring/earlier-wals.ts';
import { PURGE_HOLD } from '../../../restoring/purge-hold.ts';
import { findUnrestored, keepTombstonesAndMark } from '../../../restoring/restored-state.ts';
import { findLostLimits, setLimits } from '../../../restoring/table-limits.ts';
import { readFailsafe, type RiskyChange, takeFailsafe } from '../../../restoring/take-failsafe.ts';
import { defineStep, observeOpen, type ChangeWorld, type StepInput } from '../../../step/define-step.ts';
import { STALE_ATTRIBUTE } from '../../../names/own-names.ts';

/**
 * Uses a table that already exists on the target as the run's copy, and keeps its rows. From here on it is treated like
 * a table that the run has restored: it keeps its delete markers, and `retryTable` may replace it (H63).
 */
export const adoptCopy = defineStep({
  name: 'adoptCopy',
  on: ({ run }) => run.target,
  plan: ({ table: { table, adopted } }) => ({
    command: `snapshot '${table}', which stays; alter '${table}', ${adopted ? `CONFIGURATION => { '${PURGE_HOLD}' => … }` : `METHOD => 'table_att_unset', NAME => '${STALE_ATTRIBUTE}'`}`,
    undo: `the table is kept, ${adopted ? 'with the settings that it had' : 'and labelled as stale again'}`,
    doneWhen: 'the table keeps its delete markers, and every region is open',
  }),
  observe: async (input, { cluster, record }) => {
    const { table, disabled, group, grants } = input.table;
    const why = findUnrestored(await cluster.readTable(table), input);
    if (why !== undefined) return { done: false, why };
    const lacking = await findLostLimits(cluster, table, { group, grants });
    if (lacking.length > 0) return { done: false, why: `${table} lacks its group or permissions` };
    const seen = disabled ? undefined : await observeOpen(cluster, table);
    if (seen?.done === false) return seen;
    return { done: true, result: { failsafe: await readFailsafe({ cluster, record }, toChange(input)) } };
  },
  apply: async (input, world) => {
    const { cluster, record, ctx } = world;
    const { table, group, grants, adopted, disabled } = input.table;
    const [found, note] = await Promise.all([cluster.readTable(table), record.readNote('target-table', table)]);
    const isLabelled = found !== undefined && isLabelledCopy(found);
    if (!found || (!isLabelled && !adopted && note === undefined)) {
      const message = `${table} on ${cluster.name} is not the copy that the plan has found any more: it is not changed.`;
      throw new Failure('target.has-data', message, { cluster: cluster.name, table });
    }
    if (isLabelled) await requireUnwritten(cluster, found, input.table);
    if (adopted) await retireWalsOfAdopted(input, world);
    const target = { ...input, cluster, record };
    // Take the failsafe snapshot now instead of before a later repair of rows. By then, replicated writes would have
    // pushed out older versions of the table's cells.
    if (isLabelled || note === undefined) await takeFailsafe(target, toChange(input), ctx);
    // In a failback, the adopted table is the fenced table of the old source. Note that fence, so that an undo restores
    // it if the clients do not come back (H9).
    await noteTargetTable(target, found.readOnly ? { ...toLiftedFence(found), isCopy: true } : undefined);
    if (!disabled && isDisabledAsMoved(found)) {
      await cluster.enableTable(table);
      // Only an enabled table shows whether it was written to. It is still READONLY and labelled.
      await requireUnwritten(cluster, { ...found, enabled: true }, input.table);
    }
    if (findUnrestored(found, input) !== undefined) await keepTombstonesAndMark(target);
    await setLimits(cluster, table, { group, grants });
  },
});

/**
 * An operator may have cloned an adopted table over a trial (H58). Their own peer may still write to these tables, so a
 * flush for each of them would find new WALs every time. One for all is enough.
 */
async function retireWalsOfAdopted({ run }: StepInput<'adoptCopy'>, world: ChangeWorld<'adoptCopy'>): Promise<void> {
  await world.record.keepFirst('WALs of adopted tables retired', async () => {
    const tables = (await readPlan(run, world.deps)).tables.filter(({ adopted }) => adopted).map(({ table }) => table);
    await retireEarlierWals(world, tables);
    return tables;
  });
}

function toChange({ run, table: { table }, snapshot }: StepInput<'adoptCopy'>): RiskyChange {
  return { run, table, kind: 'adoption', id: snapshot };
}
