import { tmpdir } from 'node:os';
import { expect, test } from 'vitest';
import type { HBaseCluster, RangeDigest } from '../../../activities/hbase/cluster.ts';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import { waitUntil } from '../../../sandbox/host/wait-until.ts';
import { exportSnapshot, putRows, split, withBackupRoot, type BackupVerbSubject } from './backup-roots.ts';
import { newNamespace } from './open-clusters.ts';
import { defineSequenceIdTest } from './sequence-id-tests.ts';
import { defineStoreFileTest } from './store-file-tests.ts';
import { defineTargetWriteTest } from './target-write-tests.ts';
import { defineWalHolderTest } from './wal-holder-tests.ts';
import { defineWalRowsTest } from './wal-rows-tests.ts';

const FOREVER_SECONDS = 2_147_483_647;

/** The threads of block caches in all JVMs of this machine. An agent lives for weeks, so it must not keep one for each region. */
async function countCacheThreads(): Promise<number> {
  const names = await runProgramOrFail(['ps', '-eLo', 'comm'], { timeoutMs: 10_000 });
  return names.split('\n').filter((name) => name.startsWith('LruBlockCache')).length;
}

/** What the verbs of backups promise, on a real cluster of any line. */
export function defineBackupVerbTests(open: () => BackupVerbSubject): void {
  defineWalRowsTest(open);
  defineStoreFileTest(open);
  defineSequenceIdTest(open);
  defineTargetWriteTest(open);
  definePlainBackupVerbTests(() => open().cluster);

  test('copyStoreFile copies the bytes, replaces a partial file, and skips a complete one', async () => {
    const { cluster } = open();
    await withBackupRoot(cluster, async ({ namespace, table, rootUri }) => {
      const name = `thb_${namespace}`;
      await cluster.takeSnapshot(name, table);
      const files = (await cluster.listSnapshotFiles({ name })) ?? [];
      const paths = files.map(({ path }) => path);
      const roots = { fromRoot: (await cluster.readFacts()).rootDir, toRoot: rootUri };
      const copyAll = () => Promise.all(paths.map((path) => cluster.copyStoreFile({ ...roots, path, bandwidthMb: 1 })));
      await cluster.files.create(`${rootUri}/${paths[0]}`, 'part');

      await cluster.placeManifest({ name, ...roots });
      expect(await copyAll()).toEqual(files.map(({ bytes }) => bytes));
      expect(await copyAll()).toEqual([0, 0, 0, 0]);
      const digests = (await cluster.digestFiles({ paths })).map(({ sha256 }) => sha256);
      const copies = await cluster.runCopier({ from: rootUri, bandwidthMb: 0 }, files);
      expect(copies.map(({ detail }) => detail)).toEqual(digests);
      expect(await cluster.readSnapshotFiles(name, rootUri)).toMatchObject({ files: 4, missing: 0 });
    });
  });

  test('the files and the table of an exported snapshot are listed, as is the rest of the root', async () => {
    const { cluster, gateway } = open();
    await withBackupRoot(cluster, async ({ namespace, table, rootUri }) => {
      const [name, before] = [`s_${namespace}`, await cluster.readTable(table)];
      expect(await cluster.listRoot(rootUri)).toEqual({ manifests: [], files: [] });
      await cluster.takeSnapshot(name, table);
      await exportSnapshot(gateway, name, rootUri);

      const place = { name, rootUri };
      const files = await cluster.listSnapshotFiles(place);
      expect(files).toHaveLength(4);
      const pattern = new RegExp(`^archive/data/${namespace}/t/[0-9a-f]{32}/a/[0-9a-f]{32}$`);
      for (const file of files ?? []) {
        expect(file).toMatchObject({ kind: 'hfile', missing: false, path: expect.stringMatching(pattern) });
      }
      expect(await cluster.listSnapshotFiles({ name })).toEqual(files);
      const listing = await cluster.listRoot(rootUri);
      expect(listing.manifests).toMatchObject([{ name, temporary: false, complete: true }]);
      expect(toSizes(listing.files)).toEqual(toSizes(files ?? []));
      for (const filesAtOnce of [1, 3, 4]) expect(await cluster.listRoot(rootUri, filesAtOnce)).toEqual(listing);

      const described = await cluster.describeSnapshot(place);
      expect(described).toMatchObject({ name, table, readOnly: false, schemaDigest: before?.schemaDigest });
      expect(described?.regions.map(({ startKey, endKey }) => [startKey, endKey])).toEqual([
        ['', '40'],
        ['40', '80'],
        ['80', 'c0'],
        ['c0', ''],
      ]);
      expect(described?.families).toMatchObject([{ name: 'a', maxVersions: 3 }]);
    });
  });

  test('the folder of a private file is closed to other users, and the folders above it are not', async () => {
    const { cluster } = open();
    const folder = `${(await cluster.readFacts()).defaultFs}/tmp/${newNamespace()}`;
    await cluster.files.create(`${folder}/run/plan`, '{}', { isPrivate: true });
    expect(await cluster.readFolderRights(folder)).toMatchObject({ posix: { mode: '755' } });
    expect(await cluster.readFolderRights(`${folder}/run`)).toMatchObject({ posix: { mode: '750' } });
    await cluster.files.remove(folder, { recursive: true });
  });

  test('a missing file is reported, and an unreadable manifest counts as damaged, not as empty', async () => {
    const { cluster, gateway } = open();
    await withBackupRoot(cluster, async ({ namespace, table, rootUri }) => {
      const name = `s_${namespace}`;
      await cluster.takeSnapshot(name, table);
      await exportSnapshot(gateway, name, rootUri);
      const place = { name, rootUri };
      const damaged = { code: 'backup.damaged' };
      const scratchUri = `${rootUri}.scratch`;
      const whole = { scratchUri, startRow: '', stopRow: '', limit: 100 };
      await cluster.openSnapshotReading({ ...place, scratchUri });
      expect(await cluster.digestSnapshot(whole)).toMatchObject({ rows: 4, done: true });
      const [first, ...others] = (await cluster.listSnapshotFiles(place)) ?? [];
      expect(await cluster.files.remove(`${rootUri}/${first?.path}`)).toBe(true);
      expect(await cluster.listSnapshotFiles(place)).toEqual([{ ...first, missing: true }, ...others]);
      await expect(cluster.digestSnapshot(whole)).rejects.toMatchObject(damaged);

      const folder = `${rootUri}/.hbase-snapshot/${name}`;
      const unfinished = `${rootUri}/.hbase-snapshot/.tmp/${name}`;
      expect(await cluster.files.move(folder, unfinished)).toBe(true);
      expect(await cluster.files.move(folder, unfinished)).toBe(false);
      expect(await cluster.listSnapshotFiles(place)).toBeUndefined();
      expect(await cluster.listSnapshotFiles({ ...place, temporary: true })).toHaveLength(4);
      const { manifests } = await cluster.listRoot(rootUri);
      expect(manifests).toMatchObject([{ name, temporary: true, complete: true }]);

      await cluster.files.move(`${unfinished}/.snapshotinfo`, `${folder}/.snapshotinfo`);
      for (const half of [place, { ...place, temporary: true }]) {
        await expect(cluster.listSnapshotFiles(half)).rejects.toMatchObject(damaged);
        await expect(cluster.describeSnapshot(half)).rejects.toMatchObject(damaged);
      }
      await cluster.files.create(`${folder}/data.manifest`, 'not a manifest');
      await expect(cluster.listSnapshotFiles(place)).rejects.toMatchObject(damaged);
      expect((await cluster.listRoot(rootUri)).manifests).toMatchObject([
        { name, temporary: false, complete: true },
        { name, temporary: true, complete: false },
      ]);
    });
  });

  test('links and references are followed to the files that contain the rows', async () => {
    const { cluster, gateway } = open();
    await withBackupRoot(cluster, async ({ namespace, table, rootUri }) => {
      const [first, second, third] = ['s', 'c', 'r'].map((kind) => `${kind}_${namespace}`) as [string, string, string];
      await putRows(cluster, table);
      await cluster.takeSnapshot(first, table);
      const origin = await cluster.listSnapshotFiles({ name: first });
      await cluster.cloneSnapshot(first, `${namespace}:copy`);
      await cluster.takeSnapshot(second, `${namespace}:copy`);
      expect(await cluster.listSnapshotFiles({ name: second })).toEqual(origin);

      await cluster.alterTable(table, { attributes: { COMPACTION_ENABLED: 'false' } });
      await split(gateway, { table, row: '60' });
      await waitUntil(async () => (await cluster.listRegions(table)).length === 5 || undefined, {
        what: `${table} to be split`,
        timeoutMs: 60_000,
      });
      await cluster.takeSnapshot(third, table);
      expect((await cluster.readSnapshotFiles(third))?.references).toBeGreaterThan(0);
      const files = await cluster.listSnapshotFiles({ name: third });
      expect(files?.map(({ path }) => path)).toEqual(origin?.map(({ path }) => path));
      expect(files?.filter(({ missing }) => missing)).toEqual([]);
      const { regions } = (await cluster.describeSnapshot({ name: third }))!;
      expect(regions.map(({ startKey }) => startKey)).toEqual(['', '40', '60', '80', 'c0']);

      const scratchUri = `${rootUri}.scratch`;
      await cluster.openSnapshotReading({ name: third, scratchUri });
      const whole = { startRow: '', stopRow: '', limit: 5000 };
      expect(await cluster.digestSnapshot({ ...whole, scratchUri })).toEqual(
        await cluster.digestRange({ ...whole, table }),
      );
      await cluster.closeSnapshotReading(scratchUri);
    });
  });

  test('a snapshot with expired rows has the same digests, page by page, as a clone without TTL', async () => {
    const { cluster, gateway } = open();
    await withBackupRoot(cluster, async ({ namespace, rootUri }) => {
      const [table, copy, name] = [`${namespace}:ttl`, `${namespace}:clone`, `d_${namespace}`];
      const families = [{ name: 'a', maxVersions: 3, ttlSeconds: 20 }, { name: 'b' }];
      await cluster.createTable({ table, families, splitKeys: ['40', '80'] });
      await putRows(cluster, table);
      await cluster.takeSnapshot(name, table);
      await exportSnapshot(gateway, name, rootUri);
      const scratchUri = `${rootUri}.thb-scratch/r1/${name}`;
      const beside = `${rootUri}.thb-scratch/r1/other`;
      await cluster.openSnapshotReading({ name, rootUri, scratchUri: beside });
      await cluster.openSnapshotReading({ name, rootUri, scratchUri });
      await cluster.openSnapshotReading({ name, rootUri, scratchUri });
      await cluster.cloneSnapshot(name, copy);
      await cluster.alterTable(copy, {
        ttlSeconds: { a: FOREVER_SECONDS },
        attributes: { COMPACTION_ENABLED: 'false' },
      });
      await waitUntil(async () => !(await cluster.hasRows(table)) || undefined, {
        what: 'the rows to expire',
        timeoutMs: 60_000,
      });

      const cacheThreads = await countCacheThreads();
      const ofFiles = await readPages((page) => cluster.digestSnapshot({ ...page, scratchUri }));
      await expect.poll(countCacheThreads).toBeLessThanOrEqual(cacheThreads);
      expect(ofFiles.map(({ rows }) => rows)).toEqual([7, 7, 7, 7, 7, 5]);
      expect(await readPages((page) => cluster.digestRange({ ...page, table: copy }))).toEqual(ofFiles);
      const region = { startRow: '40', stopRow: '80', limit: 100, scratchUri };
      expect(await cluster.digestSnapshot(region)).toMatchObject({ lastRow: '7e', done: true });
      const bounded = { ...region, ignoreBeforeMs: { a: 2 ** 50 } };
      const ofOneFamily = await cluster.digestSnapshot(bounded);
      expect(ofOneFamily.cells).toBeLessThan((await cluster.digestSnapshot(region)).cells);
      expect(await cluster.digestRange({ ...bounded, table: copy })).toEqual(ofOneFamily);
      const expiring = { a: { beforeMs: 2 ** 50, minVersions: 0 } };
      expect(await cluster.digestSnapshot({ ...region, expiring })).toEqual(ofOneFamily);

      expect(await cluster.closeSnapshotReading(scratchUri)).toBe(true);
      expect(await cluster.closeSnapshotReading(scratchUri)).toBe(false);
      expect(await listNames(cluster, `${rootUri}.thb-scratch/r1`)).toEqual(['other']);
      expect(await cluster.closeSnapshotReading(beside)).toBe(true);
      const parent = rootUri.slice(0, rootUri.lastIndexOf('/'));
      expect((await listNames(cluster, parent)).filter((left) => left.endsWith('.thb-scratch'))).toEqual([]);
      await expect(cluster.digestSnapshot(region)).rejects.toMatchObject({ code: 'hbase.not-found' });
      expect((await cluster.listSnapshotFiles({ name, rootUri }))?.some(({ missing }) => missing)).toBe(false);
    });
  });
}

