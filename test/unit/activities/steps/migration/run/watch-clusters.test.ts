import { expect, test } from 'vitest';
import { watchClusters } from '../../../../../../activities/steps/migration/run/watch-clusters.ts';
import { Failure } from '../../../../../../workflows/contract/failure.ts';
import { createStepsFixture, PEER_ID, TABLE } from '../../steps-fixture.ts';

const WATCHED = { peerIds: [PEER_ID], seen: [], leftOut: [], leftBehind: [], notBegun: [], notRestored: [], links: [] };

test.each([
  ['whose copy has begun', {}, [`schema-changed:old:${TABLE}:scope`]],
  ['whose copy has not begun', { notBegun: [TABLE] }, []],
  ['that was left out', { leftOut: [TABLE] }, []],
])('a missing scope is reported only if it is needed, for a table %s', async (_, lists, keys) => {
  const fixture = await createStepsFixture();
  await fixture.replicate();
  await fixture.settle(fixture.old.cluster.alterTable(TABLE, { scopes: { d: 0 } }));
  const { events } = await fixture.call(watchClusters, { ...WATCHED, run: fixture.run, ...lists, once: true });
  expect(events.map(({ key }) => key)).toEqual(keys);
});

const toLinks = (quorum: string) => [{ from: 'old', to: 'old', clusterKey: `${quorum}:2181:/hbase` }];
const refuse = () => Promise.reject(new Failure('hbase.failed', 'Connection refused'));

test.each([
  ['hangs', () => new Promise<never>(() => undefined)],
  ['fails', refuse],
])('a watch whose read of the plan %s because of a broken link reports that link', async (_, runs) => {
  const fixture = await createStepsFixture();
  fixture.deps.runs = runs;
  // The model refuses every connection to port 1.
  const event = await fixture.call(watchClusters, { ...WATCHED, run: fixture.run, links: toLinks('z1:1') });
  expect(event).toMatchObject({ key: 'link:old:old', message: expect.stringContaining('does not reach old') });
});

test('a watch that cannot read the plan, although its links work, fails', async () => {
  const fixture = await createStepsFixture();
  fixture.deps.runs = refuse;
  const watching = fixture.call(watchClusters, { ...WATCHED, run: fixture.run, links: toLinks('z1:2181') });
  await expect(watching).rejects.toThrow('Connection refused');
});
