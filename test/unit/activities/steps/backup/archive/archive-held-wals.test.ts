import { describe, expect, test } from 'vitest';
import { createWalArchive, type WalArchive } from '../../../../../../activities/backup/catalogue/wal-archive.ts';
import type { HeldWal } from '../../../../../../activities/hbase/backup-verbs.ts';
import type { HBaseCluster } from '../../../../../../activities/hbase/cluster.ts';
import type { Jobs, JobSpec, JobState } from '../../../../../../activities/jobs/jobs.ts';
import type { CancelCause } from '../../../../../../activities/step/context.ts';
import type { StepDeps } from '../../../../../../activities/step/deps.ts';
import { archiveHeldWals } from '../../../../../../activities/steps/backup/archive/archive-held-wals.ts';
import { auditLeaks } from '../../../../../../activities/steps/run/audit-leaks.ts';
import { settleNotes } from '../../../../../../activities/steps/run/settle-notes.ts';
import type { ArchivedWals, ArchivePlan } from '../../../../../../workflows/contract/backup/archive.ts';
import { createPlainContext } from '../../../../../support/plain-context.ts';
import { createStepsFixture, type StepsFixture, TABLE, toRow } from '../../steps-fixture.ts';
import { listArchived } from '../../../../../support/list-archived.ts';

const ROOT = { name: 'backups', uri: 'hdfs://old:8020/backups' };
const HOLDER = 'hold1';
const WALS = 4;
const KEY = 'run0001/archiveHeldWals/of-set/1';
/** More than one WAL has, and less than all. */
const SOME_BYTES = 200;

interface Held extends StepsFixture {
  archive: WalArchive;
  /** One tick of a set. */
  input(jobAboveBytes?: number): Parameters<typeof archiveHeldWals.run>[0];
}

/** Some closed WALs that a holder keeps. */
async function hold(set = 'shop'): Promise<Held> {
  const fixture = await createStepsFixture({ traits: { servers: 1, rollDelayMs: 100 } });
  const { old, clock, settle, run } = fixture;
  await settle(old.cluster.addHolder(HOLDER));
  for (let wal = 0; wal < WALS; wal += 1) {
    fixture.write(toRow(wal), 'aa');
    await settle(old.cluster.rollWals());
    await clock.runFor(200);
  }
  const { files } = old.cluster;
  const archive = createWalArchive({ files, rootUri: ROOT.uri, set, nowMs: () => clock.nowMs() });
  await settle(archive.leases.acquire({ ...run, mode: 'exclusive', purpose: 'tick', turn: 1 }));
  const cluster = { name: 'old', clusterId: 'c-1', version: '2.6.6', rootDir: 'hdfs://old:8020/hbase' };
  const held = (await settle(old.cluster.listHeldWals(HOLDER))).flatMap(({ wals }) => wals);
  const closedToMs = Math.max(...held.map(({ startedMs }) => startedMs));
  const input = (jobAboveBytes?: number) => ({
    run,
    plan: { cluster, root: ROOT, set, watched: [TABLE], jobAboveBytes } as unknown as ArchivePlan,
    holders: { oldest: HOLDER, heldFromMs: 0, closedToMs },
  });
  return { ...fixture, archive, input };
}

async function readIndex({ settle, archive }: Held) {
  const { wals } = await settle(listArchived(archive));
  return wals;
}

/** Calls it as soon as a job runs. */
function onceItRuns({ clock, old }: Held, then: () => void): void {
  if (old.jobs.running().length > 0) then();
  else clock.after(10, () => onceItRuns({ clock, old } as Held, then));
}

/** Ends the step while its job runs. */
async function cutOff(held: Held, cancelCause: CancelCause): Promise<void> {
  const { clock, stepWorld, settle } = held;
  const ending = new AbortController();
  const { signal } = ending;
  const ctx = createPlainContext({ sleep: (ms) => clock.sleep(ms), nowMs: () => clock.nowMs(), signal, cancelCause });
  const ended = archiveHeldWals.run(held.input(SOME_BYTES), { ...stepWorld, ctx });
  const reason = new Error('it ends');
  const refused = expect(settle(ended)).rejects.toBe(reason);
  onceItRuns(held, () => ending.abort(reason));
  await refused;
}

const startsOf = ({ old }: Held): [string, number][] => [...old.jobs.starts];

/** The step, where the cluster or its jobs answer something else. */
function callWith(held: Held, input: ReturnType<Held['input']>, change: Partial<StepDeps>): Promise<ArchivedWals> {
  const { stepWorld, settle } = held;
  return settle(archiveHeldWals.run(input, { ...stepWorld, deps: { ...stepWorld.deps, ...change } }));
}

