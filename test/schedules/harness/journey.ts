import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import type { Random } from '../../model/random.ts';
import { arrangeAccidents } from './accidents.ts';
import { clean, hasFailedAs, isToldLoad } from './ending.ts';
import { isNamedSnapshot, takeInventory } from './leftovers.ts';
import { startPerson } from './people.ts';
import { judgeLastingFences, judgeJobs, judgeLedger, type MarkSeen } from './properties.ts';
import { isNamedSetting } from './reopenings.ts';
import {
  awaitEnd,
  keepResidues,
  keepResiduesBeforeReset,
  type Schedule,
  type ScheduleOptions,
  type ScheduleResult,
  setUp,
  takeStatus,
} from './run-schedule.ts';
import { createScenario, type Scenario, toStart } from './scenario.ts';
import { collectUnhandled, takeUnhandled } from './unhandled.ts';

/** Stories in which the clients move more than once. Each move meets accidents of its own. */
export interface Journey {
  /** Sends what the operator wants next. `startPerson` approves, retries and resumes. */
  act(status: MigrationStatus): void;
  /** The cluster that must have the clients of a table at the end. */
  homeOf(table: string): string;
  judge(residues: string[]): string[];
}

export interface JourneyKind {
  adjust(scenario: Scenario, random: Random): Scenario;
  begin(schedule: Schedule): Journey;
}

const QUIET_MS = 300_000;

export async function runJourney(
  { adjust, begin }: JourneyKind,
  options: Pick<ScheduleOptions, 'seed' | 'verbose' | 'sabotage' | 'build'> & { random: Random },
): Promise<ScheduleResult> {
  collectUnhandled();
  const schedule = await setUp({ ...options, adjust: (drawn) => adjust(withPatientPerson(drawn), options.random) });
  const { clock, simulator, scenario, broken, world } = schedule;
  let ending = 'unknown';
  try {
    const { type, input } = toStart(scenario);
    simulator.start(type, { workflowId: 'migrate', input });
    const handle = () => simulator.handle('migrate');
    const journey = begin(schedule);
    const onStatus = (status: MigrationStatus) => {
      takeStatus(schedule, status);
      journey.act(status);
      // A reset can make a run ask for WALs that it has released since.
      for (const { table, phase, failure } of status.tables)
        if (phase === 'restored' && failure !== undefined) handle().signal('retryTable', { table });
    };
    startPerson({ ...schedule, source: world.member('old'), target: world.member('new'), handle, onStatus });
    ending = await awaitEnd(schedule, handle);
    schedule.workers.setFaultChance(0);
    schedule.clients.slowDown();
    await clock.runFor(QUIET_MS);
    await keepResidues(schedule, handle());
    for (const line of await judgeEnd(schedule, journey)) broken.add(line);
  } catch (error) {
    const waits = schedule.lastStatus.value?.blockers.map(({ message }) => message).join('; ');
    broken.add(`L: ${schedule.lastStatus.value?.phase} [${waits}] ${String(error)}`);
  } finally {
    clock.stop();
  }
  return {
    seed: options.seed,
    ending,
    broken: [...broken, ...takeUnhandled(), ...schedule.workers.broken],
    virtualMs: clock.nowMs() - Date.UTC(2026, 0, 1),
    events: clock.eventsRun(),
    writes: schedule.clients.ledger.writes,
    told: [...schedule.told, ...schedule.workers.told],
    log: schedule.log,
  };
}

/** The journey cancels, terminates and resets at moments of its own. */
function withPatientPerson(scenario: Scenario): Scenario {
  const person = { cancelAfterMs: undefined, terminateAfterMs: undefined, rejectsFirst: false, patienceMs: 7_200_000 };
  // HBase 1.7 has this bug as the sink of a way back.
  const input = { ...scenario.input, acceptWarnings: [...scenario.input.acceptWarnings!, 'bug.HBASE-28850'] };
  return { ...scenario, input, person, otherPeer: 'none' };
}

/** Draws new accidents, which begin now. What changes the rows or the table that the clients use is their own affair. */
export function arrangeMoreAccidents(schedule: Schedule): void {
  const { scenario, random } = schedule;
  const { accidents, outage, deathInFence } = createScenario(scenario.seed, random.fork(`${random.next()}`));
  const kept = accidents.filter(({ kind }) => kind !== 'block-target' && kind !== 'table-in-the-way');
  const more = { ...scenario, accidents: kept, outage, deathInFence };
  arrangeAccidents({ ...schedule, scenario: more, hasCutOver: () => true });
}

