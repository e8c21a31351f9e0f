import { createHash } from 'node:crypto';
import {
  WorkflowExecutionAlreadyStartedError,
  WorkflowIdConflictPolicy,
  WorkflowIdReusePolicy,
} from '@temporalio/client';
import { Failure } from '../../workflows/contract/failure.ts';
import { MIGRATION_NAME } from '../../workflows/contract/names.ts';
import type { OperationPreview, OperationType } from '../../workflows/contract/operation.ts';
import type { OperationStatus } from '../../workflows/contract/operation-status.ts';
import { WORKFLOW_TYPES } from '../../workflows/contract/workflow-types.ts';
import { newId } from '../temporal/new-id.ts';
import { startRun } from '../temporal/start-run.ts';
import { ClusterClient } from './cluster-client.ts';

/** The prefix of the workflow ID for each type of operation. */
const ID_PREFIXES: Record<OperationType, string> = {
  backUpTables: 'backup',
  adoptSnapshots: 'adoption',
  copyBackups: 'backup-copy',
  restoreTables: 'restore',
  testRestore: 'drill',
  expireBackups: 'expiry',
  archiveWals: 'archive',
  stopArchive: 'stop-archive',
  exportTables: 'export',
  importTables: 'import',
  snapshotTables: 'snapshot',
  restoreSnapshot: 'snapshot-restore',
  copyTables: 'copy',
  copyRoot: 'root-copy',
  openRootCopy: 'root-opening',
};

/** The IDs of an operation that was started. `waitForOperation` takes this. */
export interface StartedOperation<T extends OperationType = OperationType> {
  type: T;
  workflowId: string;
  runId: string;
  /** True if nothing was started, because an operation with the same name is running or has succeeded. */
  isOlder: boolean;
}

/** Hashes an input, to recognize a repeated request. The hash ignores the field `by` and the order of the fields. */
function digestInput(input: object): string {
  const fields = Object.entries(input).filter(([name, value]) => name !== 'by' && value !== undefined);
  const sorted = fields.toSorted(([a], [b]) => (a < b ? -1 : 1));
  return createHash('sha256').update(JSON.stringify(sorted)).digest('hex').slice(0, 16);
}

/** The input and report types of one type of operation. */
interface OperationShape {
  input: object;
  report: unknown;
}

/**
 * Starts and follows operations: runs on one cluster that have a status. `Types` lists those that this client can
 * start.
 */
export class OperationClient<
  Types extends { [T in keyof Types]: OperationShape } = Record<OperationType, OperationShape>,
> extends ClusterClient {
  /**
   * Starts an operation and returns at once. The worker validates the input, and `waitForOperation` rejects with all
   * problems found.
   *
   * @param name makes the call idempotent, for example for an external scheduler. If an operation of the same type and
   * name is running or has succeeded, it is returned. If it has failed, it is started again.
   * @throws Failure `request.invalid` if the name is not valid, or if an operation of that name has a different input.
   */
  async startOperation<T extends keyof Types & OperationType>(
    type: T,
    input: Types[T]['input'],
    { name = newId() }: { name?: string | undefined } = {},
  ): Promise<StartedOperation<T>> {
    if (!MIGRATION_NAME.test(name)) {
      const message = `"${name}" is not a valid name: it must be letters, digits, "_", "." or "-", at most 100.`;
      throw new Failure('request.invalid', message);
    }
    const workflowId = `${ID_PREFIXES[type]}-${name}`;
    const inputDigest = digestInput(input);
    try {
      const handle = await startRun(this.client, type, {
        taskQueue: this.taskQueue,
        workflowId,
        input,
        memo: { inputDigest },
        workflowIdReusePolicy: WorkflowIdReusePolicy.ALLOW_DUPLICATE_FAILED_ONLY,
        workflowIdConflictPolicy: WorkflowIdConflictPolicy.FAIL,
      });
      return { type, workflowId, runId: handle.firstExecutionRunId, isOlder: false };
    } catch (error) {
      if (!(error instanceof WorkflowExecutionAlreadyStartedError)) throw error;
      const { runId, memo } = await this.client.workflow.getHandle(workflowId).describe();
      if (memo?.['inputDigest'] === inputDigest) return { type, workflowId, runId, isOlder: true };
      const message = `The name "${name}" is in use: ${workflowId} was started with another request. Choose another name for this one.`;
      throw new Failure('request.invalid', message, {}, { cause: error });
    }
  }

  /** Returns the steps that the operation would perform with this input. Writes nothing. */
  planOperation<T extends keyof Types & OperationType>(type: T, input: Types[T]['input']): Promise<OperationPreview> {
    return this.execute('planOperation', 'planOperation', { type: WORKFLOW_TYPES[type], request: input });
  }

  /**
   * Resolves with the report when the operation ends. If the operation has failed, the promise rejects, and the last
   * entry of the failure's `details` is the operation's status.
   */
  waitForOperation<T extends keyof Types & OperationType>(operation: StartedOperation<T>): Promise<Types[T]['report']>;
  waitForOperation(workflowId: string): Promise<unknown>;
  waitForOperation(operation: StartedOperation | string): Promise<unknown> {
    const workflowId = typeof operation === 'string' ? operation : operation.workflowId;
    return this.readResult(this.handle(workflowId));
  }

  /** Returns the current status. It needs a worker only while the operation is open. */
  readOperation(workflowId: string): Promise<OperationStatus> {
    return this.queryStatus(workflowId);
  }
}
