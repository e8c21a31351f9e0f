import { CancellationScope, setWorkflowOptions, sleep } from '@temporalio/workflow';
import { NO_ACCESS as holdsOn } from '../contract/failures.ts';
import type { BootstrapTableInput, BootstrapTableResult } from '../contract/migration/bootstrap.ts';
import { copySnapshot } from '../flow/migration/copy/copy-snapshot.ts';
import { TableCopy } from '../flow/migration/copy/table-copy.ts';
import { mayBeginForMs } from '../flow/open-work.ts';
import { step } from '../flow/step-proxies.ts';
import { failWith, isCancelled, rethrowable, toCancellation, toCause } from '../flow/workflow-failure.ts';
import { rewriteMobFiles } from '../flow/rewrite-mob-files.ts';
import { markPatch } from '../flow/retired-patches.ts';

/** Copies one table: snapshot, export and restore. The disabled peer retains what clients write meanwhile. */
export async function copyTable(copy: TableCopy): Promise<BootstrapTableResult> {
  const { run, table: planned, snapshot, again } = copy.input;
  const { table } = planned;
  const startedMs = Date.now();

  await copy.waitWhilePaused();
  copy.enter('snapshot');
  const { bytes: sizeBytes, loadedUntilMs } = await step(
    'takeSnapshot',
    { run, table, snapshot },
    { summary: `snapshot ${snapshot} of ${table}`, holdsOn },
  );

  // This runs ExportSnapshot directly to the target. With staging, it exports to a staging folder, runs DistCp, and
  // imports from there.
  const { copiedBytes, checksum } = await copySnapshot(copy, sizeBytes);

  await copy.waitWhilePaused();
  copy.enter('restore', { copiedBytes: sizeBytes });
  const { failsafe } = await step(
    'restoreTable',
    { run, table: planned, snapshot, again },
    { summary: `restore ${table} on ${run.target}`, holdsOn },
  );
  await rewriteMobFiles(run, { ...planned, snapshot }, { holdsOn });
  copy.enter('restored');
  return { table, sizeBytes, copiedBytes, checksum, durationMs: Date.now() - startedMs, loadedUntilMs, failsafe };
}

/**
 * Copies one table to the target: takes a snapshot, copies its files, and restores it. This is a child workflow of
 * `migrateTables`, so it has its own history.
 *
 * @throws ApplicationFailure with the code of the step that failed; `details[1].reached` is the last phase reached.
 */
export async function bootstrapTable(input: BootstrapTableInput): Promise<BootstrapTableResult> {
  requireInput(input);
  const copy = new TableCopy(input);
  markPatch('migration-2');
  copy.listen();
  try {
    return await copyTable(copy);
  } catch (error) {
    // The parent may start its undo as soon as this child ends, so a lost worker's requests must expire first (H27).
    const restMs = mayBeginForMs();
    if (restMs > 0)
      await CancellationScope.nonCancellable(() =>
        sleep(restMs, { summary: 'until the requests of a lost worker have expired' }),
      );
    if (isCancelled(error)) throw toCancellation(error);
    throw rethrowable(toCause(error), { reached: copy.status.phase });
  }
}

/** A bug in our code fails this workflow and quarantines the table, instead of retrying the workflow task forever. */
setWorkflowOptions({ failureExceptionTypes: [TypeError, RangeError, ReferenceError] }, bootstrapTable);

/** Refuses a manual start, which is recognized by its missing or malformed input. */
function requireInput(input: Partial<BootstrapTableInput> | undefined): void {
  if (typeof input?.table?.table === 'string' && input.run !== undefined) return;
  const message = 'bootstrapTable is started by migrateTables for each of its tables, and not by hand.';
  throw failWith('request.invalid', `${message} Start migrateTables with the table instead.`);
}
