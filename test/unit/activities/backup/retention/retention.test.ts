import { describe, expect, test } from 'vitest';
import { createCalendar } from '../../../../../activities/backup/retention/calendar.ts';
import { decideRetention, type RetentionOptions } from '../../../../../activities/backup/retention/retention.ts';
import type { BackupState } from '../../../../../workflows/contract/backup/record.ts';
import type { Retention } from '../../../../../workflows/contract/backup/requests.ts';
import { buildState, disproved, policyOf, proven, toTables } from '../roots/build-backup.ts';

const DAY_MS = 86_400_000;
const NOW_MS = Date.parse('2026-11-21T12:00:00Z');

function decide(states: BackupState[], rules: Partial<Retention>, options: Partial<RetentionOptions> = {}) {
  return decideRetention(states, { policy: policyOf(rules), nowMs: NOW_MS, ...options });
}

/** Start of each kept backup, with the reason. */
function keptOf(states: BackupState[], rules: Partial<Retention>, options: Partial<RetentionOptions> = {}) {
  const decisions = decide(states, rules, options);
  return Object.fromEntries(
    states.flatMap(({ record }, index) => {
      const { action, reason } = decisions[index]!;
      return action === 'keep' ? [[record.startedAt, reason]] : [];
    }),
  );
}
const startsOf = (...args: Parameters<typeof keptOf>): string[] => Object.keys(keptOf(...args));
const at = (...starts: string[]): BackupState[] => starts.map((start) => buildState(start));
const days = (count: number): string[] =>
  Array.from({ length: count }, (_, index) => new Date(NOW_MS - index * DAY_MS).toISOString()).toReversed();

