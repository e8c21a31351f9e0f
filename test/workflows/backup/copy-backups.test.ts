import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { ArchiveOverview } from '../../../workflows/contract/backup/archive.ts';
import type { CatalogueSummary } from '../../../workflows/contract/backup/catalogue.ts';
import type { BackupCopyReport } from '../../../workflows/contract/backup/copies.ts';
import type { ExpiryReport } from '../../../workflows/contract/backup/expiry.ts';
import type { BackupAudit } from '../../../workflows/contract/backup/record.ts';
import type { CopyBackupsInput } from '../../../workflows/contract/backup/requests/copy-backups.ts';
import type { RestoreReport } from '../../../workflows/contract/backup/restore.ts';
import { COPY_ROOT } from '../../model/model-deps.ts';
import { type ModelEnvironment, type Site, startModelEnvironment } from '../model-environment.ts';
import { readFailure } from '../workflow-environment.ts';
import { live } from './archive-site.ts';
import { backUp, exportByHand, exportedFiles, holdAt, listLeft, PLACE, read, write } from './backup-site.ts';

let env: ModelEnvironment;
beforeAll(async () => {
  env = await startModelEnvironment();
});
afterAll(() => env.stop());

const TABLES = ['shop:a', 'shop:b'];
const COLD = { cluster: 'new', root: COPY_ROOT };

const toInput = (rules: object = {}, more: object = {}): CopyBackupsInput => ({
  ...PLACE,
  copies: [{ root: COPY_ROOT, ...rules }],
  ...more,
});

async function copy(site: Site, rules: object = {}, more: object = {}) {
  const { copies } = await site.run<BackupCopyReport>('copyBackups', toInput(rules, more));
  return copies[0]!;
}

async function twoBackups(site: Site, more: object = {}): Promise<[first: string, second: string]> {
  await site.addTables(TABLES);
  const first = await backUp(site, more);
  write(site.source, 'shop:a', ['10', 'bb']);
  return [first, await backUp(site, more)];
}

const list = async (site: Site, place: object): Promise<string[]> =>
  (await site.run<CatalogueSummary>('listBackups', place)).backups.map(({ id }) => id);

/** As when the storage of the backups has burnt down. */
function destroyRoot({ source }: Site): void {
  const { nodes } = source.state.fileSystem;
  for (const path of nodes.keys()) if (path.startsWith(`/${PLACE.root}/`)) nodes.delete(path);
}

/** But for the copies, which are meant to stay. */
const leftOver = ({ source, target }: Site): string[] =>
  [...listLeft(source), ...listLeft(target)].filter(
    (path) => !path.startsWith(`/${COPY_ROOT}/`) || path.includes('lease'),
  );

