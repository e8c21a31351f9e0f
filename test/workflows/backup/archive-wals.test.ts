import { defaultPayloadConverter } from '@temporalio/common';
import { afterAll, beforeAll, describe, expect, test as inOrder } from 'vitest';
import type { JobSpec } from '../../../activities/jobs/jobs.ts';
import type { ArchiveReport, StopArchiveReport } from '../../../workflows/contract/backup/archive.ts';
import type { CleanReport } from '../../../workflows/contract/notes.ts';
import type { RunOverview } from '../../../workflows/contract/both/run-overview.ts';
import { backUp, holdAt, listLeft, PLACE, readWaits, runIdOf, untilReportedAfter, write } from './backup-site.ts';
import { ARCHIVE, archiveOf, IN_FLIGHT_MS, tick } from './archive-site.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { type ModelEnvironment, type Site, startModelEnvironment } from '../model-environment.ts';
import { readFailure } from '../workflow-environment.ts';
import { cliOn } from '../command-line.ts';
import { listArchived } from '../../support/list-archived.ts';

const test = inOrder.concurrent;

let env: ModelEnvironment;
beforeAll(async () => {
  env = await startModelEnvironment();
});
afterAll(() => env.stop());

const SET = 'shop';

const stop = (site: Site, more: object = {}): Promise<StopArchiveReport> =>
  site.run('stopArchive', { ...PLACE, set: SET, ...more });

async function begin(site: Site): Promise<ArchiveReport> {
  await site.addTables(['shop:a', 'shop:b']);
  return tick(site);
}

const peersOf = ({ source }: Site): string[] => [...source.state.peers.keys()];

/** A job that copies WALs. */
function toCopy(runId: string): JobSpec {
  const tasks = [{ name: 'wal-0', words: [] }];
  const work = { mapper: 'WalCopies', folder: `/copies/${runId}`, own: {}, tasks } as const;
  return { key: `${runId}/archiveHeldWals/all/1`, timeLimitMs: 1, kind: 'mapper', work, settings: {} };
}

/** Edits of one table in the archive. */
async function editsOf(site: Site, table: string): Promise<number> {
  const { wals } = await listArchived(archiveOf(site));
  return wals.flatMap(({ tables }) => tables).reduce((sum, one) => sum + (one.table === table ? one.edits : 0), 0);
}

