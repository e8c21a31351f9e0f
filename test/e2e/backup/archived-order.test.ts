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
