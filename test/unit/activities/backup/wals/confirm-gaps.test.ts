import { expect, test } from 'vitest';
import { confirmGaps } from '../../../../../activities/backup/wals/confirm-gaps.ts';
import { addLogged, listLastGaps, openLedger, settleGaps } from '../../../../../activities/facts/id-ledger.ts';

const toReading = (ids) => ({ ids, closed: [], atMs: 1 });
const FLUSH = [
  [5, 'flush'],
  [5, 'flushed', 'f1', 'f2'],
];
const NO_ROWS = { rows: [], hasMatch: false };
const DELETED = { whyNot: 'HBase has deleted its flushed file f1' };

/** No WAL has the ID 2 of region r. */
function openWithGap(marks) {
  const ledger = openLedger(toReading({ r: 1 }));
  addLogged(ledger, { r: { runs: [[3, 9]], marks, lastEdit: 4 } });
  return ledger;
}

async function confirm(gaps, ...answers) {
  const asked = [];
  const cluster = { listRowsByIds: async (regions) => regions.map(({ flushed }) => answers[asked.push(flushed) - 1]) };
  return { verdict: await confirmGaps({ cluster, table: 't' }, gaps), asked };
}

test('an open region is judged by its flushed files, and by its present ones if those are gone', async () => {
  const gaps = settleGaps(openWithGap(FLUSH), toReading({ r: 9 }));
  const flushed = { files: ['f1', 'f2'], untilId: 9 };
  expect(await confirm(gaps, NO_ROWS)).toEqual({ verdict: undefined, asked: [flushed] });
  expect(await confirm(gaps, DELETED, NO_ROWS)).toEqual({ verdict: undefined, asked: [flushed, undefined] });
  expect((await confirm(gaps, DELETED, { rows: ['01'], hasMatch: true })).verdict).toEqual({ region: 'r' });
});

test('a region that has split is judged once, and leaves no doubt on its daughters', async () => {
  const ledger = openWithGap([...FLUSH, [9, 'close']]);
  addLogged(ledger, { d: { runs: [[10, 10]], marks: [[10, 'open']], lastEdit: 0 } });
  const gaps = settleGaps(ledger, toReading({ d: 10 }));
  expect(gaps.whole).toEqual([]);
  expect(await confirm(gaps, NO_ROWS)).toEqual({ verdict: undefined, asked: [{ files: ['f1', 'f2'] }] });
  expect((await confirm(gaps, DELETED)).verdict).toEqual({ doubt: expect.stringContaining(DELETED.whyNot) });
  expect(settleGaps(ledger, toReading({ d: 10 }))).toEqual({ gaps: [], whole: [] });
});

test.each([
  ['a flush whose end no WAL has', [FLUSH[0], [9, 'close']]],
  ['no close', FLUSH],
])('the gap of a dropped table with %s stays in doubt', async (_, marks) => {
  const verdict = { doubt: expect.stringContaining('flushes are not all known') };
  expect(await confirm(listLastGaps(openWithGap(marks), undefined))).toEqual({ verdict, asked: [] });
});

test('a file that the gateway cannot read hides no other doubt', async () => {
  const unreadable = { whyNot: 'the gateway cannot read f1', isUnreadable: true };
  const [gap] = listLastGaps(openWithGap([...FLUSH, [9, 'close']]), undefined).gaps;
  const two = { gaps: [gap, { ...gap, region: 's' }], whole: [] };
  expect((await confirm(two, unreadable, DELETED)).verdict).toEqual({ doubt: expect.stringContaining('region s') });
  expect((await confirm(two, unreadable, NO_ROWS)).verdict).toMatchObject({ isUnreadable: true });
  const withoutPast = { gaps: [gap], whole: ['s'] };
  expect((await confirm(withoutPast, unreadable)).verdict).toEqual({ doubt: expect.stringContaining('no past') });
});
