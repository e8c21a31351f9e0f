import { describeRowCounts, listRowOmissions } from '../../contract/backup/describe-rows.ts';
import type { PlannedRows, RestorePlan } from '../../contract/backup/plans.ts';
import type { RestoredTable, RestoreReport, WrittenRows } from '../../contract/backup/restore.ts';
import { splitTableName } from '../../contract/names.ts';
import { listOmissions } from '../../contract/omissions.ts';
import type { Operation } from '../operation.ts';
import { step } from '../step-proxies.ts';
import { openImport, recordRestore, replayToInstant } from './bring-in-backup.ts';
import { importAndCheck } from './restore-table.ts';

type BackupCopy = Pick<RestoredTable, 'copiedBytes' | 'compared' | 'why'> & Pick<RestoreReport, 'replayed'>;

const READ_IN_ROOT: BackupCopy = {
  copiedBytes: 0,
  compared: 'not-compared',
  why: "only the blocks with these rows were read, and HBase's checksums were checked",
};

/** Restores some rows from a backup into a table that clients keep using. */
export async function restoreSomeRows(started: Operation<RestorePlan>, rows: PlannedRows): Promise<RestoreReport> {
  const { table, backedUp } = rows;
  const operation = { ...started, plan: { ...started.plan, tables: [{ ...backedUp, table }] } };
  const { plan, ref, live } = operation;
  const startedMs = Date.now();
  await openImport(operation, `restore of rows of ${plan.backupId}`);
  const { replayed, ...copy } = rows.linksUri === undefined ? await copyToScratch(operation, rows) : READ_IN_ROOT;

  live.setTable(table, { phase: 'comparing', copiedBytes: copy.copiedBytes });
  const input = { run: ref, root: plan.root, rows };
  const counts = await step('countRows', input, { summary: `compare the rows of ${table} with the backup` });
  live.notice(`${table}: ${describeRowCounts(counts, rows)}.`);
  const { failsafe, changedMeanwhile } = counts.changed === 0 ? {} : await writeRows(operation, rows);
  const omitted = listRowOmissions({ ...counts, changedMeanwhile }, { ...rows, cluster: ref.source });
  live.update({ findings: [...plan.findings, ...omitted] });
  live.setTable(table, { phase: 'done' });
  await recordRestore(operation);

  const { from, sizeBytes: bytes } = backedUp;
  return {
    backupId: plan.backupId,
    backedUp: plan.backedUp,
    root: plan.root.name,
    cluster: plan.request.cluster,
    tables: [{ table, from, bytes, ...copy, rows: counts, ...(failsafe && { failsafe: failsafe.snapshot }) }],
    ...(replayed && { to: live.status.to, replayed }),
    bytes,
    omissions: listOmissions(live.status),
    durationMs: Date.now() - startedMs,
  };
}

/** Restores the backup's whole table as a scratch table, which is dropped when the run ends. */
async function copyToScratch(operation: Operation<RestorePlan>, { table, backedUp }: PlannedRows): Promise<BackupCopy> {
  const { plan, ref, live } = operation;
  const { table: scratch, from, snapshot } = backedUp;
  live.setTable(table, { phase: 'copying' });
  const [imported] = await importAndCheck(operation, [backedUp]);
  const { copiedBytes, compared, why } = imported ?? READ_IN_ROOT;
  const clone = { run: ref, namespace: splitTableName(scratch).namespace, table: { table: scratch, snapshot } };
  await step('publishScratch', clone, { summary: `clone ${snapshot} as ${scratch}` });
  const replayed = plan.instant && (await replayToInstant(operation, plan.instant, [{ from, scratch }]));
  return { copiedBytes, compared, ...(why !== undefined && { why }), ...(replayed && { replayed }) };
}

/** Written rows are never undone, since clients may already have read or updated them. */
async function writeRows({ plan, ref, live }: Operation<RestorePlan>, rows: PlannedRows): Promise<WrittenRows> {
  const { table } = rows;
  live.setTable(table, { phase: 'restoring' });
  try {
    return await step('restoreRows', { run: ref, root: plan.root, rows }, { summary: `write the rows into ${table}` });
  } catch (error) {
    live.notice(`Rows that were already written stay in ${table}. The same restore again continues with the others.`);
    throw error;
  }
}
