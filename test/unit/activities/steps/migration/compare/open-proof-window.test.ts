import { describe, expect, test } from 'vitest';
import { Failure } from '../../../../../../workflows/contract/failure.ts';
import type { HBaseCluster } from '../../../../../../activities/hbase/cluster.ts';
import { settleNotes } from '../../../../../../activities/steps/run/settle-notes.ts';
import { HELD_UP_MS } from '../../../../../../activities/facts/read-clocks.ts';
import { closeProofWindow } from '../../../../../../activities/steps/migration/compare/close-proof-window.ts';
import { compareInsideFence } from '../../../../../../activities/steps/migration/compare/compare-inside-fence.ts';
import { compareWindow } from '../../../../../../activities/migration/proof/compare-window.ts';
import { openProofWindow } from '../../../../../../activities/steps/migration/compare/open-proof-window.ts';
import { toRates, toReadMs } from '../../../../../../activities/migration/proof/predict-window.ts';
import type { VerificationVerdict } from '../../../../../../workflows/contract/migration/status.ts';
import type { TouchedVerdicts } from '../../../../../../workflows/contract/migration/proof-window.ts';
import type { Mutation } from '../../../../../model/writes.ts';
import {
  createStepsFixture,
  type FixtureOptions,
  PEER_ID,
  type StepsFixture,
  TABLE,
  toRow,
} from '../../steps-fixture.ts';

const REVERSED_TIME = 9223370276854775807n;

/** Replicating, proven until now, and long enough after what was written first. */
async function provenFixture(traits: FixtureOptions['traits'] = {}): Promise<StepsFixture> {
  const fixture = await createStepsFixture({ traits: { rollDelayMs: 100, ...traits } });
  await fixture.replicate(20);
  await fixture.call(openProofWindow, { run: fixture.run, window: { next: 1 } });
  await fixture.clock.runFor(2 * HELD_UP_MS);
  return fixture;
}

/** Changes one side only, as no replication ever would. */
function mutateTarget(fixture: StepsFixture, mutation: Partial<Mutation> & { row: string }): void {
  fixture.new.mutate(TABLE, { family: 'd', qualifier: '61', type: 'put', value: 'ee', ...mutation });
}

async function renew(fixture: StepsFixture, window = { held: 1, next: 2 }, restMs = 0): Promise<TouchedVerdicts> {
  const { run, table } = fixture;
  const sinceMs = fixture.clock.nowMs();
  const { heldFromMs } = await fixture.call(openProofWindow, { run, window });
  await fixture.clock.runFor(restMs);
  const tables = [{ table, sinceMs, peerId: PEER_ID }];
  const input = { run, window: { ...window, heldFromMs }, tables, level: 'cells' as const, showKeys: true };
  return fixture.settle(compareWindow(input, fixture.stepWorld));
}

function compareFenced(fixture: StepsFixture): Promise<VerificationVerdict[]> {
  const { run, table } = fixture;
  const tables = [{ table, sinceMs: fixture.clock.nowMs(), cells: 20 }];
  const rules = { level: 'cells' as const, fullInsideFenceCells: 0, showKeys: true };
  const fence = { epoch: 1, window: { held: 1 }, loadedUntilMs: {} };
  return fixture.call(compareInsideFence, { run, tables, ...fence, ...rules });
}

const listHolders = async ({ cluster }: { cluster: HBaseCluster }): Promise<string[]> =>
  (await cluster.listPeers()).map(({ id }) => id).filter((id) => /_w\d+$/.test(id));

/** Each is in no scan by the time of cells since the last proof. */
const ODD: [string, Partial<Mutation> & { row: string }][] = [
  ['a delete of one version, which takes the time of its cell', { row: toRow(7), type: 'delete' }],
  ['a back-dated put', { row: toRow(7), qualifier: '62', timestampMs: 1_000 }],
  ['a put with a reversed time', { row: toRow(7), timestampMs: Number(REVERSED_TIME) }],
];

