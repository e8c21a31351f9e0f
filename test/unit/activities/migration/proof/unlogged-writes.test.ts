/** No WAL has a write with SKIP_WAL, so only the sequence IDs of its region show it (H19). */
import { describe, expect, test } from 'vitest';
import { compareTable } from '../../../../../activities/steps/migration/compare/compare-table.ts';
import { takeId } from '../../../../model/append.ts';
import { findRegion, flushToFile } from '../../../../model/writes.ts';
import { PEER_ID, replaceVerbs, TABLE } from '../../steps/steps-fixture.ts';
import { startProof } from './proof-fixture.ts';

const ROW = '5a5a';
const EQUAL = { equal: [{ tables: [TABLE] }], different: [], failures: [] };
const skip = (proof, more = {}) => proof.put(ROW, { skipWal: true, ...more });
const flush = (proof) => flushToFile(proof.old.state, TABLE, { row: ROW, file: 'flushed' });
const getRegion = (proof) => findRegion(proof.old.state.tables.get(TABLE), ROW);

/** Splits the region of ROW. The model splits the first region that it can. */
function split({ old }) {
  const table = old.state.tables.get(TABLE);
  for (const region of table.regions) region.hasReferences = region !== findRegion(table, ROW);
  const { length } = table.regions;
  old.splitRegion(TABLE);
  expect(table.regions).toHaveLength(length + 1);
}

const STORIES = {
  'that is only in memory, with no entry after it': skip,
  'that was flushed': (proof) => (skip(proof), flush(proof)),
  'between logged writes': (proof) => (proof.put('5a59'), skip(proof), proof.put('5a5b')),
  'that deletes': (proof) => skip(proof, { type: 'delete-family' }),
  'that a compaction has merged': (proof) => (skip(proof), (getRegion(proof).compactedId = Infinity)),
  'in a region that has split since': (proof) => (skip(proof), split(proof)),
  'in a region that has just been created by a split': (proof) => (split(proof), skip(proof)),
  'on the target': (proof) => proof.putOnTarget(ROW, { skipWal: true, value: 'bb' }),
};
const before = (proof) => [ROW, '5a00', '5aff'].map((row) => proof.put(row, { value: '00' }));

describe.each([{ by: 'rows' }, { by: 'sums' }])('with verify.writes: $by, a write without WAL', ({ by }) => {
  const start = () => startProof({ writeProof: { by, rowsPerSecond: 25_000 }, before });

  test.each(Object.keys(STORIES))('%s is found by the next renewal', async (story) => {
    const proof = await start();
    expect(await proof.renew()).toMatchObject(EQUAL);
    STORIES[story](proof);
    expect(await proof.renew()).toMatchObject({ different: [{ exampleKeys: [ROW] }] });
  });

  test.each(Object.keys(STORIES))('%s is found inside the fence', async (story) => {
    const proof = await start();
    await proof.follow();
    STORIES[story](proof);
    expect(await proof.fence()).toMatchObject({ result: 'different', exampleKeys: [ROW] });
  });

  test('that a round without a verdict has seen is still found inside the fence', async () => {
    const proof = await start();
    skip(proof);
    await proof.follow();
    await proof.follow();
    expect(await proof.fence()).toMatchObject({ result: 'different', exampleKeys: [ROW], skipsWal: true });
  });
});

test('after one write without WAL, one in a batch with logged writes is found too, even after a repair', async () => {
  const proof = await startProof({ before });
  skip(proof);
  expect(await proof.renew()).toMatchObject({ different: [{ skipsWal: true }] });
  const { run, table } = proof;
  const whole = { run, table, level: 'cells', method: 'agents', peerId: PEER_ID, showKeys: true, repair: true };
  const repaired = await proof.call(compareTable, whole);
  expect(repaired).toMatchObject({ result: 'equal', repairedRows: 1 });
  Object.assign(proof.state, { sinceMs: repaired.provenUntilMs, proof: repaired.proof });
  proof.put('5a59');
  proof.put('5a5b', { skipWal: 'mixed' });
  expect(await proof.fence()).toMatchObject({ result: 'different', exampleKeys: ['5a5b'] });
});

test('a row that a client keeps writing without WAL blocks the renewal, and not only the fence', async () => {
  const proof = await startProof({ before });
  for (let at = 0; at < 6_000; at += 1) proof.clock.after(50 * at, () => skip(proof, { value: at.toString(16) }));
  await proof.clock.runFor(100);
  expect(await proof.renew()).toMatchObject({ different: [{ exampleKeys: [ROW], skipsWal: true }] });
});

test('after one write without WAL, a row that keeps getting logged writes still blocks nothing', async () => {
  const proof = await startProof({ before, traits: { shipDelayMs: 500 } });
  proof.ship(skip(proof));
  expect(await proof.renew()).toMatchObject(EQUAL);
  for (let at = 0; at < 2_000; at += 1) proof.clock.after(50 * at, () => proof.put(ROW, { value: at.toString(16) }));
  await proof.clock.runFor(1_000);
  expect(await proof.renew()).toMatchObject(EQUAL);
  await proof.clock.runFor(120_000);
  expect(await proof.fence()).toMatchObject({ result: 'equal', skipsWal: true });
});

test('IDs that no write has taken cost one look at the files, and no row is read for them', async () => {
  const proof = await startProof({ before });
  await proof.renew();
  const asked = [];
  const { listRowsByIds } = proof.old.cluster;
  replaceVerbs(proof, { listRowsByIds: (regions, limit) => (asked.push(...regions), listRowsByIds(regions, limit)) });
  const id = takeId(getRegion(proof));
  expect(await proof.renew()).toMatchObject(EQUAL);
  const verdict = await proof.fence();
  expect(verdict).toMatchObject({ result: 'equal', rowsSource: 0 });
  expect(verdict).not.toHaveProperty('skipsWal');
  expect(asked).toEqual([{ table: TABLE, region: getRegion(proof).encodedName, ranges: [[id, id]] }]);
});

test('a split of a region with only logged writes compares no region whole', async () => {
  const proof = await startProof({ writeProof: { by: 'rows', rowsPerSecond: 25_000 }, before });
  await proof.renew();
  await proof.clock.runFor(700_000);
  await proof.renew();
  split(proof);
  expect(await proof.fence()).toMatchObject({ result: 'equal', rowsSource: 0 });
});

test('the fence waits for a region that is not open, since only that region knows its last ID', async () => {
  const proof = await startProof({ before });
  skip(proof);
  const region = getRegion(proof);
  const { server } = region;
  region.server = undefined;
  proof.clock.after(40_000, () => (region.server = server));
  expect(await proof.fence()).toMatchObject({ result: 'different', exampleKeys: [ROW] });
});
