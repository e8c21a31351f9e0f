import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  assumeRehearsal,
  predictCosts,
  UNREHEARSED,
} from '../../../../../activities/migration/forecast/cutover-costs.ts';
import { toForecast } from '../../../../../activities/migration/forecast/forecast.ts';
import { forecastAttempt } from '../../../../../activities/migration/forecast/forecast-attempt.ts';
import { readReopening } from '../../../../../activities/migration/forecast/read-reopening.ts';
import { predictReopenPausesMs } from '../../../../../activities/migration/forecast/reopening.ts';
import { mintRetainingPeerId } from '../../../../../activities/migration/proof/wals/retaining-peers.ts';
import { openProofWindow } from '../../../../../activities/steps/migration/compare/open-proof-window.ts';
import { predictCutover } from '../../../../../activities/steps/migration/cutover/predict-cutover.ts';
import { createStepsFixture, PEER_ID, REQUEST, TABLE, toRow } from '../../steps/steps-fixture.ts';
import { createWave } from './waves.ts';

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
  test('fits a generous bound, with a guard deadline that leaves time to unfence within the bound', () => {
    const forecast = toForecast(costs, 30_000);
    expect(forecast).toMatchObject({ fits: true, predictedPauseMs: 4_000, predictedUnfenceMs: 1_000 });
    expect(forecast.guardDeadlineMs + forecast.predictedUnfenceMs).toBeLessThan(30_000);
  });

  test('refuses a bound that leaves no time for the unfence, and gives the reason', () => {
    const forecast = toForecast(costs, 5_000);
    expect(forecast.fits).toBe(false);
    expect(forecast.reason).toContain('fence 2.0 s + drain 1.0 s');
    expect(forecast.reason).toContain('it does not fit');
  });

  test('the suggested bound fits even if the next forecast is 10% longer', async () => {
    const time = fc.integer({ min: 0, max: 600_000 });
    await fc.assert(
      fc.property(time, time, (fenceMs, unfenceMs) => {
        const { neededBoundMs } = toForecast({ ...costs, fenceMs, unfenceMs }, 1_000);
        const slower = { ...costs, fenceMs: 1.1 * fenceMs, unfenceMs: 1.1 * unfenceMs };
        expect(toForecast(slower, neededBoundMs)).toMatchObject({ fits: true });
      }),
    );
  });

  test('the guard deadline is not negative if the bound is shorter than the unfence', () => {
    expect(toForecast({ ...costs, unfenceMs: 60_000 }, 10_000)).toMatchObject({ fits: false, guardDeadlineMs: 0 });
  });
});

describe('predictCosts', () => {
  const rehearsed = { reopenMs: 0, drainMs: 100, clocksMs: -50 };

  test.each([
    { tables: 12, regions: 11 },
    { tables: 14, regions: 10 },
    { tables: 4, regions: 40 },
    { tables: 43, regions: 1 },
  ])('$tables tables of $regions regions on one server fit the default bound', (shape) => {
    expect(toForecast(predictCosts(createWave(shape), UNREHEARSED), 30_000)).toMatchObject({ fits: true });
  });

  test('predicts at least the times measured on a real cluster for 300 tables of one region', () => {
    const { fenceMs, compareMs, unfenceMs } = predictCosts(createWave({ tables: 300, regions: 1 }), rehearsed);
    expect(fenceMs).toBeGreaterThan(40_000);
    expect(compareMs).toBeGreaterThan(10_000);
    expect(unfenceMs).toBeGreaterThan(55_000);
  });

  test('compare: uses the duration of the last window, unless every table is compared in full', () => {
    const of = (sizeBytes, windowCompareMs) =>
      predictCosts({ ...createWave({ sizeBytes }), windowCompareMs }, rehearsed).compareMs;
    expect(of(1e10, 7_000)).toBe(7_000);
    expect(of(1e10, 0)).toBeLessThan(7_000);
    expect(of(1_000, 7_000)).toBe(of(1_000, 0));
  });

  test('compare: is fast for regions of a few rows, although their server reports 1 MB for each', () => {
    const wave = createWave({ tables: 12, regions: 11, sizeBytes: 11 * 1024 ** 2 });
    const cells = Object.fromEntries(wave.tables.map(({ table }) => [table, 500]));
    expect(predictCosts({ ...wave, cells }, rehearsed).compareMs).toBeLessThan(1_000);
  });

  test('compare: a table with few but large cells is predicted from its bytes, not from its cell count', () => {
    const of = (sizeBytes, cells) =>
      predictCosts({ ...createWave({ sizeBytes }), cells: { t0: cells } }, rehearsed).compareMs;
    expect(of(15_000_000, 150)).toBeGreaterThan(of(15_000, 150));
    expect(of(15_000_000_000, 15_000)).toBe(of(15_000_000_000, 15_000_000));
  });

  test('a fence in HBase takes longer with more regions, but the fence `command` does not', () => {
    const of = (regions, fence) => predictCosts(createWave({ regions, fence }), rehearsed);
    expect(of(1_000, 'readonly').fenceMs).toBeGreaterThan(of(10, 'readonly').fenceMs);
    expect(of(1_000, 'disable').fenceMs).toBeGreaterThan(of(1_000, 'readonly').fenceMs);
    expect(of(1_000, 'command').fenceMs).toBe(of(10, 'command').fenceMs);
    expect(of(10, 'readonly').clocksMs).toBe(0);
  });

  test('a hold takes longer with more servers, with more regions, and with a longer round trip', () => {
    const of = ({ servers = 1, regions = 1, roundTripMs = 1 }) => {
      const wave = createWave({ fence: 'hold', tables: 20, regions, sizeBytes: 1e10 });
      return toForecast(predictCosts(wave, assumeRehearsal(servers, roundTripMs)), 30_000).predictedPauseMs;
    };
    for (const larger of [{ servers: 30 }, { regions: 150 }, { roundTripMs: 40 }])
      expect(of(larger) - of({})).toBeGreaterThan(1_000);
  });

  test('no fence or unfence is predicted to be faster than the reopening of the marker table', () => {
    const { fenceMs, unfenceMs } = predictCosts(createWave({}), { ...rehearsed, reopenMs: 20_000 });
    expect(Math.min(fenceMs, unfenceMs)).toBeGreaterThanOrEqual(20_000);
  });
});

