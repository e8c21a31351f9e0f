import { describe, expect, test } from 'vitest';
import { COMMAND_NAMES } from '../../lives/commands.ts';
import { judgeTable, type TableState } from '../../lives/judge.ts';
import { listRemovals, toCreation } from '../../lives/life.ts';
import { drawRound } from '../../lives/play.ts';
import { toTruthAtInstant } from '../../lives/truth-at-instant.ts';

const NOW_MS = Date.now();
const [OLD, NEW] = [`r1/d:q/${NOW_MS - 1}=a`, `r1/d:q/${NOW_MS}=b`];
const TABLE: TableState = {
  isEnabled: true,
  settings: { 'd:': 'exists', 'd:VERSIONS': '3' },
  regions: [
    ['', 'r5'],
    ['r5', ''],
  ],
  cells: [NEW, OLD],
};

describe('judgeTable, which checks a table after a random history', () => {
  test.each<[string, Partial<TableState>, RegExp]>([
    ['a lost version', { cells: [NEW] }, /^lacks 1 of 2 cells/],
    ['another value', { cells: [NEW, OLD, `r1/d:q/${NOW_MS}=c`] }, /^has 1 cells too many/],
    ['another setting', { settings: { ...TABLE.settings, 'd:VERSIONS': '1' } }, /^d:VERSIONS is 1 in place of 3$/],
    ['another family', { settings: { ...TABLE.settings, 'e:': 'exists' } }, /^e: is exists in place of not set$/],
    [
      'a hole',
      {
        regions: [
          ['', 'r4'],
          ['r5', ''],
        ],
      },
      /holes or overlaps/,
    ],
    [
      'an overlap',
      {
        regions: [
          ['', ''],
          ['', 'r5'],
          ['r5', ''],
        ],
      },
      /holes or overlaps/,
    ],
    ['no region', { regions: [] }, /holes or overlaps/],
  ])('finds %s', (_what, change, problem) => {
    expect(judgeTable({ ...TABLE, ...change }, { states: [TABLE] })).toEqual([expect.stringMatching(problem)]);
  });

  test('given several valid states, requires the cells that all have, and allows those that any has', () => {
    const states = [TABLE, { ...TABLE, cells: [NEW] }];
    const problems = [[NEW], [NEW, OLD], [OLD]].map((cells) => judgeTable({ ...TABLE, cells }, { states }).length);
    expect(problems).toEqual([0, 0, 1]);
  });

  test('at an instant, allows an older version only if the number of versions was altered', () => {
    const then = { ...TABLE, cells: [NEW] };
    const earlier = { ...then, settings: { ...then.settings, 'd:VERSIONS': '1' } };
    const judge = (sinceBackup: TableState[]) =>
      judgeTable(TABLE, toTruthAtInstant({ atInstant: then, sinceBackup, betweenTicks: [] }));
    expect([judge([earlier, then]), judge([then])]).toEqual([[], [expect.stringContaining('too many')]]);
  });
});

describe('the rounds that seeds generate', () => {
  const draw = (seed: number, count = 1) => drawRound(seed, { commands: COMMAND_NAMES, count });

  test('four turns give each command both HBase lines and both variants', async () => {
    const rounds = await Array.fromAsync({ length: 4 * COMMAND_NAMES.length }, (_, seed) => draw(seed));
    expect(new Set(rounds.map(({ command, home, isVariant }) => [command, home, isVariant].join())).size).toBe(
      rounds.length,
    );
  });

  test('a seed always gives the same table histories, and the next seed gives others', async () => {
    const [first, again, next] = await Array.fromAsync([7, 7, 8], async (seed) =>
      (await draw(seed, 10)).lives.map(toCreation),
    );
    expect(again).toEqual(first);
    expect(next).not.toEqual(first);
  });

  test('a table history with all optional parts removed is a plain table', async () => {
    for (const life of (await draw(3, 20)).lives) {
      const bare = listRemovals(life).reduce((from, remove) => remove(from), life);
      expect([listRemovals(bare), toCreation(bare)[0]]).toEqual([
        [],
        expect.stringMatching(/^create \$T, { NAME => 'a' }, { NAME => 'b' }/),
      ]);
    }
  });
});
