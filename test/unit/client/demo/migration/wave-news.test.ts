import { expect, test } from 'vitest';
import { createWaveNews, type WaveState } from '../../../../../client/demo/migration/wave-news.ts';

const at = (phase: WaveState['phase'], more: object = {}) =>
  ({ phase, tables: [], blockers: [], cutovers: [], ...more }) as WaveState;
const proven = (cells: number) => ({ tables: [{ verification: { table: 'orders', result: 'equal', cells } }] });

test('the demo: prints each thing once, also when a phase comes again or its figures change', () => {
  const done = { cutovers: [{ epoch: 1, outcome: 'cut-over', writePauseMs: 4_200 }] };
  const states = [
    at('verifying'),
    at('verifying'),
    at('awaiting-approval', { ...proven(900), blockers: [{ code: 'approval', message: 'a person approves' }] }),
    at('awaiting-approval', proven(950)),
    at('verifying', proven(950)),
    at('cutting-over', { cutovers: [{ epoch: 1 }] }),
    at('completing', done),
    at('done', done),
  ];
  expect(states.flatMap(createWaveNews())).toEqual([
    'comparing every cell while the writer continues',
    'orders is equal: 900 cells',
    'cut over: the writer uses the target, after a pause of 4.2 s',
    'removing the peer and the snapshots',
  ]);
});

test('the demo: says what blocks a wave, and why each attempt was undone', () => {
  const blocked = at('claiming', { blockers: [{ code: 'held', message: 'the gateway does not answer' }] });
  const undone = (epoch: number) => ({ epoch, outcome: 'unfenced', failure: { message: `too slow ${epoch}` } });
  const attempts = [[undone(1)], [undone(1), undone(2)]].map((cutovers) => at('awaiting-approval', { cutovers }));
  expect([blocked, blocked, ...attempts].flatMap(createWaveNews())).toEqual([
    'waiting: the gateway does not answer',
    'the cutover was undone, and the source takes writes again: too slow 1',
    'the cutover was undone, and the source takes writes again: too slow 2',
  ]);
});
