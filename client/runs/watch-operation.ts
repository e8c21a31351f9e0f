import { drawOperation } from '../render/operation-status.ts';
import type { WatchedRun } from './follow-run.ts';
import { followStatus } from './follow-status.ts';
import { OperationClient } from './operation-client.ts';
import type { ShowCommand } from './shown-by.ts';
import { toShellWord } from '../../workflows/contract/shell-words.ts';

/** Follows an operation to its end, also while no worker lives, and answers its report. */
export async function watchOperation(watch: WatchedRun, command: ShowCommand = 'backup follow'): Promise<unknown> {
  const { connected, workflowId } = watch;
  const client = new OperationClient({ client: connected.client });
  await followStatus(watch, {
    ask: () => client.readOperation(workflowId),
    draw: drawOperation,
    comeBack: `temporal-hbase ${command} ${toShellWord(workflowId)}`,
  });
  return client.waitForOperation(workflowId);
}
