import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { test } from 'vitest';
import type { BackupReport } from '../../../workflows/contract/backup/back-up.ts';
import { runCli } from '../cli/run-cli.ts';
import { openBench, readFailure, runWorkflow } from '../support.ts';
import { useScenes } from '../way-back/scene.ts';
import { makeOwnRoots, runHdfs, waitForFiring } from './own-roots.ts';
import { untilLater } from './until-later.ts';

const openScene = useScenes();

test.concurrent('a set whose table has moved is unhealthy, and continues where its clients are', async ({ expect }) => {
  const { name: set, onOld, onNew, tables, migrate, ...scene } = await openScene('t');
  const [table] = tables as [string];
  const { sandbox } = await makeOwnRoots(scene.bench.sandbox, set);
  await using bench = await openBench(sandbox, set);
  const file = path.join(sandbox.stateDir, `${set}.yaml`);
  const command = async (...args: string[]) => {
    const { exitCode, stderr } = await runCli(bench, ['backup', ...args]);
    expect(exitCode, stderr).toBe(0);
  };
  const apply = async (cluster: string) => {
    const pointInTime = { window: '7d', every: '6h' };
    const described = { cluster, tables, root: 'own', schedule: { cron: '0 0 29 2 *' }, pointInTime };
    await writeFile(file, JSON.stringify({ sets: { [set]: described } }));
    await command('schedule', 'apply', file, '--yes');
  };
  const fire = async <T>(part: string) => {
    const id = `hbase-${part}/${set}`;
    const { info } = await bench.temporal.schedule.getHandle(id).describe();
    await command('schedule', 'run', set, '--only', part);
    return waitForFiring<T>(bench, { id, known: info.recentActions.length });
  };
  /** @returns an instant that the archive covers, with these rows written before it. */
  const writeAndArchive = async (shell: typeof onOld, rows: string) => {
    await untilLater(Date.now() + 5_000);
    await shell.run(`fill '${table}', 'd', ${rows}`);
    const instantMs = await untilLater(Date.now());
    await untilLater(instantMs + 5_000);
    await fire('archive');
    return new Date(instantMs).toISOString();
  };
  const begin = async () => {
    await untilLater((await fire<{ coveredToMs: number }>('archive')).coveredToMs + 5_000);
    return fire<BackupReport>('backup');
  };
  const restore = (suffix: string, which: object) =>
    runWorkflow(bench, 'restoreTables', { cluster: 'new', root: 'own', set, as: { suffix }, ...which });
  const readStatus = async () => (await runCli(bench, ['backup', 'status', file])).stdout;

  await apply('old');
  const { backupId } = await begin();
  const before = await writeAndArchive(onOld, '21..30');
  const operator = await migrate({ cutover: { switchClients: 'switch-writers', maxWritePause: '3m' } }, bench);
  await operator.approve();
  await bench.hbase.waitForMigration(operator.workflowId);
  expect(await operator.run('report')).toContain(`The set ${set} backs up`);

  const abandoned = await writeAndArchive(onNew, '31..40');
  expect(await readStatus()).toContain('Give it "cluster: new"');
  const refused = await readFailure(restore('_abandoned', { to: abandoned }));
  expect([refused.type, refused.message]).toEqual(['restore.instant', expect.stringMatching(/clients of .* new/)]);

  await apply('new');
  await begin();
  const after = await writeAndArchive(onNew, '41..50');
  expect(await readStatus()).not.toContain('Give it "cluster');
  await Promise.all([
    restore('_after', { to: after }),
    restore('_before', { to: before, backup: backupId, set: undefined }),
  ]);
  expect(await onNew.readCells(`${table}_after`)).toEqual(await onNew.readCells(table));
  expect(await onNew.readCells(`${table}_before`)).toEqual(await onOld.readCells(table));
  await command('schedule', 'delete', set, '--yes');
  const findLeaks = async () => (await bench.findNewLeaks()).filter((leak) => leak.includes(set));
  await expect.poll(findLeaks, { timeout: 60_000, interval: 1_000 }).toEqual([]);
});

test.concurrent('a root that can only be read restores an instant', async ({ expect }) => {
  const { name: set, onOld, onNew, tables, ...scene } = await openScene('t');
  const [table] = tables as [string];
  const { sandbox, uris } = await makeOwnRoots(scene.bench.sandbox, set);
  await using bench = await openBench(sandbox, set);
  const place = { cluster: 'old', root: 'own', set };
  const { coveredToMs } = await runWorkflow<{ coveredToMs: number }>(bench, 'archiveWals', { ...place, tables });
  await untilLater(coveredToMs + 5_000);
  await runWorkflow(bench, 'backUpTables', { ...place, tables });
  await untilLater(Date.now() + 5_000);
  await onOld.run(`fill '${table}', 'd', 21..30`);
  const instantMs = await untilLater(Date.now());
  await untilLater(instantMs + 5_000);
  await runWorkflow(bench, 'archiveWals', { ...place, tables });
  await runWorkflow(bench, 'stopArchive', place);
  await runHdfs(sandbox, 'hdfs', ['dfs', '-chown', '-R', 'vault', uris.own]);
  await runHdfs(sandbox, 'hdfs', ['dfs', '-chmod', '-R', '755', uris.own]);
  await expect(runHdfs(sandbox, 'hbase', ['dfs', '-touchz', `${uris.own}/mine`])).rejects.toThrow('Permission denied');

  await runWorkflow(bench, 'restoreTables', { ...place, cluster: 'new', to: new Date(instantMs).toISOString() });
  expect(await onNew.readCells(table)).toEqual(await onOld.readCells(table));
  expect((await bench.findNewLeaks()).filter((leak) => leak.includes('restoreTables'))).toEqual([]);
});

test.concurrent('a table with FIFO compaction is drilled', async ({ expect }) => {
  const { bench, name: set, onOld } = await openScene();
  const table = `${set}:fifo`;
  const policy = 'org.apache.hadoop.hbase.regionserver.compactions.FIFOCompactionPolicy';
  const settings = `'hbase.hstore.blockingStoreFiles' => '1000', 'hbase.hstore.defaultengine.compactionpolicy.class' => '${policy}'`;
  await onOld.run(
    `create '${table}', { NAME => 'd', TTL => 86400 }, { CONFIGURATION => { ${settings} } }`,
    `fill '${table}', 'd', 1..20`,
  );
  await runWorkflow(bench, 'backUpTables', { cluster: 'old', root: 'backups', set, tables: [table], digests: true });
  const drill = await runWorkflow(bench, 'testRestore', { cluster: 'new', root: 'backups', set });
  expect(drill).toMatchObject({ result: 'equal' });
});
