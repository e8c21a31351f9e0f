import path from 'node:path';
import type { StartedWorkerProcess, startWorkerProcess } from '../../sandbox/index.ts';
import { checkOutRelease, type Release } from '../support/releases.ts';
import type { Bench } from './support.ts';

/** Starts the worker of a release on the task queue of the bench. End the bench's own worker first. */
export async function startReleasedWorker(
  { sandbox, taskQueue }: Bench,
  release: Release,
): Promise<StartedWorkerProcess> {
  const released = (await import(path.join(checkOutRelease(release), 'sandbox/index.ts'))) as {
    startWorkerProcess: typeof startWorkerProcess;
  };
  const environment = { ...sandbox.environment, TEMPORAL_HBASE_TASK_QUEUE: taskQueue };
  return released.startWorkerProcess({ stateDir: sandbox.stateDir, environment, name: `worker-${release}` });
}
