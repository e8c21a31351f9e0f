import { describe, expect, test } from 'vitest';
import { ACT_KINDS, DURABILITIES, MOMENTS } from '../../lives/clients/acts.ts';
import { type Entry, Ledger, type Naming } from '../../lives/clients/ledger.ts';
import type { TableState } from '../../lives/judge.ts';
import { drawRound } from '../../lives/play.ts';
import { toFence } from '../../lives/rounds/cutover.ts';

const FIRST = ['r1/d:q/1=first', 'r2/d:q/1=first'];
const toTable = (cells: string[]): TableState => ({ isEnabled: true, settings: {}, regions: [['', '']], cells });
const counter = (lastByte: string) => `r1/d:n/9=${'\\x00'.repeat(7)}${lastByte}`;

const SENT = { side: 'source', by: 'an act', isLogged: true, sentMs: 100, acknowledgedMs: 110 } as const;
const PUT: Entry = { ...SENT, operation: 'put', column: 'r1/d:q', value: 'second' };
const UNLOGGED: Entry = { ...PUT, isLogged: false };
const LOAD: Entry = { ...UNLOGGED, operation: 'load' };
const EARLY: Entry = { ...PUT, side: 'target' };
const COUNTS: Entry[] = [
  { ...SENT, side: 'target', operation: 'increment', column: 'r1/d:n', value: 100 },
  { ...SENT, operation: 'increment', column: 'r1/d:n', value: 1 },
];

function judge(entries: Entry[], cells: string[], naming?: Naming): string[] {
  const ledger = new Ledger(toTable(FIRST));
  ledger.entries.push(...entries);
  if (naming) ledger.hear(naming);
  return ledger.judge(toTable(cells));
}

describe('the ledger of a cutover', () => {
  test('requires each acknowledged put, delete and increment', () => {
    const entries: Entry[] = [PUT, { ...SENT, operation: 'delete', column: 'r2/d:q' }, ...COUNTS];
    expect(judge(entries, ['r1/d:q/2=second', 'r1/d:q/1=first', counter('e')])).toEqual([]);
    expect(judge(entries, [...FIRST, counter('\\x01')])).toEqual([
      '3 cells of "an act" are wrong: r1/d:q is first in place of second',
    ]);
  });

  test('allows a write that has failed to be there or not, but no third value', () => {
    const { acknowledgedMs: _never, ...failed } = PUT;
    const found = ['first', 'second', 'trial'].map((value) => judge([failed], [`r1/d:q/2=${value}`, FIRST[1]!]).length);
    expect(found).toEqual([0, 0, 1]);
  });

  test('requires the cells that no client has touched', () => {
    expect(judge([], [FIRST[0]!, 'r2/d:q/5=trial'])).toEqual([
      expect.stringMatching(/^lacks 1 of 2/),
      expect.stringMatching(/^has 1 cells too many/),
    ]);
  });

  test.each<[Naming, Entry[]]>([
    [{ of: 'refusal' }, [EARLY]],
    [{ of: 'target writes', columns: ['r1/d:q'] }, [EARLY]],
    [{ of: 'target writes', columns: ['r2/d:q'] }, []],
    [{ of: 'differing rows', atMs: 200 }, [EARLY]],
    [{ of: 'differing rows', atMs: 50 }, []],
    [{ of: 'late unlogged writes', sinceMs: 50 }, [UNLOGGED]],
    [{ of: 'late unlogged writes', sinceMs: 200 }, []],
  ])('lets %j excuse only the writes that it is about', (naming, excused) => {
    const lost = [PUT, UNLOGGED, LOAD, EARLY];
    expect(lost.filter((entry) => judge([entry], FIRST, naming).length === 0)).toEqual(excused);
  });

  test('does not let differing rows excuse increments that replication has overwritten', () => {
    const found = [...FIRST, counter('\\x01')];
    expect(judge(COUNTS, found, { of: 'differing rows', atMs: 200 })).toEqual([
      expect.stringContaining('1 in place of 101'),
    ]);
    expect(judge(COUNTS, found, { of: 'target writes', columns: ['r1/d:n'] })).toEqual([]);
    expect(judge(COUNTS, FIRST, { of: 'target writes', columns: ['r1/d:n'] })).toEqual([
      expect.stringContaining('absent in place of'),
    ]);
  });
});

describe('the rounds of a cutover', () => {
  const draw = (length: number) =>
    Array.fromAsync({ length }, (_, seed) => drawRound(seed, { commands: ['cutover'], count: 16 }));

  test('sixteen seeds give each fence both lines and both variants', async () => {
    const kinds = (await draw(16)).map(({ seed, home, isVariant }) => [toFence(seed), home, isVariant].join());
    expect(new Set(kinds).size).toBe(16);
  });

  test('a hundred lives have every act and durability, and a write without WAL or a load at every moment', async () => {
    const acts = (await draw(7)).flatMap(({ lives }) => lives.flatMap((life) => life.acts));
    const onSource = acts.filter(({ side }) => side === 'source');
    const unlogged = onSource.filter(({ name, durability }) => name === 'put' && durability === 'SKIP_WAL');
    const dangerous = [...unlogged, ...onSource.filter(({ name }) => name === 'mixed batch' || name === 'bulk load')];
    expect(new Set(acts.map(({ name }) => name))).toEqual(new Set(Object.keys(ACT_KINDS)));
    expect(new Set(acts.map(({ durability }) => durability))).toEqual(new Set(DURABILITIES));
    expect(new Set(dangerous.map(({ moment }) => moment))).toEqual(new Set(MOMENTS));
  });
});
