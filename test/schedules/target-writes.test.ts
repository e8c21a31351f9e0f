/** Replication overwrites what others write to the target, and the rows then compare equal (H17). */
import { expect, test } from 'vitest';
import { applyShipped } from '../model/writes.ts';
import { isBlockedBy, isFenced, put, startSteeredRun, TABLES } from './harness/steered-run.ts';

const [ORDERS] = TABLES;
const ROW = '7a7a';
const NO_WINDOW = { cutover: { rollbackWindow: undefined } };
const isAtGate = ({ canCutOver }) => canCutOver;
const isBlocked = isBlockedBy('target-writes');
const findBlocker = ({ blockers }) => blockers.find(({ code }) => code === 'target-writes');
const accept = (run) => run.send('resume', { code: 'target-writes' });

/** The source's next write hides this one. */
async function writeEarly(run, more = {}) {
  run.new.mutate(ORDERS, { ...put(ROW), value: 'ee', ...more });
  await run.clock.runFor(50);
  run.old.mutate(ORDERS, { ...put(ROW), type: 'delete-family' });
}

async function readExport(run, { tables }) {
  const { folder } = tables.find(({ table }) => table === ORDERS).targetWrites;
  const { files } = run.new.cluster;
  const read = async () => Promise.all((await files.list(folder)).map(({ name }) => files.read(`${folder}/${name}`)));
  return (await run.settle(read())).flatMap((text) => text.trim().split('\n')).map((line) => JSON.parse(line));
}

test('an overwritten write blocks the gate until it is accepted by name, and its export outlives the run', async () => {
  const run = await startSteeredRun({ input: NO_WINDOW });
  await run.until(isAtGate);
  await writeEarly(run);
  const blocked = await run.until(isBlocked, 60_000);
  expect(blocked.canCutOver).toBe(false);
  expect(findBlocker(blocked)).toMatchObject({
    table: ORDERS,
    message: expect.stringMatching(/^new: 1 cell was written to shop:orders at 20\d\d-/),
  });
  await expect(run.send('resume')).rejects.toThrow('nothing waits for resume');
  await accept(run);
  await run.until(isAtGate);

  await writeEarly(run);
  expect(findBlocker(await run.until(isBlocked)).message).toMatch(/2 cells were .* 1 of them were accepted before/);
  await accept(run);
  await run.approve();
  const report = await run.end();
  expect(report.phase).toBe('done');
  expect(await readExport(run, report)).toMatchObject([
    { row: ROW, value: 'ee' },
    { row: ROW, value: 'ee' },
  ]);
});

test('a write while the copy catches up is found too, before any WAL of the target is kept', async () => {
  const run = await startSteeredRun({ input: NO_WINDOW });
  await run.until(({ tables }) => tables.length > 0 && tables.every(({ phase }) => phase === 'restored'));
  run.new.mutate(ORDERS, put(ROW));
  run.new.mutate(ORDERS, { ...put(ROW), type: 'delete-family' });
  expect(findBlocker(await run.until(isBlocked)).message).toContain('2 cells');
});

test('a write inside the pause fails the attempt, and the source takes writes again', async () => {
  const run = await startSteeredRun({ input: NO_WINDOW });
  await run.approve();
  await run.clock.runUntil(() => isFenced(run.old, ORDERS), { maxEvents: 300_000, maxMs: 600_000 });
  run.new.mutate(ORDERS, put(ROW));
  run.new.mutate(ORDERS, { ...put(ROW), type: 'delete-family' });
  const { cutovers } = await run.until((status) => isBlocked(status) && status.cutovers[0].outcome);
  expect(cutovers).toMatchObject([{ outcome: 'unfenced', failure: { message: expect.stringContaining('2 cells') } }]);
  expect(isFenced(run.old, ORDERS)).toBe(false);
});

