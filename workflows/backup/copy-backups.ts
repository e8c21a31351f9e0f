import { executeChild, ParentClosePolicy, workflowInfo } from '@temporalio/workflow';
import type {
  BackupCopyPlan,
  BackupCopyReport,
  BackupTableCopy,
  CopyPlace,
  RootCopies,
} from '../contract/backup/copies.ts';
import type { CopyBackupsInput } from '../contract/backup/requests/copy-backups.ts';
import { isFailureCode } from '../contract/failures.ts';
import type { FailedTable, RootRef } from '../contract/operation.ts';
import { WORKFLOW_TYPES } from '../contract/workflow-types.ts';
import { plural } from '../contract/quantities.ts';
import { type Copying, copyTable } from '../flow/backup/export-each-table.ts';
import { copyToRoot, toRunPace, usesOneCopier } from '../flow/backup/one-copier.ts';
import { mapBounded } from '../flow/bounded.ts';
import { decideRun, type Operation, type OperationSpec, runOperation } from '../flow/operation.ts';
import { step } from '../flow/step-proxies.ts';
import { formatFailed, splitTried, tryTable } from '../flow/try-each-table.ts';
import { failWith, isCancelled, toCause, toEndOfWorkflow } from '../flow/workflow-failure.ts';
import { toChildLabels } from '../flow/child-labels.ts';

/**
 * Copies backups, and the archived WALs of their sets, into other roots that lack them. Each copy is compared with its
 * original. It is a full backup, from which tables can be restored if the first root is lost.
 * Input: one JSON object, e.g. `{"cluster": "old", "root": "backups", "copies": [{"root": "cold", "after": "7d"}]}`.
 * Without input, it fails at once and shows an example. The query `status` returns `OperationStatus`.
 *
 * @throws ApplicationFailure `copy.incomplete` if a backup could not be copied, with the report as last detail. The
 * other backups are still copied.
 */
export async function copyBackups(input?: unknown): Promise<BackupCopyReport> {
  const report = await runOperation(BACKUP_COPY, input);
  // The cast is safe: the plan step has validated the input.
  await expireCopies(input as CopyBackupsInput);
  return requireWhole(report);
}

export const BACKUP_COPY: OperationSpec<BackupCopyPlan, BackupCopyReport> = {
  operation: 'backup-copy',
  plan: (input) => step('planBackupCopy', input, { summary: 'compare the roots' }),
  work: copyAll,
};

async function copyAll(operation: Operation<BackupCopyPlan>): Promise<BackupCopyReport> {
  const { plan, ref, live } = operation;
  const { root, request, intoRoots, findings } = plan;
  const startedMs = Date.now();
  live.update({ set: request.set, findings });
  live.enter('waiting-for-root');
  await holdRoots(operation);
  live.enter('working');
  const places = intoRoots.map((into): CopyPlace => ({ run: ref, plan, root: into }));
  const copies: RootCopies[] = [];
  for (const place of places) copies.push(await copyInto(operation, place));
  // With `move`, the originals are marked for expiry. This comes only after the copying into all roots, since every
  // copy reads the originals.
  for (const [index, place] of places.entries()) {
    if (request.copies[index]?.move !== true) continue;
    const summary = `let the originals expire that ${place.root.name} has`;
    copies[index]!.moved = (await step('expireCopied', withoutPreview(place), { summary })).moved;
  }
  return { root: root.name, set: request.set, copies, durationMs: Date.now() - startedMs };
}

function byUri(a: RootRef, b: RootRef): number {
  return a.uri < b.uri ? -1 : 1;
}

/** Takes the leases in URI order. Otherwise two runs that copy between the same roots could deadlock. */
async function holdRoots({ plan: { root, intoRoots }, ref }: Operation<BackupCopyPlan>): Promise<void> {
  const purpose = `copies of backups in ${root.name}`;
  for (const held of [root, ...intoRoots].toSorted(byUri)) {
    const summary = `lease ${held.name}, so that no backup in it expires`;
    await step('leaseRoot', { run: ref, root: held, mode: 'export', purpose, givesWay: true }, { summary });
  }
  for (const into of intoRoots.toSorted(byUri)) {
    const summary = `wait until no other run copies into ${into.name}`;
    await step('leaseRoot', { run: ref, root: into, mode: 'exclusive', copies: true, purpose }, { summary });
  }
}

/** Drops the plan's list of copies, which would otherwise be stored in the history with every step. */
function withoutPreview(place: CopyPlace): CopyPlace {
  return { ...place, plan: { ...place.plan, copies: [] } };
}

