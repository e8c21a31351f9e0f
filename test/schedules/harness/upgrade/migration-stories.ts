import { createRandom, type Random } from '../../../model/random.ts';
import { suggestAfter } from '../../../model/temporal/limits.ts';
import { compareVisible } from '../properties.ts';
import { runSchedule, type Schedule, type ScheduleOptions, type ScheduleResult } from '../run-schedule.ts';
import type { Scenario } from '../scenario.ts';
import { listTags } from '../tags.ts';
import { ALERT_TARGET } from '../workers.ts';
import { arrangeUpgrade, type Builds, type Moment, type UpgradeStories } from './upgrade.ts';

const MINUTE_MS = 60_000;

/** The source is away from minute 4.5 to 12.5. The watch has used up its attempts by minute 10.5. */
const LATE_OUTAGE = { cluster: 'old', afterMs: 4.5 * MINUTE_MS, lastsMs: 8 * MINUTE_MS };

/** It holds the copies or the first compares. */
function createEarlyOutage(random: Random): Scenario['outage'] {
  return { ...LATE_OUTAGE, afterMs: random.between(2_000, 8_000) };
}

function inMinutes(random: Random, from: number, to: number): Moment {
  return { afterMs: random.between(from * MINUTE_MS, to * MINUTE_MS), mostTasks: 2 };
}

/** In turn, so that a few seeds in a row meet all of them. */
export function pickBySeed<T>(seed: number, choices: readonly T[]): T {
  return choices[seed % choices.length]!;
}

/** The stories of the properties, with all their accidents and unruly people. */
export const MIGRATIONS: UpgradeStories = {
  name: 'migrations',
  seeds: 150,
  mustHappen: [
    'upgrade during a copy',
    'upgrade at awaiting-approval',
    'upgrade inside the fence',
    'upgrade past the mark',
    'upgrade after a cancel',
    'table quarantined',
    'table again',
    'cutover again',
    'reset',
  ],
  tell: (seed, builds) => {
    const moments: Moment[] = [
      { afterMs: 0, mostTasks: 80 },
      { step: 'exportSnapshot', mostTasks: 4 },
      { step: 'sealEvidence', mostTasks: 10 },
      { step: 'fenceTables', mostTasks: 5 },
      { step: 'setMark', mostTasks: 10 },
      { afterMs: createRandom(seed).fork('moment').between(0, 25_000), mostTasks: 10 },
    ];
    // A run that is stopped early would reach none of these.
    const choose = ({ person }: Scenario): Moment => {
      const stopsAfterMs = person.cancelAfterMs ?? person.terminateAfterMs;
      return stopsAfterMs === undefined ? pickBySeed(seed, moments) : { afterMs: stopsAfterMs, mostTasks: 15 };
    };
    return tell({ seed }, builds, choose);
  },
};

/** No one approves for a quarter of an hour. In that time come quiet hours, an expired approval, alerts and an outage. */
export const WAITING_MIGRATIONS: UpgradeStories = {
  name: 'waiting migrations',
  seeds: 36,
  mustHappen: [
    'upgrade at blocker approval',
    'upgrade at blocker approval-expired',
    'upgrade at blocker quiet-hours',
    'upgrade at blocker watch',
    'upgrade at blocker held',
    'upgrade inside the fence',
  ],
  tell: async (seed, builds) => {
    const random = createRandom(seed).fork('waiting');
    const arrivesAfterMs = 15 * MINUTE_MS;
    const { moment, outage } = pickBySeed(seed, [
      { moment: { step: 'fenceTables', mostTasks: 4 }, outage: LATE_OUTAGE },
      { moment: inMinutes(random, 12.5, 15), outage: LATE_OUTAGE },
      { moment: inMinutes(random, 10.5, 12), outage: LATE_OUTAGE },
      { moment: inMinutes(random, 2, 4), outage: LATE_OUTAGE },
      { moment: inMinutes(random, 4, 8), outage: createEarlyOutage(random) },
      { moment: inMinutes(random, 0, 15), outage: random.pick([LATE_OUTAGE, createEarlyOutage(random)]) },
    ]);
    const adjust = (drawn: Scenario): Scenario => {
      const scenario = { ...withLongWaits(drawn, random), outage };
      const cutover = { ...drawn.input.cutover, approval: 'required', approvalExpires: '5m' } as const;
      return {
        ...scenario,
        input: { ...scenario.input, cutover: { ...cutover, maxWritePause: '2m' } },
        person: { ...scenario.person, arrivesAfterMs, patienceMs: 40 * MINUTE_MS },
      };
    };
    const { ending, broken, told } = await tell({ seed, adjust, arrange: changeCopyLimits }, builds, () => moment);
    // A run that gives up and undoes everything keeps all other promises.
    return { told, broken: ending === 'completed, cut over' ? broken : [...broken, `U: it ended as ${ending}`] };
  },
};

