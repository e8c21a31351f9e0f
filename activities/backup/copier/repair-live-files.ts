/**
 * HBase prefers a file in a table's own folder to the one in its archive, in a restore and in a clone. So a damaged live
 * file would stay in use beside the good copy (H113).
 */
import type { BackedUpFile } from '../../../workflows/contract/backup/record.ts';
import type { CopiedFromRoot, TableToImport } from '../../../workflows/contract/backup/restore.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import type { FileOutcome } from '../../hbase/copier-verbs.ts';
import { mintScratchName } from '../../names/mint-names.ts';
import type { RunSide } from '../../step/define-step.ts';
import type { CopierWork } from './copier-work.ts';
import { describeWrong, type FileOutcomes } from './outcomes.ts';

interface Repairing extends RunSide {
  tables: readonly (TableToImport & { files: readonly BackedUpFile[] })[];
  outcomes: FileOutcomes;
}

type Replace = (files: BackedUpFile[], name: CopierWork['name']) => Promise<unknown>;

/**
 * Replaces the damaged files of the tables that the run overwrites.
 *
 * @throws Failure `restore.differs` if one belongs to another table, before anything is changed.
 */
export async function repairLiveFiles(repairing: Repairing, replace: Replace): Promise<CopiedFromRoot['repaired']> {
  const { cluster, record, tables, outcomes } = repairing;
  const shadowed = outcomes.values().filter(({ state }) => state === 'shadowed');
  const repairs = [...Map.groupBy(shadowed, ({ path }) => toOwner(path))].map(([table, damaged]) => {
    const { failsafe } = tables.find((one) => one.table === table) ?? {};
    if (failsafe === undefined) throw toRefusal(cluster.name, { table, damaged });
    return { table, failsafe, paths: new Set(damaged.map(({ path }) => path)) };
  });
  for (const { table, failsafe, paths } of repairs) {
    const files = tables.flatMap((one) => one.files).filter(({ path }) => paths.has(path));
    await record.keepFirst(`files repaired ${table}`, async () => {
      await whileDisabled(repairing, { table, failsafe }, () => replace(files, `repair/${mintScratchName(table)}`));
      return true;
    });
  }
  return repairs.map(({ table, paths }) => ({ table, files: paths.size }));
}

/** An open region keeps reading the blocks of the old file, and may compact it meanwhile. */
async function whileDisabled(
  { cluster, record }: RunSide,
  { table, failsafe }: { table: TableName; failsafe: string },
  work: () => Promise<unknown>,
): Promise<void> {
  const isEnabled = await cluster.isTableEnabled(table);
  // With this note, an undo enables the table.
  const note = await record.note('restored-table', table, {
    table,
    before: 'exists',
    enabledBefore: isEnabled,
    failsafe,
  });
  if (isEnabled) await cluster.disableTable(table);
  await work();
  // Servers cache blocks by the name of their file, and forget them only on request, for an open region.
  await cluster.enableTable(table);
  await cluster.clearBlockCache(table);
  if (!note.enabledBefore) await cluster.disableTable(table);
}

/** @param path is `archive/data/<namespace>/<table>/…`. */
function toOwner(path: string): TableName {
  const [namespace, qualifier = ''] = path.split('/').slice(2);
  return namespace === 'default' ? qualifier : `${namespace}:${qualifier}`;
}

function toRefusal(cluster: string, { table, damaged }: { table: TableName; damaged: FileOutcome[] }): Failure {
  const [first = ''] = damaged.map((file) => describeWrong(file).replace(/^archive\//, ''));
  const more = damaged.length === 1 ? '' : ` (and ${damaged.length - 1} more)`;
  const message =
    `The live table ${table} on ${cluster} has a damaged file: ${first}${more}. HBase would read it in place of the backup's good one. ` +
    `Restore ${table} itself with "overwrite" (--overwrite), which repairs it, or use another cluster.`;
  return new Failure('restore.differs', message, { cluster, table });
}
