/** `npm test`: the static checks, the quick tests without clusters, and the main paths on one real pair of clusters. */
import { readCheckout } from './testing/checkout.ts';
import { parseCommandLine, refuse } from './testing/command-line.ts';
import { recordOutcome } from './testing/results.ts';
import { afterSeconds, exitOnSignals, runVitest, type VitestOptions } from './testing/run-vitest.ts';
import {
  CODE_SELECTION,
  listTestFiles,
  PAIR_SELECTION,
  SEED_SELECTION,
  selectFiles,
  SERVER_SELECTION,
  type TestFile,
} from './testing/suites.ts';
import { formatSeconds, Tally } from './testing/tally.ts';

const ALL = listTestFiles();
const PROJECTS: string[] = [...new Set(ALL.map(({ project }) => project))];
const USAGE = `npm test                  the static checks, the cheap layers, and one real pair of clusters
npm test -- <project> …   all files of these projects: ${PROJECTS.join(', ')}`;

/** This limit only stops a run that hangs. It leaves room for the downloads of a first run. */
const SELECTION_LIMIT_SECONDS = 45 * 60;
const PROJECT_LIMIT_SECONDS = 4 * 3_600;

const { positionals: named } = parseCommandLine(USAGE, { allowPositionals: true });
const unknown = named.filter((name) => !PROJECTS.includes(name));
if (unknown.length > 0)
  refuse(
    USAGE,
    unknown.map((name) => `${JSON.stringify(name)} is not a project.`),
  );

exitOnSignals();
const checkout = readCheckout();
const tally = new Tally();

async function run(title: string, files: readonly TestFile[], options: Partial<VitestOptions> = {}): Promise<void> {
  const startedSeconds = process.uptime();
  console.log(`\n=== ${title}: ${files.length} files`);
  const ended = await runVitest(files, {
    signal: afterSeconds(SELECTION_LIMIT_SECONDS),
    onFile: (outcome) => recordOutcome(outcome, checkout),
    ...options,
  });
  tally.addWholeRun(title, ended);
  console.log(`${ended.output}=== ${title}: ended after ${formatSeconds(process.uptime() - startedSeconds)}`);
}

if (named.length === 0) {
  await Promise.all([
    run('servers', selectFiles(SERVER_SELECTION), { holdsOutput: true }),
    tally.runChecks().then(() => run('code', selectFiles(CODE_SELECTION))),
  ]);
  await Promise.all([
    run('real clusters', selectFiles(PAIR_SELECTION)),
    // The seeded simulations use the CPU time that the clusters leave. Their clock is virtual, so delays do no harm.
    run('seeds', selectFiles(SEED_SELECTION), { holdsOutput: true, hasLowPriority: true }),
  ]);
}
for (const name of named) {
  const files = ALL.filter(({ project }) => project === name);
  await run(name, files, { signal: afterSeconds(PROJECT_LIMIT_SECONDS) });
}
tally.printSlowest();
tally.finish();
