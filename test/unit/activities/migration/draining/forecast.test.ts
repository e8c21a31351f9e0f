import { describe, expect, test } from 'vitest';
import {
  predictCosts,
  predictReopenPausesMs,
  toForecast,
} from '../../../../../activities/migration/draining/forecast.ts';
import { openProofWindow } from '../../../../../activities/steps/migration/compare/open-proof-window.ts';
import { predictCutover } from '../../../../../activities/steps/migration/cutover/predict-cutover.ts';
import { createStepsFixture, PEER_ID, REQUEST, TABLE, toRow } from '../../steps/steps-fixture.ts';

const costs = {
  fenceMs: 2_000,
  drainMs: 1_000,
  clocksMs: 0,
  compareMs: 500,
  openMs: 500,
  unfenceMs: 1_000,
  pausesMs: 0,
};

describe('toForecast', () => {
  test('a bound with room: fits, and the guard gives writes back within the bound', () => {
    const forecast = toForecast(costs, 30_000);
    expect(forecast).toMatchObject({ fits: true, predictedPauseMs: 4_000, predictedUnfenceMs: 1_000 });
    expect(forecast.guardDeadlineMs + forecast.predictedUnfenceMs).toBeLessThan(30_000);
  });

  test('a bound that only fits without the unfence: refused with a reason', () => {
    const forecast = toForecast(costs, 5_000);
    expect(forecast.fits).toBe(false);
    expect(forecast.reason).toContain('fence 2.0 s + drain 1.0 s');
    expect(forecast.reason).toContain('it does not fit');
  });

  test('a bound shorter than the unfence: no deadline below zero', () => {
    expect(toForecast({ ...costs, unfenceMs: 60_000 }, 10_000)).toMatchObject({ fits: false, guardDeadlineMs: 0 });
  });
});

describe('predictCosts', () => {
  const measured = { reopenMs: 0, drainMs: 100, clocksMs: -50 };

  test('300 tables of one region: no less than they have taken on a real cluster', async () => {
    const { table } = await createStepsFixture();
    const tables = Array.from({ length: 300 }, () => ({ ...table, regions: 1 }));
    const { fenceMs, compareMs, unfenceMs } = predictCosts({ settings: {}, tables, request: REQUEST }, measured);
    expect(fenceMs).toBeGreaterThan(40_000);
    expect(compareMs).toBeGreaterThan(10_000);
    expect(unfenceMs).toBeGreaterThan(57_000);
  });

  test('compare: what the last window took counts when it is more than the size tells', async () => {
    const { table } = await createStepsFixture();
    const of = (windowCompareMs: number) =>
      predictCosts({ settings: {}, tables: [table], request: REQUEST, windowCompareMs }, measured).compareMs;
    expect(of(7_000)).toBe(7_000);
    expect(of(0)).toBeLessThan(7_000);
  });

  test('large cells: few of them, as the last proof has counted them, take as long as their bytes', async () => {
    const { table } = await createStepsFixture();
    const of = (sizeBytes: number, cells: number) =>
      predictCosts(
        { settings: {}, tables: [{ ...table, sizeBytes }], cells: { [table.table]: cells }, request: REQUEST },
        measured,
      ).compareMs;
    expect(of(15_000_000, 150)).toBeGreaterThan(of(15_000, 150));
    expect(of(15_000_000_000, 15_000)).toBe(of(15_000_000_000, 15_000_000));
  });

  test('regions: a thousand cost more than ten, and a fence that HBase does not hold costs the same', async () => {
    const { table } = await createStepsFixture();
    const of = (regions: number, fence: 'readonly' | 'command') =>
      predictCosts(
        {
          settings: {},
          tables: [{ ...table, regions }],
          request: { ...REQUEST, cutover: { ...REQUEST.cutover, fence } },
        },
        measured,
      );
    expect(of(1_000, 'readonly').fenceMs).toBeGreaterThan(of(10, 'readonly').fenceMs);
    expect(of(1_000, 'command').fenceMs).toBe(of(10, 'command').fenceMs);
    expect(of(10, 'readonly').clocksMs).toBe(0);
  });

  test('many regions: what setting their scope took in this run beats the rule of thumb, to both sides', async () => {
    const { table } = await createStepsFixture();
    const of = (regions: number, reopenMs?: number) =>
      predictCosts(
        {
          settings: {},
          tables: [{ ...table, regions }],
          request: REQUEST,
          ...(reopenMs === undefined ? {} : { reopenedMs: new Map([[table.table, reopenMs]]) }),
        },
        measured,
      ).fenceMs;
    expect(of(400)).toBe(41_500);
    expect(of(400, 4_000)).toBe(13_500);
    expect(of(400, 20_000)).toBe(of(400));
    expect(of(400, 60_000)).toBe(91_500);
    // The master's own time.
    expect(of(1, 400)).toBe(of(1));
    const tables = [{ ...table, regions: 400 }];
    const both = predictCosts(
      { settings: {}, tables, request: REQUEST, reopenedMs: new Map([[table.table, 60_000]]) },
      measured,
    );
    expect(both.unfenceMs).toBeGreaterThanOrEqual(90_000);
  });

  test('a slow reopening: measured beats the rule of thumb', async () => {
    const { table } = await createStepsFixture();
    const predicted = predictCosts(
      { settings: {}, tables: [table], request: REQUEST },
      { ...measured, reopenMs: 20_000 },
    );
    expect(predicted).toMatchObject({ fenceMs: 20_000, unfenceMs: 20_000 });
  });
});

