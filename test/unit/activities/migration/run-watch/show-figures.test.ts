import { expect, test } from 'vitest';
import { putSentinels } from '../../../../../activities/migration/draining/sentinels.ts';
import { METRICS } from '../../../../../workflows/contract/metrics.ts';
import { createStepsFixture, MARKER, PEER_ID, TABLE } from '../../steps/steps-fixture.ts';
import { watchRun } from '../../steps/watch-run.ts';

async function prepare({ isStanding = false } = {}) {
  const calls: string[] = [];
  const refused = new Set<string>();
  const fixture = await createStepsFixture({
    decide: ({ verb }) => (calls.push(verb), { kind: refused.has(verb) ? 'refused' : 'none' }),
  });
  await fixture.replicate();
  const gauges = new Map<string, number>();
  const record = ({ name }, value, { side = '' }) => void gauges.set(name + side, value);
  const world = { ...fixture.stepWorld, deps: { ...fixture.deps, metrics: { record } } };
  const watch = (seen: string[] = []) => {
    const arrival = isStanding ? { arrival: { markerTable: MARKER } } : {};
    return watchRun(fixture, { seen, ...arrival }, world);
  };
  const read = ({ name }, side = '') => gauges.get(name + side);
  return { ...fixture, calls, refused, watch, read, getLast: () => fixture.progress.at(-1) };
}

/** A sink refuses the writes of a READONLY table, and they stop the queue (HB16). */
async function stopQueue({ new: target, settle, write }, readOnly = true) {
  await settle(target.cluster.alterTable(TABLE, { readOnly }));
  for (const row of ['01', 'f1']) write(row, 'aa');
}

test('the lag is current after ten minutes, and costs two puts for each server in a minute', async () => {
  const { watch, clock, getLast, read, calls } = await prepare();
  void watch();
  await clock.runFor(600_000);
  const { backlog } = getLast();
  expect(clock.nowMs() - Date.parse(backlog.asOf)).toBeLessThan(5_000);
  expect(backlog.probeLagMs).toBeLessThan(5_000);
  expect(read(METRICS.currentLag)).toBe(backlog.probeLagMs / 1_000);
  expect(read(METRICS.retainedWalBytes, 'source')).toBe(getLast().heldWals.bytes);
  expect(calls.filter((verb) => verb === 'putSentinels').length).toSatisfy((puts) => puts > 15 && puts <= 21);
});

test('the lag grows while the target refuses writes, and falls when it has caught up', async () => {
  const fixture = await prepare();
  const { watch, clock, read } = fixture;
  // The watch returns when the stall begins and when it ends.
  void watch()
    .then(({ key }) => watch([key]))
    .then(() => watch());
  await clock.runFor(40_000);
  await stopQueue(fixture);
  await clock.runFor(300_000);
  expect(read(METRICS.currentLag)).toSatisfy((seconds) => seconds > 260 && seconds < 340);
  await stopQueue(fixture, false);
  await clock.runFor(120_000);
  expect(read(METRICS.currentLag)).toBeLessThan(5);
});

test('a watch that starts while the queue is stuck still reports the full lag', async () => {
  const fixture = await prepare();
  const { watch, clock, read, settle } = fixture;
  const first = watch();
  await clock.runFor(40_000);
  await stopQueue(fixture);
  await clock.runFor(200_000);
  void watch([(await settle(first)).key]);
  await clock.runFor(40_000);
  expect(read(METRICS.currentLag)).toBeGreaterThan(240);
});

test('a probe leaves the sentinels of a drain as they are', async () => {
  const { watch, clock, settle, old, new: target } = await prepare();
  const sentinels = new Map();
  await settle(putSentinels({ source: old.cluster, markerTable: MARKER }, { sentinels, value: 'drain' }));
  void watch();
  await clock.runFor(40_000);
  for (const [row, [value]] of sentinels)
    expect(await settle(target.cluster.readRow(MARKER, row))).toMatchObject([{ value }]);
});

test('while the peer is disabled, the watch shows held WALs but no lag, and writes no probe row', async () => {
  const { watch, clock, settle, old, getLast, read, calls } = await prepare();
  await settle(old.cluster.disablePeer(PEER_ID));
  void watch();
  await clock.runFor(120_000);
  expect(getLast().backlog).toBeUndefined();
  expect(read(METRICS.retainedWalBytes, 'source')).toBeGreaterThanOrEqual(0);
  expect(read(METRICS.currentLag)).toBeNaN();
  expect(calls).not.toContain('putSentinels');
});

test('a watch that has not yet seen the removal of its peer writes no probe row', async () => {
  const { watch, clock, old, calls } = await prepare();
  void watch();
  while (!calls.includes('putSentinels')) await clock.runFor(10);
  await clock.runFor(29_900);
  old.state.peers.delete(PEER_ID);
  calls.length = 0;
  await clock.runFor(60_000);
  expect(calls).not.toContain('putSentinels');
});

test('the lag is no longer shown once it cannot be measured', async () => {
  const { watch, clock, refused, getLast, read } = await prepare();
  void watch();
  await clock.runFor(10_000);
  expect(read(METRICS.currentLag)).toBeGreaterThanOrEqual(0);
  refused.add('readSmallRows');
  await clock.runFor(40_000);
  expect(getLast().backlog).not.toHaveProperty('probeLagMs');
  expect(read(METRICS.currentLag)).toBeNaN();
});

test('the held WALs are no longer shown once they cannot be read', async () => {
  const { watch, clock, refused, getLast, read } = await prepare();
  const keepWatching = async (seen: string[]) => keepWatching([...seen, (await watch(seen)).key]);
  void keepWatching([]);
  await clock.runFor(10_000);
  refused.add('readSpace');
  await clock.runFor(200_000);
  expect(getLast()).toEqual({ phase: 'watching' });
  expect(read(METRICS.retainedWalBytes, 'source')).toBeNaN();
});

test('a standing replication shows up to when writes have arrived, and its gauges reset when it ends', async () => {
  const { watch, clock, settle, old, getLast, read } = await prepare({ isStanding: true });
  const watching = watch();
  await clock.runFor(120_000);
  expect(clock.nowMs() - Date.parse(getLast().arrivedUntil)).toBeLessThan(45_000);
  expect(read(METRICS.arrivedUntil)).toBe(Date.parse(getLast().arrivedUntil) / 1_000);
  await settle(old.cluster.removePeer(PEER_ID));
  await settle(watching);
  await clock.runFor(60_000);
  expect([read(METRICS.currentLag), read(METRICS.retainedWalBytes, 'source'), read(METRICS.diskFree)]).toEqual([
    NaN,
    NaN,
    NaN,
  ]);
  expect([read(METRICS.arrivedUntil), read(METRICS.diskFullAt), read(METRICS.lag)]).toEqual([0, 0, 0]);
});

test('a hanging server is shown as silent within 40 s, and until it recovers', async () => {
  const { watch, clock, getLast, new: target } = await prepare();
  void watch();
  await clock.runFor(41_000);
  expect(getLast().silentServers).toBeUndefined();
  const [server] = target.state.servers;
  server.silentSinceMs = clock.nowMs();
  await clock.runFor(40_000);
  expect(getLast()).toMatchObject({ silentServers: { new: [server.name] }, heldWals: expect.anything() });
  server.silentSinceMs = undefined;
  await clock.runFor(40_000);
  expect(getLast().silentServers.new).toEqual([]);
});
