import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { SOURCE_FOLDERS } from '../../../../scripts/checks/files.mjs';
import { BUDGET_SECONDS, chooseForCi, fitBudget, formatChoice } from '../../../../scripts/testing/ci-choice.ts';
import { CI_SETS, isInSource, toTestPath } from '../../../../scripts/testing/ci-sets.ts';
import {
  CODE_SELECTION,
  listTestFiles,
  PAIR_SELECTION,
  ROOT,
  SEED_SELECTION,
  selectFiles,
  SERVER_SELECTION,
  toKey,
} from '../../../../scripts/testing/suites.ts';
import { runProgramOrFail } from '../../../../sandbox/host/run-program.ts';
import { toResults } from './fixtures.ts';

const files = listTestFiles();
const named = (name: string) => files.find(({ path }) => path === toTestPath(name))!;
const toNames = (candidates: { file: { path: string } }[]) =>
  candidates.map(({ file }) => file.path.replace(/^test\/e2e\/(.*)\.test\.ts$/, '$1'));

const listed = await runProgramOrFail(['git', 'ls-files', '--cached', '--others', '--exclude-standard'], {
  cwd: ROOT,
  timeoutMs: 20_000,
});
const PATHS = listed.trimEnd().split('\n');
const NAMES = [...new Set(CI_SETS.flatMap(({ first, more }) => [...first, ...more]))];

function select(changed: string[], secondsOf: (index: number) => number) {
  const results = NAMES.map(named).map(({ project, path }, index) => ({ project, path, seconds: secondsOf(index) }));
  const record = toResults(...results);
  return { record, ...chooseForCi(changed, { sets: CI_SETS, files, record }) };
}

describe('the table of scripts/testing/ci-sets.ts', () => {
  const inSets = CI_SETS.flatMap(({ sources }) => sources);
  const isInASet = (path: string) => inSets.some((source) => isInSource(path, source));

  test('puts every source file into a set, at least into the set that needs no cluster test', () => {
    const sources = PATHS.filter((path) => SOURCE_FOLDERS.includes(path.split('/')[0]!));
    expect(sources.length).toBeGreaterThan(1_000);
    expect(sources.filter((path) => !isInASet(path))).toEqual([]);
  });

  test.each(['activities', 'activities/steps/migration', 'workflows/flow', 'client', 'sandbox'])(
    'does not cover a new folder in %s until someone assigns it to a set',
    (folder) => expect(isInASet(`${folder}/new/file.ts`)).toBe(false),
  );

  test('names only sources and tests that exist', () => {
    expect(inSets.filter((source) => !PATHS.some((path) => isInSource(path, source)))).toEqual([]);
    expect(NAMES.filter((name) => named(name) === undefined)).toEqual([]);
  });

  test('has no file that npm test runs, since such a file would get a second attempt', () => {
    const ofNpmTest = [SERVER_SELECTION, CODE_SELECTION, PAIR_SELECTION, SEED_SELECTION]
      .flatMap(selectFiles)
      .map(({ path }) => path);
    expect(NAMES.filter((name) => ofNpmTest.includes(toTestPath(name)))).toEqual([]);
  });
});

