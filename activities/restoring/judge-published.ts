import { findHoleOrOverlap, formatKey } from '../facts/region-flaws.ts';
import type { SnapshotDescription } from '../hbase/backup-verbs.ts';
import type { RegionInfo, TableDescription } from '../hbase/cluster.ts';

interface PublishedTable {
  found: Pick<TableDescription, 'table' | 'schemaDigest'>;
  regions: readonly RegionInfo[];
  /** Absent if someone has deleted the snapshot since. */
  snapshot: Pick<SnapshotDescription, 'name' | 'schemaDigest' | 'regions'> | undefined;
}

/**
 * Says what is wrong with a table that was made from a snapshot, or undefined if nothing is. Clients may be writing, so a
 * region may have split since. Pure.
 */
export function judgePublished({
  found: { table, schemaDigest },
  regions,
  snapshot,
}: PublishedTable): string | undefined {
  const closed = regions.find(({ online }) => !online);
  if (closed) return `region ${closed.encodedName} of ${table} is not open`;
  const flaw = findHoleOrOverlap(regions);
  if (flaw !== undefined) return `${table} has ${flaw}`;
  if (snapshot === undefined) return undefined;
  if (schemaDigest !== snapshot.schemaDigest)
    return `${table} does not have the schema of ${snapshot.name}. If someone has altered it since, alter it back`;
  const starts = new Set(regions.map(({ startKey }) => startKey));
  const lost = snapshot.regions.find(({ startKey }) => !starts.has(startKey));
  if (lost === undefined) return undefined;
  const key = formatKey(lost.startKey);
  return `no region of ${table} begins at ${key}, as one of ${snapshot.name} does. If regions were merged since: split '${table}', ${key}`;
}
