import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { createVirtualClock, type VirtualClock } from '../../model/clock.ts';
import { createRandom, type Random } from '../../model/random.ts';
import { createTemporalSimulator, type SimHandle, type TemporalSimulator } from '../../model/temporal-simulator.ts';
import { type ServerLimits, suggestAfter } from '../../model/temporal/limits.ts';
import { createModelWorld, type ModelWorld } from '../../model/world.ts';
import { WRITER_FAMILIES } from '../../model/writer.ts';
import { arrangeAccidents } from './accidents.ts';
import { createAnswers, type Answers } from './answers.ts';
import { type Build, getTodaysBuild } from './builds.ts';
import { startClients, type Clients } from './clients.ts';
import { judgeEnd, listNamed, type End } from './ending.ts';
import { type Lies, withLies } from './lies.ts';
import { resetEnded, resetPastMark, startUnruly } from './unruly.ts';
import { takeInventory, type Inventory } from './leftovers.ts';
import { startPerson } from './people.ts';
import { addOtherPeer, startOthers, THEIRS, type Others } from './others.ts';
import { judgeMark, judgeStatus, type MarkSeen } from './properties.ts';
import { watchReopenings } from './reopenings.ts';
import { createScenario, getBoundMs, type Scenario, toStart } from './scenario.ts';
import type { Sabotage } from './steps.ts';
import { collectUnhandled, takeUnhandled } from './unhandled.ts';
import { listTags } from './tags.ts';
import { createUsedUpSteps, type UsedUpSteps } from './used-up-steps.ts';
import { createWorkers, type Workers, type WorkersOptions } from './workers.ts';
import { watchWritePauses } from './write-pauses.ts';

export interface ScheduleResult {
  seed: number;
  /** How the workflow ended. */
  ending: string;
  /** Broken promises, a line each; empty is good. */
  broken: string[];
  virtualMs: number;
  events: number;
  writes: number;
  /** What came to pass, e.g. `quarantined`: so that schedules cannot grow hollow unnoticed. */
  told: string[];
  /** What happened, for a person who reruns one seed. */
  log: string[];
}

export interface ScheduleOptions extends Pick<WorkersOptions, 'listScheduledSets' | 'copiesByAgent'> {
  seed: number;
  sabotage?: Sabotage;
  lies?: Lies;
  /** Overrides what the seed says. */
  adjust?: (scenario: Scenario) => Scenario;
  verbose?: boolean;
  /** What the first worker runs (default: today's code). */
  build?: Build;
  limits?: ServerLimits;
  /** Further clusters of the clusters file. They begin without tables. */
  otherClusters?: string[];
  /** Changes the world before the first write of its clients. */
  prepare?: (world: ModelWorld, clock: VirtualClock) => Promise<void>;
  /** Adds to the story, once its run is started. */
  arrange?: (schedule: Schedule) => void;
}

/** Everything of one schedule while it runs. */
export interface Schedule {
  scenario: Scenario;
  clock: VirtualClock;
  random: Random;
  world: ModelWorld;
  clients: Clients;
  others: Others;
  simulator: TemporalSimulator;
  workers: Workers;
  before: Inventory;
  marks: MarkSeen[];
  broken: Set<string>;
  log: string[];
  lastStatus: { value: MigrationStatus | undefined };
  /** What ended runs have left on purpose, and said so. */
  residues: string[];
  /** Only for a person who reads along. */
  note: ((line: string) => void) | undefined;
  told: Set<string>;
  answers: Answers;
  usedUp: UsedUpSteps;
  /** Each is called when the mark of a cutover is set. */
  onCutOver: (() => void)[];
  /** Each is called when the run has ended, before the world is judged. */
  onEnd: (() => void)[];
}

const LIMITS = { maxEvents: 150_000, maxMs: 3 * 3_600_000 };

