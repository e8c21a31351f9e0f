import { describe, expect, test } from 'vitest';
import { followWrites } from '../../../../../activities/steps/migration/compare/follow-writes.ts';
import { renewProofs } from '../../../../../activities/steps/migration/compare/renew-proofs.ts';
import { withEnd } from '../../../../../activities/step/context.ts';
import { Failure } from '../../../../../workflows/contract/failure.ts';
import { PEER_ID, replaceVerbs, TABLE } from '../../steps/steps-fixture.ts';
import { startProof, toKey } from './proof-fixture.ts';

const WRITES = 1_000;
const EQUAL = { equal: [{ tables: [TABLE] }], different: [], failures: [] };
/** Two hundred rows fit this limit. */
const SLOW = { by: 'auto', rowsPerSecond: 100 };

const listRoundFiles = ({ old }) => [...old.state.fileSystem.nodes.keys()].filter((path) => path.includes('/rounds/'));

describe('the choice between reading rows and summing writes', () => {
  test('reads all touched rows if they are few', async () => {
    const { writeMany, renew, read } = await startProof({ writeProof: SLOW });
    await writeMany(150);
    expect(await renew()).not.toHaveProperty('isSummed');
    expect(new Set(read).size).toBeGreaterThanOrEqual(150);
  });

  test('sums the writes if the rows exceed the limit, and reads rows again once the wave is quiet', async () => {
    const { writeMany, renew, read, fence } = await startProof({ writeProof: SLOW });
    await writeMany(WRITES);
    expect(await renew()).toMatchObject({ ...EQUAL, isSummed: true });
    expect(read.length).toBeLessThan(WRITES / 5);
    await renew();
    await writeMany(50, 5_000);
    expect(await fence()).toMatchObject({ result: 'equal', rowsSource: 50 });
  });

  test.each([
    ['"rows"', { ...SLOW, by: 'rows' }],
    ['the plan of an older release', null],
  ])('with %s every touched row is read', async (_what, writeProof) => {
    const { writeMany, renew, read } = await startProof({ writeProof });
    await writeMany(WRITES);
    expect(await renew()).not.toHaveProperty('isSummed');
    expect(new Set(read).size).toBeGreaterThanOrEqual(WRITES);
  });

  test.each([
    ['a coprocessor', { coprocessors: ['org.apache.phoenix.hbase.index.Indexer'] }],
    ['KEEP_DELETED_CELLS', { family: { keepDeletedCells: 'TRUE' } }],
    ['NEW_VERSION_BEHAVIOR', { family: { attributes: { NEW_VERSION_BEHAVIOR: 'true' } } }],
  ])('a table with %s on the target is never summed', async (_what, { family, ...table }) => {
    const proof = await startProof();
    const readTable = async (name) => {
      const found = await proof.new.cluster.readTable(name);
      return found && { ...found, ...table, families: found.families.map((one) => ({ ...one, ...family })) };
    };
    replaceVerbs(proof, { readTable }, 'new');
    await proof.writeMany(100);
    expect(await proof.fence()).toMatchObject({ result: 'equal', rowsSource: 100 });
  });

  test.each([
    ['Indexer', undefined],
    ['AccessController', true],
  ])('if the servers load %s, which the gateway does not know, isSummed is %s', async (name, isSummed) => {
    const proof = await startProof();
    replaceVerbs(proof, { listServerCoprocessors: async () => [name] }, 'new');
    expect((await proof.renew()).isSummed).toBe(isSummed);
  });

  test.each([
    { perCall: 0, isRead: true },
    { perCall: 100_000, isRead: false },
  ])(
    'with $perCall writes before a full compare, whether rows written just after it are read is $isRead',
    async ({ perCall, isRead }) => {
      let writes = 0;
      const readRequestCounts = async () => [{ region: `${TABLE},,1`, writes: (writes += perCall) }];
      const whileHeld = async (fixture) => {
        await fixture.clock.runFor(20_000);
        replaceVerbs(fixture, { readRequestCounts });
      };
      // The rows of a batch that arrives twice are read too.
      const { writeMany, renew, read } = await startProof({ whileHeld, restMs: 0, traits: { repeatChance: 0 } });
      await writeMany(100);
      expect(await renew()).toMatchObject(EQUAL);
      expect(read.includes(toKey(1_050))).toBe(isRead);
    },
  );

  test('rows are read no faster than the limit, unless a cutover waits', async () => {
    const timeRenewal = async (pace) => {
      const { writeMany, openNext, endRenewal } = await startProof({ writeProof: { ...SLOW, by: 'rows' } });
      await writeMany(3_000);
      return (await endRenewal({ ...(await openNext()), ...pace })).lookMs;
    };
    expect(await timeRenewal({})).toBeGreaterThan(15_000);
    expect(await timeRenewal({ rowsPerSecond: 10_000 })).toBeLessThan(5_000);
    expect(await timeRenewal({ isAwaited: true })).toBeLessThan(5_000);
  });
});

test('a renewal that takes longer than its window reports the write rate and the proof rate', async () => {
  const { writeMany, renew } = await startProof({ writeProof: { ...SLOW, by: 'rows' } });
  expect(await renew()).not.toHaveProperty('behind');
  await writeMany(12_000, 1_000, 100);
  const { behind } = await renew();
  expect(behind.writtenPerSecond).toBeGreaterThan(2 * behind.provenPerSecond);
});