describe('forecastAttempt', () => {
  const wave = createWave({ tables: 12, regions: 11 });
  const afterStall = { ...wave, reopening: { ...wave.reopening, slowdown: 3, scopeSlowdown: 1 } };

  test('after a slow READONLY fence, the next cutover is refused but a rehearsal is allowed', () => {
    expect(forecastAttempt(afterStall, UNREHEARSED)).toMatchObject({ fits: false, canRehearse: true });
    expect(forecastAttempt({ ...afterStall, isRehearsal: true }, UNREHEARSED).fits).toBe(true);
  });

  test.each([
    { scopeSlowdown: 3, fits: true },
    { scopeSlowdown: 30, fits: false },
  ])('after scope changes that were $scopeSlowdown times too slow, a rehearsal is allowed: $fits', (slow) => {
    const input = { ...wave, reopening: { ...wave.reopening, slowdown: slow.scopeSlowdown } };
    expect(forecastAttempt(input, UNREHEARSED).fits).toBe(false);
    expect(forecastAttempt({ ...input, isRehearsal: true }, UNREHEARSED).fits).toBe(slow.fits);
  });

  test('a rehearsal uses the measured time of the unfence, as long as that leaves room for its pause', () => {
    const rehearsedPause = { fenceMs: 20_000, drainMs: 0, restMs: 0, unfenceMs: 12_000 };
    const input = { ...createWave({ fence: 'hold' }), rehearsedPause, isRehearsal: true };
    expect(forecastAttempt(input, UNREHEARSED)).toMatchObject({ fits: true, predictedUnfenceMs: 12_000 });
  });
});

describe('a source that reopens regions in batches', () => {
  const settings = (most: number, pauseMs: number) => ({
    'hbase.reopen.table.regions.progressive.batch.size.max': String(most),
    'hbase.reopen.table.regions.progressive.batch.backoff.ms': String(pauseMs),
  });

  test.each([
    { what: 'off by default', set: {}, regions: 400, pausesMs: 0 },
    {
      what: 'a pause without a maximum batch size: all regions reopen at once',
      set: settings(-1, 500),
      regions: 400,
      pausesMs: 0,
    },
    { what: 'batches of 1, 2, 4, 8, 10, 10, 5', set: settings(10, 500), regions: 40, pausesMs: 3_000 },
    { what: 'one region: nothing to wait for', set: settings(1, 500), regions: 1, pausesMs: 0 },
  ])('predicts the pauses between batches: $what', ({ set, regions, pausesMs }) => {
    expect(predictReopenPausesMs(set, regions)).toBe(pausesMs);
  });

  test('a cutover does not fit if the pauses make it too long, and the reason names the setting', () => {
    const wave = createWave({ regions: 400, pausesMs: predictReopenPausesMs(settings(1, 1_000), 400) });
    const forecast = toForecast(predictCosts(wave, UNREHEARSED), 300_000);
    expect(forecast).toMatchObject({ fits: false, reason: expect.stringContaining('batch.size.max to -1') });
  });
});

