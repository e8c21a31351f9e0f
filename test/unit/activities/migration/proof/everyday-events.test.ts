/** A busy table has to stay summed through what happens to a cluster every week. */
import { expect, test } from 'vitest';
import { readCheckpoint, keepCheckpoint } from '../../../../../activities/migration/proof/checkpoint/checkpoint.ts';
import { MANY_FUTURE_ROWS } from '../../../../../activities/migration/proof/rows/future-rows.ts';
import { openSide } from '../../../../../activities/step/define-step.ts';
import { append } from '../../../../model/append.ts';
import { PEER_ID, replaceVerbs, TABLE } from '../../steps/steps-fixture.ts';
import { startProof } from './proof-fixture.ts';

const WRITES = 1_000;
const SUMMED = { isSummed: true, equal: [{ tables: [TABLE] }], different: [], failures: [] };

/** The peer's queues name the WALs that are open now, for as long as `isHeld` says so. */
async function holdOpenWals(proof, isHeld) {
  const { cluster } = proof.old;
  const { queues: held } = await proof.settle(cluster.readPeerQueues(PEER_ID));
  async function readPeerQueues(id) {
    const found = await cluster.readPeerQueues(id);
    return id === PEER_ID && isHeld() ? { ...found, queues: [...found.queues, ...held] } : found;
  }
  replaceVerbs(proof, { readPeerQueues });
}

test('while one server ships two minutes late, the other writes are summed and a lost write is found', async () => {
  const proof = await startProof({ traits: { shipDelayMs: 10 } });
  const { clock } = proof;
  const untilMs = clock.nowMs() + 120_000;
  await holdOpenWals(proof, () => clock.nowMs() < untilMs);
  for (let at = 0; at < WRITES; at += 1)
    clock.after(80_000 + 20 * at, () => proof.put((0x1000 + 60 * at).toString(16)));
  clock.after(90_000, () => proof.putUnshipped('5a5a'));
  expect(await proof.renew()).toMatchObject(SUMMED);
  expect(await proof.fence()).toMatchObject({ result: 'different', exampleKeys: ['5a5a'] });
  expect(proof.read.length).toBeLessThan(WRITES / 5);
});

test('a table that once had too many rows with future timestamps is summed again later', async () => {
  const proof = await startProof();
  await proof.renew();
  const source = await proof.settle(openSide(proof.run, proof.stepWorld));
  const { checkpoint, number } = await proof.settle(readCheckpoint(source));
  Object.assign(checkpoint.tables[TABLE], { future: undefined, buckets: undefined, whyNotSummed: MANY_FUTURE_ROWS });
  await proof.settle(keepCheckpoint(source, { ...checkpoint, summing: undefined }, number));
  expect(await proof.renew()).not.toHaveProperty('isSummed');
  await proof.renew();
  expect(await proof.renew()).toMatchObject(SUMMED);
});

test('a round is not delayed by an idle 1.x source, which releases a rolled WAL only at its next roll', async () => {
  const proof = await startProof({ traits: { version: '1.7.1', servers: 1, walGroups: 1 } });
  const { wals } = proof.old.state;
  const before = wals.length;
  await holdOpenWals(proof, () => wals.length < before + 2);
  const startedMs = proof.clock.nowMs();
  await proof.follow();
  expect(proof.clock.nowMs() - startedMs).toBeLessThan(15_000);
});

test.each([
  { how: 'has closed its regions', isClosed: true },
  { how: 'has crashed', isClosed: false },
])('the rows of a server that $how are read again only if a recovery could lose them', async ({ isClosed }) => {
  const proof = await startProof({ traits: { servers: 1 } });
  await proof.writeMany(WRITES);
  await proof.clock.runFor(30_000);
  await proof.follow();
  const { state } = proof.old;
  const table = state.tables.get(TABLE);
  for (const region of isClosed ? table.regions : []) {
    const fileEvent = { region: region.encodedName, kind: 'closed', files: [] };
    append(state, { table, region, cells: [], consumedBy: [], fileEvent });
  }
  proof.old.killServer(table.regions[0].server);
  await proof.clock.runFor(180_000);
  proof.read.length = 0;
  expect(await proof.renew()).toMatchObject(SUMMED);
  expect(proof.read.length).toSatisfy((rows) => (isClosed ? rows === 0 : rows >= WRITES));
});
