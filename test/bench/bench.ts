import { startSandbox, type SandboxDescription } from '../../sandbox/index.ts';
import { NO_FIGURES, toResult, type BenchResult, type Figures, type PartsOptions } from './figures.ts';
import { measureAgentCall } from './measure-agent-call.ts';
import { moveGatewaysAway } from './far-gateways.ts';
import { measureOneTable, measureTwentyTables, measureWorkerMemory } from './measure-migrations.ts';
import { measureStart } from './measure-start.ts';
import { measureTakeover } from './measure-takeover.ts';
import { measureWalReading } from './measure-wal-reading.ts';
import { measureWritePause } from './measure-write-pause.ts';
import { buildPackagedWorker, startMigrator, type Migrator } from './migration.ts';

/** What every part works with. */
export interface Bench {
  readonly sandbox: SandboxDescription;
  readonly migrator: Migrator;
  /** Progress, for whoever watches. */
  note(text: string): void;
}

export const PARTS = ['one', 'twenty', 'memory', 'pause', 'agent', 'start', 'wal', 'takeover'] as const;
export type Part = (typeof PARTS)[number];

export interface BenchOptions extends PartsOptions<Part, BenchResult> {
  /** Of the part `pause`. */
  cutovers: number;
}

/** These parts time whole migrations, by the packaged worker, which waits for HBase's timers and for the network as in production. */
const AS_IN_PRODUCTION: readonly Part[] = ['one', 'twenty', 'memory'];

/** Whole migrations come first. The other parts follow on a second sandbox, whose gateways are near. */
export async function runBench({ parts, cutovers, note, keep }: BenchOptions): Promise<void> {
  let figures: Figures = NO_FIGURES;
  for (const isFar of [true, false]) {
    const asked = PARTS.filter((part) => parts.includes(part) && AS_IN_PRODUCTION.includes(part) === isFar);
    if (asked.length === 0) continue;
    await using started = await startSandbox({ defaultTimings: true, isLarge: isFar, onProgress: note });
    await using _links = isFar ? await moveGatewaysAway(started) : undefined;
    const sandbox = started.description;
    await using migrator = await startMigrator(sandbox, isFar ? await buildPackagedWorker() : undefined);
    for (const part of asked) {
      figures = { ...figures, ...(await measure({ sandbox, migrator, note }, { part, cutovers })) };
      keep(toResult(figures, sandbox.pair));
    }
  }
}

function measure(bench: Bench, { part, cutovers }: { part: Part; cutovers: number }): Promise<Partial<Figures>> {
  const measures: Record<Part, () => Promise<Partial<Figures>>> = {
    memory: async () => ({ workerRssMb: await measureWorkerMemory(bench) }),
    agent: async () => ({ agentCallMsMedian: await measureAgentCall(bench) }),
    one: async () => ({ oneTableRatio: await measureOneTable(bench) }),
    twenty: async () => ({ twentyTablesRatio: await measureTwentyTables(bench) }),
    start: async () => ({ startRatios: await measureStart(bench) }),
    wal: async () => ({ walRowsRatio: await measureWalReading(bench) }),
    takeover: async () => ({ takeoverMs: await measureTakeover(bench) }),
    pause: async () => ({ writePauseMs: await measureWritePause(bench, { cutovers, regions: 20 }) }),
  };
  return measures[part]();
}
