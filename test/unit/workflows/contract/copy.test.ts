import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { shareBandwidth, toTablePace } from '../../../../workflows/contract/copy.ts';

describe('shareBandwidth', () => {
  test.each([
    ['no total limit', { mappers: 4, parallelTables: 4 }, { mappers: 4, bandwidthMb: 0, parallelTables: 4 }],
    [
      'a total that is enough for all',
      { totalBandwidthMb: 100, mappers: 4 },
      { mappers: 4, bandwidthMb: 6, parallelTables: 4 },
    ],
    [
      'a total that is too small for all mappers',
      { totalBandwidthMb: 6 },
      { mappers: 1, bandwidthMb: 1, parallelTables: 4 },
    ],
    [
      'a total that is too small for all tables',
      { totalBandwidthMb: 3 },
      { mappers: 1, bandwidthMb: 1, parallelTables: 3 },
    ],
    ['a lower limit per mapper', { totalBandwidthMb: 100, bandwidthMb: 2 }, { bandwidthMb: 2 }],
  ])('shares the bandwidth with %s', (_what, given, shared) => {
    expect(shareBandwidth({ mappers: 4, bandwidthMb: 0, parallelTables: 4, ...given }, 9)).toMatchObject(shared);
  });

  test('gives a single table the whole bandwidth', () => {
    const limits = { mappers: 4, bandwidthMb: 0, parallelTables: 4, totalBandwidthMb: 100 };
    expect(shareBandwidth(limits, 1)).toMatchObject({ mappers: 4, bandwidthMb: 25, parallelTables: 1 });
  });

  test('for any limits, all copies together stay within the total, and at least one can run', async () => {
    const upTo = (max: number) => fc.integer({ min: 1, max });
    await fc.assert(
      fc.property(
        upTo(1_000),
        upTo(64),
        upTo(5_000),
        upTo(100),
        (mappers, parallelTables, totalBandwidthMb, tables) => {
          const shared = shareBandwidth({ mappers, bandwidthMb: 0, parallelTables, totalBandwidthMb }, tables);
          const sum = shared.mappers * shared.bandwidthMb * shared.parallelTables;
          expect(sum).toBeGreaterThan(0);
          expect(sum).toBeLessThanOrEqual(totalBandwidthMb);
        },
      ),
    );
  });
});

test('toTablePace: the share of a large table never exceeds a total, and wastes at most a tenth more of it', () => {
  for (let totalBandwidthMb = 1; totalBandwidthMb < 3_000; totalBandwidthMb += 7) {
    const limits = { mappers: 4, bandwidthMb: 0, parallelTables: 4, totalBandwidthMb };
    const plain = shareBandwidth(limits, 9);
    const { mappers, bandwidthMb } = toTablePace(limits, { tables: 9, mappers: 60 });
    expect(mappers * bandwidthMb * plain.parallelTables).toBeLessThanOrEqual(totalBandwidthMb);
    expect(mappers * bandwidthMb).toBeGreaterThanOrEqual(0.9 * plain.mappers * plain.bandwidthMb);
  }
});
