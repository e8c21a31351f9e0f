import { ApplicationFailure } from '@temporalio/common';
import { describe, expect, test } from 'vitest';
import type { Build } from './harness/builds.ts';
import { TODAYS_STEPS } from './harness/step-code.ts';
import { EXPIRIES } from './harness/upgrade/backup-stories.ts';
import { listSeeds } from './harness/upgrade/describe-upgrades.ts';
import { MIGRATIONS, REPLICATIONS, WAITING_MIGRATIONS } from './harness/upgrade/migration-stories.ts';
import { FAILOVERS, WAYS_BACK } from './harness/upgrade/move-stories.ts';
import { plantTimer } from './harness/upgrade/plants.ts';
import { getBuilds, type UpgradeStories } from './harness/upgrade/upgrade.ts';

/** Places in long waits, each with the stories that pass it. */
const PLANTS = [
  { place: 'the periodic compare', after: /async function compareAndMeasureLag\(.*\{$/, stories: REPLICATIONS },
  { place: 'an alert', after: /async #send\(.*\{$/, stories: WAITING_MIGRATIONS },
  { place: 'quiet hours', after: /async function readQuietHours\(.*\{$/, stories: WAITING_MIGRATIONS },
  {
    place: 'the wait for a failed watch',
    after: /async function waitUntilCheckSucceeds\(.*\{$/,
    stories: WAITING_MIGRATIONS,
  },
  // Only a migration whose gate stays shut comes this far.
  {
    place: 'the wait at a closed gate',
    after: /await run\.background\.stop\('warm-guard'\);(?=\n\s*await waitAndRenew)/,
    stories: WAITING_MIGRATIONS,
  },
  { place: 'an expiry that frees the root', after: /markPatch\('expiry-frees-root'\);$/, stories: EXPIRIES },
  { place: 'a rollback', after: /async function rollBack\(.*\{$/, stories: WAYS_BACK },
  { place: 'a failover', after: /async function secureOldSource\(.*\{$/, stories: FAILOVERS },
];

/** What the first seed breaks that breaks anything, of those that the upgrade test runs. */
async function findFirstBroken(stories: UpgradeStories, to: Build): Promise<string> {
  const builds = await getBuilds('0.6.0');
  for (const seed of listSeeds(stories.seeds)) {
    const { broken } = await stories.tell(seed, { ...builds, to });
    if (broken.length > 0) return broken.join('\n');
  }
  return 'nothing';
}

describe('the upgrade test', () => {
  test.each(PLANTS)('catches one more timer in $place', async ({ after, stories }) => {
    const broken = await findFirstBroken(stories, await plantTimer(after));
    expect(broken).toMatch(/is not deterministic[^]*in the replay[^]*startTimer/);
  });

  test('fails if the code into which it plants a change is not found', async () => {
    await expect(plantTimer(/function thatWasRenamed\(/)).rejects.toThrow('Nothing in workflows/ matches');
  });

  test.each([
    ['cannot read its input', { closeRun: () => Promise.reject(createBug()) }, 'U: after the upgrade, no such field'],
    ['is gone', { closeRun: undefined }, 'U: after the upgrade, no activity hbase.closeRun'],
  ])('catches a step that %s', async (_, changed, wanted) => {
    const { to } = await getBuilds('0.6.0');
    const createActivities: typeof TODAYS_STEPS.createActivities = (deps, host) => {
      const steps = Object.entries({ ...TODAYS_STEPS.createActivities(deps, host), ...changed });
      return Object.fromEntries(steps.filter(([, run]) => run !== undefined)) as never;
    };
    const steps = { ...TODAYS_STEPS, createActivities };
    expect(await findFirstBroken(MIGRATIONS, { ...to, steps })).toContain(wanted);
  });
});

/** As the frame of a step reports a `TypeError`. */
function createBug(): Error {
  return ApplicationFailure.nonRetryable('no such field', 'internal');
}