/** Sooner or later in a move, someone cancels it, resets the workflow or terminates it. */
export function disturb(schedule: Schedule, { mayCancel = true } = {}): void {
  const { random, clock, simulator, told, usedUp, note } = schedule;
  const kind = random.pick(['none', 'none', 'none', 'cancel', 'cancel', 'reset', 'terminate'] as const);
  clock.after(random.between(1, random.pick([5_000, 25_000, 60_000])), () => {
    const handle = simulator.handle('migrate');
    if (handle.outcome() || kind === 'none' || (kind === 'cancel' && !mayCancel)) return;
    if (handle.tasks() === 0) return;
    note?.(`someone does this: ${kind}`);
    told.add(`move disturbed: ${kind}`);
    usedUp.forget();
    if (kind === 'reset') void keepResiduesBeforeReset(schedule, handle);
    if (kind === 'cancel') handle.signal('cancelMigration', { by: 'eve' });
    else if (kind === 'reset') handle.reset(random.between(0, handle.tasks() - 1));
    else handle.terminate();
  });
}

async function judgeEnd(schedule: Schedule, journey: Journey): Promise<string[]> {
  const { clock, clients, world, marks, residues, scenario, simulator } = schedule;
  const outcome = simulator.handle('migrate').outcome();
  // The hint of `run.ended` says to clean the way back, which the reset has terminated.
  const needsClean =
    outcome?.kind === 'terminated' || ['run.leaks', 'run.ended'].some((code) => hasFailedAs(outcome, code));
  const cleaned = needsClean ? await clean(schedule) : { broken: [], residues: [] };
  for (const table of scenario.tables) clients.switchOver([table], journey.homeOf(table));
  await clock.runFor(5_000);
  clients.stop();
  await clock.runFor(QUIET_MS);
  const named = [...cleaned.residues, ...residues];
  const broken = [
    ...cleaned.broken,
    ...marks.flatMap((mark) => mark.broken),
    ...journey.judge(named),
    ...judgeJobs(world, { startOnce: true }),
  ];
  return broken.filter((line) => !isToldLoad(line, { clients, told: named }));
}

const other = (cluster: string) => (cluster === 'old' ? 'new' : 'old');

export function toHome(marks: MarkSeen[], table: string, { atMs = Infinity, first = 'old' } = {}): string {
  const moves = marks.filter((mark) => mark.decision === 'cut-over' && mark.tables.includes(table) && mark.atMs < atMs);
  return moves.length === 0 ? first : other(moves.at(-1)!.cluster);
}

/** I1, I2 and I4, for any number of planned moves. */
export function judgeMoves(schedule: Schedule): string[] {
  const { clients, marks, world, scenario } = schedule;
  const astray = clients.acknowledged.filter(({ cluster, table, atMs }) => cluster !== toHome(marks, table, { atMs }));
  const moved = scenario.tables.filter((table) =>
    marks.some(({ decision, tables }) => decision === 'cut-over' && tables.includes(table)),
  );
  return [
    ...clients.hidden.slice(0, 3),
    ...astray.map(({ cluster, table }) => `I4: ${table} took a write on ${cluster}, which was not its home then`),
    ...moved
      .flatMap((table) => judgeLastingFences(schedule, [table], other(toHome(marks, table))))
      .map((line) => `I4: at the end ${line}`),
    ...judgeLedger(clients, (table) => world.member(toHome(marks, table))),
  ];
}

/** I5 and I6: apart from the tables that were asked for and their fences, both clusters are as they were. */
export function judgeLeftovers(
  { world, before, scenario }: Schedule,
  { homeOf, residues }: { homeOf: Journey['homeOf']; residues: string[] },
): string[] {
  const after = takeInventory(world);
  const changed = [...after].filter(([key, value]) => {
    const [cluster, kind, subject = ''] = key.split(' ');
    if (before.get(key) === value || kind === 'namespace') return false;
    if (kind === 'snapshot') return !isNamedSnapshot(subject, residues);
    // The export of a target's writes is named by the folder of its run, which has a folder for each table.
    const folder = /^.*\/target-writes\/\w+/.exec(subject)?.[0] ?? subject.replace(/\/[^/]+\.jsonl$/, '');
    if (kind === 'file') return !residues.some((residue) => residue.includes(folder));
    if (!scenario.tables.includes(subject)) return true;
    if (isNamedSetting(`${key} ${value}`, residues)) return false;
    if (kind === 'scope') return /[1-9]\]/.test(value);
    if (cluster !== homeOf(subject))
      return kind === 'attributes' && !/^\{(,?"(thb_stale|temporal-hbase\.moved)":"[^"]+")*\}$/.test(value);
    return kind === 'fence' ? value !== 'readOnly false enabled true' : kind === 'attributes' && value !== '{}';
  });
  return [
    ...changed.map(([key, value]) => `I5: left or changed: ${key} ${value}`),
    ...[...before.keys()].filter((key) => !after.has(key)).map((key) => `I6: gone: ${key}`),
  ];
}
