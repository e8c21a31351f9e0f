import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { toRunAttributes, toRunSummary } from '../../../../workflows/contract/run-labels.ts';

const toValues = (type, input) => toRunAttributes(type, input).map(({ value }) => value);

test.each([
  [
    'migrateTables',
    { source: 'old', target: 'new', tables: ['a', { table: 'b', families: ['d'] }] },
    'old → new: migrate a, b',
    ['migration', ['old', 'new']],
  ],
  ['compareTables', { source: 'old', target: 'old', tables: ['a'] }, 'old → old: compare a', ['compare', ['old']]],
  ['checkClusters', { clusters: ['old', 'new'] }, 'old, new: check clusters', ['lookup', ['old', 'new']]],
  ['watchBackups', { sets: [{ cluster: 'old', set: 'n' }] }, 'old, set n: check backups', ['watch', ['old'], 'n']],
  ['planOperation', { request: { cluster: 'old' } }, 'old: plan an operation', ['lookup', ['old']]],
  ['findLeaks', undefined, 'find leaks', ['lookup']],
])('a run of %s gets its summary and search attributes', (type, input, summary, attributes) => {
  expect([toRunSummary(type, input), toValues(type, input)]).toEqual([summary, attributes]);
});

test('even an invalid request has labels that Temporal accepts, so the worker can report the mistake', async () => {
  const field = fc.oneof(fc.anything(), fc.string({ minLength: 200, maxLength: 3_000, size: 'max' }));
  const request = fc.dictionary(fc.constantFrom('source', 'cluster', 'clusters', 'set', 'sets', 'tables'), field);
  await fc.assert(
    fc.property(request, (input) => {
      expect(Buffer.byteLength(toRunSummary('backUpTables', input))).toBeLessThanOrEqual(200);
      for (const value of toValues('backUpTables', input).flat()) expect(value).toMatch(/^.{1,255}$/s);
    }),
  );
});
