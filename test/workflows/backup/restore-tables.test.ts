import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { RestoreReport } from '../../../workflows/contract/backup/restore.ts';
import type { CleanReport } from '../../../workflows/contract/notes.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { backUp, exportedFiles, holdAt, listLeft, PLACE, read, runIdOf, show, write } from './backup-site.ts';
import { type ModelEnvironment, type Site, startModelEnvironment } from '../model-environment.ts';
import { readFailure } from '../workflow-environment.ts';

let env: ModelEnvironment;
beforeAll(async () => {
  env = await startModelEnvironment();
});
afterAll(() => env.stop());

const TABLES = ['shop:a', 'shop:b'];

/** A backup of two tables whose rows were changed afterwards. */
async function changed(site: Site, more: object = {}): Promise<string> {
  await site.addTables(TABLES);
  const backup = await backUp(site, { digests: true, ...more });
  for (const table of TABLES) write(site.source, table, ['10', '00']);
  return backup;
}

const restore = (site: Site, request: object) => site.run<RestoreReport>('restoreTables', { ...PLACE, ...request });
const refused = async (site: Site, request: object) =>
  readFailure(await site.launch('restoreTables', { ...PLACE, ...request }));

/** But for what clients may have written to a table until its restore was undone. */
const leftByUndo = ({ source }: Site): string[] =>
  listLeft(source).filter((path) => !path.includes('_failsafe_undone-'));

describe.concurrent('restoreTables', () => {
  test('brings tables back under other names, compared with what was recorded, and leaves nothing', async () => {
    await env.withWorld(async (site) => {
      const backup = await changed(site);
      const report = await restore(site, { set: 'shop', as: { suffix: '_restored' } });
      expect(report).toMatchObject({ backupId: backup, cluster: 'old', root: 'backups' });
      expect(report.tables.map(({ table, from, compared }) => [table, from, compared])).toEqual([
        ['shop:a_restored', 'shop:a', 'equal'],
        ['shop:b_restored', 'shop:b', 'equal'],
      ]);
      expect(await read(site.source, 'shop:a_restored')).toBe('ff');
      expect(await read(site.source, 'shop:a')).toBe('00');
      expect(listLeft(site.source)).toEqual([]);
      expect(await restoreEvents(site, backup)).toEqual([['shop:a_restored', 'shop:b_restored']]);
    });
  });

  test('brings a part of a backup back on another cluster, in a namespace that is made for it', async () => {
    await env.withWorld(async (site) => {
      await changed(site);
      await restore(site, { cluster: 'new', tables: ['shop:b'], as: { namespace: 'rescue' } });
      expect(await read(site.target, 'rescue:b')).toBe('ff');
      expect([...site.target.state.tables.keys()]).toEqual(['rescue:b']);
      expect([...listLeft(site.source), ...listLeft(site.target)]).toEqual([]);
    });
  });

  test("refuses to overwrite Phoenix's catalogue while tables exist that it would forget, and names them", async () => {
    await env.withWorld(async (site) => {
      const { cluster } = site.source;
      const attributes = { coprocessor$1: '|org.apache.phoenix.coprocessor.ScanRegionObserver|1|' };
      const create = (table: string) =>
        cluster.createTable({ table, families: [{ name: 'd' }], splitKeys: [], attributes });
      await create('SYSTEM.CATALOG');
      await create('ORDERS');
      await backUp(site, { tables: ['SYSTEM.*', 'ORDERS'] });
      await create('ITEMS');
      const failure = await refused(site, { set: 'shop', overwrite: true });
      expect([failure.type, failure.message]).toEqual([
        'preflight.failed',
        expect.stringMatching(/restore\.phoenix-forgotten.* ITEMS/),
      ]);
      await cluster.disableTable('ITEMS');
      await cluster.deleteTable('ITEMS');
      const report = await restore(site, { set: 'shop', overwrite: true });
      expect(report.tables.map(({ table }) => table)).toEqual(['ORDERS', 'SYSTEM.CATALOG']);
    });
  });

  test('overwrites a table with consent, and keeps what it was as a snapshot that it names', async () => {
    await env.withWorld(async (site) => {
      const backup = await changed(site);
      const handle = await site.launch('restoreTables', { ...PLACE, backup, tables: ['shop:a'], overwrite: true });
      const report = (await handle.result()) as unknown as RestoreReport;
      expect(await read(site.source, 'shop:a')).toBe('ff');
      expect(await read(site.source, 'shop:b')).toBe('00');
      const { failsafe = '' } = report.tables[0]!;
      expect(failsafe).toMatch(/^thb_.*_failsafe_shop_a/);
      const status = await handle.query<{ residues: { command: string }[]; leaks: string[] }>('status');
      expect(status.leaks).toEqual([]);
      expect(status.residues.map(({ command }) => command)).toEqual([
        expect.stringContaining(`--kept old/snapshot/${failsafe}`),
      ]);
      await site.source.cluster.cloneSnapshot(failsafe, 'shop:before');
      expect(await read(site.source, 'shop:before')).toBe('00');
      await site.source.cluster.deleteSnapshot(failsafe);
      expect(listLeft(site.source)).toEqual([]);
    });
  });

  test('brings back a table that was dropped, by its own name', async () => {
    await env.withWorld(async (site) => {
      await changed(site);
      await site.source.cluster.disableTable('shop:a');
      await site.source.cluster.deleteTable('shop:a');
      await restore(site, { tables: ['shop:a'] });
      expect(await read(site.source, 'shop:a')).toBe('ff');
      expect(listLeft(site.source)).toEqual([]);
    });
  });
});