/** One seeded story from an empty world to the last check. */
export async function runSchedule(options: ScheduleOptions): Promise<ScheduleResult> {
  collectUnhandled();
  const schedule = await setUp(options);
  const { clock, simulator, scenario, broken } = schedule;
  let ending = 'unknown';
  try {
    const { type, input } = toStart(scenario);
    simulator.start(type, { workflowId: 'migrate', input });
    options.arrange?.(schedule);
    const handle = (): SimHandle => simulator.handle('migrate');
    const { lies } = options;
    const hasCutOver = (): boolean => schedule.marks.some(({ decision }) => decision === 'cut-over');
    arrangeAccidents({ ...schedule, hasCutOver });
    const person = {
      ...schedule,
      source: schedule.world.member('old'),
      target: schedule.world.member('new'),
      handle: lies === undefined ? handle : () => withLies(handle(), lies),
      onStatus: (status: MigrationStatus) => takeStatus(schedule, status),
      open: () => simulator.open(),
      handleOf: (workflowId: string) => simulator.handle(workflowId),
    };
    schedule.onCutOver.push(() => resetPastMark(person));
    startUnruly(person);
    startPerson(person);
    ending = await awaitEnd(schedule, handle);
    await keepResidues(schedule, handle());
    if (resetEnded(person)) {
      startPerson(person);
      ending += `, reset, ${await awaitEnd(schedule, handle)}`;
      await keepResidues(schedule, handle());
    }
    for (const tell of schedule.onEnd) tell();
    const end = await judgeEnd(schedule, handle());
    for (const line of end.broken) broken.add(line);
    ending = describeEnd(ending, end);
  } catch (error) {
    broken.add(`L: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
  } finally {
    clock.stop();
  }
  for (const line of [...takeUnhandled(), ...schedule.workers.broken]) broken.add(line);
  return {
    seed: options.seed,
    ending,
    broken: [...broken],
    virtualMs: clock.nowMs() - Date.UTC(2026, 0, 1),
    events: clock.eventsRun(),
    writes: schedule.clients.ledger.writes,
    told: [...schedule.told, ...schedule.workers.told],
    log: schedule.log,
  };
}

/** What a run says that it leaves on purpose stays, whatever comes after it. */
export async function keepResidues({ residues }: Schedule, handle: SimHandle): Promise<void> {
  const status = await handle.query<MigrationStatus>('status');
  residues.push(...listNamed(status));
}

/** A reset can come while no worker answers. Whoever resets the run then knows only its last status. */
export async function keepResiduesBeforeReset(schedule: Schedule, handle: SimHandle): Promise<void> {
  const last = schedule.lastStatus.value;
  try {
    await keepResidues(schedule, handle);
  } catch (error) {
    if (!String(error).includes('nobody answers')) throw error;
    schedule.residues.push(...listNamed(last));
  }
}

function describeEnd(ending: string, { cutOver }: End): string {
  return cutOver.length > 0 ? `${ending}, cut over` : ending;
}

export async function setUp({
  seed,
  sabotage,
  adjust,
  verbose,
  limits,
  ...options
}: ScheduleOptions): Promise<Schedule> {
  const random = createRandom(seed);
  const drawn = createScenario(seed, random.fork('scenario'));
  // The model's writers are too slow to need sums, and a release does not know the setting.
  if (seed % 2 === 1 && options.build === undefined) drawn.input.verify = { ...drawn.input.verify, writes: 'sums' };
  if (seed % 3 === 2 && options.build === undefined && adjust === undefined)
    drawn.input.verify = { ...drawn.input.verify, by: 'files' };
  const scenario = adjust ? adjust(drawn) : drawn;
  const clock = createVirtualClock();
  const log: string[] = [];
  const note = !verbose
    ? undefined
    : (line: string): void => void log.push(`${((clock.nowMs() - Date.UTC(2026, 0, 1)) / 1_000).toFixed(3)} ${line}`);
  const marks: MarkSeen[] = [];
  const holder: {
    onMark?: (cluster: string, content: string) => void;
    onUnfence?: () => void;
    onRunStart?: () => void;
  } = {};
  const world = createModelWorld({
    clusters: ['old', ...(options.otherClusters ?? []), 'new'],
    clock,
    random: random.fork('world'),
    traits: scenario.traits,
    jobKillChance: scenario.jobKillChance,
    runUnfenceCommand: async () => holder.onUnfence?.(),
    onFileCreated: (cluster, path, content) => {
      if (/\/mark-[1-9]\d*\.json$/.test(path)) holder.onMark?.(cluster, content);
    },
  });
  await buildTables(world, clock, scenario);
  await options.prepare?.(world, clock);
  const clients = startClients({ world, clock, random: random.fork('clients'), scenario });
  const others = startOthers({ world, clock, random: random.fork('others'), scenario });
  await clock.runFor(scenario.initialRows * 50);
  const build = options.build ?? (await getTodaysBuild());
  const usedUp = createUsedUpSteps(() => clock.nowMs());
  const simulator = createTemporalSimulator({
    clock,
    random: random.fork('temporal'),
    sandbox: build.sandbox,
    limits: limits ?? (options.build ? undefined : drawLimits(random.fork('limits'))),
    onRunStart: ({ workflowId }) => void (workflowId === 'migrate' && holder.onRunStart?.()),
    onAttempt: (type, attempt) => {
      usedUp.begin(type);
      note?.(`attempt ${attempt} of ${type}`);
    },
    onActivityFailure: (type, failure) =>
      note?.(`${type} failed: ${failure.applicationFailureInfo?.type}: ${failure.message}`),
    onActivityEnd: (end) => usedUp.take(end),
  });
  const { faultChance, slots } = scenario;
  const answers = createAnswers();
  const workers = createWorkers({
    world,
    simulator,
    build,
    random: random.fork('workers'),
    faultChance,
    slots,
    runCommand: clients.runCommand,
    sabotage,
    listScheduledSets: options.listScheduledSets,
    copiesByAgent: options.copiesByAgent,
    onStep: (type, input) => {
      const { decision } = (input ?? {}) as { decision?: string };
      if (type === 'hbase.setMark' && decision === 'cut-over') answers.markAskedAtMs ??= clock.nowMs();
    },
  });
  workers.start();
  const schedule: Schedule = {
    scenario,
    clock,
    random: random.fork('schedule'),
    world,
    clients,
    others,
    simulator,
    workers,
    before: takeInventory(world),
    marks,
    broken: new Set(),
    log,
    lastStatus: { value: undefined },
    residues: [],
    note,
    told: new Set(),
    answers,
    usedUp,
    onCutOver: [],
    onEnd: [],
  };
  holder.onRunStart = () => {
    usedUp.forget();
    note?.('a run of the workflow begins');
  };
  holder.onUnfence = () => clients.unfence();
  holder.onMark = (cluster, content) => takeMark(schedule, cluster, content);
  watchWritePauses({ ...schedule, tables: scenario.tables, getBoundMs: () => getBoundInForceMs(schedule) });
  // The releases up to 0.5.0 have reopened them.
  if (options.build === undefined) watchReopenings(schedule);
  note?.(JSON.stringify(scenario));
  return schedule;
}

/** An operator who has changed the bound reads the new one in the status, before approving. */
function getBoundInForceMs({ lastStatus, scenario }: Schedule): number {
  return lastStatus.value?.changedCutover?.maxWritePauseMs ?? getBoundMs(scenario);
}

/** In a third of the stories the server soon suggests a new run, so that faults meet the hand-over at every phase. */
function drawLimits(random: Random): ServerLimits | undefined {
  return random.chance(1 / 3) ? suggestAfter(random.between(40, 200)) : undefined;
}

async function buildTables(world: ModelWorld, clock: VirtualClock, scenario: Scenario): Promise<void> {
  const [source, target] = [world.member('old'), world.member('new')];
  source.state.namespaces.add('shop');
  const spec = { families: WRITER_FAMILIES, splitKeys: scenario.splitKeys };
  let waiting = 0;
  const build = (member: typeof source, table: string): void => {
    waiting += 1;
    void member.cluster.createTable({ ...spec, table }).then(() => (waiting -= 1));
  };
  for (const table of scenario.tables) build(source, table);
  if (scenario.targetBefore === 'empty') {
    target.state.namespaces.add('shop');
    for (const table of scenario.tables) build(target, table);
  }
  // Somebody else's: never named, never touched (I6).
  for (const member of [source, target]) build(member, THEIRS);
  await clock.runUntil(() => waiting === 0);
  waiting += 1;
  void addOtherPeer(world, scenario).then(() => (waiting -= 1));
  void source.cluster.takeSnapshot('nightly', THEIRS).then(() => (waiting -= 1));
  waiting += 1;
  await clock.runUntil(() => waiting === 0);
}

function takeMark(schedule: Schedule, cluster: string, content: string): void {
  const { world, clock, marks, scenario, lastStatus } = schedule;
  const { decision, by } = JSON.parse(content) as { decision: string; by: string };
  schedule.told.add(`mark ${decision} by ${by}`);
  const leftOut =
    lastStatus.value?.tables.filter(({ leftOutBy }) => leftOutBy !== undefined).map(({ table }) => table) ?? [];
  const before = marks.findLast((mark) => mark.decision === 'cut-over')?.tables ?? scenario.tables;
  const wave = before.filter((table) => !leftOut.includes(table));
  const { fence, readOnlyAfterMark } = lastStatus.value?.changedCutover ?? {};
  // From the mark on, the judges expect the fence that a person has chosen last.
  if (decision === 'cut-over' && cluster === 'old' && fence !== undefined)
    scenario.input = { ...scenario.input, cutover: { ...scenario.input.cutover, fence, readOnlyAfterMark } };
  const broken = decision === 'cut-over' ? judgeMark(world, scenario, wave, cluster) : [];
  marks.push({ atMs: clock.nowMs(), decision, cluster, tables: wave, broken });
  if (decision === 'cut-over') for (const tell of schedule.onCutOver) tell();
}

export function takeStatus({ broken, lastStatus, note, told, usedUp }: Schedule, status: MigrationStatus): void {
  for (const tag of listTags(status)) told.add(tag);
  if (note && describeStatus(lastStatus.value) !== describeStatus(status)) note(`status ${describeStatus(status)}`);
  lastStatus.value = status;
  for (const line of [...judgeStatus(status), ...usedUp.judge(status)]) broken.add(line);
}

function describeStatus(status: MigrationStatus | undefined): string {
  const blockers = status?.blockers.map(({ code, message }) => `${code}: ${message}`).join('; ');
  const tables = status?.tables.map(({ table, phase }) => `${table} ${phase}`).join(', ');
  return `${status?.phase} [${blockers}] ${tables} ${status?.notices.at(-1)?.message}`;
}

/** Of the newest run: a reset ends one and begins another in one go. */
export async function awaitEnd({ clock }: Schedule, handle: () => SimHandle): Promise<string> {
  await clock.runUntil(() => handle().outcome() !== undefined, LIMITS);
  return handle()
    .result()
    .then(() => 'completed', describeError);
}

function describeError(error: unknown): string {
  const { message, type } = error as { message?: string; type?: string };
  return `${type ?? 'failed'}: ${message ?? String(error)}`;
}
