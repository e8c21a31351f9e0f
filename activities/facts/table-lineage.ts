import { splitTableName, type TableName } from '../../workflows/contract/names.ts';
import { digestOf } from '../digest.ts';
import type { HBaseCluster, TableDescription } from '../hbase/cluster.ts';
import { inParallel } from '../in-parallel.ts';
import { getCallsAtOnce } from '../step/batching.ts';
import { isFencedAsMoved, readMove } from './moved-table.ts';

const AT_ONCE = 8;

/** `<name>@<time>` of a table's descriptor file, by table; absent where it cannot be listed. */
export type DescriptorFiles = Partial<Record<TableName, string>>;

/** The properties by which a later check recognizes a table as the same one. */
export interface TableLineage {
  table: TableName;
  /** Names of the families, sorted. */
  families: string[];
  /** Digest of the whole table descriptor. */
  descriptor: string;
  /** The descriptor file in the table's folder, which every schema change rewrites. Absent if it cannot be listed. */
  descriptorFile?: string | undefined;
  /** The table's `schemaDigest`, which ignores the settings that a migration or a fence changes. */
  schema?: string | undefined;
  /** When the table was last enabled or disabled. Absent on 1.x, which keeps the state in ZooKeeper. */
  stateMs?: number | undefined;
  /** If the table is fenced because it has moved: its `stateMs` at that time, from its label. */
  movedStateMs?: number | undefined;
  /** The count and size of the files of a disabled table that has no `stateMs`. Any write would have changed them. */
  stored?: string | undefined;
  /** Records of 0.2.0 and earlier lack this field. */
  enabled?: boolean | undefined;
  /** Encoded names, sorted. */
  regions: string[];
}

export interface LineageChange {
  kind: 're-created' | 'altered' | 'restored';
  why: string;
}

/** Returns the lineage of the tables that exist. A table that is dropped during the call is omitted. */
export async function readLineage(
  cluster: HBaseCluster,
  place: { tables: TableName[]; rootDir: string },
): Promise<TableLineage[]> {
  return (await readDescribedLineage(cluster, place)).map(({ lineage }) => lineage);
}

/** Like `readLineage`, and also returns each table's description. */
export async function readDescribedLineage(
  cluster: HBaseCluster,
  { tables, rootDir }: { tables: TableName[]; rootDir: string },
): Promise<{ lineage: TableLineage; description: TableDescription }[]> {
  const existing = new Set(await cluster.listTables());
  const found = await inParallel(
    { items: tables.filter((table) => existing.has(table)), limit: AT_ONCE },
    async (table) => {
      const [description, regions, file, stateMs] = await Promise.all([
        cluster.readTable(table),
        cluster.listRegions(table),
        readDescriptorFile(cluster, { table, rootDir }),
        readStateMs(cluster, table),
      ]);
      if (!description) return undefined;
      const { enabled, regions: _regions, ...descriptor } = description;
      const lineage = {
        table,
        families: description.families.map(({ name }) => name).toSorted(),
        descriptor: digestOf(descriptor),
        descriptorFile: file,
        schema: description.schemaDigest,
        stateMs,
        ...(isFencedAsMoved(description) && { movedStateMs: readMove(description)?.stateMs }),
        enabled,
        ...(!enabled && stateMs === undefined && { stored: await readStored(cluster, { table, rootDir }) }),
        regions: regions.map(({ encodedName }) => encodedName).toSorted(),
      };
      return { lineage, description };
    },
  );
  return found.filter((one) => one !== undefined);
}

async function readStored(
  cluster: HBaseCluster,
  { table, rootDir }: { table: TableName; rootDir: string },
): Promise<string> {
  const { namespace, qualifier } = splitTableName(table);
  const { files, bytes } = await cluster.files.measure(`${rootDir}/data/${namespace}/${qualifier}`);
  return `${files} files, ${bytes} bytes`;
}

/** Returns the timestamp of the cell in `hbase:meta` that says whether the table is enabled (HB100). */
export async function readStateMs(cluster: HBaseCluster, table: TableName): Promise<number | undefined> {
  const { namespace, qualifier } = splitTableName(table);
  const row = Buffer.from(namespace === 'default' ? qualifier : table).toString('hex');
  const cells = await cluster.readRow('hbase:meta', row);
  return cells?.find(({ family }) => family === 'table')?.timestampMs;
}