describe('decideRetention', () => {
  test('last: keeps that number of the newest backups, in whichever order they are given', () => {
    const starts = days(5);
    expect(startsOf(at(...starts.toReversed()), { last: 2 }).toSorted()).toEqual(starts.slice(3));
  });

  test('bases that the archive made after a break displace no backup, and expire when the window has passed', () => {
    const nightly = at(...days(7));
    const bases = Array.from({ length: 7 }, (_, hour) => buildState(new Date(NOW_MS + hour * 60_000).toISOString()));
    for (const { record } of bases) record.tags = { base: 'after-break' };
    const neededBases = new Set([bases[2]!.record.id]);
    const kept = startsOf([...nightly, ...bases], { last: 7, withinMs: DAY_MS }, { neededBases });
    const [, , needed, , , , newest] = bases.map(({ record }) => record.startedAt);
    expect(kept).toEqual([...days(7), needed, newest]);
  });

  test('gives a reason for every decision, and returns the decisions in the order of the backups', () => {
    const states = at('2026-11-19T00:00:00Z', '2026-11-20T00:00:00Z', '2026-11-21T00:00:00Z');
    expect(decide(states, { last: 1, daily: 2 })).toEqual(
      [
        { id: states[0]!.record.id, action: 'expire', reason: 'no rule keeps it' },
        { id: states[1]!.record.id, action: 'keep', reason: 'daily 2' },
        { id: states[2]!.record.id, action: 'keep', reason: 'last 1, daily 2, last complete' },
      ].map((decision) => ({ ...decision, cluster: 'old', set: 'shop' })),
    );
  });

  test('daily: keeps the newest backup of each day, and does not count days without a backup', () => {
    const states = at('2026-11-01T01:00:00Z', '2026-11-10T01:00:00Z', '2026-11-10T23:00:00Z', '2026-11-20T01:00:00Z');
    expect(startsOf(states, { daily: 2 })).toEqual(['2026-11-10T23:00:00Z', '2026-11-20T01:00:00Z']);
  });

  test('weekly: December 31st of 2026 and January 3rd of 2027 are in the same week, 2026-W53', () => {
    const states = at('2026-12-27T12:00:00Z', '2026-12-31T12:00:00Z', '2027-01-03T23:59:59Z', '2027-01-04T00:00:00Z');
    expect(startsOf(states, { weekly: 9 })).toEqual([
      '2026-12-27T12:00:00Z',
      '2027-01-03T23:59:59Z',
      '2027-01-04T00:00:00Z',
    ]);
  });

  test('monthly and yearly: keep the newest backup of each month and year', () => {
    const states = at('2024-12-31T00:00:00Z', '2025-05-01T00:00:00Z', '2025-05-31T00:00:00Z', '2026-01-01T00:00:00Z');
    expect(startsOf(states, { monthly: 2 })).toEqual(['2025-05-31T00:00:00Z', '2026-01-01T00:00:00Z']);
    expect(startsOf(states, { yearly: 2 })).toEqual(['2025-05-31T00:00:00Z', '2026-01-01T00:00:00Z']);
    expect(startsOf(states, { yearly: 3 })).toHaveLength(3);
  });

  test('days follow the local time of the configured time zone', () => {
    const states = at('2026-11-19T22:30:00Z', '2026-11-19T23:30:00Z', '2026-11-20T22:30:00Z');
    expect(startsOf(states, { daily: 2 })).toEqual(['2026-11-19T23:30:00Z', '2026-11-20T22:30:00Z']);
    expect(startsOf(states, { daily: 2, timezone: 'Europe/Berlin' })).toEqual([
      '2026-11-19T22:30:00Z',
      '2026-11-20T22:30:00Z',
    ]);
  });

  test('a day with 25 hours counts as one day, and the later of its two backups at 02:30 is kept', () => {
    const states = at('2026-10-24T22:10:00Z', '2026-10-25T00:30:00Z', '2026-10-25T01:30:00Z', '2026-10-25T23:10:00Z');
    const timezone = 'Europe/Berlin';
    expect(startsOf(states.slice(0, 3), { daily: 5, timezone })).toEqual(['2026-10-25T01:30:00Z']);
    expect(startsOf(states, { daily: 5, timezone })).toEqual(['2026-10-25T01:30:00Z', '2026-10-25T23:10:00Z']);
  });

  test('within: keeps every backup up to and including that age', () => {
    const states = at('2026-11-19T11:59:59Z', '2026-11-19T12:00:00Z', '2026-11-21T12:00:00Z');
    expect(startsOf(states, { withinMs: 2 * DAY_MS })).toEqual(['2026-11-19T12:00:00Z', '2026-11-21T12:00:00Z']);
  });

  test('within: counts from the newest backup if the clock is a year ahead or the backups have stopped', () => {
    const ahead = { nowMs: NOW_MS + 365 * DAY_MS };
    expect(startsOf(at(...days(10)), { withinMs: 3 * DAY_MS }, ahead)).toEqual(days(4));
  });

  test('keeps backups that seem to be in the future because the clock went backwards', () => {
    const states = at('2026-11-21T11:00:00Z', '2026-11-22T12:00:00Z', '2027-01-01T00:00:00Z');
    expect(startsOf(states, { withinMs: DAY_MS })).toHaveLength(3);
    expect(startsOf(states, { last: 1 })).toEqual(['2027-01-01T00:00:00Z']);
  });

  test('of two backups with the same start time, the ID decides which expires, in any input order', () => {
    const [a, b] = ['20261121T000000Z-aa', '20261121T000000Z-bb'].map((id) =>
      buildState('2026-11-21T00:00:00Z', { record: { id } }),
    );
    for (const states of [
      [a!, b!],
      [b!, a!],
    ]) {
      const expired = decide(states, { daily: 1 }).filter(({ action }) => action === 'expire');
      expect(expired.map(({ id }) => id)).toEqual(['20261121T000000Z-aa']);
    }
  });

  test('decides separately for each set, and for sets of the same name on different clusters', () => {
    const starts = ['2026-11-19T00:00:00Z', '2026-11-20T00:00:00Z', '2026-11-21T00:00:00Z'];
    const states = starts.map((start, index) => {
      const cluster = { name: 'old', clusterId: index === 0 ? 'c2' : 'c1', version: '2.6.1' };
      return buildState(start, { record: { cluster, set: index === 1 ? 'other' : 'shop' } });
    });
    expect(startsOf(states, { last: 1 })).toEqual(starts);
  });
});

