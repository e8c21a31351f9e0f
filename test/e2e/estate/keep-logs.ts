import { cp, rm } from 'node:fs/promises';
import path from 'node:path';
import type { StartedSandbox } from '../../../sandbox/index.ts';

const REPORT = path.join(import.meta.dirname, '../../../report');

/**
 * When it is disposed, this copies the logs of the clusters, the worker and Temporal to `report/logs/<name>`. The sandbox
 * deletes them, and a test of an hour cannot simply be repeated to get them back.
 */
export function keepLogs({ stateDir, clusters }: StartedSandbox, name: string): AsyncDisposable {
  const kept = path.join(REPORT, 'logs', name);
  const folders = { old: clusters.old.logsDir, new: clusters.new.logsDir, sandbox: path.join(stateDir, 'logs') };
  return {
    async [Symbol.asyncDispose]() {
      await rm(kept, { recursive: true, force: true });
      for (const [part, folder] of Object.entries(folders))
        await cp(folder, path.join(kept, part), { recursive: true });
    },
  };
}
