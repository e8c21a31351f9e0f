import { parseArgs } from 'node:util';
import { formatAdviseBench, measureAdvise } from './advise-bench.ts';
import { runBackupBench } from './backup/backup-bench.ts';
import { BACKUP_PARTS, formatBackupBench } from './backup/backup-figures.ts';
import { PARTS, runBench } from './bench.ts';
import { BUSY_PARTS, runBusyBench } from './busy/busy-bench.ts';
import { formatBusyBench } from './busy/busy-figures.ts';
import { CATCH_UP_PARTS, formatCatchUpBench, runCatchUpBench } from './busy/catch-up-bench.ts';
import { ESTATE_PARTS, runEstateBench } from './estate/estate-bench.ts';
import { formatEstateBench } from './estate/estate-figures.ts';
import { formatResult } from './figures.ts';
import { FORECAST_PARTS, runForecastBench } from './forecast/forecast-bench.ts';
import { formatForecastBench } from './forecast/forecast-figures.ts';
import { formatHistoryBench, HISTORY_PARTS, runHistoryBench } from './history/history-bench.ts';
import { measureOverview } from './overview-bench.ts';
import { PAUSE_PARTS, runPauseBench } from './pause/pause-bench.ts';
import { formatPauseBench } from './pause/pause-figures.ts';
import { PROOF_PARTS, runProofBench } from './proof/proof-bench.ts';
import { formatProofBench } from './proof/proof-figures.ts';
import { runScaleBench, SCALE_PARTS } from './scale/scale-bench.ts';
import { formatScaleBench } from './scale/scale-figures.ts';
import { formatStoragesBench, runStoragesBench, STORAGE_PARTS } from './backup/storages-bench.ts';
import { runThirtyBench, THIRTY_PARTS } from './thirty/thirty-bench.ts';
import { formatThirtyBench } from './thirty/thirty-figures.ts';
import { runWholeBench } from './whole/whole-bench.ts';
import { formatWholeBench } from './whole/whole-figures.ts';

const DEFAULT_CUTOVERS = 10;

interface Asked {
  isAsked(part: string): boolean;
  cutovers: number | undefined;
  rate: number | undefined;
  gateSeconds: number | undefined;
  percent: number | undefined;
  runs: number | undefined;
  note(text: string): void;
  /** The last answer that it gets is printed, also if a later part fails. */
  keep(answer: Answer): void;
}

interface Answer {
  result: object;
  table: string;
}

/** By the word after `--`; without one it is `migration`. */
const BENCHES = {
  migration: {
    parts: PARTS,
    run: ({ isAsked, cutovers = DEFAULT_CUTOVERS, note, keep }: Asked): Promise<void> =>
      runBench({
        parts: PARTS.filter(isAsked),
        cutovers,
        note,
        keep: (result) => keep({ result, table: formatResult(result) }),
      }),
  },
  pause: {
    parts: PAUSE_PARTS,
    run: ({ isAsked, cutovers, note, keep }: Asked): Promise<void> =>
      runPauseBench({
        parts: PAUSE_PARTS.filter(isAsked),
        cutovers,
        note,
        keep: (result) => keep({ result, table: formatPauseBench(result) }),
      }),
  },
  thirty: {
    parts: THIRTY_PARTS,
    run: ({ isAsked, note, keep }: Asked): Promise<void> =>
      runThirtyBench({
        parts: THIRTY_PARTS.filter(isAsked),
        note,
        keep: (result) => keep({ result, table: formatThirtyBench(result) }),
      }),
  },
  forecast: {
    parts: FORECAST_PARTS,
    run: ({ isAsked, note, keep }: Asked): Promise<void> =>
      runForecastBench({
        parts: FORECAST_PARTS.filter(isAsked),
        note,
        keep: (result) => keep({ result, table: formatForecastBench(result) }),
      }),
  },
  busy: {
    parts: BUSY_PARTS,
    run: ({ isAsked, rate, gateSeconds, runs, note, keep }: Asked): Promise<void> =>
      runBusyBench({
        parts: BUSY_PARTS.filter(isAsked),
        rate,
        gateSeconds,
        runs,
        note,
        keep: (result) => keep({ result, table: formatBusyBench(result) }),
      }),
  },
  'catch-up': {
    parts: CATCH_UP_PARTS,
    run: ({ isAsked, note, keep }: Asked): Promise<void> =>
      runCatchUpBench({
        parts: CATCH_UP_PARTS.filter(isAsked),
        note,
        keep: (result) => keep({ result, table: formatCatchUpBench(result) }),
      }),
  },
  backup: {
    parts: BACKUP_PARTS,
    run: ({ isAsked, runs = 3, note, keep }: Asked): Promise<void> =>
      runBackupBench({
        runs,
        parts: BACKUP_PARTS.filter(isAsked),
        note,
        keep: (result) => keep({ result, table: formatBackupBench(result) }),
      }),
  },
  estate: {
    parts: ESTATE_PARTS,
    run: ({ isAsked, percent = 100, note, keep }: Asked): Promise<void> =>
      runEstateBench({
        parts: ESTATE_PARTS.filter(isAsked),
        percent,
        note,
        keep: (result) => keep({ result, table: formatEstateBench(result) }),
      }),
  },
  overview: {
    parts: ['page'],
    run: async ({ keep }: Asked): Promise<void> => {
      const result = await measureOverview();
      const table = `the page with 200 runs ÷ list: ${result.pageRatio.toFixed(2)}, at most 2`;
      keep({ result: { ...result, ok: result.pageRatio <= 2 }, table });
    },
  },
  advise: {
    parts: ['model'],
    run: async ({ keep }: Asked): Promise<void> => {
      const result = await measureAdvise();
      keep({ result, table: formatAdviseBench(result) });
    },
  },
  storages: {
    parts: STORAGE_PARTS,
    run: ({ isAsked, note, keep }: Asked): Promise<void> =>
      runStoragesBench({
        parts: STORAGE_PARTS.filter(isAsked),
        note,
        keep: (result) => keep({ result, table: formatStoragesBench(result) }),
      }),
  },
  proof: {
    parts: PROOF_PARTS,
    run: ({ isAsked, percent, runs, note, keep }: Asked): Promise<void> =>
      runProofBench({
        parts: PROOF_PARTS.filter(isAsked),
        percent,
        runs,
        note,
        keep: (result) => keep({ result, table: formatProofBench(result) }),
      }),
  },
  whole: {
    parts: ['1kb'],
    run: async ({ percent, note, keep }: Asked): Promise<void> => {
      const result = await runWholeBench({ percent, note });
      keep({ result, table: formatWholeBench(result) });
    },
  },
  history: {
    parts: HISTORY_PARTS,
    run: async ({ isAsked, note, keep }: Asked): Promise<void> => {
      const result = await runHistoryBench({ parts: HISTORY_PARTS.filter(isAsked), note });
      keep({ result, table: formatHistoryBench(result) });
    },
  },
  scale: {
    parts: SCALE_PARTS,
    run: async ({ isAsked, note, keep }: Asked): Promise<void> => {
      const result = await runScaleBench({ parts: SCALE_PARTS.filter(isAsked), note });
      keep({ result, table: formatScaleBench(result) });
    },
  },
};

