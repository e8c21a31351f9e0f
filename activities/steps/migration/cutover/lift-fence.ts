import type { ClusterName, TableName } from '../../../../workflows/contract/names.ts';
import { readMove } from '../../../facts/moved-table.ts';
import { MOVED_ATTRIBUTE } from '../../../names/own-names.ts';
import { defineStep } from '../../../step/define-step.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import type { RunRecords } from '../../../run-record/run-record.ts';

/**
 * Only a person does this, for a table that is named: since the clients were switched, the source has old data (H9).
 */
export const liftFence = defineStep({
  name: 'liftFence',
  on: ({ cluster }) => cluster,
  unstoppable: true,
  observe: async ({ cluster: name, table }, { cluster }) => {
    const now = await cluster.readTable(table);
    if (!now)
      throw new Failure('hbase.not-found', `${name}: the table ${table} does not exist.`, { cluster: name, table });
    if (!now.enabled) return { done: false, why: 'the table is disabled' };
    if (now.readOnly) return { done: false, why: 'the table is READONLY' };
    if (readMove(now)) return { done: false, why: 'the table is labelled as moved' };
    const { regions, writable } = await cluster.probeFence(table);
    if (writable.length === regions) return { done: true, result: {} };
    return { done: false, why: `${regions - writable.length} of ${regions} regions take no writes` };
  },
  apply: async ({ cluster: name, table }, { cluster, deps }) => {
    await requireUnclaimed(await deps.runs(name), { cluster: name, table });
    const now = await cluster.readTable(table);
    if (now && readMove(now)) await cluster.alterTable(table, { attributes: { [MOVED_ATTRIBUTE]: null } });
    await cluster.giveBack(table, { readOnly: false, enable: true });
  },
});

async function requireUnclaimed(records: RunRecords, { cluster, table }: { cluster: ClusterName; table: TableName }) {
  const holder = (await records.list()).find(({ claims }) => claims.includes(table));
  if (!holder) return;
  const message = `${cluster}: run ${holder.runId} (${holder.workflowId}) holds ${table}; its fence cannot be lifted by hand.`;
  throw new Failure('run.active', message, { cluster, table });
}
