import { expect, test } from 'vitest';
import { startSandbox } from '../../../sandbox/index.ts';
import { openPlainClient } from '../plain-client.ts';
import { openHBaseTools } from '../profiles/hbase-tools.ts';
import { openBench } from '../support.ts';
import { createOperator } from '../way-back/operator.ts';
import { REDIRECTED } from './traces.ts';

const LINKED_LIST = [
  'test.IntegrationTestBigLinkedList',
  '-DIntegrationTestBigLinkedList.table=list',
  '-Dhbase.test.regions-per-server=2',
  '-Dgenerator.multiple.columnfamilies=false',
  // The tool is not to stop or start any server.
  '--monkey=calm',
  '--noClusterCleanUp',
] as const;
const [FIRST_NODES, NODES, COUNTERS] = [100, 60_000, 10_000];
/** The tool flushes after so many nodes, which keeps it slow enough to meet the cutover. */
const WIDTH = 10;

test("HBase's own pe and IntegrationTestBigLinkedList are moved while they run", { timeout: 1_200_000 }, async () => {
  await using sandbox = await startSandbox({ pinnedTemporal: true });
  await using onOld = openPlainClient(sandbox.clusters.old);
  await using onNew = openPlainClient(sandbox.clusters.new);
  await using bench = await openBench(sandbox.description, 'tools');
  const [onSource, onTarget] = [await openHBaseTools(sandbox.clusters.old), await openHBaseTools(sandbox.clusters.new)];
  const generate = (nodes: number) => onSource(...LINKED_LIST, 'Generator', 1, nodes, `/list/${nodes}`, WIDTH, 10);
  await Promise.all([generate(FIRST_NODES), onOld.run("create 'TestTable', 'info0'")]);
  const { workflowId } = await bench.hbase.startMigration({ ...REDIRECTED, tables: ['list', 'TestTable'] });
  const operator = createOperator(bench, workflowId);
  const { evidenceDigest } = await operator.until('the gate', ({ canCutOver }) => canCutOver);
  await operator.run('approve', '--digest', evidenceDigest!, '--rehearse', '--wait');

  const tools = Promise.all([
    generate(NODES),
    onSource('PerformanceEvaluation', '--nomapred', `--rows=${COUNTERS}`, 'increment', 1),
  ]);
  const countOnOld = async (table: string) =>
    Number(await onOld.run(`count '${table}', CACHE => 10000, INTERVAL => 1000000`));
  await expect.poll(() => countOnOld('list'), { timeout: 120_000, interval: 500 }).toBeGreaterThan(FIRST_NODES);
  await operator.approve();
  await tools;
  await operator.until('the redirect', ({ phase }) => phase === 'redirecting');
  await operator.run('switched');
  await bench.hbase.waitForMigration(workflowId);

  await onOld.run("enable 'list'", "enable 'TestTable'");
  const before = [await countOnOld('list'), await countOnOld('TestTable')];
  console.log(`written before the cutover: ${before.join(' and ')}`);
  expect([before[0] < NODES, before[1] > 0 && before[1] < COUNTERS]).toEqual([true, true]);
  expect(await onTarget(...LINKED_LIST, 'Verify', '/list', 1)).toContain(`\tREFERENCED=${FIRST_NODES + NODES}\n`);
  const counters = "plain_connection.getTable(table_name('TestTable')).getScanner('info0'.to_java_bytes)";
  expect(await onNew.run(`${counters}.count { |row| org.apache.hadoop.hbase.util.Bytes.toLong(row.value) == 1 }`)).toBe(
    String(COUNTERS),
  );
});
