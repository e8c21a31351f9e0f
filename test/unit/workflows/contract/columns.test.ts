import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { fromColumns, toColumns } from '../../../../workflows/contract/columns.ts';

const asSent = (value) => JSON.parse(JSON.stringify(value));

test('any list of objects is the same after it was sent by column', async () => {
  const key = fc.constantFrom('table', 'same', 'each', 'nested', 'count', 'columns');
  const { row } = fc.letrec((tie) => ({
    row: fc.dictionary(key, tie('cell'), { maxKeys: 4 }),
    cell: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(undefined, null, 0, '', 'a', true),
      tie('row'),
      fc.array(fc.integer()),
    ),
  }));
  await fc.assert(
    fc.property(fc.array(row), (rows) => {
      expect(fromColumns(asSent(toColumns(rows)))).toEqual(asSent(rows));
    }),
  );
});

test('keys and shared values are stored once, also in nested objects', () => {
  const rows = ['a', 'b', 'c'].map((table) => ({ table, verification: { result: 'equal', table } }));
  expect(JSON.stringify(toColumns(rows)).match(/equal|verification/g)).toEqual(['verification', 'equal']);
});
