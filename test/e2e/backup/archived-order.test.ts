import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import { startSandbox } from '../../../sandbox/index.ts';
import { newNamespace } from '../hbase/open-clusters.ts';
import { openPlainClient } from '../plain-client.ts';
import { openBench, readFailure, runWorkflow } from '../support.ts';
import { makeOwnRoots } from './own-roots.ts';
import { untilLater } from './until-later.ts';

let started;
beforeAll(async () => {
  started = await startSandbox({ regionServers: 2, pinnedTemporal: true });
});
afterAll(() => started?.stop());

test.each(['old', 'new'])(
  'on %s, a point in time has the last write of each cell, and a write without WAL breaks only its table',
  async (cluster) => {
    const set = newNamespace();
    const { sandbox, uris } = await makeOwnRoots(started.description, set);
    await using shell = openPlainClient(sandbox.clusters[cluster]);
    await using bench = await openBench(sandbox, set);
    const [tied, unlogged, secret] = [`${set}:tied`, `${set}:unlogged`, `${set}:secret`];
    await shell.run(
      `create_namespace '${set}'`,
      ...[tied, unlogged, secret].map((table) => `create '${table}', 'd'; fill '${table}', 'd', 1..5`),
      // The base has these, so they break nothing.
      `fill_without_wal '${tied}', 6..9; flush '${tied}'`,
    );
    const place = { cluster, root: 'own', set };
    const request = { ...place, tables: [tied, unlogged] };
    const { coveredToMs } = await runWorkflow(bench, 'archiveWals', request);
    await untilLater(coveredToMs + 5_000);
    const { backupId } = await runWorkflow(bench, 'backUpTables', request);
    const { record } = await runWorkflow(bench, 'showBackup', { cluster, root: 'own', backup: backupId });
    await untilLater(record.endMs + record.skewMs);

    // Corrections keep the timestamp of their cell. The region goes to the other server and back.
    const timeMs = Date.now() - 1_000;
    const roll = 'plain_admin.getRegionServers.each { |server| plain_admin.rollWALWriter(server) }; sleep 1';
    const move = `move_to_other_server '${tied}'`;
    await shell.run(
      `fill '${tied}', 'd', 10..209, 'first', ${timeMs}; fill '${secret}', 'd', 1..50, 'salary'; ${roll}`,
      `fill '${tied}', 'd', 10..909, 'second', ${timeMs}; ${move}; ${roll}`,
      `fill '${tied}', 'd', 50..150, 'third', ${timeMs}; ${move}; split_at '${tied}', 'r100'; plain_connection.clearRegionLocationCache`,
      `fill '${tied}', 'd', 90..110, 'fourth', ${timeMs}; ${roll}`,
      `fill_without_wal '${unlogged}', 10..20; flush '${unlogged}'`,
    );
    const instantMs = await untilLater(Date.now());
    const cells = await shell.readCells(tied);
    await untilLater(instantMs + 3_000);
    await shell.run(`fill '${tied}', 'd', 10..20, 'late', ${timeMs}`);
    const { breaks } = await runWorkflow(bench, 'archiveWals', request);
    expect(breaks).toMatchObject([{ table: unlogged, kind: 'unlogged' }]);

    const restore = (table) =>
      runWorkflow(bench, 'restoreTables', {
        ...place,
        tables: [table],
        to: new Date(instantMs).toISOString(),
        as: { suffix: '_then' },
      });
    await restore(tied);
    expect(await shell.readCells(`${tied}_then`)).toEqual(cells);
    expect((await readFailure(restore(unlogged))).message).toContain('in no WAL');

    const wals = await shell.run(`list_files('${uris.own}/.temporal-hbase/wals/*/*/*').join(' ')`);
    const hbase = join(sandbox.clusters[cluster].binDir, 'hbase');
    const printer = [hbase, 'org.apache.hadoop.hbase.wal.WALPrettyPrinter', '--printvals', ...wals.split(' ')];
    const printed = await runProgramOrFail(printer, { timeoutMs: 120_000 });
    expect([printed.includes('fourth100'), printed.includes('salary')]).toEqual([true, false]);
    await runWorkflow(bench, 'stopArchive', { ...place, dropWals: true });
  },
);

/** What can happen to a flushed file before the next tick. */
const FATES = {
  compacted: (table) => `compact_wholly '${table}'`,
  split: (table) => `split_at '${table}', 'r015'`,
  disabled: (table) => `disable '${table}'`,
  dropped: (table) => `disable '${table}'; drop '${table}'`,
  truncated: (table) => `truncate_preserve '${table}'`,
  cleaned: (table) => `compact_wholly '${table}'; close_compacted_files '${table}'; remove_archived_files '${table}'`,
};

test.each(['old', 'new'])(
  'on %s, a write without WAL is found whatever has become of its file, and the flush of an empty region is none',
  async (cluster) => {
    const set = newNamespace();
    const { sandbox } = await makeOwnRoots(started.description, set);
    await using shell = openPlainClient(sandbox.clusters[cluster]);
    await using bench = await openBench(sandbox, set);
    const tables = Object.entries(FATES).flatMap(([fate, toCommand]) =>
      ['logged', 'unlogged'].map((kind) => ({ table: `${set}:${fate}_${kind}`, kind, toCommand })),
    );
    const striped = `${set}:striped`;
    const engine = "'hbase.hstore.engine.class' => 'org.apache.hadoop.hbase.regionserver.StripeStoreEngine'";
    await shell.run(
      `create_namespace '${set}'`,
      `create '${striped}', 'd', CONFIGURATION => { ${engine} }`,
      ...tables.map(({ table }) => `create '${table}', 'd'; fill '${table}', 'd', 1..30; flush_regions '${table}'`),
      // The archive's first WALs have this too, although it is over by then.
      `fill_without_wal '${striped}', 1..2; truncate_preserve '${striped}'`,
    );
    const place = { cluster, root: 'own', set };
    const request = { ...place, tables: [`${set}:*`] };
    await untilLater(Date.now() + 5_000);
    await runWorkflow(bench, 'archiveWals', request);

    await shell.run(
      `flush '${striped}'; fill '${striped}', 'd', 1..5`,
      ...tables.map(({ table, kind, toCommand }) => {
        const gap = kind === 'logged' ? `flush '${table}'` : `fill_without_wal '${table}', 10..12`;
        // These rows overwrite the others, so no compacted file has a cell of the gap.
        return `${gap}; flush '${table}'; fill '${table}', 'd', 10..20; flush '${table}'; ${toCommand(table)}`;
      }),
    );
    const { breaks } = await runWorkflow(bench, 'archiveWals', request);
    const found = breaks.filter(({ kind }) => kind === 'unlogged');
    expect(Object.fromEntries(found.map(({ table, why }) => [table.split(':')[1], why]))).toEqual({
      compacted_unlogged: expect.stringContaining('has cells that are in no WAL'),
      split_unlogged: expect.stringContaining('has cells that are in no WAL'),
      disabled_unlogged: expect.stringContaining('has cells that are in no WAL'),
      dropped_unlogged: expect.stringContaining('has cells that are in no WAL'),
      truncated_unlogged: expect.stringContaining('has cells that are in no WAL'),
      cleaned_unlogged: expect.stringContaining('have a gap'),
      // Nothing is left that tells these two apart.
      cleaned_logged: expect.stringContaining('have a gap'),
    });
    const next = await runWorkflow(bench, 'archiveWals', request);
    expect(next.breaks).toEqual([]);
    await runWorkflow(bench, 'stopArchive', { ...place, dropWals: true });
  },
);