const USAGE = Object.entries(BENCHES)
  .map(([name, { parts }]) => `npm run bench -- ${name} [--json] [--only ${parts.join('|')}]…`)
  .join('\n');

function parse(args: string[]) {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      json: { type: 'boolean' },
      only: { type: 'string', multiple: true },
      cutovers: { type: 'string' },
      rate: { type: 'string' },
      runs: { type: 'string' },
      percent: { type: 'string' },
      'gate-seconds': { type: 'string' },
    },
  });
  // `--only proof` does the same as `proof`, but `--only pause` is a part of `migration`.
  const [name = values.only?.find((each) => each in BENCHES && each !== 'pause') ?? 'migration', ...more] = positionals;
  const bench = Object.entries(BENCHES).find(([each]) => each === name)?.[1];
  if (bench === undefined || more.length > 0) throw new TypeError(`no such bench: ${positionals.join(' ')}`);
  const names: readonly string[] = bench.parts;
  const parts = (values.only ?? []).filter((each) => each !== name);
  const only = parts.length === 0 ? names : parts;
  const counts = [values.cutovers, values.rate, values['gate-seconds'], values.percent, values.runs].map(
    (text) => text && Number(text),
  );
  const isKnown = only.every((part) => names.includes(part));
  if (!isKnown || !counts.every((count = 1) => Number.isSafeInteger(count) && count >= 1))
    throw new TypeError('no such part or count');
  const [cutovers, rate, gateSeconds, percent, runs] = counts;
  const isAsked = (part: string) => only.includes(part);
  return { bench, json: values.json ?? false, isAsked, cutovers, rate, gateSeconds, percent, runs };
}

function refuse(error: unknown): never {
  console.error(`${error instanceof Error ? error.message : String(error)}\n${USAGE}`);
  process.exit(2);
}

async function main(): Promise<void> {
  let asked: ReturnType<typeof parse>;
  try {
    asked = parse(process.argv.slice(2));
  } catch (error) {
    refuse(error);
  }
  const startedMs = performance.now();
  const note = (text: string) => {
    console.error(`${((performance.now() - startedMs) / 1000).toFixed(1).padStart(6)} s  ${text}`);
  };
  let printed: string | undefined;
  const keep = ({ result, table }: Answer) => (printed = asked.json ? JSON.stringify(result) : table);
  try {
    await asked.bench.run({ ...asked, note, keep });
  } finally {
    if (printed !== undefined) console.log(printed);
  }
}

await main();
