import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { REQUESTS } from '../../../../../workflows/contract/both/requests.ts';
import { changed, listFields } from '../../../../support/written-input.ts';

const { backUpTables, migrateTables, restoreSnapshot } = REQUESTS;
const names = (count: number) => Array.from({ length: count }, (_, index) => `t${index}`);

test.each(Object.entries(REQUESTS))('%s: answers any input with a request or with problems', async (_, kind) => {
  const inputs = fc.oneof(
    { weight: 9, arbitrary: changed(kind.example, listFields(kind.toJsonSchema())) },
    { weight: 1, arbitrary: fc.jsonValue() },
  );
  await fc.assert(
    fc.property(inputs, (input) => {
      const parsed = kind.parse(input);
      // NaN would become null on its way through Temporal.
      if ('request' in parsed) expect(JSON.parse(JSON.stringify(parsed.request))).toEqual(parsed.request);
      else expect(parsed.problems.length).toBeGreaterThan(0);
    }),
    { numRuns: 100 },
  );
});

test('a time is parsed alike as a number and as text', () => {
  const parse = (until: unknown) => restoreSnapshot.parse({ ...restoreSnapshot.example, until });
  const parsed = [1_795_245_300_000, '1795245300000', '2026-11-21 15:15:00+0800'].map(parse);
  expect(parsed).toMatchObject([1, 2, 3].map(() => ({ request: { untilMs: 1_795_245_300_000 } })));
});

test('a time before 1970 becomes the start of 1970', () => {
  const parsed = restoreSnapshot.parse({ ...restoreSnapshot.example, until: '1970-01-01 00:00+08:00' });
  expect(parsed).toMatchObject({ request: { untilMs: 0 } });
});

test('a table in the namespace "backup" is accepted, unless the backup tool of HBase has created it', () => {
  const parse = (table: string) => migrateTables.parse({ ...migrateTables.example, tables: [table] });
  expect(['backup:orders', 'backup:*', 'backup:system'].map((table) => 'request' in parse(table))).toEqual([
    true,
    true,
    false,
  ]);
});

test('a request may have up to 50,000 tables, and no more', () => {
  const parse = (count: number) => backUpTables.parse({ ...backUpTables.example, tables: names(count) });
  expect('request' in parse(50_000)).toBe(true);
  expect(parse(50_001)).toMatchObject({ problems: [{ field: 'tables', message: expect.stringContaining('50,000') }] });
});

test('a value that is nested 10,000 levels deep is refused with its field', () => {
  const tables = JSON.parse(`${'['.repeat(10_000)}${']'.repeat(10_000)}`);
  expect(backUpTables.parse({ ...backUpTables.example, tables })).toMatchObject({
    problems: [{ field: 'tables', message: 'is nested more than 100 levels deep' }],
  });
});

test('of thousands of problems only the first 200 are listed, so that the failure fits a payload', () => {
  const parsed = backUpTables.parse({ ...backUpTables.example, tables: names(50_000).map((name) => `${name}?`) });
  expect(parsed).toHaveProperty('problems.length', 201);
});

test.each(['/', ':', '://', '-', '9', ' '])('a megabyte of %j in a field is refused with a short message', (piece) => {
  const text = piece.repeat(1_000_000 / piece.length);
  const parsed = restoreSnapshot.parse({ cluster: text, set: text, until: text, tables: [text], [text]: 1 });
  expect('message' in parsed && parsed.message.length).toBeLessThan(2_000);
});
