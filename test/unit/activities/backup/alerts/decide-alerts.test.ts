import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { toWatchState } from '../../../../../activities/backup/alerts/watch-state.ts';
import { decideAlerts, type SeenSet } from '../../../../../activities/backup/alerts/decide-alerts.ts';
import type { WatchedSet, WatchState } from '../../../../../workflows/contract/backup/alerts.ts';
import type { Trouble } from '../../../../../workflows/contract/backup/set-status.ts';

const HOUR = 3_600_000;
const START = Date.parse('2026-11-21T00:00:00Z');
const EMPTY: WatchState = { standing: [], outbox: [] };

const watchedSet = (change: Partial<WatchedSet> = {}): WatchedSet => ({
  set: 'nightly',
  cluster: 'old',
  root: 'backups',
  objective: {},
  to: ['on-call'],
  remindMs: 24 * HOUR,
  ...change,
});
const OVERDUE: Trouble = { code: 'overdue', level: 'error', message: 'overdue: 30 h' };
const UNPROVEN: Trouble = { code: 'unproven', level: 'warn', message: 'never' };
const seen = (troubles: Trouble[], change: Partial<WatchedSet> & { unknown?: SeenSet['unknown'] } = {}): SeenSet => {
  const { unknown = () => false, ...rest } = change;
  return { watched: watchedSet(rest), troubles, unknown };
};

/** Watches one after the other; every message is delivered at once. */
function watch(looks: { hour: number; seen: SeenSet[] }[]) {
  let state = EMPTY;
  return looks.map(({ hour, seen: sets }) => {
    state = decideAlerts({ seen: sets, before: state, nowMs: START + hour * HOUR });
    const told = state.outbox.map(({ target, message }) => `${target} ${message.event} ${message.code}`);
    const { outbox } = state;
    state = { ...state, outbox: [] };
    return { told, outbox };
  });
}
const toldBy = (looks: { hour: number; seen: SeenSet[] }[]): string[][] => watch(looks).map(({ told }) => told);

test('alerts: a problem is reported once, again after each day, and once when it is resolved', () => {
  const looks = [0, 1, 23, 24, 25, 47, 49, 50].map((hour) => ({ hour, seen: [seen(hour < 50 ? [OVERDUE] : [])] }));
  expect(toldBy([...looks, { hour: 51, seen: [seen([])] }])).toEqual([
    ['on-call raised overdue'],
    [],
    [],
    ['on-call reminder overdue'],
    [],
    [],
    ['on-call reminder overdue'],
    ['on-call recovered overdue'],
    [],
  ]);
});

test('alerts: an open problem is reported again if its level rises, but not if only its message changes', () => {
  const older = { ...OVERDUE, message: 'overdue: 31 h' };
  const worse: Trouble = { ...UNPROVEN, level: 'error' };
  expect(
    toldBy([
      { hour: 0, seen: [seen([OVERDUE, UNPROVEN])] },
      { hour: 1, seen: [seen([older, worse])] },
      { hour: 2, seen: [seen([older, UNPROVEN])] },
    ]),
  ).toEqual([['on-call raised overdue', 'on-call raised unproven'], ['on-call raised unproven'], []]);
});

test('alerts: every target gets the alert, and each set and each damaged file is tracked separately', () => {
  const file = (subject: string): Trouble => ({ code: 'damaged', subject, level: 'error', message: subject });
  const [first, second] = watch([
    { hour: 0, seen: [seen([file('a')], { to: ['x', 'y'] }), seen([OVERDUE], { set: 'weekly' })] },
    { hour: 1, seen: [seen([file('a'), file('b')], { to: ['x', 'y'] }), seen([OVERDUE], { set: 'weekly' })] },
  ]);
  expect(first?.told).toEqual(['x raised damaged', 'y raised damaged', 'on-call raised overdue']);
  expect(second?.outbox.map(({ target, message }) => [target, message.subject])).toEqual([
    ['x', 'b'],
    ['y', 'b'],
  ]);
});

test('alerts: a gap in the WALs is reported when it appears and when it leaves the window, with no reminder', () => {
  const gap: Trouble = { code: 'wal-gap', subject: 't', level: 'error', message: 'gap' };
  const looks = [0, 30, 60].map((hour) => ({ hour, seen: [seen(hour < 60 ? [gap] : [])] }));
  expect(toldBy(looks)).toEqual([['on-call raised wal-gap'], [], ['on-call recovered wal-gap']]);
});

