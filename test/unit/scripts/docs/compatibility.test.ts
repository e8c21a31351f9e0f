import { expect, test } from 'vitest';
import { formatCompatibility } from '../../../../scripts/docs/compatibility.ts';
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
  expect(readRow()).toContain('| none recorded |');
  expect(readRow(migration!)).toContain('| none recorded | `from-1.4`, `line-1.4` |');
  expect(readRow(migration!, { ...calls!, outcome: 'failed' })).toContain('| **failed** |');
  expect(readRow(migration!, calls!)).toContain('| 2026-01-01, c0ffee00 |');
});

const NEWER = { commit: 'beef000000', tree: 'newer', at: '2026-02-01T00:00:00Z' };

test('a set-up is as old as its oldest pass, and a newer pass hides no failure', () => {
  expect(readRow(migration!, { ...calls!, ...NEWER })).toContain('| 2026-01-01, c0ffee00 |');
  expect(readRow({ ...migration!, outcome: 'failed' }, { ...calls!, ...NEWER })).toContain('| **failed** |');
});

test('a failure is named, also that of a test which belongs to no set-up', () => {
  const failed = { project: 'unit', path: 'test/unit/a.test.ts', outcome: 'failed', ...NEWER } as const;
  expect(formatCompatibility(toResults(failed))).toContain('- `test/unit/a.test.ts`: 2026-02-01, beef0000');
});
