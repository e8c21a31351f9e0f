import { Failure } from '../../../../workflows/contract/failure.ts';
import { compareRanges } from '../../../comparing/compare-ranges.ts';
import type { Comparison, Tally } from '../../../comparing/comparison.ts';
import type { HBaseCluster } from '../../../hbase/cluster.ts';

/**
 * Compares the whole ranges of regions of one of the two clusters, in which rows may have changed without a WAL entry.
 *
 * @throws Failure `verify.outdated` if such a region was split or merged since, so that its range is not known.
 */
export async function compareRegions(
  comparison: Comparison,
  { cluster, regions, atOnce }: { cluster: HBaseCluster; regions: readonly string[]; atOnce?: number },
): Promise<Tally> {
  const { table } = comparison.table;
  const live = new Map((await cluster.listRegions(table)).map((region) => [region.encodedName, region]));
  const ranges = regions.map((name) => {
    const region = live.get(name);
    if (region) return { startRow: region.startKey, stopRow: region.endKey };
    const message = `${cluster.name}: region ${name} of ${table} was empty or had other store files since the table was compared, and does not exist any more.`;
    throw new Failure('verify.outdated', message, { cluster: cluster.name, table });
  });
  return compareRanges(comparison, ranges, atOnce);
}