describe('a source that reopens regions in batches', () => {
  const settings = (most: number, pauseMs: number) => ({
    'hbase.reopen.table.regions.progressive.batch.size.max': String(most),
    'hbase.reopen.table.regions.progressive.batch.backoff.ms': String(pauseMs),
  });

  test.each([
    { what: 'off by default', set: {}, regions: 400, pausesMs: 0 },
    { what: 'a pause without a largest batch: all at once', set: settings(-1, 500), regions: 400, pausesMs: 0 },
    { what: 'batches of 1, 2, 4, 8, 10, 10, 5', set: settings(10, 500), regions: 40, pausesMs: 3_000 },
    { what: 'one region: nothing to wait for', set: settings(1, 500), regions: 1, pausesMs: 0 },
  ])('$what', ({ set, regions, pausesMs }) => {
    expect(predictReopenPausesMs(set, regions)).toBe(pausesMs);
  });

  test('a cutover that its pauses make too long: does not fit, and says which setting it is', async () => {
    const { table } = await createStepsFixture();
    const tables = [{ ...table, regions: 400 }];
    const quick = { reopenMs: 100, drainMs: 100, clocksMs: 0 };
    const forecast = toForecast(
      predictCosts({ settings: settings(1, 1_000), tables, request: REQUEST }, quick),
      300_000,
    );
    expect(forecast).toMatchObject({ fits: false, reason: expect.stringContaining('batch.size.max to -1') });
  });
});

describe('a table that sets its own batches', () => {
  const REOPEN = 'hbase.reopen.table.regions.progressive.batch';
  const SLOW = { [`${REOPEN}.size.max`]: '1', [`${REOPEN}.backoff.ms`]: '20000' };

  async function predictFor(version: string, attributes: Record<string, string>) {
    const fixture = await createStepsFixture({ traits: { version } });
    await fixture.replicate();
    await fixture.settle(fixture.old.cluster.alterTable(TABLE, { attributes }));
    return fixture.call(predictCutover, { run: fixture.run, tables: [fixture.table], ...ASKED });
  }

  test('the forecast counts its pauses, where HBase reads them', async () => {
    expect(await predictFor('2.6.4', SLOW)).toMatchObject({ fits: false, reason: expect.stringContaining('20.0 s') });
    expect(await predictFor('2.6.1', SLOW)).toMatchObject({ fits: true });
  });

  test('wins over its cluster: batches that it switches off cost nothing', async () => {
    const { table } = await createStepsFixture();
    const quick = { reopenMs: 0, drainMs: 0, clocksMs: 0 };
    const own = new Map([[TABLE, { [`${REOPEN}.size.max`]: '-1' }]]);
    const common = { settings: SLOW, tables: [table], request: REQUEST };
    expect(predictCosts(common, quick).pausesMs).toBe(20_000);
    expect(predictCosts({ ...common, ownSettings: own }, quick).pausesMs).toBe(0);
  });
});

const ASKED = { cells: {}, request: REQUEST, peerIds: [PEER_ID], windowCompareMs: 0, window: { held: 1 } };

describe('predictCutover', () => {
  test('a live system: rehearses without a fence and fits', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    const { run, table } = fixture;
    expect(await fixture.call(predictCutover, { run, tables: [table], ...ASKED })).toMatchObject({ fits: true });
    fixture.write('00', '61');
  });

  test('WALs of the last window: read as slowly as this run has measured', async () => {
    const fixture = await createStepsFixture();
    const { run, table } = fixture;
    await fixture.replicate();
    await fixture.call(openProofWindow, { run, window: { next: 1 } });
    for (let at = 0; at < 100; at += 1) fixture.write(toRow(at), 'cd');
    const predictPauseMs = async (rate: number): Promise<number> => {
      const window = { held: 1, rates: { source: rate, target: rate } };
      return (await fixture.call(predictCutover, { run, tables: [table], ...ASKED, window })).predictedPauseMs;
    };
    const quickMs = await predictPauseMs(1_000_000);
    // More than any drain may take.
    expect(await predictPauseMs(0.01)).toBeGreaterThan(quickMs + REQUEST.cutover.maxWritePauseMs);
  });

  test('a peer that ships nothing: refused, and says what is left', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    await fixture.settle(fixture.old.cluster.disablePeer(PEER_ID));
    fixture.write('00', '61');
    const { run, table } = fixture;
    const forecast = await fixture.call(predictCutover, { run, tables: [table], ...ASKED });
    expect(forecast.fits).toBe(false);
    expect(forecast.reason).toContain('from before the roll');
  });
});