test('alerts: a problem that cannot be checked at the moment stays open, and no recovery is reported', () => {
  const unreadable: Trouble = { code: 'unreadable', level: 'error', message: 'no route' };
  const blind = seen([unreadable], { unknown: ({ code }) => code !== 'unreadable' });
  expect(
    toldBy([
      { hour: 0, seen: [seen([OVERDUE])] },
      { hour: 1, seen: [blind] },
      { hour: 2, seen: [seen([OVERDUE])] },
      { hour: 3, seen: [seen([])] },
    ]),
  ).toEqual([
    ['on-call raised overdue'],
    ['on-call raised unreadable'],
    ['on-call recovered unreadable'],
    ['on-call recovered overdue'],
  ]);
});

test('alerts: an undelivered message stays first in the outbox, and is dropped after a week', () => {
  const before = decideAlerts({ seen: [seen([OVERDUE])], before: EMPTY, nowMs: START });
  const later = decideAlerts({ seen: [seen([OVERDUE, UNPROVEN])], before, nowMs: START + HOUR });
  expect(later.outbox.map(({ message }) => message.code)).toEqual(['overdue', 'unproven']);
  expect(later.outbox[0]?.message.id).toBe(before.outbox[0]?.message.id);
  const weekLater = decideAlerts({ seen: [seen([OVERDUE, UNPROVEN])], before: later, nowMs: START + 8 * 24 * HOUR });
  expect(weekLater.outbox.map(({ message }) => message.event)).toEqual(['reminder', 'reminder']);
});

test('alerts: the problem of a set without targets is recorded, but no message is sent', () => {
  const state = decideAlerts({ seen: [seen([OVERDUE], { to: [] })], before: EMPTY, nowMs: START });
  expect([state.standing.length, state.outbox]).toEqual([1, []]);
});

test('alerts: of a thousand simultaneous problems fifty are reported, and only those get a recovery message', () => {
  const files = Array.from({ length: 1_000 }, (_, index): Trouble => {
    return { code: 'damaged', subject: `f${index}`, level: 'error', message: 'x'.repeat(5_000) };
  });
  const told = toldBy([
    { hour: 0, seen: [seen(files)] },
    { hour: 1, seen: [seen(files.toReversed())] },
    { hour: 2, seen: [seen([])] },
  ]);
  expect(told.map(({ length }) => length)).toEqual([50, 0, 50]);
  const state = decideAlerts({ seen: [seen(files, { to: ['a', 'b'] })], before: EMPTY, nowMs: START });
  // An answer of Temporal holds two megabytes.
  expect(JSON.stringify(state).length).toBeLessThan(500_000);
});

test('message: is one line, says when the problem began, and has a unique id', () => {
  const outbox = watch([
    { hour: 0, seen: [seen([{ ...OVERDUE, message: 'over\ndue' }])] },
    { hour: 30, seen: [seen([OVERDUE])] },
    { hour: 60, seen: [seen([])] },
  ]).flatMap((look) => look.outbox);
  expect(outbox.map(({ message }) => message.text)).toEqual([
    '[ERROR] backups of nightly (old → backups): over due',
    '[ERROR] backups of nightly (old → backups): still, since 2026-11-21T00:00:00.000Z: overdue: 30 h',
    '[OK] backups of nightly (old → backups): recovered from: overdue: 30 h',
  ]);
  expect(outbox.map(({ message }) => message.since)).toEqual(outbox.map(() => '2026-11-21T00:00:00.000Z'));
  expect(new Set(outbox.map(({ message }) => message.id)).size).toBe(3);
});

test('alerts: in any sequence of problems, each is raised once before it recovers', async () => {
  const kinds = ['overdue', 'partial', 'damaged', 'unproven'] as const;
  const looks = fc.array(fc.tuple(fc.subarray([...kinds]), fc.integer({ min: 1, max: 40 })), { maxLength: 30 });
  await fc.assert(
    fc.property(looks, (list) => {
      let hour = 0;
      const told = toldBy(
        list.map(([now, hours]) => {
          hour += hours;
          return { hour, seen: [seen(now.map((code) => ({ code, level: 'warn', message: code })))] };
        }),
      ).flat();
      for (const code of kinds) {
        const events = told.filter((line) => line.endsWith(` ${code}`)).map((line) => line.split(' ')[1]);
        const story = events.map((event = '') => event.slice(0, 3)).join(' ');
        expect(story).toMatch(/^(?:rai(?: rem)* rec ?)*(?:rai(?: rem)*)?$/);
      }
    }),
  );
});

test.each([undefined, null, 'x', {}, { state: {} }, { formatVersion: 1, state: { standing: 1, outbox: [] } }])(
  'state: if the previous watch left the invalid result %j, the state starts empty',
  (before) => {
    expect(toWatchState(before)).toEqual(EMPTY);
  },
);
