import { hash } from 'node:crypto';
import { expect, test } from 'vitest';
import type { HBaseCluster } from '../../../activities/hbase/cluster.ts';
import { WHOLE_FAMILY } from '../../../activities/hbase/row-verbs.ts';
import { withRequestScope } from '../../../activities/hbase/request-scope.ts';
import { toShippingEndpoints } from '../../../activities/facts/endpoints.ts';
import { defineFenceVerbTests } from './fence-verb-tests.ts';
import { newNamespace, withNamespace } from './open-clusters.ts';
import { digestByPages, digestWhole } from './read-digests.ts';

const SPLITS = ['40', '80', 'c0'];
const FAMILIES = [{ name: 'a', maxVersions: 3 }, { name: 'b' }];

/** What each verb promises, on a real cluster of any line. */
export function defineVerbTests(open: () => HBaseCluster): void {
  defineFenceVerbTests(open);

  test('readFacts returns the servers, the cluster key, the root directory, free space and settings', async () => {
    const facts = await open().readFacts();
    expect(await open().readIdentity()).toEqual({
      hadoopVersion: facts.hadoopVersion,
      clusterId: facts.clusterId,
      homeDir: facts.homeDir,
      settings: facts.settings,
      shellVersion: facts.version,
    });
    expect(facts.liveServers.length).toBeGreaterThan(0);
    expect(facts.clusterKey).toMatch(/^[^:]+:\d+:\/hbase$/);
    expect(facts.rootDir).toMatch(/^hdfs:\/\/.*\/hbase$/);
    expect(facts.capacityBytes).toBeGreaterThan(facts.freeBytes ?? Infinity);
    expect(facts.deadServers).toEqual([]);
    expect(facts.settings['hbase.snapshot.enabled']).toBe('true');
  });

  test('an idle cluster lists no regions in transition', async () => {
    await expect.poll(() => open().listTransitions(), { timeout: 30_000 }).toEqual([]);
  });

  test('hasRows works on a disabled table, and a READONLY table is snapshotted without a flush', async () => {
    const cluster = open();
    await withNamespace(cluster, newNamespace(), async (namespace) => {
      const table = `${namespace}:t`;
      await cluster.createTable({ table, families: FAMILIES, splitKeys: SPLITS });
      await cluster.disableTable(table);
      expect(await cluster.hasRows(table)).toBe(false);
      await cluster.enableTable(table);
      await cluster.putRow(table, { row: '41', family: 'a', qualifier: 'q', value: '01' });
      await cluster.alterTable(table, { readOnly: true });
      const snapshot = `thb_${namespace}`;
      await cluster.takeSnapshot(snapshot, table, { skipFlush: true });
      const files = await cluster.readSnapshotFiles(snapshot);
      expect([files?.missing, (files?.files ?? 0) > 0]).toEqual([0, true]);
      await cluster.deleteSnapshot(snapshot);
      await cluster.disableTable(table);
      expect(await cluster.hasRows(table)).toBe(true);
    });
  });

  test('a table is created with splits and families, described, altered, reopened and deleted', async () => {
    const cluster = open();
    await withNamespace(cluster, newNamespace(), async (namespace) => {
      const table = `${namespace}:t`;
      expect(await cluster.readTable(table)).toBeUndefined();
      const stored = { COMPRESSION: 'GZ', BLOCKSIZE: '32768' };
      const families = FAMILIES.map((family) => ({ ...family, attributes: stored }));
      await cluster.createTable({ table, families, splitKeys: SPLITS, attributes: { MAX_FILESIZE: '2000000000' } });
      const before = await cluster.readTable(table);
      expect(before).toMatchObject({ table, enabled: true, readOnly: false, regions: 4 });
      expect(before?.attributes).toMatchObject({ MAX_FILESIZE: '2000000000' });
      for (const family of before?.families ?? []) expect(family.attributes).toMatchObject(stored);
      expect(before?.families.map(({ name, scope, maxVersions }) => [name, scope, maxVersions])).toEqual([
        ['a', 0, 3],
        ['b', 0, 1],
      ]);
      const attributes = { 'hbase.hstore.time.to.purge.deletes': '3600000' };
      await cluster.alterTable(table, { scopes: { a: 1, b: 1 }, attributes });
      const after = await cluster.readTable(table);
      expect(after?.families.map(({ scope }) => scope)).toEqual([1, 1]);
      expect(after?.attributes).toMatchObject(attributes);
      expect(after?.schemaDigest).toBe(before?.schemaDigest);
      await cluster.alterTable(table, { attributes: { 'hbase.hstore.time.to.purge.deletes': null } });
      expect((await cluster.readTable(table))?.attributes).not.toHaveProperty(Object.keys(attributes));
      expect((await cluster.listRegions(table)).map(({ startKey, online }) => [startKey, online])).toEqual(
        ['', ...SPLITS].map((key) => [key, true]),
      );
      expect(await cluster.isEveryRegionOpen(table)).toBe(true);
      expect(await cluster.readTableSize(table)).toBe(0);
      const names = (await cluster.listRegions(table)).map(({ encodedName }) => encodedName).toSorted();
      await expect
        .poll(async () => (await cluster.readRequestCounts([table])).map(({ writes }) => writes), { timeout: 15_000 })
        .toEqual(names.map(() => 0));
      const servers = new Set((await cluster.listRegions(table)).map(({ server }) => server));
      expect(new Set(await cluster.listServersOf([table, 'no:such']))).toEqual(servers);
      const { enabled: _enabled, regions: _regions, ...schema } = (await cluster.readTable(table))!;
      expect(await cluster.readSchemas(['no:such', table])).toEqual([schema]);
      const folders = (await cluster.listRegionFolders(table)).toSorted((a, b) => a.name.localeCompare(b.name));
      expect(folders).toMatchObject(names.map((name) => ({ name, describedRegion: name, references: [] })));
      expect(await cluster.listTableFiles(table)).toEqual([]);
      expect(await cluster.listTableFiles('no:such')).toBeUndefined();
    });
  });

  test('an absent table, snapshot or peer fails with hbase.not-found', async () => {
    const cluster = open();
    const absent = { code: 'hbase.not-found' };
    await expect(cluster.enableTable('no:such')).rejects.toMatchObject(absent);
    await expect(cluster.deleteSnapshot('nosuch')).rejects.toMatchObject(absent);
    await expect(cluster.enablePeer('nosuch')).rejects.toMatchObject(absent);
    await expect(cluster.deleteNamespace('nosuch')).rejects.toMatchObject(absent);
    expect(await cluster.readSnapshotFiles('nosuch')).toBeUndefined();
  });

  test('row digests combine across pages, distinguish versions, and leave out ignored cells', async () => {
    const cluster = open();
    await withNamespace(cluster, newNamespace(), async (namespace) => {
      const table = `${namespace}:t`;
      await cluster.createTable({ table, families: FAMILIES, splitKeys: SPLITS });
      const fromMs = Date.now() - 60_000;
      const rows = Array.from({ length: 60 }, (_, i) => (i * 4).toString(16).padStart(2, '0'));
      for (const row of rows) await cluster.putRow(table, { row, family: 'a', qualifier: 'q', value: `00${row}` });
      await cluster.putRow(table, { row: '04', family: 'a', qualifier: 'q', value: 'ff' });
      expect(await cluster.readRow(table, '04')).toMatchObject([{ family: 'a', qualifier: 'q', value: 'ff' }]);
      expect(await cluster.readRow(table, '05')).toBeUndefined();

      const whole = await cluster.digestRange({ table, startRow: '', stopRow: '', limit: 5000 });
      expect(whole).toMatchObject({ rows: 60, cells: 61, lastRow: 'ec', done: true });
      expect(await digestByPages(cluster, { table, limit: 25 })).toMatchObject([
        { rows: 25, cells: 26, lastRow: '60', done: false },
        { rows: 25, cells: 25, lastRow: 'c4', done: false },
        { rows: 10, cells: 10, lastRow: 'ec', done: true },
      ]);
      const byRow = await cluster.digestRows({ table, rows: ['04', '05', '08'] });
      expect(byRow.map(({ row, cells }) => [row, cells])).toEqual([
        ['04', 2],
        ['08', 1],
      ]);
      expect(await cluster.digestRows({ table, range: { startRow: '04', stopRow: '0c' } })).toEqual(byRow);
      // A filter that skipped a row would do so on both clusters, and the row would count as equal.
      const range = { startRow: '', stopRow: '' };
      const each = await cluster.digestRows({ table, range });
      const absent = rows.map((row) => `${row}00`);
      expect(await cluster.digestRows({ table, rows: [...absent, ...rows].toReversed() })).toEqual(each);
      const some = each.filter((_, at) => at % 3 === 1);
      expect(await cluster.digestRows({ table, rows: some.map(({ row }) => row) })).toEqual(some);
      expect(await cluster.digestRows({ table, range, limit: 7 })).toEqual(each.slice(0, 7));
      const ignoreBeforeMs = { a: Date.now() + 3_600_000 };
      const none = await cluster.digestRange({ table, startRow: '', stopRow: '', limit: 5000, ignoreBeforeMs });
      expect(none.rows).toBe(0);
      const bounds = { versions: 1, beforeMs: Date.now() + 3_600_000 };
      const newest = await cluster.digestRange({ table, startRow: '', stopRow: '', limit: 5000, ...bounds });
      expect(newest).toMatchObject({ rows: 60, cells: 60 });
      expect(await cluster.digestRows({ table, rows: ['04'], ...bounds })).toMatchObject([{ cells: 1 }]);
      expect(await cluster.digestRows({ table, rows: ['04'], ...bounds, beforeMs: 1_000 })).toEqual([]);

      const expiring = { a: { beforeMs: Date.now() + 3_600_000, minVersions: 0 } };
      expect(await cluster.digestRange({ table, ...range, limit: 7, expiring })).toMatchObject({ rows: 0, done: true });
      expect(await cluster.mayHaveMaxTimestamp(table)).toBe(false);

      const [newer] = await cluster.readVersions(table, '04');
      const asked = [{ row: '04' }, { row: '05' }, { row: '04', beforeTime: newer.time }];
      const [now, nothing, earlier] = (await cluster.digestColumns({ table, rows: asked })).map((row) => [
        ...row.values(),
      ]);
      expect([now, nothing]).toMatchObject([[{ newestTime: BigInt(newer.time) }], []]);
      expect(earlier[0].newestTime).toBeLessThan(now[0].newestTime);
      expect(earlier[0].digest).not.toBe(now[0].digest);

      const touched = { table, fromMs, toMs: Date.now() + 60_000 };
      expect(await cluster.listTouchedRows({ ...touched, startRow: '', limit: 50 })).toEqual({
        rows: rows.slice(0, 50),
        nextRow: 'c400',
      });
      expect(await cluster.listTouchedRows({ ...touched, startRow: 'c400', limit: 50 })).toEqual({
        rows: rows.slice(50),
      });
      const open = { table, toMs: Number.MAX_SAFE_INTEGER, startRow: '', limit: 1 };
      expect(await cluster.listTouchedRows({ ...open, fromMs: Date.now() + 60_000 })).toEqual({ rows: [] });
      expect((await cluster.listTouchedRows({ ...open, fromMs })).rows).toEqual(rows.slice(0, 1));
      expect(await cluster.listTouchedRows({ table, fromMs: 0, toMs: 1000, startRow: '', limit: 9 })).toEqual({
        rows: [],
      });
    });
  });

  test('an ignored family is not read, whatever its timestamps, and a dropped family is gone', async () => {
    const cluster = open();
    await withNamespace(cluster, newNamespace(), async (namespace) => {
      const table = `${namespace}:t`;
      await cluster.createTable({ table, families: FAMILIES, splitKeys: SPLITS });
      await cluster.putRow(table, { row: '01', family: 'a', qualifier: 'q', value: '01' });
      const reversed = { family: 'b', qualifier: '71', time: String(2n ** 63n - 1024n), value: '02' };
      await cluster.writeVersions(table, { row: '02', puts: [reversed], deletes: [] });
      const range = { table, startRow: '', stopRow: '', limit: 5000 };
      expect(await cluster.digestRange(range)).toMatchObject({ rows: 2, cells: 2 });
      const ignored = await cluster.digestRange({ ...range, ignoreBeforeMs: { b: WHOLE_FAMILY } });
      expect(ignored).toMatchObject({ rows: 1, cells: 1 });
      await cluster.alterTable(table, { dropFamilies: ['b'] });
      expect((await cluster.readTable(table))?.families.map(({ name }) => name)).toEqual(['a']);
      // What the other cluster has left out is no family here.
      expect(await cluster.digestRange({ ...range, ignoreBeforeMs: { b: WHOLE_FAMILY } })).toEqual(ignored);
    });
  });

  test('a snapshot never expires, has its files counted, and clones and restores with equal content', async () => {
    const cluster = open();
    await withNamespace(cluster, newNamespace(), async (namespace) => {
      const [table, copy] = [`${namespace}:t`, `${namespace}:copy`];
      const snapshot = `s_${namespace}`;
      await cluster.createTable({ table, families: FAMILIES, splitKeys: SPLITS });
      await cluster.putSentinels(table, 'abcd');
      const content = await digestWhole(cluster, table);
      await cluster.takeSnapshot(snapshot, table);
      expect(await cluster.findSnapshots(snapshot.slice(1))).toEqual([snapshot]);
      expect(await cluster.findSnapshots(`${snapshot}x`)).toEqual([]);
      const listed = (await cluster.listSnapshots()).find(({ name }) => name === snapshot);
      const { rootDir, version } = await cluster.readFacts();
      // On 1.4 no snapshot expires.
      expect(listed).toMatchObject({ table, ttlSeconds: version.startsWith('1.4.') ? 0 : -2 });
      const files = await cluster.readSnapshotFiles(snapshot, rootDir);
      expect(files).toMatchObject({ files: 4, references: 0, mobFiles: 0, missing: 0 });
      expect(files?.bytes).toBeGreaterThan(0);

      await cluster.cloneSnapshot(snapshot, copy);
      expect(await digestWhole(cluster, copy)).toEqual(content);
      await cluster.putSentinels(table, 'ffff');
      expect(await digestWhole(cluster, table)).not.toEqual(content);
      await expect(cluster.restoreSnapshot(snapshot)).rejects.toMatchObject({ code: 'hbase.failed' });
      await cluster.disableTable(table);
      await cluster.restoreSnapshot(snapshot);
      await cluster.enableTable(table);
      expect(await digestWhole(cluster, table)).toEqual(content);
    });
  });

  test("the schema of a run's own snapshot can be altered, and any other snapshot is left alone", async () => {
    const cluster = open();
    await withNamespace(cluster, newNamespace(), async (namespace) => {
      const [table, copy] = [`${namespace}:t`, `${namespace}:copy`];
      const snapshot = `thb_${namespace}`;
      const families = [{ name: 'a', ttlSeconds: 3_600, attributes: { 'some.setting': 'x' } }];
      await cluster.createTable({ table, families, splitKeys: [] });
      await cluster.putSentinels(table, 'abcd');
      await cluster.takeSnapshot(snapshot, table);
      const change = { ttlSeconds: { a: 7_200 }, familyAttributes: { a: { VERSIONS: '4', 'some.setting': null } } };
      await expect(cluster.alterSnapshot('by_hand', change)).rejects.toThrow('not a snapshot of a run');
      await expect(cluster.removeUnfinishedSnapshot(snapshot)).rejects.toThrow('is left alone');
      await cluster.alterSnapshot(snapshot, change);
      await cluster.cloneSnapshot(snapshot, copy);
      const [family] = (await cluster.readTable(copy))?.families ?? [];
      expect([family?.ttlSeconds, family?.maxVersions, family?.attributes['some.setting']]).toEqual([
        7_200,
        4,
        undefined,
      ]);
      expect(await digestWhole(cluster, copy)).toEqual(await digestWhole(cluster, table));
    });
  });

  test('rows that a server refuses as too big have the same digests as in a table without that limit', async () => {
    const cluster = open();
    await withNamespace(cluster, newNamespace(), async (namespace) => {
      const cells = ['61', '62', '63'].map((qualifier) => ({
        family: 'b',
        qualifier,
        time: '7',
        value: 'ab'.repeat(40_000),
      }));
      const read = async (name: string, attributes: Record<string, string>) => {
        const table = `${namespace}:${name}`;
        await cluster.createTable({ table, families: FAMILIES, splitKeys: [], attributes });
        for (const row of ['01', '02']) await cluster.writeVersions(table, { row, puts: cells, deletes: [] });
        expect(await cluster.readVersions(table, '01')).toEqual(cells);
        const page = await cluster.digestRange({ table, startRow: '', stopRow: '', limit: 1 });
        return [page, await digestWhole(cluster, table), await cluster.digestRows({ table, rows: ['01', '02', '03'] })];
      };
      expect(await read('narrow', { 'hbase.table.max.rowsize': '65536' })).toEqual(await read('plain', {}));
    });
  });

  test('a WAL counts as open until its server has rolled it', async () => {
    const cluster = open();
    const { newestWals } = await cluster.readPeerQueues('none');
    const gone = { server: 'gone.example,16020,1', name: 'gone.example%2C16020%2C1.1' };
    expect(await cluster.listOpenWals([gone])).toEqual([]);
    expect(await cluster.listOpenWals(newestWals)).toEqual(newestWals.map(({ name }) => name));
    await cluster.rollWals();
    await expect.poll(() => cluster.listOpenWals(newestWals), { timeout: 30_000 }).toEqual([]);
  });

  test('a server releases its old WALs after a flush and a roll', async () => {
    const cluster = open();
    const before = await cluster.listLiveWals();
    const old = new Set(before.flatMap(({ wals }) => wals));
    expect(old.size).toBeGreaterThan(0);
    for (const { server } of before) await cluster.flushServer(server);
    await cluster.rollWals();
    const listOld = async () =>
      (await cluster.listLiveWals()).flatMap(({ wals }) => wals).filter((name) => old.has(name));
    await expect.poll(listOld, { timeout: 30_000 }).toEqual([]);
  });

  test('only the server with edits of a dropped table would replay them, until it is flushed and rolled', async () => {
    const cluster = open();
    await withNamespace(cluster, newNamespace(), async (namespace) => {
      const table = `${namespace}:t`;
      const find = (name = table) => cluster.findReplayingServers([name], 60_000);
      await cluster.createTable({ table, families: FAMILIES, splitKeys: SPLITS });
      expect(await find()).toEqual([]);
      await cluster.putRow(table, { row: '41', family: 'a', qualifier: 'q', value: '01' });
      await cluster.disableTable(table);
      await cluster.deleteTable(table);
      const servers = (await find()).map(({ server }) => server);
      expect([servers.length, await find(`${namespace}:other`)]).toEqual([1, []]);
      await cluster.flushServer(servers[0]!);
      await cluster.rollWals(servers);
      await expect.poll(() => find(), { timeout: 30_000 }).toEqual([]);
    });
  });

  test('one of many creators of a file wins, its text is kept, and folders are listed and measured', async () => {
    const { files } = open();
    const folder = `/tmp/files-${Date.now()}`;
    const path = `${folder}/claims/a.json`;
    const wins = await Promise.all(Array.from({ length: 12 }, (_, i) => files.create(path, `{"ü":"${i}\n😀"}`)));
    expect(wins.filter(Boolean)).toHaveLength(1);
    expect(await files.read(path)).toBe(`{"ü":"${wins.indexOf(true)}\n😀"}`);
    expect(await files.read(`${folder}/none`)).toBeUndefined();
    expect(await files.hash(path)).toBe(hash('sha256', await files.read(path)));
    expect(await files.hash(`${folder}/none`)).toBeUndefined();
    await expect(files.read(`${folder}/claims`)).rejects.toMatchObject({ code: 'internal' });
    expect(await files.list(`${folder}/claims`)).toMatchObject([{ name: 'a.json', directory: false }]);
    expect(await files.list(`${folder}/none`)).toEqual([]);
    expect(await files.measure(folder)).toMatchObject({ files: 1 });
    expect(await files.measure(`${folder}/none`)).toMatchObject({ files: 0, bytes: 0 });
    const readStamp = async () => (await files.listSubfolders(folder)).find(({ name }) => name === 'claims').stamp;
    const stamps = [await readStamp(), await readStamp()];
    await files.create(`${folder}/claims/b.json`, '{}');
    stamps.push(await readStamp());
    await files.remove(path);
    stamps.push(await readStamp());
    expect(stamps.map((stamp) => stamps.indexOf(stamp))).toEqual([0, 0, 2, 3]);
    await files.probeWrite(`${folder}/not/there/yet`);
    await expect(files.remove(folder)).rejects.toMatchObject({ code: 'hdfs.failed' });
    expect(await files.remove(folder, { recursive: true })).toBe(true);
    expect(await files.remove(folder, { recursive: true })).toBe(false);
  });

  test('a path in or above an HBase root is never removed', async () => {
    const cluster = open();
    const { rootDir, homeDir, defaultFs } = await cluster.readFacts();
    for (const path of [
      rootDir,
      `${rootDir}/archive`,
      `${rootDir}/no/such`,
      '/hbase/oldWALs',
      `${defaultFs}/`,
      homeDir,
    ]) {
      await expect(cluster.files.remove(path, { recursive: true })).rejects.toMatchObject({ code: 'internal' });
    }
    expect((await cluster.files.list(rootDir)).map(({ name }) => name)).toContain('hbase.id');
  });

  test('a change whose deadline has passed is refused, and does nothing', async () => {
    const cluster = open();
    const late = withRequestScope({ operation: 'late', validityMs: 0 }, () =>
      cluster.createNamespace('late_namespace'),
    );
    await expect(late).rejects.toMatchObject({ code: 'agent.expired' });
    expect(await cluster.listNamespaces()).not.toContain('late_namespace');
  });

  test('a file is not created within a deleted folder, and the folder does not come back', async () => {
    const { files } = open();
    const within = `${(await open().readFacts()).homeDir}/${newNamespace()}`;
    await expect(files.create(`${within}/sub/late`, 'x', { within })).rejects.toMatchObject({
      code: 'hbase.not-found',
    });
    expect(await files.list(within)).toEqual([]);
    await files.create(`${within}/first`, 'x');
    expect(await files.create(`${within}/sub/late`, 'x', { within })).toBe(true);
    await files.remove(within, { recursive: true });
  });

  test('quotas, groups and namespace properties are read, and missing classes and codecs are found', async () => {
    const cluster = open();
    await withNamespace(cluster, newNamespace(), async (namespace) => {
      const table = `${namespace}:t`;
      await cluster.createTable({ table, families: FAMILIES, splitKeys: [] });
      const limits = { quotas: [], globalQuotas: [], spaceQuotas: [], hasQuotas: false, groups: [] };
      const nothing = {
        ...limits,
        grants: [],
        globalGrants: [],
        hasGrants: false,
        hasLabels: false,
        hidesLabeledCells: false,
        hasGroups: false,
        namespaces: [],
        unread: [],
      };
      expect(await cluster.readSurroundings([table, 'absent'])).toEqual(nothing);
      expect(await cluster.findHiddenCells([{ table, families: ['a'] }])).toEqual({ labeled: false, families: [] });
      // It is the coprocessor of hbase:meta.
      expect(await cluster.listServerCoprocessors()).toEqual(['MultiRowMutationEndpoint']);
      expect(await cluster.readLocality([table, 'absent'])).toEqual({ bytes: 0, localBytes: 0 });
    });
    const [name, properties] = [newNamespace(), { 'hbase.namespace.quota.maxtables': '5' }];
    await cluster.createNamespace(name, properties);
    expect((await cluster.readSurroundings([`${name}:t`])).namespaces).toEqual([{ name, properties }]);
    await cluster.deleteNamespace(name);
    const names = ['org.apache.hadoop.hbase.coprocessor.MultiRowMutationEndpoint', 'com.acme.Audit'];
    expect(await cluster.findMissingClasses(names)).toEqual(['com.acme.Audit']);
    expect(await cluster.findMissingCodecs(['GZ', 'LZO'])).toEqual(['LZO']);
  });

  test("a probe reaches the servers' ports, and gives the reason for a closed port or an unknown host", async () => {
    const cluster = open();
    const { liveServers, clusterKey } = await cluster.readFacts();
    const endpoints = toShippingEndpoints(clusterKey, { activeMaster: '', liveServers });
    expect(endpoints.length).toBe(liveServers.length + 1);
    expect((await cluster.probePorts(endpoints)).filter(({ why }) => why !== undefined)).toEqual([]);
    const wrong = [
      { host: '127.0.0.1', port: 1 },
      { host: 'no-such-host.invalid', port: 1 },
    ];
    const probed = await cluster.probePorts(wrong);
    expect(probed.map(({ why }) => why)).toEqual([expect.stringMatching(/refused/i), 'the name does not resolve']);
  });
}
