/** What a step asks of the agents must not grow with tables or servers where one request can serve them all. */
import { expect, test } from 'vitest';
import { prepareRound } from '../../../../activities/migration/proof/compare-fenced-rows.ts';
import { listMissingSentinels, putSentinels } from '../../../../activities/migration/draining/sentinels.ts';
import { readArrivals } from '../../../../activities/run-record/arrivals.ts';
import { watchRun } from '../steps/watch-run.ts';
import { tableSpec } from '../../../model/model-fixture.ts';
import { createStepsFixture, MARKER, PEER_ID, replaceVerbs } from '../steps/steps-fixture.ts';
import { beginWritePause } from '../../../../activities/migration/fencing/write-pauses.ts';

async function startCounting() {
  const calls: string[] = [];
  const decide = ({ verb }) => (calls.push(verb), { kind: 'none' as const });
  const fixture = await createStepsFixture({ traits: { servers: 30 }, decide });
  await fixture.replicate();
  calls.length = 0;
  const watch = () => watchRun(fixture);
  return { fixture, calls, watch, count: (verb: string) => calls.filter((one) => one === verb).length };
}

test('a round inside the fence reads the clocks of each cluster once, for all of its tables', async () => {
  const { fixture, count } = await startCounting();
  const tables = Array.from({ length: 20 }, (_, at) => ({ table: { ...fixture.table, table: `t${at}` }, sinceMs: 0 }));
  const input = { run: fixture.run, level: 'cells', window: { held: 1 }, tables };
  const round = await fixture.settle(prepareRound(input, fixture.stepWorld));
  expect([round.tables.size, count('readClocks')]).toEqual([20, 2]);
});

test('the sentinels of 30 servers are read back by one request', async () => {
  const { fixture, calls } = await startCounting();
  const [source, target] = await fixture.settle(Promise.all(['old', 'new'].map((one) => fixture.deps.cluster(one))));
  const sentinels = new Map(Array.from({ length: 29 }, (_, at) => [`ff${at + 10}`, ['00']]));
  await fixture.settle(putSentinels({ source, markerTable: MARKER }, { sentinels, value: 'now' }));
  await fixture.clock.runFor(10_000);
  calls.length = 0;
  const missing = await fixture.settle(listMissingSentinels({ target, markerTable: MARKER }, sentinels));
  expect([missing, calls.length]).toEqual([[...sentinels.keys()].slice(0, 29), 1]);
});

test('an idle watch asks no server for its regions', async () => {
  const { fixture, watch, count } = await startCounting();
  void watch();
  await fixture.clock.runFor(100_000);
  expect([count('readUnloggedMutations') > 2, count('listRegions')]).toEqual([true, 0]);
});

test('a rolling restart invalidates no proof; only a server that never comes back is reported', async () => {
  const { fixture, watch } = await startCounting();
  const startedMs = fixture.clock.nowMs();
  const readUnloggedMutations = async () => {
    const counts = await fixture.old.cluster.readUnloggedMutations();
    // After the baseline each server is away for 30 s. Server 10 never comes back.
    const turn = Math.floor((fixture.clock.nowMs() - startedMs) / 30_000);
    const silent = turn === 0 ? -1 : Math.min(turn, 10);
    return counts.map((count, at) => (at === silent ? { server: count.server, why: 'connection refused' } : count));
  };
  replaceVerbs(fixture, { readUnloggedMutations });
  expect(await fixture.settle(watch())).toMatchObject({ kind: 'metrics-unreadable' });
  expect(fixture.clock.nowMs() - startedMs).toBeGreaterThan(10 * 30_000);
});

test('per 30 s, an idle watch of 80 tables fetches fewer regions than exist, and each metrics page once', async () => {
  const calls: { verb: string; args: unknown[] }[] = [];
  const fixture = await createStepsFixture({ traits: { servers: 30 }, isStanding: true });
  await fixture.replicate();
  const { clock, old } = fixture;
  const splitKeys = Array.from({ length: 29 }, (_, at) => (at + 16).toString(16));
  const names = Array.from({ length: 80 }, (_, at) => `t${at}`);
  for (const { cluster } of [old, fixture.new]) {
    await fixture.settle(cluster.disableTable(MARKER).then(() => cluster.deleteTable(MARKER)));
    const scope = Number(cluster === old.cluster);
    await fixture.settle(cluster.createTable({ table: MARKER, families: [{ name: 'm', scope }], splitKeys }));
    for (const name of names) await fixture.settle(cluster.createTable({ ...tableSpec(name, scope), splitKeys }));
  }
  for (const { regions } of old.state.tables.values())
    for (const [at, region] of regions.entries()) region.server = old.state.servers[at]!.name;
  const countRegions = (tables) =>
    [tables].flat().reduce((sum, one) => sum + old.state.tables.get(one)!.regions.length, 0);
  const all = countRegions([...old.state.tables.keys()]);
  const ofCluster = ['readFacts', 'readClocks', 'readLocality', 'readPeerLags', 'readRequestCounts', 'listRegions'];
  const ofTables = ['readTable', 'listServersOf', 'putSentinels', 'readWrittenClocks'];
  const record =
    (verb: string) =>
    (...args) => (calls.push({ verb, args }), old.cluster[verb](...args));
  const verbs = [...ofCluster, ...ofTables, 'readUnloggedMutations'];
  replaceVerbs(fixture, Object.fromEntries(verbs.map((verb) => [verb, record(verb)])));
  const tables = names.map((table) => ({ ...fixture.table, table }));
  const newTables = { patterns: ['t*'], known: names, clusterKey: fixture.plan.target.clusterKey };
  void watchRun(fixture, { tables, newTables, arrival: { markerTable: MARKER } });
  await clock.runFor(20_000);
  calls.length = 0;
  const periods = 40;
  await clock.runFor(periods * 30_000);

  const toRegions = ({ verb, args }) =>
    ofCluster.includes(verb) ? all : ofTables.includes(verb) ? countRegions(args[0]) : 0;
  expect(calls.reduce((sum, call) => sum + toRegions(call), 0) / periods).toBeLessThan(all);
  expect(calls.filter(({ verb }) => verb === 'readUnloggedMutations').length).toSatisfy(
    (pages) => pages > periods - 3 && pages <= periods,
  );
  const arrivals = await fixture.withRecord('new', (kept) =>
    readArrivals({ cluster: fixture.new.cluster, record: kept }),
  );
  expect(clock.nowMs() - arrivals.get(PEER_ID)!).toBeLessThan(60_000);
});

test('the watch makes no calls during a write pause, and resumes by itself if another worker ends it', async () => {
  const { fixture, calls, watch } = await startCounting();
  void watch();
  await fixture.clock.runFor(10_000);
  beginWritePause(fixture.run, fixture.stepWorld);
  await fixture.clock.runFor(1_000);
  calls.length = 0;
  await fixture.clock.runFor(25_000);
  expect(calls).toEqual([]);
  await fixture.clock.runFor(5_000);
  expect(calls).toContain('listPeers');
});
