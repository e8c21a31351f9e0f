import { describe, expect, test } from 'vitest';
import { watchRun } from '../../watch-run.ts';
import { METRICS, type MetricSpec } from '../../../../../../workflows/contract/metrics.ts';
import type { WatchEvent, WatchRunInput } from '../../../../../../workflows/contract/migration/run-watch.ts';
import type { DecideFault } from '../../../../../model/faults.ts';
import { createStepsFixture, PEER, PEER_ID, type StepsFixture, TABLE } from '../../steps-fixture.ts';

const watch = (fixture: StepsFixture, seen: string[] = [], sinceMs = fixture.clock.nowMs()): Promise<WatchEvent> =>
  watchRun(fixture, { seen, sinceMs });

/** What a look of each kind asks. */
const VERBS = { readSpace: 'disk', readPeerLags: 'peers', readSchemas: 'schemas', findBulkLoads: 'writes' };

const refusing =
  (refused: string): DecideFault =>
  ({ verb }) => ({ kind: verb === refused ? 'refused' : 'none' });

async function eventAfter(fixture: StepsFixture, change: () => Promise<void> | void): Promise<WatchEvent> {
  const watching = watch(fixture);
  await fixture.clock.runFor(20_000);
  await fixture.settle(Promise.resolve(change()));
  return fixture.settle(watching);
}

async function addOtherPeer({ old: { cluster }, settle }: StepsFixture): Promise<void> {
  await settle(cluster.addPeer({ ...PEER, id: 'reports', tables: [{ table: 'x', families: [] }] }));
  await settle(cluster.enablePeer('reports'));
}

const loadInBulk = ({ old }: StepsFixture): void =>
  old.bulkLoad(TABLE, [{ row: 'aa', family: 'd', qualifier: '61', value: '61' }]);

const writeUnlogged = ({ old }: StepsFixture): void => {
  old.mutate(TABLE, { row: '01', family: 'd', qualifier: '61', type: 'put', value: '61', skipWal: true });
};

async function returnsWithin(fixture: StepsFixture, seen: string[], sinceMs?: number): Promise<boolean> {
  const watching = watch(fixture, seen, sinceMs).then(() => true);
  await fixture.clock.runFor(60_000);
  return Promise.race([watching, Promise.resolve(false)]);
}

