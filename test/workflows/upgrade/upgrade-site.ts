import { randomUUID } from 'node:crypto';
import path from 'node:path';
import type { WorkflowStartOptions } from '@temporalio/client';
import { bundleWorkflowCode, DefaultLogger, NativeConnection, Worker, type WorkerOptions } from '@temporalio/worker';
import { expect } from 'vitest';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { ACTIVITY_PREFIX } from '../../../workflows/contract/workflow-types.ts';
import { createRealClock } from '../../model/clock.ts';
import type { Call, Link } from '../../model/faults.ts';
import { createRandom } from '../../model/random.ts';
import { createModelWorld, type ModelMember, type ModelWorld } from '../../model/world.ts';
import { WRITER_FAMILIES } from '../../model/writer.ts';
import { type Clients, startClients } from '../../schedules/harness/clients.ts';
import { loadReleasedSteps, type StepCode, TODAYS_STEPS } from '../../schedules/harness/step-code.ts';
import { checkOutRelease, type Release } from '../../support/releases.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { cliOn } from '../command-line.ts';
import { IN_PROCESS } from '../in-process.ts';
import {
  type EnvironmentOptions,
  type Handle,
  readStatus,
  replayRun,
  startWorkflowEnvironment,
  type WorkflowEnvironment,
} from '../workflow-environment.ts';

export const TABLES = ['shop:a', 'shop:b'];
export const PATIENCE_MS = 120_000;

/** The server repeats the last task of a run if an event arrives during it, such as the end of a cancelled step. */
const REPEATED_LAST_TASK = 'UnhandledCommand';

const TRAITS = { rollDelayMs: 200, servers: 1 };

/** Also the identity of its worker in a history. */
export type Version = 'released' | 'today';
type Builds = Record<Version, { workflowBundle: { code: string }; steps: StepCode }>;

/** A real Temporal server, and the workflows and real steps of two versions over the model of HBase. */
export interface UpgradeEnvironment {
  /** A world of its own with live writers, and no worker yet. */
  withSite(release: Release, use: (site: UpgradeSite) => Promise<void>): Promise<void>;
  stop(): Promise<void>;
}

export interface UpgradeSite {
  world: ModelWorld;
  source: ModelMember;
  target: ModelMember;
  clients: Clients;
  /** Is told the content of each mark, at the moment at which it is set. */
  onMark: ((content: string) => void) | undefined;
  start(type: string, input: unknown, options?: Partial<WorkflowStartOptions>): Promise<Handle>;
  getRun(workflowId: string, runId: string): Handle;
  until(run: Handle, isSo: (status: MigrationStatus) => boolean): Promise<void>;
  /** Today's command line. */
  cli: ReturnType<typeof cliOn>;
  /** The source ships nothing any more, and no worker reaches it. @returns what lets the workers reach it again. */
  loseSource(): () => void;
  /** Resolves when no write is on its way any more. */
  stopWriters(): Promise<void>;
  startWorker(version: Version, options?: Partial<WorkerOptions>): Promise<SiteWorker>;
  /** Stops the worker, and starts today's once its code has replayed the run. */
  upgrade(released: SiteWorker, run: Handle): Promise<SiteWorker>;
}

export interface SiteWorker {
  /** The name of each step that it has begun. */
  steps: string[];
  /** From the first call for which this is true, the worker reaches no cluster any more: its steps stay half done. */
  cutOffAt(isTime: (call: Call) => boolean): Promise<void>;
  stop(): Promise<void>;
}

export async function startUpgradeEnvironment(options: EnvironmentOptions = {}): Promise<UpgradeEnvironment> {
  const env = await startWorkflowEnvironment(options);
  return { withSite: (release, use) => withSite(env, release, use), stop: () => env.stop() };
}

const bundles = new Map<Release, Promise<{ code: string }>>();

function bundleRelease(release: Release): Promise<{ code: string }> {
  const workflowsPath = path.join(checkOutRelease(release), 'workflows/index.ts');
  const bundle = bundles.get(release) ?? bundleWorkflowCode({ workflowsPath, logger: new DefaultLogger('ERROR') });
  bundles.set(release, bundle);
  return bundle;
}

