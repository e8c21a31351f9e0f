import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { forecastPlan } from '../../../../../activities/migration/forecast/forecast-plan.ts';
import { REQUEST } from '../../steps/steps-fixture.ts';

const PHOENIX = { coprocessor$1: '|org.apache.phoenix.coprocessor.ScanRegionObserver|805306366|' };

/** @param regions of each table, by its name. All of them are on one server. */
function forecast(regions, { cutover = {}, ofPhoenix = [], disabled = [] } = {}) {
  const sourceFacts = {
    settings: {},
    version: '2.4.17',
    liveServers: ['rs1'],
    rootDir: 'hdfs://nn/hbase',
    homeDir: 'hdfs://nn/user/hbase',
  };
  const source = {
    readFacts: async () => sourceFacts,
    listRegions: async (table) => Array.from({ length: regions[table] }, () => ({ server: 'rs1' })),
  };
  const names = Object.keys(regions);
  return forecastPlan(source, {
    tables: names.map((table) => ({
      table,
      regions: regions[table],
      sizeBytes: 0,
      ...(disabled.includes(table) && { disabled: true }),
    })),
    facts: {
      request: { ...REQUEST, cutover: { ...REQUEST.cutover, maxWritePauseMs: 30_000, ...cutover } },
      source: { facts: sourceFacts },
      tables: names.map((table) => ({ table, source: { attributes: ofPhoenix.includes(table) ? PHOENIX : {} } })),
    },
  });
}

test('a wave that fits gets no advice, and its disabled tables do not count', async () => {
  const { pauseForecast, waves, busiestServer } = await forecast({ a: 20, off: 5_000 }, { disabled: ['off'] });
  expect(pauseForecast).toMatchObject({ fits: true, tables: 1, isMeasured: false, maxWritePauseMs: 30_000 });
  expect([pauseForecast.neededBoundMs, waves, busiestServer.regions]).toEqual([undefined, undefined, 20]);
});

test('a wave that does not fit gets a forecast for the fence `hold`, if that fence is possible', async () => {
  const { holdPauseMs } = (await forecast({ a: 5_000 })).pauseForecast;
  const held = await forecast({ a: 5_000 }, { cutover: { fence: 'hold' } });
  expect(held.pauseForecast).toMatchObject({ fits: true, predictedPauseMs: holdPauseMs });
  for (const { pauseForecast } of [await forecast({ a: 5_000 }, { ofPhoenix: ['a'] }), await forecast({ a: 20 })])
    expect(pauseForecast.holdPauseMs).toBeUndefined();
});

test("a fence by the application's command reopens no regions", async () => {
  const planned = await forecast({ a: 5_000 }, { cutover: { fence: 'command' } });
  expect(planned).toMatchObject({ pauseForecast: { fits: true }, busiestServer: undefined });
});

test('the suggested waves contain each table once, and each wave fits when it is planned by itself', async () => {
  const sizes = fc.array(fc.integer({ min: 1, max: 400 }), { minLength: 8, maxLength: 30 });
  await fc.assert(
    fc.property(sizes, async (counts) => {
      const regions = Object.fromEntries([1, 900, ...counts].map((count, at) => [`t${at}`, count]));
      const { pauseForecast, waves } = await forecast(regions);
      const withBound = await forecast(regions, { cutover: { maxWritePauseMs: pauseForecast.neededBoundMs } });
      expect([pauseForecast.fits, withBound.pauseForecast.fits]).toEqual([false, true]);
      expect(waves.flatMap(({ tables }) => tables).toSorted()).toEqual(Object.keys(regions).toSorted());
      for (const { tables, neededBoundMs = 30_000 } of waves) {
        const wave = Object.fromEntries(tables.map((table) => [table, regions[table]]));
        const alone = await forecast(wave, { cutover: { maxWritePauseMs: neededBoundMs } });
        expect(alone.pauseForecast.fits).toBe(true);
        expect(neededBoundMs === 30_000 || tables.length === 1).toBe(true);
      }
    }),
    { numRuns: 20 },
  );
});

const listWaves = async (...input) => (await forecast(...input)).waves.map(({ tables }) => tables);

test('a namespace that fits alone stays whole, although its first table would fit into the wave before', async () => {
  expect(await listWaves({ 'a:1': 100, 'b:1': 10, 'b:2': 100, 'c:1': 5, 'a:2': 10 })).toEqual([
    ['a:1', 'a:2'],
    ['b:1', 'b:2', 'c:1'],
  ]);
});

test('only a namespace that does not fit alone is divided', async () => {
  expect(await listWaves({ 'a:1': 120, 'b:1': 120, 'b:2': 120, 'c:1': 10, 'c:2': 100 })).toEqual([
    ['a:1'],
    ['b:1'],
    ['b:2'],
    ['c:1', 'c:2'],
  ]);
});

test('the wave of the Phoenix tables includes the rest of their namespaces if that fits', async () => {
  const ofPhoenix = ['SYSTEM:CATALOG', 'b:T'];
  expect(await listWaves({ 'SYSTEM:CATALOG': 1, 'a:1': 120, 'b:T': 100, 'b:plain': 10 }, { ofPhoenix })).toEqual([
    ['SYSTEM:CATALOG', 'b:T', 'b:plain'],
    ['a:1'],
  ]);
});

test('Phoenix tables stay in one wave', async () => {
  const { waves } = await forecast(
    { 'SYSTEM.CATALOG': 1, big: 900, T1: 500, T2: 500, plain: 1 },
    { ofPhoenix: ['SYSTEM.CATALOG', 'T1', 'T2'] },
  );
  expect(waves.map(({ tables }) => tables)).toEqual([['plain'], ['SYSTEM.CATALOG', 'T1', 'T2'], ['big']]);
});

test('if no table can meet the bound, the forecast suggests a larger bound and no waves', async () => {
  const { pauseForecast, waves } = await forecast({ a: 1, b: 1 }, { cutover: { maxWritePauseMs: 3_000 } });
  expect(pauseForecast).toMatchObject({ fits: false, neededBoundMs: expect.any(Number) });
  expect(waves).toBeUndefined();
});