/** Those that need nothing but the verbs: the model keeps them as well. */
export function definePlainBackupVerbTests(open: () => HBaseCluster): void {
  defineWalHolderTest(open);

  test('a move never overwrites a file or a folder, and never enters or leaves an HBase root', async () => {
    const cluster = open();
    const { files } = cluster;
    const { rootDir, defaultFs } = await cluster.readFacts();
    const folder = `${defaultFs}/tmp/${newNamespace()}`;
    await files.create(`${folder}/a/1`, 'one');
    await files.create(`${folder}/b/2`, 'two');
    await expect(files.move(`${folder}/a`, `${folder}/b`)).rejects.toMatchObject({ code: 'hdfs.failed' });
    await expect(files.move(`${folder}/a/1`, `${folder}/b/2`)).rejects.toMatchObject({ code: 'hdfs.failed' });
    expect(await files.move(`${folder}/a/1`, `${folder}/new/folder/1`)).toBe(true);
    expect(await files.read(`${folder}/new/folder/1`)).toBe('one');
    for (const [from, to] of [
      [`${rootDir}/archive`, `${folder}/archive`],
      [`${folder}/b`, `${rootDir}/archive/b`],
      [`${rootDir}/no/such`, `${folder}/none`],
    ] as const) {
      await expect(files.move(from, to)).rejects.toMatchObject({ code: 'internal' });
    }
    await files.remove(folder, { recursive: true });
  });

  test('a file digest depends only on the bytes, not on the location, and a missing file has none', async () => {
    const cluster = open();
    await withBackupRoot(cluster, async ({ namespace, table }) => {
      const name = `g_${namespace}`;
      await putRows(cluster, table);
      await cluster.takeSnapshot(name, table);
      const [file, other] = (await cluster.listSnapshotFiles({ name })) ?? [];
      const paths = [file!.path, other!.path, other!.path.replace(/[^/]+$/, '0123456789abcdef0123456789abcdef')];
      const found = await cluster.digestFiles({ paths });
      expect(found.map(({ path, bytes }) => [path, bytes])).toEqual([
        [paths[0], file!.bytes],
        [paths[1], other!.bytes],
        [paths[2], 0],
      ]);
      expect(new Set(found.map(({ sha256 }) => sha256)).size).toBe(3);
      expect(found[0]?.sha256).toMatch(/^[0-9a-f]{64}$/);
      expect(found[2]?.sha256).toBeUndefined();
      await cluster.disableTable(table);
      await cluster.deleteTable(table);
      expect(await cluster.digestFiles({ paths })).toEqual(found);
    });
  });

  test('of many writers of one file exactly one creates it, complete, on HDFS and on a local disk', async () => {
    const cluster = open();
    const { files } = cluster;
    const { defaultFs } = await cluster.readFacts();
    for (const root of [`${defaultFs}/tmp`, `file://${tmpdir()}`]) {
      const folder = `${root}/${newNamespace()}`;
      await files.probeWrite(folder);
      const contents = Array.from({ length: 20 }, (_, writer) => `${writer}`.padStart(2, '0').repeat(50_000));
      const created = await Promise.all(contents.map((content) => files.create(`${folder}/one`, content)));
      expect(created.filter(Boolean), root).toHaveLength(1);
      const text = (await files.read(`${folder}/one`)) ?? '';
      expect([text.length, text.slice(0, 2)], root).toEqual([100_000, `${created.indexOf(true)}`.padStart(2, '0')]);
      expect((await files.list(folder)).map(({ name }) => name)).toEqual(['one']);
      expect(await files.move(`${folder}/one`, `${folder}/moved`)).toBe(true);
      await files.remove(folder, { recursive: true });
    }
  });
}

async function readPages(
  read: (page: { startRow: string; stopRow: string; limit: number }) => Promise<RangeDigest>,
): Promise<RangeDigest[]> {
  const pages: RangeDigest[] = [];
  for (let startRow = ''; ;) {
    const page = await read({ startRow, stopRow: '', limit: 7 });
    pages.push(page);
    if (page.done) return pages;
    startRow = `${page.lastRow}00`;
  }
}

function toSizes(files: { path: string; bytes: number }[]): [string, number][] {
  return files.map(({ path, bytes }): [string, number] => [path, bytes]).toSorted(([a], [b]) => (a < b ? -1 : 1));
}

async function listNames({ files }: HBaseCluster, folder: string): Promise<string[]> {
  return (await files.list(folder)).map(({ name }) => name);
}
