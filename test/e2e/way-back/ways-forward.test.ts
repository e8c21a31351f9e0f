import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { test } from 'vitest';
import { parseDocument } from 'yaml';
import { runCli } from '../cli/run-cli.ts';
import { openBench } from '../support.ts';
import { isOfferedFrom } from './operator.ts';
import { hasBlocker, useScenes } from './scene.ts';

const openScene = useScenes();
const CUTOVER = { switchClients: 'switch-writers', maxWritePause: '3m' };
const isWaiting = ({ phase }) => phase === 'awaiting-approval';

test.concurrent('new tables and a new family move with a cutover and with its rollback', async ({ expect }) => {
  const { bench, name, onOld, onNew, migrate } = await openScene('week1');
  const tables = [1, 2, 3].map((week) => `${name}:week${week}`);
  const [first, second, third] = tables as [string, string, string];
  const operator = await migrate({ cutover: { ...CUTOVER, rollbackWindow: '1h' } });
  await operator.until('the gate', ({ canCutOver }) => canCutOver);
  await onOld.run(`create '${second}', 'd'; fill '${second}', 'd', 1..5`);
  const blocked = await operator.until('the new table', hasBlocker('not-replicated', second));
  expect(blocked.canCutOver).toBe(false);
  await operator.run('retry', second);
  await operator.approve();
  await operator.until('the way back', isOfferedFrom('new'));

  await onOld.run(`alter '${first}', { NAME => 'M' }`);
  await onNew.run(
    `alter '${first}', { NAME => 'M' }; fill '${first}', 'M', 1..10`,
    `create '${third}', 'd'; fill '${third}', 'd', 1..5`,
  );
  await operator.until('the new family', hasBlocker('schema-changed', first));
  await operator.until('the newest table', hasBlocker('not-replicated', third));
  await operator.run('rollback');
  expect((await operator.until('the wait for a person', isWaiting)).canCutOver).toBe(false);
  const askedMs = Date.now();
  await operator.run('retry', first);
  // While a table is copied, the run refuses the retry of another.
  const isNewCopy = ({ table, phase, since }) => table === first && phase === 'verified' && Date.parse(since) > askedMs;
  await operator.until('the new copy', (status) => status.tables.some(isNewCopy));
  await operator.run('retry', third);
  await operator.approve();
  await operator.until('the way forward', isOfferedFrom('old'));
  await operator.run('complete');
  expect(await bench.hbase.waitForMigration(operator.workflowId)).toMatchObject({ phase: 'done', leaks: [] });
  const [back, left] = await Promise.all(
    [onOld.readCells, onNew.readMovedCells].map((read) => Promise.all(tables.map(read))),
  );
  expect(back).toEqual(left);
  expect(back!.map((cells) => cells.length)).toEqual([30, 5, 5]);
});

test.concurrent('a rollback brings a bulk load that is compacted and too large for a repair', async ({ expect }) => {
  const { bench, onOld, onNew, tables, migrate } = await openScene('t');
  const [table] = tables as [string];
  const operator = await migrate({ cutover: { ...CUTOVER, rollbackWindow: '1h' } });
  await operator.approve();
  await operator.until('the way back', isOfferedFrom('new'));
  await onNew.run(`load_rows '${table}', 100_001..160_000, 'loaded'`, `major_compact '${table}'`);
  await operator.until('the load', hasBlocker('bulk-load', table));
  // The cleaner needs five minutes for what is done here.
  await onNew.run(`close_compacted_files '${table}'`, `remove_archived_files '${table}'`);

  await operator.run('rollback');
  await operator.until('the wait for a person', isWaiting);
  await operator.run('retry', table);
  await operator.approve();
  await operator.until('the way forward', isOfferedFrom('old'));
  await operator.run('complete');
  expect(await bench.hbase.waitForMigration(operator.workflowId)).toMatchObject({ phase: 'done', leaks: [] });
  const [back, left] = await Promise.all([onOld.readCells(table), onNew.readMovedCells(table)]);
  expect([back.length, back.join() === left.join()]).toEqual([60_020, true]);
});