describe('decideRetention, partial backups', () => {
  test('keeps the newest backup of each table in a day, so a partial one goes only if a complete one follows it', () => {
    const states = [
      buildState('2026-11-20T00:00:00Z', { partial: true }),
      buildState('2026-11-20T01:00:00Z'),
      buildState('2026-11-20T02:00:00Z', { partial: true }),
    ];
    expect(decide(states, { daily: 7 }).map(({ reason }) => reason)).toEqual([
      'partial, and no rule keeps it',
      'daily 7 of shop:carts, last complete of shop:carts',
      'daily 7, last complete',
    ]);
  });

  test('keeps partial backups of days without a complete backup, but they displace no complete backup', () => {
    const partial = days(6).slice(2);
    const states = [...at(...days(6).slice(0, 2)), ...partial.map((start) => buildState(start, { partial: true }))];
    expect(startsOf(states, { daily: 2 })).toEqual([...days(6).slice(0, 2), ...partial.slice(2)]);
    expect(startsOf(states, { last: 1 })).toEqual([days(6)[1], partial[3]]);
  });

  test('keeps the newest backup of a set that has only partial backups', () => {
    const states = days(3).map((start) => buildState(start, { partial: true }));
    expect(startsOf(states, { last: 1 })).toEqual([days(1)[0]]);
    expect(startsOf(states, { withinMs: 1 }, { nowMs: NOW_MS })).toEqual([days(1)[0]]);
  });
});

describe('decideRetention, the tables of a set', () => {
  const having = (start: string, names: string[], record = {}) =>
    buildState(start, { record: { tables: toTables(...names), ...record } });

  test('backups of one table by hand displace no backup of the others', () => {
    const [first, ...later] = days(4);
    const states = [having(first, ['a', 'b']), ...later.map((start) => having(start, ['a'], { cause: 'manual' }))];
    expect(startsOf(states, { last: 1 })).toEqual([first, later.at(-1)]);
  });

  test('a table that has left the set ages out by the periods of the set', () => {
    const starts = days(5);
    const states = starts.map((start, index) => having(start, index < 2 ? ['a'] : ['b']));
    expect(startsOf(states, { daily: 4 })).toEqual(starts.slice(1));
    expect(startsOf(states, { daily: 3 })).toEqual(starts.slice(2));
  });

  test('two schedules that were made by hand may share a set, and that of `apply` replaces them', () => {
    const fired = (start: string, id: string, names: string[]) =>
      having(start, names, { nominalAt: start, workflowId: `${id}-${start.replace('.000', '')}` });
    const starts = days(4);
    const byHand = [
      fired(starts[0], 'weekly', ['a']),
      fired(starts[1], 'daily', ['b', 'c']),
      fired(starts[2], 'daily', ['b']),
    ];
    expect(startsOf(byHand, { last: 1 })).toEqual([starts[0], starts[2]]);
    expect(startsOf([...byHand, fired(starts[3], 'hbase-backup/shop', ['b'])], { last: 1 })).toEqual([starts[3]]);
  });

  test('a table stays in the set while its pattern matches nothing, as after a lost grant', () => {
    const starts = days(2);
    const failed = [{ table: 'shop:*', code: 'hbase.not-found', message: '' }];
    expect(startsOf([having(starts[0], ['shop:a', 'b']), having(starts[1], ['b'], { failed })], { last: 1 })).toEqual(
      starts,
    );
  });
});

