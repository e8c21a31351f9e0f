import path from 'node:path';
import { expect, test } from 'vitest';
import { loadInventory } from '../../../activities/inventory/load-inventory.ts';
import type { JobSpec } from '../../../activities/jobs/jobs.ts';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import { waitUntil } from '../../../sandbox/host/wait-until.ts';
import { createDeps } from '../../../worker/deps.ts';
import { defineProfileTests } from './profile-tests.ts';

const profile = defineProfileTests({ like: 'emr' });

test('like emr: stopping a job kills its application, which a quiet log does not name', async () => {
  const { clustersFile, clusters } = profile.sandbox.description;
  const run = (program: string, args: string[], input?: string) =>
    runProgramOrFail([path.join(clusters.old.binDir, program), ...args], { timeoutMs: 120_000, input });
  await run('hdfs', ['dfs', '-put', '-', '/slow-to-copy'], 'x'.repeat(200 * 1024 ** 2));

  const inventory = loadInventory(clustersFile);
  Object.assign(inventory.clusters.get('old')!.environment, { HADOOP_ROOT_LOGGER: 'WARN,console' });
  await using stack = new AsyncDisposableStack();
  const deps = stack.adopt(createDeps(inventory), (opened) => opened.close());
  const jobs = await deps.jobs('old');
  const runId = deps.mintId();
  const args = ['distcp', '-bandwidth', '1', '/slow-to-copy', '/copied-slowly'];
  const job: JobSpec = { key: `${runId}/slow/one/1`, kind: 'program', program: 'hadoop', args, timeLimitMs: 600_000 };
  await jobs.ensure(job);
  const findIn = async (state: string) =>
    /^(application_\S+)\s+distcp/m.exec(await run('yarn', ['application', '-list', '-appStates', state]))?.[1];
  const application = await waitUntil(() => findIn('ACCEPTED,RUNNING'), { what: 'DistCp on YARN', timeoutMs: 180_000 });
  expect(await jobs.poll(job.key)).toMatchObject({ phase: 'running', applicationId: undefined });

  await jobs.stop(job.key);
  expect(await findIn('KILLED')).toBe(application);
  await jobs.remove(job.key);
  await (await deps.runs('old')).of(runId).close('undone');
});
