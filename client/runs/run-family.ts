import type { Client } from '@temporalio/client';
import { Failure } from '../../workflows/contract/failure.ts';
import { OPERATION_TYPES, WORKFLOW_TYPES } from '../../workflows/contract/workflow-types.ts';
import { toShellWord } from '../../workflows/contract/shell-words.ts';

/** The runs of one family have the same status, messages and final report. */
export type RunFamily = 'migration' | 'compare' | 'operation' | 'copy' | 'root';

/** The families that accept `pause` and `resume`. A compare accepts neither. */
export const STEERED: readonly RunFamily[] = ['migration', 'operation', 'copy', 'root'];

/** A later entry replaces an earlier one of the same type. */
const FAMILIES: ReadonlyMap<string, RunFamily> = new Map<string, RunFamily>([
  ...Object.values(OPERATION_TYPES).flatMap((types) => types.map((type) => [type, 'operation'] as const)),
  [WORKFLOW_TYPES.copyTables, 'copy'],
  [WORKFLOW_TYPES.copyRoot, 'root'],
  [WORKFLOW_TYPES.openRootCopy, 'root'],
  [WORKFLOW_TYPES.migrateTables, 'migration'],
  [WORKFLOW_TYPES.replicateTables, 'migration'],
  [WORKFLOW_TYPES.compareTables, 'compare'],
]);

export const toFollowCommand = (workflowId: string): string =>
  `temporal-hbase status ${toShellWord(workflowId)} --watch`;

/** `family` is undefined for an unknown workflow type, which may be a user's own name for one of our workflows. */
export async function findFamily(
  client: Client,
  workflowId: string,
): Promise<{ type: string; family: RunFamily | undefined }> {
  const { retryRead } = await import('../temporal/retry-read.ts');
  const { type } = await retryRead({ what: workflowId }, () => client.workflow.getHandle(workflowId).describe());
  return { type, family: FAMILIES.get(type) };
}

/** @throws Failure `workflow.not-found` if the run is of another family, with the command that shows it. */
export async function requireFamily(wanted: readonly RunFamily[], client: Client, workflowId: string): Promise<void> {
  const { type, family } = await findFamily(client, workflowId);
  if (family === undefined || wanted.includes(family)) return;
  const advice = `See it with: temporal-hbase status ${toShellWord(workflowId)}`;
  throw new Failure('workflow.not-found', `${workflowId} is a workflow of the type ${type}. ${advice}`);
}