describe('the checkpoint', () => {
  test('lets continuous writes be summed across renewals, rounds and the fence, with few rows read', async () => {
    const proof = await startProof();
    let written = 0;
    let isWriting = true;
    const write = () => {
      proof.put(toKey((written += 1)));
      if (isWriting) proof.clock.after(20, write);
    };
    write();
    for (const round of [proof.renew, proof.follow, proof.renew, proof.follow]) {
      await proof.clock.runFor(20_000);
      expect((await round())?.different ?? []).toEqual([]);
    }
    isWriting = false;
    expect(await proof.fence()).toMatchObject({ result: 'equal' });
    // The model repeats one batch in fifty.
    expect(proof.read.length).toBeLessThan(written / 10);
    expect(listRoundFiles(proof)).toHaveLength(2);
  });

  test('avoids rereading rows that were written while the table waited for its full compare', async () => {
    const whileHeld = async ({ writeMany, clock }) => {
      await clock.runFor(30_000);
      await writeMany(WRITES);
      await clock.runFor(30_000);
    };
    const { renew, read } = await startProof({ whileHeld });
    expect(await renew()).toMatchObject(EQUAL);
    expect(read.length).toBeLessThan(WRITES / 5);
  });

  test('lets a repeated renewal give the same result without reading a WAL twice', async () => {
    const proof = await startProof();
    await proof.writeMany(100);
    proof.putUnshipped('5a5a');
    const input = await proof.openNext();
    const first = await proof.call(renewProofs, input);
    const second = await proof.call(renewProofs, input);
    expect(second.different).toMatchObject([{ exampleKeys: ['5a5a'] }]);
    expect(second.walBytes).toBeLessThan(first.walBytes / 5);
  });

  test('is rebuilt by reading every touched row once if it is missing, as after an older release', async () => {
    const proof = await startProof();
    await proof.renew();
    for (const path of listRoundFiles(proof)) proof.old.state.fileSystem.nodes.delete(path);
    await proof.writeMany(100);
    expect(await proof.renew()).not.toHaveProperty('isSummed');
    expect(new Set(proof.read).size).toBeGreaterThanOrEqual(100);
    expect(await proof.renew()).toMatchObject({ ...EQUAL, isSummed: true });
  });

  test('lets two concurrent workers both find a lost write, and the fence after them too', async () => {
    const proof = await startProof();
    proof.putUnshipped('5a5a');
    const input = await proof.openNext();
    const both = await proof.settle(Promise.all([1, 2].map(() => renewProofs.run(input, proof.stepWorld))));
    for (const { different } of both) expect(different).toMatchObject([{ exampleKeys: ['5a5a'] }]);
    expect(await proof.fence()).toMatchObject({ result: 'different' });
  });

  test('survives a briefly unreadable WAL, but a WAL that stays unreadable fails the renewal', async () => {
    const proof = await startProof();
    let failures = 3;
    const readWalRows = (page) =>
      (failures -= 1) >= 0
        ? Promise.reject(new Failure('hdfs.failed', 'no DataNode'))
        : proof.old.cluster.readWalRows(page);
    replaceVerbs(proof, { readWalRows });
    expect(await proof.renew()).toMatchObject(EQUAL);
    failures = Infinity;
    await expect(proof.renew()).rejects.toMatchObject({ code: 'verify.unreadable' });
  });

  test('is saved after each slice of a backlog, so a failure repeats only the last slice', async () => {
    const proof = await startProof({ traits: { servers: 1 } });
    for (let wal = 0; wal < 4; wal += 1) {
      await proof.writeMany(20, 100 * wal);
      await proof.rollSource();
    }
    const { cluster } = proof.old;
    const asked = [];
    let failsAt = 4;
    const enlarge = (queue) => ({ ...queue, wals: queue.wals.map((wal) => ({ ...wal, bytes: 2 ** 31 })) });
    replaceVerbs(proof, {
      // Without YARN the gateway reads the whole backlog.
      readFacts: async () => ({ ...(await cluster.readFacts()), settings: {} }),
      listHeldWals: async (id) => (await cluster.listHeldWals(id)).map(enlarge),
      readWalRows: (page) =>
        asked.push(page.uri.split('/').at(-1)) === failsAt
          ? Promise.reject(new Failure('agent.unavailable', 'the gateway is gone'))
          : cluster.readWalRows(page),
    });
    const input = await proof.openNext();
    await expect(proof.call(renewProofs, input)).rejects.toMatchObject({ code: 'agent.unavailable' });
    const [firstWal] = asked.splice(0);
    failsAt = -1;
    expect(await proof.endRenewal(input)).toMatchObject(EQUAL);
    expect(asked).not.toContain(firstWal);
  });
});

test('while the gate is open, a round every five minutes leaves few WALs for the next renewal', async () => {
  const proof = await startProof();
  const { run, state, stepWorld, clock } = proof;
  const over = new AbortController();
  const tables = [{ table: TABLE, sinceMs: state.sinceMs, proof: state.proof, peerId: PEER_ID }];
  const world = { ...stepWorld, ctx: withEnd(stepWorld.ctx, over.signal) };
  const following = followWrites.run({ run, window: { held: 1 }, tables }, world).catch((error) => error);
  await clock.runFor(60_000);
  await proof.writeMany(WRITES);
  proof.putUnshipped('5a5a');
  await clock.runFor(360_000);
  over.abort(new Error('cancelled'));
  expect(await proof.settle(following)).toMatchObject({ message: 'cancelled' });
  const renewed = await proof.renew();
  expect(renewed.different).toMatchObject([{ exampleKeys: ['5a5a'] }]);
  expect(renewed.walBytes).toBeLessThan(1_000);
});