export async function withSite(env: WorkflowEnvironment, release: Release, use: (site: UpgradeSite) => Promise<void>) {
  const builds: Builds = {
    released: { workflowBundle: await bundleRelease(release), steps: loadReleasedSteps(release) },
    today: { workflowBundle: { code: env.bundledCode }, steps: TODAYS_STEPS },
  };
  const clock = createRealClock(10);
  const random = createRandom(1);
  const taskQueue = randomUUID();
  const world = createModelWorld({
    clusters: ['old', 'new'],
    clock,
    random: random.fork('world'),
    traits: { old: TRAITS, new: TRAITS },
    onFileCreated: (_cluster, file, content) => {
      if (/\/mark-\d+\.json$/.test(file)) site.onMark?.(content);
    },
  });
  const source = world.member('old');
  source.state.namespaces.add('shop');
  for (const table of TABLES) await source.cluster.createTable({ table, families: WRITER_FAMILIES, splitKeys: ['80'] });
  const scenario = { tables: TABLES, writePauseMs: 1_000 };
  const clients = startClients({ world, clock, random: random.fork('clients'), scenario });
  const workers: SiteWorker[] = [];
  const lost = new Set<string>();
  const site: UpgradeSite = {
    world,
    source,
    target: world.member('new'),
    clients,
    onMark: undefined,
    start: (type, input, options) =>
      env.start(type, { taskQueue, workflowId: randomUUID(), args: [input], ...options }),
    getRun: (workflowId, runId) => env.temporal.client.workflow.getHandle(workflowId, runId),
    until: (run, isSo) => waitUntil('the status is as wanted', async () => isSo(await readStatus(run)), PATIENCE_MS),
    cli: cliOn(env, taskQueue),
    loseSource: () => {
      source.state.isCutOff = true;
      lost.add('old');
      return () => lost.clear();
    },
    stopWriters: () => {
      clients.stop();
      // The model's timers fire in their order, and a write takes 10 ms of its time at most.
      return clock.sleep(100);
    },
    startWorker: async (version, options) => {
      const { workflowBundle, steps } = builds[version];
      // The SDK allows one worker for a task queue on each connection.
      const connection = await NativeConnection.connect({ address: env.temporal.address });
      const all = { connection, taskQueue, workflowBundle, identity: version, ...options };
      workers.push(await startWorker({ ...site, lost }, steps, all));
      return workers.at(-1)!;
    },
    upgrade: async (released, run) => {
      await released.stop();
      // The worker would only retry a task that it cannot replay, until the test times out.
      const { workflowBundle } = builds.today;
      await replayRun(run, { workflowBundle, ...IN_PROCESS });
      return site.startWorker('today');
    },
  };
  try {
    await waitUntil('the tables have rows', () => clients.acknowledged.length >= 10);
    await use(site);
  } finally {
    clients.stop();
    await Promise.all(workers.map((worker) => worker.stop()));
    clock.stop();
  }
}

async function startWorker(
  { world, clients, lost }: UpgradeSite & { lost: ReadonlySet<string> },
  code: StepCode,
  options: WorkerOptions,
): Promise<SiteWorker> {
  const random = world.random.fork(`worker ${options.identity}`);
  let isTime: ((call: Call) => boolean) | undefined;
  let isCutOff = false;
  const link: Link = {
    clock: world.clock,
    random,
    isAlive: () => true,
    decide: (call) => {
      isCutOff ||= isTime?.(call) ?? false;
      return { kind: isCutOff || lost.has(call.cluster) ? 'refused' : 'none' };
    },
  };
  const deps = code.createModelDeps({ world, link, random, runCommand: clients.runCommand, expiryGraceMs: 300 });
  const steps: string[] = [];
  const activities = Object.entries(code.createActivities(deps)).map(([name, run]) => [
    ACTIVITY_PREFIX + name,
    (input: never) => {
      steps.push(name);
      return run(input);
    },
  ]);
  const worker = await Worker.create({
    activities: Object.fromEntries(activities) as object,
    // As the plugin sets it.
    maxHeartbeatThrottleInterval: '1500ms',
    stickyQueueScheduleToStartTimeout: '1s',
    ...IN_PROCESS,
    ...options,
  });
  const ended = (async () => {
    try {
      await worker.run();
    } finally {
      await options.connection?.close();
    }
  })();
  return {
    steps,
    cutOffAt: (wanted) => {
      isTime = wanted;
      return waitUntil('the worker has come to the call', () => isCutOff, PATIENCE_MS);
    },
    stop: () => {
      if (worker.getState() === 'RUNNING') worker.shutdown();
      return ended;
    },
  };
}

/** By the server's record of one run: each version has completed workflow tasks and steps, and today's has failed no task. */
export async function expectBothWorked(run: Handle): Promise<void> {
  const events = (await run.fetchHistory()).events ?? [];
  const list = (identities: (string | null | undefined)[]) =>
    [...new Set(identities.flatMap((identity) => identity || []))].toSorted();
  expect({
    tasks: list(events.map((event) => event.workflowTaskCompletedEventAttributes?.identity)),
    steps: list(events.map((event) => event.activityTaskCompletedEventAttributes?.identity)),
    failures: events
      .flatMap(({ workflowTaskFailedEventAttributes: failed }) =>
        failed?.identity === 'today' && failed.failure?.message ? failed.failure.message : [],
      )
      .filter((message) => message !== REPEATED_LAST_TASK),
  }).toEqual({ tasks: ['released', 'today'], steps: ['released', 'today'], failures: [] });
}

/** The worker asks for a job that it has started on a cluster: today's has to attach to it. */
export function isInCopy({ steps }: SiteWorker): (call: Call) => boolean {
  return ({ verb }) => verb === 'jobs.poll' && steps.includes('exportSnapshot');
}
