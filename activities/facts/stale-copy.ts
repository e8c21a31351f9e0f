/**
 * Checks whether anyone has written to a table since a run labelled the table as a stale copy. After such a write, the
 * copy may be the table that clients use (H63).
 */
import { Failure } from '../../workflows/contract/failure.ts';
import type { PlannedTable } from '../../workflows/contract/migration/plan.ts';
import type { HBaseCluster, TableDescription } from '../hbase/cluster.ts';
import { STALE_ATTRIBUTE } from '../names/own-names.ts';
import { isFencedAsMoved } from './moved-table.ts';
import { parseDescriptorFile, readDescriptorFiles } from './table-lineage.ts';

/** A server's clock is known from its last report, which may be this old. */
const CLOCK_AGE_MS = 60_000;

export interface StaleCopy {
  /**
   * When the table was labelled, which was the last change of its descriptor. Absent if the descriptor file cannot be
   * listed.
   */
  sinceMs?: number;
  /** No cell and no delete marker of the table is newer than the label. */
  isUnwritten: boolean;
}

/** A table that has moved away also counts as a stale copy, until someone lifts its fence. */
export function isLabelledCopy(found: TableDescription): boolean {
  return STALE_ATTRIBUTE in found.attributes || isFencedAsMoved(found);
}

/** @returns undefined if the table has no label. */
export async function readStaleCopy(
  cluster: HBaseCluster,
  { found, rootDir }: { found: TableDescription; rootDir: string },
): Promise<StaleCopy | undefined> {
  const { table } = found;
  if (!isLabelledCopy(found)) return undefined;
  const file = (await readDescriptorFiles(cluster, { tables: [table], rootDir }))[table];
  if (file === undefined) return { isUnwritten: false };
  const sinceMs = parseDescriptorFile(file).writtenMs;
  return { sinceMs, isUnwritten: !(await isWritten(cluster, found, sinceMs)) };
}

/**
 * Call this before changing a labelled copy: someone may have written to it since the plan was made.
 *
 * @throws Failure `target.has-data`
 */
export async function requireUnwritten(
  cluster: HBaseCluster,
  found: TableDescription,
  { table, staleSinceMs }: PlannedTable,
): Promise<void> {
  if (staleSinceMs === undefined || !(await isWritten(cluster, found, staleSinceMs))) return;
  const message = `Someone has written to ${table} on ${cluster.name} since it was labelled as stale: it is not changed.`;
  throw new Failure('target.has-data', message, { cluster: cluster.name, table });
}

/**
 * Whether the table has a cell or a delete marker from `fromMs` on. The scan's time range skips all older store files.
 * A disabled copy cannot be scanned, and counts as unwritten. A run that enables it asks again before it changes a row.
 */
async function isWritten(
  cluster: HBaseCluster,
  { table, enabled }: TableDescription,
  fromMs: number,
): Promise<boolean> {
  if (!enabled) return false;
  const clocks = await cluster.readClocks();
  const toMs = Math.max(fromMs, ...clocks.map(({ clockMs }) => clockMs)) + CLOCK_AGE_MS;
  const { rows } = await cluster.listTouchedRows({ table, fromMs, toMs, startRow: '', limit: 1 });
  return rows.length > 0;
}
