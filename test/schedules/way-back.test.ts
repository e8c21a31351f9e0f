import { expect, test } from 'vitest';
import { Failure } from '../../workflows/contract/failure.ts';
import type { MigrationStatus } from '../../workflows/contract/migration/status.ts';
import { listAlarms } from '../../workflows/flow/migration/monitor/alarms.ts';
import { FENCE_COMMAND } from '../model/model-deps.ts';
import { truncateRegion } from '../model/writes.ts';
import { judgeLeftovers, judgeMoves, toHome } from './harness/journey.ts';
import { cutOver, isOfferedFrom, rollBack, truncate } from './harness/moves.ts';
import { isBlockedBy, isFenced, put, startSteeredRun, type SteeredRun } from './harness/steered-run.ts';

/** Closes the way back, and judges both clusters. */
async function complete(run: SteeredRun) {
  await run.send('completeMigration');
  const report = await run.end();
  run.clients.stop();
  await run.clock.runFor(10_000);
  const homeOf = (table: string) => toHome(run.marks, table);
  const ofMarks = run.marks.flatMap(({ broken }) => broken);
  expect([...run.broken, ...ofMarks, ...judgeMoves(run), ...judgeLeftovers(run, { homeOf, residues: [] })]).toEqual([]);
  return report;
}

test('a rollback and a second cutover compare only the rows that were written since', async () => {
  const run = await cutOver();
  await rollBack(run);
  await expect(run.send('rollBack')).rejects.toThrow('rolled back already');
  await run.send('startCutover');
  await run.approve();
  await run.until(isOfferedFrom('new'));
  const report = await complete(run);
  expect([run.countSteps('compareTable'), run.countSteps('takeSnapshot')]).toEqual([2, 2]);
  expect(report).toMatchObject({ source: 'old', target: 'new', wayBack: { isRolledBack: false }, leaks: [] });
  expect(report.moves!.map(({ source }) => source)).toEqual(['old', 'new']);
  const residues = report.residues.map(({ cluster, what }) => `${cluster} ${what.split(' ')[0]}`);
  expect(residues).toEqual(['old fence', 'old fence', 'new scope', 'new scope']);
});

test.each([
  { after: 'watchWayBack', on: 'old', isRead: false },
  { after: 'compareInsideFence', on: 'new', isRead: true },
] as const)('a rollback rereads a row written on $on after $after: $isRead', async ({ after, on, isRead }) => {
  // It is the table's first row, so a span of rows names it too.
  const row = '0000000001';
  const writeAfter = async (input, real) => {
    const answer = await real(input);
    run[on].mutate('shop:orders', put(row));
    return answer;
  };
  const run = await startSteeredRun({ sabotage: { [after]: writeAfter } });
  await run.approve();
  await run.until(isOfferedFrom('new'));
  const reads: string[] = [];
  run.workers.onCall = ({ verb, args }) => {
    if (verb.startsWith('digest')) reads.push(JSON.stringify(args));
  };
  await run.send('rollBack');
  await run.until(({ canCutOver }) => canCutOver);
  expect(reads.some((asked) => asked.includes(row))).toBe(isRead);
});

test.each([{ fence: 'disable' }, { fence: 'command', fenceCommand: FENCE_COMMAND }] as const)(
  'after the fence %j the tables are compared whole, and take writes again',
  async (cutover) => {
    const run = await cutOver({ input: { cutover } });
    await rollBack(run);
    const before = run.clients.acknowledged.length;
    await run.clock.runFor(10_000);
    expect(run.clients.acknowledged.slice(before).map(({ cluster }) => cluster)).toContain('old');
    expect(run.countSteps('compareTable')).toBe(4);
    await complete(run);
  },
);

test('without the queues of the reverse peer nothing is fenced, and a cancel removes the peer', async () => {
  const run = await startSteeredRun({
    sabotage: {
      waitForPeerQueues: (input, real) =>
        (input as { run: { source: string } }).run.source === 'new'
          ? Promise.reject(new Failure('hbase.denied', 'no queues'))
          : real(input),
    },
  });
  await run.approve();
  await run.until(isBlockedBy('held'));
  expect([run.countSteps('fenceTables'), run.new.state.peers.size]).toEqual([0, 2]);
  await run.send('cancelMigration');
  await expect(run.end()).rejects.toThrow('cancelled');
  expect(judgeLeftovers(run, { homeOf: () => 'old', residues: [] })).toEqual([]);
});

