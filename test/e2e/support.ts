import { randomUUID } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import path from 'node:path';
import { Client, Connection, WorkflowFailedError } from '@temporalio/client';
import type { ApplicationFailure } from '@temporalio/common';
import { inject } from 'vitest';
import { MigrationClient } from '../../client/migration/migration-client.ts';
import {
  loadTables,
  startWorkerProcess,
  startWriter,
  type SandboxDescription,
  type StartedWriter,
  type TableSpec,
} from '../../sandbox/index.ts';
import { readLogTail } from '../../sandbox/host/read-log-tail.ts';
import { waitUntil } from '../../sandbox/host/wait-until.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import { DEFAULT_TASK_QUEUE } from '../../workflows/contract/workflow-types.ts';
import type { MigrationStatus } from '../../workflows/contract/migration/status.ts';
import { toldRun } from '../support/describe-run.ts';
import { tell } from '../support/tell.ts';

/** Where tests of the shared sandbox keep their backups. The projects `e2e-s3` and `e2e-azure` use a bucket. */
export const BACKUP_ROOT = process.env['SANDBOX_BACKUP_ROOT'] ?? 'backups';

export function sharedSandbox(): SandboxDescription {
  const sandbox = inject('sandbox') as SandboxDescription | undefined;
  if (sandbox === undefined)
    throw new Error('This file uses the shared pair: take it out of OWN_SANDBOX in suites.ts.');
  return sandbox;
}

export interface Bench extends AsyncDisposable {
  readonly sandbox: SandboxDescription;
  readonly temporal: Client;
  readonly hbase: MigrationClient;
  readonly taskQueue: string;
  /** What runs have left since this bench was opened: what an earlier, failed test left is not blamed on this one. */
  findNewLeaks(): Promise<string[]>;
}

/** With a worker of its own, which may be killed. */
export interface OwnBench extends Bench {
  /** kill -9, then another one. */
  replaceWorker(): Promise<void>;
  killWorker(): Promise<void>;
  startWorker(): Promise<void>;
}

/** On the shared sandbox, with the worker that other tests use too, and whose agents are warm. */
export function openSharedBench(): Promise<Bench> {
  tell(readSharedWorkersLog);
  return connectBench(sharedSandbox(), DEFAULT_TASK_QUEUE);
}

async function readSharedWorkersLog(): Promise<string> {
  const logs = path.join(sharedSandbox().stateDir, 'logs');
  const names = (await readdir(logs)).filter((name) => name.startsWith('worker-shared-'));
  return (await Promise.all(names.map((name) => readLogTail(path.join(logs, name))))).join('\n');
}

/** With a worker on a task queue of its own, for tests that kill it or have a clusters file of their own. */
export async function openBench(sandbox: SandboxDescription, name: string): Promise<OwnBench> {
  const taskQueue = `hbase-${name}`;
  const environment = {
    ...sandbox.environment,
    TEMPORAL_HBASE_TASK_QUEUE: taskQueue,
    TEMPORAL_HBASE_WORKFLOW_BUNDLE: inject('workflowBundle'),
  };
  const start = async () => {
    const started = await startWorkerProcess({ stateDir: sandbox.stateDir, environment, name: `worker-${name}` });
    tell(() => readLogTail(started.logFile));
    return started;
  };
  let worker = await start();
  const bench = await connectBench(sandbox, taskQueue);
  return {
    ...bench,
    killWorker: () => worker.kill(),
    async startWorker() {
      worker = await start();
    },
    async replaceWorker() {
      await worker.kill();
      worker = await start();
    },
    async [Symbol.asyncDispose]() {
      await worker.stop();
      await bench[Symbol.asyncDispose]();
    },
  };
}

async function connectBench(sandbox: SandboxDescription, taskQueue: string): Promise<Bench> {
  const connection = await Connection.connect({ address: sandbox.environment['TEMPORAL_ADDRESS'] ?? '' });
  const temporal = new Client({ connection });
  const hbase = new MigrationClient({ client: temporal, taskQueue });
  const known = new Set((await hbase.findLeaks()).map(({ run }) => run.runId));
  return {
    sandbox,
    temporal,
    hbase,
    taskQueue,
    async findNewLeaks() {
      const leaks = (await hbase.findLeaks()).filter(({ run }) => !known.has(run.runId));
      return leaks.map(({ run, notes }) => [run.runId, run.workflowId, ...notes.map(({ kind }) => kind)].join(' '));
    },
    [Symbol.asyncDispose]: () => connection.close(),
  };
}

