import { expect, test } from 'vitest';
import { readMove } from '../../activities/facts/moved-table.ts';
import { bringSourceBack, CUTOVER, failOver, loseSource, replicate, startAgain } from './harness/moves.ts';
import { isFenced, type SteeredRun } from './harness/steered-run.ts';

const PURGE_HOLD = 'hbase.hstore.time.to.purge.deletes';

const readMoveOn = ({ state }) => readMove({ table: 'shop:orders', ...state.tables.get('shop:orders') });

async function cleanRun(run: SteeredRun, runId: string, more = {}) {
  const workflowId = `clean-${run.clock.nowMs()}`;
  run.simulator.start('cleanRun', { workflowId, input: { runId, ...more } });
  return run.settle(run.simulator.handle(workflowId).result());
}

test.each([
  ['old', 'new'],
  ['new', 'old'],
] as const)('with %s and the workflow lost, clean frees %s', async (lost, left) => {
  const run = await replicate();
  const { runId } = await run.until(() => true);
  run.handle().terminate();
  await expect(cleanRun(run, runId!, { lost })).rejects.toThrow(`"${lost}" answers`);
  run.setReachable(lost, false);
  await expect(cleanRun(run, runId!)).rejects.toThrow(`--lost ${lost}`);
  await expect(cleanRun(run, runId!, { lost: 'neither' })).rejects.toThrow('must be one of the two clusters');
  // Clients may use the only copy that is left, so its regions must not reopen for a setting.
  const named = lost === 'old' ? [PURGE_HOLD] : [];
  const residues = named.flatMap((name) =>
    Array.from({ length: 2 }, () => ({ cluster: left, command: expect.stringContaining(name) })),
  );
  expect(await cleanRun(run, runId!, { lost, dropTargetTables: true })).toMatchObject({
    leaks: [],
    residues: [{ cluster: lost }, ...residues],
  });
  const { tables, peers, fileSystem } = run[left].state;
  expect([...tables.keys(), ...peers.keys()].toSorted()).toEqual(['shop:items', 'shop:orders', 'theirs']);
  expect(Object.keys(tables.get('shop:orders')!.attributes)).toEqual(named);
  expect(isFenced(run[left], 'shop:orders')).toBe(false);
  expect([...fileSystem.nodes.keys()].filter((path) => path.includes('.temporal-hbase'))).toEqual([]);

  run.setReachable(lost, true);
  expect(await cleanRun(run, runId!)).toMatchObject({ leaks: [] });
  expect([run[lost].state.peers.size, run[left].state.tables.has('shop:orders')]).toEqual([0, true]);
});

test('after a failback the standby comes back without a copy', async () => {
  const run = await replicate();
  loseSource(run);
  await failOver(run);
  await bringSourceBack(run);
  // A writer's delete of one version could uncover a surplus version that the repair has deleted, which blocks the gate.
  run.clients.stop();
  await run.send('failBack', { cutover: CUTOVER });
  await run.approve();
  await run.end();
  expect(readMoveOn(run.new)).toMatchObject({ to: 'old' });
  expect(readMoveOn(run.old)).toBeUndefined();

  startAgain(run, { acceptWarnings: ['target.earlier-copy'] });
  const { tables } = await run.until(({ phase }) => phase === 'replicating');
  expect([tables.map(({ phase }) => phase), run.countSteps('takeSnapshot')]).toEqual([['verified', 'verified'], 2]);
  await run.send('cancelMigration');
  await expect(run.end()).rejects.toThrow('cancelled');
  expect([isFenced(run.new, 'shop:orders'), readMoveOn(run.new)?.to]).toEqual([true, 'old']);
});

test('a failback that is refused for one table says how to fail back without that table', async () => {
  const run = await replicate({ input: { tables: ['shop:*'] } });
  run.clients.stop();
  loseSource(run);
  await failOver(run);
  await bringSourceBack(run);
  await run.settle(run.new.cluster.alterTable('shop:items', { attributes: { 'a.setting': '1' } }));
  await run.send('failBack', { cutover: CUTOVER });
  const { notices } = await run.until((status) => status.notices.some(({ failure }) => failure));
  expect(notices.at(-1)!.message).toMatch(/shop:items .* its schema or its state .*send failBack with \{"without"/s);
  await expect(run.send('failBack', { without: ['shop:other'] })).rejects.toThrow('has not moved shop:other');
  await expect(run.send('failBack', { without: ['shop:items', 'shop:orders'] })).rejects.toThrow('no table would');

  await run.send('failBack', { cutover: CUTOVER, without: ['shop:items'] });
  await run.approve();
  const { leftBehind, residues } = await run.end();
  expect([leftBehind, run.clients.homeOf('shop:orders'), run.clients.homeOf('shop:items')]).toEqual([
    [{ table: 'shop:items', by: 'ann' }],
    'old',
    'new',
  ]);
  expect([isFenced(run.old, 'shop:items'), isFenced(run.new, 'shop:items')]).toEqual([true, false]);
  expect(residues.map(({ command }) => command)).toContain('temporal-hbase unfence old shop:items');
});
