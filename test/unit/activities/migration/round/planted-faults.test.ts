import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { readCells } from '../../../../model/row-verbs.ts';
import { TABLE } from '../../steps/steps-fixture.ts';
import { startProof, toKey } from './proof-fixture.ts';

/** The model takes no sample, so each fault is found by a rule. */

const ROW = '5a5a';

/** Each leaves ROW different. */
const FAULTS = {
  'a dropped put': ({ putUnshipped }) => putUnshipped(ROW),
  'a dropped delete': async ({ put, putUnshipped, clock }) => {
    put(ROW);
    await clock.runFor(5_000);
    putUnshipped(ROW, { type: 'delete-family' });
  },
  'a changed value': ({ putUnshipped, ship }) => ship({ ...putUnshipped(ROW), value: 'bb' }),
  'one cell lost, and another one doubled in the same second': ({ put, putUnshipped, ship }) => {
    putUnshipped(ROW);
    ship(put('6b6b'));
  },
  'a tie that arrives reversed': ({ putUnshipped, ship }) => {
    const [loser, winner] = [putUnshipped(ROW), putUnshipped(ROW, { value: 'bb' })];
    ship(winner, loser);
  },
  'a tie across a roll': async ({ putUnshipped, ship, rollSource }) => {
    const loser = putUnshipped(ROW);
    await rollSource();
    ship(putUnshipped(ROW, { value: 'bb', timestampMs: loser.timestampMs }), loser);
  },
  'a tie whose loser is repeated after the row was read equal': async ({ put, ship, follow }) => {
    const loser = put(ROW);
    put(ROW, { value: 'bb' });
    await follow();
    ship(loser);
  },
  'a tie whose loser arrives after the row was read equal': async ({ putUnshipped, ship, follow, clock }) => {
    const loser = putUnshipped(ROW);
    ship(putUnshipped(ROW, { value: 'bb' }));
    await clock.runFor(5_000);
    await follow();
    ship(loser);
  },
  'a version delete after the source has compacted the older version away': async (proof) => {
    for (const value of ['01', '02', '03', '04']) {
      proof.put(ROW, { value });
      await proof.clock.runFor(3_000);
    }
    proof.compactSource();
    // The target still has the oldest version, and shows it once the others are deleted.
    proof.new.state.tables.get(TABLE).families.get('d').maxVersions = 4;
    proof.put(ROW, { type: 'delete' });
  },
  'a put under an old marker that only the source has purged': async ({ put, compactSource, clock }) => {
    const { timestampMs } = put(ROW, { type: 'delete-family' });
    await clock.runFor(20_000);
    compactSource();
    put(ROW, { timestampMs: timestampMs - 1 });
  },
  'a put under a future marker that only the source has purged': async ({ put, compactSource, clock, renew }) => {
    put(ROW, { type: 'delete-family', timestampMs: clock.nowMs() + 3_600_000 });
    await renew();
    await renew();
    compactSource();
    put(ROW);
  },
  'a foreign write on the target': ({ putOnTarget }) => putOnTarget(ROW),
  'a foreign future marker on the target that hides a later put': async ({ put, putOnTarget, clock, renew }) => {
    putOnTarget(ROW, { type: 'delete-family', timestampMs: clock.nowMs() + 3_600_000 });
    await renew();
    await renew();
    put(ROW);
  },
  'a write that the recovery of a dead server has lost, after it was summed': async (proof) => {
    proof.put(ROW);
    await proof.clock.runFor(5_000);
    await proof.follow();
    const table = proof.new.state.tables.get(TABLE);
    table.rows.cellsOf(ROW).splice(0);
    proof.new.killServer(table.regions[0].server);
    await proof.clock.runFor(120_000);
  },
};

describe.each(Object.entries(FAULTS))('%s', (_what, plant) => {
  async function startWithFault() {
    const proof = await startProof();
    await proof.writeMany(100);
    await plant(proof);
    await proof.writeMany(100, 2_000);
    return proof;
  }

  test('is found by the next renewal', async () => {
    const { renew } = await startWithFault();
    expect(await renew()).toMatchObject({ isSummed: true, equal: [], different: [{ exampleKeys: [ROW] }] });
  });

  test('is found inside the fence, also after other rounds', async () => {
    const { follow, fence } = await startWithFault();
    await follow();
    await follow();
    expect(await fence()).toMatchObject({ result: 'different', exampleKeys: [ROW] });
  });
});