test('an attempt that fails leaves no reverse peer, and costs no whole compare', async () => {
  let fails = true;
  const run = await startSteeredRun({
    sabotage: {
      waitForClocks: (input, real) => (fails ? Promise.reject(new Failure('cutover.failed', 'clocks')) : real(input)),
    },
  });
  await run.approve();
  await run.until(({ cutovers, canCutOver }) => cutovers.length === 1 && canCutOver);
  expect([...run.new.state.peers.values()].filter(({ endpoint }) => endpoint === undefined)).toEqual([]);
  fails = false;
  await run.approve();
  await run.until(isOfferedFrom('new'));
  await rollBack(run);
  expect(run.countSteps('compareTable')).toBe(2);
  await complete(run);
});

test('the rollback window expires on time, even if no one has switched the clients', async () => {
  const run = await startSteeredRun({ input: { cutover: { rollbackWindow: '2m', switchClients: undefined } } });
  await run.approve();
  await run.until(isBlockedBy('clients'));
  await expect(run.send('rollBack')).rejects.toThrow(/too early.*clientsSwitched/);
  await run.clock.runFor(180_000);
  expect([...run.new.state.peers.values()].filter(({ endpoint }) => endpoint === undefined)).toEqual([]);
  await expect(run.send('rollBack')).rejects.toThrow('no way back any more. Its time was over');
  await run.send('clientsSwitched');
  expect(await run.end()).toMatchObject({ phase: 'done', wayBack: { ended: { by: 'time' } } });
});

test('a cancelled rollback fences the tables again, and another one is possible', async () => {
  const run = await cutOver();
  await expect(run.send('cancelMigration')).rejects.toThrow('send completeMigration to close the way back');
  await run.send('rollBack');
  const { requested } = await run.until(({ canCutOver }) => canCutOver);
  expect([isFenced(run.old, 'shop:orders'), requested!.predictedPauseMs! > 0]).toEqual([false, true]);
  await run.send('cancelMigration');
  await run.until(isOfferedFrom('new'));
  expect(isFenced(run.old, 'shop:orders')).toBe(true);
  await run.clock.runFor(120_000);
  await rollBack(run);
  expect(await complete(run)).toMatchObject({ source: 'new', target: 'old' });
});

test('the approval of the cutover does not count for the rollback', async () => {
  const run = await startSteeredRun();
  const { evidenceDigest: digest } = await run.until(({ canCutOver }) => canCutOver);
  await run.approve();
  await run.until(isOfferedFrom('new'));
  await run.send('rollBack');
  await run.until(({ canCutOver }) => canCutOver);
  await expect(run.send('approveCutover', { digest })).rejects.toThrow('out of date');
});

const CONFLICT = { table: 'shop:orders', message: expect.stringMatching(/^conflict: /) };
const WRITTEN = { table: 'shop:orders', code: 'target-writes' };

test.each([
  ['a write to the opened source', (run: SteeredRun) => run.old.mutate('shop:orders', put('77')), 'opened'],
  ['a bulk load into the fenced source', (run: SteeredRun) => run.old.bulkLoad('shop:orders', [put('77')]), 'enabled'],
  ['a truncated region', (run: SteeredRun) => truncateRegion(run.new.state, 'shop:orders', '10'), 'fenced'],
])('%s is a conflict, which blocks until a person decides', async (_, spoil, when) => {
  const run = await cutOver();
  if (when === 'enabled') await run.settle(run.old.cluster.enableTable('shop:orders'));
  if (when !== 'opened') spoil(run);
  await run.send('rollBack');
  if (when === 'opened') {
    await run.until(({ canCutOver }) => canCutOver);
    spoil(run);
    await run.approve();
    // The watch may find the write before a compare does, which then waits for this answer.
    expect((await run.until(isBlockedBy('target-writes'))).blockers).toContainEqual(expect.objectContaining(WRITTEN));
    await run.send('resume', { code: 'target-writes' });
    const status = await run.until((now) => now.canCutOver || isBlockedBy('verification')(now));
    if (status.canCutOver) await run.approve();
  }
  const { blockers } = await run.until(
    ({ phase, tables }) => phase === 'awaiting-approval' && tables.some((row) => row.phase === 'mismatch'),
  );
  expect(blockers).toMatchObject([CONFLICT]);
  await run.send('retryTable', { table: 'shop:orders' });
  await run.clock.runFor(120_000);
  expect(await run.until(({ phase }) => phase === 'awaiting-approval')).toMatchObject({ canCutOver: false });
  await run.send('retryTable', { table: 'shop:orders', repair: true });
  await run.approve();
  await run.until(isOfferedFrom('old'));
  expect([run.countSteps('takeSnapshot'), run.marks.flatMap(({ broken }) => broken)]).toEqual([2, []]);
});

