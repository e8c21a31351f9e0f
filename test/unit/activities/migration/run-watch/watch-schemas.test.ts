import { expect, test } from 'vitest';
import { getSchemaDigest } from '../../../../../activities/hbase/schema-digest.ts';
import { watchSourceSchemas, watchTargetSchemas } from '../../../../../activities/migration/run-watch/watch-schemas.ts';
import { addFamily } from '../../../../model/tables.ts';
import { createStepsFixture, PEER, PEER_ID, TABLE, type StepsFixture } from '../../steps/steps-fixture.ts';
import { toWatchInput } from '../../steps/watch-run.ts';

/** Keys of what a standing replication of `patterns` is told. */
async function look(fixture: StepsFixture, patterns = [TABLE]): Promise<string[]> {
  const { old, target, table } = { ...fixture, target: fixture.new };
  const newTables = { patterns, known: [TABLE], clusterKey: PEER.clusterKey };
  const seen = { settledOnTarget: new Set([TABLE]), scoped: new Set<string>(), seen: [], described: {} };
  const watch = { run: fixture.run, tables: [table], newTables, ...seen };
  await fixture.settle(watchSourceSchemas(watch, old.cluster));
  const there = await fixture.settle(watchTargetSchemas(watch, target.cluster));
  const here = await fixture.settle(watchSourceSchemas(watch, old.cluster));
  return [...here, ...there].map(({ key }) => key);
}

test('a schema change on one side of a standing replication is reported until the other side has it too', async () => {
  const fixture = await createStepsFixture();
  await fixture.replicate();
  expect(await look(fixture)).toEqual([]);
  const change = { attributes: { MAX_FILESIZE: '12345678' } };
  await fixture.settle(fixture.new.cluster.alterTable(TABLE, change));
  expect(await look(fixture)).toEqual([`schema-changed:new:${TABLE}`]);
  await fixture.settle(fixture.old.cluster.alterTable(TABLE, change));
  expect(await look(fixture)).toEqual([]);
});

test('a new table that matches a standing replication is reported until a peer ships it to the target', async () => {
  const fixture = await createStepsFixture();
  await fixture.replicate();
  const { cluster } = fixture.old;
  await fixture.settle(cluster.createTable({ table: 'later', families: [{ name: 'f' }], splitKeys: [] }));
  // Phoenix makes it on each cluster.
  await fixture.settle(cluster.createTable({ table: 'SYSTEM.STATS', families: [{ name: '0' }], splitKeys: [] }));
  expect(await look(fixture)).toEqual([]);
  expect(await look(fixture, ['*', TABLE])).toEqual(['not-replicated:old:later']);
  const peer = { ...PEER, id: `${PEER_ID}_2`, tables: [{ table: 'later', families: ['f'] }] };
  await fixture.settle(cluster.addPeer(peer));
  expect(await look(fixture, ['*', TABLE])).toEqual([]);
});

test("a region server group that only the target's descriptor names is not a schema change", async () => {
  const fixture = await createStepsFixture();
  await fixture.replicate();
  const schemaDigest = getSchemaDigest((await fixture.settle(fixture.old.cluster.readTable(TABLE)))!);
  const seen = { settledOnTarget: new Set([TABLE]), scoped: new Set<string>(), seen: [], described: {} };
  const watch = { ...toWatchInput(fixture), tables: [{ ...fixture.table, schemaDigest }], ...seen };
  await fixture.settle(watchSourceSchemas(watch, fixture.old.cluster));
  const lookAfter = async (attributes: Record<string, string>) => {
    await fixture.settle(fixture.new.cluster.alterTable(TABLE, { attributes }));
    return fixture.settle(watchTargetSchemas(watch, fixture.new.cluster));
  };
  expect(await lookAfter({ 'hbase.rsgroup.name': 'gold' })).toEqual([]);
  expect(await lookAfter({ MAX_FILESIZE: '12345678' })).toMatchObject([{ kind: 'schema-changed' }]);
});

test('a family that is added to the source is reported as a schema change, not as a removed scope', async () => {
  const fixture = await createStepsFixture();
  await fixture.replicate();
  const seen = { settledOnTarget: new Set([TABLE]), scoped: new Set([TABLE]), seen: [], described: {} };
  const watch = { ...toWatchInput(fixture), ...seen };
  await fixture.settle(addFamily(fixture.old.state, TABLE, 'later'));
  const events = await fixture.settle(watchSourceSchemas(watch, fixture.old.cluster));
  expect(events.map(({ key }) => key)).toEqual([`schema-changed:old:${TABLE}`]);
});
