import type { TableName } from '../../../workflows/contract/names.ts';
import { digestOf } from '../../digest.ts';
import { inParallel } from '../../in-parallel.ts';
import type { RunRecord } from '../../run-record/run-record.ts';

/**
 * The change of the scope reopens each region of a table, as the fence will: what it took tells what the fence takes. The record
 * on the target has the time of the clone instead, which a table with another name needs once more.
 */
export async function keepReopenMs(record: RunRecord, table: TableName, reopenMs: number): Promise<void> {
  await record.keepFirst(toName(table), () => Promise.resolve(reopenMs));
}

/** These times, for the tables whose scope the run has changed. */
export async function readReopenMs(record: RunRecord, tables: readonly TableName[]): Promise<Map<TableName, number>> {
  const kept = await inParallel({ items: tables, limit: 8 }, async (table) => {
    const found = await record.readKept(toName(table));
    return found === undefined ? [] : [[table, Number(found.value)] as const];
  });
  return new Map(kept.flat());
}

function toName(table: TableName): string {
  return `reopened-${digestOf(table).slice(0, 16)}`;
}