test('a write to the source, whose fence someone has lifted, keeps the gate of a rollback closed', async () => {
  const run = await cutOver();
  await run.settle(run.old.cluster.giveBack('shop:orders', { readOnly: false, enable: true }));
  run.old.mutate('shop:orders', put('77'));
  await run.send('rollBack');
  const { blockers } = await run.until(({ phase }) => phase === 'awaiting-approval');
  expect(blockers).toMatchObject([WRITTEN, CONFLICT]);
});

test.each([
  [
    'schema-changed',
    (run: SteeredRun) => run.new.cluster.alterTable('shop:items', { attributes: { MAX_FILESIZE: '1' } }),
  ],
  ['table-dropped', (run: SteeredRun) => truncate(run.new, 'shop:items')],
])('%s is an alarm at once, and the other tables can still be rolled back', async (code, change) => {
  const run = await cutOver();
  await run.settle(change(run));
  const status = await run.until(isBlockedBy(code), 30_000);
  const alarms = listAlarms(status, { blockerAfterMs: 600_000, nowMs: run.clock.nowMs() });
  expect(alarms).toContainEqual(expect.objectContaining({ subject: `${code} shop:items` }));
  await expect(run.send('retryTable', { table: 'shop:items' })).rejects.toThrow('send rollBack first');
  await run.send('cutOverWithout', { tables: ['shop:items'] });
  await rollBack(run);
  expect(['shop:orders', 'shop:items'].map((table) => run.clients.homeOf(table))).toEqual(['old', 'new']);
  expect([isFenced(run.old, 'shop:items'), isFenced(run.new, 'shop:items')]).toEqual([true, false]);
});

test('a bulk load in the window is an alarm at once, and is carried by the rollback', async () => {
  const run = await cutOver();
  run.new.bulkLoad('shop:orders', [put('77')]);
  const status = await run.until(isBlockedBy('bulk-load'), 60_000);
  expect(listAlarms(status, { blockerAfterMs: 600_000, nowMs: run.clock.nowMs() })).toHaveLength(1);
  await rollBack(run);
  expect([run.countSteps('carryBulkLoads'), run.marks.flatMap(({ broken }) => broken)]).toEqual([1, []]);
});

test('a rollback is refused after someone has removed the reverse peer', async () => {
  const run = await cutOver();
  const peer = [...run.new.state.peers.values()].find(({ endpoint }) => endpoint === undefined)!;
  await run.settle(run.new.cluster.removePeer(peer.id));
  await run.until(isBlockedBy('peer-changed'), 30_000);
  await expect(run.send('rollBack')).rejects.toThrow('was removed');
  await complete(run);
});

test('at the disk limit the way back is given up, and the migration is done', async () => {
  const run = await cutOver();
  Object.assign(run.new.state.traits, { capacityBytes: 1_000 });
  expect(await run.end()).toMatchObject({ phase: 'done', target: 'new', wayBack: { ended: { by: 'disk-limit' } } });
  expect(run.new.state.peers.size).toBe(0);
});

test('the preflight runs in both directions', async () => {
  const run = await startSteeredRun({ traits: { version: '2.4.17' }, input: { acceptWarnings: [] } });
  await expect(run.end()).rejects.toThrow(/For a rollback: HBase 2.4.17 on old has HBASE-28850/);
});

test('a new table name and a rollback window are refused together', async () => {
  const run = await startSteeredRun({ input: { tables: [{ table: 'shop:orders', as: 'shop:new' }] } });
  await expect(run.end()).rejects.toThrow(/cutover.rollbackWindow.*cannot be used with "as"/);
});

