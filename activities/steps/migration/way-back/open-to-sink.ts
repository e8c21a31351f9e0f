import type { RunRef } from '../../../../workflows/contract/run.ts';
import { digestOf } from '../../../digest.ts';
import { toLiftedFence } from '../../../facts/moved-table.ts';
import type { TableDescription } from '../../../hbase/table-verbs.ts';
import { requireNotCutOver } from '../../../migration/fencing/marks.ts';
import { mintSnapshotName } from '../../../names/mint-names.ts';
import { isRestoredFrom, notePurgeHold } from '../../../restoring/purge-hold.ts';
import { removeLabels } from '../../../restoring/restored-state.ts';
import type { LiftedFence } from '../../../run-record/note-values.ts';
import { changeOwnDescriptor } from '../../../run-record/own-descriptors.ts';
import { defineStep, observeOpen, openSide } from '../../../step/define-step.ts';

/**
 * Lifts the fence of the table that the clients have left, since READONLY refuses replicated writes too (H8). The same
 * change makes the table keep its delete markers (H14).
 */
export const openToSink = defineStep({
  name: 'openToSink',
  on: ({ run }) => run.target,
  observe: async ({ run, table }, { cluster }) => {
    const found = await cluster.readTable(table);
    // A dropped table has no fence to lift. The run's watch reports it, and `retryTable` copies it again.
    if (found === undefined) return { done: true, result: {} };
    if (!isOpen(found, run)) return { done: false, why: `${table} is fenced` };
    return observeOpen(cluster, table);
  },
  apply: async ({ run, table }, { cluster, record, deps, ctx }) => {
    // A run that was reset after its cutover comes here again. It must stop before it records the lifted fence, or its
    // undo would fence the table that clients use.
    await requireNotCutOver((await openSide(run, { deps })).record, run);
    const found = await cluster.readTable(table);
    if (found === undefined || isOpen(found, run)) return;
    const lifted: LiftedFence = { ...toLiftedFence(found), closedName: `closed ${digestOf(ctx.operation)}` };
    const { fence } = await record.note('target-table', table, { table, before: 'empty', fence: lifted });
    // A note written by 0.3.0 has no `closedName`.
    const guard = fence.closedName === undefined ? undefined : { markPath: record.keptPath(fence.closedName) };
    const hold = await notePurgeHold(record, { found, snapshot: mintSnapshotName(run.runId, { table }) });
    await changeOwnDescriptor({ cluster, table, record }, () =>
      cluster.alterTable(table, { readOnly: false, attributes: { ...hold, ...removeLabels(found) } }, guard),
    );
    if (!found.enabled) await cluster.enableTable(table);
  },
});

function isOpen(found: TableDescription, { runId }: RunRef): boolean {
  return found.enabled && !found.readOnly && isRestoredFrom(found, mintSnapshotName(runId, found));
}
