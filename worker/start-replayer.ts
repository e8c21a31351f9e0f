import { fork } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import type { HistoryAndWorkflowId } from '@temporalio/client';
import { SUFFIX } from './bundle-workflows.ts';
import type { ReplayAnswer } from './replayer.ts';

/** The limit for one history. The first one also waits until the workflows are bundled. */
const TIME_LIMIT_MS = 10 * 60_000;

export interface Replayer extends Disposable {
  /** Takes one history at a time. Rejects if the replay has given no verdict. */
  replay(history: HistoryAndWorkflowId): Promise<ReplayAnswer>;
}

/**
 * Replays histories with this version's workflows, without a connection to Temporal or a cluster. It uses a child
 * process, because the SDK's Runtime takes over the signals and the standard output of its process.
 */
export function startReplayer(): Replayer {
  const child = fork(new URL(`./replayer.${SUFFIX}`, import.meta.url), {
    execArgv: [],
    serialization: 'advanced',
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
  const ended = Promise.all([once(child, 'exit'), child.stderr && text(child.stderr)]).then(([[code, signal], log]) => {
    const cause = /^\w*Error\b.*/m.exec(log ?? '')?.[0] ?? String(signal ?? `exit code ${code}`);
    return new Error(`the process that replays it has ended: ${cause}`);
  });
  return {
    replay: (history) =>
      new Promise((resolve, reject) => {
        const limit = setTimeout(() => child.kill('SIGKILL'), TIME_LIMIT_MS).unref();
        child.once('message', (answer: ReplayAnswer) => {
          clearTimeout(limit);
          resolve(answer);
        });
        ended.then(reject, reject);
        // A message is lost only if the process has ended, and `ended` reports that with its cause.
        child.send(history, () => undefined);
      }),
    [Symbol.dispose]: () => void child.kill('SIGKILL'),
  };
}
