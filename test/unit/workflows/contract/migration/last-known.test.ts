import { expect, test } from 'vitest';
import { isLastKnown } from '../../../../../workflows/contract/migration/last-known.ts';

const AT = '2026-01-01T00:00:00.000Z';
const MEMO = {
  formatVersion: 1,
  phase: 'copying',
  since: AT,
  asOf: AT,
  source: 'old',
  target: 'new',
  paused: false,
  waitsFor: [{ code: 'lag', since: AT, message: 'behind' }],
  tables: { total: 2, done: 1 },
};

test.each([{ tables: { total: 2, done: '<b>' } }, { waitsFor: undefined }, { waitsFor: [null] }, { formatVersion: 2 }])(
  'a memo with %j is not shown',
  (change) => expect([isLastKnown(MEMO), isLastKnown({ ...MEMO, ...change })]).toEqual([true, false]),
);
