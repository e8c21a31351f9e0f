import { expect, test } from 'vitest';
import { waitUntil } from '../../../sandbox/host/wait-until.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { runCli } from '../cli/run-cli.ts';
import { watchJobs } from '../faults/session-programs.ts';
import { newNamespace } from '../hbase/open-clusters.ts';
import { ACCEPTED, openBench, sharedSandbox, startTraffic, waitForStatus } from '../support.ts';

const COPY_JOB = /\/(exportSnapshot|transferStaging|importSnapshot)\//;

test('a migration by staging and DistCp, from the command line, loses no write when its worker is killed', async () => {
  const name = newNamespace();
  const workflowId = `migrate-${name}`;
  await using bench = await openBench(sharedSandbox(), name);
  await using jobs = watchJobs(bench.sandbox.stateDir);
  await using writer = await startTraffic(bench, [{ name: `${name}:t`, regions: 3, rows: 500 }], { name, rate: 40 });
  const readStatus = async () =>
    JSON.parse((await runCli(bench, ['status', workflowId, '--json'])).stdout) as MigrationStatus;

  const clusters = ['--source', 'old', '--target', 'new', '--accept-warnings', ACCEPTED.join(',')];
  const cutover = ['--switch-clients', 'switch-writers', '--max-write-pause', '2m'];
  const wave = ['--tables', `${name}:t`, '--name', name, '--via', 'staging'];
  expect(await runCli(bench, ['migrate', ...clusters, ...wave, ...cutover])).toMatchObject({ exitCode: 0 });

  const { runId } = await waitForStatus(bench, workflowId, {
    what: 'the plan',
    is: ({ phase }) => phase !== 'planning',
  });
  const listJobs = () => [...jobs.starts].filter(([key]) => key.startsWith(`${runId}/`) && COPY_JOB.test(key));
  await waitUntil(() => listJobs().find(([key]) => key.includes('/transferStaging/')), {
    what: 'DistCp to start',
    timeoutMs: 600_000,
    pollMs: 20,
    describe: async () => JSON.stringify([[...jobs.starts.keys()], await readStatus()]),
  });
  await bench.replaceWorker();

  await waitForStatus(bench, workflowId, { what: 'the gate', is: ({ canCutOver }) => canCutOver });
  const { evidenceDigest = '' } = await readStatus();
  expect(await runCli(bench, ['approve', workflowId, '--digest', evidenceDigest])).toMatchObject({ exitCode: 0 });
  expect(await bench.hbase.waitForMigration(workflowId)).toMatchObject({ phase: 'done', leaks: [] });
  await writer.waitForAcknowledged(20);
  expect(await writer.readCounts()).toMatchObject({ cluster: 'new' });
  await writer.stop();

  const check = await writer.check(bench.sandbox.clusters.new);
  expect(check).toMatchObject({ lost: [], resurrected: [], unexpected: [] });
  expect(check.acknowledged).toBeGreaterThan(100);
  // The export, DistCp and the import have each run in one process: the second worker attached to DistCp.
  expect(listJobs().map(([, processes]) => processes.size)).toEqual([1, 1, 1]);
  expect(await bench.findNewLeaks()).toEqual([]);
});
