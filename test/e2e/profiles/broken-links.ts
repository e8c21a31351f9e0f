import { expect, test } from 'vitest';
import type { LinkFault, LinkName } from '../../../sandbox/index.ts';
import { type LiveMigration, MAX_WRITE_PAUSE_MS, startLiveMigration, useHosts } from './hosts-world.ts';
import type { Profile } from './profile-tests.ts';

const NAMED: Record<LinkName, string> = {
  'worker to old-gateway': 'The worker does not reach the gateway of old',
  'worker to new-gateway': 'The worker does not reach the gateway of new',
  'old-gateway to old': 'The gateway of old does not reach old',
  'new-gateway to new': 'The gateway of new does not reach new',
  'old to new': 'The gateway of old does not reach new',
};

interface Outage {
  profile: Profile;
  migration: LiveMigration;
  link: LinkName;
  fault: LinkFault;
}

type Break = [link: LinkName, fault: LinkFault];

/** Defines a test that breaks links during one migration. Each break inside the fence has a cutover attempt of its own. */
export function defineBrokenLinksTest(breaks: { copy: Break; catchUp: Break; fence: Break[]; drain: Break }): void {
  const profile = useHosts();

  test(
    `like hosts: a migration loses nothing if links break: ${JSON.stringify(breaks)}`,
    { timeout: 1_200_000 },
    async () => {
      await using migration = await startLiveMigration(profile);
      const toOutage = ([link, fault]: Break) => ({ profile, migration, link, fault });
      await breakDuring('exportSnapshot', toOutage(breaks.copy));
      await breakDuring('waitForCatchUp', toOutage(breaks.catchUp));
      for (const one of breaks.fence) expect(await breakInsideFence('fenceTables', toOutage(one))).toBe('unfenced');
      // A drain that had shipped everything before the link broke may still be proven.
      if ((await breakInsideFence('proveDrained', toOutage(breaks.drain))) === 'unfenced') await migration.approve();
      await migration.expectNothingLost();
    },
  );
}

async function breakDuring(step: string, outage: Outage) {
  const { profile, migration, link, fault } = outage;
  await migration.untilStep(step);
  await profile.sandbox.links!.breakLink(link, fault);
  await untilNamed(outage);
  await migration.writer.waitForAcknowledged(10, 10_000);
  await profile.sandbox.links!.healLinks();
}

function untilNamed({ migration, link }: Outage) {
  return migration.until(
    `the name of the link ${link}`,
    ({ blockers }) => blockers.some(({ code, message }) => code === 'link' && message.includes(NAMED[link])),
    120_000,
  );
}

async function breakInsideFence(step: string, outage: Outage) {
  const { profile, migration, link, fault } = outage;
  const { writer } = migration;
  const epoch = await migration.approve();
  const approvedMs = Date.now();
  const { refused } = await writer.readCounts();
  await migration.untilStep(step);
  await expect
    .poll(async () => (await writer.readCounts()).refused, { interval: 20, timeout: 30_000 })
    .toBeGreaterThan(refused);
  await profile.sandbox.links!.breakLink(link, fault);
  const named = await untilNamed(outage);
  const isGuardCutOff = link === 'old-gateway to old';
  const isPastMark = named.cutovers[epoch - 1]?.outcome === 'cut-over';
  if (!isGuardCutOff && !isPastMark) await writer.waitForAcknowledged(10, MAX_WRITE_PAUSE_MS);
  await profile.sandbox.links!.healLinks();
  const healedMs = Date.now();
  await writer.waitForAcknowledged(10, MAX_WRITE_PAUSE_MS);

  const pauses = (await writer.readRefusals()).filter(({ fromMs }) => fromMs >= approvedMs);
  expect(pauses).not.toEqual([]);
  for (const { fromMs, untilMs = Infinity } of pauses) {
    expect(untilMs - (isGuardCutOff || isPastMark ? healedMs : fromMs)).toBeLessThanOrEqual(MAX_WRITE_PAUSE_MS);
  }
  const ended = await migration.until(
    `the end of attempt ${epoch}`,
    ({ cutovers }) => cutovers[epoch - 1]?.outcome !== undefined,
  );
  return ended.cutovers[epoch - 1]!.outcome;
}
