import { expect, test } from 'vitest';
import { readExportedRows } from '../../activities/migration/failover/unshipped-files.ts';
import { mayBorrowMobFiles } from '../../activities/restoring/mob-files.ts';
import { dropTable } from '../../activities/settling/settle-tables.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import { readCells } from '../model/row-verbs.ts';
import {
  ask,
  bringSourceBack,
  CUTOVER,
  failOver,
  findBlocker,
  hasRow,
  isMismatch,
  loseSource,
  readFromFailsafes,
  replicate,
  startAgain,
  truncate,
} from './harness/moves.ts';
import { isBlockedBy, put, startSteeredRun, type SteeredRun } from './harness/steered-run.ts';

async function failOverAndBack(run: SteeredRun, beforeFailback = () => {}) {
  loseSource(run);
  await failOver(run);
  const secured = await bringSourceBack(run);
  beforeFailback();
  await run.send('failBack', { cutover: CUTOVER, giveUpUnshipped: true });
  return secured.failover!;
}

test('a write without a replication scope is exported, even if the watch never saw the scope change', async () => {
  const run = await replicate();
  const setScope = (scope: number) => {
    for (const { scopes } of run.old.state.tables.get('shop:orders')!.regions) scopes['d'] = scope;
  };
  setScope(0);
  run.old.mutate('shop:orders', put('7701'));
  await run.settle(run.old.cluster.rollWals());
  await run.clock.runFor(3_000);
  setScope(1);
  const { unshipped } = await failOverAndBack(run);
  const exported = await run.settle(
    readExportedRows(run.old.cluster, { folder: unshipped!.folder, table: 'shop:orders' }),
  );
  expect([hasRow(run.new, '7701'), exported.has('7701')]).toEqual([false, true]);
});

test("a blocker stops its table's proven time from advancing, and is listed as a gap of the export", async () => {
  const run = await replicate();
  const changedMs = run.clock.nowMs();
  await run.settle(run.old.cluster.alterTable('shop:orders', { scopes: { d: 0 } }));
  await run.clock.runFor(120_000);
  loseSource(run);
  await failOver(run);
  const { failover } = await bringSourceBack(run);
  const times = failover!.tables.map(({ table, provenUntil }) => [table, Date.parse(provenUntil!) > changedMs]);
  expect(Object.fromEntries(times)).toEqual({ 'shop:orders': false, 'shop:items': true });
  expect(failover!.unshipped!.gaps).toContainEqual(expect.stringContaining('REPLICATION_SCOPE of shop:orders'));
  await expect(run.send('failBack')).rejects.toThrow('may lack writes');
});

test('a failback that would empty the only good table waits for a person, and keeps a snapshot even then', async () => {
  const run = await replicate();
  run.clients.stop();
  run.old.mutate('shop:orders', put('7702'));
  await run.clock.runFor(600_000);
  loseSource(run);
  await run.settle(truncate(run.new, 'shop:orders'));
  const asked = (await ask(run)).tables.find(({ table }) => table === 'shop:orders');
  expect(asked).toEqual({ table: 'shop:orders', doubts: [expect.stringContaining('truncated')] });
  await failOver(run);
  await bringSourceBack(run);
  // No export has this row.
  for (const path of run.old.state.fileSystem.nodes.keys())
    if (path.includes('/unshipped/')) run.old.state.fileSystem.nodes.delete(path);
  await run.send('failBack', { cutover: CUTOVER, giveUpUnshipped: true });

  const waiting = await run.until((status) => status.source === 'new' && isMismatch(status));
  expect(findBlocker(waiting, 'verification')!.message).toMatch(
    /would delete \d+ rows that only old has, and that are in no export/,
  );
  expect(hasRow(run.old, '7702')).toBe(true);
  await run.send('retryTable', { table: 'shop:orders', repair: true });
  await run.approve();
  const report = await run.end();
  expect(hasRow(run.old, '7702')).toBe(false);
  expect(await readFromFailsafes(run, report, '7702')).toContain('aa');
  expect(report.leaks).toEqual([]);
});

test('a failback deletes the rows that clients have deleted since, without a question', async () => {
  const run = await replicate();
  run.clients.stop();
  run.old.mutate('shop:orders', put('7703'));
  await run.clock.runFor(600_000);
  await failOverAndBack(run, () =>
    run.new.mutate('shop:orders', { row: '7703', family: 'd', qualifier: '65', type: 'delete-column' }),
  );
  await run.approve();
  await run.end();
  expect(hasRow(run.old, '7703')).toBe(false);
});

