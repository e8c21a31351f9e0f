import {
  CancellationScope,
  condition,
  defineQuery,
  setCurrentDetails,
  setHandler,
  sleep,
  workflowInfo,
} from '@temporalio/workflow';
import { SNAPSHOT_FOR_BACKUP } from './backup/back-up-tables.ts';
import { COMPARE_DRILLED, RESTORE_FOR_DRILL } from './backup/test-restore.ts';
import type { BatchResult, TableBatch } from './contract/children.ts';
import type { TableName } from './contract/names.ts';
import type { OperationStatus } from './contract/operation-status.ts';
import { STATUS_QUERY } from './contract/workflow-types.ts';
import { BACK_UP_TABLE } from './flow/backup/export-each-table.ts';
import { COMPARE_RESTORED, IMPORT_TABLE, PUBLISH_TABLE } from './flow/backup/restore-table.ts';
import { createChildBoard } from './flow/child-board.ts';
import { setHeldStepBoard } from './flow/held-steps.ts';
import { LiveOperation } from './flow/live-operation.ts';
import { mayBeginForMs } from './flow/open-work.ts';
import { toOperationDetails } from './flow/operation-details.ts';
import { CLONE_TO_SCRATCH, READY_SCRATCH } from './flow/scratch-tables.ts';
import { setStepPause } from './flow/step-proxies.ts';
import { setPaused } from './flow/table-batches.ts';
import type { TableTask } from './flow/table-task.ts';
import { failWith, toEndOfWorkflow } from './flow/workflow-failure.ts';
import { PUBLISH_SNAPSHOT } from './local-snapshots/restore-snapshot.ts';
import { SNAPSHOT_TABLE } from './local-snapshots/snapshot-tables.ts';

const TASKS: readonly TableTask<unknown, { table: TableName }, unknown>[] = [
  SNAPSHOT_FOR_BACKUP,
  BACK_UP_TABLE,
  IMPORT_TABLE,
  CLONE_TO_SCRATCH,
  READY_SCRATCH,
  PUBLISH_TABLE,
  COMPARE_RESTORED,
  RESTORE_FOR_DRILL,
  COMPARE_DRILLED,
  SNAPSHOT_TABLE,
  PUBLISH_SNAPSHOT,
];

/**
 * Runs one task for a batch of tables, one table after another. A backup, restore, drill or snapshot of many tables
 * starts these child workflows to keep its own history short. The parent, not the child, undoes the changes and
 * receives `pause` and `resume`.
 */
export async function workOnTables(batch: TableBatch): Promise<BatchResult> {
  const task = requireTask(batch);
  const live = startLiveStatus(batch);
  let current = '';
  setHeldStepBoard(
    createChildBoard(
      () => current,
      (message) => showHold(live, message),
    ),
  );
  takePauses();
  try {
    const results: unknown[] = [];
    for (const table of batch.tables) {
      current = table.table;
      results.push(await task.work({ ref: batch.run, live, settings: batch.settings }, table));
    }
    live.enter('done');
    return { results, rows: live.status.tables, notices: live.status.notices.map(({ message }) => message) };
  } catch (error) {
    throw toEndOfWorkflow(error);
  } finally {
    // The parent may start its undo as soon as this child ends. So wait until the requests of a lost worker have
    // expired, or a cluster could still start one after the undo (H27).
    const restMs = mayBeginForMs();
    if (restMs > 0) await CancellationScope.nonCancellable(() => sleep(restMs));
  }
}

function requireTask(batch: Partial<TableBatch> | undefined): (typeof TASKS)[number] {
  const task = TASKS.find(({ name }) => name === batch?.task);
  if (task !== undefined) return task;
  const message = 'workOnTables is started by a backup, restore, drill or snapshot of many tables, and not by hand.';
  throw failWith('request.invalid', message);
}

function startLiveStatus({ run, status }: TableBatch): LiveOperation {
  const start = { ...status, workflowId: workflowInfo().workflowId };
  const live = new LiveOperation(start, (changed) => setCurrentDetails(toOperationDetails(changed)));
  live.update({ runId: run.runId, phase: 'working', tables: status.tables });
  setHandler(defineQuery<OperationStatus>(STATUS_QUERY), () => live.status, {
    description: 'Where the tables of this batch are, as JSON.',
  });
  return live;
}

function showHold(live: LiveOperation, message: string | undefined): void {
  live.setBlockers('held', []);
  if (message !== undefined) live.block({ code: 'held', message, fix: 'fix the cause' });
}

function takePauses(): void {
  let isPaused = false;
  setHandler(setPaused, (value) => {
    isPaused = value;
  });
  setStepPause(() => (isPaused ? condition(() => !isPaused) : undefined));
}
