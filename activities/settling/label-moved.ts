import { formatMove, readMove } from '../facts/moved-table.ts';
import { readStateMs } from '../facts/table-lineage.ts';
import type { TableDescription } from '../hbase/table-verbs.ts';
import { MOVED_ATTRIBUTE } from '../names/own-names.ts';
import { readDecisions } from '../run-record/decisions.ts';
import { alterAsOwn, type Settling } from './settling.ts';

/**
 * @returns the attribute that labels the table as moved, if this run has cut it over and the label is still missing.
 */
export async function findMovedLabel(
  found: TableDescription,
  settling: Settling,
): Promise<Record<string, string> | undefined> {
  if (!hasLeft(settling) || (await settling.record.readNote('fence', found.table)) === undefined) return undefined;
  return toLabel(found, settling);
}

/** A table that was disabled all along has moved without a fence. So it has no note, by which it would get its label. */
export async function labelDisabledTables(settling: Settling): Promise<void> {
  const { cluster, record, dryRun } = settling;
  if (!hasLeft(settling) || dryRun) return;
  const disabled = (await record.findMigrationPlan())?.tables.filter((one) => one.disabled) ?? [];
  if (disabled.length === 0) return;
  const { leftOut = [] } = await readDecisions(record, await record.readMarks());
  for (const { table } of disabled.filter((one) => !leftOut.includes(one.table))) {
    const found = await cluster.readTable(table);
    const attributes = found && (await toLabel(found, settling));
    if (attributes) await alterAsOwn(settling, table, { attributes });
  }
}

function hasLeft({ outcome, run, cluster }: Settling): boolean {
  return outcome === 'completed' && cluster.name !== run.target;
}

async function toLabel(
  found: TableDescription,
  { run, record, cluster }: Settling,
): Promise<Record<string, string> | undefined> {
  if (readMove(found)?.runId === run.runId) return undefined;
  const mark = (await record.readMarks()).find(({ decision }) => decision === 'cut-over');
  if (mark === undefined) return undefined;
  const { table } = found;
  const as = (await record.findMigrationPlan())?.tables.find((one) => one.table === table)?.renamed?.as;
  const stateMs = await readStateMs(cluster, table);
  return { [MOVED_ATTRIBUTE]: formatMove({ runId: run.runId, table, to: run.target, at: mark.at, as, stateMs }) };
}