describe('the choice for a change', () => {
  test.each([
    'workflows/flow/migration/cutover/fence-and-prove.ts',
    'activities/steps/migration/cutover/fence-tables.ts',
    'activities/hbase/agent/guard.rb',
  ])("%s chooses the cutover's files", (path) => {
    expect(PATHS).toContain(path);
    expect(toNames(select([path], () => 200).chosen)).toEqual(
      expect.arrayContaining(['faults/dead-orchestrator', 'way-back/rollback']),
    );
    expect(toNames(select([path], (index) => (NAMES[index].startsWith('test/') ? 10 : 60)).chosen)).toEqual(
      expect.arrayContaining(['migrate/application-fence', 'migrate/standing-replication', 'profiles/secure-ha']),
    );
  });

  test('a change of the agent chooses each of its tests that npm test leaves out', () => {
    const chosen = select(['activities/hbase/agent/json.rb'], () => 30).chosen.map(({ file }) => file);
    const run = [...chosen, ...selectFiles(CODE_SELECTION)].map(toKey);
    expect(run).toEqual(expect.arrayContaining(selectFiles({ agent: ['test/**'] }).map(toKey)));
  });

  test('does not add unrelated files to fill the time budget', () => {
    const choose = (...changed: string[]) => toNames(select(changed, () => 1).chosen);
    expect(choose('docs/sizing.md', 'client/render/a.ts', 'test/unit/a.test.ts')).toEqual([]);
    expect(choose('activities/table-copy/a.ts')).toEqual(['table-copy/copy-tables']);
    expect(choose('test/e2e/way-back/rollback.test.ts')).toEqual(['way-back/rollback']);
  });

  test('gives each changed set its first files before any set gets more', () => {
    const { chosen } = select(['activities/fences/a.ts', 'activities/table-copy/a.ts'], () => 170);
    expect(toNames(chosen)).toEqual([...CI_SETS[0].first, 'table-copy/copy-tables']);
  });

  test('stays within the budget if everything has changed, and names each file once, as chosen or as left', async () => {
    const durations = fc.array(fc.integer({ min: 1, max: 450 }), { minLength: NAMES.length, maxLength: NAMES.length });
    await fc.assert(
      fc.property(durations, (seconds) => {
        const { chosen, left, record } = select(PATHS, (index) => seconds[index]!);
        const toShare = ({ project }) => (project.startsWith('e2e') || project === 'package' ? 1 : 0.5);
        const total = chosen.reduce((sum, { file }) => sum + record.get(toKey(file))!.seconds * toShare(file), 0);
        expect(total).toBeLessThan(BUDGET_SECONDS);
        expect(toNames(chosen).slice(0, 2)).toEqual(['faults/dead-orchestrator', 'way-back/rollback']);
        expect(toNames([...chosen, ...left]).toSorted()).toEqual(NAMES.toSorted());
      }),
      { numRuns: 10 },
    );
  });
});

test('the listing says what was chosen, why, and what is left', () => {
  const sets = [
    { name: 'a', sources: ['a/'], first: ['way-back/rollback'], more: ['migrate/application-fence'] },
    { name: 'b', sources: ['b/'], first: ['backup/in-bucket'], more: [] },
    { name: 'c', sources: ['c/'], first: ['cli/look'], more: [] },
  ];
  const { record } = select([], () => 300);
  const list = (...changed: string[]) => formatChoice(chooseForCi(changed, { sets, files, record }), 'main', record);
  expect(list('docs/sizing.md')).toBe('The changes since main ask for no further test file.');
  expect(list('a/1.ts', 'a/2.ts', 'b/1.ts', 'c/1.ts').split('\n')).toEqual([
    'Changed since main:',
    '  a: a/1.ts and 1 more',
    '  b: b/1.ts',
    '  c: c/1.ts',
    'Chosen, about 15:40 of at most 16:00 with the start of clusters:',
    '   5:00  test/e2e/way-back/rollback.test.ts (a)',
    '   5:00  test/e2e/backup/in-bucket.test.ts (b)',
    '   5:00  test/e2e/cli/look.test.ts (c)',
    'Left to `npm run verify`, because they do not fit:',
    '   5:00  test/e2e/migrate/application-fence.test.ts (a)',
  ]);
});

test.each([
  ['a machine as quick as the record', 100, 30 * 60, BUDGET_SECONDS],
  ['a quicker one', 20, 15 * 60, 10 * 60],
  ['one that is four times slower', 400, 18 * 60, 3 * 60],
  ['one whose time is over', 400, -60, 0],
])('the budget of %s ends within the time that is left', (_, seconds, leftSeconds, budgetSeconds) => {
  const timed = selectFiles(PAIR_SELECTION);
  const taking = (each: number) => toResults(...timed.map(({ project, path }) => ({ project, path, seconds: each })));
  expect(fitBudget({ leftSeconds, timed, record: taking(100), results: taking(seconds) })).toBe(budgetSeconds);
});
