import type { CarriedLimits } from '../../workflows/contract/migration/plan.ts';
import { splitTableName, type TableName } from '../../workflows/contract/names.ts';
import type { SnapshotPlace } from '../hbase/backup-verbs.ts';
import type { HBaseCluster, TableDescription } from '../hbase/cluster.ts';
import { unlessGone } from '../hbase/unless-gone.ts';
import type { RestoredTableNote } from '../run-record/note-values.ts';
import type { RunRecord } from '../run-record/run-record.ts';
import type { RunSide } from '../step/define-step.ts';
import { readLimits } from './table-limits.ts';
import { FILE_TRACKER } from './fitted-schema.ts';
import { hasMob } from './mob-files.ts';

/**
 * Whether HBase's `restore_snapshot` gives a correct result over this table. If not, the caller drops the table and
 * clones the snapshot. The conditions are:
 * - the `.regioninfo` in each region's folder describes that region (HB125);
 * - neither the table nor the snapshot uses a store file tracker with file lists (HB126);
 * - if the snapshot has a MOB family, the table has a folder for MOB files (HB259);
 * - the table has exactly the snapshot's regions, or none of them.
 */
export async function canRestoreInPlace(
  cluster: HBaseCluster,
  { table, snapshot }: { table: TableName; snapshot: SnapshotPlace },
): Promise<boolean> {
  const [found, described] = await Promise.all([cluster.readTable(table), cluster.describeSnapshot(snapshot)]);
  if (!found || described?.table !== table || hasFileLists(found) || hasFileLists(described)) return false;
  if (hasMob(described.families) && !(await hasMobFolder(cluster, table))) return false;
  const folders = await cluster.listRegionFolders(table);
  if (folders.some(({ name, describedRegion }) => describedRegion !== name)) return false;
  const wanted = new Set(described.regions.map(({ encodedName }) => encodedName));
  const shared = folders.filter(({ name }) => wanted.has(name)).length;
  return shared === 0 || (shared === wanted.size && shared === folders.length);
}

async function hasMobFolder(cluster: HBaseCluster, table: TableName): Promise<boolean> {
  const { rootDir } = await cluster.readFacts();
  const { namespace, qualifier } = splitTableName(table);
  return (await cluster.files.list(`${rootDir}/mobdir/data/${namespace}/${qualifier}`)).length > 0;
}

function hasFileLists({ attributes, families }: Pick<TableDescription, 'attributes' | 'families'>): boolean {
  const trackers = [attributes, ...families.map((family) => family.attributes)].map((own) => own[FILE_TRACKER]);
  return trackers.some((tracker) => tracker !== undefined && tracker.toUpperCase() !== 'DEFAULT');
}

/** Drops a disabled table, after saving in the run record the quotas, group and grants that HBase deletes with it. */
export async function dropKeepingLimits({ cluster, record }: RunSide, table: TableName): Promise<void> {
  await record.keepFirst(`limits ${table}`, async () => (await readLimits(cluster, table)).limits);
  await unlessGone(cluster.deleteTable(table));
}

/** The limits to set again on a table that this run has dropped. Up to 0.2.0 they were stored in the note. */
export async function readDroppedLimits(
  record: RunRecord,
  { table, limits }: Pick<RestoredTableNote, 'table' | 'limits'>,
): Promise<CarriedLimits | undefined> {
  return ((await record.readKept(`limits ${table}`))?.value as CarriedLimits | undefined) ?? limits;
}

/**
 * The stages of a table's restore that the table itself does not show:
 *
 * - `enabled meanwhile`: someone has enabled the table after its failsafe was taken, so the failsafe may lack writes.
 * - `replaced`: the restored table is in place, and clients may write to it.
 * - `checked`: the table was verified, and is disabled next.
 * - `given back`: an undo has dropped the restored table, so a table with its name is now the old one again.
 * - `failsafe needed`: the undo has ended, and the old table still reads files that only its failsafe snapshot keeps.
 */
type Stage = 'enabled meanwhile' | 'replaced' | 'checked' | 'given back' | 'failsafe needed';

export async function keepStage(record: RunRecord, table: TableName, stage: Stage): Promise<void> {
  await record.keepFirst(`${stage} ${table}`, async () => true);
}

export async function hasStage(record: RunRecord, table: TableName, stage: Stage): Promise<boolean> {
  return (await record.readKept(`${stage} ${table}`)) !== undefined;
}
