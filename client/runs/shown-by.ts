import type { Client } from '@temporalio/client';
import { Failure } from '../../workflows/contract/failure.ts';
import { OPERATION_TYPES, WORKFLOW_TYPES } from '../../workflows/contract/workflow-types.ts';

/** The runs that these commands show take `pause` and `resume`. */
export const STEERED = ['status', 'backup follow', 'snapshot follow', 'copy', 'root follow'] as const;
export type ShowCommand = (typeof STEERED)[number] | 'compare';

const SHOWN_BY: ReadonlyMap<string, ShowCommand> = new Map<string, ShowCommand>([
  [WORKFLOW_TYPES.migrateTables, 'status'],
  [WORKFLOW_TYPES.replicateTables, 'status'],
  [WORKFLOW_TYPES.compareTables, 'compare'],
  ...Object.values(OPERATION_TYPES).flatMap((types) => types.map((type) => [type, 'backup follow'] as const)),
  [WORKFLOW_TYPES.snapshotTables, 'snapshot follow'],
  [WORKFLOW_TYPES.restoreSnapshot, 'snapshot follow'],
  [WORKFLOW_TYPES.copyTables, 'copy'],
  [WORKFLOW_TYPES.copyRoot, 'root follow'],
  [WORKFLOW_TYPES.openRootCopy, 'root follow'],
]);

/** The command that shows a run of this type. */
export const findCommand = (type: string): ShowCommand | undefined => SHOWN_BY.get(type);

/** undefined for a type that we do not know: it may be a user's own name for one of ours. */
export async function findShowCommand(
  client: Client,
  workflowId: string,
): Promise<{ type: string; shownBy: ShowCommand | undefined }> {
  const { lookAgain } = await import('../temporal/look-again.ts');
  const { type } = await lookAgain({ what: workflowId }, () => client.workflow.getHandle(workflowId).describe());
  return { type, shownBy: findCommand(type) };
}

/**
 * Each kind of run has a status of its own shape, and takes messages of its own.
 *
 * @throws Failure `workflow.not-found` with the command that shows this run.
 */
export async function requireShownBy(
  command: ShowCommand | readonly ShowCommand[],
  client: Client,
  workflowId: string,
): Promise<void> {
  const { type, shownBy } = await findShowCommand(client, workflowId);
  if (shownBy === undefined || [command].flat().includes(shownBy)) return;
  const advice = `See it with: temporal-hbase ${shownBy} ${workflowId}`;
  throw new Failure('workflow.not-found', `${workflowId} is a workflow of the type ${type}. ${advice}`);
}
