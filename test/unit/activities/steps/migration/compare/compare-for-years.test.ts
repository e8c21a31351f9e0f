import { expect, test } from 'vitest';
import { closeProofWindow } from '../../../../../../activities/steps/migration/compare/close-proof-window.ts';
import { compareTable } from '../../../../../../activities/steps/migration/compare/compare-table.ts';
import { openProofWindow } from '../../../../../../activities/steps/migration/compare/open-proof-window.ts';
import { mintRetryNames } from '../../../../../../activities/names/mint-names.ts';
import { compareWindow } from '../../../../../../activities/migration/proof/compare-window.ts';
import { restoreTable } from '../../../../../../activities/steps/migration/copy/restore-table.ts';
import { truncateRegion } from '../../../../../model/writes.ts';
import { createStepsFixture, PEER_ID, TABLE } from '../../steps-fixture.ts';

const DAY_MS = 86_400_000;

test('if the TTL was raised since the plan, cells older than the old TTL are compared too', async () => {
  const fixture = await createStepsFixture({ isStanding: true });
  await fixture.replicate(20);
  const [family] = fixture.table.families;
  const table = { ...fixture.table, families: [{ ...family!, ttlSeconds: 7 * 86_400 }] };
  const timestampMs = fixture.clock.nowMs() - 30 * DAY_MS;
  fixture.new.mutate(TABLE, { row: 'fe', family: 'd', qualifier: '61', type: 'put', value: 'ee', timestampMs });
  const how = { level: 'cells', method: 'agents', peerId: PEER_ID, showKeys: true } as const;
  const verdict = await fixture.call(compareTable, { run: fixture.run, table, ...how });
  expect(verdict).toMatchObject({ result: 'different', exampleKeys: ['fe'] });
});

test.each(['agents', 'jobs'] as const)(
  'MIN_VERSIONS: %s compare the newest versions at any age, and no older ones',
  async (method) => {
    const fixture = await createStepsFixture();
    await fixture.replicate(20);
    const ttlSeconds = 7 * 86_400;
    for (const { state } of [fixture.old, fixture.new])
      Object.assign(state.tables.get(TABLE)!.families.get('d')!, { ttlSeconds, attributes: { MIN_VERSIONS: '1' } });
    const table = { ...fixture.table, families: [{ ...fixture.table.families[0]!, ttlSeconds }] };
    const nowMs = fixture.clock.nowMs();
    const cell = { family: 'd', qualifier: '61', type: 'put', value: 'ee' } as const;
    fixture.new.mutate(TABLE, { ...cell, row: 'fe', timestampMs: nowMs - 30 * DAY_MS });
    // The second version of this row expires within seconds.
    fixture.old.mutate(TABLE, { ...cell, row: 'fd', timestampMs: nowMs });
    fixture.new.mutate(TABLE, { ...cell, row: 'fd', timestampMs: nowMs - 7 * DAY_MS + 5_000 });
    const how = { level: 'cells', method, peerId: PEER_ID, showKeys: true } as const;
    const verdict = await fixture.call(compareTable, { run: fixture.run, table, ...how });
    expect(verdict).toMatchObject({ result: 'different', exampleKeys: ['fe'] });
  },
);

test.each(['old', 'new'] as const)(
  'if a region was truncated on %s, the next window finds its rows as different',
  async (side) => {
    const fixture = await createStepsFixture();
    await fixture.replicate(20);
    const { run, table } = fixture;
    await fixture.clock.runFor(3_600_000);
    await fixture.call(openProofWindow, { run, window: { next: 1 } });
    const sinceMs = fixture.clock.nowMs();
    truncateRegion(fixture[side].state, TABLE, '00');
    const { heldFromMs } = await fixture.call(openProofWindow, { run, window: { held: 1, next: 2 } });
    const window = { held: 1, next: 2, heldFromMs };
    const tables = [{ table, sinceMs, peerId: PEER_ID }];
    const { verdicts } = await fixture.settle(
      compareWindow(
        {
          run,
          window,
          tables,
          level: 'cells',
          showKeys: false,
        },
        fixture.stepWorld,
      ),
    );
    expect(verdicts).toMatchObject([{ result: 'different' }]);
  },
);

test("a retry restores over the run's own table even if its regions are all new and old snapshots gone", async () => {
  const fixture = await createStepsFixture({ isStanding: true });
  const { run, table, settle } = fixture;
  const { cluster, state } = fixture.new;
  // The snapshots are taken on the target, where an import would have put them.
  const restore = async (snapshot: string) => {
    await settle(cluster.takeSnapshot(snapshot, TABLE));
    for (const region of state.tables.get(TABLE)!.regions)
      region.encodedName = `${snapshot.length}${region.encodedName}`;
    return fixture.call(restoreTable, { run, table: { ...table, targetBefore: 'empty' }, snapshot, again: true });
  };
  await restore(table.snapshot);
  for (const attempt of [2, 3]) {
    fixture.new.mutate(TABLE, { row: 'fe', family: 'd', qualifier: '61', type: 'put', value: 'ee' });
    expect(await restore(mintRetryNames(run.runId, { table: TABLE, attempt }).snapshot)).toMatchObject({
      changed: true,
    });
  }
});

test('closed proof windows leave no files in the run record', async () => {
  const fixture = await createStepsFixture();
  await fixture.replicate(20);
  const { run } = fixture;
  await fixture.call(openProofWindow, { run, window: { next: 1 } });
  for (let held = 1; held < 6; held += 1) {
    await fixture.call(openProofWindow, { run, window: { held, next: held + 1 } });
    await fixture.call(closeProofWindow, { run, keep: held + 1 });
  }
  for (const { cluster } of [fixture.old, fixture.new]) {
    const seen = await fixture.settle(cluster.files.list(`/user/hbase/.temporal-hbase/runs/${run.runId}/seen`));
    expect(seen.map(({ name }) => name)).toEqual(['last-ids-6.json', 'window-6.json']);
  }
});
