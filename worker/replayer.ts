/** The child process that `startReplayer` starts. It answers each history that it is sent with one `ReplayAnswer`. */
import { on } from 'node:events';
import type { HistoryAndWorkflowId } from '@temporalio/client';
import { DefaultLogger, Runtime, Worker } from '@temporalio/worker';
import { WORKFLOWS_PATH } from './bundle-workflows.ts';

export interface ReplayAnswer {
  /** Why the code cannot replay the history. Absent if it can. */
  failure?: string | undefined;
}

const messages = on(process, 'message') as AsyncIterable<[HistoryAndWorkflowId]>;
process.once('disconnect', () => process.exit());
// The logs are dropped, so that stderr has only what ends this process.
Runtime.install({
  logger: new DefaultLogger('ERROR', () => undefined),
  telemetryOptions: { logging: { forward: {}, filter: { core: 'ERROR', other: 'ERROR' } } },
  shutdownSignals: [],
});

async function* readHistories(): AsyncGenerator<HistoryAndWorkflowId> {
  for await (const [history] of messages) yield history;
}

for await (const { error } of Worker.runReplayHistories({ workflowsPath: WORKFLOWS_PATH }, readHistories()))
  process.send?.({ failure: error?.message } satisfies ReplayAnswer);