test('a standing replication cuts over without another copy, and a cancel takes back only the cutover', async () => {
  const run = await startSteeredRun({ isStanding: true });
  await run.until(({ phase }) => phase === 'replicating');
  await run.send('startCutover', { cutover: { maxWritePause: 'soon', fence: 'wall' } });
  const { notices } = await run.until(({ requested }) => !requested);
  expect(notices.at(-1)!.message).toMatch(/the cutover was refused.*maxWritePause.*fence/s);
  const { cutover } = run.scenario.input;
  await run.send('startCutover', { cutover });
  await run.until(({ canCutOver }) => canCutOver);
  await run.send('cancelMigration');
  await run.until(({ phase }) => phase === 'replicating');
  await run.send('startCutover', { cutover });
  await run.approve();
  await run.until(isOfferedFrom('new'));
  expect([run.countSteps('takeSnapshot'), run.countSteps('compareTable')]).toEqual([2, 2]);
  await rollBack(run);
  await complete(run);
});

test('a replication that was reset to before its cutover is not refused because of its own way back', async () => {
  const run = await startSteeredRun({ isStanding: true });
  await run.until(({ phase }) => phase === 'replicating');
  // A reset to the task that enters this phase would deliver `startCutover` too early, and it would be refused.
  await run.clock.runFor(10_000);
  const tasks = run.handle().tasks();
  const { cutover } = run.scenario.input;
  await run.send('startCutover', { cutover });
  await run.approve();
  await run.clock.runUntil(() => run.countSteps('watchWayBack') > 0, { maxEvents: 100_000, maxMs: 60_000 });
  // The reset applies `startCutover` again.
  run.handle().reset(tasks - 1);
  await run.approve();
  await run.until(isOfferedFrom('new'));
  expect(run.clients.homeOf('shop:orders')).toBe('new');
  await rollBack(run);
  await complete(run);
});

test('a table that a rollback has enabled, and whose regions all split, is not taken for a truncated one', async () => {
  const run = await cutOver({ input: { cutover: { fence: 'disable' } } });
  await run.send('rollBack');
  await run.until(({ canCutOver }) => canCutOver);
  const { regions } = run.old.state.tables.get('shop:orders')!;
  const parents = [...regions];
  for (const _ of parents) run.old.splitRegion('shop:orders');
  expect(regions.filter((region) => parents.includes(region))).toEqual([]);
  await run.approve();
  await run.until(isOfferedFrom('old'));
  await complete(run);
});

test('a reset to any moment between the approval and the guard keeps the way back that the clients need', async () => {
  for (let after = 1, hasArmed = false; !hasArmed; after += 2) {
    const run = await startSteeredRun();
    await run.until(({ canCutOver }) => canCutOver);
    const approvedAt = run.handle().tasks();
    await run.approve();
    await run.until(({ phase }) => phase === 'completing');
    run.handle().reset(approvedAt + after);
    hasArmed = (await run.handle().query<MigrationStatus>('status')).cutovers[0]?.pausedAt !== undefined;
    await run.until(isOfferedFrom('new'));
    await rollBack(run);
    expect(await complete(run)).toMatchObject({ source: 'new', target: 'old', leaks: [] });
  }
});

test('without a rollback window, a run that is reset after its mark completes without any repair', async () => {
  const run = await startSteeredRun({ input: { cutover: { rollbackWindow: undefined } } });
  await run.until(({ canCutOver }) => canCutOver);
  const approvedAt = run.handle().tasks();
  await run.approve();
  await run.until(({ phase }) => phase === 'completing');
  run.handle().reset(approvedAt + 3);
  expect(await run.until(({ phase }) => phase === 'done')).toMatchObject({
    leaks: [],
    cutovers: [{ outcome: 'cut-over' }],
  });
});

test('a watch that begins while a retry adds its peer does not report that peer as removed', async () => {
  const run = await startSteeredRun({
    traits: { rollDelayMs: 90_000 },
    input: { cutover: { rollbackWindow: undefined } },
  });
  await run.until(({ tables }) => tables.length > 0 && tables.every(({ phase }) => phase === 'restored'), 1_200_000);
  run.new.mutate('shop:items', put('ff01'));
  await run.until(({ tables }) => tables.some(({ phase }) => phase === 'mismatch'), 1_200_000);
  await run.send('resume', { code: 'target-writes' });
  await run.send('retryTable', { table: 'shop:items' });
  await run.until(() => run.countSteps('addPeer') === 2);
  // The watch begins again after each thing that it reports.
  run.setReachable('new', false);
  await run.until(isBlockedBy('link'));
  run.setReachable('new', true);
  const { blockers } = await run.until((status) => status.canCutOver || isBlockedBy('peer-changed')(status), 1_200_000);
  expect(blockers.map(({ code }) => code)).toEqual(['approval']);
});

