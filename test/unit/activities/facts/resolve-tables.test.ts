import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { resolveTables } from '../../../../activities/facts/resolve-tables.ts';

const resolve = (patterns: string[], existing: string[]) => resolveTables(patterns, { existing, cluster: 'old' });

test("resolveTables: of the namespace backup, only the tables of HBase's own backup are left out", () => {
  const existing = ['backup:orders', 'backup:system', 'backup:system_bulk', 'hbase:meta'];
  expect(resolve(['*:*'], existing).tables).toEqual(['backup:orders']);
});

test('resolveTables: a star stands for any characters', async () => {
  const word = (...letters: string[]) => fc.string({ unit: fc.constantFrom(...letters), minLength: 1, maxLength: 6 });
  await fc.assert(
    fc.property(word('a', 'b', '*'), word('a', 'b'), (pattern, table) => {
      const isMeant = new RegExp(`^${pattern.replaceAll('*', '.*')}$`).test(table);
      expect(resolve([pattern], [table]).tables).toEqual(isMeant ? [table] : []);
    }),
    { numRuns: 1_000 },
  );
});

test('resolveTables: a pattern with many stars does not hang', () => {
  expect(resolve([`${'*a'.repeat(30)}b`], ['a'.repeat(100)]).missing).toHaveLength(1);
});

test('resolveTables: finds 10,000 of 20,000 names, and limits the list of problems to fit a payload', () => {
  const names = Array.from({ length: 20_000 }, (_, index) => `t${index}`);
  const { tables, missing, problems } = resolve(names, names.slice(10_000));
  expect([tables.length, missing.length, problems.length]).toEqual([10_000, 10_000, 201]);
});
