import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  alignChunks,
  type ChunkDigest,
  cutRange,
  parseChunks,
  toRangeWork,
} from '../../../../activities/comparing/range-digests.ts';

const RANGE = { startRow: '', stopRow: '' };

/** Rows by key; a chunk ends at a row whose value is large, as it does by a row's size. */
function toChunks(rows: ReadonlyMap<string, number>): ChunkDigest[] {
  const chunks: ChunkDigest[] = [];
  let open: [string, number][] = [];
  const end = (): void => {
    const lastRow = open.at(-1)?.[0];
    if (lastRow !== undefined)
      chunks.push({ lastRow, rows: open.length, cells: open.length, digest: JSON.stringify(open) });
    open = [];
  };
  for (const row of [...rows].toSorted(([a], [b]) => (a < b ? -1 : 1))) {
    open.push(row);
    if (row[1] > 6) end();
  }
  end();
  return chunks;
}

const key = fc.integer({ min: 0, max: 255 }).map((byte) => byte.toString(16).padStart(2, '0'));
const table = fc.array(fc.tuple(key, fc.nat(9)), { maxLength: 40 }).map((rows) => new Map(rows));
const changes = fc.array(fc.tuple(key, fc.option(fc.nat(9))), { maxLength: 4 });

test('alignChunks puts every differing row into a range to check, and counts all other rows once', async () => {
  await fc.assert(
    fc.property(table, changes, (source, changed) => {
      const target = new Map(source);
      for (const [row, value] of changed) {
        if (value === null) target.delete(row);
        else target.set(row, value);
      }
      const { equal, different } = alignChunks(RANGE, { onSource: toChunks(source), onTarget: toChunks(target) });
      const isLookedAt = (row: string): boolean =>
        different.some(({ startRow, stopRow }) => row >= startRow && (stopRow === '' || row < stopRow));
      const rows = [...new Set([...source.keys(), ...target.keys()])];
      for (const row of rows) if (source.get(row) !== target.get(row)) expect(isLookedAt(row)).toBe(true);
      expect(equal.rows).toBe(rows.filter((row) => !isLookedAt(row)).length);
      if (rows.every((row) => source.get(row) === target.get(row))) expect(different).toEqual([]);
    }),
  );
});

test("parseChunks reads one chunk from each line of a mapper's file, and none from an empty file", () => {
  expect(parseChunks('6101 12 30 4096 ab\n62 1 2 70 cd\n')).toEqual([
    { lastRow: '6101', rows: 12, cells: 30, bytes: 4096, digest: 'ab' },
    { lastRow: '62', rows: 1, cells: 2, bytes: 70, digest: 'cd' },
  ]);
  expect(parseChunks('')).toEqual([]);
});

test('toRangeWork passes on a mapper limit, and omits the field if no limit is set', () => {
  const read = { table: 't', folder: '/f', ranges: [], chunkBytes: 1, sizeBytes: 0 };
  expect(toRangeWork({ ...read, mappers: 8 })).toMatchObject({ mappers: 8 });
  expect(toRangeWork({ ...read, mappers: undefined })).not.toHaveProperty('mappers');
});

test.each([
  { gigabytes: 0, ranges: 0, allowed: 32, mappers: 0 },
  { gigabytes: 5, ranges: 4, allowed: 32, mappers: 1 },
  { gigabytes: 20, ranges: 4, allowed: 32, mappers: 4 },
  { gigabytes: 100, ranges: 1_000, allowed: undefined, mappers: 25 },
  { gigabytes: 600, ranges: 320, allowed: 32, mappers: 32 },
  { gigabytes: 1_100, ranges: 640, allowed: 32, mappers: 64 },
  { gigabytes: 5_000, ranges: 3_000, allowed: 32, mappers: 158 },
])('$ranges ranges of $gigabytes GB in total get $mappers mappers if $allowed may run at once', (row) => {
  const ranges = Array.from({ length: row.ranges }, (_, at) => ({ name: `r${at}`, startRow: '', stopRow: '' }));
  const sizes = { sizeBytes: row.gigabytes * 1024 ** 3, mappers: row.allowed };
  const { tasksPerMapper = 1 } = toRangeWork({ table: 't', folder: '/f', chunkBytes: 1, ranges, ...sizes });
  expect(Math.ceil(row.ranges / tasksPerMapper)).toBe(row.mappers);
});

test.each([
  { rows: 1_000_000, bytes: 1 },
  { rows: 1, bytes: 600_000_000 },
])('cutRange: pairs chunks of $rows rows and $bytes bytes into pieces that cover the range', (size) => {
  const chunks = ['11', '12', '13', '14', '15', '16'].map((lastRow) => ({ lastRow, cells: 1, digest: '', ...size }));
  expect(cutRange({ startRow: '10', stopRow: '' }, chunks)).toEqual([
    { startRow: '10', stopRow: '1200' },
    { startRow: '1200', stopRow: '1400' },
    { startRow: '1400', stopRow: '' },
  ]);
});