test('on 1.x the splits of a second rollback are not taken for a truncate either', async () => {
  const input = { acceptWarnings: ['bug.HBASE-29987', 'bug.HBASE-28850', 'cluster.no-backup-master'] };
  const run = await cutOver({ input, traits: { lineOne: true, version: '1.7.2' } });
  await run.send('rollBack');
  await run.until(({ canCutOver }) => canCutOver);
  await run.send('cancelMigration');
  await run.until(isOfferedFrom('new'));
  await run.send('rollBack');
  await run.until(({ canCutOver }) => canCutOver);
  for (const _ of [1, 2]) run.old.splitRegion('shop:orders');
  await run.approve();
  expect((await run.until(isOfferedFrom('old'))).blockers).toEqual([]);
});

test('a run that is reset to before its first compare goes forward, although its fence has disabled the source', async () => {
  const run = await startSteeredRun({ input: { cutover: { fence: 'disable', rollbackWindow: undefined } } });
  await run.clock.runUntil(() => run.countSteps('compareTable') > 0);
  const comparingAt = run.handle().tasks();
  await run.approve();
  await run.until(({ phase }) => phase === 'completing');
  run.handle().reset(comparingAt - 1);
  expect(await run.until(({ phase }) => phase === 'done')).toMatchObject({ leaks: [] });
});

test('a peer that was disabled while no watch was running is reported', async () => {
  const run = await startSteeredRun();
  await run.until(({ canCutOver }) => canCutOver);
  // The watch begins again after the link that it reports, and so never sees this peer enabled.
  run.setReachable('old', false);
  await run.until(isBlockedBy('link'));
  const { id } = [...run.old.state.peers.values()].find(({ enabled }) => enabled)!;
  await run.settle(run.old.cluster.disablePeer(id));
  run.setReachable('old', true);
  const { blockers } = await run.until(isBlockedBy('peer-changed'));
  expect(blockers.map(({ message }) => message).join()).toContain(`peer ${id} was disabled`);
});

test('a peer that was enabled and disabled while the watch of a killed worker had not timed out is reported', async () => {
  const run = await startSteeredRun({ isStanding: true });
  await run.until(() => run.countSteps('watchClusters') > 0);
  run.workers.kill(1_000);
  await run.until(({ phase }) => phase === 'replicating');
  const { id } = [...run.old.state.peers.values()].find(({ enabled }) => enabled)!;
  await run.settle(run.old.cluster.disablePeer(id));
  expect(run.log.filter((line) => line.endsWith('attempt 2 of hbase.watchClusters'))).toEqual([]);
  const { blockers } = await run.until(isBlockedBy('peer-changed'));
  expect(blockers.map(({ message }) => message).join()).toContain(`peer ${id} was disabled`);
});

test('a rollback whose cancel takes minutes does not count as a peer change, and can be requested again', async () => {
  const run = await cutOver();
  await run.send('rollBack');
  await run.until(({ canCutOver }) => canCutOver);
  run.setReachable('old', false);
  await run.send('cancelMigration');
  await run.clock.runFor(100_000);
  run.setReachable('old', true);
  await run.until(isOfferedFrom('new'));
  await rollBack(run);
  expect(run.log.filter((line) => line.includes('was disabled'))).toEqual([]);
});

test('a late request to unfence a table has no effect after its rollback was cancelled', async () => {
  const run = await cutOver();
  const requests: unknown[][] = [];
  run.workers.onCall = ({ cluster, verb, args }) => {
    if (cluster === 'old' && verb === 'alterTable' && (args[1] as { readOnly?: boolean }).readOnly === false)
      requests.push([...args]);
  };
  await run.send('rollBack');
  await run.until(({ canCutOver }) => canCutOver);
  await run.send('cancelMigration');
  await run.until(isOfferedFrom('new'));
  await expect(run.settle(run.old.cluster.alterTable(...(requests[0] as [never, never])))).rejects.toThrow('too late');
  expect([isFenced(run.old, 'shop:orders'), isFenced(run.old, 'shop:items')]).toEqual([true, true]);
});
