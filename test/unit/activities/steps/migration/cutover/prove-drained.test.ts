import { describe, expect, test } from 'vitest';
import { setMark } from '../../../../../../activities/steps/migration/cutover/set-mark.ts';
import { proveDrained } from '../../../../../../activities/steps/migration/cutover/prove-drained.ts';
import { Failure } from '../../../../../../workflows/contract/failure.ts';
import { readValues } from '../../../../../model/model-fixture.ts';
import {
  createStepsFixture,
  MARKER,
  PEER_ID,
  replaceVerbs,
  type StepsFixture,
  TABLE,
  toRow,
} from '../../steps-fixture.ts';

const input = ({ run }: StepsFixture, timeLimitMs = 120_000) => ({
  run,
  peerIds: [PEER_ID],
  markerTable: MARKER,
  sentinel: 'epoch-1',
  timeLimitMs,
});

async function writeMany(fixture: StepsFixture, rows: number): Promise<void> {
  for (let i = 0; i < rows; i += 1) fixture.write(toRow(i), `cd${toRow(i)}`);
}

describe('proveDrained', () => {
  test('returns only when all earlier writes are on the target', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    await writeMany(fixture, 200);
    const proof = await fixture.call(proveDrained, input(fixture));
    expect(proof.passes).toHaveLength(2);
    expect(proof.rolled).toHaveLength(2);
    for (let i = 0; i < 200; i += 1) {
      expect(await readValues(fixture.new.cluster, TABLE, toRow(i))).toContain(`cd${toRow(i)}`);
    }
  });

  test('succeeds with a target that is always three seconds behind and lacks the newest sentinel', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    const { cluster } = fixture.new;
    const answers: { row: string; atMs: number; cells: Awaited<ReturnType<typeof cluster.readRow>> }[] = [];
    const readRow = async (table: string, row: string) => {
      answers.push({ row, cells: await cluster.readRow(table, row), atMs: fixture.clock.nowMs() });
      return answers.findLast((one) => one.row === row && one.atMs < fixture.clock.nowMs() - 3_000)?.cells ?? [];
    };
    const listMissingValues = async (table: string, wanted: Record<string, string[]>) => {
      const rows = Object.keys(wanted);
      const found = await Promise.all(rows.map((row) => readRow(table, row)));
      return rows.filter((row, at) => !found[at].some(({ value }) => wanted[row].includes(value)));
    };
    replaceVerbs(fixture, { listMissingValues }, 'new');
    const { durationMs } = await fixture.call(proveDrained, input(fixture, 20_000));
    expect(durationMs).toBeGreaterThan(3_000);
  });

  test('succeeds with several WAL groups per server', async () => {
    const fixture = await createStepsFixture({ traits: { walGroups: 3 } });
    await fixture.replicate();
    await writeMany(fixture, 100);
    const proof = await fixture.call(proveDrained, input(fixture));
    expect(proof.rolled).toHaveLength(6);
    expect(await readValues(fixture.new.cluster, TABLE, toRow(7))).toContain(`cd${toRow(7)}`);
  });

  test('ignores leftover WALs of a server that died before the peer was added, but not later ones', async () => {
    const fixture = await createStepsFixture();
    const left = { server: 'dead', path: '/hbase/WALs/dead-splitting', wals: 1 };
    fixture.old.state.leftWals.push({ ...left, goneByMs: fixture.old.state.clock.nowMs() - 1 });
    await fixture.replicate();
    await writeMany(fixture, 5);
    expect((await fixture.call(proveDrained, input(fixture))).passes).toHaveLength(2);
    fixture.old.state.leftWals.push({ ...left, goneByMs: fixture.old.state.clock.nowMs() });
    await expect(fixture.call(proveDrained, input(fixture, 20_000))).rejects.toMatchObject({
      message: expect.stringContaining('still holds 1 WAL of dead') as string,
    });
  });

  test('fails and writes no more sentinels once its peer is removed', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    const { cluster } = fixture.old;
    let puts = 0;
    const putSentinels = async (table: string, value: string) => {
      puts += 1;
      if (puts === 2) await cluster.removePeer(PEER_ID);
      return cluster.putSentinels(table, value);
    };
    replaceVerbs(fixture, { putSentinels }, 'old');
    await expect(fixture.call(proveDrained, input(fixture, 20_000))).rejects.toMatchObject({ code: 'cutover.failed' });
    expect(puts).toBe(2);
  });

  test('fails if the peer is disabled, since nothing is shipped', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    await fixture.settle(fixture.old.cluster.disablePeer(PEER_ID));
    await writeMany(fixture, 5);
    await expect(fixture.call(proveDrained, input(fixture, 20_000))).rejects.toMatchObject({
      code: 'cutover.failed',
      message: expect.stringContaining('from before the roll') as string,
    });
  });

  test('still reports what the drain waited for if the last read of the queues fails', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    const { cluster } = fixture.old;
    await fixture.settle(cluster.disablePeer(PEER_ID));
    await writeMany(fixture, 5);
    const lateMs = fixture.clock.nowMs() + 19_000;
    const readPeerQueues = async (id: string) => {
      if (fixture.clock.nowMs() > lateMs) throw new Failure('hbase.failed', 'No answer.');
      return cluster.readPeerQueues(id);
    };
    replaceVerbs(fixture, { readPeerQueues }, 'old');
    await expect(fixture.call(proveDrained, input(fixture, 20_000))).rejects.toThrow(
      /from before the roll.*; then reading the queues failed: No answer\.$/,
    );
  });

  test.each([
    ['table moved to a newer peer', []],
    ['tables moved to a newer peer or were left out', [{ table: 'shop:left-out', families: ['d'] }]],
  ])('ignores a disabled peer whose %s', async (_what, more) => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    const { cluster } = fixture.old;
    const [retired, newer] = [`${PEER_ID}_1`, `${PEER_ID}_2`];
    for (const id of [retired, newer]) {
      const tables = [{ table: TABLE, families: ['d'] }, ...(id === retired ? more : [])];
      const peer = { id, clusterKey: fixture.plan.target.clusterKey, tables };
      await fixture.withRecord('old', (record) => record.note('peer', id, peer));
      await fixture.settle(cluster.addPeer(peer));
    }
    await fixture.withRecord('old', (record) =>
      record.note('fence', TABLE, { table: TABLE, epoch: 1, fence: 'readonly', readOnlyBefore: false }),
    );
    await fixture.settle(cluster.enablePeer(newer));
    await writeMany(fixture, 5);
    const peerIds = [PEER_ID, retired, newer];
    const proof = await fixture.call(proveDrained, { ...input(fixture, 60_000), peerIds });
    expect(proof.passes).toHaveLength(2);
  });

  test('ignores the disabled peer of a table that was left out of the cutover', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    const other = `${PEER_ID}_2`;
    const tables = [{ table: 'shop:left-out', families: ['d'] }];
    const peer = { id: other, clusterKey: fixture.plan.target.clusterKey, tables };
    await fixture.withRecord('old', async (record) => {
      await record.note('peer', other, peer);
      await record.note('fence', TABLE, { table: TABLE, epoch: 1, fence: 'readonly', readOnlyBefore: false });
    });
    await fixture.settle(fixture.old.cluster.addPeer(peer));
    await writeMany(fixture, 5);
    const proof = await fixture.call(proveDrained, { ...input(fixture, 60_000), peerIds: [PEER_ID, other] });
    expect(proof.passes).toHaveLength(2);
  });

  test('waits for the queue of a dead server, even before another server has claimed it', async () => {
    const fixture = await createStepsFixture({ traits: { queueClaimMs: 40_000 } });
    await fixture.replicate();
    await fixture.settle(fixture.old.cluster.disablePeer(PEER_ID));
    await writeMany(fixture, 50);
    fixture.old.killServer();
    await fixture.settle(fixture.old.cluster.enablePeer(PEER_ID));
    const startedMs = fixture.clock.nowMs();
    await fixture.call(proveDrained, input(fixture, 600_000));
    expect(fixture.clock.nowMs() - startedMs).toBeGreaterThan(30_000);
    for (let i = 0; i < 50; i += 1) {
      expect(await readValues(fixture.new.cluster, TABLE, toRow(i))).toContain(`cd${toRow(i)}`);
    }
  });

  test('rolls only once while the queue of a dead server waits, and the failure names that queue', async () => {
    const fixture = await createStepsFixture({ traits: { queueClaimMs: 90_000 } });
    await fixture.replicate();
    await writeMany(fixture, 50);
    fixture.old.killServer();
    await fixture.settle(fixture.clock.sleep(30_000));
    const { cluster } = fixture.old;
    let rolls = 0;
    const rollWals = () => {
      rolls += 1;
      return cluster.rollWals();
    };
    replaceVerbs(fixture, { rollWals }, 'old');
    await expect
      .soft(fixture.call(proveDrained, input(fixture, 30_000)))
      .rejects.toThrow(/within 30.0 s: queue \S+ of \S+, which is not live/);
    expect(rolls).toBe(1);
  });

  test('rolls with increasing pauses while a listed server does not answer', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    const { cluster } = fixture.old;
    const goneMs = fixture.clock.nowMs() + 90_000;
    let rolls = 0;
    const rollWals = async () => {
      rolls += 1;
      await cluster.rollWals();
      if (fixture.clock.nowMs() < goneMs) throw new Failure('hbase.failed', 'Connection refused.');
    };
    replaceVerbs(fixture, { rollWals }, 'old');
    const { durationMs } = await fixture.call(proveDrained, input(fixture, 600_000));
    expect(rolls).toBeLessThan(15);
    expect(durationMs).toBeLessThan(120_000);
  });

  test('reads a queue again if the read fails, and does not take it for drained', async () => {
    let reads = 0;
    const fixture = await createStepsFixture({
      decide: ({ verb }) => {
        reads += verb === 'readPeerQueues' ? 1 : 0;
        return verb === 'readPeerQueues' && reads % 3 === 1 ? { kind: 'refused' } : { kind: 'none' };
      },
    });
    await fixture.replicate();
    const proof = await fixture.call(proveDrained, input(fixture));
    expect(proof.passes).toHaveLength(2);
  });

  test.each([0, 1])('after the mark, reports the %i bulk loads that no earlier check has seen', async (loads) => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    const { run, old } = fixture;
    const atTheEnd = { ...input(fixture), lateLoadsInto: [TABLE] };
    await fixture.call(setMark, { run, epoch: 1, decision: 'cut-over', by: 'workflow' });
    if (loads > 0) old.bulkLoad(TABLE, [{ row: '10', family: 'd', qualifier: '61', value: 'ff' }]);
    const { lateLoads = [] } = await fixture.call(proveDrained, atTheEnd);
    expect(lateLoads).toMatchObject(loads === 0 ? [] : [{ table: TABLE, files: 1 }]);
    expect(await fixture.call(proveDrained, input(fixture))).not.toHaveProperty('lateLoads');
  });

  test('after the mark, reports WALs that cannot be checked for bulk loads, and still succeeds', async () => {
    const fixture = await createStepsFixture({
      decide: ({ verb }) => ({ kind: verb === 'findBulkLoads' ? 'refused' : 'none' }),
    });
    await fixture.replicate();
    await fixture.call(setMark, { run: fixture.run, epoch: 1, decision: 'cut-over', by: 'workflow' });
    const proof = await fixture.call(proveDrained, { ...input(fixture), lateLoadsInto: [TABLE] });
    expect(proof.lateLoadsUnread).toContain('findBulkLoads');
  });

  test('after the mark, fails if the peer is gone, unless an earlier final drain has succeeded', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    const atTheEnd = { ...input(fixture, 5_000), lateLoadsInto: [TABLE] };
    await fixture.call(setMark, { run: fixture.run, epoch: 1, decision: 'cut-over', by: 'workflow' });
    const before = await createStepsFixture();
    await before.replicate();
    await before.settle(before.old.cluster.removePeer(PEER_ID));
    await expect(before.call(proveDrained, { ...atTheEnd, run: before.run })).rejects.toMatchObject({
      code: 'cutover.failed',
    });
    expect((await fixture.call(proveDrained, atTheEnd)).passes).toHaveLength(2);
    await fixture.settle(fixture.old.cluster.removePeer(PEER_ID));
    expect(await fixture.call(proveDrained, atTheEnd)).toMatchObject({ passes: [] });
  });

  test('fails at once if the peer is gone, since its WALs are gone too', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    await fixture.settle(fixture.old.cluster.removePeer(PEER_ID));
    await expect(fixture.call(proveDrained, input(fixture, 5_000))).rejects.toMatchObject({ code: 'cutover.failed' });
  });
});