describe('a table with its own settings for reopening in batches', () => {
  const REOPEN = 'hbase.reopen.table.regions.progressive.batch';
  const SLOW = { [`${REOPEN}.size.max`]: '1', [`${REOPEN}.backoff.ms`]: '20000' };

  async function predictFor(version: string, attributes: Record<string, string>) {
    const fixture = await createStepsFixture({ traits: { version } });
    await fixture.replicate();
    await fixture.settle(fixture.old.cluster.alterTable(TABLE, { attributes }));
    return fixture.call(predictCutover, { run: fixture.run, tables: [fixture.table], ...ASKED });
  }

  test("has its pauses counted only on HBase versions that read the table's settings", async () => {
    expect(await predictFor('2.6.4', SLOW)).toMatchObject({ fits: false, reason: expect.stringContaining('20.0 s') });
    expect(await predictFor('2.6.1', SLOW)).toMatchObject({ fits: true });
  });

  test('overrides its cluster, and has no pauses if it switches batches off', async () => {
    const source = {
      readFacts: async () => ({ settings: SLOW, version: '2.6.4' }),
      listRegions: async () => [{ server: 'rs1' }, { server: 'rs1' }],
      readTable: async (table) => ({ attributes: table === 'own' ? { [`${REOPEN}.size.max`]: '-1' } : {} }),
    };
    const { tables } = await readReopening(source, {
      tables: ['own', 'plain'].map((table) => ({ table, regions: 2 })),
    });
    expect([tables.get('own').pausesMs, tables.get('plain').pausesMs]).toEqual([0, 20_000]);
  });
});

const ASKED = { cells: {}, request: REQUEST, peerIds: [PEER_ID], windowCompareMs: 0, window: { held: 1 } };

describe('predictCutover', () => {
  test('rehearses on a running replication without a fence, and predicts that the cutover fits', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    const { run, table } = fixture;
    expect(await fixture.call(predictCutover, { run, tables: [table], ...ASKED })).toMatchObject({ fits: true });
    fixture.write('00', '61');
  });

  test('predicts the time to read the WALs of the last window from the rate that the run measured', async () => {
    const fixture = await createStepsFixture();
    const { run } = fixture;
    const table = { ...fixture.table, sizeBytes: 1e10 };
    await fixture.replicate();
    await fixture.call(openProofWindow, { run, window: { next: 1 } });
    for (let at = 0; at < 100; at += 1) fixture.write(toRow(at), 'cd');
    const predictPauseMs = async (rate: number, purpose = {}): Promise<number> => {
      const window = { held: 1, rates: { source: rate, target: rate } };
      return (await fixture.call(predictCutover, { run, tables: [table], ...ASKED, window, ...purpose }))
        .predictedPauseMs;
    };
    const quickMs = await predictPauseMs(1_000_000);
    // More than any drain may take.
    expect(await predictPauseMs(0.01)).toBeGreaterThan(quickMs + REQUEST.cutover.maxWritePauseMs);
    // An approval renews the proofs first, so these WALs are not left for the fence.
    expect(await predictPauseMs(0.01, { isPreview: true })).toBeLessThan(REQUEST.cutover.maxWritePauseMs);
  });

  test.each([
    { provenInMs: 4_000, fits: true },
    { provenInMs: 25_000, fits: false },
  ])('with 25 s of summed WALs that are proven in $provenInMs ms, only the last seconds count', async (asked) => {
    const fixture = await createStepsFixture();
    const { run, old, settle } = fixture;
    const table = { ...fixture.table, sizeBytes: 1e10 };
    await fixture.replicate();
    await settle(old.cluster.rollWals());
    await fixture.call(openProofWindow, { run, window: { next: 1 } });
    for (let at = 0; at < 100; at += 1) {
      fixture.write(toRow(at), 'cd');
      await fixture.clock.runFor(250);
    }
    await settle(old.cluster.rollWals());
    await fixture.clock.runFor(1_000);
    const held = await settle(old.cluster.listHeldWals(mintRetainingPeerId(run.runId, 1)));
    const walBytes = 2 * held.flatMap(({ wals }) => wals).reduce((sum, { bytes }) => sum + bytes, 0);
    // A long flush has left far more to prove than the bound allows.
    const input = { run, tables: [table], ...ASKED, windowCompareMs: 28_000 };
    const window = { held: 1, walBytes, lookMs: asked.provenInMs };
    expect(await fixture.call(predictCutover, { ...input, window })).toMatchObject({ fits: false });
    const forecast = await fixture.call(predictCutover, { ...input, window: { ...window, isSummed: true } });
    expect(forecast).toMatchObject({ fits: asked.fits });
  });

  test('refuses the cutover if the peer ships nothing, and says which WALs are left', async () => {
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
