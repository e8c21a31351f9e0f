import { createRandom } from '../../../model/random.ts';
import { FAILOVERS as FAILOVER_JOURNEY } from '../failover-journey.ts';
import { type JourneyKind, runJourney } from '../journey.ts';
import { ROLLBACKS } from '../rollback-journey.ts';
import { pickBySeed } from './migration-stories.ts';
import { arrangeUpgrade, type Builds, type Moment, type UpgradeStories } from './upgrade.ts';

/** The release cuts over with a window. Today's code takes over while the way back is prepared, open or in use. */
export const WAYS_BACK: UpgradeStories = {
  name: 'ways back',
  seeds: 30,
  mustHappen: ['upgrade at way-back', 'upgrade at cutting-over', 'rolled back', 'cut over again'],
  tell: (seed, builds) => {
    const moment = pickBySeed<Moment>(seed, [
      { step: 'watchWayBack', mostTasks: 8 },
      { step: 'claimRun', nth: 2, mostTasks: 3 },
      { step: 'handOverProofs', mostTasks: 8 },
      { step: 'openToSink', mostTasks: 8 },
      { step: 'fenceTables', nth: 2, mostTasks: 5 },
    ]);
    return tell(ROLLBACKS, { seed, builds, moment });
  },
};

/** The release begins a failover, and today's code ends it and fails back. */
export const FAILOVERS: UpgradeStories = {
  name: 'failovers',
  seeds: 25,
  mustHappen: ['upgrade at replicating', 'upgrade at failed-over', 'rows exported', 'failing back'],
  tell: (seed, builds) => {
    const steps = ['readProvenTimes', 'stopOldPeers', 'markFailover', 'exportUnshipped', 'planFailback'];
    return tell(FAILOVER_JOURNEY, { seed, builds, moment: { step: pickBySeed(seed, steps), mostTasks: 3 } });
  },
};

/** The source is lost about the time of the upgrade. */
export const FAILOVERS_AFTER_UPGRADE: UpgradeStories = {
  name: 'replications that fail over',
  seeds: 20,
  mustHappen: ['upgrade at replicating', 'failover confirmed', 'failing back'],
  tell: (seed, builds) => {
    const afterMs = createRandom(seed).fork('moment').between(20_000, 240_000);
    return tell(FAILOVER_JOURNEY, { seed, builds, moment: { afterMs, mostTasks: 0 } });
  },
};

function tell(kind: JourneyKind, { seed, builds, moment }: { seed: number; builds: Builds; moment: Moment }) {
  const upgraded: JourneyKind = {
    adjust: kind.adjust,
    begin: (schedule) => {
      const onUpgrade = (): void => void schedule.told.add(`upgrade at ${schedule.lastStatus.value?.phase}`);
      arrangeUpgrade({ ...schedule, random: createRandom(seed).fork('upgrade'), to: builds.to, moment, onUpgrade });
      return kind.begin(schedule);
    },
  };
  return runJourney(upgraded, { seed, build: builds.from, random: createRandom(seed).fork('journey') });
}
