import { expect, test } from 'vitest';
import { adviseTables, formatAdvice } from '../../../../../client/render/migration/advice.ts';
import type { PlanReport } from '../../../../../workflows/contract/migration/plan.ts';

const CLUSTERS = ['old', 'new'];

test('advise: a Phoenix table has no way to another line but SQL', () => {
  const problem = { field: 'phoenix.other-line ORDERS', message: 'ORDERS is a Phoenix table.', fix: 'Create it.' };
  const advice = adviseTables(undefined, [problem], CLUSTERS);
  expect(advice).toEqual([expect.objectContaining({ table: 'ORDERS', way: 'sql', why: 'ORDERS is a Phoenix table.' })]);
  expect(formatAdvice(advice)[0]).toBe('ORDERS: no way here: create it on the target by SQL, and load it by SQL');
});

test('advise: what is true of a cluster is of all tables', () => {
  const problem = { field: 'cluster.no-master new', message: 'new has no active master.' };
  expect(formatAdvice(adviseTables(undefined, [problem], CLUSTERS))[0]).toBe('all tables: migrate, after the fix');
});

test('advise: a copy that takes long says how long', () => {
  const findings = [{ code: 'time.forecast', level: 'info', message: 'Copying 10 TB takes about 2 days.' }];
  const report = {
    plan: { tables: [{ table: 'shop:a', sizeBytes: 1 }], findings },
    steps: [],
  } as unknown as PlanReport;
  expect(adviseTables(report, [], CLUSTERS).map(({ table, why }) => [table, why])).toEqual([
    [undefined, 'Copying 10 TB takes about 2 days.'],
    ['shop:a', expect.stringContaining('nothing speaks against it')],
  ]);
});

test.each([
  ['table.name-digits', 'export'],
  ['table.name-too-long', 'export'],
  ['snapshot.disabled', 'export'],
  ['family.prefix-tree', 'fix'],
])('advise: %s also stops `copy`, so the way is %s', (code, way) => {
  expect(adviseTables(undefined, [{ field: `${code} t`, message: 'No.' }], CLUSTERS)).toMatchObject([{ way }]);
});