describe('archiveHeldWals', () => {
  test.each<[string, Partial<HeldWal>]>([
    ['was not closed yet', { closed: false }],
    ['was moved from folder to folder', { path: undefined }],
  ])('a WAL that %s when a long copy began is archived after it', async (_, change) => {
    const held = await hold();
    const { clock, stepWorld } = held;
    let looks = 0;
    const slow = async (name: string): Promise<HBaseCluster> => {
      const cluster = await stepWorld.deps.cluster(name);
      return {
        ...cluster,
        copyWal: async (wal) => {
          await clock.sleep(400_000);
          return cluster.copyWal(wal);
        },
        listHeldWals: async (id) => {
          looks += 1;
          const queues = await cluster.listHeldWals(id);
          if (looks > 2) return queues;
          return queues.map((queue) => {
            const [first, ...rest] = queue.wals;
            return first === undefined ? queue : { ...queue, wals: [{ ...first, ...change }, ...rest] };
          });
        },
      };
    };
    const { count, missing, lost } = await callWith(held, held.input(), { cluster: slow });
    expect([count, missing, lost]).toEqual([WALS, [], []]);
  });

  test('a job produces the same result and index as the agent', async () => {
    const [byAgent, byJob] = [await hold(), await hold()];
    const answers: ArchivedWals[] = [];
    for (const [held, aboveBytes] of [
      [byAgent, Infinity],
      [byJob, 1],
    ] as const) {
      answers.push(await held.call(archiveHeldWals, held.input(aboveBytes)));
      expect(await held.settle(held.old.cluster.files.list(held.archive.paths.drafts))).toEqual([]);
    }
    expect([startsOf(byAgent), startsOf(byJob)]).toEqual([[], [[KEY, 1]]]);
    for (const answer of answers) expect(answer.count).toBe(WALS);
    const indexes = [await readIndex(byAgent), await readIndex(byJob)];
    const [one, other] = indexes.map((wals) =>
      wals.map(({ entries, tables, bytes }) => [entries, tables.length, bytes]),
    );
    expect(other).toEqual(one);
  });

  test('another worker continues with the job that is already running', async () => {
    const held = await hold();
    await cutOff(held, 'interrupted');
    expect(held.old.jobs.running()).toEqual([KEY]);
    // What is written meanwhile is none of its work.
    held.write(toRow(9), 'bb');
    await held.settle(held.old.cluster.rollWals());
    await held.clock.runFor(200);
    await held.call(archiveHeldWals, held.input(SOME_BYTES));
    expect(await readIndex(held)).toHaveLength(WALS + 1);
    expect(startsOf(held)).toEqual([[KEY, 1]]);
  });

  test('a cancel stops the job', async () => {
    const held = await hold();
    await cutOff(held, 'requested');
    expect(held.old.jobs.running()).toEqual([]);
    expect(await readIndex(held)).toEqual([]);
  });

  test('the agent copies the remaining WALs if the job keeps dying', async () => {
    const held = await hold();
    const killAll = (): void => {
      for (const key of held.old.jobs.running()) held.old.jobs.kill(key);
      held.clock.after(10, killAll);
    };
    killAll();
    const { count, missing } = await held.call(archiveHeldWals, held.input(1));
    expect([count, missing]).toEqual([WALS, []]);
    expect(startsOf(held).length).toBeGreaterThan(1);
    expect(await readIndex(held)).toHaveLength(WALS);
  });

  test('a job that YARN does not start is stopped after some minutes, and the agent copies all WALs', async () => {
    const held = await hold();
    const { old, clock, input } = held;
    old.state.traits.yarnIsFull = true;
    const startedMs = clock.nowMs();
    const { count, missing } = await held.call(archiveHeldWals, input(1));
    expect([count, missing]).toEqual([WALS, []]);
    expect(clock.nowMs() - startedMs).toBeLessThan(10 * 60_000);
    expect([startsOf(held), old.jobs.running()]).toEqual([[[KEY, 1]], []]);
    // Another worker that comes then begins no other.
    await held.call(archiveHeldWals, input(1));
    expect(startsOf(held)).toEqual([[KEY, 1]]);
  });

  test('if the disk fills while the job waits, the WALs are released and the step fails', async () => {
    const held = await hold();
    const { old, settle, input } = held;
    old.state.traits.yarnIsFull = true;
    const id = `thb_${held.run.runId}_1`;
    await settle(old.cluster.addHolder(id));
    await held.withRecord('old', (record) => record.note('wal-holder', id, { id, rootUri: ROOT.uri, set: 'shop' }));
    onceItRuns(held, () => {
      old.state.traits.capacityBytes = old.state.fileSystem.usedBytes + 1_000;
    });
    await expect(held.call(archiveHeldWals, input(1))).rejects.toMatchObject({ code: 'disk.limit' });
    expect(old.state.peers.has(id)).toBe(false);
  });

  test("if the job's gateway is lost, the agent copies all WALs and the job is reported as a leak", async () => {
    const held = await hold();
    const { run, old } = held;
    onceItRuns(held, () => old.jobs.loseHost('gateway'));
    const { count, missing } = await held.call(archiveHeldWals, held.input(1));
    expect([count, missing]).toEqual([WALS, []]);
    // Another worker does not wait for that gateway again.
    await held.settle(held.archive.removeAll());
    const startedMs = held.clock.nowMs();
    expect((await held.call(archiveHeldWals, held.input(1))).count).toBe(WALS);
    expect(held.clock.nowMs() - startedMs).toBeLessThan(60_000);
    const end = { run, outcome: 'completed' } as const;
    expect(await held.call(settleNotes, { ...end, side: 'source', kind: 'job' })).toEqual({ settled: [], kept: [] });
    const { leaks } = await held.call(auditLeaks, end);
    expect(leaks).toContain(`old: job ${KEY}: stop it, remove its folder`);
  });

  test('a job in which no task succeeds is not restarted', async () => {
    const held = await hold();
    const starts: string[] = [];
    const ensure = async ({ key }: JobSpec): Promise<JobState> => {
      starts.push(key);
      return { key, phase: 'exited', exitCode: 1, log: '', logOffset: 0, counters: {} };
    };
    const jobs = async (): Promise<Jobs> => ({ ...held.old.jobs, ensure });
    const { count } = await callWith(held, held.input(1), { jobs });
    expect([count, starts]).toEqual([WALS, [KEY]]);
  });

  test('WALs that are already in the index are not read again, and do not count towards a job', async () => {
    const held = await hold();
    await held.call(archiveHeldWals, held.input());
    held.write(toRow(9), 'bb');
    await held.settle(held.old.cluster.rollWals());
    await held.clock.runFor(200);
    expect(await held.call(archiveHeldWals, held.input(SOME_BYTES))).toMatchObject({ newBytes: 100 });
    expect(startsOf(held)).toEqual([]);
  });
});
