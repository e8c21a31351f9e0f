import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { toNextVersion, withDatedChangelog, withRelease, withVersion } from '../../../../scripts/release/edits.ts';
import { RELEASES } from '../../../support/releases.ts';

const RELEASE = { version: '7.9.1', commit: 'abc', date: '2027-01-02' };
const read = (file: string) => readFileSync(new URL(`../../../../${file}`, import.meta.url), 'utf8');

test('the entry becomes the last one of RELEASES, and is added once', () => {
  const added = withRelease(read('test/support/releases.ts'), RELEASE);
  expect(added).toMatch(/RELEASES = \{[^}]*',\n {2}'7\.9\.1': 'abc',\n\}/);
  expect(withRelease(added, RELEASE)).toBe(added);
});

test('the changelog gets the date, the commit and one section for the next version', () => {
  const next = toNextVersion(RELEASE.version);
  const dated = withDatedChangelog('# Log\n\n## [7.9.1] - unreleased\n\n- a\n', RELEASE, next);
  expect(dated).toBe('# Log\n\n## [7.10.0] - unreleased\n\n## [7.9.1] - 2027-01-02\n\nCommit `abc`.\n\n- a\n');
  expect(withDatedChangelog(dated, RELEASE, next)).toBe(dated);
  expect(() => withDatedChangelog('# Log\n', RELEASE, next)).toThrow('has no section');
});

test.each([
  ['package.json', 1],
  ['package-lock.json', 2],
])('in %s only the version changes, in %i lines', (file, count) => {
  const lines = read(file).split('\n');
  const changed = withVersion(read(file), '7.10.0')
    .split('\n')
    .filter((line, at) => line !== lines[at]);
  expect(changed.map((line) => line.trim())).toEqual(Array.from({ length: count }, () => '"version": "7.10.0",'));
});

test.each(Object.entries(RELEASES))('the changelog gives the commit of %s', (version, commit) => {
  expect(read('CHANGELOG.md')).toMatch(new RegExp(`^## \\[${version}\\] - [\\d-]+\\n\\nCommit \`${commit}\``, 'm'));
});

test.each(['README.md', 'docs/installation.md'])('%s installs main, and names no commit', (file) => {
  expect(read(file)).toMatch(/^npm install git\+file:\/\/\/path\/to\/clone +#/m);
});
