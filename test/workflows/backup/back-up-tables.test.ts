import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { BackupClient } from '../../../client/backup/backup-client.ts';
import { createRecordPaths } from '../../../activities/run-record/record-paths.ts';
import type { BackupReport } from '../../../workflows/contract/backup/back-up.ts';
import type { CatalogueSummary } from '../../../workflows/contract/backup/catalogue.ts';
import type { BackupAudit } from '../../../workflows/contract/backup/record.ts';
import type { CleanReport } from '../../../workflows/contract/notes.ts';
import type { RunOverview } from '../../../workflows/contract/both/run-overview.ts';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import { cliOn } from '../command-line.ts';
import { backUp, exportedFiles, holdAt, listLeft, PLACE, runIdOf, show, write } from './backup-site.ts';
import type { FileNode } from '../../model/files.ts';
import { type ModelEnvironment, type Site, startModelEnvironment } from '../model-environment.ts';
import { readFailure } from '../workflow-environment.ts';

let env: ModelEnvironment;
beforeAll(async () => {
  env = await startModelEnvironment();
});
afterAll(() => env.stop());

const MAIN = fileURLToPath(new URL('../../../client/main.ts', import.meta.url));
const REQUEST = { ...PLACE, tables: ['shop:*'], set: 'shop' };
const list = ({ run }: Site): Promise<CatalogueSummary> => run('listBackups', PLACE);

/** As one that is fencing it would have. @returns where its claim is */
async function claimForMigration({ source }: Site, table: string): Promise<string> {
  const { homeDir } = await source.cluster.readFacts();
  const path = createRecordPaths(`${homeDir}/.temporal-hbase`).claim(table);
  const claim = { formatVersion: 1, runId: 'fencing', workflowId: 'migrate-shop', table, at: new Date().toISOString() };
  await source.cluster.files.create(path, JSON.stringify(claim));
  return path;
}

/** What a root is without us: files and manifests. */
async function removeCatalogue({ source }: Site): Promise<void> {
  await source.cluster.files.remove(`${source.state.fileSystem.uri}/${PLACE.root}/.temporal-hbase`, {
    recursive: true,
  });
}

