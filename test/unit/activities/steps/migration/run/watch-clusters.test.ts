import { expect, test } from 'vitest';
import { watchClusters } from '../../../../../../activities/steps/migration/run/watch-clusters.ts';
import { createStepsFixture, PEER_ID, TABLE } from '../../steps-fixture.ts';

test.each([
  ['whose copy has begun', {}, [`schema-changed:old:${TABLE}:scope`]],
  ['whose copy has not begun', { notBegun: [TABLE] }, []],
  ['that was left out', { leftOut: [TABLE] }, []],
])('a table of the plan in the run record %s, without the replication scope', async (_, lists, keys) => {
  const fixture = await createStepsFixture();
  await fixture.replicate();
  await fixture.settle(fixture.old.cluster.alterTable(TABLE, { scopes: { d: 0 } }));
  const input = { run: fixture.run, peerIds: [PEER_ID], seen: [], leftOut: [], notBegun: [], notRestored: [] };
  const { events } = await fixture.call(watchClusters, { ...input, ...lists, once: true });
  expect(events.map(({ key }) => key)).toEqual(keys);
});
