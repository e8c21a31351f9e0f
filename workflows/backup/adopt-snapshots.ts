import type { BackupReport, ExportedTable } from '../contract/backup/back-up.ts';
import type { AdoptionPlan, PlannedBackupTable } from '../contract/backup/plans.ts';
import { makeBackup } from '../flow/backup/make-backup.ts';
import { type Operation, type OperationSpec, runOperation } from '../flow/operation.ts';
import { step } from '../flow/step-proxies.ts';

/**
 * Registers snapshots that someone else has exported into a root as a backup, so that restores, drills and retention
 * see them. Every file is checked, and none is copied. The backup is kept until a person releases it.
 * Input: one JSON object, e.g. `{"cluster": "old", "root": "exports", "snapshots": ["orders_2026_11"], "set": "shop"}`.
 * Without input, it fails at once and shows an example. The query `status` returns `OperationStatus`.
 */
export function adoptSnapshots(input?: unknown): Promise<BackupReport> {
  return runOperation(ADOPTION, input);
}

export const ADOPTION: OperationSpec<AdoptionPlan, BackupReport> = {
  operation: 'backup',
  plan: (input) => step('planAdoption', input, { summary: 'look at the exported snapshots' }),
  work: adopt,
};

function adopt(operation: Operation<AdoptionPlan>): Promise<BackupReport> {
  const { tables, adopted } = operation.plan;
  const takenMs = Date.parse(adopted.takenAt);
  const clock = { oldestMs: takenMs, newestMs: takenMs };
  return makeBackup(operation, async () => {
    const exported: ExportedTable[] = [];
    for (const table of tables) exported.push(await readTable(operation, table));
    return { clocks: { before: clock, after: clock }, exported, failed: [] };
  });
}

async function readTable(
  { plan: { root, backupId, request }, ref, live }: Operation<AdoptionPlan>,
  { table, snapshot, sizeBytes }: PlannedBackupTable,
): Promise<ExportedTable> {
  const copied = { changed: false, copiedBytes: 0, skippedFiles: 0, checksum: 'length-only', durationMs: 0 } as const;
  if (!request.digests) return { table, snapshot, copied };
  live.setTable(table, { phase: 'digesting', sizeBytes });
  const input = { run: ref, table, snapshot, root, backupId, isAdopted: true } as const;
  const read = await step('digestFiles', input, { summary: `read the files of ${table}` });
  live.setTable(table, { phase: 'done' });
  return { table, snapshot, copied, read };
}
