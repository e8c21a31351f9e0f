import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { WithOmissions } from '../../../workflows/contract/omissions.ts';
import type { OperationPreview } from '../../../workflows/contract/operation.ts';
import { cliOn } from '../command-line.ts';
import { type ModelEnvironment, type Site, startModelEnvironment } from '../model-environment.ts';
import { backUp, exportByHand, PLACE } from './backup-site.ts';
import { chain, EXPORT, IMPORT, later } from './export-site.ts';

let env: ModelEnvironment;
beforeAll(async () => {
  env = await startModelEnvironment();
});
afterAll(() => env.stop());

const TABLE = 'shop:a';

function askForPermissions({ source, target }: Site): void {
  for (const { state } of [source, target]) state.hasGrants = true;
  source.state.grants.push({ subject: `table ${TABLE}`, user: 'app', actions: 'RW' });
}

async function drop({ source: { cluster } }: Site): Promise<void> {
  await cluster.disableTable(TABLE);
  await cluster.deleteTable(TABLE);
}

/** Runs the request. Its plan must have named all that its result names. @returns the codes, then the commands. */
async function listLeftOut({ run }: Site, type: string, request: object): Promise<string[]> {
  const { plan } = await run<OperationPreview>('planOperation', { type, request });
  const { omissions = [] } = await run<WithOmissions>(type, request);
  const codes = omissions.map(({ code }) => code);
  expect(plan.findings?.map(({ code }) => code)).toEqual(expect.arrayContaining(codes));
  return [...codes, ...omissions.flatMap(({ commands = [] }) => commands)];
}

describe.concurrent('the plan and the result name what is left out', () => {
  test('a restore of a dropped table prints its grants, one to a line', async () => {
    await env.withWorld(async (site) => {
      await site.addTables([TABLE]);
      askForPermissions(site);
      await backUp(site);
      await drop(site);
      const command = ['backup', 'restore', '--cluster', 'old', '--root', PLACE.root, '--set', 'shop'];
      for (const option of ['--plan', '--wait']) {
        const { stdout } = await cliOn(env, site.taskQueue)([...command, option]);
        expect(stdout.split('\n')).toContain(`      grant 'app', 'RW', '${TABLE}'`);
      }
    });
  });

  test('a backup without recorded grants, and a snapshot of a dropped table, say that they are unknown', async () => {
    await env.withWorld(async (site) => {
      await site.addTables([TABLE]);
      askForPermissions(site);
      await exportByHand(site, { by_hand: TABLE });
      await site.run('adoptSnapshots', { ...PLACE, set: 'shop', snapshots: ['by_hand'] });
      await site.source.cluster.takeSnapshot('local', TABLE);
      await drop(site);
      const unknown = ['restore.permissions-unknown'];
      expect(await listLeftOut(site, 'restoreTables', { ...PLACE, as: { suffix: '_b' } })).toEqual(unknown);
      expect(await listLeftOut(site, 'restoreSnapshot', { cluster: 'old', snapshots: ['local'] })).toEqual(unknown);
    });
  });

  test('a restore in place, where the table keeps its grants, leaves nothing out', async () => {
    await env.withWorld(async (site) => {
      await site.addTables([TABLE]);
      askForPermissions(site);
      await backUp(site);
      expect(await listLeftOut(site, 'restoreTables', { ...PLACE, overwrite: true })).toEqual([]);
    });
  });

  test('a restore of rows names a range that the backup lacks', async () => {
    await env.withWorld(async (site) => {
      await site.addTables([TABLE]);
      await backUp(site);
      const request = { ...PLACE, tables: [TABLE], rowPrefix: '5c001e' };
      expect(await listLeftOut(site, 'restoreTables', request)).toEqual(['rows.not-in-backup']);
    });
  });

  test('a copy names grants, tags, a narrower family and an empty range', async () => {
    await env.withWorld(async (site) => {
      await site.addTables([TABLE]);
      askForPermissions(site);
      const { families } = (await site.source.cluster.readTable(TABLE))!;
      site.target.state.namespaces.add('shop');
      const narrow = families.map(({ name, maxVersions }) => ({
        name,
        maxVersions,
        ttlSeconds: name === 'd' ? 60 : undefined,
      }));
      await site.target.cluster.createTable({ table: TABLE, families: narrow, splitKeys: [] });
      const request = { source: 'old', target: 'new', tables: [TABLE], families: ['d'], startRow: String.raw`\xF0` };
      expect(await listLeftOut(site, 'copyTables', request)).toEqual([
        'restore.no-permissions',
        'cells.no-tags',
        'cells.narrower-family',
        'copy.no-rows',
        `grant 'app', 'RW', '${TABLE}'`,
        `alter '${TABLE}', {NAME => 'd', TTL => 2147483647}`,
      ]);
    });
  });

  test('an export and its import name what the chain lacks, and the import the grants too', async () => {
    await env.withWorld(async (site) => {
      askForPermissions(site);
      await chain(site);
      later(site);
      const ofChain = ['cells.no-tags', 'export.back-dated', 'export.deletes'];
      expect(await listLeftOut(site, 'exportTables', EXPORT)).toEqual(expect.arrayContaining(ofChain));
      const imported = await listLeftOut(site, 'importTables', IMPORT);
      expect(imported).toEqual(expect.arrayContaining([...ofChain, `grant 'app', 'RW', '${TABLE}'`]));
    });
  });
});