/** Compares every ten minutes and continues as new about twice, until it is cancelled. */
export const REPLICATIONS: UpgradeStories = {
  name: 'replications',
  seeds: 25,
  mustHappen: [
    'upgrade during a copy',
    'upgrade at replicating',
    'upgrade at blocker link',
    'upgrade in a run that was continued',
    'continued after the upgrade',
  ],
  tell: async (seed, builds) => {
    const random = createRandom(seed).fork('replicating');
    const lastsMs = 45 * MINUTE_MS;
    const { moment, outage } = pickBySeed(seed, [
      { moment: { step: 'exportSnapshot', mostTasks: 3 }, outage: LATE_OUTAGE },
      { moment: { step: 'renewProofs', mostTasks: 8 }, outage: undefined },
      { moment: inMinutes(random, 10.5, 12), outage: LATE_OUTAGE },
      { moment: inMinutes(random, 15, 40), outage: LATE_OUTAGE },
      { moment: inMinutes(random, 0, 40), outage: createEarlyOutage(random) },
    ]);
    const adjust = (drawn: Scenario): Scenario => {
      const scenario = withLongWaits(drawn, random);
      const person = { ...scenario.person, cancelAfterMs: lastsMs, patienceMs: Infinity };
      return { ...scenario, outage, person, replication: { compareEvery: '10m' } };
    };
    const arrange = (schedule: Schedule): void => judgeTargetAt(schedule, lastsMs - MINUTE_MS);
    const options = { seed, adjust, arrange, limits: suggestAfter(random.pick([350, 450])) };
    const { ending, broken, told } = await tell(options, builds, () => moment);
    // By a message, or by Temporal's own cancellation.
    const isCancelled = /^cancelled:|workflow cancelled$/.test(ending);
    return { told, broken: isCancelled ? broken : [...broken, `U: it ended as ${ending}`] };
  },
};

async function tell(
  options: ScheduleOptions,
  builds: Builds,
  choose: (scenario: Scenario) => Moment,
): Promise<ScheduleResult> {
  const arrange = (schedule: Schedule): void => {
    options.arrange?.(schedule);
    const { simulator, told } = schedule;
    const firstRun = simulator.handle('migrate');
    const onUpgrade = (): void => {
      for (const tag of listMet(schedule)) told.add(tag);
      if (firstRun.outcome()?.kind === 'continued') told.add('upgrade in a run that was continued');
      const upgradedRun = simulator.handle('migrate');
      schedule.onEnd.push(() => {
        if (upgradedRun.outcome()?.kind === 'continued') told.add('continued after the upgrade');
      });
    };
    const random = createRandom(options.seed).fork('upgrade');
    schedule.onEnd.push(
      arrangeUpgrade({ ...schedule, random, to: builds.to, moment: choose(schedule.scenario), onUpgrade }),
    );
  };
  return runSchedule({ ...options, build: builds.from, arrange });
}

/** What the upgrade meets: by the model, and by the status that the person saw last. */
function listMet({ simulator, world, scenario, clients, marks, answers, lastStatus }: Schedule): string[] {
  if (simulator.handle('migrate').outcome()) return ['upgrade after the end'];
  if (marks.some(({ decision }) => decision === 'cut-over')) return ['upgrade past the mark'];
  if (answers.hasAskedToStop) return ['upgrade after a cancel'];
  const { tables } = world.member('old').state;
  const isFenced = (name: string): boolean =>
    clients.isFenced(name) || tables.get(name)?.readOnly === true || tables.get(name)?.enabled === false;
  if (scenario.tables.some(isFenced)) return ['upgrade inside the fence'];
  const tags = lastStatus.value ? listTags(lastStatus.value).map((tag) => `upgrade at ${tag}`) : [];
  return simulator.open().some((workflowId) => workflowId.startsWith('migrate/'))
    ? [...tags, 'upgrade during a copy']
    : tags;
}

/** Nothing goes wrong but the outage, so the story has one right ending. The model's clock starts at midnight. */
function withLongWaits(drawn: Scenario, random: Random): Scenario {
  return {
    ...drawn,
    writePauseMs: 5_000,
    faultChance: 0,
    jobKillChance: 0,
    accidents: [],
    deathInFence: undefined,
    person: { cancelAfterMs: undefined, terminateAfterMs: undefined, rejectsFirst: false },
    input: {
      ...drawn.input,
      copy: { ...drawn.input.copy, ...(random.chance(0.5) && { peerBandwidthMb: 10 }) },
      alerts: { to: [ALERT_TARGET], blockerAfter: '1m' },
      quietHours: { timezone: 'UTC', windows: ['00:02-00:04'], stop: random.chance(0.5) },
    },
  };
}

function changeCopyLimits({ clock, simulator, random }: Schedule): void {
  const change = (): void => simulator.handle('migrate').signal('changeCopyLimits', { by: 'ann', bandwidthMb: 7 });
  clock.after(random.between(2_000, 10_000), change);
}

/** The writers stop a minute before, so that everything can arrive. */
function judgeTargetAt({ clock, clients, world, scenario, broken }: Schedule, atMs: number): void {
  clock.after(atMs - MINUTE_MS, () => clients.stop());
  clock.after(atMs, () => {
    const [source, target] = [world.member('old'), world.member('new')];
    for (const line of scenario.tables.flatMap((table) => compareVisible(source, target, table)))
      broken.add(`I3: at the end of the replication ${line}`);
  });
}
