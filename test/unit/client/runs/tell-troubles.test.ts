import { ServiceError } from '@temporalio/client';
import { expect, test } from 'vitest';
import { tellTroubles } from '../../../../client/runs/tell-troubles.ts';
import { msToTs } from '../../../model/temporal/sdk-internals.ts';

test('a command that waits names the failing step, the missing worker and the lost server, each once', async () => {
  const { promise: result, resolve } = Promise.withResolvers<void>();
  const lastFailure = { message: 'gw1 does not answer', applicationFailureInfo: { type: 'ssh.failed' } };
  let looks = 0;
  const describe = async () => {
    looks += 1;
    if (looks === 7) resolve();
    if (looks > 5) throw new ServiceError('no connection');
    const step = { activityType: { name: 'planMigration' }, attempt: looks, ...(looks > 1 && { lastFailure }) };
    return { status: { name: 'RUNNING' }, taskQueue: 'own', raw: { pendingActivities: [step] } };
  };
  const describeTaskQueue = async () => ({ pollers: looks > 3 ? [] : [{ lastAccessTime: msToTs(Date.now()) }] });
  const client = {
    options: {},
    connection: { workflowService: { describeTaskQueue } },
    workflow: { getHandle: () => ({ describe }) },
    withDeadline: (_, ask) => ask(),
  };
  const notes: string[] = [];
  const output = { note: (line: string) => notes.push(line) };
  await tellTroubles({ connected: { client }, workflowId: 'w', output, result, lookMs: 1 } as never);
  expect(notes).toEqual([
    'warning: planMigration: attempt 2, last failure: ssh.failed: gw1 does not answer',
    expect.stringContaining('no worker has polled the task queue "own"'),
    expect.stringContaining('--task-queue own'),
    expect.stringContaining('no connection'),
  ]);
});
