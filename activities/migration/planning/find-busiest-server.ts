import type { BusiestServer } from '../../../workflows/contract/migration/plan.ts';
import type { PreflightFacts } from '../../facts/facts.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import { inParallel } from '../../in-parallel.ts';
import { predictReopenPausesMs, REOPEN_BATCH_SIZE } from '../draining/forecast.ts';

const TABLES_AT_ONCE = 8;
const THREADS = ['closeregion', 'openregion'].map((name) => `hbase.regionserver.executor.${name}.threads`);
const DEFAULT_THREADS = '3';

/** Servers reopen their regions side by side, so the fence takes as long as the one with the most of them (HB156). */
export async function findBusiestServer(
  source: HBaseCluster,
  { request, tables, source: { facts } }: PreflightFacts,
): Promise<BusiestServer | undefined> {
  if (request.cutover.fence === 'command') return undefined;
  const live = tables.filter((table) => table.source.enabled);
  const listed = await inParallel({ items: live, limit: TABLES_AT_ONCE }, ({ table }) => source.listRegions(table));
  const servers = listed.flat().flatMap(({ server }) => server ?? []);
  const [busiest] = [...Map.groupBy(servers, (server) => server)].toSorted(([, a], [, b]) => b.length - a.length);
  if (busiest === undefined) return undefined;
  const [server, { length: regions }] = busiest;
  const { settings, liveServers } = facts;
  const tooFew = THREADS.map((name) => [name, settings[name] ?? DEFAULT_THREADS] as const).filter(
    ([, threads]) => Number(threads) < regions,
  );
  const isPaused = live.some((table) => predictReopenPausesMs(settings, table.source.regions) > 0);
  return {
    server,
    regions,
    balancedRegions: Math.ceil(servers.length / liveServers.length),
    limitingSettings: {
      ...Object.fromEntries(tooFew),
      ...(isPaused && { [REOPEN_BATCH_SIZE]: settings[REOPEN_BATCH_SIZE] ?? '' }),
    },
  };
}
