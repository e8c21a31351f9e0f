import { expect, test } from 'vitest';
import { runCli } from '../cli/run-cli.ts';
import { newNamespace } from '../hbase/open-clusters.ts';
import { openPlainClient } from '../plain-client.ts';
import { openSharedBench, startTraffic } from '../support.ts';
import { ACCEPTED_BOTH_WAYS, createOperator, isOfferedFrom } from './operator.ts';

test('a writer loses nothing through a cutover, a rollback and a second cutover', async () => {
  await using bench = await openSharedBench();
  const { clusters } = bench.sandbox;
  const name = newNamespace();
  const table = `${name}:t`;
  await using writer = await startTraffic(bench, [{ name: table, regions: 3, rows: 300 }], { name, rate: 30 });
  await using onOld = openPlainClient(clusters.old);
  await using onNew = openPlainClient(clusters.new);
  const describe = `plain_admin.getDescriptor(table_name('${table}'))`;
  const readState = `[${describe}.isReadOnly, ${describe}.getColumnFamilies.map(&:getScope).uniq].inspect`;
  const plan = await runCli(bench, [
    'plan',
    '--steps',
    '--source=old',
    '--target=new',
    '--tables',
    table,
    '--rollback-window=1h',
  ]);
  expect(plan.stdout).toContain('keep the way back for 1 h');
  const { workflowId } = await bench.hbase.startMigration({
    source: 'old',
    target: 'new',
    tables: [table],
    name,
    // Without a whole compare inside the fence, only the WALs since the cutover can prove the rollback.
    verify: { fullInsideFenceCells: 0 },
    cutover: { switchClients: 'switch-writers', rollbackWindow: '1h' },
    acceptWarnings: ACCEPTED_BOTH_WAYS,
  });
  const operator = createOperator(bench, workflowId);

  await operator.approve();
  await operator.until('the way back', isOfferedFrom('new'));
  expect(await operator.run('status')).toContain('cut over; way back to old until ');
  await writer.waitForAcknowledged(100);
  expect(await onOld.run(readState)).toBe('[true, [0]]');

  expect(await operator.run('rollback', '--wait')).toMatch(/backlog: up to .*predicted write pause/s);
  const asked = await bench.hbase.readStatus(workflowId);
  expect(asked.notices.filter(({ message }) => message.includes('compared whole'))).toEqual([]);
  await operator.run('cancel');
  await operator.until('the way back again', ({ phase, requested }) => phase === 'way-back' && !requested);
  expect(await onOld.run(readState)).toBe('[true, [0]]');

  await operator.run('rollback');
  await operator.until('the gate', ({ canCutOver }) => canCutOver);
  await onOld.run(`put '${table}', 'stray', 'a:q', 'on old'`);
  await operator.until('the stray write', ({ blockers }) => blockers.some(({ code }) => code === 'target-writes'));
  await operator.run('resume', '--what', 'target-writes');
  await operator.approve();
  const conflict = await operator.until('the conflict', ({ tables }) => tables[0]!.phase === 'mismatch');
  expect(conflict.blockers).toMatchObject([{ table, message: expect.stringContaining('conflict: 1 row differs') }]);
  await operator.until('the wait for a person', ({ phase }) => phase === 'awaiting-approval');
  await operator.run('retry', table, '--repair');
  await operator.approve();
  await operator.until('the way forward', isOfferedFrom('old'));
  await writer.waitForAcknowledged(100);
  expect([await onOld.run(readState), await onNew.run(readState)]).toEqual(['[false, [1]]', '[true, [0]]']);
  expect((await operator.refuse('rollback')).stderr).toContain('rolled back already');

  await operator.run('cutover');
  await operator.approve();
  await operator.until('the way back', isOfferedFrom('new'));
  await operator.run('complete');
  const report = await bench.hbase.waitForMigration(workflowId);
  expect(report).toMatchObject({ phase: 'done', source: 'old', target: 'new', leaks: [] });
  expect(report.residues.map(({ cluster, command }) => `${cluster}: ${command}`).toSorted()).toEqual([
    expect.stringMatching(/^new: alter .* REPLICATION_SCOPE => 0}$/),
    expect.stringMatching(/^old: alter .* 'table_att_unset'/),
    expect.stringMatching(/^old: temporal-hbase clean \w+ --kept old\/folder\/.*\/target-writes\//),
    expect.stringMatching(/^old: temporal-hbase clean \w+ --kept old\/snapshot\/thb_\w+_failsafe_repair-/),
    `old: temporal-hbase unfence old ${table}`,
  ]);

  const readPurgeHold = `setting '${table}', 'hbase.hstore.time.to.purge.deletes'`;
  expect([await onOld.run(readPurgeHold), await onNew.run(readPurgeHold)]).toEqual([
    expect.stringMatching(/^\d+$/),
    '',
  ]);
  for (const { cluster, command } of report.residues.filter((one) => one.command.startsWith('alter ')))
    await (cluster === 'old' ? onOld : onNew).run(command);
  expect(await onOld.run(readPurgeHold)).toBe('');

  await writer.waitForAcknowledged(20);
  await writer.stop();
  expect((await writer.readPauses()).map(({ to }) => to)).toEqual(['new', 'old', 'new']);
  expect(await writer.check(clusters.new)).toMatchObject({ lost: [], resurrected: [], unexpected: [] });
  expect([await onOld.run(readState), await onNew.run(readState)]).toEqual(['[true, [0]]', '[false, [0]]']);
  expect(await bench.findNewLeaks()).toEqual([]);
});
