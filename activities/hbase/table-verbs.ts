import * as z from 'zod';
import type { FamilyName, TableName } from '../../workflows/contract/names.ts';
import type { SchemaChange } from '../../workflows/contract/operation.ts';
import { count, fields, text, texts } from './reply.ts';

export interface TableVerbs {
  listTables(): Promise<TableName[]>;
  /** Asks only the master, so a region server that hangs does not delay the call. */
  readTable(table: TableName): Promise<TableDescription | undefined>;
  /** Returns false for a table that does not exist. */
  isTableEnabled(table: TableName): Promise<boolean>;
  /** The descriptors alone, without a scan of `hbase:meta`. A table that does not exist is left out. */
  readSchemas(tables: TableName[]): Promise<TableSchema[]>;
  /** The bytes of its store files and MOB files. Those of a region with replicas count once. */
  readTableSize(table: TableName): Promise<number>;
  /**
   * Reads the read and write request counters of the open regions of these tables. On HBase 1.x they come from the
   * servers' last reports to the master.
   */
  readRequestCounts(tables: TableName[]): Promise<RequestCount[]>;
  /** Asks each of the table's servers for all regions on that server, so it is too costly for polling many tables. */
  listRegions(table: TableName): Promise<RegionInfo[]>;
  /**
   * The server that `hbase:meta` names for each region of these tables, in order. A table that does not exist has none.
   */
  listServersOf(tables: TableName[]): Promise<string[]>;
  /** Lists the region folders of a table on the file system, whatever `hbase:meta` says. */
  listRegionFolders(table: TableName): Promise<RegionFolder[]>;
  /**
   * Lists the store files of each region, as the servers report them. Returns undefined if the table does not exist.
   */
  listStoreFiles(table: TableName): Promise<RegionFiles[] | undefined>;
  /**
   * Scans one page of a MOB family. It stops at the first row whose value is in a MOB file that the region does not
   * own, and that HBase may therefore delete (HB148).
   */
  findBorrowedMobCell(page: MobQuestion): Promise<MobPage>;
  /**
   * Requests a major compaction, unless the region is already compacting, and does not wait for it.
   * @returns whether the region was already compacting.
   */
  compactFamily(store: RegionFamily): Promise<boolean>;
  /**
   * Removes a clone's links to MOB files that HBase does not recognise, and that fail its snapshots (HB277).
   * @returns false if the gateway's user may not.
   */
  removeMobLinks(table: TableName): Promise<boolean>;
  listNamespaces(): Promise<string[]>;
  createNamespace(namespace: string, properties?: Record<string, string>): Promise<void>;
  deleteNamespace(namespace: string): Promise<void>;
  createTable(spec: CreateTableSpec): Promise<void>;
  enableTable(table: TableName): Promise<void>;
  /** Makes the servers of an enabled table forget the blocks of its files. */
  clearBlockCache(table: TableName): Promise<void>;
  disableTable(table: TableName, guard?: FenceGuardCheck): Promise<void>;
  deleteTable(table: TableName): Promise<void>;
  /**
   * Makes one descriptor change, and returns when every region has reopened with it. `guard` makes a late fence request
   * harmless: the change is refused if the cutover attempt has already been decided.
   */
  alterTable(table: TableName, change: TableChange, guard?: FenceGuardCheck): Promise<void>;
  isEveryRegionOpen(table: TableName): Promise<boolean>;
}

/** The TTL of a family whose cells never expire. */
export const FOREVER_SECONDS = 2_147_483_647;

/** A server refuses to read more bytes of a row at once than this setting allows (HB129). A table can have its own. */
export const ROW_LIMIT = 'hbase.table.max.rowsize';

export const family = z.object({
  name: text,
  scope: count,
  maxVersions: count,
  minVersions: count,
  ttlSeconds: count,
  keepDeletedCells: text,
  compression: text,
  dataBlockEncoding: text,
  bloomFilter: text,
  mob: z.boolean(),
  encryption: text.optional(),
  attributes: fields,
});
export type FamilyDescription = z.output<typeof family>;

