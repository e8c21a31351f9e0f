import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createCatalogue } from '../../../activities/backup/catalogue/create-catalogue.ts';
import type { AuditPage } from '../../../workflows/contract/backup/audit.ts';
import type { DrillReport } from '../../../workflows/contract/backup/drill.ts';
import type { ExpiryReport } from '../../../workflows/contract/backup/expiry.ts';
import type { RestoreReport } from '../../../workflows/contract/backup/restore.ts';
import type { FileNode } from '../../model/files.ts';
import { backUp, exportedFiles, listLeft, PLACE, show, write } from './backup-site.ts';
import { type ModelEnvironment, type Site, startModelEnvironment } from '../model-environment.ts';
import { readFailure } from '../workflow-environment.ts';

let env: ModelEnvironment;
beforeAll(async () => {
  env = await startModelEnvironment();
});
afterAll(() => env.stop());

/** Elsewhere and in part, so that nothing else is in the way. */
const MOVED = { ...PLACE, cluster: 'new', tables: ['shop:a'] };
const restore = (site: Site, request: object = {}) =>
  site.run<RestoreReport>('restoreTables', { ...MOVED, ...request });
const refused = async (site: Site, request: object = {}) =>
  readFailure(await site.launch('restoreTables', { ...MOVED, ...request }));
const drill = (site: Site, backup: string, cluster = 'new') =>
  site.run<DrillReport>('testRestore', { ...PLACE, cluster, backup });
const leftOver = ({ source, target }: Site): string[] => [...listLeft(source), ...listLeft(target)];

/** Two backups of a table; the newer one has a file of its own. */
async function twoBackups(site: Site): Promise<{ older: string; newer: string; fresh: FileNode[] }> {
  await site.addTables(['shop:a']);
  const older = await backUp(site, { digests: true });
  const before = new Set(exportedFiles(site, 'shop:a').map(([path]) => path));
  write(site.source, 'shop:a', ['10', '00']);
  const newer = await backUp(site, { digests: true });
  const fresh = exportedFiles(site, 'shop:a').flatMap(([path, node]) => (before.has(path) ? [] : [node]));
  expect(fresh).not.toEqual([]);
  return { older, newer, fresh };
}

/** Of the same length, with other cells; undone by what it answers. */
function spoil(nodes: readonly FileNode[]): () => void {
  const undo = nodes.map((node) => {
    const { payload } = node;
    node.payload = (payload as { value: string }[]).map((cell) => ({ ...cell, value: 'ee' }));
    return () => {
      node.payload = payload;
    };
  });
  return () => undo.forEach((one) => one());
}

