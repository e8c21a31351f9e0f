import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createCatalogue } from '../../../activities/backup/catalogue/create-catalogue.ts';
import type { ArchiveOverview } from '../../../workflows/contract/backup/archive.ts';
import type { RestoreReport } from '../../../workflows/contract/backup/restore.ts';
import type { CleanReport } from '../../../workflows/contract/notes.ts';
import { holdAt, listLeft, PLACE, read, runIdOf, untilReportedAfter, write } from './backup-site.ts';
import { archiveOf, IN_FLIGHT_MS, live, ROOT_URI, tick } from './archive-site.ts';
import { type ModelEnvironment, type Site, startModelEnvironment } from '../model-environment.ts';
import { toQuota } from '../../model/model-fixture.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { type Handle, readFailure } from '../workflow-environment.ts';
import { listArchived } from '../../support/list-archived.ts';

let env: ModelEnvironment;
beforeAll(async () => {
  env = await startModelEnvironment();
});
afterAll(() => env.stop());

function restore(site: Site, toMs: number, more: object = {}): Promise<RestoreReport> {
  return site.run('restoreTables', toRequest(toMs, more));
}

function toRequest(toMs: number, more: object = {}): object {
  return { ...PLACE, set: 'shop', to: new Date(toMs).toISOString(), as: { suffix: '_then' }, ...more };
}

function untilPhase(handle: Handle, phase: string): Promise<void> {
  const isThere = async () => (await handle.query<{ phase: string }>('status')).phase === phase;
  return waitUntil(`the run is ${phase}`, isThere, 30_000);
}

/** But for the archive's own holder, which stays. */
const leftOver = ({ source }: Site): string[] => listLeft(source).filter((path) => !path.includes('hold_'));