test('a future marker that no held WAL has is found by the scan before the whole compare', async () => {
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

test('a marker some seconds ahead, which that scan does not see, is covered by reading the first writes', async () => {
  const before = ({ put, clock }) => put(ROW, { type: 'delete-family', timestampMs: clock.nowMs() + 14_000 });
  // The seam of the first WAL is over by then.
  const whileHeld = ({ clock }) => clock.runFor(8_000);
  const { compactSource, put, fence } = await startProof({ before, whileHeld, restMs: 0 });
  compactSource();
  put(ROW);
  expect(await fence()).toMatchObject({ result: 'different', exampleKeys: [ROW] });
});

/** Changes another column of ROW, until the answer is called. */
function keepHot({ put, clock }) {
  let isHot = true;
  const write = () => {
    if (!isHot) return;
    put(ROW, { qualifier: '62' });
    clock.after(50, write);
  };
  write();
  return () => (isHot = false);
}

test('a lost column of a hot row is carried through the renewals, and is found when the row is quiet', async () => {
  const proof = await startProof();
  proof.putUnshipped(ROW);
  const stop = keepHot(proof);
  const startedMs = proof.clock.nowMs();
  expect(await proof.renew()).toMatchObject({ different: [] });
  expect(await proof.renew()).toMatchObject({ different: [] });
  expect(proof.clock.nowMs() - startedMs).toBeLessThan(120_000);
  stop();
  expect(await proof.fence()).toMatchObject({ result: 'different', exampleKeys: [ROW] });
});

test('a lost column of a row that was hot during the whole compare is carried too', async () => {
  let stop;
  const before = async (proof) => {
    proof.putUnshipped(ROW);
    await proof.rollSource();
    await proof.clock.runFor(1_800_000);
    stop = keepHot(proof);
  };
  const { first, fence } = await startProof({ before });
  stop();
  expect(first.result).toBe('equal');
  expect(await fence()).toMatchObject({ result: 'different', exampleKeys: [ROW] });
});

test('a WAL that has lost cells since it was summed makes the table outdated', async () => {
  const { putUnshipped, old, follow, fence, clock } = await startProof();
  const cell = putUnshipped(ROW, { timestampMs: clock.nowMs() + 1_900 });
  await follow();
  const entry = old.state.wals.flatMap(({ entries }) => entries).find(({ cells }) => cells.includes(cell));
  entry.cells = [];
  await expect(fence()).rejects.toMatchObject({ code: 'verify.outdated' });
});

test('whatever is reordered, repeated, lost or compacted: the fence says equal only if the rows are', async () => {
  const step = fc.record({
    row: fc.integer({ min: 0, max: 2 }),
    type: fc.constantFrom('put', 'put', 'put', 'delete', 'delete-column', 'delete-family'),
    value: fc.constantFrom('01', '02'),
    offsetMs: fc.constantFrom(0, 0, 0, -1, -1_000, -10_000, 1_000, 120_000),
    arrives: fc.constantFrom('at once', 'at once', 'after the next', 'twice', 'never'),
    next: fc.constantFrom(0, 0, 1, 1_000, 10_000, 'rollSource', 'compactSource', 'follow', 'renew'),
  });
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 12, size: 'max' }), async (steps) => {
      const proof = await startProof();
      let late = [];
      for (const { row, offsetMs, arrives, next, ...mutation } of steps) {
        const cell = proof.putUnshipped(toKey(row), { ...mutation, timestampMs: proof.clock.nowMs() + offsetMs });
        proof.ship(...(['at once', 'twice'].includes(arrives) ? [cell] : []), ...late);
        late = ['after the next', 'twice'].includes(arrives) ? [cell] : [];
        // A round waits until replication has shipped what was written. Only a repetition can come later.
        if (['follow', 'renew'].includes(next) && arrives === 'after the next') proof.ship(...late.splice(0));
        const answer = await (typeof next === 'number' ? proof.clock.runFor(next) : proof[next]());
        if (answer?.different?.length > 0) return;
      }
      proof.ship(...late);
      const { result } = await proof.fence();
      const [source, target] = [proof.old, proof.new].map(({ state }) =>
        [0, 1, 2].map((row) => readCells(state, state.tables.get(TABLE), toKey(row))),
      );
      expect(result).toBe(JSON.stringify(source) === JSON.stringify(target) ? 'equal' : 'different');
    }),
    { numRuns: 150 },
  );
});
