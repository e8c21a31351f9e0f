import { expect, test } from 'vitest';
import { runProgram } from '../../../sandbox/host/run-program.ts';
import { waitUntil } from '../../../sandbox/host/wait-until.ts';
import type { BackupReport } from '../../../workflows/contract/backup/back-up.ts';
import type { BackupDetails } from '../../../workflows/contract/backup/record.ts';
import type { RestoreReport } from '../../../workflows/contract/backup/restore.ts';
import { runCli } from '../cli/run-cli.ts';
import { newNamespace } from '../hbase/open-clusters.ts';
import { openPlainClient, type PlainClient } from '../plain-client.ts';
import { BACKUP_ROOT, openSharedBench, readFailure, runWorkflow } from '../support.ts';
import { untilLater } from './until-later.ts';

/** As `row/family:qualifier=value`, newest version first. */
async function readValues(shell: PlainClient, table: string): Promise<string[]> {
  return (await shell.readCells(table)).map((cell) => cell.replace(/\/\d+=/, '='));
}

const deleteRows = (table: string, numbers: string): string =>
  `(${numbers}).each { |n| plain_connection.getTable(table_name('${table}')).delete(org.apache.hadoop.hbase.client.Delete.new(format('r%03d', n).to_java_bytes)) }`;

const flush = (table: string): string => `plain_admin.flush(table_name('${table}'))`;

test('deleted rows come back into the live table and its standby, and newer writes stay', async () => {
  await using bench = await openSharedBench();
  await using old = openPlainClient(bench.sandbox.clusters.old);
  await using standby = openPlainClient(bench.sandbox.clusters.new);
  const name = newNamespace();
  const table = `${name}:t`;
  const create = `create_namespace '${name}'; create '${table}', {NAME => 'd', VERSIONS => 3, REPLICATION_SCOPE => 1}, {NAME => 'e', REPLICATION_SCOPE => 1}, SPLITS => ['r015']`;
  await Promise.all([old.run(create), standby.run(create)]);
  const clusterKey = await standby.run(
    'org.apache.hadoop.hbase.zookeeper.ZKConfig.getZooKeeperClusterKey(plain_connection.getConfiguration)',
  );
  await old.run(`add_peer '${name}', CLUSTER_KEY => '${clusterKey}', TABLE_CFS => { '${table}' => [] }`);
  try {
    await old.run(
      `fill '${table}', 'd', 1..700`,
      `fill '${table}', 'e', 1..50`,
      `fill '${table}', 'd', 12..12, 'second'`,
    );
    const place = { cluster: 'old', root: BACKUP_ROOT, set: name, tables: [table] };
    await runWorkflow(bench, 'backUpTables', place);
    const before = await readValues(old, table);
    await old.run(deleteRows(table, '10..14'), flush(table), deleteRows(table, '15..19'), deleteRows(table, '30..31'));
    await old.run(`fill '${table}', 'e', 11..11, 'newer'`, `merge_first_regions '${table}'`);

    const command = ['backup', 'restore', '--cluster', 'old', '--root', BACKUP_ROOT, '--set', name, '--tables', table];
    const planned = await runCli(bench, [...command, '--row-prefix', 'r01', '--plan']);
    expect(planned.stdout).toContain(
      '10 rows to change; 10 in the backup; 10 with new timestamps; 1 with newer writes',
    );
    const restored = await runCli(bench, [...command, '--start-row', 'r010', '--stop-row', 'r020', '--wait']);
    expect(restored.exitCode).toBe(0);
    const withNewer = before.map((cell) => cell.replace('r011/e:q=v11', 'r011/e:q=newer11'));
    expect(await readValues(old, table)).toEqual(withNewer.filter((cell) => !/^r03[01]/.test(cell)));

    await old.run(`fill '${table}', 'd', [40, 701], 'wrong'`, `fill '${table}', 'd', [701], 'worse'`);
    const { tables } = await runWorkflow<RestoreReport>(bench, 'restoreTables', {
      ...place,
      families: ['d'],
      overwrite: true,
    });
    expect(tables).toMatchObject([
      { copiedBytes: 0, rows: { inBackup: 700, changed: 4 }, failsafe: expect.any(String) },
    ]);
    const expected = withNewer
      .filter((cell) => !/^r03[01]\/e/.test(cell))
      .flatMap((cell) => (cell === 'r040/d:q=v40' ? [cell, 'r040/d:q=wrong40', cell] : cell));
    expect(await readValues(old, table)).toEqual(expected);
    const cells = await old.readCells(table);
    const isEqual = async () => (await standby.readCells(table)).join() === cells.join() || undefined;
    await waitUntil(isEqual, { what: 'the standby has the same cells', timeoutMs: 60_000, pollMs: 500 });
    expect(await bench.findNewLeaks()).toEqual([]);
  } finally {
    await old.run(`remove_peer '${name}'`);
  }
});