describe('the watch', () => {
  test('sends only heartbeats with the held WALs while nothing happens', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    void watch(fixture);
    await fixture.clock.runFor(60_000);
    expect(fixture.progress.length).toBeGreaterThan(10);
    expect(fixture.progress.at(-1)).toMatchObject({
      phase: 'watching',
      heldWals: { capacityBytes: 2 ** 40 * 0.9765625 },
    });
  });

  test('reports a restored table whose schema already differs when the watch begins', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    const look = async () => {
      const input = { restored: [TABLE], once: true };
      const { events = [] } = await fixture.settle(watchRun(fixture, input));
      return events.map(({ key }) => key);
    };
    expect(await look()).toEqual([]);
    await fixture.settle(fixture.new.cluster.alterTable(TABLE, { ttlSeconds: { d: 60 } }));
    expect(await look()).toEqual([`schema-changed:new:${TABLE}`]);
  });

  test('records each disk check as metrics, with 0 as the time when it is full if it does not fill', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    const seen = new Map<string, number[]>();
    const record = ({ name }: MetricSpec, value: number, labels: Record<string, string>): void => {
      if (name.includes('_disk_') || name === METRICS.lookedAt.name)
        expect(labels).toEqual({ source: 'old', target: 'new', migration: fixture.run.workflowId });
      seen.set(name, [...(seen.get(name) ?? []), value]);
    };
    const { deps } = fixture.stepWorld;
    const world = { ...fixture.stepWorld, deps: { ...deps, metrics: { record } } };
    void watchRun(fixture, {}, world);
    await fixture.clock.runFor(60_000);
    const [first, ...more] = seen.get(METRICS.lookedAt.name) ?? [];
    expect(more.length).toBeGreaterThan(1);
    expect(more.at(-1)).toBeGreaterThan(first ?? Number.NaN);
    expect(seen.get(METRICS.diskFree.name)?.at(-1)).toBeGreaterThan(0);
    expect(seen.get(METRICS.diskFullAt.name)).toEqual(expect.arrayContaining([0]));
  });

  test('reports a dropped table, a removed peer, a lost scope, writes without WAL and a bulk load', async () => {
    const changes: [string, (fixture: StepsFixture) => Promise<void> | void][] = [
      [
        `table-dropped:old:${TABLE}`,
        async ({ old }) => {
          await old.cluster.disableTable(TABLE);
          await old.cluster.deleteTable(TABLE);
        },
      ],
      [`peer-changed:${PEER_ID}:removed`, ({ old }) => old.cluster.removePeer(PEER_ID)],
      [`schema-changed:old:${TABLE}:scope`, ({ old }) => old.cluster.alterTable(TABLE, { scopes: { d: 0 } })],
      ['unlogged-writes', writeUnlogged],
      [`bulk-load:${TABLE}`, loadInBulk],
    ];
    for (const [key, change] of changes) {
      const fixture = await createStepsFixture();
      await fixture.replicate();
      expect((await eventAfter(fixture, () => change(fixture))).key).toContain(key);
    }
  });

  test('reports a disabled peer only after a minute, since the run itself disables it for seconds', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    const startedMs = fixture.clock.nowMs();
    const event = await eventAfter(fixture, () => fixture.old.cluster.disablePeer(PEER_ID));
    expect(event.key).toBe(`peer-changed:${PEER_ID}:disabled`);
    expect(fixture.clock.nowMs() - startedMs).toBeGreaterThan(60_000);
  });

  test('reports bulk-loaded files that are not fetched for five minutes, and clears that later', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    const startedMs = fixture.clock.nowMs();
    const event = await eventAfter(fixture, () => void fixture.old.state.hfileRefs.set(PEER_ID, 3));
    expect(event).toMatchObject({
      key: `hfile-refs:${PEER_ID}`,
      message: expect.stringContaining('3 bulk-loaded files'),
    });
    expect(fixture.clock.nowMs() - startedMs).toBeGreaterThan(300_000);
    expect(await returnsWithin(fixture, [event.key])).toBe(false);
    fixture.old.state.hfileRefs.clear();
    expect(await fixture.settle(watch(fixture, [event.key]))).toMatchObject({ key: event.key, gone: true });
  });

  test('reports a second bulk load only if the table was copied again since the first', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    const sinceMs = fixture.clock.nowMs();
    const look = async (seen: string[], copiedMs = 0): Promise<WatchEvent[]> => {
      const input = { seen, sinceMs, loadedUntilMs: { [TABLE]: copiedMs }, once: true };
      return (await fixture.settle(watchRun(fixture, input))).events ?? [];
    };
    loadInBulk(fixture);
    const [first] = await look([]);
    await fixture.clock.runFor(5_000);
    const copiedMs = fixture.clock.nowMs();
    loadInBulk(fixture);
    expect(await look([first!.key])).toEqual([]);
    const [second] = await look([first!.key], copiedMs);
    expect(second).toMatchObject({ kind: 'bulk-load', table: TABLE });
    expect(second!.key).not.toBe(first!.key);
    expect(await look([first!.key], fixture.clock.nowMs())).toEqual([]);
  });

  test('reports writes without WAL that happened between two attempts of the watch', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    writeUnlogged(fixture);
    void watch(fixture);
    await fixture.clock.runFor(5_000);
    writeUnlogged(fixture);
    const event = await fixture.settle(watch(fixture));
    expect(event).toMatchObject({ key: 'unlogged-writes', message: expect.stringContaining(' 1 mutations') });
  });

  test('does not report writes without WAL that a later proof covers, but reports new ones', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    const look = async (more: Partial<WatchRunInput> = {}): Promise<WatchEvent> =>
      fixture.settle(watchRun(fixture, { once: true, ...more }));
    await look();
    writeUnlogged(fixture);
    const { events, unlogged } = await look();
    expect(events?.map(({ key }) => key)).toEqual(['unlogged-writes']);
    expect((await look({ unloggedFrom: unlogged! })).events).toEqual([]);
    writeUnlogged(fixture);
    expect((await look({ unloggedFrom: unlogged! })).events).toMatchObject([{ key: 'unlogged-writes' }]);
  });

  test('reports writes without WAL after a flush has reset the counter, even in a new watch', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    for (let count = 0; count < 3; count += 1) writeUnlogged(fixture);
    const watching = watch(fixture);
    await fixture.clock.runFor(5_000);
    await fixture.settle(fixture.old.cluster.takeSnapshot('nightly', TABLE));
    await fixture.clock.runFor(35_000);
    writeUnlogged(fixture);
    expect((await fixture.settle(watching)).key).toBe('unlogged-writes');
    expect((await fixture.settle(watch(fixture))).key).toBe('unlogged-writes');
  });

  test('reports unreadable metrics at once at the start, and later only after a minute', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    fixture.old.state.traits.metricsOpen = false;
    expect(await fixture.settle(watch(fixture))).toMatchObject({
      kind: 'metrics-unreadable',
      message: expect.stringMatching(/^old: the metrics of rs1-old.* and 1 more cannot be read/),
    });
    const other = await createStepsFixture();
    await other.replicate();
    const watching = watch(other);
    await other.clock.runFor(10_000);
    const closedMs = other.clock.nowMs();
    other.old.state.traits.metricsOpen = false;
    expect(await other.settle(watching)).toMatchObject({ key: 'metrics-unreadable' });
    expect(other.clock.nowMs() - closedMs).toBeGreaterThan(60_000);
  });

  test("reports someone else's lagging peer once, and ignores the lag metric of its own peer", async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    await addOtherPeer(fixture);
    const behind = (peer: string) => ({ server: 'rs1-old', peer, lagMs: 900_000, queuedWals: 4 });
    const event = await eventAfter(
      fixture,
      () => void fixture.old.state.otherPeerLags.push(behind(PEER_ID), behind('reports')),
    );
    expect(event).toMatchObject({ key: 'peer-lags:reports', message: expect.stringContaining('15 min on rs1-old') });
    expect(await returnsWithin(fixture, [event.key])).toBe(false);
  });

  test('does not return an event that was already seen', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    await fixture.settle(fixture.old.cluster.removePeer(PEER_ID));
    expect(await returnsWithin(fixture, [`peer-changed:${PEER_ID}:removed`])).toBe(false);
  });

  test('returns no event for a cluster that does not answer for a minute', async () => {
    const fixture = await createStepsFixture({ decide: refusing('readPeerQueues') });
    await fixture.replicate();
    expect(await returnsWithin(fixture, [])).toBe(false);
  });

  test('reports a kind of check that keeps failing, even while the other checks succeed', async () => {
    for (const [verb, kind] of Object.entries(VERBS)) {
      const fixture = await createStepsFixture({ decide: refusing(verb) });
      await fixture.replicate();
      await addOtherPeer(fixture);
      const startedMs = fixture.clock.nowMs();
      const event = await fixture.settle(watch(fixture));
      expect(event).toMatchObject({ key: `watch-blind:${kind}`, kind: 'watch-blind' });
      expect(event.message).toContain('the connection broke');
      expect(fixture.clock.nowMs() - startedMs).toBeLessThan(300_000);
      expect(await returnsWithin(fixture, [event.key])).toBe(false);
    }
  });

  test('reports a check that hangs, and continues the other checks', async () => {
    const fixture = await createStepsFixture({
      decide: ({ verb }) => (verb === 'findBulkLoads' ? { kind: 'delayed', ms: 86_400_000 } : { kind: 'none' }),
    });
    await fixture.replicate();
    const event = await fixture.settle(watch(fixture));
    expect(event).toMatchObject({ key: 'watch-blind:writes', message: expect.stringContaining('has not ended yet') });
    const next = eventAfter(fixture, () => fixture.old.cluster.removePeer(PEER_ID));
    expect((await next).key).toBe(`peer-changed:${PEER_ID}:removed`);
  });

  test('clears the watch-blind event once the check succeeds again', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    const event = await fixture.settle(watch(fixture, ['watch-blind:writes']));
    expect(event).toMatchObject({ key: 'watch-blind:writes', kind: 'watch-blind', gone: true });
  });

  test('clears the event of a corrected peer, but not of one that is removed or still disabled', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    const widened = `peer-changed:${PEER_ID}:widened`;
    expect(await fixture.settle(watch(fixture, [widened]))).toMatchObject({ key: widened, gone: true });
    expect(await returnsWithin(fixture, [`peer-changed:${PEER_ID}:removed`])).toBe(false);
    const disabled = `peer-changed:${PEER_ID}:disabled`;
    await fixture.settle(fixture.old.cluster.disablePeer(PEER_ID));
    const watching = watch(fixture, [disabled]);
    await fixture.clock.runFor(60_000);
    await fixture.settle(fixture.old.cluster.enablePeer(PEER_ID));
    expect(await fixture.settle(watching)).toMatchObject({ key: disabled, gone: true });
  });

  test('does not clear an earlier event about a target schema that still differs', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    const key = `schema-changed:new:${TABLE}`;
    await fixture.settle(fixture.new.cluster.alterTable(TABLE, { ttlSeconds: { d: 60 } }));
    expect(await returnsWithin(fixture, [key])).toBe(false);
  });

  test('with once, returns all new events, all cleared events and all failed checks', async () => {
    const fixture = await createStepsFixture({ decide: refusing('findBulkLoads') });
    await fixture.replicate();
    await fixture.settle(fixture.old.cluster.removePeer(PEER_ID));
    const { events, kind } = await fixture.settle(watchRun(fixture, { seen: ['watch-blind:disk'], once: true }));
    expect(kind).toBe('looked');
    expect(events?.map(({ key, gone }) => [key, gone === true])).toEqual([
      ['watch-blind:disk', true],
      [`peer-changed:${PEER_ID}:removed`, false],
      ['watch-blind:writes', false],
    ]);
  });
});
