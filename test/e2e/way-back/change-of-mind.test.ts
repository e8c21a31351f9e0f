import { expect, test } from 'vitest';
import { ACCEPTED } from '../support.ts';
import { isOfferedFrom } from './operator.ts';
import { hasBlocker, useScenes } from './scene.ts';

const openScene = useScenes();

test('a wave changes its tables and gets a window at the gate, and is rolled back', { timeout: 900_000 }, async () => {
  const { bench, onOld, onNew, name, tables, migrate } = await openScene('kept', 'dropped');
  const [kept, dropped, added] = [tables[0]!, tables[1]!, `${name}:added`];
  const acceptWarnings = [...ACCEPTED, 'cluster.regions-in-transition', 'peer.buffers'];
  const run = await migrate({ acceptWarnings, cutover: { switchClients: 'switch-writers' } });
  await run.until('the gate', ({ canCutOver }) => canCutOver);

  // The guard has just been started, so the drop meets its warm-up.
  await onOld.run(`disable '${dropped}'; drop '${dropped}'`, `create '${added}', 'd'; fill '${added}', 'd', 1..5`);
  await run.until('the dropped table', hasBlocker('table-dropped', dropped));
  await run.run('without', '--tables', dropped);
  await run.until('the new table', hasBlocker('not-replicated'));
  await run.run('retry', added);
  await run.until('the gate of the new wave', ({ canCutOver, tables: rows }) => canCutOver && rows.length === 3);

  const advice = /no way back to old → to keep one, .*temporal-hbase tune \S+ (.+)$/m.exec(await run.run('status'));
  const window = advice![1]!.split(' ');
  const refused = await run.refuse('tune', ...window);
  expect(refused).toMatchObject({ exitCode: 5, stderr: expect.stringContaining('For a rollback: ') });
  const accepted = /--accept-warnings \S+/.exec(refused.stderr)![0].split(' ');
  expect(await run.run('tune', ...window, ...accepted)).toMatch(/rollback window 2 d.*new keeps the WALs/s);
  await run.approve();
  await run.until('the way back', isOfferedFrom('new'));

  for (const table of [kept, added])
    await onNew.run(`fill '${table}', 'd', 4..30, 'new'; deleteall '${table}', 'r002'`);
  const written = [await onNew.readCells(kept), await onNew.readCells(added)];
  await run.run('rollback');
  await run.approve();
  await run.until('the way forward', isOfferedFrom('old'));
  expect(written.map(({ length }) => length)).toEqual([29, 29]);
  expect([await onOld.readCells(kept), await onOld.readCells(added)]).toEqual(written);
  await onOld.run(`fill '${kept}', 'd', 31..31`, `fill '${added}', 'd', 31..31`);

  await run.run('complete');
  const { leaks, moves } = await bench.hbase.waitForMigration(run.workflowId);
  expect([leaks, moves![0]!.cutovers.map(({ outcome }) => outcome)]).toEqual([[], ['cut-over']]);
  expect(await bench.findNewLeaks()).toEqual([]);
});
