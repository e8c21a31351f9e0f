import { afterAll, beforeAll, expect, test } from 'vitest';
import { waitUntil } from '../../support/wait-until.ts';
import { createStubSteps, equalVerdict, failAs, untilCancelled, watchSeeing } from '../stub-steps.ts';
import { approve, startWorkflowEnvironment, until } from '../workflow-environment.ts';

const TABLE = 'shop:a';

let env;
beforeAll(async () => {
  env = await startWorkflowEnvironment();
});
afterAll(() => env.stop());

const writing = (writesPerSecond) => async () => ({ ...equalVerdict(TABLE), writesPerSecond });
const toForecast = (fits, predictedPauseMs) => ({
  fits,
  predictedPauseMs,
  predictedUnfenceMs: 500,
  guardDeadlineMs: 20_000,
  reason: 'too long',
});

test.each([
  [99, 0],
  [100, 1],
])('at %i writes a second the writes are followed %i times while the gate is open', async (rate, times) => {
  const stubs = createStubSteps([TABLE], { compareTable: writing(rate), followWrites: untilCancelled });
  const count = () => stubs.names().filter((name) => name === 'followWrites').length;
  await env.withMigration(stubs, async (handle) => {
    await until(handle, ({ canCutOver }) => canCutOver);
    await waitUntil('the writes are followed', () => count() >= times);
    await approve(handle);
    expect(await handle.result()).toMatchObject({ phase: 'done' });
  });
  expect(count()).toBe(times);
});

test('following the writes fails: a notice says so, and the cutover is not held', async () => {
  const followWrites = () => Promise.reject(failAs('hbase.denied', 'no right to roll'));
  const stubs = createStubSteps([TABLE], { compareTable: writing(5_000), followWrites });
  await env.withMigration(stubs, async (handle) => {
    await until(handle, ({ notices }) => notices.some(({ message }) => message.includes('no right to roll')));
    await approve(handle);
    expect(await handle.result()).toMatchObject({ phase: 'done' });
  });
});

test('a proof that falls behind is a blocker with both rates, until one keeps up', async () => {
  let isBehind = true;
  const stubs = createStubSteps([TABLE], {
    renewProofs: async () => ({
      equal: [{ provenUntilMs: Date.now(), tables: [TABLE] }],
      different: [],
      failures: [],
      finishedAt: new Date().toISOString(),
      walBytes: 0,
      lookMs: 0,
      ...(isBehind && { behind: { writtenPerSecond: 8 * 2 ** 20, provenPerSecond: 2 * 2 ** 20 } }),
    }),
    predictCutover: async () => toForecast(!isBehind, 1_000),
  });
  await env.withMigration(stubs, async (handle) => {
    await approve(handle);
    const { blockers } = await until(handle, ({ cutovers, canCutOver }) => cutovers.length === 1 && canCutOver);
    const message = expect.stringMatching(/write 8\.0 MiB of WALs a second, and 2\.0 MiB/);
    expect(blockers).toContainEqual(expect.objectContaining({ code: 'proof-behind', message }));
    isBehind = false;
    await approve(handle);
    expect(await handle.result()).toMatchObject({ phase: 'done', blockers: [] });
  });
});

test('writes without WAL that never stop cost one whole compare for an approval, however often the pause is predicted', async () => {
  const forecasts = [toForecast(false, 90_000), toForecast(false, 40_000), toForecast(true, 1_000)];
  const unlogged = { key: 'unlogged-writes', kind: 'unlogged-writes', message: '7 unlogged writes' };
  const stubs = createStubSteps(
    [TABLE],
    { watchClusters: watchSeeing(unlogged), predictCutover: async () => forecasts.shift() },
    { approval: 'automatic' },
  );
  await env.withMigration(stubs, (handle) => handle.result());
  const compares = stubs.names().filter((name) => name === 'compareTable' || name === 'renewProofs');
  expect(compares).toEqual(['compareTable', 'compareTable', 'renewProofs', 'renewProofs']);
});
