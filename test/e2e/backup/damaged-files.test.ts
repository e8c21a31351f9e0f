import { expect, test } from 'vitest';
import { newNamespace } from '../hbase/open-clusters.ts';
import { openPlainClient } from '../plain-client.ts';
import { openBench, readFailure, runWorkflow, sharedSandbox } from '../support.ts';
import { withCopyJobs } from '../with-copy-jobs.ts';
import { makeOwnRoots } from './own-roots.ts';

/** A table of two regions on `old`, with one backup. */
async function backUpTable(choose = async (sandbox) => sandbox) {
  const set = newNamespace();
  const table = `${set}:t`;
  const stack = new AsyncDisposableStack();
  const { sandbox, uris } = await makeOwnRoots(sharedSandbox(), set);
  const shell = stack.use(openPlainClient(sandbox.clusters.old));
  const bench = stack.use(await openBench(await choose(sandbox), set));
  await shell.run(
    `create_namespace '${set}'; create '${table}', 'd', "a \\u00fc", SPLITS => ['r050']`,
    `fill '${table}', 'd', 1..100, 'value'; fill '${table}', "a \\u00fc", 1..2`,
  );
  const place = { cluster: 'old', root: 'own' };
  const request = { ...place, set, tables: [table] };
  const { backupId } = await runWorkflow(bench, 'backUpTables', request);
  const verify = async () => (await runWorkflow(bench, 'verifyBackup', { ...place, backup: backupId })).damaged;
  const cells = await shell.readCells(table);
  const rootFiles = `${uris.own}/archive/data/${set}/t/*/d/*`;
  return Object.assign(stack, { set, table, shell, bench, request, verify, cells, rootFiles });
}

test.each([
  ['the agent', undefined],
  ['a job', withCopyJobs],
])('a changed value in the root is found by %s and never restored, and a backup repairs it', async (_who, choose) => {
  await using site = await backUpTable(choose);
  const { table, shell, bench, request, verify, cells } = site;
  expect(await verify()).toEqual([]);
  await shell.run(`change_bytes '${site.rootFiles}', 'value77', 'value78'`);

  // The cluster has every file, so only a drill needs the root's.
  const beside = await runWorkflow(bench, 'restoreTables', { ...request, as: { suffix: '_back' } });
  expect(beside.tables).toMatchObject([{ compared: 'equal', copiedBytes: 0 }]);
  expect(await shell.readCells(`${table}_back`)).toEqual(cells);
  const drill = await readFailure(runWorkflow(bench, 'testRestore', { cluster: 'old', root: 'own', set: site.set }));
  expect(drill.message).toContain('does not hold what was recorded');
  expect(await verify()).toEqual([expect.stringContaining('does not hold what was recorded')]);

  await runWorkflow(bench, 'backUpTables', request);
  expect(await verify()).toEqual([]);
  await runWorkflow(bench, 'restoreTables', { ...request, cluster: 'new' });
  await using onNew = openPlainClient(sharedSandbox().clusters.new);
  expect(await onNew.readCells(table)).toEqual(cells);

  await shell.run(`change_bytes '${site.rootFiles}', 'value11', 'value12'`);
  await onNew.run(`disable '${table}'; drop '${table}'`, `remove_archived_files '${table}'`);
  const refused = await readFailure(runWorkflow(bench, 'restoreTables', { ...request, cluster: 'new' }));
  expect(refused.type).toBe('backup.damaged');
  expect(await onNew.run(`plain_admin.tableExists(table_name('${table}'))`)).toBe('false');
});

test('a restore over a table repairs its damaged file, and one beside it is refused', async () => {
  await using site = await backUpTable();
  const { set, table, shell, bench, request, cells } = site;
  const files = `${sharedSandbox().clusters.old.rootDir}/data/${set}/t/*/d/*`;
  await shell.run(`disable '${table}'`, `change_bytes '${files}', 'value77', 'value78'`, `enable '${table}'`);
  await shell.run(`clear_block_cache '${table}'`);
  expect(await shell.readCells(table).catch(() => 'unreadable')).not.toEqual(cells);

  const beside = await readFailure(runWorkflow(bench, 'restoreTables', { ...request, as: { suffix: '_back' } }));
  expect([beside.type, beside.message]).toEqual(['restore.differs', expect.stringContaining('--overwrite')]);
  await runWorkflow(bench, 'restoreTables', { ...request, overwrite: true });
  expect(await shell.readCells(table)).toEqual(cells);
});
