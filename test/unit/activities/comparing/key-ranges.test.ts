import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { clipRanges, nextKey, joinRanges, toKeyRanges } from '../../../../activities/comparing/key-ranges.ts';

const region = (startKey: string, endKey: string) => ({ startKey, endKey });

describe('toKeyRanges', () => {
  test('returns one range for each region, with the first and the last unbounded', () => {
    expect(toKeyRanges([region('', '40'), region('40', '80'), region('80', '')])).toEqual([
      { startRow: '', stopRow: '40' },
      { startRow: '40', stopRow: '80' },
      { startRow: '80', stopRow: '' },
    ]);
  });

  test('covers a hole in the list of regions', () => {
    expect(toKeyRanges([region('', '40'), region('80', '')])).toEqual([
      { startRow: '', stopRow: '40' },
      { startRow: '40', stopRow: '80' },
      { startRow: '80', stopRow: '' },
    ]);
  });

  test('returns the whole key space if there are no regions', () => {
    expect(toKeyRanges([])).toEqual([{ startRow: '', stopRow: '' }]);
  });

  test('property: every key is in exactly one range', async () => {
    const hex = fc.uint8Array({ maxLength: 4 }).map((bytes) => Buffer.from(bytes).toString('hex'));
    await fc.assert(
      fc.property(fc.array(fc.tuple(hex, hex)), hex, (pairs, key) => {
        const ranges = toKeyRanges(pairs.map(([startKey, endKey]) => region(startKey, endKey)));
        const holding = ranges.filter(({ startRow, stopRow }) => startRow <= key && (stopRow === '' || key < stopRow));
        expect(holding).toHaveLength(1);
      }),
    );
  });

  test('clipRanges: trims ranges that cross the bounds, and drops ranges outside them', () => {
    const ranges = toKeyRanges([region('', '40'), region('40', '80'), region('80', '')]);
    expect(clipRanges(ranges, {})).toEqual(ranges);
    expect(clipRanges(ranges, { startRow: '50', stopRow: '90' })).toEqual([
      { startRow: '50', stopRow: '80' },
      { startRow: '80', stopRow: '90' },
    ]);
    expect(clipRanges(ranges, { startRow: '40', stopRow: '4000' })).toEqual([{ startRow: '40', stopRow: '4000' }]);
  });

  test('nextKey: returns the smallest key after a row', () => {
    expect(nextKey('ff')).toBe('ff00');
  });
});

test.each([1, 5, 6, 7, 400])('%i ranges are joined to at most six, without a gap', (count) => {
  const keys = Array.from({ length: count - 1 }, (_, at) => (at + 1).toString(16).padStart(4, '0'));
  const joined = joinRanges(toKeyRanges(keys.map((startKey) => ({ startKey, endKey: '' }))), 6);
  expect(joined.length).toBeLessThanOrEqual(6);
  expect([...joined.map(({ startRow }) => startRow), '']).toEqual(['', ...joined.map(({ stopRow }) => stopRow)]);
});
