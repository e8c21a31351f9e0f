/**
 * The source's run record names the tables that have shown a write without WAL. That outlives their proofs, since the
 * same client may write again, and then in a batch that leaves no gap (H19).
 */
import type { TableName } from '../../../../workflows/contract/names.ts';
import type { RunSide } from '../../../step/define-step.ts';

type Source = Pick<RunSide, 'record'>;

/** The servers count such writes for all tables together. */
const COUNTED = 'counted-unlogged';

export async function noteSkipsWal({ record }: Source, table: TableName): Promise<void> {
  await record.keepFirst(toName(table), () => Promise.resolve(true));
}

export async function noteCountedUnlogged({ record }: Source): Promise<void> {
  await record.keepFirst(COUNTED, () => Promise.resolve(true));
}

/**
 * Whether the table has shown a write without WAL.
 *
 * @param hasDiffered true if a whole compare has just found rows that differ. If a server has counted writes without
 * WAL, those are taken to be the cause.
 */
export async function findSkipsWal(source: Source, table: TableName, hasDiffered: boolean): Promise<boolean> {
  if ((await source.record.readKept(toName(table))) !== undefined) return true;
  if (!hasDiffered || (await source.record.readKept(COUNTED)) === undefined) return false;
  await noteSkipsWal(source, table);
  return true;
}

function toName(table: TableName): string {
  return `skips-wal-${table}`;
}
