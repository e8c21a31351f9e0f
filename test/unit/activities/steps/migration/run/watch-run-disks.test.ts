import { describe, expect, test } from 'vitest';
import type { HBaseCluster } from '../../../../../../activities/hbase/cluster.ts';
import { openProofWindow } from '../../../../../../activities/steps/migration/compare/open-proof-window.ts';
import { watchRun } from '../../watch-run.ts';
import type { WatchRunInput } from '../../../../../../workflows/contract/migration/run-watch.ts';
import { Failure } from '../../../../../../workflows/contract/failure.ts';
import { createStepsFixture, PEER_ID, replaceVerbs, TABLE, toRow } from '../../steps-fixture.ts';

describe('the disks of both clusters', () => {
  test('WALs that are held for proof windows are counted on both clusters', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    await fixture.call(openProofWindow, { run: fixture.run, window: { next: 1 } });
    for (let at = 0; at < 50; at += 1) fixture.write(toRow(at), 'cd');
    await fixture.clock.runFor(5_000);
    void watchRun(fixture);
    await fixture.clock.runFor(20_000);
    const { heldWals } = fixture.progress.at(-1) ?? {};
    // The migration's peer has shipped all of it.
    expect(heldWals?.bytes).toBeGreaterThan(0);
    expect(heldWals?.target?.bytes).toBeGreaterThan(0);
  });

  test('a reached disk limit of the source is reported before other events about that disk', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    await fixture.call(openProofWindow, { run: fixture.run, window: { next: 1 } });
    for (let at = 0; at < 50; at += 1) fixture.write(toRow(at), 'cd');
    const cluster = async (name: string): Promise<HBaseCluster> => {
      const real = await fixture.deps.cluster(name);
      const readSpace = async () => ({ freeBytes: 200, capacityBytes: 1_000 });
      return name === 'old' ? { ...real, readSpace } : real;
    };
    const world = { ...fixture.stepWorld, deps: { ...fixture.deps, cluster } };
    const look = (input: Partial<WatchRunInput>) => fixture.settle(watchRun(fixture, input, world));
    expect(await look({ diskLimitPercent: 80 })).toMatchObject({
      kind: 'disk-limit',
      message: expect.stringContaining('The disk of the source old is 80 % full'),
    });
    expect((await look({ diskLimitPercent: 81 })).kind).not.toBe('disk-limit');
  });

  test.each(['old', 'new'])(
    'if the disk of %s fills, copies are paused and the event names that cluster',
    async (full) => {
      const fixture = await createStepsFixture();
      await fixture.replicate();
      const cluster = async (name: string): Promise<HBaseCluster> => {
        const real = await fixture.deps.cluster(name);
        const readSpace = async () => ({ freeBytes: 1e11, capacityBytes: 1e12 });
        return name === full ? { ...real, readSpace } : real;
      };
      const world = { ...fixture.stepWorld, deps: { ...fixture.deps, cluster } };
      const input = { tables: [{ ...fixture.table, sizeBytes: 1e10 }] };
      expect(await fixture.settle(watchRun(fixture, input, world))).toMatchObject({
        key: full === 'old' ? 'disk-hold:90' : 'disk-hold:90:target',
        kind: 'disk-hold',
        message: expect.stringContaining(`${full} is 90 % full`),
      });
    },
  );

  test('an unreachable target hides neither a full disk nor a dropped table of the source', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    const cluster = async (name: string): Promise<HBaseCluster> => {
      if (name === 'new') throw new Failure('ssh.unreachable', 'gw2:22 refused');
      const readSpace = async () => ({ freeBytes: 4e10, capacityBytes: 1e12 });
      return { ...(await fixture.deps.cluster(name)), readSpace };
    };
    const world = { ...fixture.stepWorld, deps: { ...fixture.deps, cluster } };
    const tables = [{ ...fixture.table, sizeBytes: 1e10 }];
    await fixture.settle(fixture.old.cluster.disableTable(TABLE));
    await fixture.settle(fixture.old.cluster.deleteTable(TABLE));
    const { events } = await fixture.settle(watchRun(fixture, { tables, once: true }, world));
    const keys = events?.map(({ key }) => key);
    expect(keys).toEqual(expect.arrayContaining(['disk-hold:90', `table-dropped:old:${TABLE}`]));
    expect(keys?.filter((key) => key.startsWith('watch-blind'))).toEqual([
      'watch-blind:target-disk',
      'watch-blind:target-schemas',
    ]);
  });
});

const MINUTE_MS = 60_000;

/** The held WALs grow by 1 GB at a roll each minute. Each answer starts another watch, as in a run. */
async function startGrowing(cluster, { freeGb, minutes }) {
  const fixture = await createStepsFixture();
  await fixture.replicate();
  await fixture.call(openProofWindow, { run: fixture.run, window: { next: 1 } });
  const input = { sinceMs: fixture.clock.nowMs() };
  const readMinute = () => Math.floor((fixture.clock.nowMs() - input.sinceMs) / MINUTE_MS);
  const readPeerQueues = async (id) => ({
    ...(await fixture[cluster].cluster.readPeerQueues(id)),
    bytes: 1e9 * Math.min(readMinute(), minutes),
  });
  const readSpace = async () => ({ freeBytes: freeGb * 1e9, capacityBytes: freeGb * 1.1e9 });
  replaceVerbs(fixture, { readPeerQueues, readSpace }, cluster);
  const watch = async (more = {}) => {
    const answer = await fixture.settle(watchRun(fixture, { ...input, ...more }));
    input.heldWals = answer.heldWals;
    return answer;
  };
  return { fixture, watch, readMinute };
}

test.each(['old', 'new'])(
  'a forecast for the disk of %s carries over to the next watch, until the growth ends',
  async (cluster) => {
    const { watch, readMinute } = await startGrowing(cluster, { freeGb: 600, minutes: 15 });
    const { key } = await watch();
    expect(key).toMatch(/soon-full$/);
    const { events, heldWals } = await watch({ seen: [key], once: true });
    expect(events).toEqual([]);
    expect(cluster === 'old' ? heldWals : heldWals.target).toHaveProperty('diskFullAt');
    expect(await watch({ seen: [key] })).toMatchObject({ key, gone: true });
    expect(readMinute()).toBeGreaterThan(15);
  },
);

test('a single WAL roll just after a watch restarts causes no forecast of a full disk', async () => {
  const { fixture, watch } = await startGrowing('old', { freeGb: 6_000, minutes: 15 });
  await watch({ once: true });
  await fixture.clock.runFor(55_000);
  fixture.clock.after(MINUTE_MS, () => void fixture.old.cluster.removePeer(PEER_ID));
  expect(await watch()).toMatchObject({ kind: 'peer-changed' });
});
