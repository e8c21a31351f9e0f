import { expect, test } from 'vitest';
import { type LinkFault, loadTables } from '../../../sandbox/index.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { newNamespace } from '../hbase/open-clusters.ts';
import { openPlainClient } from '../plain-client.ts';
import { type LiveMigration, MAX_WRITE_PAUSE_MS, SLOW_MS, startLiveMigration, useHosts } from './hosts-world.ts';
import type { Profile } from './profile-tests.ts';

/** The link between the clusters comes last, since a drain that has shipped everything ends the migration without it. */
const NAMED = {
  'worker to old-gateway': 'The worker does not reach the gateway of old',
  'worker to new-gateway': 'The worker does not reach the gateway of new',
  'old-gateway to old': 'The gateway of old does not reach old',
  'new-gateway to new': 'The gateway of new does not reach new',
  'old to new': 'The gateway of old does not reach new',
};
type LinkName = keyof typeof NAMED;
const LINKS = Object.keys(NAMED) as LinkName[];
const LIMIT = { timeout: 1_500_000 };

interface Outage {
  profile: Profile;
  migration: LiveMigration;
  link: LinkName;
  fault: LinkFault;
}

const isNamed = (link: LinkName, { blockers }: MigrationStatus) =>
  blockers.some(({ code, message }) => code === 'link' && message.includes(NAMED[link]));

/** Every other link gets the other fault. Two phases that begin with different faults give each link both. */
function alternate(firstFault: LinkFault): { link: LinkName; fault: LinkFault }[] {
  const otherFault = firstFault === 'cut' ? 'half-open' : 'cut';
  return LINKS.map((link, index) => ({ link, fault: index % 2 === 0 ? firstFault : otherFault }));
}

/** Each link breaks during the export of another table, and then each one during the catch-up. */
export function defineCopyLinksTest(): void {
  const profile = useHosts();

  test('like hosts: nothing is lost if each link breaks during the copy and the catch-up', LIMIT, async () => {
    const namespace = newNamespace();
    // At 1 MB/s the export of each table lasts long enough to meet the break.
    const slow = LINKS.map((_, index) => ({ name: `${namespace}:t${index}`, rows: 800, bytesPerRow: 10_000 }));
    await loadTables(profile.sandbox.clusters.old, slow);
    await using onNew = openPlainClient(profile.sandbox.clusters.new);
    const names = slow.map(({ name }) => name);
    await using migration = await startLiveMigration(profile, names, {
      copy: { parallelTables: 1, mappers: 1, bandwidthMb: 1 },
    });
    const exporting = ({ tables }: MigrationStatus) =>
      tables.find(({ table, phase }) => names.includes(table) && phase === 'copying')?.table;

    const met = new Set<string | undefined>([undefined]);
    for (const { link, fault } of alternate('half-open')) {
      const table = exporting(await migration.until('the next export', (status) => !met.has(exporting(status))))!;
      met.add(table);
      await expect.poll(() => onNew.run(toHasArrived(table)), { interval: 200, timeout: SLOW_MS }).toBe('true');
      await breakUntilNamed({ profile, migration, link, fault });
    }

    await migration.untilStep('waitForCatchUp');
    for (const { link, fault } of alternate('cut')) {
      // Otherwise replication would continue behind a gateway's link, and the catch-up would end between two breaks.
      if (link !== 'old to new') await profile.sandbox.links!.breakLink('old servers to new', 'cut');
      expect(await breakUntilNamed({ profile, migration, link, fault })).toMatchObject({ phase: 'catching-up' });
    }
    await migration.approve();
    await migration.expectNothingLost();
    await migration.expectSameCells(names);
  });
}

/** ExportSnapshot creates this folder with the first file that it writes. */
function toHasArrived(table: string) {
  const folder = `plain_admin.getConfiguration.get('hbase.rootdir') + '/archive/data/${table.replace(':', '/')}'`;
  return `org.apache.hadoop.fs.Path.new(${folder}).tap { |path| break path.getFileSystem(plain_admin.getConfiguration).exists(path) }`;
}

async function breakUntilNamed({ profile, migration, link, fault }: Outage) {
  await profile.sandbox.links!.breakLink(link, fault);
  const named = await migration.until(`the name of the link ${link}`, (status) => isNamed(link, status), 120_000);
  await migration.writer.waitForAcknowledged(10, 10_000);
  await profile.sandbox.links!.healLinks();
  return named;
}

/** Each link breaks in a cutover attempt of its own, while this step runs. */
export function defineCutoverLinksTest(
  step: 'fenceTables' | 'proveDrained',
  { firstFault }: { firstFault: LinkFault },
): void {
  const profile = useHosts();

  test(`like hosts: writes come back and none is lost if each link breaks during ${step}`, LIMIT, async () => {
    await using migration = await startLiveMigration(profile);
    const outcomes = [];
    for (const outage of alternate(firstFault))
      outcomes.push(await breakInsideFence(step, { profile, migration, ...outage }));
    const mustFail = step === 'proveDrained' ? outcomes.slice(0, -1) : outcomes;
    expect(new Set(mustFail)).toEqual(new Set(['unfenced']));
    if (outcomes.at(-1) === 'unfenced') await migration.approve();
    await migration.expectNothingLost();
  });
}

async function breakInsideFence(step: string, { profile, migration, link, fault }: Outage) {
  const { writer } = migration;
  const epoch = await migration.approve();
  const approvedMs = Date.now();
  const readPauses = async () => (await writer.readRefusals()).filter(({ fromMs }) => fromMs >= approvedMs);
  const getOutcome = ({ cutovers }: MigrationStatus) => cutovers[epoch - 1]?.outcome;
  const { refused } = await writer.readCounts();
  await migration.untilStep(step);
  await expect
    .poll(async () => (await writer.readCounts()).refused, { interval: 20, timeout: 30_000 })
    .toBeGreaterThan(refused);

  await profile.sandbox.links!.breakLink(link, fault);
  const brokenMs = Date.now();
  const isSeen = (status: MigrationStatus) => isNamed(link, status) || getOutcome(status) === 'cut-over';
  await migration.until(`the name of the link ${link}`, isSeen, 120_000);
  const isGuardCutOff = link === 'old-gateway to old';
  // TCP repeats a lost packet ever more seldom, so only a long outage shows whether the guard waits for that.
  if (isGuardCutOff) {
    await expect.poll(() => Date.now() - brokenMs, { timeout: SLOW_MS }).toBeGreaterThan(1.5 * MAX_WRITE_PAUSE_MS);
  } else {
    await expect
      .poll(async () => (await readPauses()).at(-1)?.untilMs, { interval: 500, timeout: 60_000 })
      .toBeDefined();
  }
  await profile.sandbox.links!.healLinks();
  const healedMs = Date.now();

  const ended = await migration.until(`the end of attempt ${epoch}`, (status) => getOutcome(status) !== undefined);
  await writer.waitForAcknowledged(10, MAX_WRITE_PAUSE_MS);
  const pauses = await readPauses();
  expect(pauses, link).not.toEqual([]);
  for (const { fromMs, untilMs = Infinity } of pauses) {
    expect(untilMs - (isGuardCutOff ? healedMs : fromMs), link).toBeLessThanOrEqual(MAX_WRITE_PAUSE_MS);
  }
  return getOutcome(ended);
}
