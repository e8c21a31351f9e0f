import type { FamilyName, TableName } from '../../../../workflows/contract/names.ts';
import { changeOwnDescriptor } from '../../../run-record/own-descriptors.ts';
import { defineStep, observeOpen } from '../../../step/define-step.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import type { HBaseCluster, TableDescription } from '../../../hbase/cluster.ts';
import { flushBeforeReopening } from '../../../migration/fencing/flush-before-reopening.ts';
import { keepReopenMs } from '../../../migration/forecast/reopen-times.ts';
import { formatReplicate } from '../../../replication/scope-command.ts';

const REPLICATED = 1;

export const setReplicationScope = defineStep({
  name: 'setReplicationScope',
  on: ({ run }) => run.source,
  plan: ({ table, families }) => ({
    command: formatReplicate(table, families),
    undo: 'the scopes found before',
    doneWhen: 'every family has scope 1 and every region has reopened',
  }),
  observe: async ({ table, families }, { cluster }) => {
    const lacking = listLacking(await requireTable(cluster, table), families);
    if (lacking.length > 0) return { done: false, why: `${table} has no scope on ${lacking.join(', ')}` };
    return observeOpen(cluster, table);
  },
  apply: async ({ table, families, provenBy }, { cluster, record, ctx, deps }) => {
    const description = await requireTable(cluster, table);
    const lacking = listLacking(description, families);
    if (lacking.length === 0) return;
    const scopes = Object.fromEntries(description.families.map(({ name, scope }) => [name, scope]));
    const noted = await record.note('scope', table, { table, scopes });
    // The first note of a table stays, and a standing replication may get further families years later.
    for (const name of lacking.filter((one) => !(one in noted.scopes)))
      await record.note('scope', `${table} ${name}`, { table, scopes: { [name]: scopes[name] ?? 0 } });
    const proofs = provenBy === undefined ? undefined : (await deps.runs(cluster.name)).of(provenBy);
    // The fence follows a flush too, so the time of this change is a measurement of the fence.
    if (!description.readOnly) await flushBeforeReopening(cluster, [table], ctx);
    await changeOwnDescriptor({ cluster, table, record: proofs }, async () => {
      const startedMs = ctx.nowMs();
      await cluster.alterTable(table, { scopes: Object.fromEntries(lacking.map((name) => [name, REPLICATED])) });
      await keepReopenMs(record, table, ctx.nowMs() - startedMs);
    });
  },
});

/** A family that was dropped since the plan needs no scope. The watch reports it, and a retry follows the new schema. */
function listLacking({ families }: TableDescription, wanted: FamilyName[]): FamilyName[] {
  return families.filter(({ name, scope }) => wanted.includes(name) && scope !== REPLICATED).map(({ name }) => name);
}

/** @throws Failure `hbase.not-found` when someone dropped it. */
async function requireTable(cluster: HBaseCluster, table: TableName): Promise<TableDescription> {
  const description = await cluster.readTable(table);
  if (description) return description;
  const place = { cluster: cluster.name, table };
  throw new Failure('hbase.not-found', `${table} does not exist on ${cluster.name} any more.`, place);
}