test('a restore of rows keeps concurrent client changes with old timestamps, and reports them', async () => {
  await using bench = await openSharedBench();
  await using old = openPlainClient(bench.sandbox.clusters.old);
  const name = newNamespace();
  const table = `${name}:t`;
  await old.run(
    `create_namespace '${name}'; create '${table}', 'd'; fill '${table}', 'd', 1..5000`,
    `%w[x1 x2 x3 x4].each { |row| put '${table}', row, 'd:q', 'old', 1000 }`,
  );
  const place = { cluster: 'old', root: BACKUP_ROOT, set: name, tables: [table] };
  await runWorkflow(bench, 'backUpTables', place);
  const filled = await readValues(old, table);
  await old.run(deleteRows(table, '1..5000'), `put '${table}', 'x4', 'd:q', 'wrong'`);

  // The run has 5,000 rows to write before it comes to those that the client changes.
  const hasFailsafe = `plain_admin.listSnapshots.any? { |one| one.getTableName.to_s == '${table}' && one.getName.include?('failsafe') }`;
  const [{ omissions }] = await Promise.all([
    runWorkflow<RestoreReport>(bench, 'restoreTables', { ...place, families: ['d'], overwrite: true }),
    old.run(
      `sleep 0.05 until ${hasFailsafe}`,
      `plain_connection.getTable(table_name('${table}')).delete(org.apache.hadoop.hbase.client.Delete.new('x1'.to_java_bytes).addColumn('d'.to_java_bytes, 'q'.to_java_bytes))`,
      `put '${table}', 'x2', 'd:q', 'micro', ${Date.now() * 1_000}; put '${table}', 'x3', 'd:event', 'early', 2000`,
    ),
  ]);
  expect(await readValues(old, table)).toEqual([
    ...filled.filter((cell) => cell.startsWith('r')),
    'x2/d:q=micro',
    'x3/d:event=early',
    'x3/d:q=old',
    'x4/d:q=old',
  ]);
  expect(omissions).toMatchObject([{ code: 'rows.changed-meanwhile', message: expect.stringContaining('In 3 rows') }]);
  expect(await bench.findNewLeaks()).toEqual([]);

  const command = ['backup', 'restore', '--cluster', 'old', '--root', BACKUP_ROOT, '--set', name, '--tables', table];
  const { stdout } = await runCli(bench, [...command, '--row-prefix', '7831', '--wait']);
  expect(stdout).toContain(`left out: The backup has no row of ${table} in this range`);
});