describe('decideRetention, backups that are protected from expiry', () => {
  const old = '2020-01-01T00:00:00Z';
  const older = '2019-01-01T00:00:00Z';

  test('keeps the last proven backup at any age, and expires earlier proven backups', () => {
    const states = [buildState(older, proven()), buildState(old, proven()), ...at(...days(3))];
    expect(keptOf(states, { last: 1 })).toEqual({ [old]: 'last proven', [days(1)[0]!]: 'last 1, last complete' });
  });

  test('keeps the last complete backup, however many partial backups follow it', () => {
    const states = [buildState(old), ...days(3).map((start) => buildState(start, { partial: true }))];
    expect(keptOf(states, { withinMs: DAY_MS })[old]).toBe('within 1d of shop:carts, last complete of shop:carts');
  });

  test('keeps a backup that a user has marked to keep, and shows the reason of the user', () => {
    const states = [buildState(old, { keptFor: 'audit 2020' }), ...at(...days(2))];
    expect(keptOf(states, { last: 1 })[old]).toBe('kept: audit 2020');
  });

  test('keeps a base that the point-in-time window needs', () => {
    const states = [buildState(old), ...at(...days(2))];
    const neededBases = new Set([states[0]!.record.id]);
    expect(keptOf(states, { last: 1 }, { neededBases })[old]).toBe('base of the point-in-time window');
  });

  test('keeps a damaged backup for a person to decide, and does not count it for any rule', () => {
    const states = [...at(...days(3).slice(0, 2)), buildState(days(1)[0]!, { damaged: ['archive/x'] })];
    expect(startsOf(states, { last: 2 })).toHaveLength(3);
    expect(keptOf(states, { last: 1 })).toEqual({
      [days(3)[1]!]: 'last 1, last complete',
      [days(1)[0]!]: 'damaged (1 found by verify): a person decides',
    });
  });

  test('keeps a backup whose drill found differences, but not as the last proven or last complete backup', () => {
    const states = [
      buildState(older, proven()),
      buildState(old),
      buildState(days(1)[0]!, { ...proven(), ...disproved() }),
    ];
    expect(keptOf(states, { last: 1 })).toEqual({
      [older]: 'last proven',
      [old]: 'last 1, last complete',
      [days(1)[0]!]: 'its last drill found differences: a person decides',
    });
  });

  test('completes an expiry that has begun, even of a damaged backup, and counts that backup for no rule', () => {
    const begun = { expiringSince: '2026-11-21T00:00:00Z', damaged: ['archive/x'] };
    const states = [...at(...days(3).slice(0, 2)), buildState(days(1)[0]!, begun)];
    expect(startsOf(states, { last: 1 })).toEqual([days(3)[1]]);
    expect(decide(states, { last: 1 })[2]!.reason).toBe(
      'its expiry began at 2026-11-21T00:00:00Z and is completed now',
    );
  });

  test('keeps a backup that was marked to keep after its expiry began, but counts it for no rule', () => {
    const begun = { expiringSince: '2026-11-21T00:00:00Z', keptFor: 'a lawsuit', ...proven() };
    const states = [...at(...days(3).slice(0, 2)), buildState(days(1)[0]!, begun)];
    expect(keptOf(states, { last: 1 })).toEqual({
      [days(3)[1]!]: 'last 1, last complete',
      [days(1)[0]!]: 'kept: a lawsuit (its expiry had begun at 2026-11-21T00:00:00Z: verify that its files are there)',
    });
  });

  test('refuses a policy that keeps nothing', () => {
    expect(() => decide(at(...days(1)), {})).toThrow('keeps nothing');
    expect(() => decide([], { last: 0, timezone: 'Europe/Berlin' })).toThrow('keeps nothing');
  });

  test('refuses an unknown time zone', () => {
    expect(() => decide(at(...days(1)), { last: 1, timezone: 'Mars/Base' })).toThrow('"Mars/Base" is not known');
  });
});

describe('createCalendar', () => {
  test.each([
    ['2026-01-01', '2026-W01'],
    ['2020-12-31', '2020-W53'],
    ['2021-01-03', '2020-W53'],
    ['2021-01-04', '2021-W01'],
    ['2024-12-30', '2025-W01'],
    ['2027-01-01', '2026-W53'],
    ['2000-01-02', '1999-W52'],
  ])('%s is in the week %s', (day, week) => {
    expect(createCalendar('UTC')(Date.parse(day))).toMatchObject({ day, week });
  });

  test("Java's short name of a zone, which a request may have, counts as that zone", () => {
    expect(createCalendar('PST')(Date.parse('2027-01-01T07:59:59Z'))).toMatchObject({ day: '2026-12-31' });
  });

  test('no hour falls on 2011-12-30 in Pacific/Apia, which skipped that day', () => {
    const calendar = createCalendar('Pacific/Apia');
    const hours = Array.from({ length: 72 }, (_, hour) => Date.parse('2011-12-29T00:00:00Z') + hour * 3_600_000);
    expect([...new Set(hours.map((ms) => calendar(ms).day))]).toEqual([
      '2011-12-28',
      '2011-12-29',
      '2011-12-31',
      '2012-01-01',
    ]);
  });
});
