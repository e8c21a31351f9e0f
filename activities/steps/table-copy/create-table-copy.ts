import { Failure } from '../../../workflows/contract/failure.ts';
import type { TableCopyInput } from '../../../workflows/contract/table-copy/copy-tables.ts';
import type { CreateTableSpec } from '../../hbase/cluster.ts';
import { observeReceiving, receiveTable } from '../../restoring/receive-table.ts';
import { recreateTable } from '../../restoring/recreate-table.ts';
import { defineStep, type StepWorld } from '../../step/define-step.ts';

export const createTableCopy = defineStep({
  name: 'createTableCopy',
  on: ({ run }) => run.target,
  plan: ({ table: { targetTable, before } }) => ({
    command:
      before === 'absent'
        ? `create '${targetTable}', …, SPLITS => […]`
        : 'create, if absent, the note in the run record',
    undo: before === 'absent' ? 'drop the table' : 'none: what was copied stays',
    doneWhen: 'the table is enabled and every region is open',
  }),
  observe: ({ table: { targetTable } }, side) => observeReceiving(targetTable, side),
  apply: async (input, world) => {
    const { targetTable: table, before } = input.table;
    const { runId, source } = input.run;
    const receiving = { runId, table, isNew: before === 'absent', gets: { copiedFrom: source } };
    await receiveTable(receiving, world, () => readSpec(input, world));
  },
});

/** Reads the original table's schema, because the clone has compactions and replication turned off. */
async function readSpec({ run, table: { table }, families }: TableCopyInput, { deps }: StepWorld) {
  const source = await deps.cluster(run.source);
  const [found, regions] = await Promise.all([source.readTable(table), source.listRegions(table)]);
  if (!found) {
    const message = `${table} does not exist on ${source.name} any more.`;
    throw new Failure('hbase.not-found', message, { cluster: source.name, table });
  }
  return pickFamilies(recreateTable({ ...found, regions }), families);
}

type Spec = Omit<CreateTableSpec, 'table'>;

function pickFamilies(spec: Spec, wanted: TableCopyInput['families']): Spec {
  if (wanted.length === 0) return spec;
  const families = wanted.flatMap(({ name, as }) =>
    spec.families.filter((family) => family.name === name).map((family) => ({ ...family, name: as })),
  );
  return { ...spec, families };
}