/** What every migration of the default pair accepts: its source line has a bug without a fix. */
export const ACCEPTED = ['bug.HBASE-29987'];

/** Types of the activities that run now, of the run and of its table children, without their prefix. */
export async function listRunningSteps({ temporal }: Bench, workflowId: string): Promise<string[]> {
  const { raw } = await temporal.workflow.getHandle(workflowId).describe();
  const children = await Promise.all(
    (raw.pendingChildren ?? []).map(async ({ workflowId: id }) =>
      id ? (await temporal.workflow.getHandle(id).describe()).raw.pendingActivities : [],
    ),
  );
  return [...(raw.pendingActivities ?? []), ...children.flatMap((pending) => pending ?? [])].map(({ activityType }) =>
    (activityType?.name ?? '').replace('hbase.', ''),
  );
}

/** A workflow of any type, to its end. */
export async function runWorkflow<T>({ temporal, taskQueue }: Bench, type: string, request: object): Promise<T> {
  const workflowId = `${type}-${randomUUID()}`;
  return toldRun<T>(await temporal.workflow.start(type, { taskQueue, workflowId, args: [request] }));
}

export async function readFailure(work: Promise<unknown>): Promise<ApplicationFailure> {
  const error = await work.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  if (error instanceof WorkflowFailedError) return error.cause as ApplicationFailure;
  throw new Error(`The workflow did not fail: ${String(error)}`);
}

/** Creates the tables on the source and a writer that writes to all of them. */
export async function startTraffic(
  bench: Bench,
  specs: TableSpec[],
  options: { name: string; rate?: number },
): Promise<StartedWriter> {
  const { clusters, stateDir } = bench.sandbox;
  await loadTables(clusters.old, specs);
  return startWriter({
    stateDir,
    name: options.name,
    cluster: clusters.old,
    other: clusters.new,
    tables: specs.map(({ name, rows }) => ({ name, preloadedRows: rows ?? 0 })),
    rate: options.rate ?? 60,
  });
}

export interface Awaited {
  what: string;
  timeoutMs?: number;
  /** Each query takes processor time from the clusters, also during a cutover. @default 500 */
  pollMs?: number;
}

/** Polls the status until it is as wanted. A failed run ends the wait with its failure. */
export async function waitForStatus(
  bench: Bench,
  workflowId: string,
  wanted: Awaited & { is: (status: MigrationStatus) => boolean },
): Promise<MigrationStatus> {
  let last: MigrationStatus | undefined;
  return waitUntil(
    async () => {
      last = await bench.hbase.readStatus(workflowId);
      if (wanted.is(last)) return last;
      if (last.phase === 'failed') throw new Failure('sandbox.failed', `No ${wanted.what}: ${last.failure?.message}`);
      return undefined;
    },
    {
      what: wanted.what,
      timeoutMs: wanted.timeoutMs ?? 600_000,
      pollMs: wanted.pollMs ?? 500,
      describe: () => JSON.stringify(last, null, 1),
    },
  );
}

export async function waitForGateWithoutBlockedTable(
  bench: Bench,
  workflowId: string,
  timeoutMs = 300_000,
): Promise<void> {
  await waitForStatus(bench, workflowId, {
    what: 'the gate',
    timeoutMs,
    is: ({ canCutOver, tables, blockers }) => {
      const blocked = [
        ...tables.filter(({ phase }) => phase === 'quarantined'),
        ...blockers.filter(({ table }) => table !== undefined),
      ];
      // The wait would take a failed expectation for "not yet".
      if (blocked.length > 0) throw new Failure('sandbox.failed', `Tables are blocked: ${JSON.stringify(blocked)}`);
      return canCutOver;
    },
  });
}

/** Waits for the gate and approves what it shows. */
export async function approveWhenReady(
  bench: Bench,
  workflowId: string,
  limit: Pick<Awaited, 'timeoutMs' | 'pollMs'> = {},
): Promise<MigrationStatus> {
  const ready = await waitForStatus(bench, workflowId, {
    ...limit,
    what: `${workflowId} at the gate`,
    is: ({ canCutOver }) => canCutOver,
  });
  await bench.hbase.approveCutover(workflowId, { by: 'test', digest: ready.evidenceDigest ?? '' });
  return ready;
}
