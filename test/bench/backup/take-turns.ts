import { median } from '../figures.ts';
import type { BackupBench } from './backup-bench.ts';

interface Turns {
  what: string;
  /** Each answers the milliseconds that count, and leaves everything as it found it. */
  ours(): Promise<number>;
  script(): Promise<number>;
}

/** Ours ÷ the script, of the medians. We go first, so that cold servers are ours to pay, and then the order alternates. */
export async function takeTurns({ runs, note }: BackupBench, turns: Turns): Promise<number> {
  const times = { ours: [] as number[], script: [] as number[] };
  for (let run = 0; run < runs; run += 1)
    for (const who of run % 2 === 0 ? (['ours', 'script'] as const) : (['script', 'ours'] as const)) {
      times[who].push(await turns[who]());
      note(`${turns.what}, ${who}: ${(times[who].at(-1) / 1_000).toFixed(1)} s`);
    }
  return median(times.ours) / median(times.script);
}