async function copyInto(operation: Operation<BackupCopyPlan>, planned: CopyPlace): Promise<RootCopies> {
  const { root } = planned;
  const chosen = await step('chooseCopies', planned, { summary: `find the backups that ${root.name} lacks` });
  const { left } = chosen;
  const done: RootCopies = { root: root.name, copied: [], newBytes: 0, moved: [], archivedWals: 0, left, failed: [] };
  const place = withoutPreview(planned);
  const known = new Map<string, string>();
  for (const backup of chosen.backups) {
    await orNote(done, backup.backupId, async () => {
      done.newBytes += await copyBackup(operation, { place, backup, known });
      done.copied.push(backup.backupId);
      for (const { table } of backup.tables) known.set(table, backup.backupId);
    });
  }
  const expires = left + done.failed.length === 0;
  for (const set of chosen.archives) {
    const summary = `copy the archived WALs of ${set} to ${root.name}`;
    await orNote(done, `archive of ${set}`, async () => {
      done.archivedWals += (await step('copyArchive', { ...place, set, expires }, { summary })).wals;
    });
  }
  if (left > 0)
    operation.live.notice(`${plural(left, 'backup is', 'backups are')} left for the next run: start it again`);
  return done;
}

/** Adds a failure of `work` to the report instead of throwing it, so that the other copies continue. */
async function orNote(done: RootCopies, what: string, work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (isCancelled(error)) throw error;
    const { code, message } = toCause(error);
    done.failed.push({ what, code, message });
  }
}

/** @returns the number of bytes that were new to the root. */
async function copyBackup(operation: Operation<BackupCopyPlan>, copying: Copying): Promise<number> {
  const { live } = operation;
  const { place, backup } = copying;
  const { backupId, isRepair } = backup;
  live.update({ backupId });
  live.setTables(backup.tables);
  const { tables, failed } = await copyTables(operation, copying);
  const [first] = failed;
  if (first !== undefined) throw failWith(isFailureCode(first.code) ? first.code : 'internal', formatFailed(failed));
  const summary = `check every file of the copy, then write the record of ${backupId} in ${place.root.name}`;
  let newBytes = 0;
  // The step first writes the copy's record. If the original is protected from expiry, it then protects the copy too. A
  // cancellation must not come between the two.
  await decideRun(async () => {
    ({ newBytes } = await step('sealBackupCopy', { ...place, backupId, isRepair, tables }, { summary }));
  });
  return newBytes;
}

async function copyTables(
  operation: Operation<BackupCopyPlan>,
  copying: Copying,
): Promise<{ tables: BackupTableCopy[]; failed: FailedTable[] }> {
  const { live, plan } = operation;
  const { place, backup, known } = copying;
  const { backupId, isRepair } = backup;
  const { copy } = plan.request;
  if (!usesOneCopier()) {
    const { done, failed } = splitTried(
      await mapBounded(backup.tables, copy.parallelTables, (one) =>
        tryTable(live, one.table, () => copyTable(operation, copying, one)),
      ),
    );
    return { tables: done, failed };
  }
  // A repair restores the lost files of an existing copy. It reads all files again, because the known digests were
  // recorded before the loss.
  const tables = backup.tables.map(({ table, snapshot, knownBy }) => ({
    table,
    snapshot,
    knownBy: isRepair ? undefined : (known.get(table) ?? knownBy),
  }));
  const input = { run: place.run, root: place.root, backupId, tables, copyOf: { from: plan.root, isRepair } };
  const { exported, failed } = await copyToRoot(live, { ...input, ...toRunPace(tables, copy) });
  return { tables: exported, failed };
}

/**
 * Applies the retention of each destination root. An expiry needs its root exclusively, so call this only after the
 * copy has released its leases.
 */
async function expireCopies({ cluster, root: copiesOf, set, copies, by }: CopyBackupsInput): Promise<void> {
  const { runId } = workflowInfo();
  try {
    for (const { root, keep } of copies) {
      if (keep === undefined) continue;
      const request = { cluster, root, set, copiesOf, keep, by };
      await executeChild(WORKFLOW_TYPES.expireBackups, {
        workflowId: `hbase-copy-expiry/${root}/${runId}`,
        args: [request],
        ...toChildLabels('expireBackups', request),
        // Let the child continue if this workflow ends. The child holds the root's lease, and releases it only if it
        // runs to its end.
        parentClosePolicy: ParentClosePolicy.ABANDON,
      });
    }
  } catch (error) {
    throw toEndOfWorkflow(error);
  }
}

/** Fails if a copy is missing, so that the schedule and its alerts see it (H52). */
function requireWhole(report: BackupCopyReport): BackupCopyReport {
  const failed = report.copies.flatMap(({ root, failed: all }) => all.map((one) => ({ root, ...one })));
  if (failed.length === 0) return report;
  const causes = failed.map(({ root, what, code, message }) => `${what} into ${root}: ${code}: ${message}`);
  throw failWith('copy.incomplete', `Not every backup was copied: ${causes.join('; ')}`, report);
}
