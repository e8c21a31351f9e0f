import { describe, expect, test } from 'vitest';
import { dropTable } from '../../activities/settling/settle-tables.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import type { MigrationStatus } from '../../workflows/contract/migration/status.ts';
import {
  ask,
  CUTOVER,
  cutOver,
  failOver,
  findBlocker,
  hasRow,
  isMismatch,
  loseSource,
  replicate,
  truncate,
} from './harness/moves.ts';
import { isBlockedBy, isFenced, put, startSteeredRun, type SteeredRun, TABLES } from './harness/steered-run.ts';

const PATTERN = { input: { tables: ['shop:*'] } };

/** Each kind of run, waiting. `move` leads to the gate, and `end` past the mark. */
const KINDS = {
  migration: async () => {
    const run = await startSteeredRun(PATTERN);
    await run.until(({ canCutOver }) => canCutOver);
    return { run, from: run.old, to: run.new, move: async () => {} };
  },
  replication: async () => {
    const run = await replicate(PATTERN);
    return { run, from: run.old, to: run.new, move: () => run.send('startCutover', { cutover: CUTOVER }) };
  },
  wayBack: async () => {
    const run = await cutOver(PATTERN);
    return { run, from: run.new, to: run.old, move: () => run.send('rollBack') };
  },
};

const family = (run: SteeredRun, name: string) => ({
  ...run.old.state.tables.get('shop:items')!.families.get('d')!,
  name,
  scope: 0,
});

async function createTable(run: SteeredRun, { cluster }: SteeredRun['old'], table: string) {
  await run.settle(cluster.createTable({ table, families: [family(run, 'd')], splitKeys: [] }));
}

const isWaiting = ({ phase }: MigrationStatus) => phase === 'awaiting-approval';

async function expectMoved(run: SteeredRun, to: SteeredRun['old'], tables: string[]) {
  await run.approve();
  await run.until(({ source, phase }) => phase === 'done' || (phase === 'way-back' && source === to.state.name));
  expect(tables.map((table) => run.clients.homeOf(table))).toEqual(tables.map(() => to.state.name));
  expect(run.marks.flatMap(({ broken }) => broken)).toEqual([]);
}

