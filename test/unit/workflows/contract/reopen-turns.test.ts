import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { toReopenTurns } from '../../../../workflows/contract/reopen-turns.ts';

test('toReopenTurns: keeps the tables in order, and lets only small tables reopen together', async () => {
  const table = fc.record({ regions: fc.integer({ min: 1, max: 40 }), replicas: fc.integer({ min: 1, max: 3 }) });
  await fc.assert(
    fc.property(fc.array(table, { maxLength: 40 }), (tables) => {
      const turns = toReopenTurns(tables);
      expect(turns.flat()).toEqual(tables);
      const shared = turns.filter(({ length }) => length > 1);
      const reopening = shared.map((turn) => turn.reduce((sum, { regions, replicas }) => sum + regions * replicas, 0));
      expect(reopening.filter((regions) => regions > 32)).toEqual([]);
    }),
  );
});

test('toReopenTurns: a turn has at most eight tables', () => {
  const tables = Array.from({ length: 20 }, () => ({ regions: 1 }));
  expect(toReopenTurns(tables).map(({ length }) => length)).toEqual([8, 8, 4]);
});
