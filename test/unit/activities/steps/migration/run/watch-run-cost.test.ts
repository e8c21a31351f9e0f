import { expect, test } from 'vitest';
import { watchRun } from '../../watch-run.ts';
import { createStepsFixture, PEER } from '../../steps-fixture.ts';

/** The verbs that make the master send the load of every region. `readLocality` does too, and has a test of its own rate. */
const DEAR = ['readFacts', 'readPeerLags', 'readClocks'];

test('a watch requests region loads only while another peer ships, and then twice a minute', async () => {
  const fixture = await createStepsFixture();
  await fixture.replicate();
  const { clock, link, old } = fixture;
  const asked: string[] = [];
  link.onCall = ({ verb }) => void (DEAR.includes(verb) && asked.push(verb));
  void watchRun(fixture);
  await clock.runFor(120_000);
  // Once for the root directory of each cluster.
  expect(asked.splice(0)).toEqual(['readFacts', 'readFacts']);

  await fixture.settle(old.cluster.addPeer({ ...PEER, id: 'reports', tables: [{ table: 'x', families: [] }] }));
  await fixture.settle(old.cluster.enablePeer('reports'));
  await clock.runFor(59_000);
  expect(asked).toEqual(['readPeerLags', 'readPeerLags']);
});

test('changes of many tables are returned together, since each start of the watch adds to the history', async () => {
  const fixture = await createStepsFixture();
  await fixture.replicate();
  const { table, old, settle } = fixture;
  const tables = ['shop:a', 'shop:b', 'shop:c'].map((name) => ({ ...table, table: name }));
  for (const { table: name } of tables)
    await settle(
      old.cluster.createTable({ table: name, families: [{ name: 'd', scope: 1, ttlSeconds: 60 }], splitKeys: [] }),
    );
  const { events = [] } = await settle(watchRun(fixture, { peerIds: [], tables }));
  expect(new Set(events.map((event) => `${event.kind} ${event.table}`))).toEqual(
    new Set(tables.map(({ table: name }) => `schema-changed ${name}`)),
  );
});