describe.each(Object.entries(KINDS))('in a %s', (kind, start) => {
  test('a new table forbids the cutover until it is added or left behind', async () => {
    const { run, from, to, move } = await start();
    await createTable(run, from, 'shop:week2');
    await createTable(run, from, 'shop:week3');
    from.mutate('shop:week2', put('77'));
    await run.until(({ blockers }) => blockers.filter(({ code }) => code === 'not-replicated').length === 2, 30_000);
    await move();
    expect(await run.until(isWaiting)).toMatchObject({ canCutOver: false });
    await run.send('cutOverWithout', { tables: ['shop:week3'] });
    await run.send('retryTable', { table: 'shop:week2' });
    expect(await run.until(({ canCutOver }) => canCutOver)).toMatchObject({
      leftBehind: [{ table: 'shop:week3', by: 'ann' }],
    });
    await expectMoved(run, to, TABLES);
    expect([hasRow(to, '77', 'shop:week2'), isFenced(from, 'shop:week2'), isFenced(from, 'shop:week3')]).toEqual([
      true,
      true,
      false,
    ]);
  });

  test.each([
    ['source', truncate],
    ['target', truncate],
    ['target', (member, table) => dropTable(member.cluster, table)],
  ])('a %s table that loses its rows is a blocker at once, and a retry resolves it (%#)', async (side, empty) => {
    const { run, from, to, move } = await start();
    await run.settle(empty(side === 'source' ? from : to, 'shop:items'));
    const blocked = await run.until(isBlockedBy('table-dropped'), 30_000);
    expect(findBlocker(blocked, 'table-dropped')).toMatchObject({
      table: 'shop:items',
      fix: expect.stringContaining('retryTable'),
    });
    // A replication has no rest while its queue is stopped, so it is fixed before its cutover.
    if (kind === 'wayBack') await move().then(() => run.until(isWaiting));
    await run.send('retryTable', { table: 'shop:items' });
    const isDone = (status) =>
      status.tables.every(({ phase }) => phase === 'verified') &&
      !isBlockedBy('table-dropped')(status) &&
      status.phase !== 'verifying';
    await run.clock.runFor(5_000);
    if (isMismatch(await run.until((status) => isMismatch(status) || isDone(status))))
      await run.send('retryTable', { table: 'shop:items', repair: true });
    if (kind === 'replication') await run.until(({ phase }) => phase === 'replicating').then(move);
    await expectMoved(run, to, TABLES);
  });

  test('a target without a region server is a blocker until one is back', async () => {
    const { run, to, move } = await start();
    // A way back that only waits keeps nothing on its target.
    if (kind === 'wayBack') await move().then(() => run.until(isWaiting));
    to.state.traits.restartMs = 200_000;
    for (const { name } of to.state.servers) to.killServer(name);
    const { message } = findBlocker(await run.until(isBlockedBy('link'), 60_000), 'link')!;
    expect(message).toBe(`No region server of ${to.state.name} is running.`);
    await run.until((status) => !isBlockedBy('link')(status));
    if (kind !== 'wayBack') await move();
    await expectMoved(run, to, TABLES);
  });

  test('a schema change is accepted once both sides have it', async () => {
    const { run, from, to, move } = await start();
    const alter = ({ cluster }) => run.settle(cluster.alterTable('shop:items', { attributes: { 'a.setting': '1' } }));
    await alter(from);
    await run.until(isBlockedBy('schema-changed'), 30_000);
    await alter(to);
    await run.until((status) => !isBlockedBy('schema-changed')(status), 30_000);
    await move();
    await expectMoved(run, to, TABLES);
  });

  test('a new family is named, no advice deletes it, and its cells move', async () => {
    const { run, from, to, move } = await start();
    for (const { state } of [to, from]) state.tables.get('shop:items')!.families.set('m', family(run, 'm'));
    from.mutate('shop:items', { ...put('7701'), family: 'm' });
    const { message, fix } = findBlocker(await run.until(isBlockedBy('schema-changed'), 30_000), 'schema-changed')!;
    expect(message).toContain('the new family m; a change back would delete its cells');
    expect(fix).not.toMatch(/change .* back/);
    await move();
    await run.until(isWaiting);
    await run.send('retryTable', { table: 'shop:items' });
    await expectMoved(run, to, TABLES);
    expect([hasRow(to, '7701', 'shop:items'), run.countSteps('takeSnapshot')]).toEqual([true, 2]);
  });
});

test('a family that is dropped just after the plan blocks no copy, and a retry drops it on the target', async () => {
  const setReplicationScope = (input: unknown, real: (input: unknown) => Promise<unknown>) => {
    run.old.state.tables.get('shop:items')!.families.delete('t');
    return real(input);
  };
  const run = await startSteeredRun({ sabotage: { setReplicationScope } });
  run.clients.stop();
  await run.until((status) => isWaiting(status) && isBlockedBy('schema-changed')(status));
  await run.send('retryTable', { table: 'shop:items' });
  await expectMoved(run, run.new, TABLES);
  expect([...run.new.state.tables.get('shop:items')!.families.keys()]).toEqual(['d']);
});

test('a failover names the new tables as missing', async () => {
  const { run } = await KINDS.replication();
  await createTable(run, run.old, 'shop:week2');
  await run.until(isBlockedBy('not-replicated'));
  loseSource(run);
  await failOver(run);
  expect((await run.until(() => true)).failover!.tables).toContainEqual({ table: 'shop:week2', isMissing: true });
});

test.each([0, 4, 8, 12, 16, 20, 75])('%i s after a source truncate, the proven time is before it', async (seconds) => {
  const run = await replicate();
  await run.settle(truncate(run.old, 'shop:orders'));
  const truncatedMs = run.clock.nowMs();
  await run.clock.runFor(seconds * 1_000);
  run.setReachable('old', false);
  const { provenUntil } = (await ask(run)).tables.find(({ table }) => table === 'shop:orders')!;
  expect(Date.parse(provenUntil!)).toBeLessThanOrEqual(truncatedMs);
});

test("a restore on the source stops the table's proven time from advancing until it is compared whole", async () => {
  const run = await replicate();
  const { cluster } = run.old;
  await run.settle(cluster.takeSnapshot('mine', 'shop:orders'));
  await run.clock.runFor(60_000);
  await run.settle(cluster.disableTable('shop:orders'));
  await run.settle(cluster.restoreSnapshot('mine'));
  const restoredMs = run.clock.nowMs();
  await run.settle(cluster.enableTable('shop:orders'));
  await run.clock.runFor(60_000);
  const { provenUntil } = (await ask(run)).tables.find(({ table }) => table === 'shop:orders')!;
  expect(Date.parse(provenUntil!)).toBeLessThan(restoredMs);
  await run.until(isMismatch, 700_000);
});

