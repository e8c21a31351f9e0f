import { formatMove, readMove } from '../facts/moved-table.ts';
import { readStateMs } from '../facts/table-lineage.ts';
import type { TableDescription } from '../hbase/table-verbs.ts';
import { MOVED_ATTRIBUTE } from '../names/own-names.ts';
import type { FenceNote } from '../run-record/note-values.ts';
import type { Settling } from './settling.ts';

/**
 * @returns the attribute that labels the table as moved, if this run has cut it over and the label is still missing.
 */
export async function findMovedLabel(
  found: TableDescription,
  { outcome, run, record, cluster }: Settling,
): Promise<Record<string, string> | undefined> {
  if (outcome !== 'completed' || cluster.name === run.target || readMove(found)?.runId === run.runId) return undefined;
  const fence = (await record.readNote('fence', found.table))?.value as Partial<FenceNote> | undefined;
  const mark = fence && (await record.readMarks()).find(({ decision }) => decision === 'cut-over');
  if (mark === undefined) return undefined;
  const { table } = found;
  const as = (await record.findMigrationPlan())?.tables.find((one) => one.table === table)?.renamed?.as;
  const stateMs = await readStateMs(cluster, table);
  return { [MOVED_ATTRIBUTE]: formatMove({ runId: run.runId, table, to: run.target, at: mark.at, as, stateMs }) };
}
