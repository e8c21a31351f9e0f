import type { BackupAudit } from '../../../../workflows/contract/backup/record.ts';
import type { CheckBackupInput } from '../../../../workflows/contract/backup/restore.ts';
import { requireBackup } from '../../../backup/catalogue/choose-backup.ts';
import { toDamaged } from '../../../backup/catalogue/record-damage.ts';
import { defineActivity, type StepWorld } from '../../../step/define-step.ts';
import { openCatalogue } from '../../../backup/roots/open-catalogue.ts';
import { requireInstant } from '../../../backup/wals/choose-instant.ts';
import { openArchive } from '../../../backup/wals/open-archive.ts';
import { auditBackup } from '../../../backup/audit/audit-backup.ts';

/** Runs under the run's lease, so that the checked files are still there when they are copied. */
export const checkBackup = defineActivity({
  name: 'checkBackup',
  on: ({ run }) => run.source,
  plan: ({ root }) => ({
    command: `list the files of the backup in ${root.uri} with their lengths`,
    undo: 'none needed: it only reads',
    doneWhen: 'no file is missing or has another length',
  }),
  run: (input, world) => {
    world.ctx.progress({ phase: `checking ${input.backupId}` });
    return check(input, world);
  },
});

async function check(
  { run, root, backupId, tables, instant }: CheckBackupInput,
  world: StepWorld,
): Promise<BackupAudit> {
  const { deps } = world;
  const place = { cluster: run.source, rootUri: root.uri };
  const [cluster, catalogue] = await Promise.all([deps.cluster(run.source), openCatalogue(deps, place)]);
  if (!root.isReadOnly) await catalogue.leases.requireHeld(run.runId, 'export');
  if (instant) {
    const archive = await openArchive(deps, { ...place, set: instant.set });
    await requireInstant(archive, catalogue, { tables, toMs: instant.toMs, backup: backupId });
  }
  const state = await catalogue.readOne(backupId);
  // The backup may have begun to expire while this run waited. Report that, and not its trashed files as damage.
  if (state.expiringSince !== undefined)
    requireBackup(await catalogue.readOutlines([backupId]), { backup: backupId, tables });
  const record = { ...state.record, tables: state.record.tables.filter(({ table }) => tables.includes(table)) };
  const audit = await auditBackup({ record, root: { rootUri: root.uri, catalogue }, cluster }, world);
  if (audit.damaged.length === 0) return audit;
  const at = new Date(deps.nowMs()).toISOString();
  // This audit replaces the earlier ones, so it repeats what those have found in the tables that it has not checked.
  const ofOthers = state.damaged.filter((line) => !tables.some((table) => line.startsWith(`${table}: `)));
  const damaged = [...audit.damaged, ...ofOthers];
  const found = { kind: 'audit', at, by: run.workflowId, workflowId: run.workflowId, damaged } as const;
  throw await toDamaged(catalogue, { backupId, tables, found, root });
}
