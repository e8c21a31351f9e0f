/** Faults and random writes for the proof. Their WALs are read by the model, and by the shipped Java in test/agent. */
import * as fc from 'fast-check';
import { TABLE } from '../../steps/steps-fixture.ts';
import { toKey } from './proof-fixture.ts';

export const ROW = '5a5a';

/** The family keeps three versions. Only the target still has a fourth one afterwards. */
export async function putOverOldestVersion({ put, clock, compactSource }, newest) {
  for (const value of ['01', '02', '03']) {
    put(ROW, { value });
    await clock.runFor(3_000);
  }
  put(ROW, newest);
  compactSource();
}

/** Each leaves ROW different. */
export const FAULTS = {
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
  'a put whose own TTL ends after the source has compacted the older version away': async (proof) => {
    await putOverOldestVersion(proof, { ttlMs: 12_000 });
    await proof.clock.runFor(14_000);
  },
  'such a put that ends after its row was read equal': async (proof) => {
    await putOverOldestVersion(proof, { ttlMs: 600_000 });
    await proof.renew();
    await proof.renew();
    await proof.clock.runFor(600_000);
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

export async function plantAmongWrites(proof, plant) {
  await proof.writeMany(100);
  await plant(proof);
  await proof.writeMany(100, 2_000);
  return proof;
}

const ANY_WRITE = fc.record({
  row: fc.integer({ min: 0, max: 2 }),
  type: fc.constantFrom('put', 'put', 'put', 'delete', 'delete-column', 'delete-family'),
  value: fc.constantFrom('01', '02'),
  offsetMs: fc.constantFrom(0, 0, 0, -1, -1_000, -10_000, 1_000, 120_000),
  arrives: fc.constantFrom('at once', 'at once', 'after the next', 'twice', 'never'),
  next: fc.constantFrom(0, 0, 1, 1_000, 10_000, 'rollSource', 'compactSource', 'follow', 'renew'),
});

export const ANY_WRITES = fc.array(ANY_WRITE, { maxLength: 12, size: 'max' });

/** @returns false if a round has found a difference, so that no fence follows. */
export async function playWrites(proof, steps) {
  let late = [];
  for (const { row, offsetMs, arrives, next, ...mutation } of steps) {
    const cell = proof.putUnshipped(toKey(row), { ...mutation, timestampMs: proof.clock.nowMs() + offsetMs });
    proof.ship(...(['at once', 'twice'].includes(arrives) ? [cell] : []), ...late);
    late = ['after the next', 'twice'].includes(arrives) ? [cell] : [];
    // A round waits until replication has shipped what was written. Only a repetition can come later.
    if (['follow', 'renew'].includes(next) && arrives === 'after the next') proof.ship(...late.splice(0));
    const answer = await (typeof next === 'number' ? proof.clock.runFor(next) : proof[next]());
    if (answer?.different?.length > 0) return false;
  }
  proof.ship(...late);
  return true;
}
