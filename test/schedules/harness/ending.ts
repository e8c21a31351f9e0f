import type { CleanReport } from '../../../workflows/contract/notes.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import type { RunOverview } from '../../../workflows/contract/both/run-overview.ts';
import type { Outcome } from '../../model/temporal/execution.ts';
import type { SimHandle } from '../../model/temporal-simulator.ts';
import type { Clients } from './clients.ts';
import { judgeApproval, judgeCancelling, judgeEnding } from './answers.ts';
import { listLeftovers, takeInventory } from './leftovers.ts';
import { judgeLastingFences, judgeJobs, judgeLedger, judgeSides } from './properties.ts';
import type { Schedule } from './run-schedule.ts';
import { formatLateWrites } from '../../../workflows/contract/migration/late-writes.ts';

export interface End {
  broken: string[];
  cutOver: string[];
}

/** Longer than any guard's deadline, a crash and a claimed queue together. */
const QUIET_MS = 300_000;

/** Lets everything that is late happen, cleans what a termination left, and judges the world that remains. */
export async function judgeEnd(schedule: Schedule, handle: SimHandle): Promise<End> {
  const { clock, workers, clients, others, world, marks, before, residues, answers } = schedule;
  const broken: string[] = [];
  workers.setFaultChance(0);
  clients.slowDown();
  await clock.runFor(QUIET_MS);
  const outcome = handle.outcome();
  // Whoever reads `run.leaks` is told to clean.
  const needsClean = outcome?.kind === 'terminated' || hasFailedAs(outcome, 'run.leaks');
  const cleaned = needsClean ? await clean(schedule) : { broken: [], residues: [] };
  broken.push(...cleaned.broken);
  const status = await handle.query<MigrationStatus>('status');
  const mark = marks.find(({ decision }) => decision === 'cut-over');
  const cutOver = mark?.tables ?? [];
  const told = [...cleaned.residues, ...residues];
  // A run that was terminated past its mark leaves the switch to a person.
  clients.switchOver(cutOver);
  await clock.runFor(5_000);
  clients.stop();
  await clock.runFor(QUIET_MS);
  broken.push(
    ...marks.flatMap((one) => one.broken),
    ...clients.hidden.slice(0, 3),
    ...judgeCancelling(answers, mark),
    // A run that was reset past its mark shows an older digest than that by which it had cut over.
    ...(schedule.told.has('reset') ? [] : judgeApproval(answers, status)),
    ...judgeEnding(answers, { status, mark }),
    ...judgeSides(clients, mark, cutOver),
    ...judgeLastingFences(schedule, cutOver).map((line) => `I4: at the end ${line}`),
    ...judgeLedger(clients, (table) => world.member(cutOver.includes(table) ? 'new' : 'old')),
    // An undo removes the jobs, and a reset out of its middle begins them anew.
    ...judgeJobs(world, { startOnce: !(schedule.told.has('reset') && answers.hasAskedToStop) }),
    ...listLeftovers(before, takeInventory(world), {
      cutOver,
      keptTargetTables: true,
      residues: told,
    }),
    // Last, since it enables a peer that somebody had disabled.
    ...(await others.judgeEnd()),
  );
  return { broken: broken.filter((line) => !isToldLoad(line, { clients, told })), cutOver };
}

/** READONLY stops no bulk load: one that lands between the last look and the mark is told of at the end. */
export function isToldLoad(line: string, { clients, told }: { clients: Clients; told: readonly string[] }): boolean {
  return clients.loads.some(
    ({ table, row }) =>
      told.some((line) => line.includes(`bulk-loaded into ${table} after the last check`) || isKeptLoad(line, table)) &&
      (line.startsWith(`I3: at the mark ${table} ${row} differs`) ||
        (line.startsWith(`I1: ${row} `) && line.includes(`(${table} on `))),
  );
}

function isKeptLoad(line: string, table: string): boolean {
  return line.startsWith(`${table} on `) && /bulk-loaded too late to reach \w+; kept in /.test(line);
}

export function hasFailedAs(outcome: Outcome | undefined, code: string): boolean {
  return outcome?.kind === 'failed' && outcome.failure.applicationFailureInfo?.type === code;
}

interface Cleaned {
  broken: string[];
  residues: string[];
}

/** What an operator does after a termination. */
export async function clean(schedule: Schedule): Promise<Cleaned> {
  const cleaned: Cleaned = { broken: [], residues: [] };
  const runs = await findLeaksEverywhere(schedule);
  if (runs instanceof Error) return { broken: [`I5: findLeaks: ${runs.message}`], residues: [] };
  const isHold = ({ runId }: RunOverview['run']): boolean => runId.startsWith('h') && !runId.startsWith('hold_');
  // The manual says to clean the migration first. That takes its hold with it, unless clients need that.
  for (const { run } of (runs as RunOverview[]).toSorted((a, b) => Number(isHold(a.run)) - Number(isHold(b.run)))) {
    if (
      isHold(run) &&
      !((await findLeaksEverywhere(schedule)) as RunOverview[]).some((one) => one.run.runId === run.runId)
    )
      continue;
    const report = await cleanUntilClean(schedule, run.runId);
    if (report instanceof Error) cleaned.broken.push(`I5: cleanRun: ${report.message}`);
    else cleaned.residues.push(...listNamed(report as CleanReport));
  }
  return cleaned;
}

/** A cluster that cannot be read is listed as a run without an ID. Whoever sees that asks again later. */
async function findLeaksEverywhere({ simulator, clock }: Schedule): Promise<unknown> {
  for (let tries = 1; ; tries += 1) {
    const runs = await end(clock, simulator.start('findLeaks', { workflowId: `leaks-${tries}` }).result());
    if (tries === 3 || runs instanceof Error || (runs as RunOverview[]).every(({ run }) => run.runId)) return runs;
    await clock.runFor(300_000);
  }
}

/** Whoever is told what could not be cleaned, e.g. since a command failed, tries again. */
async function cleanUntilClean({ simulator, clock }: Schedule, runId: string): Promise<unknown> {
  const input = { runId, dropTargetTables: true };
  let report: unknown;
  for (let tries = 1; tries <= 3; tries += 1) {
    report = await end(clock, simulator.start('cleanRun', { workflowId: `clean-${tries}`, input }).result());
    if (!(report instanceof Error)) return report;
  }
  return report;
}

/** What a status or a report names as left on purpose, or as written too late. */
export function listNamed({
  residues = [],
  lateWrites = [],
}: Partial<Pick<CleanReport, 'residues' | 'lateWrites'>> = {}): string[] {
  return [...residues.map(({ what, command }) => `${what} ${command}`), ...lateWrites.map(formatLateWrites)];
}

async function end(clock: Schedule['clock'], promise: Promise<unknown>): Promise<unknown> {
  let result: { value: unknown } | undefined;
  promise.then(
    (value) => (result = { value }),
    (error: unknown) => (result = { value: error }),
  );
  await clock.runUntil(() => result !== undefined, { maxEvents: 200_000, maxMs: 2 * 3_600_000 });
  return result?.value;
}