test('with the level rows, a failback still brings the updates since the failover', async () => {
  const run = await replicate({ input: { verify: { level: 'rows' } } });
  run.clients.stop();
  run.old.mutate('shop:orders', put('7704'));
  await run.clock.runFor(60_000);
  await failOverAndBack(run, () => run.new.mutate('shop:orders', { ...put('7704'), value: 'bb' }));
  await run.approve();
  await run.end();
  expect(readCells(run.old.state, run.old.state.tables.get('shop:orders')!, '7704')[0]).toMatchObject({ value: 'bb' });
});

test.each([true, false])(
  'a retry with repair %s says what it deletes, and names a snapshot that has it',
  async (repair) => {
    const run = await startSteeredRun({ input: { cutover: { rollbackWindow: undefined } } });
    await run.until(({ canCutOver }) => canCutOver);
    run.new.mutate('shop:orders', put('7705'));
    await run.approve();
    await run.until(isBlockedBy('target-writes'));
    await run.send('resume', { code: 'target-writes' });
    await run.until(({ canCutOver }) => canCutOver);
    await run.approve();
    const { message, fix } = findBlocker(await run.until(isMismatch), 'verification')!;
    expect([message, fix]).toEqual([
      expect.stringContaining('1 exists only on new'),
      expect.stringContaining('delete the rows that only new has'),
    ]);
    await run.send('retryTable', { table: 'shop:orders', repair });
    const atGate = await run.until(({ canCutOver }) => canCutOver);
    await run.approve();
    const report = await run.end();
    expect(report.residues).toEqual(expect.arrayContaining(atGate.residues));
    expect([hasRow(run.new, '7705'), await readFromFailsafes(run, atGate, '7705'), report.leaks]).toEqual([
      false,
      ['aa'],
      [],
    ]);
  },
);

test('a table that is disabled at the failover is fenced too', async () => {
  const run = await replicate();
  run.old.mutate('shop:orders', put('7706'));
  await run.settle(run.old.cluster.disableTable('shop:orders'));
  await run.send('failOver', { digest: (await ask(run)).digest });
  const held = await run.until(isBlockedBy('held'));
  expect(findBlocker(held, 'held')!.message).toContain("Run `enable 'shop:orders'`");
  await run.settle(run.old.cluster.enableTable('shop:orders'));
  await run.send('resume');
  await run.until(({ phase, leaks }) => phase === 'failed-over' && leaks);
  expect(run.old.state.tables.get('shop:orders')).toMatchObject({ enabled: false, readOnly: true });
});

test.each(['fenceOldSource', 'exportUnshipped', 'auditLeaks'])(
  'complete ends a failover whose step %s keeps failing',
  async (name) => {
    const run = await replicate({ sabotage: { [name]: () => Promise.reject(new Failure('hbase.denied', 'no')) } });
    loseSource(run);
    await failOver(run);
    run.setReachable('old', true);
    await run.until((status) => status.failover!.returned && isBlockedBy('held')(status));
    await run.send('completeMigration');
    expect(await run.end()).toMatchObject({ phase: 'done' });
    expect(run.new.state.peers.size).toBe(0);
  },
);

test('a table that was dropped on the old source is listed as a gap, and blocks nothing', async () => {
  const run = await replicate();
  loseSource(run);
  await failOver(run);
  await run.settle(dropTable(run.old.cluster, 'shop:orders'));
  expect((await bringSourceBack(run)).failover!.unshipped!.gaps).toEqual(['shop:orders was dropped on old']);
});

test('a cancel during the rewrite of MOB files keeps their snapshot, and the next run writes them again', async () => {
  const run = await startSteeredRun({ isStanding: true });
  Object.assign(run.old.state.tables.get('shop:orders')!.families.get('d')!, {
    mob: true,
    attributes: { IS_MOB: 'true' },
  });
  run.new.state.areCompactionsOff = true;
  const held = await run.until(({ blockers }) => blockers.length > 0, 1_200_000);
  expect(held.blockers[0]!.message).toContain('compaction_switch true');
  await run.send('cancelMigration');
  await expect(run.end()).rejects.toThrow('cancelled');
  const kept = await run.settle(run.new.cluster.listSnapshots());
  expect(kept).toMatchObject([{ table: 'shop:orders' }]);

  run.new.state.areCompactionsOff = false;
  startAgain(run, { acceptWarnings: ['target.earlier-copy'] });
  await run.until(({ phase }) => phase === 'replicating');
  expect(await run.settle(mayBorrowMobFiles(run.new.cluster, 'shop:orders'))).toBe(false);
});
