import { WorkflowExecutionAlreadyStartedError } from '@temporalio/common';
import {
  CancellationScope,
  ChildWorkflowFailure,
  type ChildWorkflowHandle,
  condition,
  ParentClosePolicy,
  setHandler,
  startChild,
} from '@temporalio/workflow';
import { toMarkdownSummary } from '../../../contract/markdown.ts';
import type {
  BootstrapFailureDetails,
  BootstrapTableInput,
  BootstrapTableResult,
} from '../../../contract/migration/bootstrap.ts';
import type { SnapshotName, TableName } from '../../../contract/names.ts';
import { WORKFLOW_TYPES } from '../../../contract/workflow-types.ts';
import { copyHeld, tryNow } from '../../child-board.ts';
import { COPY_MAKES, whileOpen } from '../../open-work.ts';
import { failWith, ignoreCancellation, isCancelled, isStopped, toCause } from '../../workflow-failure.ts';
import { HELD_FIX } from '../retry-on-resume.ts';
import { getPlannedTable, type Run, waitWhilePaused } from '../run.ts';
import { forwardLimits, getTablePace } from './copy-limits.ts';
import { toCopyRoots } from './copy-snapshot.ts';
import { toCopyId } from '../reset/forgotten-copies.ts';

type BootstrapTable = (input: BootstrapTableInput) => Promise<BootstrapTableResult>;

/** Runs the child workflow of one table, and takes its result into the status. */
export async function copyByChild(
  run: Run,
  { table, ...copy }: { table: TableName; snapshot: SnapshotName; again: boolean },
): Promise<void> {
  const { plan, ref, tracker, state } = run;
  await waitWhilePaused(run);
  const generation = (tracker.getTable(table)?.attempts ?? 0) + 1;
  const { via } = plan.request.copy;
  const { mappers, bandwidthMb } = getTablePace(run, table);
  const fresh = { copiedBytes: 0, failure: undefined, verification: undefined };
  tracker.setTable(table, {
    phase: 'copying',
    attempts: generation,
    ...fresh,
    ...(via === 'staging' && { isStaged: true }),
  });
  const roots = toCopyRoots(plan);
  const input = { run: ref, table: getPlannedTable(run, table), ...copy, generation, mappers, bandwidthMb, via, roots };
  const markRestored = (): void => {
    if (!state.restoredTables.includes(table)) state.restoredTables.push(table);
  };
  try {
    const result = await (run.copyInDryRun?.(input) ?? run.history.protect(() => runChild(run, input)));
    markRestored();
    tracker.showFailsafe(result.failsafe);
    if (result.loadedUntilMs !== undefined) state.loadedUntilMs[table] = result.loadedUntilMs;
    // The job's own count leaves out the files that an earlier job has copied.
    const { sizeBytes } = result;
    tracker.setTable(table, { phase: 'restored', sizeBytes, sizeMarginBytes: undefined, copiedBytes: sizeBytes });
  } catch (error) {
    // Someone has cancelled this child alone. Its work is in the run record, where another attempt finds it.
    if (isCancelled(error) && !isStopped(error)) throw failWith('cancelled', 'someone cancelled its copy');
    if (!isCancelled(error) && hasLeftOwnTable(error)) markRestored();
    throw error;
  }
}

async function runChild(run: Run, input: BootstrapTableInput): Promise<BootstrapTableResult> {
  const { table } = input.table;
  const workflowId = toCopyId(run.ref.workflowId, table);
  const child = await startChild<BootstrapTable>(WORKFLOW_TYPES.bootstrapTable, {
    args: [input],
    workflowId,
    // A terminated parent must not leave a copy running, and a cancelled child stops its remote job.
    parentClosePolicy: ParentClosePolicy.REQUEST_CANCEL,
    staticSummary: toMarkdownSummary(`copy ${table}, try ${input.generation}`),
  }).catch((error: unknown) => {
    if (!(error instanceof WorkflowExecutionAlreadyStartedError)) throw error;
    // A reset of the parent ends no child.
    const message = `The copy of ${table} that began before a reset is still running, as workflow ${workflowId}.`;
    throw failWith('run.active', `${message} Cancel it or wait for its end, then retry the table.`);
  });
  return whileOpen(
    { what: `copy ${table}, workflow ${workflowId}`, makes: COPY_MAKES },
    followChild(run, input, child),
  );
}

/** Until the child ends, it gets each `resume` that lifts its blocker, and each change of the limits. */
async function followChild(
  run: Run,
  { table: { table }, mappers, bandwidthMb }: BootstrapTableInput,
  child: ChildWorkflowHandle<BootstrapTable>,
): Promise<BootstrapTableResult> {
  const forwarding = new CancellationScope();
  void forwarding.run(() => forwardResumes(run, table, child)).catch(ignoreCancellation);
  void forwarding.run(() => forwardLimits(run, child, { table, mappers, bandwidthMb })).catch(ignoreCancellation);
  try {
    return await child.result();
  } finally {
    forwarding.cancel();
    run.blockedCopies.delete(table);
    run.tracker.unblock('held', table);
  }
}

async function forwardResumes(
  { tracker, blockedCopies }: Run,
  table: TableName,
  child: ChildWorkflowHandle<BootstrapTable>,
): Promise<never> {
  for (;;) {
    await condition(() => blockedCopies.has(table) && !tracker.isBlockedAt('held', table));
    blockedCopies.delete(table);
    // A child that has just ended takes no signal, and needs none.
    await child.signal(tryNow).catch(() => undefined);
  }
}

/** Listens from the start of the run, since a child from before a reset may be blocked already. */
export function listenToCopies({ tracker, blockedCopies }: Run): void {
  setHandler(copyHeld, ({ table, message }) => {
    if (message === undefined) {
      blockedCopies.delete(table);
      tracker.unblock('held', table);
    } else {
      blockedCopies.add(table);
      tracker.block({ code: 'held', table, message, fix: HELD_FIX });
    }
    tracker.recordMilestone('message');
  });
}

/** A restore that failed half-way has left this run's table on the target. `target.has-data` names someone else's table. */
function hasLeftOwnTable(error: unknown): boolean {
  if (!(error instanceof ChildWorkflowFailure)) return false;
  const { code, more } = toCause(error);
  const [details] = more as [BootstrapFailureDetails?];
  return details?.reached === 'restore' && code !== 'target.has-data';
}
