import { expect, test } from 'vitest';
import { STALE_ATTRIBUTE } from '../../activities/names/own-names.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import { clean } from './harness/ending.ts';
import { ask, bringSourceBack, CUTOVER, failOver, hasRow, loseSource, replicate } from './harness/moves.ts';
import { compareVisible } from './harness/properties.ts';
import { isFenced, put, TABLES } from './harness/steered-run.ts';
import type { Sabotage } from './harness/steps.ts';

test.each([
  ['one WAL on each server', 1, 60_000],
  ['several WALs on each server', 2, 360_000],
])('with %s (%i), the proven time is a lower bound that is at most %i ms old', async (_, walGroups, mostMs) => {
  const run = await replicate({ traits: { walGroups } });
  const lostMs = run.clock.nowMs();
  loseSource(run);
  await run.clock.runFor(300_000);
  const ages = (await ask(run)).tables.map(({ provenUntil }) => lostMs - Date.parse(provenUntil!));
  expect(ages.filter((ageMs) => ageMs >= 0 && ageMs < mostMs)).toHaveLength(2);
});

test("a failover reports a doubt about a copy that was altered after the watch's last poll", async () => {
  const run = await replicate();
  loseSource(run);
  await run.settle(run.new.cluster.alterTable('shop:items', { attributes: { 'a.setting': '1' } }));
  const { tables } = await ask(run);
  expect(Object.fromEntries(tables.map(({ table, doubts }) => [table, doubts]))).toEqual({
    'shop:items': [expect.stringContaining('was altered')],
    'shop:orders': undefined,
  });
});

test('a failover request changes nothing, and only the digest that was shown confirms it', async () => {
  const run = await replicate();
  await expect(run.send('failOver', { digest: 'guessed' })).rejects.toThrow('without a digest first');
  const { digest } = await ask(run);
  await run.clock.runFor(60_000);
  await ask(run);
  await expect(run.send('failOver', { digest })).rejects.toThrow('out of date');
  expect([run.clients.homeOf('shop:orders'), run.countSteps('markFailover')]).toEqual(['old', 0]);
});

test('an unshipped write is exported, and the failback makes the old tables equal without a copy', async () => {
  const run = await replicate();
  loseSource(run);
  await failOver(run);
  expect([run.clients.homeOf('shop:orders'), run.new.state.peers.size]).toEqual(['new', 0]);
  await expect(run.send('failBack')).rejects.toMatchObject({
    type: 'message.refused',
    message: expect.stringContaining('old has not answered yet'),
  });
  await expect(run.send('cancelMigration', { dropTargetTables: true })).rejects.toThrow('only goes forward');
  const { failover, residues } = await bringSourceBack(run);
  expect(failover!.returned!.wasCutOff).toBe(true);
  expect(residues).toContainEqual(
    expect.objectContaining({ command: expect.stringContaining(`--kept old/folder/${failover!.unshipped!.folder}`) }),
  );
  const exported = [...run.old.state.fileSystem.nodes].filter(([path]) => path.startsWith(failover!.unshipped!.folder));
  const lines = exported.flatMap(([, { content }]) => content.trimEnd().split('\n')).map((line) => JSON.parse(line));
  expect(lines.find(({ row }) => row === '77')).toMatchObject({ source: [{ value: 'aa' }], target: [] });
  expect([isFenced(run.old, 'shop:orders'), run.old.state.peers.size, hasRow(run.new, '77')]).toEqual([true, 0, false]);

  await run.send('failBack', { cutover: CUTOVER });
  await run.approve();
  expect(await run.end()).toMatchObject({ phase: 'done', source: 'new', target: 'old', moves: [{ failover: {} }] });
  expect([run.clients.homeOf('shop:orders'), run.countSteps('takeSnapshot')]).toEqual(['old', 2]);
  expect([run.marks.flatMap(({ broken }) => broken), hasRow(run.old, '77')]).toEqual([[], false]);
});

