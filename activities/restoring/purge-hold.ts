/**
 * While replication writes to a table, a delete can arrive before an older put. So the table must keep its delete
 * markers through compactions (H14). The value of that setting also says from which snapshot the table was restored.
 */
import { createHash } from 'node:crypto';
import type { SnapshotName } from '../../workflows/contract/names.ts';
import type { TableDescription } from '../hbase/cluster.ts';
import type { RunRecord } from '../run-record/run-record.ts';

/** Table setting that keeps delete markers through major compactions, in ms from their timestamps (HB19). */
export const PURGE_HOLD = 'hbase.hstore.time.to.purge.deletes';

/** Longer than the age of any timestamp, so that a back-dated delete is kept too. */
const ALL_MS = 1e15;
/** A standby lasts for years, and would fill with markers if it kept all. This is longer than any backlog lasts. */
const STANDBY_MS = 30 * 24 * 3_600_000;
/** Modulo this number, a long hold is a hash of the snapshot's name. That adds up to 11 days, which does no harm. */
const NAMING_MS = 1_000_000_000;
/** A short hold outlasts the retries of a batch. It is this time, plus less than a minute of the same hash. */
const SHORT_MS = 120_000;
const SHORT_NAMING_MS = 59_999;

/** Notes the table's present `PURGE_HOLD` in the run record, and returns the attribute that the caller has to set. */
export async function notePurgeHold(
  record: RunRecord,
  { found: { table, attributes }, snapshot }: { found: TableDescription; snapshot: SnapshotName },
): Promise<Record<string, string>> {
  const before = attributes[PURGE_HOLD] ?? null;
  await record.note('purge-hold', table, { table, attribute: PURGE_HOLD, before });
  const isStandby = (await record.findMigrationPlan())?.request.standing !== undefined;
  const minMs = isStandby ? Math.max(STANDBY_MS, toMs(before)) : ALL_MS;
  return { [PURGE_HOLD]: String(Math.ceil(Math.min(minMs, ALL_MS) / NAMING_MS) * NAMING_MS + toNamingMs(snapshot)) };
}

export function isRestoredFrom({ attributes }: TableDescription, snapshot: SnapshotName): boolean {
  const [holdMs, namingMs] = [Number(attributes[PURGE_HOLD] ?? Number.NaN), toNamingMs(snapshot)];
  return holdMs % NAMING_MS === namingMs || holdMs === toShortMs(namingMs);
}

/** Whether the table has the hold that the run has given it in place of `before`. */
export function hasLongHold({ attributes }: TableDescription, before: string | null): boolean {
  return attributes[PURGE_HOLD] !== before && toMs(attributes[PURGE_HOLD]) >= STANDBY_MS;
}

/**
 * Returns the value with which a table is handed to its clients. That is its own, if this keeps markers for minutes anyway.
 *
 * @param ofCluster the cluster's default.
 */
export function toShortHold(
  long: string,
  { before, ofCluster }: { before: string | null; ofCluster: string | undefined },
): string | null {
  return toMs(before ?? ofCluster) >= SHORT_MS ? before : String(toShortMs(toMs(long) % NAMING_MS));
}

/** It is never a whole number of minutes, as a person's setting would be. */
function toShortMs(namingMs: number): number {
  return SHORT_MS + 1 + (namingMs % SHORT_NAMING_MS);
}

function toNamingMs(snapshot: SnapshotName): number {
  return Number.parseInt(createHash('sha256').update(snapshot).digest('hex').slice(0, 12), 16) % NAMING_MS;
}

function toMs(value: string | null | undefined): number {
  return Number(value ?? 0) || 0;
}
