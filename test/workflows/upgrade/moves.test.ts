import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { SWITCH_COMMAND } from '../../model/model-deps.ts';
import { judgeLedger } from '../../schedules/harness/properties.ts';
import { CONTINUED_RELEASES } from '../../support/releases.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { ACCEPTED, isWritable, requestFor } from '../model-environment.ts';
import { approve, type Handle, readStatus } from '../workflow-environment.ts';
import { startUpgradeEnvironment, TABLES, type UpgradeEnvironment, type UpgradeSite } from './upgrade-site.ts';

let env: UpgradeEnvironment;
beforeAll(async () => {
  env = await startUpgradeEnvironment();
});
afterAll(() => env.stop());

const REPLICATION = { source: 'old', target: 'new', tables: TABLES, acceptWarnings: ACCEPTED };
/** The fence guard of the model counts ten times as fast. */
const CUTOVER = { switchClients: SWITCH_COMMAND, maxWritePause: '30m' };
const SWITCH = ['--switch-clients', SWITCH_COMMAND];

async function replicate(site: UpgradeSite) {
  const released = await site.startWorker('released');
  const run = await site.start('replicateTables', REPLICATION);
  await site.until(run, ({ phase }) => phase === 'replicating');
  return { released, run };
}

/** Every write that was acknowledged is on that cluster, and the clients write there. */
async function expectClientsOn(site: UpgradeSite, cluster: string): Promise<void> {
  const { clients, world } = site;
  await waitUntil(`clients write to ${cluster}`, () => clients.acknowledged.at(-1)?.cluster === cluster);
  await site.stopWriters();
  expect([...clients.hidden, ...judgeLedger(clients, () => world.member(cluster))]).toEqual([]);
}

async function approveWhenAsked(site: UpgradeSite, run: Handle): Promise<void> {
  await site.until(run, ({ canCutOver }) => canCutOver);
  await approve(run);
}

describe.each(CONTINUED_RELEASES)('right after the upgrade, a replication of %s', (release) => {
  test('cuts over by the command line', () =>
    env.withSite(release, async (site) => {
      const { released, run } = await replicate(site);
      await site.upgrade(released, run);
      const asked = await site.cli(['cutover', run.workflowId, ...SWITCH, '--max-write-pause', '30m', '--wait']);
      expect(asked).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('temporal-hbase approve') });
      await approve(run);
      await run.result();
      await expectClientsOn(site, 'new');
    }));

  test('fails over by the command line while its source is dead', () =>
    env.withSite(release, async (site) => {
      const { released, run } = await replicate(site);
      site.loseSource();
      await site.upgrade(released, run);
      expect(await site.cli(['failover', run.workflowId, ...SWITCH, '--yes'])).toMatchObject({ exitCode: 0 });
      expect(TABLES.map((table) => [site.clients.homeOf(table), isWritable(site.target, table)])).toEqual(
        TABLES.map(() => ['new', true]),
      );
      const { failover } = await readStatus(run);
      expect(failover?.tables).toEqual(TABLES.map((table) => ({ table, provenUntil: expect.any(String) })));
    }));
});

describe.each(CONTINUED_RELEASES)('a run upgraded from %s', (release) => {
  test('rolls back by the way back that the release has opened', () =>
    env.withSite(release, async (site) => {
      const released = await site.startWorker('released');
      const run = await site.start('migrateTables', requestFor(TABLES, { ...CUTOVER, rollbackWindow: '1h' }));
      await approveWhenAsked(site, run);
      await site.until(run, ({ phase }) => phase === 'way-back');
      await waitUntil('clients write to the target', () => site.clients.acknowledged.at(-1)?.cluster === 'new');
      await site.upgrade(released, run);
      expect(await site.cli(['rollback', run.workflowId, '--wait'])).toMatchObject({ exitCode: 0 });
      await approve(run);
      await site.until(run, ({ phase, source }) => phase === 'way-back' && source === 'old');
      await expectClientsOn(site, 'old');
    }));

  test('fails back from the failover that the release has made', () =>
    env.withSite(release, async (site) => {
      const { released, run } = await replicate(site);
      const bringBack = site.loseSource();
      expect(await site.cli(['failover', run.workflowId, ...SWITCH, '--yes'])).toMatchObject({ exitCode: 0 });
      await site.upgrade(released, run);
      bringBack();
      await site.until(run, ({ phase, leaks }) => phase === 'failed-over' && leaks !== undefined);
      site.source.state.isCutOff = false;
      await run.executeUpdate('failBack', { args: [{ by: 'ann', cutover: CUTOVER }] });
      await site.until(run, ({ phase }) => phase === 'awaiting-approval');
      // The writers also delete, and a delete that never arrived hides what a repair writes.
      for (const { table, verification } of (await readStatus(run)).tables.filter(
        ({ phase }) => phase === 'mismatch',
      )) {
        expect(verification?.whyNotRepaired).toContain('a delete on old hides');
        await run.executeUpdate('retryTable', { args: [{ by: 'ann', table }] });
      }
      await approveWhenAsked(site, run);
      expect(await run.result()).toMatchObject({ phase: 'done', source: 'new', target: 'old' });
      await waitUntil('clients write to the source', () => site.clients.acknowledged.at(-1)?.cluster === 'old');
    }));
});
