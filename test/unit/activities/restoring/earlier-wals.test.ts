import { expect, test } from 'vitest';
import { retireEarlierWals } from '../../../../activities/restoring/earlier-wals.ts';
import { createStepsFixture, replaceVerbs, TABLE } from '../steps/steps-fixture.ts';

const CRASHED = 'gone,16020,1';

/** Only `busy` has edits of the tables, and it releases that WAL once it is flushed. */
async function openServers({ releases = true } = {}) {
  const fixture = await createStepsFixture();
  const calls: string[] = [];
  const isHeld = (): boolean => !(releases && calls.includes('flush busy'));
  const busy = () => ({ server: 'busy', wals: [isHeld() ? 'busy.1' : 'busy.2'] });
  replaceVerbs(fixture, {
    findReplayingServers: async () => (isHeld() ? [busy()] : []),
    listLiveWals: async () => [busy(), { server: 'other', wals: ['other.1'] }],
    rollWals: async (servers) => void calls.push(`roll ${servers?.join()}`),
    flushServer: async (server) => void calls.push(`flush ${server}`),
  });
  const retiring = { cluster: await fixture.deps.cluster('old'), ctx: fixture.stepWorld.ctx };
  return { fixture, calls, retiring };
}

test('many tables cost one flush, of only the server whose WALs have them', async () => {
  const { fixture, calls, retiring } = await openServers();
  await fixture.settle(Promise.all(['a', 'b', 'c'].map((table) => retireEarlierWals(retiring, [table]))));
  expect(calls).toEqual(['roll busy', 'flush busy', 'roll busy']);
});

test('no table is made while a server keeps such a WAL', async () => {
  const { fixture, retiring } = await openServers({ releases: false });
  await expect(fixture.settle(retireEarlierWals(retiring, [TABLE]))).rejects.toMatchObject({
    code: 'step.not-converged',
    message: expect.stringContaining('busy still has WALs of an earlier shop:orders'),
  });
});

test('a table waits until the WALs of a crashed server are split', async () => {
  const fixture = await createStepsFixture();
  const { leftWals } = fixture.old.state;
  replaceVerbs(fixture, { findReplayingServers: async () => [{ server: CRASHED, wals: ['gone.1'] }] });
  leftWals.push({ server: CRASHED, path: `/hbase/WALs/${CRASHED}-splitting`, wals: 1, goneByMs: 0 });
  fixture.clock.after(90_000, () => leftWals.pop());
  const retiring = { cluster: await fixture.deps.cluster('old'), ctx: fixture.stepWorld.ctx };
  await fixture.settle(retireEarlierWals(retiring, [TABLE]));
  expect(leftWals).toEqual([]);
});