describe.concurrent('copyBackups', () => {
  test.each([{}, { digests: true }])(
    'backups made with %j are restored from the copy when the first root is lost',
    async (more) => {
      await env.withWorld(async (site) => {
        const [first, second] = await twoBackups(site, more);
        const copied = await copy(site);
        expect(copied).toMatchObject({ copied: [second, first], failed: [], left: 0, moved: [] });
        expect(copied.newBytes).toBeGreaterThan(0);
        const { backups } = await site.run<CatalogueSummary>('listBackups', PLACE);
        expect(backups.map(({ copies }) => copies)).toEqual([[COPY_ROOT], [COPY_ROOT]]);
        expect(await copy(site)).toMatchObject({ copied: [], newBytes: 0 });

        destroyRoot(site);
        expect(await list(site, COLD)).toEqual([first, second]);
        for (const [backup, value] of [
          [first, 'ff'],
          [second, 'bb'],
        ] as const) {
          expect(await site.run<BackupAudit>('verifyBackup', { ...COLD, backup })).toMatchObject({ damaged: [] });
          const as = { suffix: `_${value}` };
          const restored = await site.run<RestoreReport>('restoreTables', { ...COLD, backup, as });
          expect(restored.tables.map(({ compared }) => compared)).toEqual(['equal', 'equal']);
          expect(await read(site.target, `shop:a_${value}`)).toBe(value);
        }
        expect(leftOver(site)).toEqual([]);
      });
    },
  );

  test('a second root gets only the backups that its rules select, and none that has expired there', async () => {
    await env.withWorld(async (site) => {
      const [first, second] = await twoBackups(site);
      expect(await copy(site, { after: '1d' })).toMatchObject({ copied: [] });
      expect(await copy(site, { keep: { last: 1 } })).toMatchObject({ copied: [second] });
      expect(await copy(site)).toMatchObject({ copied: [first] });
      expect(await copy(site, { keep: { last: 1 } })).toMatchObject({ copied: [] });
      expect(await list(site, COLD)).toEqual([second]);
      // What has expired there does not come again.
      expect(await copy(site)).toMatchObject({ copied: [] });
      expect(await list(site, PLACE)).toEqual([first, second]);
    });
  });

  test('a move lets the originals expire, except the newest one and protected ones', async () => {
    await env.withWorld(async (site) => {
      const [first, second] = await twoBackups(site);
      write(site.source, 'shop:a', ['10', 'cc']);
      const third = await backUp(site);
      await site.run('keepBackup', { ...PLACE, backup: second, by: 'test', reason: 'audit' });
      expect(await copy(site, { move: true })).toMatchObject({ copied: [third, second, first], moved: [first] });
      const expired = await site.run<ExpiryReport>('expireBackups', { ...PLACE, keep: { last: 9 } });
      expect(expired.expired).toEqual([first]);
      expect(await list(site, PLACE)).toEqual([second, third]);
      expect(await list(site, COLD)).toEqual([first, second, third]);
      const { backups } = await site.run<CatalogueSummary>('listBackups', COLD);
      expect(backups.map(({ keptFor }) => keptFor)).toEqual([undefined, 'audit', undefined]);
    });
  });

  test('an original does not expire if its copy has lost files', async () => {
    await env.withWorld(async (site) => {
      const [first] = await twoBackups(site);
      await copy(site);
      const { nodes } = site.target.state.fileSystem;
      for (const path of nodes.keys()) if (path.startsWith(`/${COPY_ROOT}/archive/`)) nodes.delete(path);
      expect(await copy(site, { move: true })).toMatchObject({ moved: [] });
      expect(await list(site, PLACE)).toContain(first);
    });
  });

  test('a backup with a corrupt file is not copied, and the other backup is', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(TABLES);
      const first = await backUp(site, { digests: true, tables: ['shop:a'] });
      const second = await backUp(site, { digests: true, tables: ['shop:b'] });
      for (const [, node] of exportedFiles(site, 'shop:a'))
        node.payload = (node.payload as { value: string }[]).map((cell) => ({ ...cell, value: 'ee' }));
      const { message } = await readFailure(await site.launch('copyBackups', toInput()));
      expect(message).toContain(`${first} into cold: `);
      expect(message).toContain('does not hold what was recorded');
      expect(await list(site, COLD)).toEqual([second]);
      const paths = [...site.target.state.fileSystem.nodes.keys()].filter((path) => path.startsWith(`/${COPY_ROOT}/`));
      expect(paths.filter((path) => path.includes(`/backups/${first}`))).toEqual([]);
      expect(leftOver(site)).toEqual([]);
    });
  });

  test('the next run repairs a copy that has lost files', async () => {
    await env.withWorld(async (site) => {
      const [first, second] = await twoBackups(site);
      await copy(site);
      const { nodes } = site.target.state.fileSystem;
      for (const path of nodes.keys()) if (path.startsWith(`/${COPY_ROOT}/archive/`)) nodes.delete(path);
      const verify = (backup: string) => site.run<BackupAudit>('verifyBackup', { ...COLD, backup });
      expect((await verify(first)).damaged).not.toEqual([]);
      expect((await copy(site)).copied).toEqual([second, first]);
      for (const backup of [first, second]) expect((await verify(backup)).damaged).toEqual([]);
      const { backups } = await site.run<CatalogueSummary>('listBackups', COLD);
      expect(backups.map(({ damaged }) => damaged)).toEqual([0, 0]);
    });
  });

  test('with two copy roots, an original is moved only once both have it', async () => {
    await env.withWorld(async (site) => {
      const [first] = await twoBackups(site);
      const far = { name: 'far', uri: `${site.roots.get(COPY_ROOT)?.uri}-too` };
      site.roots.set(far.name, far);
      const both = (after: string) => ({
        ...PLACE,
        copies: [
          { root: COPY_ROOT, move: true },
          { root: far.name, after },
        ],
      });
      const early = await site.run<BackupCopyReport>('copyBackups', both('1d'));
      expect(early.copies.map(({ moved }) => moved)).toEqual([[], []]);
      const late = await site.run<BackupCopyReport>('copyBackups', both('0s'));
      expect(late.copies.map(({ moved }) => moved)).toEqual([[first], []]);
    });
  });

  test('an original stays if the rules of the second root would soon expire its copy', async () => {
    await env.withWorld(async (site) => {
      const [first, second] = await twoBackups(site);
      await copy(site, {}, { backup: first });
      // The newest of the month is the second one, which is not there yet.
      expect(await copy(site, { after: '0s', keep: { monthly: 3 }, move: true }, { backup: first })).toMatchObject({
        moved: [],
      });
      expect(await list(site, PLACE)).toEqual([first, second]);
    });
  });

  test("the copy fails and leaves another tool's export alone if it has an adopted snapshot's name", async () => {
    await env.withWorld(async (site) => {
      await site.addTables(TABLES);
      await exportByHand(site, { daily: 'shop:a' });
      await site.run('adoptSnapshots', { ...PLACE, snapshots: ['daily'], set: 'shop' });
      await exportByHand(site, { daily: 'shop:b' }, COPY_ROOT);
      const { message } = await readFailure(await site.launch('copyBackups', toInput()));
      expect(message).toContain('into cold: ');
      const paths = [...site.target.state.fileSystem.nodes.keys()];
      expect(paths.filter((path) => path.startsWith(`/${COPY_ROOT}/.hbase-snapshot/daily`))).not.toEqual([]);
    });
  });

  test('a second root that is an alias of the first is detected before anything expires', async () => {
    await env.withWorld(async (site) => {
      const backups = await twoBackups(site);
      site.world.fileSystems.add({ ...site.source.state.fileSystem, uri: 'hdfs://old' });
      site.roots.set('alias', { name: 'alias', uri: `hdfs://old/${PLACE.root}` });
      const rules = { ...PLACE, copies: [{ root: 'alias', move: true, keep: { last: 1 } }] };
      expect((await readFailure(await site.launch('copyBackups', rules))).message).toContain('are one folder');
      expect(await list(site, PLACE)).toEqual(backups);
    });
  });

  test('an adopted backup whose protection was removed is unprotected in the second root too', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(TABLES);
      await exportByHand(site, { of_a: 'shop:a' });
      const adoption = { ...PLACE, snapshots: ['of_a'], set: 'shop' };
      const { backupId: backup } = await site.run<{ backupId: string }>('adoptSnapshots', adoption);
      await site.run('keepBackup', { ...PLACE, backup, by: 'test' });
      await copy(site);
      const { backups } = await site.run<CatalogueSummary>('listBackups', COLD);
      expect(backups.map(({ id, keptFor }) => [id, keptFor])).toEqual([[backup, undefined]]);
    });
  });

  test('archived WALs are copied once, and an instant is restored from the copy', async () => {
    await env.withWorld(async (site) => {
      const { instantMs, base } = await live(site);
      const copied = await copy(site, { after: '7d' });
      expect(copied.copied).toEqual([base]);
      expect(copied.archivedWals).toBeGreaterThan(0);
      expect((await copy(site)).archivedWals).toBe(0);
      const question = { set: 'shop' };
      const there = await site.run<ArchiveOverview>('listInstants', { ...COLD, ...question });
      const here = await site.run<ArchiveOverview>('listInstants', { ...PLACE, ...question });
      expect(there.tables).toEqual(here.tables);
      destroyRoot(site);
      const restored = await site.run<RestoreReport>('restoreTables', {
        ...COLD,
        set: 'shop',
        to: new Date(instantMs).toISOString(),
        as: { suffix: '_then' },
      });
      expect(restored.backupId).toBe(base);
      expect(await read(site.target, 'shop:a_then', '30')).toBe('aa');
    });
  });

  test.each(['cancel', 'terminate'] as const)(
    'a %s in the middle leaves no partial copy, and another run copies everything',
    async (how) => {
      await env.withWorld(async (site) => {
        const [first, second] = await twoBackups(site);
        const held = holdAt(site, { cluster: 'old', verb: 'placeManifest' });
        const handle = await site.launch('copyBackups', toInput());
        await held.seen();
        const { runId } = await handle.query<{ runId: string }>('status');
        await handle[how]();
        held.release();
        await readFailure(handle);
        if (how === 'terminate') await site.run('cleanRun', { runId });
        expect(await list(site, COLD)).toEqual([]);
        expect(leftOver(site)).toEqual([]);
        expect(await copy(site)).toMatchObject({ copied: [second, first] });
      });
    },
  );

  test('unsuitable copy roots are refused with every reason at once, and nothing is written', async () => {
    await env.withWorld(async (site) => {
      await twoBackups(site);
      const twice = [{ root: PLACE.root }, { root: COPY_ROOT }, { root: COPY_ROOT }];
      const { message } = await readFailure(await site.launch('copyBackups', { ...PLACE, copies: twice }));
      expect(message).toContain('already holds the backups');
      expect(message).toContain('is named twice');
      const inside = { name: 'inside', uri: `${site.roots.get(PLACE.root)?.uri}/copies` };
      site.roots.set(inside.name, inside);
      const overlapping = await site.launch('copyBackups', { ...PLACE, copies: [{ root: inside.name }] });
      expect((await readFailure(overlapping)).message).toContain('one is inside the other');
      expect(leftOver(site)).toEqual([]);
    });
  });
});
