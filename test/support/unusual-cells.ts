import { onClusters, type UnusualTable, withCells } from './unusual-table.ts';

export const UNUSUAL_CELLS: UnusualTable[] = [
  withCells('no row', 0, []),
  withCells('rows in one region of three only', 1, [{ row: '10' }], ['40', '80']),
  withCells('one region', 2, [{ row: '00' }, { row: 'ffff' }], []),
  withCells(
    'thirty regions',
    30,
    Array.from({ length: 30 }, (_, index) => ({ row: (index * 8).toString(16).padStart(2, '0') })),
    Array.from({ length: 29 }, (_, index) => ((index + 1) * 8).toString(16).padStart(2, '0')),
  ),
  withCells('a row at the start of its region', 3, [{ row: '80' }, { row: '7f' }, { row: '7fff' }]),
  withCells('a row key of 4,000 bytes', 1, [{ row: '61'.repeat(4_000) }]),
  withCells('no qualifier', 1, [{ row: '10', qualifier: '' }]),
  withCells('no value', 1, [{ row: '10', value: '' }]),
  withCells('a boundary between family and qualifier that is not seen in the bytes', 2, [
    { row: '10', family: 'd', qualifier: '7878' },
    { row: '10', family: 'dx', qualifier: '78' },
  ]),
  withCells('the first millisecond', 1, [{ row: '10', timestampMs: 1 }]),
  withCells('a time in a century', 1, [{ row: '10', timestampMs: 4_900_000_000_000 }]),
  withCells('times in nanoseconds, up to 2^53', 1, [{ row: '10', timestampMs: 9_007_199_254_740_000 }]),
  withCells('two values of one time', 1, [
    { row: '10', timestampMs: 5, value: '01' },
    { row: '10', timestampMs: 5, value: '02' },
  ]),
  withCells(
    'more versions than are kept',
    3,
    [1, 2, 3, 4, 5].map((timestampMs) => ({ row: '10', timestampMs, value: `0${timestampMs}` })),
  ),
  withCells('a deleted version', 1, [
    { row: '10', timestampMs: 5, value: '01' },
    { row: '10', timestampMs: 6, value: '02' },
    { row: '10', timestampMs: 6, type: 'delete' },
  ]),
  withCells('a deleted column beside one that lives', 1, [
    { row: '10', timestampMs: 5 },
    { row: '10', timestampMs: 5, qualifier: '62' },
    { row: '10', timestampMs: 9, type: 'delete-column' },
  ]),
  withCells('only deleted rows', 0, [
    { row: '10', timestampMs: 5 },
    { row: '10', timestampMs: 9, type: 'delete-family' },
  ]),
  withCells('a delete that is older than what it meant', 1, [
    { row: '10', timestampMs: 9 },
    { row: '10', timestampMs: 5, type: 'delete-family' },
  ]),
  withCells('a delete of a time to come', 1, [
    { row: '10', timestampMs: 9 },
    { row: '10', timestampMs: 4_900_000_000_000, type: 'delete-family' },
    { row: '11' },
  ]),
  withCells(
    'a thousand columns',
    1_000,
    Array.from({ length: 1_000 }, (_, index) => ({ row: '10', qualifier: (0x10_00 + index).toString(16) })),
  ),
  withCells('a value of 3 MB', 1, [{ row: '10', value: '61'.repeat(3_000_000) }]),
  withCells(
    'regions between bytes that are no text',
    4,
    [{ row: '00' }, { row: '0001' }, { row: 'ff' }, { row: 'ffff' }],
    ['0000', 'ff', 'ffff00'],
  ),
  withCells('the time zero', 1, [{ row: '10', timestampMs: 0 }]),
  ...[
    withCells('reversed times, above 2^53', 2, [
      { row: '10', timestampMs: 9_223_370_276_854_775_807n },
      { row: '10', timestampMs: 9_223_370_276_854_775_806n },
    ]),
    withCells('the last time there is before now becomes it', 1, [
      { row: '10', timestampMs: 9_223_372_036_854_775_806n },
    ]),
    withCells('a row key of 32,000 bytes', 1, [{ row: '61'.repeat(32_000) }]),
    withCells('a deleted version of a family', 1, [
      { row: '10', timestampMs: 5 },
      { row: '10', timestampMs: 6 },
      { row: '10', timestampMs: 6, type: 'delete-family-version' },
    ]),
    // Each increment writes a version.
    withCells('a counter', 2, [
      { row: '10', type: 'increment' },
      { row: '10', type: 'increment' },
    ]),
    withCells('a cell with a time to live of its own', 1, [{ row: '10', type: 'expiring' }]),
  ].map(onClusters),
];
