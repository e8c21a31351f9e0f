import type { SnapshotName, TableName } from '../../workflows/contract/names.ts';
import type { HBaseCluster, TableDescription } from '../hbase/cluster.ts';
import { isBefore, toFixState } from '../hbase/versions.ts';

/** On such a release, a clone of split references loses its files when the snapshot is deleted before a compaction (HB128). */
export function losesClonedReferences(version: string): boolean {
  return !isBefore(version, '2.0.0') && toFixState(version, ['2.5.11', '2.6.2']) !== 'fixed';
}

/** A region that opens with references compacts them away, unless its table is READONLY or has compactions off. */
export function compactsByItself({ readOnly, attributes }: Pick<TableDescription, 'readOnly' | 'attributes'>): boolean {
  return !readOnly && attributes['COMPACTION_ENABLED']?.toLowerCase() !== 'false';
}

/** The number of references in a clone whose files only its snapshot keeps. */
export async function countUnsafeReferences(
  cluster: HBaseCluster,
  { table, snapshot }: { table: TableName; snapshot: SnapshotName },
): Promise<number> {
  if (((await cluster.readSnapshotFiles(snapshot))?.references ?? 0) === 0) return 0;
  if (!losesClonedReferences((await cluster.readFacts()).version)) return 0;
  const [regions, folders] = await Promise.all([cluster.listRegions(table), cluster.listRegionFolders(table)]);
  const live = new Set(regions.map(({ encodedName }) => encodedName));
  return folders.reduce((sum, { name, references }) => sum + (live.has(name) ? references : 0), 0);
}
