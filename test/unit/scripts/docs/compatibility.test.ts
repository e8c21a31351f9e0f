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

const NEWER = { commit: 'beef000000', tree: 'newer', at: '2026-02-01T00:00:00Z' };
const UNIT = { project: 'unit', path: 'test/unit/a.test.ts' } as const;

test('a set-up has passed on older code as soon as any test has a result on newer code', () => {
  expect(readRow(migration!, calls!, { ...UNIT, ...NEWER })).toContain('| passed on older code | c0ffee00');
  expect(readRow(migration!, { ...calls!, ...NEWER })).toMatch(/\| passed on older code \|.*`line-1.4` \(passed\) \|/);
  expect(readRow({ ...migration!, outcome: 'failed' }, { ...calls!, ...NEWER })).toContain('| **failed** |');
});

test('a later commit with the same code makes no result older', () => {
  expect(readRow(migration!, { ...calls!, ...NEWER, tree: 't' })).toContain('| passed |');
});

test('the table of layers counts both kinds of passes apart', () => {
  const page = formatCompatibility(toResults({ ...migration!, tests: 2 }, { ...calls!, ...NEWER, tests: 5 }));
  expect(page).toContain('| 5 tests in 1 file | 2 tests in 1 file | none |');
});

test("README's summary names the commit that it speaks of, and counts each verdict", () => {
  const lacking = `0 failed, and ${setUps.length - 1} lack a result`;
  const current = formatEvidence(toResults(migration!, calls!));
  expect(current).toContain('1 passed on commit c0ffee00 (2026-01-01)');
  expect(current).toContain(`0 passed on older code, ${lacking}`);
  const older = formatEvidence(toResults(migration!, calls!, { ...UNIT, ...NEWER }));
  expect(older).toContain('0 passed on commit beef0000 (2026-02-01)');
  expect(older).toContain(
    `1 passed on older code, ${lacking}. Their oldest result is from commit c0ffee00 (2026-01-01).`,
  );
});
