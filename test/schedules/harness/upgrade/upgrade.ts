import { ACTIVITY_PREFIX } from '../../../../workflows/contract/workflow-types.ts';
import type { ModelClock } from '../../../model/clock.ts';
import type { Random } from '../../../model/random.ts';
import type { TemporalSimulator } from '../../../model/temporal-simulator.ts';
import type { Release } from '../../../support/releases.ts';
import { type Build, getReleasedBuild, getTodaysBuild } from '../builds.ts';
import type { Workers } from '../workers.ts';

/** A story begins on one build and goes on with the other. */
export interface Builds {
  from: Build;
  to: Build;
}

export async function getBuilds(release: Release): Promise<Builds> {
  return { from: await getReleasedBuild(release), to: await getTodaysBuild() };
}

/** How one story with an upgrade went. */
export interface UpgradeResult {
  /** Broken promises, a line each; empty is good. */
  broken: string[];
  /** What came to pass, and what the upgrade met. */
  told: string[];
}

/** Stories of one kind, by seed. */
export interface UpgradeStories {
  name: string;
  tell(seed: number, builds: Builds): Promise<UpgradeResult>;
  /** How many seeds the full test runs. */
  seeds: number;
  /** What those seeds must bring about, or they prove nothing. */
  mustHappen: string[];
}

/** When the worker is killed: up to `mostTasks` workflow tasks after a time, or after the release began a step. */
export type Moment = ({ afterMs: number } | { step: string; nth?: number }) & { mostTasks: number };

interface UpgradeOptions {
  clock: ModelClock;
  random: Random;
  simulator: TemporalSimulator;
  workers: Workers;
  to: Build;
  moment: Moment;
  /** Just before the worker is killed. */
  onUpgrade: () => void;
}

/** @returns a function that upgrades at once, for a story that ends before its moment has come. */
export function arrangeUpgrade({ clock, random, simulator, workers, to, moment, onUpgrade }: UpgradeOptions) {
  const tasks = random.between(0, moment.mostTasks);
  // Right after a task nothing of it has begun. A little later, its steps are half done.
  const delayMs = random.pick([0, random.between(1, 50), random.between(50, 500)]);
  const awayMs = random.pick([100, 3_000, 20_000]);
  let isDone = false;
  const upgrade = (): void => {
    if (isDone) return;
    isDone = true;
    onUpgrade();
    workers.upgrade(to, awayMs);
  };
  const countDown = (): void => simulator.afterTasks(tasks, () => void clock.after(delayMs, upgrade));
  if ('afterMs' in moment) clock.after(moment.afterMs, countDown);
  else {
    let seen = 0;
    workers.onStep = (type) => {
      if (type === ACTIVITY_PREFIX + moment.step && (seen += 1) === (moment.nth ?? 1)) countDown();
    };
  }
  return upgrade;
}