test('a probe row that overtakes an earlier write proves nothing', async () => {
  const run = await replicate();
  let probes = 0;
  let stuckMs = Infinity;
  // The batch with the first probe is applied in part, and the source repeats it for ever.
  run.workers.onCall = ({ verb, args }) => {
    if (verb !== 'putSentinels' || !Buffer.from(String(args[1]), 'hex').toString().startsWith('arrival')) return;
    probes += 1;
    if (probes === 1) stuckMs = run.clock.nowMs();
    else run.old.state.isCutOff = true;
  };
  await run.clock.runFor(16_000);
  const readArrived = () => [...run.new.state.fileSystem.nodes.keys()].filter((path) => path.includes('/arrived/'));
  await run.clock.runFor(60_000);
  expect(run.new.state.fileSystem.nodes.get(readArrived()[0]!)!.modifiedMs).toBeLessThan(stuckMs);
});

test('a rollback copies a table whose repair is too large', async () => {
  const run = await cutOver({
    sabotage: {
      carryBulkLoads: () => Promise.reject(new Failure('hbase.not-found', 'the file was compacted')),
    },
  });
  run.new.bulkLoad(
    'shop:orders',
    Array.from({ length: 50_001 }, (_, at) => put(`77${at.toString(16).padStart(4, '0')}`)),
  );
  await run.until(isBlockedBy('bulk-load'), 60_000);
  await run.send('rollBack');
  await run.until(isWaiting);
  await run.send('retryTable', { table: 'shop:orders' });
  await expectMoved(run, run.old, TABLES);
  expect([hasRow(run.old, '77c350'), run.countSteps('takeSnapshot')]).toEqual([true, 3]);
}, 300_000);

test('an attempt to carry a bulk load keeps the files that an earlier one has copied', async () => {
  const run = await replicate();
  let copies = 0;
  run.workers.onCall = ({ verb }) => {
    if (verb === 'copyFile' && (copies += 1) === 6) throw new Failure('ssh.failed', 'the connection broke');
  };
  const rows = ['71', '72', '73', '74', '75', '76'];
  for (const row of rows) run.old.bulkLoad('shop:orders', [put(row)]);
  await run.until(({ notices }) => notices.some(({ message }) => message.startsWith('6 bulk-loaded files')));
  expect([copies, rows.filter((row) => !hasRow(run.new, row))]).toEqual([7, []]);
});

test('a bulk load is carried no faster than one table is copied', async () => {
  const run = await replicate({ input: { copy: { mappers: 2, bandwidthMb: 3 } } });
  const limits: unknown[] = [];
  run.workers.onCall = ({ verb, args: [copy] }) => {
    if (verb === 'copyFile') limits.push([run.clock.nowMs(), copy.bandwidthMb]);
  };
  for (const row of ['71', '72']) run.old.bulkLoad('shop:orders', [put(row)]);
  await run.until(({ notices }) => notices.some(({ message }) => message.startsWith('2 bulk-loaded files')));
  expect(limits.map(([, bandwidthMb]) => bandwidthMb)).toEqual([6, 6]);
  expect(limits[1][0] - limits[0][0], 'the second file waits for the first one').toBeGreaterThanOrEqual(20);
});

test('a loaded file that is too large for the bandwidth is refused at once, and a retry copies its table', async () => {
  const run = await replicate({ input: { copy: { mappers: 1, bandwidthMb: 1 } } });
  const { nodes } = run.old.state.fileSystem;
  const before = new Set(nodes.keys());
  run.old.bulkLoad('shop:orders', [put('71')]);
  for (const [path, node] of nodes) if (!before.has(path)) nodes.set(path, { ...node, bytes: 1024 ** 3 });
  const refused = await run.until(
    (status) => findBlocker(status, 'bulk-load')?.message.includes('not be loaded'),
    60_000,
  );
  expect(findBlocker(refused, 'bulk-load')!.message).toMatch(/1\.0 GiB.*at 1 MB\/s/);
  await run.send('retryTable', { table: 'shop:orders' });
  await run.until((status) => !isBlockedBy('bulk-load')(status) && hasRow(run.new, '71'));
});
