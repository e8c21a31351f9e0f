import { MigrationClient } from '../../client/migration/migration-client.ts';
import { loadTables, type StartedWorkerProcess, startWorkerProcess } from '../../sandbox/index.ts';
import { waitUntil } from '../../sandbox/host/wait-until.ts';
import type { Bench } from './bench.ts';

const TASK_QUEUE = 'hbase-takeover';
/** A copy has the heartbeat time-out of the steps inside the fence. At one MB a second it lasts long enough for the kills. */
const STEP = 'hbase.exportSnapshot';
const TABLE = { rows: 1_200, bytesPerRow: 100_000 };
const MIGRATIONS = 4;
/** Each of the first two workers once: what they ran is then in its second attempt. */
const KILLS = 2;
const POLL_MS = 50;

/**
 * Two workers, of which the one that runs a step is killed: how long until the other has begun the step's next attempt.
 * Only a step's first attempt counts: each one that fails makes Temporal wait twice as long before the next, and a step
 * that lost its worker again and again would measure that instead.
 */
export async function measureTakeover(bench: Bench): Promise<number[]> {
  const { sandbox, migrator, note } = bench;
  const environment = { ...sandbox.environment, TEMPORAL_HBASE_TASK_QUEUE: TASK_QUEUE };
  const start = (at: number) =>
    startWorkerProcess({ stateDir: sandbox.stateDir, environment, name: `worker-takeover-${at}` });
  await using stack = new AsyncDisposableStack();
  const workers = [await start(0), await start(1)];
  stack.defer(() => stopAll(workers));
  const hbase = new MigrationClient({ client: migrator.temporal, taskQueue: TASK_QUEUE });
  const tables = Array.from({ length: MIGRATIONS }, (_, at) => `takeover:rows${at}`);
  await loadTables(
    sandbox.clusters.old,
    tables.map((name) => ({ name, ...TABLE })),
  );
  const ids = await Promise.all(tables.map((table) => startSlowCopy(hbase, table)));
  const copies = ids.map((id, at) => `${id}/${tables[at]}`);
  const areRunning = async () => (await findFresh(bench, copies)).length === MIGRATIONS || undefined;
  await waitUntil(areRunning, { what: 'the copies to run', timeoutMs: 300_000 });
  const takenOverMs: number[] = [];
  for (let kill = 1; kill <= KILLS; kill += 1) {
    const fresh = await findFresh(bench, copies);
    const tookMs = await killRunning(bench, { fresh, workers });
    note(`kill ${kill}: ${tookMs.length} steps were taken over after ${tookMs.join(', ')} ms`);
    takenOverMs.push(...tookMs);
    workers.push(await start(kill + 1));
  }
  await Promise.all(ids.map((id) => hbase.cancelMigration(id)));
  await Promise.all(ids.map((id) => hbase.waitForMigration(id).catch(() => undefined)));
  return takenOverMs;
}

async function startSlowCopy(hbase: MigrationClient, table: string): Promise<string> {
  const { workflowId } = await hbase.startMigration({
    source: 'old',
    target: 'new',
    tables: [table],
    name: `bench-${table.replace(':', '-')}`,
    copy: { mappers: 1, bandwidthMb: 1 },
    acceptWarnings: ['bug.HBASE-29987'],
  });
  const ready = async () => (await hbase.readStatus(workflowId)).tables[0]?.phase === 'copying' || undefined;
  await waitUntil(ready, { what: `${workflowId} to copy`, timeoutMs: 300_000 });
  return workflowId;
}

interface RunningStep {
  workflowId: string;
  /** `PID@HOST` of its worker. */
  identity: string;
  attempt: number;
}

async function findFresh(bench: Bench, ids: string[]): Promise<RunningStep[]> {
  const running = await Promise.all(ids.map((id) => readStep(bench, id)));
  return running.filter(({ attempt, identity }) => attempt === 1 && identity !== '');
}

interface Kill {
  fresh: RunningStep[];
  workers: StartedWorkerProcess[];
}

/** Kills the worker of the first of them; the times of all that it ran. */
async function killRunning(bench: Bench, { fresh, workers }: Kill): Promise<number[]> {
  const running = workers.find(({ pid }) => fresh[0]?.identity.startsWith(`${pid}@`));
  if (running === undefined) throw new Error(`no worker of ours runs ${STEP}, but ${fresh[0]?.identity}`);
  workers.splice(workers.indexOf(running), 1);
  const hit = fresh.filter(({ identity }) => identity === fresh[0]?.identity);
  const startedMs = performance.now();
  await running.kill();
  return await Promise.all(
    hit.map(async (before) => {
      const isTakenOver = async (): Promise<true | undefined> => {
        const { identity, attempt } = await readStep(bench, before.workflowId);
        return (identity !== before.identity && attempt > before.attempt) || undefined;
      };
      await waitUntil(isTakenOver, { what: `another worker to run ${STEP}`, timeoutMs: 60_000, pollMs: POLL_MS });
      return Math.round(performance.now() - startedMs);
    }),
  );
}

/** The attempt that is under way. */
async function readStep({ migrator }: Bench, workflowId: string): Promise<RunningStep> {
  const { raw } = await migrator.temporal.workflow.getHandle(workflowId).describe();
  const found = raw.pendingActivities?.find(({ activityType }) => activityType?.name === STEP);
  return { workflowId, identity: found?.lastWorkerIdentity ?? '', attempt: found?.attempt ?? 0 };
}

async function stopAll(workers: StartedWorkerProcess[]): Promise<void> {
  await Promise.all(workers.map((worker) => worker.stop()));
}
