import { expect, test } from 'vitest';
import type { HBaseCluster } from '../../../../../activities/hbase/cluster.ts';
import { takeSnapshot } from '../../../../../activities/steps/snapshot/take-snapshot.ts';
import { createStepsFixture, TABLE } from '../steps-fixture.ts';

/** Its ExportSnapshot fails on references. */
const OLD = { traits: { version: '2.6.2' } };

test.each([
  ['migration', 'new'],
  ['backup', 'old'],
])('takeSnapshot: tried again for a %s, also by a later attempt: flushes once', async (_what, target) => {
  const fixture = await createStepsFixture(OLD);
  const tries: (boolean | undefined)[] = [];
  const cluster = async (name: string): Promise<HBaseCluster> => {
    const real = await fixture.deps.cluster(name);
    return {
      ...real,
      takeSnapshot: (snapshot, table, options = {}) => {
        tries.push(options.skipFlush);
        return real.takeSnapshot(snapshot, table, options);
      },
      readSnapshotFiles: async (snapshot) => {
        const files = await real.readSnapshotFiles(snapshot);
        return files && { ...files, references: tries.length < 10 ? 1 : 0 };
      },
    };
  };
  const world = { ...fixture.stepWorld, deps: { ...fixture.deps, cluster } };
  const run = { ...fixture.run, target };
  const attempt = () => fixture.settle(takeSnapshot.run({ run, table: TABLE, snapshot: 'thb_run0001_orders' }, world));
  await expect(attempt()).rejects.toMatchObject({ code: 'step.not-converged' });
  await attempt();
  expect(tries).toEqual([undefined, ...Array.from({ length: 9 }, () => true)]);
});

test('takeSnapshot: one that is never whole: fails with its flaw as soon as the last try has failed', async () => {
  const fixture = await createStepsFixture(OLD);
  const { clock, run } = fixture;
  const lookedAt: number[] = [];
  const snapshot = 'thb_run0001_orders';
  const withReferences = async (name: string): Promise<HBaseCluster> => {
    const cluster = await fixture.deps.cluster(name);
    return {
      ...cluster,
      readSnapshotFiles: async (snapshot) => {
        const files = await cluster.readSnapshotFiles(snapshot);
        lookedAt.push(clock.nowMs());
        return files && { ...files, references: 2 };
      },
    };
  };
  const world = { ...fixture.stepWorld, deps: { ...fixture.deps, cluster: withReferences } };
  const take = (target: string) =>
    fixture.settle(takeSnapshot.run({ run: { ...run, target }, table: TABLE, snapshot }, world));
  const message = expect.stringMatching(/^The snapshot of shop:orders has 2 split or merge references/) as string;
  await expect(take('new')).rejects.toMatchObject({ code: 'step.not-converged', message });
  expect(lookedAt.length).toBeGreaterThanOrEqual(8);
  expect(clock.nowMs() - (lookedAt.at(-1) ?? 0)).toBeLessThan(500);
  // Of a backup for good after half an hour, so that the other tables are sealed; the peer of a migration keeps the writes.
  await clock.runFor(1_800_000);
  await expect(take('new')).rejects.toMatchObject({ code: 'step.not-converged' });
  await expect(take('old')).rejects.toMatchObject({ code: 'backup.failed', retryable: false });
});

test('takeSnapshot: a fence that goes up between two tries: no snapshot is begun that would never end', async () => {
  const fixture = await createStepsFixture();
  const { cluster: source } = fixture.old;
  const tries: unknown[] = [];
  fixture.link.decide = ({ verb }) => {
    if (verb !== 'takeSnapshot') return { kind: 'none' };
    tries.push(source.alterTable(TABLE, { readOnly: true }));
    return { kind: 'refused' };
  };
  const input = { run: { ...fixture.run, target: 'old' }, table: TABLE, snapshot: 'thb_run0001_orders' };
  await expect(fixture.call(takeSnapshot, input)).rejects.toMatchObject({ code: 'preflight.failed' });
  expect(tries).toHaveLength(1);
});

test('takeSnapshot: references of a table that always splits: taken where HBase exports them, but into no backup', async () => {
  const take = async (version: string, target: string) => {
    const { call, old, run, write } = await createStepsFixture({ traits: { version } });
    for (const row of ['10', '20', '30']) write(row, '01');
    old.splitRegion(TABLE);
    return call(takeSnapshot, { run: { ...run, target }, table: TABLE, snapshot: 'thb_run0001_orders' });
  };
  for (const version of ['2.5.14', '2.6.3-hadoop3'])
    expect(await take(version, 'new')).toMatchObject({ changed: true });
  const message = expect.stringMatching(
    /references, which HBase 2.6.2 of old cannot export .* major compaction/,
  ) as string;
  await expect(take('2.6.2', 'new')).rejects.toMatchObject({ code: 'step.not-converged', message });
  await expect(take('2.6.3', 'old')).rejects.toMatchObject({ code: 'step.not-converged' });
});

test('takeSnapshot: one that stays on its cluster may name references and MOB files', async () => {
  const fixture = await createStepsFixture(OLD);
  const cluster = async (name: string): Promise<HBaseCluster> => {
    const real = await fixture.deps.cluster(name);
    return {
      ...real,
      readSnapshotFiles: async (snapshot) => {
        const files = await real.readSnapshotFiles(snapshot);
        return files && { ...files, references: 2, mobFiles: 1 };
      },
    };
  };
  const world = { ...fixture.stepWorld, deps: { ...fixture.deps, cluster } };
  const wanted = { run: { ...fixture.run, target: 'old' }, table: TABLE, snapshot: 'thb_run0001_orders' };
  const taken = await fixture.settle(takeSnapshot.run({ ...wanted, isLocal: true }, world));
  expect(taken.changed).toBe(true);
  expect((await fixture.old.cluster.listSnapshots()).map(({ name }) => name)).toEqual([wanted.snapshot]);
});