describe.concurrent('damaged or lost store files', () => {
  test('wrong cells mark the backup as damaged in the catalogue, until a drill proves it again', async () => {
    await env.withWorld(async (site) => {
      const { older, newer, fresh } = await twoBackups(site);
      const mend = spoil(fresh);
      const failure = await refused(site);
      expect([failure.type, failure.message]).toEqual(['backup.damaged', expect.stringContaining('shop:a')]);
      expect(failure.message).toContain(`The newest undamaged backup with these tables is ${older}`);
      expect([...site.target.state.tables.keys()]).toEqual([]);
      expect(leftOver(site)).toEqual([]);

      await site.run('verifyBackup', { ...PLACE, backup: newer, by: 'me' });
      const seen = await show(site, newer);
      expect(seen.damaged).toEqual([expect.stringContaining('shop:a: ')]);
      expect(seen.provenAt).toBeUndefined();
      expect((await refused(site, { backup: newer })).type).toBe('backup.damaged');
      const { decisions } = await preview(site);
      expect(decisions.find(({ id }) => id === newer)?.reason).toContain('a person decides');
      expect((await restore(site)).backupId).toBe(older);

      mend();
      await drill(site, newer, 'old');
      expect(await show(site, newer)).toMatchObject({ damaged: [], provenAt: expect.any(String) });
      expect((await restore(site, { cluster: 'old', as: { suffix: '_x' } })).backupId).toBe(newer);
    });
  });

  test('wrong cells in a shared file damage both backups, and a third backup is offered', async () => {
    await env.withWorld(async (site) => {
      const { older, newer, fresh } = await twoBackups(site);
      const newest = await backUp(site, { digests: true });
      spoil(fresh);
      const failure = await refused(site);
      expect([failure.type, failure.message]).toEqual([
        'backup.damaged',
        expect.stringMatching(`${newest}.* is ${older}`),
      ]);
      for (const id of [newer, newest])
        expect((await show(site, id)).damaged).toEqual([expect.stringContaining('does not hold what was recorded')]);
      expect((await restore(site)).backupId).toBe(older);
    });
  });

  test.each(['restoreTables', 'verifyBackup'])(
    'if blocks of a file are lost, %s marks every backup with that file as damaged',
    async (type) => {
      await env.withWorld(async (site) => {
        const { older, newer, fresh } = await twoBackups(site);
        const newest = await backUp(site, { digests: true });
        for (const node of fresh) node.isLost = true;
        if (type === 'verifyBackup') await site.run(type, { ...PLACE, backup: newest });
        else
          expect((await refused(site)).message).toMatch(
            new RegExp(`${newest} is damaged: .* cannot be read.* is ${older}`),
          );
        for (const id of [newer, newest])
          expect((await show(site, id)).damaged).toEqual([expect.stringContaining('cannot be read')]);
        expect((await restore(site)).backupId).toBe(older);
        expect(leftOver(site)).toEqual([]);
      });
    },
  );

  test('if the cluster has lost files, their copies in the root stay intact', async () => {
    await env.withWorld(async (site) => {
      const { newer } = await twoBackups(site);
      const names = new Set(exportedFiles(site, 'shop:a').map(([path]) => path.split('/').at(-1)));
      for (const [path, node] of site.source.state.fileSystem.nodes) {
        if (path.startsWith('/hbase/') && names.has(path.split('/').at(-1))) node.isLost = true;
      }
      // What is in the root already needs no file of the cluster.
      await backUp(site, { digests: true });
      expect((await restore(site, { backup: newer })).backupId).toBe(newer);
    });
  });

  test('if the root has lost blocks, the next backup copies those files again', async () => {
    await env.withWorld(async (site) => {
      const { newer, fresh } = await twoBackups(site);
      for (const node of fresh) node.isLost = true;
      await backUp(site);
      expect(await site.run('verifyBackup', { ...PLACE, backup: newer })).toMatchObject({ damaged: [] });
    });
  });

  test('a damaged live file is repaired by a restore over its table, and stops a restore beside it', async () => {
    await env.withWorld(async (site) => {
      await twoBackups(site);
      const { nodes } = site.source.state.fileSystem;
      const path = exportedFiles(site, 'shop:a').at(-1)[0].replace('/backups/', '/hbase/');
      Object.assign(nodes.get(path), { isRotten: true, isLive: true });
      const beside = await refused(site, { cluster: 'old', as: { suffix: '_x' } });
      expect([beside.type, beside.message]).toEqual(['restore.differs', expect.stringContaining('--overwrite')]);
      await restore(site, { cluster: 'old', overwrite: true });
      expect(nodes.get(path).isRotten).toBeUndefined();
    });
  });

  test('damage in the restored copy alone does not mark the backup as damaged', async () => {
    await env.withWorld(async (site) => {
      const { newer } = await twoBackups(site);
      let isSpoilt = false;
      site.faults.decide = ({ cluster, verb }) => {
        if (cluster !== 'new' || verb !== 'runCopier' || isSpoilt) return { kind: 'none' };
        isSpoilt = true;
        const { nodes } = site.target.state.fileSystem;
        for (const [path, node] of nodes) {
          if (!path.startsWith('/hbase/archive/')) continue;
          // The model's copy is the same object.
          const own = { ...node };
          spoil([own]);
          nodes.set(path, own);
        }
        return { kind: 'none' };
      };
      const failure = await refused(site, { compare: 'after' });
      expect([failure.type, failure.message]).toEqual(['restore.differs', expect.stringContaining('shop:a')]);
      expect(await show(site, newer)).toMatchObject({ damaged: [] });
      expect(leftOver(site)).toEqual([]);
    });
  });
});