test('if an unshipped delete hides a repair, the blocker says so, and retry copies the table', async () => {
  const run = await replicate();
  run.old.mutate('shop:orders', put('78'));
  await run.clock.runFor(60_000);
  loseSource(run);
  run.old.mutate('shop:orders', { ...put('78'), type: 'delete-column' });
  await failOver(run);
  await bringSourceBack(run);
  await run.send('failBack', { cutover: CUTOVER });
  const { blockers, tables } = await run.until(({ phase }) => phase === 'awaiting-approval');
  expect(blockers.find(({ table }) => table === 'shop:orders')?.message).toContain('a delete on old hides');
  for (const { table } of tables.filter(({ phase }) => phase === 'mismatch')) await run.send('retryTable', { table });
  await run.approve();
  expect([(await run.end()).phase, hasRow(run.old, '78')]).toEqual(['done', true]);
});

test('an unshipped delete that hides a repair is named even if clients keep writing its row', async () => {
  const run = await replicate();
  run.clients.stop();
  run.old.mutate('shop:orders', put('78'));
  await run.clock.runFor(60_000);
  loseSource(run);
  run.old.mutate('shop:orders', { ...put('78'), type: 'delete-column' });
  await failOver(run);
  await bringSourceBack(run);
  for (let afterMs = 0; afterMs < 120_000; afterMs += 300)
    run.clock.after(afterMs, () => run.new.mutate('shop:orders', { ...put('78'), qualifier: '66' }));
  await run.send('failBack', { cutover: CUTOVER });
  const { blockers } = await run.until(({ phase }) => phase === 'awaiting-approval');
  expect(blockers).toContainEqual(
    expect.objectContaining({ message: expect.stringContaining('a delete on old hides') }),
  );
});

test('a bulk load just before a failback does not fail its cutover', async () => {
  const run = await replicate();
  loseSource(run);
  await failOver(run);
  await bringSourceBack(run);
  run.new.bulkLoad('shop:orders', [put('78')]);
  await run.clock.runFor(5_000);
  await run.send('failBack', { cutover: CUTOVER });
  await run.approve();
  const { cutovers } = await run.until(
    (status) => status.cutovers[0]?.outcome === 'cut-over' || status.cutovers[0]?.failure,
  );
  expect([cutovers[0].failure, hasRow(run.old, '78')]).toEqual([undefined, true]);
});

test('a cancelled failback leaves the clients where they are, and fences the old tables again', async () => {
  const run = await replicate();
  loseSource(run);
  await failOver(run);
  await bringSourceBack(run);
  await run.send('failBack', { cutover: CUTOVER });
  await run.until(({ canCutOver }) => canCutOver);
  expect(isFenced(run.old, 'shop:orders')).toBe(false);
  await run.send('cancelMigration');
  await run.until(({ phase }) => phase === 'replicating');
  await run.send('cancelMigration');
  await run.clock.runFor(120_000);
  expect([run.clients.homeOf('shop:orders'), isFenced(run.old, 'shop:orders')]).toEqual(['new', true]);
  expect(run.old.state.tables.get('shop:orders')!.attributes).toHaveProperty(STALE_ATTRIBUTE);
});

test('a source that comes back after a failover without being cut off from the target is reported', async () => {
  const run = await replicate();
  loseSource(run);
  await failOver(run);
  run.old.state.isCutOff = false;
  const { failover, notices } = await bringSourceBack(run);
  expect(failover!.returned!.wasCutOff).toBe(false);
  expect(notices.map(({ message }) => message).join()).toContain('may have reached the tables in use');
});

test('writes that cannot be exported block the failback until a person gives them up', async () => {
  const unreadable = () => Promise.reject(new Failure('verify.unreadable', 'a WAL is damaged'));
  const run = await replicate({ sabotage: { exportUnshipped: unreadable } });
  loseSource(run);
  await failOver(run);
  run.setReachable('old', true);
  await run.until(({ blockers }) => blockers.some(({ message }) => message.includes('a WAL is damaged')));
  expect(run.old.state.peers.size).toBeGreaterThan(0);
  await expect(run.send('failBack')).rejects.toThrow('not exported yet');
  run.old.state.isCutOff = false;
  await run.send('failBack', { giveUpUnshipped: true, cutover: CUTOVER });
  expect(await run.until(({ source }) => source === 'new')).toMatchObject({
    moves: [{ failover: { givenUpBy: 'ann' } }],
  });
});