describe('archiveWals', () => {
  test('the first tick adds a holder, later ticks archive the new WALs, and only one holder remains', async () => {
    await env.withWorld(async (site) => {
      const first = await begin(site);
      expect(first).toMatchObject({ archivedWals: 0, breaks: [], needsBase: false });
      expect(first.coveredToMs).toBe(first.coveredFromMs);
      const [holder] = peersOf(site);
      expect(holder).toMatch(/^thb_hold_[0-9a-f]{12}_1$/);
      write(site.source, 'shop:a', ['30', 'aa']);
      const writtenMs = Date.now();
      await untilReportedAfter(site, writtenMs + IN_FLIGHT_MS);
      const second = await tick(site);
      expect(second.gap).toBeUndefined();
      expect(second.coveredFromMs).toBe(first.coveredToMs);
      expect(second.coveredToMs).toBeGreaterThan(writtenMs);
      // Those that the fixture wrote stand in the WAL that the holder began with.
      expect(await editsOf(site, 'shop:a')).toBe(4);
      expect(peersOf(site)).toEqual([holder?.replace(/_1$/, '_2')]);
      expect((await tick(site)).coveredFromMs).toBe(second.coveredToMs);
      expect(listLeft(site.source).filter((path) => !path.includes('hold_'))).toEqual([]);
    });
  });

  test('leaks lists the WAL holder, and stopArchive removes it', async () => {
    await env.withWorld(async (site) => {
      await begin(site);
      const runs = await site.run<RunOverview[]>('findLeaks', {});
      expect(runs.map(({ run, notes }) => [run.runId, notes.map(({ side, kind }) => `${side} ${kind}`)])).toEqual([
        [expect.stringMatching(/^hold_/), ['source wal-holder']],
      ]);
      const readLeaks = async () => (await cliOn(env, site.taskQueue)(['leaks'])).stdout;
      expect(await readLeaks()).toMatch(/in use: its last tick was .* ago, started by hand/);
      const schedule = await env.temporal.client.schedule.create({
        scheduleId: `hbase-archive/${SET}`,
        spec: {},
        action: { type: 'startWorkflow', workflowType: 'archiveWals', taskQueue: site.taskQueue, args: [ARCHIVE] },
      });
      expect(await readLeaks()).toContain('belongs to the schedule hbase-archive/shop, which is active');
      await schedule.delete();
      expect(await stop(site)).toMatchObject({ removedHolders: [expect.stringContaining('thb_hold_')] });
      expect(peersOf(site)).toEqual([]);
      expect(await site.run('findLeaks', {})).toEqual([]);
    });
  });

  test('leaks names the root in which an archive continues, by which its schedule is found', async () => {
    await env.withWorld(async (site) => {
      await begin(site);
      site.roots.set('renamed', { ...site.roots.get(PLACE.root), name: 'renamed' });
      await site.run('archiveWals', { ...ARCHIVE, root: 'renamed' });
      expect(await site.run('findLeaks', {})).toMatchObject([{ operation: { root: { name: 'renamed' } } }]);
    });
  });

  inOrder('if a gap explains the counters, only a table that has had writes without WAL is doubted too', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(['shop:a', 'shop:b', 'shop:c']);
      await tick(site);
      const put = (table: string, skipWal?: true | 'mixed') =>
        site.source.mutate(table, { row: '10', family: 'd', qualifier: '61', type: 'put', value: '00', skipWal });
      const listBroken = async () => (await tick(site)).breaks.map(({ table }) => table);
      put('shop:b', true);
      expect(await listBroken()).toEqual(['shop:b']);
      put('shop:a', true);
      for (const table of ['shop:b', 'shop:c']) put(table);
      put('shop:b', 'mixed');
      expect(await listBroken()).toEqual(['shop:a', 'shop:b']);
    });
  });

  inOrder('the gap of a dropped table does not explain the counters', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(['shop:a', 'shop:b']);
      await tick(site);
      const cell = { row: '10', family: 'd', qualifier: '61', type: 'put', value: '00' } as const;
      site.source.mutate('shop:a', { ...cell, skipWal: true });
      for (const table of ['shop:a', 'shop:b']) site.source.mutate(table, cell);
      site.source.mutate('shop:b', { ...cell, skipWal: 'mixed' });
      await site.source.cluster.disableTable('shop:a');
      await site.source.cluster.deleteTable('shop:a');
      const { breaks } = await tick(site);
      expect(breaks.filter(({ kind }) => kind === 'unlogged').map(({ table }) => table)).toEqual(['shop:a', 'shop:b']);
    });
  });

  // In order is where a break starts a base: its id comes of the seed, which all worlds share.
  inOrder('clean removes a holder whose schedule is gone, and a tick that comes all the same has a gap', async () => {
    await env.withWorld(async (site) => {
      await begin(site);
      const [{ run }] = await site.run<[RunOverview]>('findLeaks', {});
      const kept = await site.launch('cleanRun', { runId: run.runId });
      // Whether a schedule still feeds it is nothing that Temporal could say of one workflow.
      expect(await readFailure(kept)).toMatchObject({
        type: 'run.active',
        message: expect.stringContaining('ends that archive'),
      });
      const input = { runId: run.runId, force: true };
      expect(await site.run<CleanReport>('cleanRun', input)).toMatchObject({ leaks: [] });
      expect(peersOf(site)).toEqual([]);
      const failure = await readFailure(await site.launch('archiveWals', ARCHIVE));
      expect(failure.type).toBe('archive.gap');
      expect(peersOf(site)).toHaveLength(1);
    });
  });

  inOrder.each([
    ['enabled', (site: Site, id: string) => site.source.cluster.enablePeer(id), 'enabled'],
    ['removed', (site: Site, id: string) => site.source.cluster.removePeer(id), 'removed'],
    [
      'removed and made again',
      async (site: Site, id: string) => {
        await site.source.cluster.removePeer(id);
        const before = site.source.state.servers.map(({ current }) => [...current.values()]);
        await site.source.cluster.rollWals();
        await waitUntil('every server has rolled', () => before.flat().every(({ closed }) => closed));
        await site.source.cluster.addHolder(id);
      },
      'released',
    ],
  ])('a holder that somebody has %s: the gap is told, recorded, and the chain begins again', async (_, spoil, why) => {
    await env.withWorld(async (site) => {
      await begin(site);
      const [holder = ''] = peersOf(site);
      write(site.source, 'shop:a', ['30', 'aa']);
      await spoil(site, holder);
      const failure = await readFailure(await site.launch('archiveWals', ARCHIVE));
      expect([failure.type, failure.message]).toEqual(['archive.gap', expect.stringContaining(why)]);
      expect(failure.details?.at(-1)).toMatchObject({ needsBase: true });
      expect(peersOf(site)).toEqual([expect.stringMatching(/_2$/)]);
      const next = await tick(site);
      expect(next.gap).toBeUndefined();
    });
  });

  inOrder('a backup that is restored in place: is a break, also where the table was altered since', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(['shop:a', 'shop:b']);
      const backup = await backUp(site);
      for (const table of ['shop:a', 'shop:b'])
        await site.source.cluster.alterTable(table, { attributes: { MAX_FILESIZE: '2000000000' } });
      await tick(site);
      await site.source.cluster.alterTable('shop:b', { attributes: { MAX_FILESIZE: '3000000000' } });
      await site.run('restoreTables', { ...PLACE, backup, tables: ['shop:a'], overwrite: true });
      const { breaks, needsBase } = await tick(site);
      expect([breaks.map(({ table, kind }) => [table, kind]), needsBase]).toEqual([[['shop:a', 'restored']], true]);
    });
  });

  test('a bulk load asks for a new base backup at once, and only once', async () => {
    await env.withWorld(async (site) => {
      await begin(site);
      site.source.bulkLoad('shop:a', [{ row: '11', family: 'd', qualifier: '61', value: '02' }]);
      const loadedMs = Date.now();
      await untilReportedAfter(site, loadedMs + IN_FLIGHT_MS);
      const needed = [];
      for (let ticks = 0; ticks < 3; ticks += 1) needed.push((await tick(site)).needsBase);
      expect(needed).toEqual([true, false, false]);
    });
  });

  inOrder('a new base keeps to the limits of its set, and has its digests and its owner', async () => {
    await env.withWorld(async (site) => {
      await begin(site);
      await site.addTables(['shop:c']);
      const base = { owner: 'ann', digests: true, copy: { mappers: 2, bandwidthMb: 5, parallelTables: 1 } };
      const { notices } = await site.run<ArchiveReport>('archiveWals', { ...ARCHIVE, base });
      const child = env.temporal.client.workflow.getHandle(/^hbase-base\/\S+/m.exec(notices.join('\n'))![0]);
      const [started] = (await child.fetchHistory()).events!;
      const [input] = started!.workflowExecutionStartedEventAttributes!.input!.payloads!;
      expect(defaultPayloadConverter.fromPayload(input!)).toMatchObject(base);
      expect(await child.result()).toMatchObject({ failed: [] });
    });
  });

  test('the last WAL of a server that dies between two ticks is archived too', async () => {
    await env.withWorld(async (site) => {
      await begin(site);
      write(site.source, 'shop:a', ['30', 'aa']);
      site.source.killServer();
      const dead = new Set(site.source.state.servers.filter(({ live }) => !live).map(({ name }) => name));
      const isClaimed = () => site.source.state.queues.every(({ server }) => !dead.has(server));
      await waitUntil('another server has taken its queues', isClaimed);
      await untilReportedAfter(site, Date.now() + IN_FLIGHT_MS);
      const report = await tick(site);
      expect(report.gap).toBeUndefined();
      expect(await editsOf(site, 'shop:a')).toBe(4);
    });
  });

  inOrder('what no replay can cross is told, and gets a base: new tables, writes without WAL', async () => {
    await env.withWorld(async (site) => {
      await begin(site);
      const { cluster } = site.source;
      await cluster.disableTable('shop:a');
      await cluster.deleteTable('shop:a');
      await cluster.createTable({ table: 'shop:a', families: [{ name: 'd' }], splitKeys: [] });
      await cluster.createTable({ table: 'shop:c', families: [{ name: 'd' }], splitKeys: [] });
      const { breaks, needsBase } = await tick(site);
      expect(breaks.map(({ table, kind }) => [table, kind])).toEqual([
        ['shop:a', 're-created'],
        ['shop:c', 'created'],
      ]);
      expect(needsBase).toBe(true);
      site.source.mutate('shop:b', {
        row: '10',
        family: 'd',
        qualifier: '61',
        type: 'put',
        value: '00',
        skipWal: true,
      });
      await cluster.createTable({ table: 'shop:d', families: [{ name: 'd' }], splitKeys: [] });
      const next = await tick(site);
      expect(next.breaks.map(({ table, kind }) => [table, kind])).toEqual([
        ['shop:d', 'created'],
        ['shop:b', 'unlogged'],
      ]);
      // Never at two ticks in a row, but it is not forgotten either.
      expect(next.needsBase).toBe(false);
      expect((await tick(site)).needsBase).toBe(true);
      expect((await tick(site)).needsBase).toBe(false);
    });
  });

  test.each(['addHolder', 'rollWals', 'copyWal', 'removePeer', 'readUnloggedMutations'])(
    'after a tick that was terminated at %s is cleaned, the next tick continues without a gap',
    async (verb) => {
      await env.withWorld(async (site) => {
        await begin(site);
        write(site.source, 'shop:a', ['30', 'aa']);
        const held = holdAt(site, { cluster: 'old', verb });
        const handle = await site.launch('archiveWals', ARCHIVE);
        await held.seen();
        const runId = await runIdOf(handle);
        await handle.terminate();
        held.release();
        await site.run<CleanReport>('cleanRun', { runId });
        write(site.source, 'shop:a', ['31', 'bb']);
        await untilReportedAfter(site, Date.now() + IN_FLIGHT_MS);
        const report = await tick(site);
        expect([report.gap, report.breaks]).toEqual([undefined, []]);
        expect(await editsOf(site, 'shop:a')).toBe(5);
        expect(peersOf(site)).toHaveLength(1);
      });
    },
  );

  test('the next tick takes over from a terminated tick, reports its wait, and leaves nothing of it', async () => {
    await env.withWorld(async (site) => {
      await begin(site);
      const { jobs, state } = site.source;
      write(site.source, 'shop:a', ['30', 'aa']);
      const held = holdAt(site, { cluster: 'old', verb: 'copyWal' });
      const handle = await site.launch('archiveWals', ARCHIVE);
      await held.seen();
      const runId = await runIdOf(handle);
      const next = await site.launch('archiveWals', ARCHIVE);
      await waitUntil(
        'the next tick waits',
        async () => (await readWaits(env, next)).includes(handle.workflowId),
        30_000,
      );
      expect(await readWaits(env, next)).not.toContain('clean');
      // As a large tick has it.
      state.traits.yarnIsFull = true;
      await jobs.ensure(toCopy(runId));
      await handle.terminate();
      held.release();
      const report = (await next.result()) as unknown as ArchiveReport;
      expect([report.gap, report.breaks]).toEqual([undefined, []]);
      expect(peersOf(site)).toHaveLength(1);
      const runs = await site.run<RunOverview[]>('findLeaks', {});
      expect(runs.map(({ run }) => run.runId)).toEqual([expect.stringMatching(/^hold_/)]);
      expect(runs.map(({ run }) => run.runId)).not.toContain(runId);
      expect(jobs.running()).toEqual([]);
    });
  });

  test('a terminated tick with other leftovers makes the next one wait, and show the `clean` command', async () => {
    await env.withWorld(async (site) => {
      await begin(site);
      const held = holdAt(site, { cluster: 'old', verb: 'rollWals' });
      const handle = await site.launch('archiveWals', ARCHIVE);
      await held.seen();
      const runId = await runIdOf(handle);
      const { files } = site.source.cluster;
      const home = (await site.source.cluster.readFacts()).homeDir;
      const path = `${home}/.temporal-hbase/runs/${runId}/notes/snapshot/s1.json`;
      await files.create(path, JSON.stringify({ subject: 's1', at: '', value: { snapshot: 's1', table: 'shop:a' } }));
      await handle.terminate();
      held.release();
      const next = await site.launch('archiveWals', ARCHIVE);
      const command = `temporal-hbase clean ${runId}`;
      await waitUntil('it is named', async () => (await readWaits(env, next)).includes(command), 30_000);
      await site.run<CleanReport>('cleanRun', { runId });
      expect(((await next.result()) as unknown as ArchiveReport).gap).toBeUndefined();
    });
  });

  test('a concurrent second tick waits for the first', async () => {
    await env.withWorld(async (site) => {
      await begin(site);
      const both = await Promise.all([tick(site), tick(site)]);
      expect(both.map(({ gap }) => gap)).toEqual([undefined, undefined]);
      expect(peersOf(site)).toHaveLength(1);
      expect(new Set(both.map(({ tick: name }) => name)).size).toBe(2);
    });
  });

  test('an empty input fails with an example, and stopArchive can delete the whole archive', async () => {
    await env.withWorld(async (site) => {
      expect((await readFailure(await site.launch('archiveWals', {}))).message).toContain('"window": "7d"');
      await begin(site);
      await tick(site);
      const root = site.roots.get('backups')!;
      site.roots.set('backups', { ...root, lockMs: 86_400_000 });
      await expect(stop(site, { dropWals: true })).rejects.toMatchObject({ cause: { type: 'request.invalid' } });
      site.roots.set('backups', root);
      expect((await stop(site, { dropWals: true })).droppedWals).toBeGreaterThan(0);
      expect(await archiveOf(site).listTicks()).toEqual([]);
      // Nothing is left that a gap could be measured by.
      expect((await tick(site)).gap).toBeUndefined();
    });
  });
});
