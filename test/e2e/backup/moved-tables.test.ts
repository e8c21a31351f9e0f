import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { ScheduleNotFoundError } from '@temporalio/client';
import { test } from 'vitest';
import type { BackupReport } from '../../../workflows/contract/backup/back-up.ts';
import { followSetAdvice } from '../../support/follow-set-advice.ts';
import { runCli } from '../cli/run-cli.ts';
import { type Bench, openBench, readFailure, runWorkflow } from '../support.ts';
import { ACCEPTED_BESIDE_OTHERS, useScenes } from '../way-back/scene.ts';
import { makeOwnRoots, runHdfs, waitForFiring } from './own-roots.ts';
import { untilLater } from './until-later.ts';

const openScene = useScenes();

async function runBackupCommand(bench: Bench, ...args: string[]): Promise<void> {
  const { exitCode, stderr } = await runCli(bench, ['backup', ...args]);
  if (exitCode !== 0) throw new Error(`backup ${args.join(' ')} has exited with ${exitCode}: ${stderr}`);
}

async function firePart<T>(bench: Bench, set: string, part: string): Promise<T> {
  const id = `hbase-${part}/${set}`;
  const { info } = await bench.temporal.schedule.getHandle(id).describe();
  await runBackupCommand(bench, 'schedule', 'run', set, '--only', part);
  return waitForFiring<T>(bench, { id, known: info.recentActions.length });
}

test.concurrent('during two waves, each table is backed up where it is in use', async ({ expect, onTestFinished }) => {
  const { name: set, onOld, onNew, tables, migrate, ...scene } = await openScene('a', 'b');
  const [first, second] = tables as [string, string];
  const { sandbox } = await makeOwnRoots(scene.bench.sandbox, set);
  await using bench = await openBench(sandbox, set);
  const file = path.join(sandbox.stateDir, `${set}.yaml`);
  const apply = async (text: string) => {
    await writeFile(file, text);
    await runBackupCommand(bench, 'schedule', 'apply', file, '--yes');
  };
  const readStatus = async () => (await runCli(bench, ['backup', 'status', file])).stdout;
  const expectRestored = async (cluster: 'old' | 'new', held: string[], suffix: string) => {
    const [shell, name] = cluster === 'old' ? [onOld, set] : [onNew, `${set}-new`];
    await shell.run(...held.map((table) => `fill '${table}', 'd', ${suffix}1..${suffix}9`));
    expect((await firePart<BackupReport>(bench, name, 'backup')).tables).toEqual(held);
    const namespace = `${set}_${suffix}`;
    await runWorkflow(bench, 'restoreTables', { cluster, root: 'own', set: name, as: { namespace } });
    for (const table of held)
      expect(await shell.readCells(table.replace(set, namespace))).toEqual(await shell.readCells(table));
  };
  const cutover = { switchClients: 'switch-writers' };
  onTestFinished(() => deleteSchedules(scene.bench, set));

  await apply(
    `sets:\n  ${set}:\n    cluster: old\n    tables: ['${set}:*']\n    root: own\n    schedule: { cron: '0 0 29 2 *' }\n`,
  );
  await firePart(bench, set, 'backup');
  const wave = await migrate({ cutover }, bench);
  await wave.until('the gate', ({ canCutOver }) => canCutOver);
  await wave.run('without', '--tables', second);
  await wave.approve();
  await bench.hbase.waitForMigration(wave.workflowId);
  const advice = await readStatus();
  expect(advice).toContain(`ERROR: the clients of ${first} were moved to new`);
  await apply(followSetAdvice(await readFile(file, 'utf8'), advice));
  await Promise.all([expectRestored('old', [second], '3'), expectRestored('new', [first], '4')]);
  expect(await readStatus()).not.toContain('ERROR');

  const acceptWarnings = [...ACCEPTED_BESIDE_OTHERS, 'target.earlier-copy'];
  const last = await migrate({ name: `${set}-2`, tables: [second], cutover, acceptWarnings }, bench);
  await last.approve();
  await bench.hbase.waitForMigration(last.workflowId);
  await expectRestored('new', tables, '5');
  const status = await readStatus();
  expect(status).not.toContain('ERROR');
  const [, retire = ''] = /retire it: `npx temporal-hbase backup (.+?)`/.exec(status) ?? [];
  await runBackupCommand(bench, ...retire.split(' '), '--yes');
  await expect(bench.temporal.schedule.getHandle(`hbase-backup/${set}`).describe()).rejects.toThrow(/not found/i);
});

async function deleteSchedules({ temporal }: Bench, set: string): Promise<void> {
  for await (const { scheduleId } of temporal.schedule.list()) {
    if (!scheduleId.startsWith(`hbase-backup/${set}`)) continue;
    await temporal.schedule
      .getHandle(scheduleId)
      .delete()
      .catch((error: unknown) => {
        // The list lags behind a deletion.
        if (!(error instanceof ScheduleNotFoundError)) throw error;
      });
  }
}

test.concurrent('a set whose table has moved is unhealthy, and continues on the new cluster', async ({ expect }) => {
  const { name: set, onOld, onNew, tables, migrate, ...scene } = await openScene('t');
  const [table] = tables as [string];
  const { sandbox } = await makeOwnRoots(scene.bench.sandbox, set);
  await using bench = await openBench(sandbox, set);
  const file = path.join(sandbox.stateDir, `${set}.yaml`);
  const command = (...args: string[]) => runBackupCommand(bench, ...args);
  const apply = async (cluster: string) => {
    const pointInTime = { window: '7d', every: '6h' };
    const described = { cluster, tables, root: 'own', schedule: { cron: '0 0 29 2 *' }, pointInTime };
    await writeFile(file, JSON.stringify({ sets: { [set]: described } }));
    await command('schedule', 'apply', file, '--yes');
  };
  const fire = <T>(part: string) => firePart<T>(bench, set, part);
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
  const operator = await migrate({ cutover: { switchClients: 'switch-writers' } }, bench);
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
  expect(await onNew.readCells(`${table}_before`)).toEqual(await onOld.readMovedCells(table));
  await command('schedule', 'delete', set, '--yes');
  const findLeaks = async () => (await bench.findNewLeaks()).filter((leak) => leak.includes(set));
  await expect.poll(findLeaks, { timeout: 60_000, interval: 1_000 }).toEqual([]);
});

test.concurrent('a restore to an instant works from a read-only root', async ({ expect }) => {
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
