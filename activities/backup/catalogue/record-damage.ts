import type { BackupEvent, BackupId, BackupOutline } from '../../../workflows/contract/backup/record.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import type { RootRef } from '../../../workflows/contract/operation.ts';
import { toIso } from '../../../workflows/contract/quantities.ts';
import type { RunRef } from '../../../workflows/contract/run.ts';
import { chooseBackup } from './choose-backup.ts';
import type { RootCatalogue } from './create-catalogue.ts';

type Audit = Extract<BackupEvent, { kind: 'audit' }>;

/** The event for damage that a run has found by reading files. */
export function toContentAudit({ workflowId }: RunRef, damaged: string[], nowMs: number): Audit {
  return { kind: 'audit', at: toIso(nowMs), by: workflowId, workflowId, about: 'content', damaged };
}

/**
 * Records the result of an audit in a backup's events. Backups share files, so a damaged file is also recorded for
 * every other backup that has it. Otherwise a restore would fall back to a backup with the same damaged file. Each line
 * of `found.damaged` must begin with `<table>: <path> `.
 */
export async function recordDamage(catalogue: RootCatalogue, backupId: BackupId, found: Audit): Promise<void> {
  await catalogue.appendEvent(backupId, found);
  if (found.damaged.length === 0) return;
  for (const state of (await catalogue.readOutlines()).backups) {
    const shared = state.record.id === backupId ? [] : await findShared(catalogue, state, found.damaged);
    if (shared.length === 0) continue;
    // An audit without `about` has checked only names and lengths. Its event replaces the findings of the backup's
    // earlier audits of that kind. But of this other backup only the shared files were checked, so the event repeats
    // the damage that is already known, which would otherwise be cleared.
    const damaged = found.about === undefined ? [...state.damaged, ...shared] : shared;
    const about = found.about && 'content';
    await catalogue.appendEvent(state.record.id, { ...found, about, damaged });
  }
}

async function findShared(
  catalogue: RootCatalogue,
  { record }: BackupOutline,
  damaged: readonly string[],
): Promise<string[]> {
  const byFile = new Map(damaged.map((what) => [what.split(' ', 2).join(' '), what]));
  const tables = record.tables.filter(({ table }) => damaged.some((what) => what.startsWith(`${table}: `)));
  try {
    const lists = await Promise.all(tables.map((table) => catalogue.readFiles(record, table)));
    return lists.flatMap(({ table, files }) => files.flatMap(({ path }) => byFile.get(`${table}: ${path}`) ?? []));
  } catch (error) {
    // The file list of this other backup is damaged itself. That is reported when someone uses the backup.
    if (error instanceof Failure && error.code === 'backup.damaged') return [];
    throw error;
  }
}

/** The maximum number of files that a failure lists. */
const NAMED_FILES = 20;

export interface FoundDamage {
  backupId: BackupId;
  /** The tables, by their names in the backup. */
  tables: TableName[];
  found: Audit;
  root: Pick<RootRef, 'isReadOnly'>;
}

/** Records damage that stops a restore or a drill. @returns the failure, which suggests another backup */
export async function toDamaged(
  catalogue: RootCatalogue,
  { backupId, tables, found, root }: FoundDamage,
): Promise<Failure> {
  if (!root.isReadOnly) await recordDamage(catalogue, backupId, found);
  const { damaged } = found;
  const problems = damaged.slice(0, NAMED_FILES).map((message) => ({ field: backupId, message }));
  const more = damaged.length === 1 ? '' : ` (and ${damaged.length - 1} more)`;
  const message = `Backup ${backupId} is damaged: ${damaged[0]}${more}. ${await offerSound(catalogue, { backupId, tables })}`;
  return new Failure('backup.damaged', message, {}, { problems });
}

/** A sentence that suggests an undamaged backup of the same set. */
async function offerSound(
  catalogue: RootCatalogue,
  { backupId, tables }: Pick<FoundDamage, 'backupId' | 'tables'>,
): Promise<string> {
  const { backups, damaged } = await catalogue.readOutlines();
  const { set, cluster } = backups.find(({ record }) => record.id === backupId)?.record ?? {};
  const others = backups.filter(
    ({ record }) => record.id !== backupId && record.cluster.clusterId === cluster?.clusterId,
  );
  const answer = chooseBackup({ backups: others, damaged }, { tables, set });
  return 'chosen' in answer
    ? `The newest undamaged backup with these tables is ${answer.chosen.record.id}.`
    : `No other undamaged backup of set ${set ?? ''} has these tables.`;
}
