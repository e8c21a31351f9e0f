import { describe, expect, test } from 'vitest';
import { startFenceGuard } from '../../../../../activities/steps/migration/cutover/start-fence-guard.ts';
import { watchRun } from '../../steps/watch-run.ts';
import type { Jobs } from '../../../../../activities/jobs/jobs.ts';
import { Failure } from '../../../../../workflows/contract/failure.ts';
import type { WatchEvent } from '../../../../../workflows/contract/migration/run-watch.ts';
import { createStepsFixture, PEER_ID, type StepsFixture, toRow } from '../../steps/steps-fixture.ts';

const MINUTE_MS = 60_000;
const CAPACITY_BYTES = 100_000;

/** A run whose limit is 80 %, and whose peer keeps WALs. Its first watch has looked at everything, and started the guard. */
async function watched(): Promise<StepsFixture> {
  const fixture = await createStepsFixture({ traits: { capacityBytes: CAPACITY_BYTES } });
  await fixture.replicate();
  await fixture.settle(fixture.old.cluster.disablePeer(PEER_ID));
  for (let at = 0; at < 200; at += 1) fixture.write(toRow(at), 'cd');
  await look(fixture);
  return fixture;
}

async function look(fixture: StepsFixture, seen: string[] = []): Promise<WatchEvent[]> {
  return (await fixture.settle(watchRun(fixture, { seen, diskLimitPercent: 80, once: true }))).events ?? [];
}

/** What the watch asks of the jobs on the source's gateways, with answers of a test. */
function answerJobs(fixture: StepsFixture, change: (jobs: Jobs) => Partial<Jobs>): void {
  const { deps } = fixture.stepWorld;
  const jobs = async (cluster: string): Promise<Jobs> => {
    const real = await fixture.deps.jobs(cluster);
    return { ...real, ...change(real) };
  };
  fixture.stepWorld = { ...fixture.stepWorld, deps: { ...deps, jobs } };
}

const listUnguarded = (events: WatchEvent[]) => events.filter(({ key }) => key.startsWith('unguarded'));
const SILENT = new Failure('ssh.unreachable', 'the gateway does not answer');

const listPeers = async ({ old, settle }: StepsFixture): Promise<string[]> =>
  (await settle(old.cluster.listPeers())).map(({ id }) => id);

test('the guard alone removes the peer if the disk stays too full, which is reported and blocks a fence', async () => {
  const fixture = await watched();
  fixture.old.state.fileSystem.usedBytes = 0.9 * CAPACITY_BYTES;
  await fixture.clock.runFor(5 * MINUTE_MS);
  expect(await listPeers(fixture)).toContain(PEER_ID);
  await fixture.clock.runFor(10 * MINUTE_MS);
  expect(await listPeers(fixture)).not.toContain(PEER_ID);
  const [first] = (await look(fixture)).filter(({ kind }) => kind === 'disk-limit');
  expect(first?.message).toContain('the disk guard removed this run');
  const tables = [{ table: fixture.table.table, readOnlyBefore: false }];
  const attempt = { run: fixture.run, epoch: 1, fence: 'readonly' as const, tables, deadlineMs: 60_000 };
  await expect(fixture.call(startFenceGuard, attempt)).rejects.toMatchObject({ code: 'disk.limit' });
});

test('the guard keeps the peer if the disk exceeds the limit only briefly', async () => {
  const fixture = await watched();
  for (const share of [0.9, 0.5, 0.9]) {
    fixture.old.state.fileSystem.usedBytes = share * CAPACITY_BYTES;
    await fixture.clock.runFor(8 * MINUTE_MS);
  }
  expect(await listPeers(fixture)).toContain(PEER_ID);
});

test('the guard keeps the peer after a cutover, since writes may still be in transit', async () => {
  const fixture = await watched();
  await fixture.withRecord('old', async (record) => {
    await record.note('guard', 'first-1-of-1', { key: `${fixture.run.runId}/fence-guard/first/1`, epoch: 1 });
    await record.setMark(1, 'cut-over', 'test');
  });
  fixture.old.state.fileSystem.usedBytes = 0.9 * CAPACITY_BYTES;
  await fixture.clock.runFor(20 * MINUTE_MS);
  expect(await listPeers(fixture)).toContain(PEER_ID);
});

