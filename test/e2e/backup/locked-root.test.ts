import path from 'node:path';
import { expect, test } from 'vitest';
import { JRUBY } from '../../../activities/hbase/jruby.ts';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import { loadTables } from '../../../sandbox/index.ts';
import type { BackupReport } from '../../../workflows/contract/backup/back-up.ts';
import type { ExpiryReport } from '../../../workflows/contract/backup/expiry.ts';
import { newNamespace, openClusters } from '../hbase/open-clusters.ts';
import { type Bench, openBench, runWorkflow, sharedSandbox } from '../support.ts';
import { makeOwnRoots, runHdfs, setInClustersFile } from './own-roots.ts';

const PLACE = { cluster: 'old', root: 'own' };
const EXPIRY = { ...PLACE, keep: { last: 1 }, grace: '0s' };

const backUp = async (bench: Bench, table: string): Promise<string> =>
  (await runWorkflow<BackupReport>(bench, 'backUpTables', { ...PLACE, tables: [table], digests: true })).backupId;

function asOwner(...words: string[]): Promise<string> {
  const hbase = path.join(sharedSandbox().clusters.old.binDir, 'hbase');
  const script = path.join(import.meta.dirname, 'bucket-owner.rb');
  return runProgramOrFail([hbase, ...JRUBY, script, ...words], { timeoutMs: 120_000 });
}

async function expectWaiting(bench: Bench, id: string): Promise<void> {
  const { expired, decisions } = await runWorkflow<ExpiryReport>(bench, 'expireBackups', EXPIRY);
  expect(expired).toEqual([]);
  expect(decisions).toContainEqual(
    expect.objectContaining({ id, action: 'keep', reason: expect.stringContaining('locked until') }),
  );
}

test('a root with files of another user allows backups and drills, and expiry waits for their return', async () => {
  const namespace = newNamespace();
  const table = `${namespace}:t`;
  const { sandbox, uris } = await makeOwnRoots(sharedSandbox(), namespace);
  await setInClustersFile(sandbox, ['storageRoots', 'own', 'lockedFor'], '30d');
  await using bench = await openBench(sandbox, namespace);
  await using opened = openClusters(sandbox.clustersFile);
  const cluster = opened.cluster('old');
  const asSuperuser = (...words: string[]) => runHdfs(sandbox, 'hdfs', ['dfs', ...words, uris.own]);
  await loadTables(sandbox.clusters.old, [{ name: table, rows: 100 }]);
  const first = await backUp(bench, table);
  expect(await cluster.readFolderRights(uris.own)).toMatchObject({
    posix: { owner: 'hbase', mode: '755' },
    isOpenToAll: true,
  });

  // Everyone may add to a folder, and only the owner of a file may remove it.
  const listed = (await runHdfs(sandbox, 'hdfs', ['dfs', '-ls', '-R', uris.own])).split('\n');
  const folders = listed.filter((line) => line.startsWith('d')).map((line) => line.slice(line.lastIndexOf(' ') + 1));
  await asSuperuser('-setfacl', '-R', '-m', 'user:hbase:rwx,default:user:hbase:rwx');
  await asSuperuser('-chown', '-R', 'vault');
  await asSuperuser('-chmod', '-R', 'a-w');
  await asSuperuser('-chmod', '1777', ...folders);
  await expect(cluster.files.remove(`${uris.own}/archive`, { recursive: true })).rejects.toThrow(/sticky bit/);
  const cut = ['dfs', '-truncate', '0', `${uris.own}/.temporal-hbase/root.json`];
  await expect(runHdfs(sandbox, 'hbase', cut)).rejects.toThrow(/Permission denied/);
  await cluster.putRow(table, { row: '00', family: 'a', qualifier: 'q', value: '00' });
  await backUp(bench, table);
  expect(await runWorkflow(bench, 'testRestore', { ...PLACE, cluster: 'new', backup: first })).toMatchObject({
    result: 'equal',
  });
  await expectWaiting(bench, first);

  await asSuperuser('-chown', '-R', 'hbase');
  await asSuperuser('-chmod', '700');
  expect(await cluster.readFolderRights(`${uris.own}/archive`)).toMatchObject({ isOpenToAll: false });
  await setInClustersFile(sandbox, ['storageRoots', 'own', 'lockedFor'], '1s');
  await bench.replaceWorker();
  await runWorkflow(bench, 'testRestore', { ...PLACE, cluster: 'new' });
  expect(await runWorkflow(bench, 'expireBackups', EXPIRY)).toMatchObject({ expired: [first] });
  expect(await bench.findNewLeaks()).toEqual([]);
});

test('backups in a bucket with Object Lock can be recovered after someone has deleted everything', async () => {
  const bucket = newNamespace().replaceAll('_', '-');
  const namespace = newNamespace();
  const table = `${namespace}:t`;
  const { sandbox } = await makeOwnRoots(sharedSandbox(), namespace);
  await asOwner('create', bucket);
  await setInClustersFile(sandbox, ['storageRoots', 'own', 'uri'], `s3a://${bucket}/backups`);
  await setInClustersFile(sandbox, ['storageRoots', 'own', 'lockedFor'], '1d');
  await using bench = await openBench(sandbox, namespace);
  await loadTables(sandbox.clusters.old, [{ name: table, rows: 100 }]);
  const first = await backUp(bench, table);
  await backUp(bench, table);
  await expectWaiting(bench, first);

  const attackedMs = Date.now();
  expect(await asOwner('destroy', bucket)).toMatch(/refused: \d\d/);
  expect(await runWorkflow(bench, 'listBackups', PLACE)).toMatchObject({ backups: [] });
  await asOwner('undelete', bucket, String(attackedMs));
  expect(await runWorkflow(bench, 'testRestore', { ...PLACE, cluster: 'new', backup: first })).toMatchObject({
    result: 'equal',
  });
  expect(await bench.findNewLeaks()).toEqual([]);
});

test('the clients of both HBase versions detect a public bucket, even one that is only readable', async () => {
  const bucket = newNamespace().replaceAll('_', '-');
  const root = `s3a://${bucket}/backups`;
  await using opened = openClusters(sharedSandbox().clustersFile);
  const look = () => Promise.all(['old', 'new'].map((name) => opened.cluster(name).readFolderRights(root)));
  const [open, closed] = [{ isOpenToAll: true }, { isOpenToAll: false }];
  await asOwner('create', bucket);
  expect(await look()).toEqual([closed, closed]);
  await asOwner('allow', bucket, 'ListBucket', '');
  expect(await look()).toEqual([open, open]);
  await opened.cluster('old').files.create(`${root}/a folder/file`, 'rows');
  await asOwner('allow', bucket, 'GetObject', '/others/*');
  expect(await look()).toEqual([closed, closed]);
  await asOwner('allow', bucket, 'GetObject', '/backups/*');
  expect(await look()).toEqual([open, open]);
});
