import path from 'node:path';
import { expect, test } from 'vitest';
import { startRecorded } from '../../../sandbox/host/processes.ts';
import { type SandboxDescription, startSandbox } from '../../../sandbox/index.ts';
import { runCli } from '../cli/run-cli.ts';
import { newNamespace } from '../hbase/open-clusters.ts';
import { openPlainClient, type PlainClient } from '../plain-client.ts';
import { ACCEPTED, openBench, waitForStatus } from '../support.ts';

/**
 * Gives the target a DataNode with another host name than its region server. Only that one has archival storage, and an export
 * writes into `archive`, so a storage policy sends each copied block there. Between real hosts, chance does the same.
 */
async function addDistantDataNode({ clusters, stateDir }: SandboxDescription, target: PlainClient): Promise<void> {
  const settings = {
    hostname: '127.0.0.2',
    'data.dir': `[ARCHIVE]file://${stateDir}/hbase/new/distant`,
    ...Object.fromEntries(['address', 'ipc.address', 'http.address'].map((key) => [key, '127.0.0.1:0'])),
  };
  startRecorded(stateDir, {
    what: 'hbase/new/distant',
    command: path.join(clusters.new.binDir, 'hdfs'),
    args: [
      'org.apache.hadoop.hdfs.server.datanode.DataNode',
      ...Object.entries(settings).map(([key, value]) => `-Ddfs.datanode.${key}=${value}`),
    ],
    cwd: stateDir,
    logFile: path.join(stateDir, 'logs', 'distant-datanode.log'),
    stopSignal: 'SIGKILL',
  });
  const files = 'org.apache.hadoop.fs.FileSystem.get(plain_connection.getConfiguration)';
  const [archive, probe] = ['', '/probe'].map((name) => `org.apache.hadoop.fs.Path.new('/hbase/archive${name}')`);
  await target.run(`${files}.mkdirs(${archive})`, `${files}.setStoragePolicy(${archive}, 'COLD')`);
  const findHostOfBlock = () =>
    target.run(
      `${files}.create(${probe}).tap { |file| file.write(1) }.close`,
      `${files}.getFileBlockLocations(${probe}, 0, 1)[0].getHosts[0]`,
    );
  await expect.poll(findHostOfBlock, { timeout: 60_000, interval: 1_000 }).toBe(settings.hostname);
}

test('the gate shows a low locality, and a major compaction raises it and keeps the proof and the approval', async () => {
  await using sandbox = await startSandbox({ pinnedTemporal: true });
  await using bench = await openBench(sandbox.description, 'locality');
  await using source = openPlainClient(bench.sandbox.clusters.old);
  await using target = openPlainClient(bench.sandbox.clusters.new);
  await addDistantDataNode(bench.sandbox, target);
  const name = newNamespace();
  const table = `${name}:orders`;
  await source.run(
    `create_namespace '${name}'`,
    `create '${table}', 'd', SPLITS => ['r025']; fill '${table}', 'd', 1..50`,
  );
  const { workflowId } = await bench.hbase.startMigration({
    source: 'old',
    target: 'new',
    tables: [table],
    name,
    cutover: { switchClients: 'switch-writers' },
    // Otherwise a table of this size is compared whole inside the fence, whatever its files are.
    verify: { fullInsideFenceCells: 10 },
    acceptWarnings: ACCEPTED,
  });
  const wanted = { what: 'the gate', timeoutMs: 300_000, pollMs: 1_000 };
  const gate = await waitForStatus(bench, workflowId, { ...wanted, is: ({ canCutOver }) => canCutOver });
  expect(gate.locality?.percent).toEqual({ old: 100, new: 0 });
  expect((await runCli(bench, ['status', workflowId])).stdout).toContain('run major_compact');

  await source.run(`deleteall '${table}', 'r001'`);
  await expect.poll(() => target.readCells(table), { timeout: 60_000 }).toHaveLength(49);
  // The flush puts the delete marker into a file, where the compaction could drop it.
  await target.run(`flush '${table}'`, `major_compact '${table}'`);
  const regions = `plain_admin.getRegionServers.flat_map { |server| plain_admin.getRegionMetrics(server, table_name('${table}')).to_a }`;
  const countRewritten = `${regions}.count { |region| region.getLastMajorCompactionTimestamp > 0 }`;
  await expect.poll(() => target.run(countRewritten), { timeout: 60_000 }).toBe('2');
  await expect.poll(() => target.run(`compaction_state '${table}'`), { timeout: 60_000 }).toBe('NONE');
  const readStatus = async () => (await runCli(bench, ['status', workflowId])).stdout;
  await expect.poll(readStatus, { timeout: 180_000, interval: 10_000 }).toContain('old 100 %, new 100 %');
  // The first put is older than the delete. It would show on the target if the marker were gone (H14).
  await source.run(`fill '${table}', 'd', 1..1, 'late', ${Date.now() - 3_600_000}`, `fill '${table}', 'd', 51..60`);

  await bench.hbase.approveCutover(workflowId, { by: 'test', digest: gate.evidenceDigest ?? '' });
  const report = await bench.hbase.waitForMigration(workflowId);
  expect(report).toMatchObject({ phase: 'done', leaks: [], cutovers: [{ outcome: 'cut-over' }] });
  const cells = await target.readCells(table);
  expect(cells).toHaveLength(59);
  expect(cells).toEqual(await source.readMovedCells(table));
});