export async function readDescriptorFiles(
  cluster: HBaseCluster,
  { tables, rootDir }: { tables: TableName[]; rootDir: string },
): Promise<DescriptorFiles> {
  const read = async (table: TableName) => [table, await readDescriptorFile(cluster, { table, rootDir })] as const;
  return Object.fromEntries(await inParallel({ items: tables, limit: getCallsAtOnce(cluster, AT_ONCE) }, read));
}

/**
 * Returns `<name>@<time>` of the table's newest descriptor file. Each change of the descriptor writes a new file with
 * the next number. A recreated table starts again at 1 (HB99).
 */
async function readDescriptorFile(
  { files: store }: HBaseCluster,
  { table, rootDir }: { table: TableName; rootDir: string },
): Promise<string | undefined> {
  const { namespace, qualifier } = splitTableName(table);
  const files = await store.list(`${rootDir}/data/${namespace}/${qualifier}/.tabledesc`);
  const newest = files
    .filter(({ name }) => name.startsWith('.tableinfo.'))
    .toSorted((a, b) => a.name.localeCompare(b.name))
    .at(-1);
  return newest && `${newest.name}@${newest.modifiedMs}`;
}

export function parseDescriptorFile(file: string): { number: number; writtenMs: number } {
  const [, number, writtenMs] = /^\.tableinfo\.(\d+).*@(\d+)$/.exec(file) ?? [];
  return { number: Number(number), writtenMs: Number(writtenMs) };
}

/**
 * Detects changes of a table that leave no trace in its WALs.
 *
 * - All regions are new: the table was truncated or recreated. Splits and merges also replace regions, but they neither
 * rewrite the descriptor file nor disable the table.
 * - The descriptor file is new, and the table was disabled in between: someone may have restored a snapshot (HB42).
 */
export function findChange(was: TableLineage, now: TableLineage): LineageChange | undefined {
  const kept = new Set(was.regions);
  const isSameFile = was.descriptorFile !== undefined && was.descriptorFile === now.descriptorFile;
  const stayedEnabled = was.stateMs !== undefined && was.stateMs === now.stateMs;
  if (!isSameFile && !stayedEnabled && was.regions.length > 0 && !now.regions.some((region) => kept.has(region))) {
    return { kind: 're-created', why: 'all its regions are new: it was truncated, or dropped and created again' };
  }
  if (was.families.join('\n') !== now.families.join('\n')) {
    return {
      kind: 'altered',
      why: `its families were ${was.families.join(', ')}, now they are ${now.families.join(', ')}`,
    };
  }
  const isRewritten = was.descriptorFile !== undefined && now.descriptorFile !== undefined && !isSameFile;
  if (isRewritten && wasDisabled(was, now)) {
    const why =
      'its descriptor was written again, as restore_snapshot does. An alter and a disable leave the same traces';
    return { kind: 'restored', why };
  }
  return undefined;
}

/**
 * Whether the table was truncated or recreated. Once a fence or a rollback has altered a table, `findChange` can
 * mistake splits for a truncate. The descriptor file's number tells them apart: an alter raises it, and a truncate
 * resets it to 1 (HB99).
 */
export function isCreatedAgain(was: TableLineage, now: TableLineage): boolean {
  const toNumber = ({ descriptorFile = '' }: TableLineage): number => parseDescriptorFile(descriptorFile).number;
  return findChange(was, now)?.kind === 're-created' && !(toNumber(now) > toNumber(was));
}

/**
 * Whether the table may have been disabled between the two readings. HBase 1.x does not record when a table was enabled
 * or disabled. So on 1.x every rewritten descriptor file counts as a possible disable, unless a fence or a change of
 * the replication scope explains the rewrite.
 */
function wasDisabled(was: TableLineage, now: TableLineage): boolean {
  // The table was not disabled until it moved, and a later restore of an older state would have removed its label (H104).
  if (now.movedStateMs !== undefined && now.movedStateMs === (was.movedStateMs ?? was.stateMs)) return false;
  return was.stateMs === undefined || now.stateMs === undefined
    ? was.schema !== now.schema || was.descriptor === now.descriptor
    : was.stateMs !== now.stateMs || now.enabled === false;
}
