import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { listRecordedProcesses, removeRecord, startRecorded, stopProcess } from '../../../sandbox/host/processes.ts';
import { waitUntil } from '../../../sandbox/host/wait-until.ts';
import { loadTables } from '../../../sandbox/index.ts';
import { makeOwnRoots } from '../backup/own-roots.ts';
import { newNamespace, openClusters } from '../hbase/open-clusters.ts';
import { digestWhole } from '../hbase/read-digests.ts';
import { listRunningSteps, openBench, sharedSandbox } from '../support.ts';

/** kill -9 of the S3 server. Disposed of, it starts again as it was. */
async function killStorage(stateDir: string): Promise<Disposable> {
  const server = (await listRecordedProcesses(stateDir)).find(({ what }) => what === 'storage/s3')!;
  const read = async (file: string) => (await readFile(`/proc/${server.pid}/${file}`, 'utf8')).split('\0').slice(0, -1);
  const [command = '', ...args] = await read('cmdline');
  const own = (await read('environ')).filter((line) => line.startsWith('MINIO_'));
  const env = Object.fromEntries(own.map((line) => line.split('=') as [string, string]));
  await stopProcess({ ...server, stopSignal: 'SIGKILL' }, 10_000);
  await removeRecord(stateDir, server);
  const again = { what: server.what, logFile: server.logFile!, cwd: stateDir, command, args, env };
  return { [Symbol.dispose]: () => void startRecorded(stateDir, again) };
}

test('backup, restore, export and import survive an S3 outage, and copy no finished file again', async () => {
  const namespace = newNamespace();
  const table = `${namespace}:t`;
  const { sandbox, uris } = await makeOwnRoots(sharedSandbox(), namespace);
  await using bench = await openBench(sandbox, namespace);
  await using opened = openClusters(sandbox.clustersFile);
  const cluster = opened.cluster('old');
  await loadTables(sandbox.clusters.old, [{ name: table, regions: 4, rows: 12_000, bytesPerRow: 1_000 }]);
  const listFiles = async () => (await cluster.listRoot(uris['s3']!)).files;
  const runWithOutage = async <T>(
    type: string,
    input: object,
    findMoment: (workflowId: string) => Promise<T | undefined>,
  ) => {
    const workflowId = `${type}-${namespace}`;
    const args = [{ cluster: 'old', root: 's3', ...input }];
    const handle = await bench.temporal.workflow.start(type, { taskQueue: bench.taskQueue, workflowId, args });
    const seen = await waitUntil(() => findMoment(workflowId), { what: `the middle of ${type}`, timeoutMs: 120_000 });
    {
      using _dead = await killStorage(sandbox.stateDir);
      // It stays away for as long as a client tries.
      await expect(listFiles()).rejects.toThrow(/refused/i);
      expect((await handle.describe()).status.name).toBe('RUNNING');
    }
    await handle.result();
    return seen;
  };
  const inStep = (step: string) => async (id: string) =>
    (await listRunningSteps(bench, id)).find((one) => one === step);

  const slowly = { tables: [table], copy: { mappers: 1, bandwidthMb: 1 } };
  const finished = await runWithOutage('backUpTables', slowly, async () => (await listFiles())[0]);
  expect(await listFiles()).toContainEqual(finished);
  await runWithOutage('restoreTables', { as: { suffix: '_restored' } }, inStep('copyFromRoot'));
  await runWithOutage('exportTables', { tables: [table], chain: 'c', raw: true }, inStep('exportTable'));
  await runWithOutage('importTables', { chain: 'c', as: { suffix: '_imported' } }, inStep('importExport'));
  for (const copy of [`${table}_restored`, `${table}_imported`])
    expect(await digestWhole(cluster, copy)).toEqual(await digestWhole(cluster, table));
  expect(await bench.findNewLeaks()).toEqual([]);
});
