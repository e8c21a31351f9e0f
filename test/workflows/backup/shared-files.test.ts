import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { WRITER_FAMILIES } from '../../model/writer.ts';
import { type ModelEnvironment, startModelEnvironment } from '../model-environment.ts';
import { readFailure } from '../workflow-environment.ts';
import { backUp, exportedFiles, PLACE, show, write } from './backup-site.ts';

let env: ModelEnvironment;
beforeAll(async () => {
  env = await startModelEnvironment();
});
afterAll(() => env.stop());

const BUCKET = { ...PLACE, root: 'bucket' };
const BUCKET_URI = 's3a://bucket/backups';

/** @returns its files. */
function addBucket({ world, roots }) {
  const nodes = new Map();
  world.fileSystems.add({ uri: 's3a://bucket', nodes, capacityBytes: 1e12, usedBytes: 0, extraBytes: () => 0 });
  roots.set(BUCKET.root, { name: BUCKET.root, uri: BUCKET_URI });
  return nodes;
}

/** `see` gets each call to a cluster before it is made. */
function watchCalls({ faults }, see) {
  faults.decide = (call) => (see(call), { kind: 'none' });
}

const withAgentCopies = (use) => env.withWorld(use, { copiesByAgent: true });

const listHFiles = (nodes) => [...nodes.keys()].filter((path) => path.startsWith('/backups/archive/'));

describe.concurrent('files that backups share', () => {
  test('only new files are read', async () => {
    await withAgentCopies(async (site) => {
      await site.addTables(['shop:a']);
      await backUp(site);
      const before = exportedFiles(site, 'shop:a');
      const read = [];
      watchCalls(site, ({ verb, args }) => verb === 'runCopier' && read.push(...args[1]));
      write(site.source, 'shop:a', ['10', 'aa']);
      expect((await show(site, await backUp(site))).record.tables[0].read).toMatchObject({ files: 1 });
      expect([read.length, exportedFiles(site, 'shop:a').length]).toEqual([1, before.length + 1]);
    });
  });

  test.each([
    ['HDFS', PLACE],
    ['a bucket', BUCKET],
  ])('in %s, a file that was rewritten since its digest is replaced by the original', async (_where, place) => {
    await env.withWorld(async (site) => {
      const bucket = addBucket(site);
      const nodes = place === BUCKET ? bucket : site.source.state.fileSystem.nodes;
      await site.addTables(['shop:a']);
      await backUp(site, place);
      const readPayloads = () => listHFiles(nodes).map((path) => nodes.get(path).payload);
      const right = readPayloads();
      for (const path of listHFiles(nodes)) Object.assign(nodes.get(path), { payload: [], modifiedMs: Date.now() + 1 });
      await backUp(site, place);
      expect(readPayloads()).toEqual(right);
    });
  });

  test('a table with a damaged live file fails alone, and that file does not reach the root', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(['shop:a', 'shop:b']);
      watchCalls(site, () => {
        for (const [path, node] of site.source.state.fileSystem.nodes)
          if (path.startsWith('/hbase/archive/data/shop/a/')) node.isRotten = true;
      });
      const failure = await readFailure(
        await site.launch('backUpTables', { ...PLACE, tables: ['shop:*'], set: 'shop' }),
      );
      expect(failure.message).toContain('has a damaged block');
      expect(exportedFiles(site, 'shop:a')).toEqual([]);
      const { backups } = await site.run('listBackups', PLACE);
      expect(backups).toMatchObject([{ tables: 1 }]);
    });
  });

  test('in a bucket no backup is sealed on an archived object', async () => {
    await env.withWorld(async (site) => {
      const nodes = addBucket(site);
      await site.addTables(['shop:a']);
      await backUp(site, BUCKET);
      const [path] = listHFiles(nodes);
      nodes.get(path).isArchived = true;
      const { message } = await readFailure(
        await site.launch('backUpTables', { ...BUCKET, tables: ['shop:a'], set: 'shop' }),
      );
      expect(message).toContain(`s3a://bucket${path} is in an archive class`);
      expect((await site.run('listBackups', BUCKET)).backups).toHaveLength(1);
    });
  });

  test('a later backup of a table with many files copies only new ones, without a job', async () => {
    await withAgentCopies(async (site) => {
      const rows = Array.from({ length: 210 }, (_, at) => (16 + at).toString(16));
      site.source.state.namespaces.add('shop');
      await site.source.cluster.createTable({ table: 'shop:a', families: WRITER_FAMILIES, splitKeys: rows.slice(1) });
      for (const row of rows) write(site.source, 'shop:a', [row, 'ff']);
      await backUp(site);
      const jobs = [];
      watchCalls(site, ({ verb, args }) => verb.endsWith('ensure') && jobs.push(args[0]));
      write(site.source, 'shop:a', ['10', 'aa']);
      expect((await show(site, await backUp(site))).record).toMatchObject({ files: 210, skippedFiles: 209 });
      expect(jobs).toEqual([]);
    });
  });

  async function backUpTwice(site) {
    const nodes = addBucket(site);
    await site.addTables(['shop:a']);
    const first = await backUp(site, BUCKET);
    write(site.source, 'shop:a', ['10', 'aa']);
    await backUp(site, BUCKET);
    return { nodes, first, before: listHFiles(nodes) };
  }
  const EXPIRY = { ...BUCKET, keep: { last: 1 }, grace: '0s' };

  test('an expiry in a bucket deletes them where they are, without a copy', async () => {
    await env.withWorld(async (site) => {
      const { nodes, first, before } = await backUpTwice(site);
      const moved = [];
      watchCalls(site, ({ verb, args }) => verb === 'files.move' && moved.push(args[0]));
      expect(await site.run('expireBackups', EXPIRY)).toMatchObject({
        expired: [first],
        freed: { manifests: 1, files: 1 },
      });
      expect(moved).toEqual([expect.stringContaining('/.hbase-snapshot/')]);
      expect(listHFiles(nodes)).toHaveLength(before.length - 1);
      expect([...nodes.keys()].filter((path) => path.includes('/trash/'))).toEqual([]);
    });
  });

  test("an expiry in a bucket deletes no file that another tool's export starts to need late in the run", async () => {
    await env.withWorld(async (site) => {
      const { nodes, before } = await backUpTwice(site);
      watchCalls(site, ({ verb, args }) => {
        if (verb !== 'files.create' || !args[0].includes('~expired~')) return;
        const [, manifest] = [...nodes].find(([path]) => path.includes('/trash/') && path.endsWith('data.manifest'));
        nodes.set('/backups/.hbase-snapshot/.tmp/by-hand/data.manifest', manifest);
      });
      expect(await site.run('expireBackups', EXPIRY)).toMatchObject({ freed: { files: 0 } });
      expect(listHFiles(nodes)).toEqual(before);
    });
  });
});
