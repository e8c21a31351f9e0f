import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { AgentClient } from '../../activities/hbase/agent-client.ts';
import type { FileStore } from '../../activities/hbase/file-store.ts';
import { createFileStore } from '../../activities/hbase/real-cluster.ts';
import { withRequestScope } from '../../activities/hbase/request-scope.ts';
import { createCall } from '../../activities/hbase/verbs.ts';
import { runProgramOrFail } from '../../sandbox/host/run-program.ts';
import { createLocalGateway } from '../support/local-gateway.ts';
import { createGatewayHost, type GatewayHost, installJRuby, JRUBY_VERSIONS, OLDEST_JRUBY } from './gateway-host.ts';
import { collectCalls } from '../../activities/hbase/batch-request.ts';

const FILE_SYSTEM_SOURCE = fileURLToPath(new URL('./StrictFileSystem.java', import.meta.url));

let classes: string;

beforeAll(async () => {
  classes = await mkdtemp(path.join(tmpdir(), 'thb-classes-'));
  const { java, jars } = await installJRuby(OLDEST_JRUBY);
  const flags = ['--release', '8', '-proc:none', '-cp', jars.join(':'), '-d', classes];
  await runProgramOrFail([java.javac, ...flags, FILE_SYSTEM_SOURCE], { timeoutMs: 120_000 });
});

afterAll(() => rm(classes, { recursive: true }));

