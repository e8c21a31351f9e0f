import { expect, test } from 'vitest';
import { formatStatus } from '../../client/render/migration/migration-status.ts';
import { parseDuration } from '../../workflows/contract/parse-time.ts';
import { toCurrentDetails } from '../../workflows/flow/migration/status/current-details.ts';
import { createStubSteps, failAs } from '../workflows/stub-steps.ts';
import { startStubbedRun } from './harness/stubbed-run.ts';

/** Each table needs ten seconds of the bound. */
async function predictCutover({ tables, request }) {
  const neededBoundMs = 10_000 * tables.length;
  const fits = neededBoundMs <= request.cutover.maxWritePauseMs;
  const times = { predictedPauseMs: 4_000 * tables.length, predictedUnfenceMs: 500, guardDeadlineMs: 20_000 };
  return { fits, ...times, ...(!fits && { neededBoundMs }), reason: 'the sum of its parts' };
}

const TABLES = ['shop:a', 'shop:b', 'shop:c', 'shop:d'];
const show = (status) => formatStatus({ status, progress: [], pending: [], nowMs: 0 }).join('\n');
const listPredictions = ({ calls }) => calls.filter(({ name }) => name === 'predictCutover');

test('the gate shows the forecast before anyone approves, and predicts only once while it waits', async () => {
  const stubs = createStubSteps(['shop:a'], { predictCutover }, { approvalExpiresMs: 24 * 60_000 });
  const run = await startStubbedRun(stubs);
  const status = await run.until(({ canCutOver }) => canCutOver);
  expect(status.pauseForecast).toMatchObject({ fits: true, predictedPauseMs: 4_000, isMeasured: true });
  for (const text of [show(status), toCurrentDetails(status)]) expect(text).toContain('predicted write pause 4.0 s');
  await run.clock.runFor(10 * 60_000);
  expect(listPredictions(stubs)).toMatchObject([{ input: { isPreview: true } }]);
  run.clock.stop();
});

test('a forecast that does not fit names a bound, and fits once the run has that bound', async () => {
  const planCutoverChange = async ({ run: { inventoryDigest }, request, settings }) => ({
    cutover: { ...request.cutover, maxWritePauseMs: parseDuration(settings.maxWritePause).ms },
    inventoryDigest,
  });
  const stubs = createStubSteps(TABLES, { predictCutover, planCutoverChange }, { maxWritePauseMs: 30_000 });
  const run = await startStubbedRun(stubs);
  const refused = await run.until(({ canCutOver }) => canCutOver);
  expect(show(refused)).toMatch(
    /does not fit maxWritePause \(30\.0 s\) → temporal-hbase tune \S+ --max-write-pause 40s/,
  );
  expect(refused.notices.at(-1).message).toContain('the sum of its parts');
  await run.send('changeCutover', { by: 'ann', maxWritePause: '40s' });
  const status = await run.until((one) => one.canCutOver && one.evidenceDigest !== refused.evidenceDigest);
  expect(status.pauseForecast).toMatchObject({ fits: true, maxWritePauseMs: 40_000 });
  run.clock.stop();
});

test('a forecast that fails does not keep the gate closed', async () => {
  const failing = async () => Promise.reject(failAs('ssh.auth', 'gw1 refuses the key'));
  const run = await startStubbedRun(createStubSteps(['shop:a'], { predictCutover: failing }));
  const { pauseForecast, notices } = await run.until(({ canCutOver }) => canCutOver);
  expect(pauseForecast).toBeUndefined();
  expect(notices.at(-1).message).toMatch(/could not be predicted.*gw1 refuses the key/);
  run.clock.stop();
});