describe.concurrent('a restore that does not wait for the compare', () => {
  test('publishes first and compares later, and client writes in between count as no difference', async () => {
    await env.withWorld(async (site) => {
      await twoBackups(site);
      let isWritten = false;
      site.faults.decide = ({ cluster, verb }) => {
        if (cluster === 'new' && verb === 'runCopier' && !isWritten) {
          isWritten = true;
          write(site.target, 'shop:a', ['77', '00']);
        }
        return { kind: 'none' };
      };
      const { tables } = await restore(site, { compare: 'after', by: 'ann' });
      expect(tables[0]).toMatchObject({ compared: 'equal' });
      expect(tables[0]).not.toHaveProperty('why');
      expect(site.target.state.tables.get('shop:a')?.rows.keys()).toContain('77');
      expect(leftOver(site)).toEqual([]);
      const { entries } = await site.run<AuditPage>('auditBackups', PLACE);
      expect(entries.find(({ action }) => action === 'restore')?.detail).toContain('compare after');
    });
  });

  test('fails if the later compare finds a difference, and the published tables stay', async () => {
    await env.withWorld(async (site) => {
      const { fresh } = await twoBackups(site);
      spoil(fresh);
      const failure = await refused(site, { compare: 'after' });
      expect([failure.type, failure.message]).toEqual([
        'backup.damaged',
        expect.stringContaining('tables stay on new'),
      ]);
      expect([...site.target.state.tables.keys()]).toEqual(['shop:a']);
      expect(leftOver(site)).toEqual([]);
    });
  });

  test('compares nothing with compare: none, and says so', async () => {
    await env.withWorld(async (site) => {
      const { fresh } = await twoBackups(site);
      spoil(fresh);
      const { tables } = await restore(site, { compare: 'none' });
      expect(tables[0]).toMatchObject({ compared: 'not-compared', why: expect.stringContaining('none') });
    });
  });
});

describe.concurrent('a backup whose last drill found a difference', () => {
  test('is not chosen automatically, and is restored only by its ID with the warning accepted', async () => {
    await env.withWorld(async (site) => {
      const { older, newer } = await twoBackups(site);
      await drill(site, newer);
      await disprove(site, newer);
      expect((await show(site, newer)).provenAt).toBeUndefined();
      expect((await restore(site)).backupId).toBe(older);
      const named = { backup: newer, as: { suffix: '_x' } };
      expect((await refused(site, named)).message).toContain('restore.disproved');
      const accepted = { ...named, acceptWarnings: ['restore.disproved'] };
      expect((await restore(site, accepted)).backupId).toBe(newer);
    });
  });

  test('no longer counts as the last proven backup, so expiry keeps the proven one before it', async () => {
    await env.withWorld(async (site) => {
      const { older, newer } = await twoBackups(site);
      const last = await backUp(site);
      await drill(site, older);
      await drill(site, newer);
      expect((await reasonOf(site, older)).action).toBe('expire');
      await disprove(site, newer);
      expect((await reasonOf(site, older)).reason).toContain('last proven');
      expect((await reasonOf(site, newer)).reason).toContain('a person decides');
      expect((await reasonOf(site, last)).reason).toContain('last complete');
    });
  });
});

const preview = (site: Site) =>
  site.run<ExpiryReport>('expireBackups', { ...PLACE, set: 'shop', keep: { last: 1 }, dryRun: true });

async function reasonOf(site: Site, backup: string) {
  const { decisions } = await preview(site);
  return decisions.find(({ id }) => id === backup) ?? { action: 'keep', reason: '' };
}

async function disprove({ source }: Site, backup: string): Promise<void> {
  const { cluster, state } = source;
  const rootUri = `${state.fileSystem.uri}/${PLACE.root}`;
  const catalogue = createCatalogue({ files: cluster.files, rootUri, nowMs: () => Date.now() });
  const at = new Date().toISOString();
  const drilled = { cluster: 'new', startedAt: at, finishedAt: at, restoreMs: 1, bytes: 1 };
  const found = { ...drilled, result: 'different' as const, differences: ['shop:a: 1 row instead of 3'] };
  await catalogue.appendEvent(backup, { kind: 'proof', at, by: 'me', drill: found });
}
