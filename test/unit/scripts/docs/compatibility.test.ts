import { expect, test } from 'vitest';
import { formatCompatibility, formatEvidence } from '../../../../scripts/docs/compatibility.ts';
import { SET_UPS } from '../../../../scripts/docs/set-ups.ts';
import { listTestFiles, toKey } from '../../../../scripts/testing/suites.ts';
import { toResults } from '../testing/fixtures.ts';

const setUps = Object.values(SET_UPS).flat();
const [migration, calls] = setUps[0]!.files;
const readRow = (...results: Parameters<typeof toResults>) =>
  formatCompatibility(toResults(...results))
    .split('\n')
    .find((line) => line.startsWith('| 1.4.14'));

test('every set-up names tests that exist', () => {
  const known = new Set(listTestFiles().map(toKey));
  expect(setUps.flatMap(({ files }) => files.map(toKey)).filter((key) => !known.has(key))).toEqual([]);
});

test('a set-up has passed only if each of its tests has', () => {
  expect(readRow()).toContain('| no result |');
  expect(readRow(migration!)).toContain('| no result | c0ffee00, 2026-01-01 | `from-1.4` (passed), `line-1.4` |');
  expect(readRow(migration!, { ...calls!, outcome: 'failed' })).toContain('| **failed** |');
  expect(readRow(migration!, calls!)).toContain('| passed | c0ffee00, 2026-01-01 |');
});

test("README's summary counts the set-ups that lack a result", () => {
  expect(formatEvidence(toResults(migration!, calls!))).toContain(`1 passed, 0 failed, and ${setUps.length - 1} lack`);
});
