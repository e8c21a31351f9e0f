import { expect, test } from 'vitest';
import { waitForCatchUp } from '../../../../../../activities/steps/migration/replication/wait-for-catch-up.ts';
import { createStepsFixture, MARKER, PEER_ID, TABLE } from '../../steps-fixture.ts';

test('a backlog that shrinks: is told as WALs done of a total, from which the time left follows', async () => {
  const fixture = await createStepsFixture({ traits: { shipDelayMs: 20_000 } });
  const { old, run, settle } = fixture;
  await fixture.replicate(20);
  await settle(old.cluster.disablePeer(PEER_ID));
  for (let number = 0; number < 5; number += 1) await settle(old.cluster.rollWals());
  await settle(old.cluster.enablePeer(PEER_ID));
  await fixture.call(waitForCatchUp, { run, peerIds: [PEER_ID], markerTable: MARKER });
  const seen = fixture.progress.filter(({ unit }) => unit === 'wals');
  expect(seen[0]).toMatchObject({ done: 0 });
  expect(Math.max(...seen.map(({ done = 0 }) => done))).toBeGreaterThan(0);
  expect(seen.every(({ done = 0, total = 0 }) => done < total)).toBe(true);
});

test('a table that is disabled on the target: is named as the reason, until it is enabled', async () => {
  const fixture = await createStepsFixture();
  const { run, settle, clock } = fixture;
  await fixture.replicate(20);
  await settle(fixture.new.cluster.disableTable(TABLE));
  fixture.write('10', '01');
  clock.after(90_000, () => void fixture.new.cluster.enableTable(TABLE));
  await fixture.call(waitForCatchUp, { run, peerIds: [PEER_ID], markerTable: MARKER });
  expect(fixture.progress.map(({ phase }) => phase)).toContainEqual(expect.stringContaining(`${TABLE} is disabled`));
});

test('a table that is READONLY on both clusters: is not blamed for a wait that has another cause', async () => {
  const fixture = await createStepsFixture();
  const { run, settle, clock, old } = fixture;
  await fixture.replicate(20);
  for (const { cluster } of [old, fixture.new]) await settle(cluster.alterTable(TABLE, { readOnly: true }));
  old.state.isCutOff = true;
  clock.after(90_000, () => void (old.state.isCutOff = false));
  const startedMs = clock.nowMs();
  await fixture.call(waitForCatchUp, { run, peerIds: [PEER_ID], markerTable: MARKER });
  expect(clock.nowMs() - startedMs).toBeGreaterThan(90_000);
  expect(fixture.progress.filter(({ phase }) => phase.includes(TABLE))).toEqual([]);
});
