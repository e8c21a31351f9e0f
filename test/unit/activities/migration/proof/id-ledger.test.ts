import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { addLogged, openLedger, settleLedger } from '../../../../../activities/facts/id-ledger.ts';

const toReading = (ids, closed = []) => ({ ids, closed, atMs: 1 });
const toLogged = (runs, marks = [], lastEdit = 0) => ({ runs, marks, lastEdit });
const NOTHING = { byIds: [], whole: [] };

/** Plays what a region does as HBase does it (HB264), and returns each WAL entry as a page of its own. */
function play(events) {
  const pages = [];
  const unlogged = [];
  let [id, isEmpty] = [1, true];
  const log = (mark) => pages.push(toLogged([[(id += 1), id]], mark ? [[id, mark]] : []));
  const flush = () => {
    if (isEmpty) id += 1;
    else log('flush');
    isEmpty = true;
  };
  const actions = {
    put: () => (log(), (isEmpty = false)),
    skip: () => (unlogged.push((id += 1)), (isEmpty = false)),
    flush,
    reopen: () => (flush(), flush(), log('close'), (id += 1), log('open')),
  };
  const readings = [];
  for (const event of events)
    if (event === 'read') readings.push({ id, pages: pages.length });
    else actions[event]();
  return { pages, unlogged, readings: [...readings, { id, pages: pages.length }] };
}

test('each ID of a write without WAL is a suspect once, and no logged ID is, however far the WALs run ahead', async () => {
  const anyEvents = fc.array(fc.constantFrom('put', 'skip', 'flush', 'reopen', 'read'), { size: 'medium' });
  await fc.assert(
    fc.asyncProperty(anyEvents, fc.nat(5), async (events, ahead) => {
      const { pages, unlogged, readings } = play(events);
      const ledger = openLedger(toReading({ r: 1 }));
      const suspects = [];
      let added = 0;
      for (const reading of readings) {
        for (const page of pages.slice(added, reading.pages + ahead).toReversed()) addLogged(ledger, { r: page });
        added = Math.max(added, reading.pages + ahead);
        for (const [first, last] of settleLedger(ledger, toReading({ r: reading.id }), true).byIds[0]?.ranges ?? [])
          for (let id = first; id <= last; id += 1) suspects.push(id);
      }
      expect(suspects.filter((id) => unlogged.includes(id))).toEqual(unlogged);
      expect(pages.filter(({ runs: [[id]] }) => suspects.includes(id))).toEqual([]);
    }),
  );
});

test('the empty flushes of a close are no suspects', () => {
  const { pages, readings } = play(['put', 'reopen', 'reopen']);
  const ledger = openLedger(toReading({ r: 1 }));
  for (const page of pages) addLogged(ledger, { r: page });
  expect(settleLedger(ledger, toReading({ r: readings[0].id }), true)).toEqual(NOTHING);
});

test('IDs that a region uses again after a crash are judged again', () => {
  const ledger = openLedger(toReading({ r: 20 }));
  addLogged(ledger, { r: toLogged([[10, 11]], [[10, 'open']]) });
  expect(settleLedger(ledger, toReading({ r: 13 }), true).byIds).toMatchObject([{ ranges: [[12, 13]] }]);
});

test('a region that was created just after a reading is judged by the next one', () => {
  const ledger = openLedger(toReading({ parent: 5 }));
  addLogged(ledger, { parent: toLogged([[6, 6]], [[6, 'close']]), child: toLogged([[7, 8]], [[7, 'open']]) });
  expect(settleLedger(ledger, toReading({ parent: 5 }), true)).toEqual(NOTHING);
  expect(settleLedger(ledger, toReading({ child: 8 }), true)).toEqual(NOTHING);
  expect(Object.keys(ledger.regions)).toEqual(['child']);
});

test('the successors of a region that has gone without a close are compared whole, each when it is open', () => {
  const ledger = openLedger(toReading({ parent: 5, other: 3 }));
  addLogged(ledger, { a: toLogged([[7, 7]], [[7, 'open']]) });
  expect(settleLedger(ledger, toReading({ a: 7, other: 3 }, ['b']), true).whole).toEqual(['a']);
  addLogged(ledger, { b: toLogged([[7, 7]], [[7, 'open']]) });
  expect(settleLedger(ledger, toReading({ a: 7, b: 7, other: 3 }), true).whole).toEqual(['b']);
});

test('a region of which neither a reading nor an opening is known is compared whole', () => {
  expect(settleLedger(openLedger(toReading({})), toReading({ r: 9 }), true).whole).toEqual(['r']);
});

test.each([
  { what: 'a proof of an older release', ledger: { regions: {} }, lastId: 9, isExact: true },
  { what: 'a server that tells no last ID', ledger: openLedger(toReading({ r: 0 })), lastId: 0, isExact: false },
])('with $what, the gaps between entries are suspects', ({ ledger, lastId, isExact }) => {
  addLogged(ledger, { r: toLogged([[5, 6]]) });
  addLogged(ledger, { r: toLogged([[9, 9]]) });
  const { byIds } = settleLedger(ledger, toReading({ r: lastId }), true);
  expect(byIds).toEqual([{ region: 'r', ranges: [[7, 8]], isExact }]);
});

test('very many gaps become one, whose cells prove no write without WAL', () => {
  const ledger = openLedger(toReading({ r: 1 }));
  addLogged(ledger, { r: toLogged(Array.from({ length: 30_000 }, (_, at) => [2 * at + 2, 2 * at + 2])) });
  const { byIds } = settleLedger(ledger, toReading({ r: 60_000 }), true);
  expect(byIds).toEqual([{ region: 'r', ranges: [[3, 59_999]], isExact: false }]);
});