test.concurrent('a write to the fenced source is a conflict, even after its WAL is gone', async ({ expect }) => {
  const { bench, onOld, tables, migrate } = await openScene('loaded', 'written');
  const [loaded, written] = tables as [string, string];
  const operator = await migrate({ cutover: { ...CUTOVER, rollbackWindow: '1h' } });
  await operator.approve();
  await operator.until('the way back', isOfferedFrom('new'));
  await onOld.run(
    `load_rows '${loaded}', 21..22, 'stray'`,
    `set_read_only '${written}', false; fill '${written}', 'd', 21..22, 'stray'`,
  );

  await operator.run('rollback');
  const { blockers } = await operator.until('the wait for a person', isWaiting);
  const conflicts = blockers.filter(({ message }) => message.startsWith('conflict: ')).map(({ table }) => table);
  expect(new Set(conflicts)).toEqual(new Set(tables));
  for (const table of tables) await operator.run('retry', table, '--repair');
  await operator.approve();
  await operator.until('the way forward', isOfferedFrom('old'));
  await operator.run('complete');
  expect(await bench.hbase.waitForMigration(operator.workflowId)).toMatchObject({ phase: 'done', leaks: [] });
  expect((await Promise.all(tables.map(onOld.readCells))).map(({ length }) => length)).toEqual([20, 20]);
});

test.concurrent('with the source and its workflow lost, clean frees the standby', async ({ expect }) => {
  const { bench, name, onNew, tables, replicate } = await openScene('t');
  const { workflowId } = await replicate();
  const { runId } = await bench.hbase.readStatus(workflowId);
  await bench.temporal.workflow.getHandle(workflowId).terminate();
  const { sandbox } = bench;
  const clusters = parseDocument(await readFile(sandbox.clustersFile, 'utf8'));
  clusters.deleteIn(['clusters', 'old']);
  clusters.delete('commands');
  const file = path.join(sandbox.stateDir, `clusters-${name}.yaml`);
  await writeFile(file, String(clusters), { mode: 0o600 });
  const environment = { ...sandbox.environment, TEMPORAL_HBASE_CLUSTERS: file };
  await using alone = await openBench({ ...sandbox, environment }, name);
  const countPeers = () =>
    onNew.run(`plain_admin.listReplicationPeers.count { |one| one.getPeerId.include?('${runId}') }`);
  expect(await countPeers()).not.toBe('0');

  const refused = await runCli(alone, ['clean', runId!, '--yes']);
  expect(refused.stderr).toContain('--lost old');
  const cleaned = await runCli(alone, ['clean', runId!, '--yes', '--lost', 'old']);
  expect(cleaned.exitCode, cleaned.stderr).toBe(0);
  expect([await countPeers(), (await onNew.readCells(tables[0]!)).length]).toEqual(['0', 20]);

  expect((await runCli(bench, ['clean', runId!, '--yes'])).exitCode).toBe(0);
  expect((await bench.findNewLeaks()).filter((leak) => leak.includes(runId!))).toEqual([]);
});

test.concurrent("a write that passes an application's fence arrives under the table's new name", async ({ expect }) => {
  const { name, onOld, onNew, tables, migrate, openBenchWithNoop } = await openScene('t');
  const [table, as] = [tables[0]!, `${name}:u`];
  await using own = await openBenchWithNoop();
  const cutover = { fence: 'command', fenceCommand: 'noop', maxWritePause: '3m' };
  const operator = await migrate({ tables: [{ table, as }], cutover }, own);
  await operator.approve();
  await operator.until('the switch', hasBlocker('clients'));

  await onOld.run(`put '${table}', 'late', 'd:q', 'v', 1000`, `deleteall '${table}', 'r001'`);
  await operator.run('switched');
  expect(await own.hbase.waitForMigration(operator.workflowId)).toMatchObject({ phase: 'done', leaks: [] });
  expect(await onNew.readCells(as)).toEqual(await onOld.readMovedCells(table));
  expect(await onNew.run(`plain_admin.listTableNamesByNamespace('${name}').map(&:to_s).join(' ')`)).toBe(as);
});
