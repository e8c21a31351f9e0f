import { globSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { listFiles, readText } from '../../../../scripts/checks/files.mjs';
import { readCheckout, readCommit } from '../../../../scripts/testing/checkout.ts';
import { PAGES_READ, selectPagesRead } from '../../../../scripts/testing/pages-read.ts';
import { measureReach, readImporters } from '../../../../scripts/testing/reach.ts';
import { readResults, recordOutcome } from '../../../../scripts/testing/results.ts';
import { formatStatus } from '../../../../scripts/testing/status.ts';
import { listTestFiles, ROOT } from '../../../../scripts/testing/suites.ts';
import { judgeFile, listGaps } from '../../../../scripts/testing/verdicts.ts';
import { createClone } from './fixtures.ts';

const ALL = listTestFiles();
const named = (name: string) => ALL.find(({ path }) => path === `test/e2e/${name}.test.ts`)!;
const PLAIN = named('way-back/rollback');
const READER = named('rights/least-rights');
const OLDER = 'passed on older code';

function createTestedClone() {
  const clone = createClone({
    'docs/security.md': '1',
    'docs/sizing.md': '1',
    'worker/a.ts': 'export const a: number = 1;',
    [PLAIN.path]: "import { pair } from '../pair.ts';\nload('../../bench/estate/fill.rb');",
    [READER.path]: "import { pair } from '../pair.ts';\nimport { grant } from './grants.ts';",
    'test/e2e/pair.ts': '1',
    'test/e2e/global-setup.ts': "import { start } from '../support/start.ts';",
    'test/support/start.ts': '1',
    'test/e2e/rights/grants.ts': '1',
  });
  const record = (file = PLAIN, failures: string[] = []) =>
    recordOutcome({ ...file, passed: 1, skipped: 0, failures, seconds: 1 }, readCheckout(clone.path), clone.path);
  const readStanding = () => ({ results: readResults(clone.path), checkout: readCheckout(clone.path)! });
  const judge = () => [PLAIN, READER].map((file) => judgeFile(file, readStanding()));
  record(PLAIN);
  record(READER);
  return { ...clone, record, readStanding, judge };
}

describe('the verdicts of a test and of one that reads docs/security.md', () => {
  test.each([
    ['docs/sizing.md', ['passed', 'passed']],
    ['docs/transcripts.json', ['passed', 'passed']],
    ['README.md', ['passed', 'passed']],
    ['test/README.md', ['passed', 'passed']],
    ['docs/security.md', ['passed', OLDER]],
    ['source.ts', [OLDER, OLDER]],
    ['package-lock.json', [OLDER, OLDER]],
    ['activities/hbase/agent/new.rb', [OLDER, OLDER]],
    ['test/e2e/way-back/other.test.ts', ['passed', 'passed']],
    ['test/bench/main.ts', ['passed', 'passed']],
    ['.github/workflows/nightly.yml', ['passed', 'passed']],
    ['scripts/build.mjs', [OLDER, OLDER]],
    ['test/bench/estate/fill.rb', [OLDER, 'passed']],
    [PLAIN.path, [OLDER, 'passed']],
    ['test/e2e/rights/grants.ts', ['passed', OLDER]],
    ['test/e2e/rights/data/grants.rb', ['passed', OLDER]],
    ['test/e2e/pair.ts', [OLDER, OLDER]],
    ['test/support/start.ts', [OLDER, OLDER]],
  ])('after a change of %s, committed or not: %j', (path, verdicts) => {
    using clone = createTestedClone();
    clone.write(path, '2');
    expect(clone.judge()).toEqual(verdicts);
    clone.commit();
    expect(clone.judge()).toEqual(verdicts);
  });

  test.each([
    ['/** Why. */\nexport const a: 1 =\n  1; // Because.', 'passed'],
    ['export const a: number = 2;', OLDER],
    ["export const a: number = 1; '// no comment';a", OLDER],
    ['export const a: number = 1; /* never closed', OLDER],
  ])('after a source has become %j: %s', (text, verdict) => {
    using clone = createTestedClone();
    clone.write('worker/a.ts', text);
    clone.commit();
    expect(clone.judge()).toEqual([verdict, verdict]);
  });

  test('a release is refused for a test that has failed or has never run, and not for an old pass', () => {
    using clone = createTestedClone();
    const listGapsOf = (commit: string) =>
      listGaps(ALL, { results: readResults(clone.path), checkout: readCommit(commit, { root: clone.path }) });
    const later = clone.commit('source.ts', 'test/e2e/cli/look.test.ts', 'test/e2e/deleted-since.test.ts');
    expect(listGapsOf(clone.firstCommit)).toEqual([]);
    clone.record(PLAIN, ['a test: wrong']);
    expect(listGapsOf(later)).toEqual([
      `failed: e2e ${PLAIN.path}`,
      'no result: e2e test/e2e/cli/look.test.ts',
      'no result: test/e2e/deleted-since.test.ts',
    ]);
  });

  test('an uncommitted page prevents a recorded result only for the test that reads it', () => {
    using clone = createTestedClone();
    clone.write('docs/security.md', '2');
    expect([clone.record(PLAIN), clone.record(READER)]).toEqual([true, false]);
  });

  test('the status words each verdict differently, and a failure stays a failure after later commits', () => {
    using clone = createTestedClone();
    const [failing, unknown] = [named('cli/look'), named('cli/bad-input')];
    clone.record(failing, ['a test: wrong']);
    const first = clone.readStanding().checkout.commit;
    clone.commit('source.ts');
    clone.record(PLAIN);
    const status = formatStatus([{ name: 'all', files: [PLAIN, READER, failing, unknown] }], clone.readStanding());
    expect(status.split('\n').slice(1)).toEqual([
      expect.stringMatching(/^ {2}passed {2,}\w{10} .*rollback/),
      expect.stringMatching(/^ {2}passed on older code .*least-rights/),
      expect.stringMatching(/^ {2}FAILED .*look/),
      expect.stringMatching(/^ {2}no result .*bad-input/),
      '',
      expect.stringContaining(`The oldest result is from commit ${first} (`),
      'Of 4 files, 1 passed on this code and 1 on older code; 1 failed, and 1 have no result.',
    ]);
  });
});

describe('PAGES_READ of scripts/testing/pages-read.ts', () => {
  test('has a row for each test that opens something below docs/, itself or through a helper', () => {
    const opensPage = /\b(?:read\w*|URL|join|globSync)\([^)\n]*\bdocs\//;
    const openers = listFiles(['test'], /\.ts$/).filter((path) => opensPage.test(readText(path)));
    const distanceOf = measureReach(openers, readImporters());
    const readers = ALL.filter((file) => distanceOf(file) < Infinity);
    const pages = globSync('docs/**', { cwd: ROOT });
    expect(readers).toContain(READER);
    expect(readers.filter((file) => selectPagesRead(file, pages).length === 0).map(({ path }) => path)).toEqual([]);
  });

  test('has no pattern that matches nothing', () => {
    const patterns = PAGES_READ.flatMap(({ tests, pages }) => [tests, pages]);
    expect(patterns.filter((pattern) => globSync(pattern, { cwd: ROOT }).length === 0)).toEqual([]);
  });
});
