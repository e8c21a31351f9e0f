import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { readCells } from '../../../../model/row-verbs.ts';
import { TABLE } from '../../steps/steps-fixture.ts';
import { ANY_WRITES, FAULTS, plantAmongWrites, playWrites, putOverOldestVersion, ROW } from './planted-faults.ts';
import { startProof, toKey } from './proof-fixture.ts';

/** The model takes no sample, so each fault is found by a rule. */

describe.each(Object.entries(FAULTS))('a planted fault: %s', (_what, plant) => {
  const startWithFault = async () => plantAmongWrites(await startProof(), plant);

  test('is found by the next renewal', async () => {
    const { renew } = await startWithFault();
    expect(await renew()).toMatchObject({ isSummed: true, equal: [], different: [{ exampleKeys: [ROW] }] });
  });

  test('is found inside the fence, even after further rounds', async () => {
    const { follow, fence } = await startWithFault();
    await follow();
    await follow();
    expect(await fence()).toMatchObject({ result: 'different', exampleKeys: [ROW] });
  });
});

test('a delete marker with a future timestamp that is in no held WAL is found by the initial scan', async () => {
  const before = async ({ put, clock, rollSource }) => {
    put(ROW, { type: 'delete-family', timestampMs: clock.nowMs() + 86_400_000 });
    await clock.runFor(10_000);
    await rollSource();
    await clock.runFor(1_800_000);
  };
  const { compactSource, put, fence } = await startProof({ before });
  compactSource();
  put(ROW);
  expect(await fence()).toMatchObject({ result: 'different', exampleKeys: [ROW] });
});

test('a delete marker only seconds ahead, which the scan misses, is found by reading the first writes', async () => {
  const before = ({ put, clock }) => put(ROW, { type: 'delete-family', timestampMs: clock.nowMs() + 14_000 });
  // The seam of the first WAL is over by then.
  const whileHeld = ({ clock }) => clock.runFor(8_000);
  const { compactSource, put, fence } = await startProof({ before, whileHeld, restMs: 0 });
  compactSource();
  put(ROW);
  expect(await fence()).toMatchObject({ result: 'different', exampleKeys: [ROW] });
});

test('even in a quiet table that is not summed, a row is read again when the TTL of its cell ends', async () => {
  const proof = await startProof({ writeProof: { by: 'auto', rowsPerSecond: 25_000 } });
  await putOverOldestVersion(proof, { ttlMs: 600_000 });
  await proof.renew();
  expect(await proof.renew()).toMatchObject({ different: [] });
  await proof.clock.runFor(600_000);
  expect(await proof.fence()).toMatchObject({ result: 'different', exampleKeys: [ROW] });
});

/** Changes another column of ROW, until the answer is called. */
function keepHot({ put, clock }, more = {}) {
  let isHot = true;
  const write = () => {
    if (!isHot) return;
    put(ROW, { qualifier: '62', ...more });
    clock.after(50, write);
  };
  write();
  return () => (isHot = false);
}

test('a renewal finds a lost column of a busy row, and no difference in a healthy one', async () => {
  const proof = await startProof();
  keepHot(proof);
  const healthy = await proof.renew();
  expect(healthy.different).toEqual([]);
  proof.putUnshipped(ROW);
  expect(await proof.renew()).toMatchObject({ different: [{ exampleKeys: [ROW] }] });
});

test('a renewal for which a cutover waits leaves a busy row to the fence, which finds its lost column', async () => {
  const proof = await startProof();
  proof.putUnshipped(ROW);
  const stop = keepHot(proof);
  const renew = async () => proof.endRenewal({ ...(await proof.openNext()), isAwaited: true });
  const startedMs = proof.clock.nowMs();
  expect(await renew()).toMatchObject({ different: [] });
  expect(await renew()).toMatchObject({ different: [] });
  expect(proof.clock.nowMs() - startedMs).toBeLessThan(120_000);
  stop();
  expect(await proof.fence()).toMatchObject({ result: 'different', exampleKeys: [ROW] });
});

test('the full compare finds a lost column of a busy row', async () => {
  const before = async (proof) => {
    proof.putUnshipped(ROW);
    await proof.rollSource();
    await proof.clock.runFor(1_800_000);
    keepHot(proof);
  };
  expect((await startProof({ before })).first).toMatchObject({ result: 'different', exampleKeys: [ROW] });
});

test('a row that the full compare could not judge is counted, and the fence reads it although no WAL names it', async () => {
  let stop;
  const { first, fence } = await startProof({
    before: async (proof) => void (stop = keepHot(proof, { skipWal: true })),
  });
  stop();
  expect(first).toMatchObject({ result: 'equal', changingRows: 1 });
  expect(await fence()).toMatchObject({ result: 'different', exampleKeys: [ROW] });
});

test('a row that differs and keeps changing inside the fence forbids the cutover', async () => {
  const proof = await startProof({ writeProof: { by: 'rows', rowsPerSecond: 25_000 } });
  proof.put(ROW);
  keepHot(proof, { skipWal: 'mixed' });
  await expect(proof.fence()).rejects.toThrow(/1 row of .* kept changing/);
});

test('a user who no longer sees every cell renews no proof', async () => {
  const proof = await startProof();
  proof.new.state.hiddenCells = { labeled: true, families: [] };
  await expect(proof.renew()).rejects.toMatchObject({ code: 'hbase.denied' });
});

test('a WAL that has lost cells since it was summed makes the table outdated', async () => {
  const { putUnshipped, old, follow, fence, clock } = await startProof();
  const cell = putUnshipped(ROW, { timestampMs: clock.nowMs() + 1_900 });
  await follow();
  const entry = old.state.wals.flatMap(({ entries }) => entries).find(({ cells }) => cells.includes(cell));
  entry.cells = [];
  await expect(fence()).rejects.toMatchObject({ code: 'verify.outdated' });
});

test('with any reordered, repeated, lost or compacted writes, the verdict is equal only for equal rows', async () => {
  await fc.assert(
    fc.property(ANY_WRITES, async (steps) => {
      const proof = await startProof();
      if (!(await playWrites(proof, steps))) return;
      const { result } = await proof.fence();
      const [source, target] = [proof.old, proof.new].map(({ state }) =>
        [0, 1, 2].map((row) => readCells(state, state.tables.get(TABLE), toKey(row))),
      );
      expect(result).toBe(JSON.stringify(source) === JSON.stringify(target) ? 'equal' : 'different');
    }),
    { numRuns: 150 },
  );
});
