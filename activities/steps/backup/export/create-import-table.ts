import type { CreateImportTableInput } from '../../../../workflows/contract/backup/export.ts';
import { defineStep, type StepWorld } from '../../../step/define-step.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import { openChain } from '../../../backup/exports/open-chain.ts';
import { observeReceiving, receiveTable } from '../../../restoring/receive-table.ts';
import { recreateTable } from '../../../restoring/recreate-table.ts';
import { requireExport } from '../../../backup/exports/require-export.ts';

/** Creates a missing table with its exported schema. For an existing table, it only notes that the run writes to it. */
export const createImportTable = defineStep({
  name: 'createImportTable',
  on: ({ run }) => run.source,
  plan: ({ table: { table, before } }) => ({
    command:
      before === 'absent' ? `create '${table}', …, SPLITS => […]` : 'create, if absent, the note in the run record',
    undo: before === 'absent' ? 'drop the table' : 'none: what was imported stays',
    doneWhen: 'the table is enabled and every region is open',
  }),
  observe: ({ table: { table } }, side) => observeReceiving(table, side),
  apply: async (input, world) => {
    const { table, before } = input.table;
    const receiving = { runId: input.run.runId, table, isNew: before === 'absent', gets: { merged: input.chain } };
    await receiveTable(receiving, world, () => readSpec(input, world));
  },
});

async function readSpec(
  { run, root, chain, table: { from }, export: applied }: CreateImportTableInput,
  world: StepWorld,
) {
  const store = await openChain(world.deps, { cluster: run.source, rootUri: root.uri, chain });
  const exported = await requireExport(store, applied);
  const ref = exported.tables.find((one) => one.table === from);
  if (!ref) throw new Failure('internal', `Export ${applied.id} has no ${from}.`, { table: from });
  return recreateTable(await store.readTable(exported, ref));
}