test.each(['rows', 'sums'])('with verify.writes: %s, the cluster ID of the source explains nothing', async (writes) => {
  const run = await startSteeredRun({ input: { ...NO_WINDOW, verify: { fullInsideFenceCells: 0, writes } } });
  await run.until(isAtGate);
  await run.clock.runFor(30_000);
  await writeEarly(run, { clusterId: run.old.state.clusterId });
  await run.approve();
  const blocked = await run.until(isBlocked);
  expect(blocked.cutovers.filter(({ outcome }) => outcome === 'cut-over')).toEqual([]);
  expect(await readExport(run, blocked)).toMatchObject([{ row: ROW, value: 'ee' }]);
  await accept(run);
  await run.approve();
  expect((await run.end()).phase).toBe('done');
});

test('cells that replication delivers twice, and the cells of a repair, are explained', async () => {
  const run = await startSteeredRun({ input: NO_WINDOW });
  await run.until(isAtGate);
  await run.clock.runFor(30_000);
  const cells = [run.old.mutate(ORDERS, put(ROW))];
  await run.clock.runFor(10_000);
  applyShipped(run.new.state, { table: ORDERS, cells, consumedBy: [run.old.state.clusterId] });
  run.old.mutate(ORDERS, { ...put('7b7b'), skipWal: true });
  await run.approve();
  await run.until(isBlockedBy('verification'));
  await run.send('retryTable', { table: ORDERS, repair: true });
  await run.approve();
  const report = await run.end();
  expect(report.tables.map(({ phase, targetWrites }) => [phase, targetWrites])).toEqual([
    ['cut-over', undefined],
    ['cut-over', undefined],
  ]);
});

test('a new copy of the table accepts nothing', async () => {
  const run = await startSteeredRun({ input: NO_WINDOW });
  await run.until(isAtGate);
  run.new.mutate(ORDERS, put(ROW));
  await run.until(isBlocked);
  await run.until(isBlockedBy('verification'), 2 * 3_600_000);
  await run.send('retryTable', { table: ORDERS });
  await run.until(({ tables }) => tables.every(({ phase }) => phase === 'verified'));
  await run.clock.runFor(120_000);
  expect(await run.until(isBlocked)).toMatchObject({ canCutOver: false });
});

test('where a coprocessor may write, one acceptance is for good', async () => {
  const run = await startSteeredRun({ input: NO_WINDOW });
  await run.until(isAtGate);
  run.new.state.traits.settings = { 'hbase.coprocessor.user.region.classes': 'org.example.Indexer' };
  await writeEarly(run);
  expect(findBlocker(await run.until(isBlocked)).fix).toContain('later writes too, since the coprocessor org.example');
  await accept(run);
  await writeEarly(run);
  await run.approve();
  expect((await run.end()).tables.find(({ table }) => table === ORDERS).targetWrites).toMatchObject({
    cells: 1,
    isAcceptedForGood: true,
  });
});

test('a writer that never stops adds few events to the history', async () => {
  const run = await startSteeredRun({ input: NO_WINDOW });
  await run.until(isAtGate);
  const before = run.countSteps('watchClusters');
  for (let at = 0; at < 360; at += 1) run.clock.after(10_000 * at, () => run.new.mutate(ORDERS, put(ROW)));
  await run.clock.runFor(3_600_000);
  expect(run.countSteps('watchClusters') - before).toBeLessThan(30);
  await run.until((status) => findBlocker(status).message.includes('360 cells'), 1_200_000);
});

test('a standby shows the blocker, which does not stop a failover', async () => {
  const run = await startSteeredRun({ isStanding: true });
  await run.until(({ phase }) => phase === 'replicating');
  await writeEarly(run);
  await run.until(isBlocked);
  await run.send('failOver');
  const { digest } = (await run.until((status) => status.failover)).failover;
  await run.send('failOver', { digest });
  expect((await run.until(({ failover }) => failover?.confirmed)).failover.tables).toMatchObject([
    { provenUntil: expect.any(String) },
    { provenUntil: expect.any(String) },
  ]);
});
