import { describe, expect, test } from 'vitest';
import { loadStored } from '../../releases/load-stored.ts';
import { readStored } from '../../releases/stored-data.ts';
import { createBench } from '../../support/recipe-bench.ts';
import { type Release, RELEASES } from '../../support/releases.ts';

/** Today's watch, after backups and ticks were made. Only the proof is still missing: the last one is too old. */
async function watchAfter(version: Release, { isDelivered }: { isDelivered: boolean }) {
  const bench = createBench();
  await bench.clock.runFor(readStored(version).writtenAtMs + 3_600_000 - bench.clock.nowMs());
  const { schedules, watchResult } = await bench.settle(loadStored(version, bench.old.state));
  const request = schedules.find(({ action }) => action.workflowType === 'watchBackups')!.action.args![0];
  const before = isDelivered ? { ...watchResult, state: { ...watchResult.state, outbox: [] } } : watchResult;
  const { state } = await bench.run((steps) => steps.judgeBackups({ request, before }));
  return { state, before, messages: state.outbox.map(({ message }) => message) };
}

describe.each(Object.keys(RELEASES) as Release[])('the alert state of %s', (version) => {
  test('problems that have ended are recovered, and the open one is not reported again', async () => {
    const { state, before, messages } = await watchAfter(version, { isDelivered: true });
    const since = before.at;
    expect(messages).toMatchObject([
      { event: 'recovered', code: 'no-backup', since },
      { event: 'recovered', code: 'wal-behind', since },
    ]);
    expect(state.standing).toMatchObject([{ code: 'unproven', since, toldAt: since }]);
  });

  test('undelivered alerts keep their IDs, and get the current keys and level', async () => {
    const { before, messages } = await watchAfter(version, { isDelivered: false });
    const ids = before.state.outbox.map(({ message }) => message.id);
    expect(messages.slice(0, 3)).toMatchObject([
      { id: ids[0], event: 'raised', code: 'no-backup', level: 'error', status: { level: 'error' } },
      { id: ids[1], event: 'raised', code: 'wal-behind', level: 'error' },
      { id: ids[2], event: 'raised', code: 'unproven', level: 'warn' },
    ]);
    for (const message of messages) expect(message).not.toHaveProperty('kind');
  });
});
