import type { TestProject } from 'vitest/node';
import { STORAGES, type StorageName } from '../../sandbox/host/versions.ts';
import {
  DEFAULT_HBASE_PAIR,
  bundleWorkflows,
  isHBasePair,
  readSandboxStatus,
  startSandbox,
  startWorkerProcess,
  type SandboxDescription,
} from '../../sandbox/index.ts';

const isStorage = (name: string): name is StorageName => STORAGES.some((storage) => storage === name);

declare module 'vitest' {
  interface ProvidedContext {
    /** The one pair of clusters that tests share; each test uses a namespace of its own. */
    sandbox: SandboxDescription;
  }
}

/**
 * Starts the shared sandbox and a worker on it once for all files, and stops both after the last one. If
 * `SANDBOX_STATE_DIR` names the folder of a running sandbox, the tests use that one, and only the worker is stopped.
 */
export async function setup(project: TestProject): Promise<() => Promise<void>> {
  const runningIn = process.env['SANDBOX_STATE_DIR'];
  const { description, stop } = runningIn === undefined ? await startShared(project) : await attach(runningIn);
  const { stateDir } = description;
  const bundle = await bundleWorkflows(stateDir);
  const environment = { ...description.environment, TEMPORAL_HBASE_WORKFLOW_BUNDLE: bundle };
  const worker = await startWorkerProcess({ stateDir, environment, name: 'worker-shared' });
  project.provide('sandbox', description);
  project.provide('workflowBundle', bundle);
  return stop ?? (() => worker.stop());
}

interface SharedSandbox {
  description: SandboxDescription;
  /** Stops the sandbox with its workers. A sandbox that the tests did not start has none. */
  stop?: () => Promise<void>;
}

function startShared(project: TestProject): Promise<SharedSandbox> {
  const { SANDBOX_PAIR: pair = DEFAULT_HBASE_PAIR, SANDBOX_STORAGE: storage = 's3' } = project.config.env;
  if (!isHBasePair(pair) || !isStorage(storage)) throw new Error(`No sandbox has ${pair} with ${storage}.`);
  const onProgress = (line: string) => process.stderr.write(`  ${line}\n`);
  return startSandbox({ pair, pinnedTemporal: true, storage: [storage], onProgress });
}

async function attach(stateDir: string): Promise<SharedSandbox> {
  const { state, description } = await readSandboxStatus({ stateDir });
  if (state !== 'running' || description === undefined) {
    throw new Error(`The sandbox in ${stateDir} is ${state}. Start it: npm run cli -- sandbox up --storage s3`);
  }
  return { description };
}
