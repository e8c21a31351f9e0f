import { expect, test } from 'vitest';
import { PART_SIZE_SETTING } from '../../../../../../activities/replication/divided-batches.ts';
import { watchRun } from '../../watch-run.ts';
import { Failure } from '../../../../../../workflows/contract/failure.ts';
import { createStepsFixture, PEER_ID, replaceVerbs } from '../../steps-fixture.ts';

test('if the target refuses a cell, the WAL at which replication is stuck is reported until it ships', async () => {
  const fixture = await createStepsFixture({ traits: { largestCellBytes: 1_000 } });
  await fixture.replicate();
  const { clock } = fixture;
  const sinceMs = clock.nowMs();
  const watching = watchRun(fixture);
  await clock.runFor(20_000);
  fixture.write('01', 'ab'.repeat(1_001));
  await fixture.settle(fixture.old.cluster.rollWals());
  const event = await fixture.settle(watching);
  expect(event).toMatchObject({ kind: 'stalled' });
  expect(event.message).toContain(`has stood still since ${new Date(sinceMs + 30_000).toISOString().slice(0, 15)}`);
  expect(event.message).toContain(`Peer ${PEER_ID} is at the WAL`);
  expect(clock.nowMs() - sinceMs).toSatisfy((ms) => ms > 140_000 && ms < 180_000);

  const healsAtMs = clock.nowMs() + 120_000;
  clock.after(120_000, () => void (fixture.new.state.traits.largestCellBytes = Infinity));
  const next = await fixture.settle(watchRun(fixture, { seen: [event.key] }));
  expect(next).toMatchObject({ key: event.key, gone: true });
  expect(clock.nowMs()).toBeGreaterThanOrEqual(healsAtMs);
});

test('batches that the target refuses are reported only while a queue of the run does not advance', async () => {
  const fixture = await createStepsFixture({ traits: { largestCellBytes: 1_000 } });
  await fixture.replicate();
  const { clock } = fixture;
  replaceVerbs(fixture, { countRefusedBatches: async () => clock.nowMs() }, 'new');
  const stopsAtMs = clock.nowMs() + 120_000;
  for (let row = 0; row < 5; row += 1) clock.after(120_000, () => fixture.write(`0${row}`, 'ab'.repeat(1_001)));
  const { key, message } = await fixture.settle(watchRun(fixture));
  expect(message).toMatch(
    /^new refuses replicated batches.* cannot divide them.* on the servers of old, and restart them/,
  );
  expect(clock.nowMs() - stopsAtMs).toSatisfy((ms) => ms > 0 && ms < 60_000);
  clock.after(120_000, () => void (fixture.new.state.traits.largestCellBytes = Infinity));
  expect(await fixture.settle(watchRun(fixture, { seen: [key] }))).toMatchObject({
    key,
    gone: true,
  });
  expect(clock.nowMs() - stopsAtMs).toBeGreaterThan(120_000);
});

test('a peer that divides its batches needs no restart, and a refusal says so (H92)', async () => {
  const fixture = await createStepsFixture({ traits: { largestCellBytes: 1_000 } });
  await fixture.replicate();
  fixture.old.state.peers.get(PEER_ID).configKeys = [PART_SIZE_SETTING];
  replaceVerbs(fixture, { countRefusedBatches: async () => fixture.clock.nowMs() }, 'new');
  for (let row = 0; row < 5; row += 1) fixture.write(`0${row}`, 'ab'.repeat(1_001));
  const { message } = await fixture.settle(watchRun(fixture));
  expect(message).toMatch(/The run sends them in parts of 512 KiB, and repeats only the refused parts.$/);
});

test('a target without a server is reported before the first compare too', async () => {
  const fixture = await createStepsFixture();
  await fixture.replicate();
  for (const server of fixture.new.state.servers) server.live = false;
  expect(await fixture.settle(watchRun(fixture))).toMatchObject({
    key: 'no-servers:target',
  });
});

test('a stalled backlog still shows its size if the metrics of the target cannot be read', async () => {
  const fixture = await createStepsFixture({ traits: { largestCellBytes: 1_000 } });
  await fixture.replicate();
  let refusals = 0;
  const countRefusedBatches = () => {
    refusals += 1;
    return Promise.reject(new Failure('hbase.failed', 'HTTP 401'));
  };
  replaceVerbs(fixture, { countRefusedBatches }, 'new');
  for (let row = 0; row < 5; row += 1) fixture.write(`0${row}`, 'ab'.repeat(1_001));
  await fixture.settle(fixture.old.cluster.rollWals());
  await fixture.settle(watchRun(fixture));
  expect(refusals).toBeGreaterThan(0);
  const figures = fixture.progress.flatMap(({ backlog }) => (backlog ? [backlog.unshippedBytes] : []));
  expect(figures.slice(figures.findIndex((bytes) => bytes > 0))).not.toContain(undefined);
});