test('a failback is refused if someone has lifted the fence', async () => {
  const run = await replicate();
  loseSource(run);
  await failOver(run);
  await bringSourceBack(run);
  await run.settle(run.old.cluster.giveBack('shop:items', { readOnly: false, enable: true }));
  await run.send('failBack');
  const refused = await run.until(({ notices }) => notices.at(-1)!.message.includes('lifted the fence of shop:items'));
  expect(refused.phase).toBe('failed-over');
});

test('if the source is lost for good, complete leaves no leak on the target', async () => {
  const run = await replicate();
  loseSource(run);
  await failOver(run);
  await run.send('completeMigration');
  expect(await run.end()).toMatchObject({ phase: 'done', residues: [{ cluster: 'old' }] });
  const { tables, peers, fileSystem } = run.new.state;
  expect([...tables.keys(), ...peers.keys()].toSorted()).toEqual(['shop:items', 'shop:orders', 'theirs']);
  expect(tables.get('shop:orders')!.attributes).toEqual({});
  expect([...fileSystem.nodes.keys()].filter((path) => path.includes('.temporal-hbase'))).toEqual([]);
});

test('after a termination, clean drops no table that clients use, and ships nothing into it', async () => {
  const run = await replicate();
  loseSource(run);
  await failOver(run);
  run.handle().terminate();
  run.setReachable('old', true);
  const { broken, residues } = await clean(run);
  expect([broken, residues.join()]).toEqual([[], expect.stringContaining('/unshipped/')]);
  expect(run.new.state.tables.get('shop:orders')!.attributes).toEqual({});
  expect([isFenced(run.old, 'shop:orders'), run.old.state.peers.size, hasRow(run.new, '77')]).toEqual([true, 0, false]);
});

test('a source that dies inside the fence of a cutover does not hold up the failover', async () => {
  const run = await replicate();
  await run.send('startCutover', { cutover: { ...CUTOVER, rollbackWindow: '1h' } });
  run.workers.onStep = (type) => {
    if (type !== 'hbase.proveDrained') return;
    run.old.state.isCutOff = true;
    run.setReachable('old', false);
  };
  await run.approve();
  await run.until(({ cutovers }) => cutovers[0]?.fencedAt);
  await failOver(run);
  await run.clock.runFor(300_000);
  expect(run.new.state.peers.size).toBe(0);
  await bringSourceBack(run);
  expect(TABLES.map((table) => isFenced(run.old, table))).toEqual([true, true]);
  expect(compareVisible(run.old, run.new, 'shop:orders')).not.toEqual([]);
});

test('a late removal by an abandoned attempt cannot delete the export of unshipped writes', async () => {
  const removals: (() => Promise<unknown>)[] = [];
  const exportUnshipped: Sabotage['exportUnshipped'] = async (input, real, deps) => {
    const { files } = await deps.cluster('old');
    const { create, remove } = files;
    files.remove = (...args) => {
      removals.push(() => remove(...args));
      return remove(...args);
    };
    files.create = async (...args) => {
      files.create = create;
      await create(...args);
      throw new Failure('ssh.failed', 'the answer was lost');
    };
    await expect(real(input)).rejects.toThrow('the answer was lost');
    const unshipped = await real(input);
    files.remove = remove;
    for (const late of removals) await late();
    return unshipped;
  };
  const run = await replicate({ sabotage: { exportUnshipped } });
  loseSource(run);
  await failOver(run);
  const { failover } = await bringSourceBack(run);
  const exported = [...run.old.state.fileSystem.nodes].filter(([path]) => path.startsWith(failover!.unshipped!.folder));
  expect(exported.filter(([, { content }]) => content.includes('"row":"77"'))).toHaveLength(1);
  expect(exported).toHaveLength(failover!.unshipped!.tables.filter(({ rows }) => rows > 0).length);
});