test('the watch reports a missing guard, clears that once one runs, and reports it again if it recurs', async () => {
  const fixture = await createStepsFixture();
  await fixture.replicate();
  let isSilent = true;
  answerJobs(fixture, ({ ensure }) => ({ ensure: (job) => (isSilent ? Promise.reject(SILENT) : ensure(job)) }));
  const message = expect.stringContaining('No disk guard runs on old') as string;
  expect(listUnguarded(await look(fixture))).toMatchObject([{ key: 'unguarded', message }]);
  isSilent = false;
  expect(listUnguarded(await look(fixture, ['unguarded']))).toMatchObject([{ key: 'unguarded', gone: true }]);
  for (const key of fixture.old.jobs.running()) fixture.old.jobs.kill(key);
  isSilent = true;
  expect(listUnguarded(await look(fixture))).toMatchObject([{ key: 'unguarded', message }]);
});

test('the watch reports that only one guard runs if the second cannot be started', async () => {
  const fixture = await createStepsFixture();
  await fixture.replicate();
  answerJobs(fixture, ({ ensure }) => ({ ensure: (job) => (job.apartFrom ? Promise.reject(SILENT) : ensure(job)) }));
  const message = expect.stringContaining('Only one of two disk guards runs on old') as string;
  expect(listUnguarded(await look(fixture))).toMatchObject([{ key: 'unguarded:second', message }]);
  expect(fixture.old.jobs.running()).toHaveLength(1);
});

test('guards that die at their start are reported with their last output, and retried after an hour', async () => {
  const fixture = await createStepsFixture();
  await fixture.replicate();
  const died = { phase: 'exited', exitCode: 1, log: 'loading\nno such class\n' } as const;
  const now = new Date(fixture.clock.nowMs()).toISOString();
  answerJobs(fixture, ({ poll }) => ({
    poll: async (key) => ({ ...(await poll(key)), ...died, startedAt: now, finishedAt: now }),
  }));
  for (const _attempt of [1, 2]) expect(listUnguarded(await look(fixture))).toEqual([]);
  const message = expect.stringMatching(/No disk guard.*exit code 1: no such class/) as string;
  for (const _attempt of [3, 4]) expect(listUnguarded(await look(fixture))).toMatchObject([{ message }]);
  expect(fixture.old.jobs.starts.size).toBe(4);
  await fixture.clock.runFor(61 * MINUTE_MS);
  await look(fixture);
  expect(fixture.old.jobs.starts.size).toBe(6);
});

describe('a run that is closed while its watch starts a guard, since a cancellation waits for no watch', () => {
  test.each(['before', 'after'] as const)('closed %s the claim: no file or guard is left', async (when) => {
    const fixture = await createStepsFixture();
    await fixture.replicate();
    const { files } = fixture.old.cluster;
    const { folder, close } = await fixture.record('old');
    answerJobs(fixture, ({ ensure }) => ({
      ensure: async (job) => {
        if (when === 'before') await close('undone');
        const state = await ensure(job);
        await close('undone');
        return state;
      },
    }));
    await look(fixture);
    await fixture.clock.runFor(2 * MINUTE_MS);
    expect(await fixture.settle(files.list(folder))).toEqual([]);
    expect(fixture.old.jobs.running()).toEqual([]);
  });

  test('the guard still ends if a late file is created in the closed record', async () => {
    const fixture = await watched();
    expect(fixture.old.jobs.running()).toHaveLength(2);
    const record = await fixture.record('old');
    await fixture.settle(record.close('undone'));
    await fixture.settle(fixture.old.cluster.files.create(`${record.folder}/jobs/late.launched`, '{}'));
    await fixture.clock.runFor(2 * MINUTE_MS);
    expect(fixture.old.jobs.running()).toEqual([]);
  });
});