describe.concurrent('restoreTables refuses', () => {
  test('an empty input, an unknown backup, an unknown table, and an instant without archived WALs', async () => {
    await env.withWorld(async (site) => {
      const backup = await changed(site);
      expect((await readFailure(await site.launch('restoreTables', undefined))).message).toContain('"root": "backups"');
      expect((await refused(site, { backup: '20200101T000000Z-x' })).message).toContain(backup);
      const unknown = await refused(site, { tables: ['shop:carts'] });
      expect([unknown.type, unknown.message]).toEqual(['backup.unknown', expect.stringContaining('shop:carts')]);
      const instant = await refused(site, { to: '2026-11-21T07:15:00Z' });
      expect(instant.type).toBe('restore.instant');
    });
  });

  test('to restore into an existing table, under its own or a new name, before anything is written', async () => {
    await env.withWorld(async (site) => {
      await changed(site);
      await site.source.cluster.createTable({ table: 'shop:a_x', families: [{ name: 'd' }], splitKeys: [] });
      const before = [...site.source.state.fileSystem.nodes.keys()];
      const exists = await refused(site, { tables: ['shop:a'] });
      expect([exists.type, exists.message]).toEqual(['preflight.failed', expect.stringContaining('"overwrite": true')]);
      const other = await refused(site, { tables: ['shop:a'], as: { suffix: '_x' }, overwrite: true });
      expect(other.message).toContain('restore.other-name');
      expect([...site.source.state.fileSystem.nodes.keys()]).toEqual(before);
    });
  });

  test('a replicated table without consent', async () => {
    await env.withWorld(async (site) => {
      await changed(site);
      const tables = [{ table: 'shop:a', families: [] }];
      const { clusterKey } = site.target.state;
      await site.source.cluster.addPeer({ id: 'dr', clusterKey, tables });
      await site.source.cluster.alterTable('shop:a', { scopes: { d: 1 } });
      const failure = await refused(site, { tables: ['shop:a'], overwrite: true });
      expect(failure.message).toContain('restore.replicated');
      await restore(site, { tables: ['shop:a'], overwrite: true, acceptWarnings: ['restore.replicated'] });
      expect(await read(site.source, 'shop:a')).toBe('ff');
    });
  });

  test('a backup with a missing file, and offers the newest undamaged backup', async () => {
    await env.withWorld(async (site) => {
      const sound = await changed(site);
      const damaged = await backUp(site);
      const files = new Set((await show(site, sound)).record.tables.map(({ filesDigest }) => filesDigest));
      const fresh = (await show(site, damaged)).record.tables.filter(({ filesDigest }) => !files.has(filesDigest));
      expect(fresh).toHaveLength(2);
      const [path] = exportedFiles(site, 'shop:a').at(-1)!;
      site.source.state.fileSystem.nodes.delete(path);
      const failure = await refused(site, { as: { suffix: '_x' } });
      expect(failure.type).toBe('backup.damaged');
      expect(failure.message).toContain(`The newest undamaged backup with these tables is ${sound}`);
      expect(listLeft(site.source)).toEqual([]);
      expect((await show(site, damaged)).damaged).toHaveLength(1);
      const next = await restore(site, { as: { suffix: '_x' } });
      const sources = next.tables.map(({ from, backupId = next.backupId }) => [from, backupId]);
      expect(Object.fromEntries(sources)).toEqual({ 'shop:a': sound, 'shop:b': damaged });
    });
  });
});

