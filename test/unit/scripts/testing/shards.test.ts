import { globSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  estimateSeconds,
  planShards,
  sortByUrgency,
  splitIntoLanes,
  takeNextShard,
} from '../../../../scripts/testing/shards.ts';
import * as suites from '../../../../scripts/testing/suites.ts';
import { toResults } from './fixtures.ts';

const { listTestFiles, selectFiles, toKey } = suites;
const ALL = listTestFiles();
const ofSuite = (name: string) => ALL.filter(({ suite }) => suite.name === name);

describe('the suites', () => {
  test('leave no test file out', () => {
    const listed = new Set(ALL.map(({ path }) => path));
    expect(globSync('test/**/*.test.ts', { cwd: suites.ROOT }).filter((path) => !listed.has(path))).toEqual([]);
  });

  test('have no pattern that matches nothing, and neither has a selection of npm test', () => {
    const { CODE_SELECTION, PAIR_SELECTION, SEED_SELECTION, SERVER_SELECTION, SUITES } = suites;
    const ofNpmTest = [SERVER_SELECTION, CODE_SELECTION, PAIR_SELECTION, SEED_SELECTION];
    const ofSuites = SUITES.map(({ project, patterns }) => ({ [project]: patterns }));
    for (const selection of [...ofNpmTest, ...ofSuites]) {
      expect(selectFiles(selection)).not.toEqual([]);
    }
    expect(() => selectFiles({ unit: ['test/unit/renamed.test.ts'] })).toThrow('No test of the project unit matches');
  });

  test('do not start the shared pair for a file that has its own clusters', () => {
    const projects = ALL.filter(({ path }) => path === 'test/e2e/migrate/phoenix.test.ts').map(
      ({ project }) => project,
    );
    expect(projects).toEqual(['e2e-own']);
  });
});

describe('shards', () => {
  const durations = fc.array(fc.integer({ min: 1, max: 800 }), { minLength: 40, maxLength: 40 });
  const files = ALL.filter(({ project }) => project.startsWith('e2e'));
  const withDurations = (seconds: number[]) =>
    toResults(
      ...files.map(({ project, path }, index) => ({ project, path, seconds: seconds[index % seconds.length]! })),
    );

  test('have each file once, one project each, and at most 15 minutes', async () => {
    await fc.assert(
      fc.property(durations, (seconds) => {
        const results = withDurations(seconds);
        const shards = planShards(files, results);
        expect(shards.flatMap((shard) => shard.files.map(toKey)).toSorted()).toEqual(files.map(toKey).toSorted());
        expect(new Set(shards.map(({ name }) => name)).size).toBe(shards.length);
        for (const shard of shards) {
          expect(new Set(shard.files.map(({ project }) => project)).size).toBe(1);
          expect(estimateSeconds(shard.files, results)).toBeLessThanOrEqual(900);
        }
      }),
      { numRuns: 20 },
    );
  });

  test('a time limit takes the most urgent files that fit, and a less urgent one never displaces them', () => {
    const [long, first, last] = ofSuite('backup');
    const [second] = ofSuite('phoenix');
    const order = [long!, first!, second!, last!];
    const results = toResults(
      ...order.map(({ project, path }) => ({ project, path, seconds: path === long!.path ? 500 : 100 })),
    );
    const shards = planShards(order, results);
    const take = (seconds: number) => takeNextShard(order, { shards, results, seconds })?.files;
    expect(take(260)).toEqual([first]);
    expect(take(120)).toEqual([second]);
    expect(take(100)).toBeUndefined();
    expect(take(Infinity)).toEqual([long, first, last]);
  });

  test('the files of one shared pair run together, so that it starts once', () => {
    const results = withDurations([600]);
    const shared = ALL.filter(({ project }) => project === 'e2e');
    const plan = { shards: planShards(ALL, results), results, seconds: Infinity };
    expect(takeNextShard([...shared, ...ofSuite('s3')], plan)).toEqual({ name: 'e2e', files: shared });
  });

  test('only files on a virtual clock get the second lane, and only beside real clusters', () => {
    const [[own], [shared], [seeds], [timed]] = ['hosts', 'backup', 'schedules', 'workflows'].map(ofSuite);
    expect(splitIntoLanes([own, seeds, timed, shared])).toEqual([
      { files: [own, timed, shared], givesWay: false },
      { files: [seeds], givesWay: true },
    ]);
    expect(splitIntoLanes([seeds, timed])).toEqual([{ files: [seeds, timed], givesWay: false }]);
  });
});

test('sortByUrgency puts failed files first, then those that have waited longest', () => {
  const files = ['newest', 'old', 'never', 'failed'].map((path) => ({ project: 'e2e' as const, path }));
  const results = toResults(
    { project: 'e2e', path: 'newest', at: '2026-01-09' },
    { project: 'e2e', path: 'old', at: '2026-01-02' },
    { project: 'e2e', path: 'failed', at: '2026-01-09', outcome: 'failed' },
  );
  expect(sortByUrgency(files, results).map(({ path }) => path)).toEqual(['failed', 'never', 'old', 'newest']);
});
