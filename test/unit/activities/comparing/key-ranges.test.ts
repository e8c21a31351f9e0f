import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { clipRanges, nextKey, joinRanges, toKeyRanges } from '../../../../activities/comparing/key-ranges.ts';

const region = (startKey: string, endKey: string) => ({ startKey, endKey });

describe('toKeyRanges', () => {
  test('regions: one range each, open at both ends', () => {
    expect(toKeyRanges([region('', '40'), region('40', '80'), region('80', '')])).toEqual([
      { startRow: '', stopRow: '40' },
      { startRow: '40', stopRow: '80' },
      { startRow: '80', stopRow: '' },
    ]);
  });

  test('a listing with a hole: the hole is covered all the same', () => {
    expect(toKeyRanges([region('', '40'), region('80', '')])).toEqual([
      { startRow: '', stopRow: '40' },
      { startRow: '40', stopRow: '80' },
      { startRow: '80', stopRow: '' },
    ]);
  });

  test('no region at all: the whole key space', () => {
    expect(toKeyRanges([])).toEqual([{ startRow: '', stopRow: '' }]);
  });

  test('property: every key is in exactly one range', () => {
    const hex = fc.uint8Array({ maxLength: 4 }).map((bytes) => Buffer.from(bytes).toString('hex'));
    fc.assert(
      fc.property(fc.array(fc.tuple(hex, hex)), hex, (pairs, key) => {
        const ranges = toKeyRanges(pairs.map(([startKey, endKey]) => region(startKey, endKey)));
        const holding = ranges.filter(({ startRow, stopRow }) => startRow <= key && (stopRow === '' || key < stopRow));
        expect(holding).toHaveLength(1);
      }),
    );
  });

  test('clipRanges: cuts what is half outside, and drops what is outside', () => {
    const ranges = toKeyRanges([region('', '40'), region('40', '80'), region('80', '')]);
    expect(clipRanges(ranges, {})).toEqual(ranges);
    expect(clipRanges(ranges, { startRow: '50', stopRow: '90' })).toEqual([
      { startRow: '50', stopRow: '80' },
      { startRow: '80', stopRow: '90' },
    ]);
    expect(clipRanges(ranges, { startRow: '40', stopRow: '4000' })).toEqual([{ startRow: '40', stopRow: '4000' }]);
  });

  test('nextKey: nothing fits between a row and it', () => {
    expect(nextKey('ff')).toBe('ff00');
  });
});

test.each([1, 5, 6, 7, 400])('%i ranges are joined to at most six, without a gap', (count) => {
  const keys = Array.from({ length: count - 1 }, (_, at) => (at + 1).toString(16).padStart(4, '0'));
  const joined = joinRanges(toKeyRanges(keys.map((startKey) => ({ startKey, endKey: '' }))), 6);
  expect(joined.length).toBeLessThanOrEqual(6);
  expect([...joined.map(({ startRow }) => startRow), '']).toEqual(['', ...joined.map(({ stopRow }) => stopRow)]);
});
