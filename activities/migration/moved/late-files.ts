/**
 * READONLY does not stop a bulk load (HB27), and no peer ships one. The WALs show such loads only while the run keeps
 * them. But a READONLY table neither flushes nor compacts, so from then on each new file is a load (HB268, H102).
 */
import type { TableName } from '../../../workflows/contract/names.ts';
import type { LoadedFile } from '../../hbase/replication-verbs.ts';
import { inParallel } from '../../in-parallel.ts';
import type { RunSide } from '../../step/define-step.ts';

const TABLES_AT_ONCE = 4;

/** The names under which the run record stores these values. WARNING: never rename one. */
const toListingName = (table: TableName): string => `fenced-files ${table}`;
const LOGGED = 'late-loads';

/** The loads that the WALs showed at the last drain. */
export interface LoggedLoads {
  /** The source's clock before the WALs were read. */
  untilMs: number;
  files: Record<TableName, LoadedFile[]>;
  /** Why the WALs could not be read. */
  unread?: string;
}

/**
 * Stores the names of the files of each table that is READONLY. Call this before the WALs are searched for the last
 * time, so that each load is either in those WALs or missing from this listing.
 */
export async function keepFencedFiles({ cluster, record }: RunSide, tables: TableName[]): Promise<void> {
  const fenced = (await cluster.readSchemas(tables)).filter(({ readOnly }) => readOnly);
  await inParallel({ items: fenced, limit: TABLES_AT_ONCE }, ({ table }) =>
    record.keepFirst(toListingName(table), async () => {
      const files = await cluster.listTableFiles(table);
      return { names: files?.map(({ name }) => name) };
    }),
  );
}

/** Whether the table was READONLY at the last drain. */
export async function hasFencedFiles({ record }: RunSide, table: TableName): Promise<boolean> {
  return (await record.readKept(toListingName(table))) !== undefined;
}

export async function keepLoggedLoads({ record }: RunSide, read: () => Promise<LoggedLoads>): Promise<LoggedLoads> {
  return record.keepFirst(LOGGED, read);
}

export async function readLoggedLoads({ record }: RunSide): Promise<LoggedLoads | undefined> {
  return (await record.readKept(LOGGED))?.value as LoggedLoads | undefined;
}

/**
 * Lists the files that were loaded since `keepFencedFiles`.
 *
 * @param sinceMs from when the WALs are searched instead, if the table's files could not be listed.
 */
export async function listLoadedSince(
  { cluster, record }: RunSide,
  { table, sinceMs }: { table: TableName; sinceMs: number },
): Promise<LoadedFile[]> {
  const { names } = ((await record.readKept(toListingName(table)))?.value ?? {}) as { names?: string[] };
  const files = names && (await cluster.listTableFiles(table));
  if (files === undefined) return cluster.listLoadedFiles(table, sinceMs);
  const known = new Set(names);
  return files.filter(({ name }) => !known.has(name));
}
