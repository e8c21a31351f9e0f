import { formatOperation, formatOperationLine } from '../render/operation-status.ts';
import { followRun } from './follow-run.ts';
import { OperationClient } from './operation-client.ts';
import type { ShowCommand } from './shown-by.ts';
import type { WatchedRun } from './watch-run.ts';
import { toShellWord } from '../../workflows/contract/shell-words.ts';

/** Follows an operation to its end, also while no worker lives, and answers its report. */
export async function watchOperation(watch: WatchedRun, command: ShowCommand = 'backup follow'): Promise<unknown> {
  const { connected, workflowId } = watch;
  const client = new OperationClient({ client: connected.client });
  await followRun(watch, {
    ask: () => client.readOperation(workflowId),
    format: (view) => ({ full: formatOperation(view), line: formatOperationLine(view) }),
    comeBack: `temporal-hbase ${command} ${toShellWord(workflowId)}`,
  });
  // Its history has the report, or the failure.
  return client.waitForOperation(workflowId);
}
