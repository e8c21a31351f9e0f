import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { shareMappers } from '../../../../activities/copying/share-mappers.ts';

const GB = 1024 ** 3;
const ESTATE = [...Array(79).fill(38), 2_000];

function share(sizesGb, { servers = 30, copy = {}, hasMapperLimit = false, framework = 'yarn' } = {}) {
  const facts = { liveServers: Array(servers).fill('rs'), settings: { 'mapreduce.framework.name': framework } };
  const request = { copy: { mappers: 4, parallelTables: 4, bandwidthMb: 0, ...copy } };
  const tables = sizesGb.map((size) => ({ sizeBytes: size * GB }));
  return shareMappers(tables, { request, facts, hasMapperLimit }).map(({ mappers }) => mappers);
}

test('the largest table comes first and gets the largest share of two mappers per server', () => {
  expect(share(ESTATE)).toEqual([23, ...Array(79).fill(12)]);
  expect(share([2_000])).toEqual([60]);
  expect(share([2_000], { servers: 3 })).toEqual([16]);
  expect(share([0, 10])).toEqual([10, 4]);
});

test('one huge table still leaves four mappers for each of the other tables', () => {
  expect(share([4_700, 100, 100, 100])).toEqual([48, 4, 4, 4]);
});

test('mappers left over by rounding do not give a small table more than a larger table', () => {
  expect(share([102, 11, 10, 5, 5])).toEqual([46, 4, 4, 4, 4]);
});

test('keeps the requested mappers with a mapper or bandwidth limit, local MapReduce, or small tables', () => {
  expect(share([2_000], { hasMapperLimit: true })).toEqual([undefined]);
  expect(share([2_000], { copy: { bandwidthMb: 10 } })).toEqual([undefined]);
  expect(share([2_000], { framework: 'local' })).toEqual([undefined]);
  expect(share([4, 0])).toEqual([undefined, undefined]);
});

test('each table gets at least four mappers, and tables that run together stay within the budget', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(5_000)), fc.integer({ min: 1, max: 12 }), (sizes, parallelTables) => {
      const mappers = share([5, ...sizes], { copy: { parallelTables } }).toSorted((a, b) => b - a);
      expect(mappers.at(-1)).toBeGreaterThanOrEqual(4);
      expect(mappers.slice(0, parallelTables).reduce((a, b) => a + b)).toBeLessThanOrEqual(15 * parallelTables);
    }),
  );
});