test('rows of an instant are restored into the live table, and the runbook restores it with HBase alone', async () => {
  await using bench = await openSharedBench();
  await using old = openPlainClient(bench.sandbox.clusters.old);
  await using other = openPlainClient(bench.sandbox.clusters.new);
  const name = newNamespace();
  const table = `${name}:t`;
  await old.run(`create_namespace '${name}'; create '${table}', 'd'`, `fill '${table}', 'd', 1..20`);
  const place = { cluster: 'old', root: BACKUP_ROOT, set: name };
  const set = { ...place, tables: [table] };
  const { coveredToMs } = await runWorkflow<{ coveredToMs: number }>(bench, 'archiveWals', set);
  try {
    await untilLater(coveredToMs + 10_000);
    const { backupId: backup } = await runWorkflow<BackupReport>(bench, 'backUpTables', set);
    const { record } = await runWorkflow<BackupDetails>(bench, 'showBackup', {
      cluster: 'old',
      root: BACKUP_ROOT,
      backup,
    });
    await untilLater(record.endMs + record.skewMs);
    await old.run(`fill '${table}', 'd', 15..25, 'later'`, deleteRows(table, '1..1'));
    const atInstant = await old.readCells(table);
    const values = await readValues(old, table);
    const instantMs = await untilLater(Date.now());
    await untilLater(instantMs);
    await old.run(deleteRows(table, '13..22'));
    await untilLater(Date.now() + 6_000);
    await runWorkflow(bench, 'archiveWals', set);
    const to = new Date(instantMs).toISOString();

    await runWorkflow(bench, 'restoreTables', { ...set, to, rowPrefix: 'r0' });
    expect(await readValues(old, table)).toEqual(values);

    const { stdout } = await runCli(bench, [
      'backup',
      'runbook',
      '--cluster',
      'old',
      '--root',
      BACKUP_ROOT,
      '--set',
      name,
    ]);
    const scripts = [...stdout.matchAll(/with HBase alone.*?```sh\n(.*?)```/gs)].map(([, script = '']) => script);
    expect(scripts).toHaveLength(2);
    const env = { ...process.env, INSTANT: to, PATH: `${bench.sandbox.clusters.new.binDir}:${process.env['PATH']}` };
    for (const script of scripts) {
      const { exitCode, stderr } = await runProgram(['bash', '-c', script], { env, timeoutMs: 300_000 });
      expect(exitCode, stderr.slice(-2_000)).toBe(0);
    }
    expect(await other.readCells(table)).toEqual(atInstant);

    // The scripts leave the snapshot on the other cluster, and the runbook says how to delete it.
    const [, clean = ''] = /temporal-hbase (clean [^`]+)`/.exec(stdout) ?? [];
    expect(await runCli(bench, clean.split(' '))).toMatchObject({ exitCode: 0 });
    expect(await other.readCells(table)).toEqual(atInstant);
  } finally {
    await runWorkflow(bench, 'stopArchive', { ...place, dropWals: true });
  }
  expect(await bench.findNewLeaks()).toEqual([]);
});

test('a copy names the rows that delete markers hide, and its advice makes them visible', async () => {
  await using bench = await openSharedBench();
  await using old = openPlainClient(bench.sandbox.clusters.old);
  const name = newNamespace();
  const [from, into] = [`${name}:from`, `${name}:into`];
  await old.run(`create_namespace '${name}'; create '${from}', 'd'; create '${into}', 'd'`);
  await old.run(`fill '${from}', 'd', 1..5`, `fill '${into}', 'd', 9..9`, deleteRows(into, '2..3'));
  const request = { source: 'old', target: 'old', tables: [from], targetTable: into, intoExisting: true };
  const { message } = await readFailure(runWorkflow(bench, 'copyTables', request));
  expect(message).toContain('2 rows differ. In at least 2 of them, delete markers hide the copied cells');
  await old.run(...(message.match(/(flush|major_compact) '[^']+'/g) ?? []));
  const hasNoMarker = `plain_connection.getTable(table_name('${into}')).getScanner(org.apache.hadoop.hbase.client.Scan.new.setRaw(true)).count == 4`;
  const isCompacted = async () => (await old.run(hasNoMarker)) === 'true' || undefined;
  await waitUntil(isCompacted, { what: 'the end of the compaction', timeoutMs: 60_000, pollMs: 500 });
  await runWorkflow(bench, 'copyTables', request);
  expect(await readValues(old, into)).toEqual([1, 2, 3, 4, 5, 9].map((row) => `r00${row}/d:q=v${row}`));
});
