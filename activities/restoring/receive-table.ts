import { Failure } from '../../workflows/contract/failure.ts';
import type { RunId, TableName } from '../../workflows/contract/names.ts';
import { readOldestClockMs } from '../facts/read-clocks.ts';
import type { CreateTableSpec } from '../hbase/cluster.ts';
import { mintSnapshotName } from '../names/mint-names.ts';
import type { NoteValues } from '../run-record/note-values.ts';
import { observeOpen, type RunSide } from '../step/define-step.ts';
import { ensureNamespace } from './ensure-namespace.ts';

/** A table that a job of HBase writes into. */
export interface ReceivingTable {
  runId: RunId;
  table: TableName;
  isNew: boolean;
  /** For an existing table: the source of the cells that it gets. No undo removes them again. */
  gets: Pick<NoteValues['restored-table'], 'merged' | 'copiedFrom'>;
}

export async function observeReceiving(table: TableName, { cluster, record }: RunSide) {
  const [note, found] = await Promise.all([record.readNote('restored-table', table), cluster.readTable(table)]);
  if (!note) return { done: false as const, why: `${table} is not noted` };
  if (!found?.enabled) return { done: false as const, why: `${table} is ${found ? 'disabled' : 'not there'}` };
  return observeOpen(cluster, table);
}

/** Creates a missing table from `readSpec`. For an existing table, it only notes that the run writes to it. */
export async function receiveTable(
  { runId, table, isNew, gets }: ReceivingTable,
  { cluster, record }: RunSide,
  readSpec: () => Promise<Omit<CreateTableSpec, 'table'>>,
): Promise<void> {
  const [note, found] = await Promise.all([record.readNote('restored-table', table), cluster.readTable(table)]);
  if (isNew && found && !note) {
    const message = `${table} on ${cluster.name} was created after the plan, by someone else: nothing is written to it.`;
    throw new Failure('target.has-data', message, { cluster: cluster.name, table });
  }
  const before = isNew ? 'absent' : 'exists';
  await record.note('restored-table', table, {
    table,
    before,
    enabledBefore: !isNew,
    ...(isNew
      ? {
          failsafe: mintSnapshotName(runId, { table, round: 'failsafe_' }),
          createdMs: await readOldestClockMs(cluster),
        }
      : { failsafe: '', ...gets }),
  });
  if (!isNew || found) return;
  const spec = await readSpec();
  await ensureNamespace({ cluster, record, table: { table } });
  await cluster.createTable({ table, ...spec });
}