/** In such a family a delete hides only what was written before it, whatever the timestamps are (HB151). */
export function hasNewVersionBehavior({ attributes }: Pick<FamilyDescription, 'attributes'>): boolean {
  return attributes['NEW_VERSION_BEHAVIOR']?.toLowerCase() === 'true';
}

export const table = z.object({
  table: text,
  enabled: z.boolean(),
  readOnly: z.boolean(),
  durability: text,
  families: z.array(family),
  coprocessors: texts,
  /** Replicas of regions are not counted. */
  regions: count,
  attributes: fields,
  /**
   * The folder of each `hold` (a fence by coprocessor) on the table. All other fields describe the table as if it had
   * no such coprocessor.
   */
  holds: texts.optional(),
});
export interface TableDescription extends z.output<typeof table> {
  /**
   * SHA-256 of the parts that must be equal on both sides: the families and the table attributes, except for the scope,
   * READONLY and compaction switches.
   */
  schemaDigest: string;
}

export const tableSchema = table.omit({ enabled: true, regions: true });
export type TableSchema = Omit<TableDescription, 'enabled' | 'regions'>;

export const region = z.object({
  encodedName: text,
  startKey: text,
  endKey: text,
  server: text.optional(),
  online: z.boolean(),
});
export type RegionInfo = z.output<typeof region>;

export const requestCount = z.object({ region: text, reads: count, writes: count });
export type RequestCount = z.output<typeof requestCount>;

export const regionFolder = z.object({
  name: text,
  /** The encoded name of the region that its `.regioninfo` describes. It is absent if that file is missing. */
  describedRegion: text.optional(),
  /** When `.regioninfo` was written, which is when the folder was created. */
  describedMs: count.optional(),
  /**
   * The reference files left by a split or a merge. Each points to half of another region's file, and is named after
   * that file.
   */
  references: texts,
});
export type RegionFolder = z.output<typeof regionFolder>;

export const regionFiles = z.object({
  region: text,
  /** The names of the region's store files, in all families. Absent if the region is not open. */
  files: z.array(text).optional(),
  /** The URIs of those files that the file system does not have. */
  missing: z.array(text),
});
export type RegionFiles = z.output<typeof regionFiles>;

export interface RegionFamily {
  table: TableName;
  /** The encoded name. */
  region: string;
  family: FamilyName;
}

export interface MobQuestion extends RegionFamily {
  startRow: string;
  stopRow: string;
  /**
   * If set, the scan looks for a delete marker that is tagged as a MOB reference (HB166), instead of a value in a MOB
   * file that the region does not own.
   */
  seeksMarker?: true;
  /** If set, only the MOB files with these names are considered. */
  among?: string[];
}

/** `nextRow` is the row at which to continue. It is absent at the end of the range. */
export const mobPage = z.object({ isBorrowed: z.boolean(), nextRow: text.optional() });
export type MobPage = z.output<typeof mobPage>;

export interface CreateTableSpec {
  table: TableName;
  families: FamilySpec[];
  splitKeys: string[];
  attributes?: Record<string, string>;
}

export interface FamilySpec {
  name: FamilyName;
  scope?: number;
  maxVersions?: number;
  ttlSeconds?: number;
  /** Further attributes, under HBase's own names. If a field above sets the same attribute, the field applies. */
  attributes?: Record<string, string>;
}

export interface TableChange extends SchemaChange {
  readOnly?: boolean;
  scopes?: Record<FamilyName, number>;
  /** Families to delete, together with their data. */
  dropFamilies?: FamilyName[];
  /** `addHold` and `removeHold` add and remove the coprocessor of a hold (a fence). The value is the hold's folder. */
  addHold?: string;
  removeHold?: string;
  /** Only the descriptor changes, and each region follows when it next opens. It needs HBase 2.6 (HB234). */
  keepsRegionsOpen?: boolean;
}

/** A fence is applied only if there is no file at `markPath`. That file, the mark, decides the cutover attempt. */
export interface FenceGuardCheck {
  markPath: string;
}
