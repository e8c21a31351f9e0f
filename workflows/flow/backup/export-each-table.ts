/** The old side of the patch `one-copier`: a backup, and a second copy, that copy one table after another. */
import type { ExportedTable } from '../../contract/backup/back-up.ts';
import type {
  BackupCopyPlan,
  BackupTableCopy,
  ChosenCopy,
  ChosenTable,
  CopyPlace,
} from '../../contract/backup/copies.ts';
import type { BackupPlan, PlannedBackupTable } from '../../contract/backup/plans.ts';
import type { Operation } from '../operation.ts';
import { step } from '../step-proxies.ts';
import type { TableRun, TableTask } from '../table-task.ts';
import { type TriedTable, tryTable } from '../try-each-table.ts';

interface BackupSettings
  extends Pick<BackupPlan, 'root' | 'backupId'>, Pick<BackupPlan['request'], 'copy' | 'digests'> {
  /** `hbase.rootdir` of the cluster. */
  rootDir: string;
}

export const BACK_UP_TABLE: TableTask<BackupSettings, PlannedBackupTable, TriedTable<ExportedTable>> = {
  name: 'back-up',
  phase: 'copying',
  work: (run, planned) => tryTable(run.live, planned.table, () => exportTable(run, planned)),
};

async function exportTable(run: TableRun<BackupSettings>, planned: PlannedBackupTable): Promise<ExportedTable> {
  const { ref, live, settings } = run;
  const { root, backupId, rootDir, copy, digests } = settings;
  const { table, snapshot } = planned;
  live.setTable(table, { phase: 'snapshot' });
  const taken = await step('takeSnapshot', { run: ref, table, snapshot }, { summary: `snapshot ${table}` });
  live.setTable(table, { phase: 'copying', sizeBytes: taken.bytes });
  const copied = await step(
    'exportToRoot',
    {
      run: ref,
      table,
      snapshot,
      generation: 1,
      mappers: planned.mappers ?? copy.mappers,
      bandwidthMb: copy.bandwidthMb,
      totalBytes: taken.bytes,
      fromRoot: rootDir,
      toRoot: root.uri,
      backupId,
      knownBy: planned.knownBy,
    },
    { summary: `export ${table} to ${root.name}` },
  );
  live.setTable(table, { copiedBytes: copied.copiedBytes });
  // If the export compared only the lengths of the files, it has not shown that their content is equal. The files are
  // then read, even if the request asks for no digests (H43).
  const read = digests || copied.checksum === 'length-only' ? await digest(run, planned) : undefined;
  live.setTable(table, { phase: 'done' });
  return { table, snapshot, copied, ...(read && { read }) };
}

function digest(
  { settings: { root, backupId }, ref, live }: TableRun<BackupSettings>,
  { table, snapshot, knownBy }: PlannedBackupTable,
) {
  live.setTable(table, { phase: 'digesting' });
  const summary = `read the new files of ${table}`;
  return step('digestFiles', { run: ref, table, snapshot, root, backupId, knownBy }, { summary });
}

export interface Copying {
  place: CopyPlace;
  backup: ChosenCopy;
  /**
   * For each table, the ID of the backup that was copied last. If the next backup shares files with that backup, they
   * are not read again.
   */
  known: ReadonlyMap<string, string>;
}

export async function copyTable(
  { plan, live }: Operation<BackupCopyPlan>,
  { place: { run, root }, backup: { backupId, isRepair }, known }: Copying,
  chosen: ChosenTable,
): Promise<BackupTableCopy> {
  const { table, snapshot, sizeBytes: totalBytes } = chosen;
  const { mappers, bandwidthMb } = plan.request.copy;
  live.setTable(table, { phase: 'copying' });
  const copied = await step(
    'exportToRoot',
    {
      run,
      table,
      snapshot,
      // The same snapshot may go to several roots. `generation` is part of the key that identifies a copy job, so a
      // different number gives each root its own job.
      generation: 1 + plan.intoRoots.findIndex(({ name }) => name === root.name),
      mappers,
      bandwidthMb,
      totalBytes,
      fromRoot: plan.root.uri,
      toRoot: root.uri,
      backupId,
      copyOf: { from: plan.root, into: root.name, isRepair },
    },
    { summary: `copy ${table} of ${backupId} to ${root.name}` },
  );
  live.setTable(table, { phase: 'digesting', copiedBytes: copied.copiedBytes });
  // A repair restores the lost files of an existing copy. It reads all files again, because the known digests were
  // recorded before the loss.
  const knownBy = isRepair ? undefined : (known.get(table) ?? chosen.knownBy);
  const read = await step(
    'digestFiles',
    { run, table, snapshot, root, backupId, knownBy, copyOf: plan.root },
    { summary: `compare the copy of ${table} with its original` },
  );
  live.setTable(table, { phase: 'done' });
  return { table, copied, read };
}
