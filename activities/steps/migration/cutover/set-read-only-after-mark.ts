import { Failure } from '../../../../workflows/contract/failure.ts';
import { TABLES_AT_ONCE, waitUntilFenced } from '../../../fences/fence-one-table.ts';
import { inParallel } from '../../../in-parallel.ts';
import { defineActivity, openSide } from '../../../step/define-step.ts';

/**
 * HBase knows nothing of an application's fence, so it would acknowledge the write of a forgotten client (H9). The notes of that
 * fence name the tables.
 */
export const setReadOnlyAfterMark = defineActivity({
  name: 'setReadOnlyAfterMark',
  on: ({ run }) => run.source,
  plan: ({ run }) => ({
    command: 'Admin.modifyTable with READONLY => true',
    undo: `temporal-hbase unfence ${run.source} TABLE`,
    doneWhen: 'every region refuses a test write that could never change anything',
  }),
  run: async ({ run, epoch, tables }, world) => {
    const { cluster, record } = await openSide(run, world);
    // The mark goes with the record, before a rollback can bring the clients back. A run that was reset finds none then.
    if ((await record.readMark(epoch))?.decision !== 'cut-over')
      throw new Failure('cutover.failed', `Attempt ${epoch} of run ${run.runId} has no mark that says cut-over.`);
    const changed = await inParallel({ items: tables, limit: TABLES_AT_ONCE }, async (table) => {
      const found = await cluster.readTable(table);
      if (found === undefined) return false;
      if (!found.readOnly) await cluster.alterTable(table, { readOnly: true });
      await waitUntilFenced({ ctx: world.ctx, cluster, table, fence: 'readonly' });
      return !found.readOnly;
    });
    return { changed: changed.includes(true) };
  },
});
