import { type WorkflowHandle, WorkflowFailedError } from '@temporalio/client';
import { ApplicationFailure, CancelledFailure } from '@temporalio/common';
import { withCheckedCommand } from '../../workflows/contract/kept.ts';
import type { CleanReport } from '../../workflows/contract/notes.ts';

/**
 * Every status, report and result passes through here before anybody sees it. Those that Temporal has stored for runs up
 * to release 0.5.0 have raw commands in their `residues`, which can destroy a live table (H73).
 */
export function withCheckedCommands<Value>(value: Value): Value {
  const { runId = '', residues } = (value ?? {}) as Partial<CleanReport>;
  if (!Array.isArray(residues)) return value;
  return { ...value, residues: residues.map((residue) => withCheckedCommand(runId, residue)) };
}

/** Waits for the result of a workflow. It needs no worker once the workflow has ended. */
export async function readResult<Result>(handle: Pick<WorkflowHandle, 'result'>): Promise<Result> {
  try {
    return withCheckedCommands((await handle.result()) as Result);
  } catch (error) {
    const details = getDetails(error);
    for (const [index, detail] of details.entries()) details[index] = withCheckedCommands(detail);
    throw error;
  }
}

/** Returns the details of the failure with which a workflow has ended. One of them may be its last status. */
export function getDetails(error: unknown): unknown[] {
  const cause = error instanceof WorkflowFailedError ? error.cause : undefined;
  return ((cause instanceof ApplicationFailure || cause instanceof CancelledFailure) && cause.details) || [];
}