describe('the window of a proof', () => {
  for (const [what, mutation] of ODD) {
    test(`finds ${what}, on the target only, in the renewal and inside the fence`, async () => {
      const fixture = await provenFixture();
      mutateTarget(fixture, mutation);
      const [verdict] = (await renew(fixture)).verdicts;
      expect(verdict).toMatchObject({ result: 'different', scope: 'window', exampleKeys: [toRow(7)] });
      expect(await compareFenced(fixture)).toMatchObject([{ result: 'different', exampleKeys: [toRow(7)] }]);
    });
  }

  test('includes a write that a slow disk delayed by a minute, so that no earlier compare saw it', async () => {
    const fixture = await provenFixture();
    mutateTarget(fixture, { row: toRow(3) });
    const entry = fixture.new.state.wals
      .flatMap(({ entries }) => entries)
      .find(({ cells }) => cells[0]?.value === 'ee')!;
    entry.atMs -= 60_000;
    expect((await renew(fixture)).verdicts).toMatchObject([{ result: 'different', exampleKeys: [toRow(3)] }]);
    expect(await compareFenced(fixture)).toMatchObject([{ result: 'different', exampleKeys: [toRow(3)] }]);
  });

  test('compares each replicated row, and extends the proof to the start of the next window', async () => {
    const fixture = await provenFixture();
    for (let at = 0; at < 30; at += 1) fixture.write(toRow(at), 'cd');
    await fixture.clock.runFor(1_000);
    const startedMs = fixture.clock.nowMs();
    const { verdicts, failures, walBytes } = await renew(fixture);
    expect(failures).toEqual([]);
    expect(verdicts).toMatchObject([{ table: TABLE, result: 'equal', rowsSource: 30, rowsTarget: 30 }]);
    expect(verdicts[0]?.provenUntilMs).toBeGreaterThan(startedMs - 5_000);
    expect(walBytes).toBeGreaterThan(0);
  });

  test('reads many adjacent rows as one range, and still names a differing row among them', async () => {
    const fixture = await provenFixture();
    const rows = Array.from({ length: 200 }, (_, at) => `10${at.toString(16).padStart(4, '0')}`);
    for (const row of rows) fixture.write(row, 'ab');
    await fixture.clock.runFor(10_000);
    const asked: string[] = [];
    fixture.link.onCall = ({ verb }) => void asked.push(verb);
    expect((await renew(fixture)).verdicts).toMatchObject([{ result: 'equal', cells: 200 }]);
    expect(asked).not.toContain('digestRows');
    mutateTarget(fixture, { row: rows[150]! });
    const [verdict] = (await renew(fixture, { held: 1, next: 3 })).verdicts;
    expect(verdict).toMatchObject({ result: 'different', exampleKeys: [rows[150]] });
  });

  test('includes a write between two renewals in the second window, and keeps only one holder', async () => {
    const fixture = await provenFixture();
    await renew(fixture);
    mutateTarget(fixture, { row: toRow(3), type: 'delete' });
    await fixture.call(closeProofWindow, { run: fixture.run, keep: 2 });
    for (const member of [fixture.old, fixture.new]) expect(await listHolders(member)).toEqual([`${PEER_ID}_w2`]);
    const [verdict] = (await renew(fixture, { held: 2, next: 3 })).verdicts;
    expect(verdict).toMatchObject({ result: 'different', exampleKeys: [toRow(3)] });
  });

  test('is read in full by the next renewal after an unfinished one, whose holder is removed', async () => {
    const fixture = await provenFixture();
    mutateTarget(fixture, { row: toRow(3), type: 'delete' });
    await fixture.call(openProofWindow, { run: fixture.run, window: { held: 1, next: 2 } });
    const [verdict] = (await renew(fixture, { held: 1, next: 3 })).verdicts;
    expect(verdict).toMatchObject({ result: 'different', exampleKeys: [toRow(3)] });
    expect(await listHolders(fixture.new)).toEqual([`${PEER_ID}_w1`, `${PEER_ID}_w3`]);
  });

  test('includes what a server wrote before it died', async () => {
    const fixture = await provenFixture({ servers: 2, queueClaimMs: 3_000, crashMs: 1_000, restartMs: 2_000 });
    for (let at = 0; at < 20; at += 1) mutateTarget(fixture, { row: toRow(at), type: 'delete' });
    fixture.new.killServer();
    await fixture.clock.runFor(20_000);
    expect((await renew(fixture)).verdicts).toMatchObject([{ result: 'different', differentRows: 20 }]);
  });

  test('fails with the name and the server of a WAL that cannot be read, and does not skip it', async () => {
    const fixture = await provenFixture();
    mutateTarget(fixture, { row: toRow(3), type: 'delete' });
    const deps = {
      ...fixture.deps,
      cluster: async (name: string): Promise<HBaseCluster> => ({
        ...(await fixture.deps.cluster(name)),
        readWalRows: () => Promise.reject(new Failure('hbase.failed', 'IOException: no codec')),
      }),
    };
    const broken: StepsFixture = { ...fixture, stepWorld: { ...fixture.stepWorld, deps } };
    const failure = {
      code: 'verify.unreadable',
      message: expect.stringMatching(/^\w+: the WAL \S+ of \S+ cannot be read.*no codec/),
    };
    await expect(renew(broken)).rejects.toMatchObject(failure);
  });

  test('fails the renewal with a retryable error if a cluster is briefly unreachable', async () => {
    const fixture = await provenFixture();
    fixture.write(toRow(3), 'cd');
    fixture.link.decide = ({ verb }) => ({ kind: verb.startsWith('digest') ? 'refused' : 'none' });
    await expect(renew(fixture)).rejects.toMatchObject({ retryable: true });
  });

  test('reports that its WALs are gone if someone enabled or removed the holder', async () => {
    const fixture = await provenFixture();
    const { cluster } = fixture.new;
    const id = `${PEER_ID}_w1`;
    await fixture.settle(cluster.rollWals());
    await fixture.clock.runFor(1_000);
    await fixture.settle(cluster.enablePeer(id));
    await fixture.clock.runFor(5_000);
    await expect(renew(fixture)).rejects.toMatchObject({
      code: 'verify.unreadable',
      message: expect.stringContaining('enabled'),
    });
    await fixture.settle(cluster.disablePeer(id));
    await expect(renew(fixture)).rejects.toMatchObject({ message: expect.stringContaining('was released') });
    await fixture.settle(cluster.removePeer(id));
    await expect(renew(fixture)).rejects.toMatchObject({ message: expect.stringContaining(`removed the peer ${id}`) });
  });

  for (const outcome of ['undone', 'completed'] as const) {
    test(`has its holders removed when the run is ${outcome}`, async () => {
      const fixture = await provenFixture();
      for (const side of ['source', 'target'] as const) {
        const input = { run: fixture.run, side, kind: 'wal-holder', outcome } as const;
        expect(await fixture.call(settleNotes, input)).toMatchObject({ settled: [{ subject: `${PEER_ID}_w1` }] });
      }
      for (const member of [fixture.old, fixture.new]) expect(await listHolders(member)).toEqual([]);
    });
  }
});

