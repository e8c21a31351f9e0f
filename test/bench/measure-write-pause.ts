import { loadTables, startWriter } from '../../sandbox/index.ts';
import type { Bench } from './bench.ts';

const ROWS = 500;
/** Operations a second: ten times as fine as the figure that is asked for needs. */
const RATE = 100;
/** One server needs longer than the default bound to reopen hundreds of regions, and that time is what the bench measures. */
const MANY_REGIONS = 100;

/** What a client of a table of so many regions saw, for each of `cutovers` migrations. */
export async function measureWritePause(
  bench: Bench,
  { cutovers, regions }: { cutovers: number; regions: number },
): Promise<number[]> {
  const names = Array.from({ length: cutovers }, (_, at) => `pause:rows${at}`);
  bench.note(`${cutovers} cutovers of a table of ${regions} regions: loading the tables`);
  await loadTables(
    bench.sandbox.clusters.old,
    names.map((name) => ({ name, regions, rows: ROWS })),
  );
  const pausesMs: number[] = [];
  for (const name of names) pausesMs.push(await cutOverOne(bench, { name, regions }));
  return pausesMs;
}

async function cutOverOne(
  { sandbox, migrator, note }: Bench,
  { name, regions }: { name: string; regions: number },
): Promise<number> {
  const { clusters, stateDir } = sandbox;
  await using writer = await startWriter({
    stateDir,
    name: name.replace(':', '-'),
    cluster: clusters.old,
    other: clusters.new,
    tables: [{ name, preloadedRows: ROWS }],
    rate: RATE,
  });
  const bound = regions > MANY_REGIONS ? ({ maxWritePause: '5m' } as const) : undefined;
  const { report, durationMs } = await migrator.migrate(name.replace(':', '-'), [name], bound);
  await writer.waitForAcknowledged(1);
  await writer.stop();
  const [pause, ...more] = await writer.readPauses();
  if (pause === undefined || more.length > 0)
    throw new Error(`${name}: the writer moved ${more.length} times too often`);
  const steps = report.cutovers.at(-1)?.steps.map((step) => `${step.name} ${step.durationMs ?? '?'}`) ?? [];
  note(`${name}: writes paused ${pause.pauseMs} ms of ${Math.round(durationMs)} ms (${steps.join(', ')})`);
  return pause.pauseMs;
}