describe.concurrent('an interrupted restoreTables', () => {
  const MOMENTS = [
    'jobs.ensure',
    'placeManifest',
    'disableTable',
    'takeSnapshot',
    'restoreSnapshot',
    'enableTable',
    'cloneSnapshot',
  ];

  test.each(MOMENTS)('leaves every table as it was when cancelled at %s', async (verb) => {
    await env.withWorld(async (site) => {
      await changed(site);
      await site.source.cluster.disableTable('shop:b');
      await site.source.cluster.deleteTable('shop:b');
      const held = holdAt(site, { cluster: 'old', verb });
      const handle = await site.launch('restoreTables', { ...PLACE, overwrite: true });
      await held.seen();
      await handle.cancel();
      held.release();
      expect((await readFailure(handle)).name).toBe('CancelledFailure');
      expect(await read(site.source, 'shop:a')).toBe('00');
      expect(site.source.state.tables.get('shop:a')?.enabled).toBe(true);
      expect(site.source.state.tables.has('shop:b')).toBe(false);
      expect(leftByUndo(site)).toEqual([]);
    });
  });

  test.each(['jobs.ensure', 'restoreSnapshot', 'enableTable'])('terminated at %s: `clean` undoes it', async (verb) => {
    await env.withWorld(async (site) => {
      await changed(site);
      const held = holdAt(site, { cluster: 'old', verb });
      const handle = await site.launch('restoreTables', { ...PLACE, overwrite: true });
      await held.seen();
      const runId = await runIdOf(handle);
      await handle.terminate();
      held.release();
      const report = await site.run<CleanReport>('cleanRun', { runId });
      expect(report).toMatchObject({ outcome: 'undone', leaks: [] });
      for (const table of TABLES) expect(await read(site.source, table)).toBe('00');
      expect(leftByUndo(site)).toEqual([]);
    });
  });

  test('keeps the writes to a new table in a snapshot, and none of a new table without writes', async () => {
    await env.withWorld(async (site) => {
      await changed(site);
      const { state, cluster } = site.source;
      let isHeld = true;
      // The record of the restore comes after all tables are published.
      site.faults.decide = ({ verb, args }) => ({
        kind: isHeld && verb === 'files.create' && args[0].includes('~restore~') ? 'refused' : 'none',
      });
      const handle = await site.launch('restoreTables', { ...PLACE, as: { suffix: '_x' } });
      const isPublished = async () => TABLES.every((table) => state.tables.get(`${table}_x`)?.enabled);
      await waitUntil('both tables are published', isPublished);
      write(site.source, 'shop:a_x', ['10', 'ab']);
      const runId = await runIdOf(handle);
      await handle.terminate();
      expect(await site.run('cleanRun', { runId })).toMatchObject({ outcome: 'undone', leaks: [] });
      isHeld = false;
      const kept = await cluster.findSnapshots('thb_');
      expect(kept).toEqual([expect.stringContaining('_failsafe_undone-shop_a_x')]);
      await cluster.cloneSnapshot(kept[0], 'shop:kept');
      expect(await read(site.source, 'shop:kept')).toBe('ab');
    });
  });

  test('is completed by `clean` if it was terminated after every table was published', async () => {
    await env.withWorld(async (site) => {
      await changed(site);
      const held = holdAt(site, { cluster: 'old', verb: 'deleteSnapshot' });
      const handle = await site.launch('restoreTables', { ...PLACE, overwrite: true });
      await held.seen();
      const runId = await runIdOf(handle);
      await handle.terminate();
      held.release();
      const report = await site.run<CleanReport>('cleanRun', { runId });
      expect(report).toMatchObject({ outcome: 'completed', leaks: [] });
      expect(report.residues).toHaveLength(2);
      for (const table of TABLES) expect(await read(site.source, table)).toBe('ff');
    });
  });

  test('completes if it is cancelled after every table was published', async () => {
    await env.withWorld(async (site) => {
      await changed(site);
      const held = holdAt(site, { cluster: 'old', verb: 'deleteSnapshot' });
      const handle = await site.launch('restoreTables', { ...PLACE, overwrite: true });
      await held.seen();
      await handle.cancel();
      held.release();
      await handle.result();
      for (const table of TABLES) expect(await read(site.source, table)).toBe('ff');
    });
  });

  test('gives the same result despite refused calls and lost answers', async () => {
    await env.withWorld(async (site) => {
      await changed(site);
      const { random } = site.world;
      const kinds = ['refused', 'lost-answer', 'none', 'none', 'none'] as const;
      const changes = /^(jobs\.ensure|placeManifest|(clone|take|restore|delete)Snapshot|(dis|en)ableTable)$/;
      site.faults.decide = ({ verb }) => ({ kind: changes.test(verb) ? random.pick(kinds) : 'none' });
      const report = await restore(site, { overwrite: true });
      for (const table of TABLES) expect(await read(site.source, table)).toBe('ff');
      site.faults.decide = () => ({ kind: 'none' });
      for (const { failsafe = '' } of report.tables) await site.source.cluster.deleteSnapshot(failsafe);
      expect(listLeft(site.source)).toEqual([]);
    });
  });

  test('a second restore of the same table is refused, and names the first', async () => {
    await env.withWorld(async (site) => {
      await changed(site);
      const held = holdAt(site, { cluster: 'old', verb: 'jobs.ensure' });
      const first = await site.launch('restoreTables', { ...PLACE, overwrite: true });
      await held.seen();
      const failure = await refused(site, { overwrite: true });
      expect([failure.type, failure.message]).toEqual(['run.claimed', expect.stringContaining(first.workflowId)]);
      held.release();
      await first.result();
      expect(await read(site.source, 'shop:a')).toBe('ff');
    });
  });
});

async function restoreEvents({ source }: Site, backup: string): Promise<string[][]> {
  const nodes = [...source.state.fileSystem.nodes];
  return nodes
    .filter(([path]) => path.includes(`/events/${backup}/`) && path.includes('~restore~'))
    .map(([, { content }]) => (JSON.parse(content) as { tables: string[] }).tables);
}