describe.concurrent('backUpTables', () => {
  test('a second backup copies only what is new, and both are listed as complete', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(['shop:a', 'shop:b']);
      const first = await site.run<BackupReport>('backUpTables', REQUEST);
      const before = exportedFiles(site, 'shop:b').length;
      write(site.source, 'shop:a', ['20', 'aa']);
      const second = await site.run<BackupReport>('backUpTables', REQUEST);
      expect(first).toMatchObject({ tables: ['shop:a', 'shop:b'], failed: [] });
      expect(second.newBytes).toBeLessThan(first.newBytes);
      expect(exportedFiles(site, 'shop:b').length).toBe(before);
      const { backups, damaged } = await list(site);
      // Of one second: then the order of their ids is chance.
      expect(new Map(backups.map(({ id, tables, failed }) => [id, [tables, failed]]))).toEqual(
        new Map([first, second].map(({ backupId }) => [backupId, [2, 0]])),
      );
      expect(damaged).toEqual([]);
      expect(listLeft(site.source)).toEqual([]);
      expect(await site.source.cluster.listSnapshots()).toEqual([]);
    });
  });

  test('two starts under one name make one backup, and a failed backup can be started again', async () => {
    await env.withWorld(async (site) => {
      const client = new BackupClient({ client: env.temporal.client, taskQueue: site.taskQueue });
      const name = `nightly-${site.taskQueue}`.slice(0, 100);
      const start = () => client.startOperation('backUpTables', REQUEST, { name });
      const failed = await start();
      await expect(client.waitForOperation(failed)).rejects.toMatchObject({
        cause: { message: expect.stringContaining('matches no table') },
      });
      await site.addTables(['shop:a']);
      const [first, second] = [await start(), await start()];
      expect([failed, first, second].map(({ isOlder }) => isOlder)).toEqual([false, false, true]);
      const report = await client.waitForOperation(first);
      const later = await start();
      expect(later).toEqual(second);
      expect(await client.waitForOperation(later)).toEqual(report);
      expect((await list(site)).backups).toHaveLength(1);
      const other = { ...REQUEST, set: 'other' };
      await expect(client.startOperation('backUpTables', other, { name })).rejects.toMatchObject({
        code: 'request.invalid',
        message: expect.stringContaining('another request') as string,
      });
      await expect(client.startOperation('backUpTables', REQUEST, { name: 'a b' })).rejects.toMatchObject({
        code: 'request.invalid',
      });
    });
  });

  test('each file is read once: a backup of an unchanged table reads none, and verify reads them all', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(['shop:a']);
      const read: unknown[] = [];
      site.faults.decide = ({ verb }) => {
        if (verb === 'jobs.ensure' || verb === 'runCopier') read.push(verb);
        return { kind: 'none' };
      };
      const first = await show(site, await backUp(site, { digests: true }));
      const { files = 0, bytes = 0 } = first.record.tables[0] ?? {};
      expect(first.record.tables[0]?.read).toEqual({ files, bytes });
      expect(read.splice(0)).toHaveLength(1);
      const second = await backUp(site, { digests: true });
      expect((await show(site, second)).record.tables[0]).toMatchObject({ files, read: { files: 0, bytes: 0 } });
      expect(read).toEqual([]);
      write(site.source, 'shop:a', ['20', 'aa']);
      const third = await backUp(site, { digests: true });
      expect((await show(site, third)).record.tables[0]).toMatchObject({ files, read: { files: 1 } });

      const [[path, node]] = exportedFiles(site, 'shop:a') as [[string, FileNode]];
      node.payload = [];
      const audit = await site.run<BackupAudit>('verifyBackup', { ...PLACE, backup: second, by: 'ann' });
      expect(audit.damaged).toEqual([
        expect.stringMatching(`${path.split('/').at(-1)} does not hold what was recorded`),
      ]);
    });
  });

  test('an exported file with the right length but other cells is found by its digest', async () => {
    await env.withWorld(async (site) => {
      site.source.state.traits.version = '2.4.17';
      await site.addTables(['shop:a']);
      await backUp(site);
      for (const [, node] of exportedFiles(site, 'shop:a')) node.payload = [];
      // Whoever does not know them reads them.
      await removeCatalogue(site);
      const failure = await readFailure(await site.launch('backUpTables', REQUEST));
      expect([failure.type, failure.message]).toEqual([
        'backup.failed',
        expect.stringContaining('Move what differs out of'),
      ]);
    });
  });

  test('every file gets its digest, even if the request asks for none', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(['shop:a']);
      const { record } = await show(site, await backUp(site, { digests: false }));
      expect(record.tables[0]?.read?.files).toBe(2);
    });
  });

  test('if one table cannot be backed up, the others still are, and the run fails as partial', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(['shop:a', 'shop:b']);
      await site.source.cluster.alterTable('shop:b', { readOnly: true });
      const claim = await claimForMigration(site, 'shop:b');
      const failure = await readFailure(await site.launch('backUpTables', REQUEST));
      expect([failure.type, failure.message]).toEqual(['backup.partial', expect.stringContaining('shop:b')]);
      expect(failure.details?.at(-1)).toMatchObject({ tables: ['shop:a'] });
      expect((await list(site)).backups).toMatchObject([{ tables: 1, failed: 1 }]);
      await site.source.cluster.files.remove(claim);
      expect(listLeft(site.source)).toEqual([]);
    });
  });

  test('a READONLY table that no migration has claimed is backed up with its rows', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(['shop:a']);
      await site.source.cluster.alterTable('shop:a', { readOnly: true });
      const { record } = await show(site, await backUp(site));
      expect(record.tables).toMatchObject([{ table: 'shop:a' }]);
      expect(exportedFiles(site, 'shop:a').length).toBeGreaterThan(0);
    });
  });

  test.each([
    ['an unknown cluster', { cluster: 'nowhere' }, 'request.invalid', 'old, new'],
    ['an unknown root', { root: 'attic' }, 'request.invalid', 'backups'],
    ['a pattern that matches no table', { tables: ['none:*'] }, 'request.invalid', 'none:*'],
    ['an unknown field', { tabels: ['x'] }, 'request.invalid', 'tables'],
  ])('%s is refused with the valid choices, and nothing is written', async (_title, change, type, part) => {
    await env.withWorld(async (site) => {
      await site.addTables(['shop:a']);
      const failure = await readFailure(await site.launch('backUpTables', { ...REQUEST, ...change }));
      expect([failure.type, failure.message]).toEqual([type, expect.stringContaining(part)]);
      expect(listLeft(site.source)).toEqual([]);
    });
  });

  test('a root with backups of another cluster is refused, unless the request allows it', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(['shop:a']);
      await backUp(site);
      site.target.state.namespaces.add('shop');
      await site.target.cluster.createTable({ table: 'shop:a', families: [{ name: 'd' }], splitKeys: [] });
      const fromNew = { ...REQUEST, cluster: 'new' };
      const words = ['backup', 'now', '--cluster', 'new', '--root', PLACE.root, '--tables', 'shop:a', '--wait'];
      const { exitCode, stderr } = await cliOn(env.plain, site.taskQueue)(words);
      expect([exitCode, stderr]).toEqual([16, expect.stringContaining('root.other-cluster')]);
      expect(stderr).not.toContain('writable');
      const [, advised] = /add this to the command: `(.+)`/.exec(stderr) ?? [];
      const variables = { TEMPORAL_ADDRESS: env.temporal.address, TEMPORAL_HBASE_TASK_QUEUE: site.taskQueue };
      const line = ['bash', '-c', `"$@" ${advised}`, 'bash', process.execPath, MAIN, ...words];
      await runProgramOrFail(line, { timeoutMs: 60_000, env: { ...process.env, ...variables } });
      // The root knows the cluster from then on.
      expect((await site.run<BackupReport>('backUpTables', fromNew)).tables).toEqual(['shop:a']);
    });
  });

  test('a backup that is cancelled before it is sealed leaves nothing behind', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(['shop:a']);
      const held = holdAt(site, { cluster: 'old', verb: 'describeSnapshot' });
      const handle = await site.launch('backUpTables', REQUEST);
      await held.seen();
      await handle.cancel();
      held.release();
      await expect(handle.result()).rejects.toThrow(/cancel/i);
      expect((await list(site)).backups).toEqual([]);
      expect(listLeft(site.source)).toEqual([]);
      expect(await site.source.cluster.listSnapshots()).toEqual([]);
    });
  });

  test('after a termination during the seal, cleanRun leaves no backup, no lease and no snapshot', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(['shop:a']);
      const held = holdAt(site, { cluster: 'old', verb: 'describeSnapshot' });
      const handle = await site.launch('backUpTables', REQUEST);
      await held.seen();
      const runId = await runIdOf(handle);
      await handle.terminate('as somebody does in the UI');
      held.release();
      const cleaned = await site.run<CleanReport>('cleanRun', { runId });
      expect(cleaned).toMatchObject({ outcome: 'undone', leaks: [] });
      expect(listLeft(site.source)).toEqual([]);
      expect(await site.source.cluster.listSnapshots()).toEqual([]);
    });
  });

  test('`leaks` lists a snapshot that appears after its run has ended, and cleanRun removes it', async () => {
    await env.withWorld(async (site) => {
      const { cluster } = site.source;
      await site.addTables(['shop:a']);
      const handle = await site.launch('backUpTables', REQUEST);
      await handle.result();
      const late = `thb_${await runIdOf(handle)}_default_late_0`;
      for (const name of [late, 'thb_other1_default_a_0', 'nightly']) await cluster.takeSnapshot(name, 'shop:a');
      const runId = await runIdOf(handle);
      const leaks = await site.run<RunOverview[]>('findLeaks', { runId });
      expect(leaks.flatMap(({ notes }) => notes.map(({ subject }) => subject))).toEqual([late]);
      const cleaned = await site.run<CleanReport>('cleanRun', { runId });
      expect(cleaned).toMatchObject({ leaks: [], settled: [{ kind: 'snapshot', subject: late }] });
      const left = (await cluster.listSnapshots()).map(({ name }) => name);
      expect(new Set(left)).toEqual(new Set(['nightly', 'thb_other1_default_a_0']));
    });
  });

  test('verify: names a file that is gone, and list shows the backup as damaged', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(['shop:a']);
      const backup = await backUp(site);
      const sound = await site.run<BackupAudit>('verifyBackup', { ...PLACE, backup });
      expect(sound).toMatchObject({ id: backup, damaged: [] });
      expect(sound.files).toBeGreaterThan(0);
      const [gone] = exportedFiles(site, 'shop:a')[0]!;
      site.source.state.fileSystem.nodes.delete(gone);
      const audit = await site.run<BackupAudit>('verifyBackup', { ...PLACE, backup, by: 'ann' });
      expect(audit.damaged).toEqual([expect.stringContaining(gone.split('/').at(-1)!)]);
      expect((await list(site)).backups).toMatchObject([{ id: backup, damaged: 1 }]);
    });
  });

  test('keep: the protection stays in the catalogue until it is removed', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(['shop:a']);
      const backup = await backUp(site);
      await site.run('keepBackup', { ...PLACE, backup, reason: 'audit of 2026', by: 'ann' });
      expect((await show(site, backup)).keptFor).toBe('audit of 2026');
      expect(await site.run('keepBackup', { ...PLACE, backup, by: 'ann' })).toEqual({
        changed: true,
        keptBefore: 'audit of 2026',
      });
      expect((await show(site, backup)).keptFor).toBeUndefined();
    });
  });
});
