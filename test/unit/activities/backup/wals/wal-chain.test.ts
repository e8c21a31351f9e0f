import { describe, expect, test } from 'vitest';
import {
  type ChainFacts,
  findIntervals,
  findNeededBases,
  findSpans,
  judgeInstant,
} from '../../../../../activities/backup/wals/wal-chain.ts';
import type { NamedTick } from '../../../../../activities/backup/catalogue/wal-archive.ts';
import { writtenWal } from '../catalogue/archive-fixture.ts';
import { baseOf, breakAt, factsOf, TABLE, ticksAt } from './wal-chain-fixture.ts';
import { filesOf, stateOf, tableOf, toId } from '../catalogue/catalogue-fixture.ts';

const ends = (facts: ChainFacts) => findIntervals(facts, TABLE).map(({ fromMs, toMs }) => [fromMs, toMs]);

describe('findSpans', () => {
  test('joins consecutive ticks into one span', () => {
    expect(findSpans(factsOf()).map(({ fromMs, toMs }) => [fromMs, toMs])).toEqual([[100, 400]]);
  });

  test.each<[string, Partial<ChainFacts>, string]>([
    ['a tick that starts the archive afresh', { ticks: anew() }, 'holder was removed'],
    [
      'a tick that is missing',
      { ticks: ticksAt([100, 200, 300, 400]).filter(({ name }) => name !== 't2') },
      't2 is missing',
    ],
    [
      'a WAL that is not in the index',
      { ticks: ticksAt([100, 200, 300, 400], { 2: { archived: [{ server: 's', name: 'gone', startedMs: 210 }] } }) },
      'gone',
    ],
  ])('%s ends a span, and says why', (_, changes, why) => {
    const [first, second] = findSpans(factsOf(changes));
    expect(first?.toMs).toBe(200);
    expect(first?.endsBy).toContain(why);
    expect(second?.fromMs).toBeGreaterThanOrEqual(300);
    expect(second?.toMs).toBe(400);
  });

  test('expired WALs are not a gap, and nothing before the horizon is covered', () => {
    const archived = [{ server: 's', name: 'expired', startedMs: 110, lastMs: 190 }];
    const facts = factsOf({ ticks: ticksAt([100, 200, 300, 400], { 1: { archived } }).slice(1), horizonMs: 195 });
    expect(findSpans(facts).map(({ fromMs, toMs }) => [fromMs, toMs])).toEqual([[195, 400]]);
  });
});

function anew(): NamedTick[] {
  const ticks = ticksAt([100, 200, 300, 400]);
  const { continues: _none, ...tick } = ticks[2]!.tick;
  return ticks.with(2, { name: 't2', tick: { ...tick, coveredFromMs: 300, gap: ['the holder was removed'] } });
}

describe('findIntervals', () => {
  test('an interval begins at the end of the base plus clock skew, and ends where the archive ends', () => {
    expect(findIntervals(factsOf(), TABLE)).toEqual([
      { fromMs: 160, toMs: 400, bases: [toId(1)], endsBy: expect.stringContaining('the archive ends at') },
    ]);
  });

  test.each<[string, Partial<ChainFacts>, number[][]]>([
    ['a base backup that began before the WALs', { backups: [baseOf(1, [105, 150])] }, []],
    ['a base backup of another cluster', { clusterId: 'c-2' }, []],
    ['a damaged base backup', { backups: [baseOf(1, [120, 150], { damaged: ['f'] })] }, []],
    ['a base backup that is expiring', { backups: [baseOf(1, [120, 150], { expiringSince: 'x' })] }, []],
    [
      'a base backup in which a drill found a difference',
      { backups: [baseOf(1, [120, 150], { lastDrill: { result: 'different', differences: [] } as never })] },
      [],
    ],
    ['a gap', { ticks: anew() }, [[160, 200]]],
    [
      'a gap, and a base backup after it',
      { ticks: anew(), backups: [baseOf(1, [120, 150]), baseOf(2, [320, 330])] },
      [
        [160, 200],
        [340, 400],
      ],
    ],
    ['a break', { ticks: ticksAt([100, 200, 300, 400], { 2: { breaks: [breakAt(210, 290)] } }) }, [[160, 209]]],
    [
      'a break of another table',
      { ticks: ticksAt([100, 200, 300, 400], { 2: { breaks: [{ ...breakAt(210, 290), table: 'shop:b' }] } }) },
      [[160, 400]],
    ],
    [
      'a break before the base backup',
      { ticks: ticksAt([100, 200, 300, 400], { 1: { breaks: [breakAt(100, 109)] } }) },
      [[160, 400]],
    ],
    [
      'a break during the base backup',
      { ticks: ticksAt([100, 200, 300, 400], { 1: { breaks: [breakAt(130, 140)] } }) },
      [],
    ],
    ['a bulk load', { wals: [writtenWal('w1', { firstMs: 210, lastMs: 220, bulkLoadFiles: 2 })] }, [[160, 209]]],
    [
      'a bulk load of a known time',
      { wals: [writtenWal('w1', { firstMs: 100, lastMs: 220, bulkLoadFiles: 2, loadedMs: 215 })] },
      [[160, 214]],
    ],
    [
      'a bulk load before the base backup, in a WAL that continues after it',
      { wals: [writtenWal('w1', { firstMs: 100, lastMs: 220, bulkLoadFiles: 2, loadedMs: 105 })] },
      [[160, 400]],
    ],
    ['two base backups in one chain', { backups: [baseOf(1, [120, 150]), baseOf(2, [220, 230])] }, [[160, 400]]],
  ])('finds the restorable intervals given %s', (_, changes, expected) => {
    expect(ends(factsOf(changes))).toEqual(expected);
  });
});

