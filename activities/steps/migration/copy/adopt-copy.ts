import { Failure } from '../../../../workflows/contract/failure.ts';
import { noteTargetTable } from '../../../restoring/bring-back.ts';
import { findUnrestored, keepTombstonesAndMark } from '../../../restoring/restored-state.ts';
import { defineStep, observeOpen } from '../../../step/define-step.ts';
import { STALE_ATTRIBUTE } from '../../../names/own-names.ts';

/** The table keeps its rows. From here on it keeps delete markers like a restored one, and a retry may replace it (H63). */
export const adoptCopy = defineStep({
  name: 'adoptCopy',
  on: ({ run }) => run.target,
  plan: ({ table: { table } }) => ({
    command: `alter '${table}', METHOD => 'table_att_unset', NAME => '${STALE_ATTRIBUTE}'`,
    undo: 'the table is kept, and labelled as stale again',
    doneWhen: 'the table keeps its delete markers, and every region is open',
  }),
  observe: async (input, { cluster }) => {
    const { table, disabled } = input.table;
    const why = findUnrestored(await cluster.readTable(table), input);
    if (why !== undefined) return { done: false, why };
    return disabled ? { done: true, result: {} } : observeOpen(cluster, table);
  },
  apply: async (input, { cluster, record }) => {
    const { table } = input.table;
    const [found, note] = await Promise.all([cluster.readTable(table), record.readNote('target-table', table)]);
    const isCopy = found?.attributes[STALE_ATTRIBUTE] !== undefined || note !== undefined;
    if (!found || !isCopy) {
      const message = `${table} on ${cluster.name} is not the copy that the plan has found any more: it is not changed.`;
      throw new Failure('target.has-data', message, { cluster: cluster.name, table });
    }
    const target = { ...input, cluster, record };
    // The copies of a failback are fenced, and must be so again if their clients do not come back (H9).
    await noteTargetTable(target, found.readOnly ? { readOnly: true, enabled: true, isCopy: true } : undefined);
    if (findUnrestored(found, input) !== undefined) await keepTombstonesAndMark(target);
  },
});
