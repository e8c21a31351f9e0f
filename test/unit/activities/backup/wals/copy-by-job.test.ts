import { expect, test } from 'vitest';
import { copyByJobs } from '../../../../../activities/backup/wals/copy-by-job.ts';
import type { TickWorld } from '../../../../../activities/backup/wals/tick-world.ts';
import type { WalCopy } from '../../../../../activities/hbase/backup-verbs.ts';
import type { JobSpec, JobState, MapperWork } from '../../../../../activities/jobs/jobs.ts';
import { createPlainContext } from '../../../../support/plain-context.ts';

const COPY: WalCopy = { created: true, bytes: 1, sha256: 'ab', entries: 1, firstMs: 1, lastMs: 2, tables: [] };
/** An agent reads no larger file. */
const READABLE_BYTES = 16e6;

/** A tick whose jobs copy everything at once. */
function createTick(started: JobSpec[]): TickWorld {
  const works = (): MapperWork[] => started.flatMap((job) => (job.kind === 'mapper' ? [job.work] : []));
  const files = {
    list: async (folder: string) => works().find((work) => work.folder === folder)?.tasks ?? [],
    read: async () => JSON.stringify(COPY),
  };
  const ensure = async (job: JobSpec): Promise<JobState> => {
    started.push(job);
    return { key: job.key, phase: 'exited', exitCode: 0, log: '', logOffset: 0, counters: {} };
  };
  const record = {
    keepFirst: (_: string, see: () => Promise<unknown>) => see(),
    readKept: async () => undefined,
    digestsPath: (name: string) => `/digests/${name}`,
  };
  const cluster = { name: 'old', files };
  const deps = {
    cluster: async () => cluster,
    jobs: async () => ({ ensure }),
    runs: async () => ({ of: () => record }),
  };
  const input = { run: { runId: 'run1', source: 'old' }, plan: { root: { uri: 'hdfs://old/backups' } } };
  return { input, world: { ctx: createPlainContext(), deps }, cluster } as unknown as TickWorld;
}

test('splits more WALs than one job claim can list between two jobs', async () => {
  const long = 'x'.repeat(150);
  const wals = Array.from({ length: 10_001 }, (_, at) => ({
    from: `hdfs://old/${long}/${at}`,
    toUri: `hdfs://old/backups/${long}/${at}`,
    draftsUri: `hdfs://old/backups/${long}`,
    bytes: 100,
  }));
  const started: JobSpec[] = [];
  const copies = await copyByJobs(createTick(started), {
    wals,
    tables: ['t'],
    aboveBytes: 1,
    meanwhile: async () => {},
  });
  expect(copies.size).toBe(wals.length);
  expect(started.map(({ key }) => key)).toEqual([1, 2].map((number) => `run1/archiveHeldWals/of-set/${number}`));
  for (const job of started) expect(JSON.stringify(job, undefined, 2).length).toBeLessThan(READABLE_BYTES);
});