describe('judgeInstant', () => {
  test('names every table that cannot be restored to the instant', () => {
    const answer = judgeInstant(factsOf({}), { tables: ['shop:x', TABLE, 'shop:y'], toMs: 300 });
    expect(answer).toMatchObject({
      refused: expect.stringMatching(/^shop:x: no undamaged .*;\nshop:y: no undamaged .*$/),
    });
  });

  test('chooses the newest base before the instant, and the WALs from the start of that base', () => {
    const facts = factsOf({ backups: [baseOf(1, [120, 150]), baseOf(2, [262, 270])] });
    const answer = judgeInstant(facts, { tables: [TABLE], toMs: 300 });
    expect(answer).toMatchObject({ base: { record: { id: toId(2) } }, fromMs: 252 });
    const older = judgeInstant(facts, { tables: [TABLE], toMs: 279 });
    expect(older).toMatchObject({
      base: { record: { id: toId(1) } },
      fromMs: 110,
    });
  });

  test.each([
    [100, 'no undamaged backup from before'],
    [401, 'the archive ends at'],
  ])('refuses the instant %i with the reason, and lists the restorable intervals', (toMs, why) => {
    const answer = judgeInstant(factsOf(), { tables: [TABLE], toMs });
    expect(answer).toMatchObject({
      refused: expect.stringContaining(why),
      choices: [{ intervals: [{ fromMs: 160 }] }],
    });
  });

  test('refuses tables that no single base contains', () => {
    const other = stateOf(toId(2), {
      set: 'shop',
      startMs: 210,
      endMs: 220,
      skewMs: 10,
      tables: [tableOf(filesOf(toId(2), 'shop:b'))],
    });
    const facts = factsOf({ backups: [baseOf(1, [120, 150]), other] });
    expect(judgeInstant(facts, { tables: [TABLE, 'shop:b'], toMs: 300 })).toMatchObject({
      refused: expect.stringContaining('no single backup'),
    });
  });
});

describe('findNeededBases', () => {
  test('needs the newest base before the window, and no older base', () => {
    const backups = [baseOf(1, [120, 150]), baseOf(2, [220, 230]), baseOf(3, [320, 330])];
    const needed = findNeededBases(factsOf({ backups }), 300);
    expect([[...needed.bases], needed.walsFromMs]).toEqual([[toId(2)], 210]);
  });

  test('needs one base for each part of the window between gaps', () => {
    const backups = [baseOf(1, [120, 150]), baseOf(2, [320, 330])];
    const needed = findNeededBases(factsOf({ backups, ticks: anew() }), 170);
    expect([...needed.bases]).toEqual([toId(1), toId(2)]);
  });

  test('needs the base of a dropped table until the drop is older than the window', () => {
    const both = { tables: [TABLE, 'shop:new'] };
    const dropped = { ...breakAt(300, 400, 'dropped'), table: 'shop:new' };
    const ticks = ticksAt([100, 200, 300, 400, 500], { 1: both, 2: both, 3: { breaks: [dropped] } });
    const old = baseOf(1, [120, 150]);
    const tables = both.tables.map((table) => tableOf(filesOf(toId(1), table)));
    const backups = [{ ...old, record: { ...old.record, tables } }, baseOf(2, [420, 430])];
    const neededFrom = (ms: number) => [...findNeededBases(factsOf({ ticks, backups }), ms).bases];
    expect([neededFrom(250), neededFrom(450)]).toEqual([[toId(1)], [toId(2)]]);
  });
});
