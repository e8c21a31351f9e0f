import { expect, test } from 'vitest';
import { retireWals } from '../../../../../activities/steps/restore/retire-wals.ts';
import { createStepsFixture, replaceVerbs, TABLE } from '../steps-fixture.ts';

/** The server `idle` lets go of its WAL at a roll. The other one needs a flush first, and `answer` says what it has then. */
async function retire(answer: (flushes: number) => { server: string; wals: string[] }[]) {
  const fixture = await createStepsFixture();
  const flushed: string[] = [];
  let rolls = 0;
  replaceVerbs(fixture, {
    rollWals: async () => void (rolls += 1),
    flushServer: async (server) => void flushed.push(server),
    findReplayingServers: async () => [{ server: 'idle', wals: ['idle.0'] }, ...answer(0)],
    listLiveWals: async () => [{ server: 'idle', wals: [`idle.${rolls}`] }, ...answer(flushed.length)],
  });
  await fixture.withRecord('old', (record) => record.keepFirst('servers at the restore', async () => ['idle', 'busy']));
  await fixture.call(retireWals, { run: fixture.run, tables: [TABLE] });
  return flushed;
}

test('only a server that still has its old WAL after a roll is flushed', async () => {
  expect(await retire((flushes) => [{ server: 'busy', wals: [`busy.${flushes}`] }])).toEqual(['busy']);
});

test('the failure names a server that never releases its old WAL', async () => {
  await expect(retire(() => [{ server: 'busy', wals: ['busy.0'] }])).rejects.toMatchObject({
    code: 'restore.old-wals',
    message: expect.stringContaining('busy still has WALs from before the restore'),
  });
});

test('the failure names a server that stopped after the tables were published, and the tables', async () => {
  await expect(retire(() => [])).rejects.toMatchObject({
    code: 'restore.old-wals',
    message: expect.stringMatching(/busy stopped during the restore.*shop:orders/),
  });
});
