import fc from 'fast-check';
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

test('the large table of an estate comes first, with its share of two mappers for each server', () => {
  expect(share(ESTATE)).toEqual([23, ...Array(79).fill(12)]);
  expect(share([2_000])).toEqual([60]);
  expect(share([2_000], { servers: 3 })).toEqual([16]);
  expect(share([0, 10])).toEqual([10, 4]);
});

test('a cold giant leaves the busy tables their four mappers', () => {
  expect(share([4_700, 100, 100, 100])).toEqual([48, 4, 4, 4]);
});

test('what rounding leaves over does not lift the small tables above a larger one', () => {
  expect(share([102, 11, 10, 5, 5])).toEqual([46, 4, 4, 4, 4]);
});

test("the request's number counts if the user has set it or a bandwidth, if MapReduce is local, and for small tables", () => {
  expect(share([2_000], { hasMapperLimit: true })).toEqual([undefined]);
  expect(share([2_000], { copy: { bandwidthMb: 10 } })).toEqual([undefined]);
  expect(share([2_000], { framework: 'local' })).toEqual([undefined]);
  expect(share([4, 0])).toEqual([undefined, undefined]);
});

test('each table has four mappers, and no tables that can run together exceed the budget', () => {
  fc.assert(
    fc.property(fc.array(fc.nat(5_000)), fc.integer({ min: 1, max: 12 }), (sizes, parallelTables) => {
      const mappers = share([5, ...sizes], { copy: { parallelTables } }).toSorted((a, b) => b - a);
      expect(mappers.at(-1)).toBeGreaterThanOrEqual(4);
      expect(mappers.slice(0, parallelTables).reduce((a, b) => a + b)).toBeLessThanOrEqual(15 * parallelTables);
    }),
  );
});
