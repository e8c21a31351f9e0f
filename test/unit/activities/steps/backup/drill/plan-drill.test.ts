import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { buildState, buildTable, disproved, proven } from '../../../backup/roots/build-backup.ts';
import { chooseForDrill, toPlanned } from '../../../../../../activities/steps/backup/drill/plan-drill.ts';

const DAYS = ['2026-01-01T00:00:00Z', '2026-01-02T00:00:00Z', '2026-01-03T00:00:00Z'] as const;
const choose = (states: ReturnType<typeof buildState>[], set?: string) =>
  chooseForDrill(states, { set })?.record.startedAt;

test('chooseForDrill: chooses the oldest backup that was never drilled', () => {
  expect(choose(DAYS.map((day) => buildState(day)))).toBe(DAYS[0]);
});

test('chooseForDrill: prefers a backup that was never drilled to one that was', () => {
  const states = [buildState(DAYS[0], proven('2026-01-10T00:00:00Z')), buildState(DAYS[1]), buildState(DAYS[2])];
  expect(choose(states)).toBe(DAYS[1]);
  expect(choose([states[0]!])).toBe(DAYS[0]);
});

test('chooseForDrill: a backup whose drill found differences does not block the drills of the others', () => {
  const states = [buildState(DAYS[0], disproved('2026-01-10T00:00:00Z')), buildState(DAYS[1])];
  expect(choose(states)).toBe(DAYS[1]);
});

test('chooseForDrill: never chooses a damaged or expiring backup, or one of another set', () => {
  const unfit = [
    buildState(DAYS[0], { damaged: ['x'] }),
    buildState(DAYS[0], { expiringSince: DAYS[1] }),
    buildState(DAYS[0], { record: { set: 'other' } }),
  ];
  expect(choose(unfit, 'shop')).toBeUndefined();
  expect(choose([...unfit, buildState(DAYS[2])], 'shop')).toBe(DAYS[2]);
});

test('chooseForDrill: takes a partial backup if a table fails every night', () => {
  expect(choose([buildState(DAYS[0], { partial: true })], 'shop')).toBe(DAYS[0]);
});

test('chooseForDrill: successive drills reach every backup, whatever the order of the catalogue', async () => {
  const order = fc.shuffledSubarray([...DAYS], { minLength: DAYS.length });
  await fc.assert(
    fc.property(order, (days) => {
      const states = new Map(days.map((day) => [day as string, buildState(day)]));
      const seen = DAYS.map((_, turn) => {
        const chosen = choose([...states.values()])!;
        states.set(chosen, buildState(chosen, proven(`2026-02-0${turn + 1}T00:00:00Z`)));
        return chosen;
      });
      expect(seen).toEqual(DAYS);
    }),
  );
});

test('toPlanned: cells of a large table are sampled only if the digests of its files prove the rest', () => {
  const read = { files: 1, bytes: 1 };
  const table = (gibibytes: number) => ({
    ...buildTable({ table: 'shop:a', snapshot: 's', files: 1 }),
    bytes: gibibytes * 1_024 ** 3,
  });
  const toSamples = (...tables) => toPlanned('run1', tables).map(({ everyNthRegion }) => everyNthRegion);
  const digested = (gb) => ({ ...table(gb), read });
  expect(toSamples(digested(10_000))).toEqual([200]);
  expect(toSamples(digested(50))).toEqual([undefined]);
  expect(toSamples(table(10_000), digested(50))).toEqual([undefined, undefined]);
  expect(toSamples(digested(1_000), digested(10), digested(40))).toEqual([50, undefined, 2]);
  expect(toSamples(...Array.from({ length: 80 }, () => digested(40)))).toEqual(Array.from({ length: 80 }, () => 64));
});
