/** Writes that no WAL has, and writes that replication overwrites, against HBase's own shell (H19, H17). */
import path from 'node:path';
import { expect, test } from 'vitest';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import { openClusters } from '../hbase/open-clusters.ts';
import { openPlainClient } from '../plain-client.ts';
import { ACCEPTED, openSharedBench, sharedSandbox } from '../support.ts';
import { createOperator } from '../way-back/operator.ts';

const NAMESPACE = `acc${Date.now().toString(36)}`;
const [FLUSHED, LATE, COUNTERS, COPIED, LOGGED] = ['flushed', 'late', 'counters', 'copied', 'logged'].map(
  (name) => `${NAMESPACE}:${name}`,
);
const TABLES = [FLUSHED, LATE, COUNTERS, COPIED, LOGGED];
const OTHER = `${NAMESPACE}:other`;

const listBlocked = ({ blockers }, wanted) => blockers.filter(({ code }) => code === wanted).map(({ table }) => table);
const toRow = (number) => `r${String(number).padStart(3, '0')}`;

test('no write without WAL and no write on the target is lost without a word', { timeout: 900_000 }, async () => {
  await using bench = await openSharedBench();
  await using opened = openClusters(sharedSandbox().clustersFile);
  const { clusters } = bench.sandbox;
  await using source = openPlainClient(clusters.old);
  await using target = openPlainClient(clusters.new);
  await source.run(`create_namespace '${NAMESPACE}'`);
  await Promise.all(
    [...TABLES, OTHER].map((table) =>
      source.run(`create '${table}', 'd', SPLITS => ['r500']`, `fill '${table}', 'd', (1..5).to_a`),
    ),
  );
  const { workflowId } = await bench.hbase.startMigration({
    source: 'old',
    target: 'new',
    tables: TABLES,
    name: NAMESPACE,
    // The tables stand for large ones, which are not compared whole inside the fence.
    verify: { fullInsideFenceCells: 0 },
    acceptWarnings: [...ACCEPTED, 'writes.unlogged'],
  });
  const operator = createOperator(bench, workflowId);
  const readExport = async ({ tables }, wanted) => {
    const { folder } = tables.find(({ table }) => table === wanted).targetWrites;
    const { files } = opened.cluster('new');
    const texts = await Promise.all((await files.list(folder)).map(({ name }) => files.read(`${folder}/${name}`)));
    const lines = texts.flatMap((text) => text.trim().split('\n')).map((line) => JSON.parse(line));
    return lines.map(({ key, type, value }) => `${type} ${key} ${value}`).toSorted();
  };
  await operator.until('the gate', ({ canCutOver }) => canCutOver);

  // The flush resets the server's counter of such writes.
  await source.run(`fill_without_wal '${FLUSHED}', (10..59).to_a`, `flush_regions '${FLUSHED}'`);
  await source.run(`flush_regions '${LOGGED}'`, `fill '${LOGGED}', 'd', [7, 700]`);
  await target.run(`incr '${COUNTERS}', 'sum', 'd:n', 100`);
  await source.run(`incr '${COUNTERS}', 'sum', 'd:n', 1`);
  const copyTable = ['org.apache.hadoop.hbase.mapreduce.CopyTable', `--peer.adr=${clusters.new.clusterKey}`];
  await source.run(`fill '${OTHER}', 'd', (1..5).to_a, 'other'`);
  await runProgramOrFail([path.join(clusters.old.binDir, 'hbase'), ...copyTable, `--new.name=${COPIED}`, OTHER], {
    timeoutMs: 180_000,
  });
  await source.run(`fill '${COPIED}', 'd', (1..5).to_a, 'newer'`);

  const early = await operator.until('the early writer', (status) => listBlocked(status, 'target-writes').length > 0);
  expect(listBlocked(early, 'target-writes')).toEqual([COUNTERS]);
  expect(await readExport(early, COUNTERS)).toEqual(['Put sum 0000000000000064']);
  await operator.run('resume', '--what', 'target-writes');
  await operator.approve();
  const refused = await operator.until('two blocked tables', (status) =>
    ['verification', 'target-writes'].every((code) => listBlocked(status, code).length > 0),
  );
  expect([listBlocked(refused, 'verification'), listBlocked(refused, 'target-writes')]).toEqual([[FLUSHED], [COPIED]]);
  expect(refused.cutovers).toEqual([]);
  expect(refused.blockers.find(({ table }) => table === FLUSHED).message).toMatch(/^50 rows.* without WAL/);
  const copied = [1, 2, 3, 4, 5].map((at) => `Put ${toRow(at)} ${Buffer.from(`other${at}`).toString('hex')}`);
  expect(await readExport(refused, COPIED)).toEqual(copied);
  await operator.run('resume', '--what', 'target-writes');
  await operator.run('retry', FLUSHED, '--repair');

  // Nobody flushes these writes, and the batch leaves no gap.
  await operator.approve();
  await operator.until('the attempt', ({ phase }) => phase === 'cutting-over');
  await source.run(`fill_without_wal '${LATE}', (600..619).to_a`, `fill_half_without_wal '${FLUSHED}', (60..63).to_a`);
  const failed = await operator.until(
    'the end of the attempt',
    ({ phase, cutovers }) => cutovers[0]?.outcome !== undefined && phase === 'awaiting-approval',
  );
  expect(failed.cutovers[0]).toMatchObject({ outcome: 'unfenced', failure: { code: 'verify.mismatch' } });
  expect(listBlocked(failed, 'verification').toSorted()).toEqual([FLUSHED, LATE]);
  for (const table of [FLUSHED, LATE]) await operator.run('retry', table, '--repair');

  const acknowledged = await Promise.all(TABLES.map((table) => source.readCells(table)));
  expect(acknowledged.map(({ length }) => length)).toEqual([59, 25, 6, 5, 7]);
  await operator.approve();
  await operator.until('the mark', ({ cutovers }) => cutovers[1]?.outcome === 'cut-over');
  await operator.run('switched');
  const report = await bench.hbase.waitForMigration(workflowId);
  expect(await Promise.all(TABLES.map((table) => target.readCells(table)))).toEqual(acknowledged);
  const byTable = Object.fromEntries(report.tables.map((row) => [row.table, row]));
  expect(byTable[LOGGED].verification).not.toHaveProperty('skipsWal');
  expect(await readExport(report, COUNTERS)).toHaveLength(1);
  expect(await bench.findNewLeaks()).toEqual([]);
});
