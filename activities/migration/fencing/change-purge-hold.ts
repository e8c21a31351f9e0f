/**
 * An open region keeps the time to purge deletes with which it has opened (HB234). So a table gets a short one before
 * its clients arrive, while a reopening stalls no one (H106).
 */
import type { TableName } from '../../../workflows/contract/names.ts';
import type { TableDescription } from '../../hbase/cluster.ts';
import { hasLongHold, PURGE_HOLD, toShortHold } from '../../restoring/purge-hold.ts';
import type { NoteValues } from '../../run-record/note-values.ts';
import { changeOwnDescriptor } from '../../run-record/own-descriptors.ts';
import type { StepContext } from '../../step/context.ts';
import type { RunSide } from '../../step/define-step.ts';
import { flushIfWritable } from './flush-before-reopening.ts';

export interface HoldChange {
  found: TableDescription;
  /** null removes the setting. */
  value: string | null;
}

/** @returns undefined unless the table has the run's long hold. */
export async function planShortHold({ cluster, record }: RunSide, table: TableName): Promise<HoldChange | undefined> {
  const [found, note] = await Promise.all([cluster.readTable(table), record.readNote('purge-hold', table)]);
  const { before } = (note?.value ?? {}) as Partial<NoteValues['purge-hold']>;
  const long = found?.attributes[PURGE_HOLD];
  if (!found || before === undefined || long === undefined || !hasLongHold(found, before)) return undefined;
  const value = toShortHold(long, { before, ofCluster: (await cluster.readIdentity()).settings[PURGE_HOLD] });
  await record.keepFirst(toLongName(table, value), async () => long);
  return { found, value };
}

/** @returns undefined unless the table has the value of `planShortHold`. */
export async function planLongHold({ cluster, record }: RunSide, table: TableName): Promise<HoldChange | undefined> {
  const found = await cluster.readTable(table);
  const long = found && (await record.readKept(toLongName(table, found.attributes[PURGE_HOLD] ?? null)));
  return found && long && { found, value: long.value as string };
}

/** Reopens the table's regions. Its proofs stay valid, since the setting changes nothing that a reader sees. */
export async function changeHold(
  { cluster, record }: RunSide,
  { found: { table }, value }: HoldChange,
  ctx: StepContext,
): Promise<void> {
  ctx.progress({ phase: `reopening the regions of ${table} on ${cluster.name}` });
  await flushIfWritable(cluster, table, ctx);
  await changeOwnDescriptor({ cluster, table, record }, () =>
    cluster.alterTable(table, { attributes: { [PURGE_HOLD]: value } }),
  );
}

function toLongName(table: TableName, short: string | null): string {
  return `purge hold before ${short ?? 'none'} ${table}`;
}
