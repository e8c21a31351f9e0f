import type { TableRequests } from '../../../workflows/contract/migration/estate.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import type { RequestCount } from '../../hbase/table-verbs.ts';
import type { StepContext } from '../../step/context.ts';
import { createRequestCounter } from '../run-watch/request-spans.ts';

/**
 * How long requests are counted. On HBase 1.x the counters come from the servers' reports to the master, so this must
 * exceed the three seconds between two reports.
 */
export const COUNT_FOR_MS = 5_000;

export interface CountedRequests {
  countedMs: number;
  /** A table without an open region is absent. */
  byTable: Map<TableName, TableRequests>;
}

/**
 * Reads the regions' request counters twice. No other part of the survey may read rows in between, or its reads would
 * count as a client's.
 */
export async function countRequests(
  cluster: HBaseCluster,
  tables: TableName[],
  { ctx, forMs = COUNT_FOR_MS }: { ctx: StepContext; forMs?: number },
): Promise<CountedRequests> {
  const first = groupByTable(await cluster.readRequestCounts(tables));
  const startedMs = ctx.nowMs();
  await ctx.sleep(forMs);
  const last = groupByTable(await cluster.readRequestCounts(tables));
  const countedMs = ctx.nowMs() - startedMs;
  // Round the rate up, so that a single request never shows as zero.
  const toRate = (requests: number): number => Math.ceil((requests * 10_000) / countedMs) / 10;
  const counted = [...last].map(([table, regions]): [TableName, TableRequests] => {
    const [reads, writes] = createRequestCounter(first.get(table) ?? [])(regions);
    const readsSoFar = regions.reduce((sum, region) => sum + region.reads, 0);
    return [table, { readsPerSecond: toRate(reads), writesPerSecond: toRate(writes), readsSoFar }];
  });
  return { countedMs, byTable: new Map(counted) };
}

function groupByTable(regions: readonly RequestCount[]): Map<TableName, RequestCount[]> {
  return Map.groupBy(regions, ({ region }) => region.slice(0, region.indexOf(',')));
}
