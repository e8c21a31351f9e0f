import { loadTables, startSandbox } from '../../../sandbox/index.ts';
import { installApplication } from '../../e2e/example-application/start-application.ts';
import { openPlainClient } from '../../e2e/plain-client.ts';
import { moveGatewaysAway } from '../far-gateways.ts';
import { startMigrator } from '../migration.ts';
import { measureCommandFence, measureDefaultFence, type PauseStage, ROWS } from './measure-cutover.ts';
import { measureHold, measureOverheads } from './measure-hold.ts';
import { type PauseBenchResult, type Samples, type SeriesName, toPauseBenchResult } from './pause-figures.ts';

export const PAUSE_PARTS = ['readonly20', 'readonly400', 'command', 'hold'] as const;
type PausePart = (typeof PAUSE_PARTS)[number];

interface Series {
  name: SeriesName;
  regions: number;
  cutovers: number;
  measure: typeof measureDefaultFence;
}

const SERIES: Record<PausePart, Series[]> = {
  readonly20: [{ name: 'readonly20', regions: 20, cutovers: 20, measure: measureDefaultFence }],
  readonly400: [{ name: 'readonly400', regions: 400, cutovers: 3, measure: measureDefaultFence }],
  command: [
    { name: 'command20', regions: 20, cutovers: 3, measure: measureCommandFence },
    { name: 'command400', regions: 400, cutovers: 3, measure: measureCommandFence },
  ],
  hold: [],
};

export interface PauseBenchOptions {
  parts: readonly PausePart[];
  /** At most so many of each series. */
  cutovers: number | undefined;
  note(text: string): void;
  /** Gets the figures again after each cutover. */
  keep(result: PauseBenchResult): void;
}

/** Each part has its own pair of clusters, with HBase's default timings. */
export async function runPauseBench({ parts, cutovers = Infinity, note, keep }: PauseBenchOptions): Promise<void> {
  const samples: Samples = {};
  for (const part of parts) {
    await using started = await startSandbox({ defaultTimings: true, isLarge: true, onProgress: note });
    await using _links = await moveGatewaysAway(started);
    const sandbox = started.description;
    const application = await installApplication(sandbox);
    const environment = { ...sandbox.environment, TEMPORAL_HBASE_CLUSTERS: application.clustersFile };
    await using migrator = await startMigrator({ ...sandbox, environment });
    await using shell = openPlainClient(sandbox.clusters.old);
    const stage: PauseStage = { sandbox, migrator, shell, application, note };
    if (part === 'hold') {
      const overheads = await measureOverheads(stage);
      note(JSON.stringify(overheads));
      const on20 = await measureHold(stage, { regions: 20 });
      const on400 = await measureHold(stage, { regions: 400, withReadOnly: true });
      keep(toPauseBenchResult(samples, sandbox.pair, { ...overheads, on20, on400 }));
    }
    for (const { name, regions, measure, ...series } of SERIES[part]) {
      const twin = `${name}:twin`;
      const tables = Array.from({ length: Math.min(cutovers, series.cutovers) }, (_, at) => `${name}:rows${at}`);
      note(`${tables.length} cutovers of a table of ${regions} regions: loading the tables`);
      await loadTables(
        sandbox.clusters.old,
        [twin, ...tables].map((one) => ({ name: one, regions, rows: ROWS })),
      );
      for (const table of tables) {
        (samples[name] ??= []).push(await measure(stage, { table, twin }));
        keep(toPauseBenchResult(samples, sandbox.pair));
      }
    }
  }
}
