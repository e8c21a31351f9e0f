import { loadInventory } from '../../../activities/inventory/load-inventory.ts';
import { startSandbox } from '../../../sandbox/index.ts';
import { createDeps } from '../../../worker/deps.ts';
import { createPlainContext } from '../../support/plain-context.ts';
import { moveGatewaysAway } from '../far-gateways.ts';
import type { PartsOptions } from '../figures.ts';
import { type ForecastBenchResult, toForecastBenchResult } from './forecast-figures.ts';
import { type MeasuredFence, measureFences, type Shape } from './measure-fences.ts';

export const FORECAST_PARTS = ['one-server', 'three-servers'] as const;
type ForecastPart = (typeof FORECAST_PARTS)[number];

const SERVERS: Record<ForecastPart, number> = { 'one-server': 1, 'three-servers': 3 };

const SHAPES: Shape[] = [
  { tables: 1, regions: 20 },
  { tables: 12, regions: 11 },
  { tables: 4, regions: 40 },
  { tables: 100, regions: 1 },
  { tables: 1, regions: 400 },
];

/** Each part has its own pair of clusters, with HBase's default timings. */
export async function runForecastBench({
  parts,
  note,
  keep,
}: PartsOptions<ForecastPart, ForecastBenchResult>): Promise<void> {
  const fences: MeasuredFence[] = [];
  for (const part of parts) {
    const regionServers = SERVERS[part];
    await using started = await startSandbox({ defaultTimings: true, isLarge: true, regionServers, onProgress: note });
    await using _links = await moveGatewaysAway(started);
    const deps = createDeps(loadInventory(started.clustersFile));
    await using _deps = { [Symbol.asyncDispose]: () => deps.close() };
    const stage = { sandbox: started.description, world: { deps, ctx: createPlainContext() }, note };
    for (const shape of SHAPES) {
      fences.push(...(await measureFences(stage, shape)));
      keep(toForecastBenchResult(fences, started.description.pair));
    }
  }
}
