import { randomUUID } from 'node:crypto';
import { Client } from '@temporalio/client';
import { afterAll, beforeAll, expect, test as inOrder } from 'vitest';
import { Interruption } from '../../client/terminal/context.ts';
import { runCli } from '../unit/client/run-cli.ts';
import { cliOn, connectTo } from './command-line.ts';
import { withLackingWorker } from './lacking-worker.ts';
import { type Handle, startWorkflowEnvironment, type WorkflowEnvironment, until } from './workflow-environment.ts';
import { createStubSteps } from './stub-steps.ts';

const test = inOrder.concurrent;

let env: WorkflowEnvironment;
beforeAll(async () => {
  env = await startWorkflowEnvironment();
});
afterAll(() => env.stop());

const startUnattended = async (type: string): Promise<{ handle: Handle; taskQueue: string }> => {
  const taskQueue = randomUUID();
  return { handle: await env.start(type, { taskQueue, workflowId: randomUUID(), args: [{}] }), taskQueue };
};

test('a message without a worker soon reports how to start one, and the next worker gets it once', async () => {
  const stubs = createStubSteps(['shop:a']);
  const before = async ({ workflowId }: Handle): Promise<void> => {
    // The worker of this command line is that of another queue: the run's own one counts.
    const { exitCode, stderr } = await cliOn(env, 'another')(['pause', workflowId, '--by', 'ann']);
    const { taskQueue } = await env.temporal.client.workflow.getHandle(workflowId).describe();
    expect(exitCode).toBe(17);
    expect(stderr).toContain(`no worker has polled the task queue "${taskQueue}"`);
    expect(stderr).toMatch(/Temporal keeps the message for the next worker/);
    expect(stderr).toContain(`temporal-hbase worker --clusters clusters.yaml --task-queue ${taskQueue}`);
  };
  await env.withWorkflow(stubs, { type: 'migrateTables', args: [{}], before }, async (handle) => {
    const { blockers } = await until(handle, ({ paused }) => paused);
    expect(blockers.filter(({ code }) => code === 'paused')).toHaveLength(1);
  });
});

test('status and messages report a workflow task that keeps failing, with its failure', async () => {
  const { handle, taskQueue } = await startUnattended('migrateTables');
  const cli = cliOn(env, taskQueue);
  await withLackingWorker(env, taskQueue, async () => {
    const shown = await cli(['status', handle.workflowId]);
    expect(shown.exitCode).toBe(17);
    expect(shown.stdout).toMatch(/its workflow task fails: attempt \d+, last failure .* ago: .*migrateTables/);
    expect(shown.stdout).not.toContain('start one');
    const sent = await cli(['pause', handle.workflowId]);
    expect(sent.exitCode).toBe(17);
    expect(sent.stderr).toMatch(/error workflow\.stuck: .*attempt \d+.*migrateTables/);
  });
});

test('status --watch of a backup without a worker says so and keeps watching, and Ctrl-C leaves the run running', async () => {
  const { handle, taskQueue } = await startUnattended('backUpTables');
  const ctrlC = new AbortController();
  const { stdout, stderr, exitCode } = await cliOn(env, taskQueue)(['status', handle.workflowId, '--watch'], {
    interrupted: ctrlC.signal,
    onWrite: (text) => {
      if (/no worker has polled/.test(text)) ctrlC.abort(new Interruption('SIGINT'));
    },
  });
  expect(stdout).toContain(`no worker has polled the task queue "${taskQueue}"`);
  expect([exitCode, stderr]).toEqual([130, expect.stringContaining(`status ${handle.workflowId} --watch`)]);
});

test.each([['check'], ['list'], ['status', 'migrate-x'], ['pause', 'migrate-x'], ['backup', 'schedule', 'list']])(
  '%s in a Temporal namespace that does not exist names the namespace, and is no internal error',
  async (...args) => {
    const client = new Client({ connection: env.temporal.connection, namespace: 'nowhere' });
    const { exitCode, stderr } = await runCli(args, { connected: { ...connectTo(env, 'hbase'), client } });
    expect(exitCode).toBe(13);
    expect(stderr).toMatch(/^error temporal\.unreachable: .*namespace.*nowhere/i);
    expect(stderr).toContain('Check the address and the namespace');
  },
);