describe.each(JRUBY_VERSIONS)('the agent under JRuby %s', (version) => {
  let host: GatewayHost;
  let agent: AgentClient;
  let files: FileStore;
  let folder: string;

  beforeAll(async () => {
    host = await createGatewayHost(await installJRuby(version), { 'fs.file.impl': 'StrictFileSystem' });
    const workDir = path.join(host.folder, 'work');
    agent = new AgentClient(
      createLocalGateway({ hbase: host.hbase, workDir, environment: { HBASE_CLASSPATH: classes } }),
    );
    files = createFileStore(createCall(agent));
    await agent.call('ping');
  });

  beforeEach(async () => {
    folder = await mkdtemp(path.join(host.folder, 'files-'));
  });

  afterAll(async () => {
    await agent.close();
    await host.remove();
  });

  test('copyStoreFile keeps to its bandwidth, stops when cancelled, and later replaces the partial file', async () => {
    const file = 'archive/data/shop/orders/0123456789abcdef0123456789abcdef/d/abcdef';
    const content = Buffer.alloc(3 * 1024 ** 2, 'cells');
    await mkdir(path.dirname(path.join(folder, 'from', file)), { recursive: true });
    await writeFile(path.join(folder, 'from', file), content);
    const roots = { fromRoot: `file://${folder}/from`, toRoot: `file://${folder}/to` };
    const copy = (bandwidthMb: number) => createCall(agent)('copyStoreFile', { ...roots, path: file, bandwidthMb });

    const cancel = new AbortController();
    const cancelled = withRequestScope({ operation: 'test', signal: cancel.signal }, () => copy(1));
    await expect.poll(() => existsSync(path.join(folder, 'to', file)), { interval: 10, timeout: 60_000 }).toBe(true);
    cancel.abort(new Error('cancelled'));
    await expect(cancelled).rejects.toThrow(/cancelled|too late/);
    expect((await readFile(path.join(folder, 'to', file))).length).toBeLessThan(content.length);

    const startedMs = performance.now();
    expect(await copy(3)).toBe(content.length);
    expect(performance.now() - startedMs).toBeGreaterThan(1_000);
    expect(content.equals(await readFile(path.join(folder, 'to', file)))).toBe(true);
    expect(await copy(0)).toBe(0);
  });

  describe('files', () => {
    test('a file is created once, with its folders, and leaves no draft', async () => {
      expect(await files.read(`${folder}/a/b`)).toBeUndefined();
      expect(await files.create(`${folder}/a/b`, 'first')).toBe(true);
      expect(await files.create(`${folder}/a/b`, 'second')).toBe(false);
      expect(await files.read(`${folder}/a/b`)).toBe('first');
      expect(await readdir(`${folder}/a`)).toEqual(['b']);
    });

    test('a batch answers each of its calls, even if one of them fails', async () => {
      const { collector, send } = collectCalls(agent);
      const joined = createFileStore(createCall(collector));
      await files.create(`${folder}/taken`, 'first');
      const creating = Promise.allSettled([
        joined.create(`${folder}/taken`, 'same'),
        joined.create(`${folder}/run/note`, 'same', { within: `${folder}/run` }),
        joined.create(`${folder}/free`, 'same'),
      ]);
      await send();
      expect(await creating).toMatchObject([
        { value: false },
        { reason: { code: 'hbase.not-found' } },
        { value: true },
      ]);
      expect(await files.read(`${folder}/free`)).toBe('same');
    });

    test('a file is not created within a folder that was removed', async () => {
      const creating = files.create(`${folder}/run/note`, '', { within: `${folder}/run` });
      await expect(creating).rejects.toMatchObject({ code: 'hbase.not-found' });
      expect(await readdir(folder)).toEqual([]);
    });

    test('a folder is listed and measured, and a missing folder counts as empty', async () => {
      await files.create(`${folder}/file`, '12345');
      await files.create(`${folder}/inner/file`, '123');
      expect((await files.list(folder)).toSorted((a, b) => a.name.localeCompare(b.name))).toMatchObject([
        { name: 'file', directory: false, bytes: 5 },
        { name: 'inner', directory: true },
      ]);
      expect(await files.measure(folder)).toEqual({ bytes: 8, files: 2 });
      expect(await files.list(`${folder}/missing`)).toEqual([]);
      expect(await files.measure(`${folder}/missing`)).toEqual({ bytes: 0, files: 0 });
    });

    test('a file is moved, but never over another', async () => {
      for (const name of ['a', 'b']) await files.create(`${folder}/${name}`, name);
      expect(await files.move(`${folder}/a`, `${folder}/trash/a`)).toBe(true);
      expect(await files.move(`${folder}/a`, `${folder}/trash/other`)).toBe(false);
      await expect(files.move(`${folder}/b`, `${folder}/trash/a`)).rejects.toMatchObject({
        code: 'hdfs.failed',
        message: expect.stringContaining('already exists'),
      });
      expect(await files.read(`${folder}/trash/a`)).toBe('a');
    });

    test('a file and a folder are removed by a user who is not the superuser', async () => {
      for (const name of ['file', 'inner/file']) await files.create(`${folder}/${name}`, '');
      expect(await files.remove(`${folder}/file`)).toBe(true);
      expect(await files.remove(`${folder}/file`)).toBe(false);
      expect(await files.remove(`${folder}/inner`, { recursive: true })).toBe(true);
      expect(await readdir(folder)).toEqual([]);
    });

    test('nothing is removed from the root directory of this HBase or of another one', async () => {
      await files.create(`${folder}/hbase.id`, '');
      for (const file of [`${host.folder}/hbase/data/file`, `${folder}/data/file`]) {
        await files.create(file, '');
        await expect(files.remove(file)).rejects.toThrow('is an HBase root');
        expect(existsSync(file)).toBe(true);
      }
    });

    test('a write probe of a folder leaves nothing behind', async () => {
      await files.probeWrite(`${folder}/missing`);
      expect(await readdir(folder)).toEqual([]);
    });

    test('the jar inside the script copies a file', async () => {
      await writeFile(`${folder}/from`, 'edits');
      const copy = await agent.call('copyFile', { from: `file://${folder}/from`, toUri: `file://${folder}/to` });
      expect(copy).toMatchObject({ bytes: 5, sha256: createHash('sha256').update('edits').digest('hex') });
      expect(await readFile(`${folder}/to`, 'utf8')).toBe('edits');
    });

    test('a copy keeps to its bandwidth', async () => {
      await writeFile(`${folder}/from`, Buffer.alloc(3 * 1024 ** 2));
      const startedMs = Date.now();
      await agent.call('copyFile', { from: `file://${folder}/from`, toUri: `file://${folder}/slow`, bandwidthMb: 2 });
      expect(Date.now() - startedMs).toBeGreaterThanOrEqual(1_500);
    });
  });

  describe('JSON', () => {
    test('a file of 12 MB with many quotes is read within the heap', async () => {
      const text = `"${'ab'.repeat(28)}",\n`.repeat(200_000);
      await writeFile(`${folder}/large`, text);
      expect((await files.read(`${folder}/large`)) === text).toBe(true);
    });

    test('any text reaches the disk as UTF-8, and comes back unchanged', async () => {
      const examples: [string][] = [[''], ['"\\/\b\f\n\r\t\0\x7f'], ['Größe 表 😀'], ['#{1} \\u0041 %s'], ['a\n']];
      const property = fc.property(fc.string({ unit: 'binary' }), async (text) => {
        const file = path.join(await mkdtemp(`${folder}/text-`), 'file');
        await files.create(file, text);
        expect(await readFile(file, 'utf8')).toBe(text);
        expect(await files.read(file)).toBe(text);
      });
      await fc.assert(property, { examples, numRuns: 40 });
    });

    test('a number beyond 32 bits keeps its value', async () => {
      const { clockMs } = (await agent.call('ping')) as { clockMs: number };
      expect(Math.abs(clockMs - Date.now())).toBeLessThan(3_600_000);
    });
  });

  describe('protocol', () => {
    test('each of many concurrent requests gets its own reply', async () => {
      const names = Array.from({ length: 30 }, (_, index) => `file-${index}`);
      for (const name of names) await writeFile(`${folder}/${name}`, name);
      expect(await Promise.all(names.map((name) => files.read(`${folder}/${name}`)))).toEqual(names);
    });

    test('a change that comes after its deadline is not made', async () => {
      const late = withRequestScope({ operation: 'late', validityMs: 0 }, () => files.create(`${folder}/late`, ''));
      await expect(late).rejects.toMatchObject({ code: 'agent.expired' });
      expect(await readdir(folder)).toEqual([]);
    });

    test('a change of hbase-site.xml takes effect after the agent has been idle for a moment', async () => {
      const site = path.join(host.folder, 'conf', 'hbase-site.xml');
      const setting = `<property><name>hbase.wal.dir</name><value>file://${folder}</value></property>`;
      await writeFile(site, (await readFile(site, 'utf8')).replace('</configuration>', `${setting}$&`));
      await mkdir(`${host.folder}/hbase`, { recursive: true });
      await writeFile(`${host.folder}/hbase/hbase.id`, 'an-id');
      const readSettings = async () => ((await agent.call('readIdentity')) as { settings: object }).settings;
      await expect
        .poll(readSettings, { interval: 4_000, timeout: 40_000 })
        .toMatchObject({ 'hbase.wal.dir': `file://${folder}` });
    });

    test.each([
      ['noSuchVerb', {}, 'unknown verb noSuchVerb'],
      ['readFile', {}, 'argument path is missing'],
      ['readFile', { path: 'relative' }, 'not an absolute path'],
    ])('%s with %j is refused', async (verb, args, message) => {
      await expect(agent.call(verb, args)).rejects.toThrow(message);
    });

    test('an exception of Hadoop is reported with its class and message', async () => {
      await mkdir(`${folder}/full/inner`, { recursive: true });
      await expect(files.remove(`${folder}/full`)).rejects.toMatchObject({
        code: 'hdfs.failed',
        message: expect.stringMatching(/IOException.*is not empty/),
      });
    });
  });
});