describe('the rate of reading WALs', () => {
  const wals = [{ bytes: 12_000_000 }, { bytes: 8_000_000 }];
  const sideOf = (side: 'source' | 'target', some = wals) => ({ side: { side }, wals: some });

  test('is measured for each cluster from its last window, if there was enough to read', () => {
    const sides = [sideOf('source'), sideOf('target', [{ bytes: 3_000_000 }])];
    expect(toRates(sides, { source: 10_000, target: 10 })).toEqual({ source: 2_000 });
    expect(toRates([sideOf('target')], { target: 1_000 })).toEqual({ target: 20_000 });
    expect(toRates([sideOf('source')], {})).toEqual({});
  });

  test('predicts the time to read the next window, with a default rate before any measurement', () => {
    expect(toReadMs(50_000_000)).toBe(10_000);
    expect(toReadMs(50_000_000, 2_000)).toBe(25_000);
    expect(toReadMs(50_000_000, 20_000)).toBe(2_500);
    expect(toReadMs(0, 20_000)).toBe(0);
  });
});

test('a proof ends where the first server has begun the next window, since later writes are not compared yet', async () => {
  const fixture = await provenFixture({ servers: 3, rollDelayMs: 2_000 });
  // A proof also ends at the oldest clock, which the servers report every 3 s.
  const { verdicts } = await renew(fixture, undefined, 3_000);
  const sides = [fixture.old, fixture.new].map(({ cluster }) => cluster.listHeldWals(`${PEER_ID}_w2`));
  const begins = (await fixture.settle(Promise.all(sides)))
    .flat()
    .flatMap(({ wals }) => wals.map(({ startedMs }) => startedMs));
  expect(new Set(begins).size).toBeGreaterThan(2);
  expect(verdicts[0]?.provenUntilMs).toBe(Math.min(...begins));
});