describe.concurrent('restoreTables to an instant', () => {
  test('restores tables to just before a mistake, under other names', async () => {
    await env.withWorld(async (site) => {
      const { instantMs, base } = await live(site);
      expect([await read(site.source, 'shop:a', '10'), await read(site.source, 'shop:a', '30')]).toEqual([
        undefined,
        'bb',
      ]);
      const overview = await site.run<ArchiveOverview>('listInstants', { ...PLACE, set: 'shop' });
      expect(overview.tables.map(({ table, intervals }) => [table, intervals.length])).toEqual([
        ['shop:a', 1],
        ['shop:b', 1],
      ]);
      expect(overview).toMatchObject({ neededBases: [base], damaged: [], holders: [expect.stringMatching(/_2$/)] });
      const report = await restore(site, instantMs);
      expect(report.backupId).toBe(base);
      expect(report.tables.map(({ table, compared }) => [table, compared])).toEqual([
        ['shop:a_then', 'equal'],
        ['shop:b_then', 'equal'],
      ]);
      expect(report.replayed?.edits).toBeGreaterThanOrEqual(3);
      expect([await read(site.source, 'shop:a_then', '10'), await read(site.source, 'shop:a_then', '30')]).toEqual([
        'ff',
        'aa',
      ]);
      expect(leftOver(site)).toEqual([]);
      const { attributes } = (await site.source.cluster.readTable('shop:a_then'))!;
      expect(attributes).toEqual((await site.source.cluster.readTable('shop:a'))!.attributes);
    });
  });

  test('keeps the quotas, group and permissions of a table that it drops and restores in place', async () => {
    await env.withWorld(async (site) => {
      const { instantMs } = await live(site);
      const { state } = site.source;
      const quotas = ['namespace shop', 'table shop:a'].map(toQuota);
      state.quotas.push(...quotas);
      state.groups.set('default', ['shop:b']).set('fast', ['shop:a']);
      const grant = { subject: 'table shop:a', user: 'bob', actions: 'R' };
      state.grants.push(grant);
      const over = { as: {}, overwrite: true, tables: ['shop:a'] };
      const inPlace = await restore(site, instantMs, over);
      expect([state.quotas, state.groups.get('fast'), state.grants]).toEqual([quotas, ['shop:a'], [grant]]);
      expect(await read(site.source, 'shop:a', '10')).toBe('ff');
      expect(await read(site.source, 'shop:a', '30')).toBe('aa');
      expect(inPlace.tables[0]?.failsafe).toMatch(/^thb_/);
    });
  });

  test('restores a table that was READONLY at its backup as writable, and the plan says so', async () => {
    await env.withWorld(async (site) => {
      const { instantMs } = await live(site, { READONLY: 'true' });
      const request = toRequest(instantMs);
      const { plan } = await site.run('planOperation', { type: 'restoreTables', request });
      expect(plan.findings.filter(({ code }) => code === 'restore.writable')).toMatchObject([{ table: 'shop:b_then' }]);
      await site.run('restoreTables', request);
      expect((await site.source.cluster.readTable('shop:b_then')).readOnly).toBe(false);
    });
  });

  test('refuses an instant that the archive does not cover, and lists the intervals that it covers', async () => {
    await env.withWorld(async (site) => {
      const { instantMs } = await live(site);
      for (const toMs of [instantMs - 3_600_000, Date.now() + 3_600_000]) {
        const failure = await readFailure(await site.launch('restoreTables', toRequest(toMs)));
        expect(failure.type).toBe('restore.instant');
        expect(failure.message).toMatch(/These times can be restored:\n- shop:a: .* to .*the archive ends at/);
      }
      site.source.bulkLoad('shop:b', [{ row: '11', family: 'd', qualifier: '61', value: '02' }]);
      write(site.source, 'shop:a', ['40', 'cc']);
      const afterMs = Date.now();
      await untilReportedAfter(site, afterMs + IN_FLIGHT_MS);
      await tick(site);
      const across = await readFailure(
        await site.launch('restoreTables', toRequest(afterMs, { tables: ['shop:a', 'shop:b'] })),
      );
      expect([across.type, across.message]).toEqual(['restore.instant', expect.stringContaining('bulk-loaded')]);
      const ofSet = await readFailure(await site.launch('restoreTables', toRequest(afterMs)));
      expect([ofSet.type, ofSet.message]).toEqual(['restore.incomplete', expect.stringContaining('bring shop:b.')]);
      expect(await read(site.source, 'shop:a_then', '40')).toBe('cc');
    });
  });

  test('restores tables as they were just before all of them were dropped', async () => {
    await env.withWorld(async (site) => {
      await live(site);
      write(site.source, 'shop:a', ['50', 'dd']);
      const instantMs = Date.now();
      await untilReportedAfter(site, instantMs + IN_FLIGHT_MS);
      for (const table of ['shop:a', 'shop:b']) {
        await site.source.cluster.disableTable(table);
        await site.source.cluster.deleteTable(table);
      }
      expect((await tick(site)).breaks.map(({ kind }) => kind)).toEqual(['dropped', 'dropped']);
      await restore(site, instantMs, { as: {} });
      expect(await read(site.source, 'shop:a', '50')).toBe('dd');
    });
  });

  test('replays compressed WALs, also beside plain ones and from a second copy, and detects damage', async () => {
    await env.withWorld(async (site) => {
      await live(site);
      site.roots.set('backups', { ...site.roots.get('backups')!, walCompression: 'gzip' });
      site.roots.set('cold', { name: 'cold', uri: 'hdfs://new:8020/cold' });
      write(site.source, 'shop:a', ['50', 'dd']);
      const instantMs = Date.now();
      await untilReportedAfter(site, instantMs + IN_FLIGHT_MS);
      await tick(site);
      await site.run('copyBackups', { ...PLACE, set: 'shop', copies: [{ root: 'cold' }] });
      await restore(site, instantMs, { root: 'cold' });
      expect(await Promise.all(['30', '50'].map((row) => read(site.source, 'shop:a_then', row)))).toEqual(['bb', 'dd']);

      const compressed = [...site.source.state.fileSystem.nodes].filter(([path]) => path.endsWith('.gz'));
      for (const [, node] of compressed) node.payload = [];
      const failure = await readFailure(
        await site.launch('restoreTables', toRequest(instantMs, { as: { suffix: '_2' } })),
      );
      expect([failure.type, failure.message]).toEqual(['backup.damaged', expect.stringContaining('does not match')]);
      expect(leftOver(site)).toEqual([]);
    });
  });

  test('reports a missing WAL, and replays nothing', async () => {
    await env.withWorld(async (site) => {
      const { instantMs } = await live(site);
      const { nodes } = site.source.state.fileSystem;
      const [path] = [...nodes.keys()].filter((each) => each.includes('.temporal-hbase/wals/'));
      nodes.delete(path!);
      const failure = await readFailure(await site.launch('restoreTables', toRequest(instantMs)));
      expect([failure.type, failure.message]).toEqual(['backup.damaged', expect.stringContaining('is missing')]);
      expect(leftOver(site)).toEqual([]);
    });
  });

  test('one job replays all tables, within the bandwidth of the request', async () => {
    await env.withWorld(async (site) => {
      const { instantMs } = await live(site);
      const replays = new Map();
      site.faults.decide = ({ verb, args: [job] }) => {
        if (verb === 'jobs.ensure' && job.key.includes('/replayWals/')) replays.set(job.key, job.work.own);
        return { kind: 'none' };
      };
      await restore(site, instantMs, { copy: { bandwidthMb: 7 } });
      expect([...replays.values()]).toMatchObject([{ tables: 'shop:a,shop:b', bandwidthMb: '7' }]);
    });
  });

  test('selects a WAL by the times of its writes, even if a fast clock has named it', async () => {
    await env.withWorld(async (site) => {
      const { instantMs } = await live(site);
      const archive = archiveOf(site);
      for (const wal of (await listArchived(archive)).wals) {
        const startedMs = Date.now() + 7_200_000;
        const ahead = { ...wal, startedMs, name: wal.name.replace(/\d+$/, String(startedMs)) };
        await site.source.cluster.copyFile({ from: archive.paths.wal(wal), toUri: archive.paths.wal(ahead) });
        await archive.removeWals([wal]);
        await archive.writeWal(ahead);
        // The ticks have its name.
        await archive.writeWal({ ...wal, tables: [] });
      }
      await restore(site, instantMs);
      expect(await read(site.source, 'shop:a_then', '30')).toBe('aa');
    });
  });

  test.each(['waiting-for-root', 'working'])(
    'fails instead of restoring without WALs that expire while its phase is %s',
    async (phase) => {
      await env.withWorld(async (site) => {
        const { instantMs } = await live(site);
        const archive = archiveOf(site);
        const { leases } = createCatalogue({ files: site.source.cluster.files, rootUri: ROOT_URI, nowMs: Date.now });
        const other = { mode: 'exclusive', runId: 'run9', workflowId: 'w', purpose: 'expiry', turn: 1 } as const;
        if (phase === 'waiting-for-root') await leases.acquire(other);
        const held = holdAt(site, { cluster: 'old', verb: 'jobs.ensure' });
        const handle = await site.launch('restoreTables', toRequest(instantMs));
        if (phase === 'working') await held.seen();
        await untilPhase(handle, phase);
        await archive.raiseHorizon(instantMs);
        for (const wal of (await listArchived(archive)).wals) await archive.removeWals([wal]);
        if (phase === 'working') held.release();
        await leases.release(other.runId);
        const { type, message } = await readFailure(handle);
        expect([type, message]).toEqual(['restore.instant', expect.stringContaining('cannot be restored')]);
        expect(await site.source.cluster.readTable('shop:a_then')).toBeUndefined();
        expect(leftOver(site)).toEqual([]);
      });
    },
  );

  test.each(['cloneSnapshot', 'jobs.ensure', 'takeSnapshot', 'deleteTable'])(
    '`clean` gives the table back as it was after a termination at %s',
    async (verb) => {
      await env.withWorld(async (site) => {
        const { instantMs } = await live(site);
        const held = holdAt(site, { cluster: 'old', verb });
        const handle = await site.launch(
          'restoreTables',
          toRequest(instantMs, { as: {}, overwrite: true, tables: ['shop:a'] }),
        );
        await held.seen();
        const runId = await runIdOf(handle);
        await handle.terminate();
        held.release();
        expect(await site.run<CleanReport>('cleanRun', { runId })).toMatchObject({ outcome: 'undone', leaks: [] });
        expect(await read(site.source, 'shop:a', '30')).toBe('bb');
        expect(leftOver(site)).toEqual([]);
      });
    },
  );
});
