import * as z from 'zod';
import type { PeerId, SnapshotName, TableName } from '../../workflows/contract/names.ts';
import { count, fields, text, texts } from './reply.ts';
import { wal } from './replication-verbs.ts';
import type { CellBounds, DigestRange, RangeDigest, RowPage, RowRange } from './row-verbs.ts';
import { family, region } from './table-verbs.ts';
import { loggedIds } from './sequence-verbs.ts';
import type { ReplicatedCells } from './target-write-verbs.ts';

/** The verbs that backups use on a cluster, and on a backup root that its gateway can read. */
export interface BackupVerbs {
  /**
   * Lists each file that a snapshot needs, once. HBase's own code resolves links to other tables' files, the references
   * left by splits and merges, and MOB files (H49). Returns undefined if there is no such snapshot.
   * @throws Failure `backup.damaged` if the manifest cannot be read completely. That never yields an empty list.
   */
  listSnapshotFiles(snapshot: FileQuestion): Promise<SnapshotFile[] | undefined>;
  /**
   * Describes the table as it is in the snapshot. A missing or damaged snapshot is handled as in `listSnapshotFiles`.
   */
  describeSnapshot(snapshot: SnapshotPlace): Promise<SnapshotDescription | undefined>;
  /**
   * Lists everything that HBase's tools have written into a root. Both lists are empty if the root does not exist.
   * `filesAtOnce` is the number of files in each reply of the agent, 10,000 by default.
   */
  listRoot(rootUri: string, filesAtOnce?: number): Promise<RootListing>;

  /**
   * Hashes files of the cluster. Each path names a file's place in the archive folder, but the file is also found
   * elsewhere. A file gets no digest if it is missing, or if its blocks are lost or corrupt.
   */
  digestFiles(files: { paths: string[] }): Promise<FileDigest[]>;
  /** Reads one byte of each file, and returns the files that the object store has moved to an archive storage class. */
  findUnreadable(files: { rootUri: string; paths: string[] }): Promise<z.output<typeof unreadableFile>[]>;

  // --- reading a snapshot's files without region servers
  /**
   * Creates the folder `scratchUri` with links to a snapshot's files. The folder must be on the root's file system,
   * outside the root and every HBase root, and used by this reading alone. Idempotent.
   */
  openSnapshotReading(reading: { name: SnapshotName; rootUri?: string; scratchUri: string }): Promise<void>;
  /**
   * Digests one page of a snapshot, ignoring TTL. The result equals that of `digestRange` with the same range and limit
   * on a clone whose families never expire (H46). Consecutive pages of a range continue where the last page ended.
   * Several ranges may be read in parallel.
   * @throws Failure `backup.damaged` if a file is missing or does not match its checksums.
   */
  digestSnapshot(
    page: Omit<DigestRange, 'table' | Exclude<keyof CellBounds, 'ignoreBeforeMs' | 'expiring' | 'withTags'>> & {
      scratchUri: string;
    },
  ): Promise<RangeDigest>;
  /** Reads the cells of a snapshot, in the form that `readRows` returns for a table. */
  readSnapshotRows(scratchUri: string, range: RowRange): Promise<RowPage>;
  /**
   * Removes the scratch folder, if it is marked as made by `openSnapshotReading`. Returns whether something was
   * removed.
   */
  closeSnapshotReading(scratchUri: string): Promise<boolean>;

  // --- write-ahead logs
  /**
   * Adds a holder: a peer that ships nothing and is created disabled. While it is disabled, its queues keep every WAL
   * from the current one on. Enabling it releases those WALs (H51). On 1.x the peer is briefly enabled at first.
   * @throws Failure `hbase.unsupported` if this HBase lacks the replication endpoint.
   */
  addHolder(id: PeerId): Promise<void>;
  /** Lists every WAL in the peer's live, dead and recovered queues (H44). Any read error throws. */
  listHeldWals(id: PeerId): Promise<HeldQueue[]>;
  /**
   * Copies one file atomically. If the destination already exists, it is read instead. If `bytes` is given, any other
   * length fails the call.
   */
  copyFile(copy: FileToCopy): Promise<FileCopy>;
  /**
   * Copies the entries of some tables from a closed WAL like `copyFile`, and returns a summary of them. The WAL is found
   * even if it moves meanwhile. If the destination ends in `.gz`, it is compressed.
   */
  copyWal(copy: WalToCopy): Promise<WalCopy>;
  /**
   * Returns one page of the distinct rows that a WAL's entries put or delete, whatever the timestamps of their cells.
   * An open WAL is read up to its last sync. A WAL is found even if it moves meanwhile.
   */
  readWalRows(page: WalRowsPage): Promise<WalRows>;
  /**
   * Lists the other gateways that can read WALs. During a write pause it lists only those whose agent is already
   * running.
   */
  listWalReaders(): Promise<WalReader[]>;
}

export interface WalReader extends Pick<BackupVerbs, 'readWalRows'> {
  host: string;
}

export interface FileToCopy {
  from: string;
  toUri: string;
  bytes?: number;
  /** MB/s. Absent or 0 for no limit. */
  bandwidthMb?: number;
}

export interface WalToCopy extends FileToCopy {
  /** A folder on the destination's file system, in which the copy stays until it is complete. */
  draftsUri: string;
  tables: readonly TableName[];
}

export interface WalRowsPage {
  uri: string;
  /** The WAL's length when it was listed. An unreadable WAL counts as empty if this is 0, and is an error otherwise. */
  bytes: number;
  tables: TableName[];
  /** Entries written before this time, by the region server's clock, are skipped. */
  sinceMs: number;
  /**
   * If given, only the WAL's markers (of flushes, bulk loads and so on) are wanted, and no rows are listed. Reading
   * stops at the first entry written after this time, by the server's clock.
   */
  markersUntilMs?: number | undefined;
  /**
   * Requests `futureRows`: the rows with a cell whose timestamp is more than this many ms ahead of the time at which
   * the cell was written.
   */
  futureFromMs?: number | undefined;
  sums?: SumsQuestion | undefined;
  /**
   * A time on the server's clock for each encoded region name. The region's cells written before that time are skipped.
   */
  closedAtMs?: Record<string, number> | undefined;
  /** Requests `ids`, for which `sinceMs` does not count. */
  withIds?: true | undefined;
  /** Requests `replicated` for these cells. `sinceMs` does not count for that either. */
  counted?: ReplicatedCells | undefined;
  /** Leaves out the entries that have none of these cells. */
  only?: ReplicatedCells | undefined;
  /** `nextEntry` of the previous page; 0 for the first. */
  fromEntry: number;
  /** The maximum number of rows in a page. A page may exceed it if its last entry has many rows. */
  limit: number;
}

/**
 * Requests sums of the digests of the cells in a WAL, for some tables. Comparing the sums of two clusters shows whether
 * both have logged the same cells, without reading the rows. For these tables, `rows` in the reply lists only the rows
 * that the sums cannot prove equal (H67).
 */
export interface SumsQuestion {
  salt: string;
  tables: SummedTable[];
  /**
   * Whether the WAL is closed. A closed WAL without a trailer was cut off by a crash, so the reply lists all of its
   * rows.
   */
  isClosed?: boolean;
  /** With `seconds`, there is one sum for each cell in place of each row. Its key is the same on both clusters. */
  isByCell?: true;
  /**
   * If set, the reply lists the rows that have order-dependent cells. A cell is order-dependent if the row's content
   * depends on the order in which a server applies the cell and its neighbours. Only the source's WALs show which cells
   * those are.
   */
  order?: OrderRules | undefined;
}

export interface SummedTable {
  table: TableName;
  /** Families whose cells do not count. */
  leftOut: readonly string[];
  /**
   * The reply lists every row that was written between these two times. Applies only if `SumsQuestion.order` is set.
   */
  listedFromMs?: number;
  listedUntilMs?: number;
  /** If set, only the cells with timestamps in these seconds are summed, and there is one sum for each row. */
  seconds?: string[];
}

export interface OrderRules {
  /** A cell counts as order-dependent if its timestamp is further than this from the time of its write. */
  windowMs: number;
  /** How far the clocks of the cluster's servers differ. */
  skewMs: number;
  /** When this WAL began. */
  startedMs: number;
  /**
   * The `tail` of the reply for the previous WAL of the same WAL group. It has the newest timestamps of recently
   * written columns, with which this WAL's first cells are compared.
   */
  tail?: string | undefined;
  /** As a sample, the reply also lists the row of one in this many order-independent cells. 0 means no sample. */
  sampleOneIn: number;
}

/**
 * A sum of cells, as three values: the key, the number of cells, and the sum of their digests in hex. The key is the
 * cells' timestamp in seconds, or their row.
 */
const cellSum = z.tuple([text, count, text]);
export type CellSum = z.output<typeof cellSum>;

/** A marker in a WAL. Flushes, bulk loads and compactions write files; compactions replace them (HB135). */
const fileEvent = z.object({
  region: text,
  kind: z.enum(['written', 'replaced', 'opened', 'closed']),
  atMs: count,
  files: texts,
});
export type FileEvent = z.output<typeof fileEvent>;

export const walRows = z.object({
  tables: z.array(
    z.object({
      table: text,
      rows: texts,
      /** Encoded names of the regions into which files were bulk-loaded. The loaded rows are in no WAL. */
      loadedRegions: texts,
      /** Encoded names of regions that opened without a file, as after `truncate_region` (HB130). */
      emptyRegions: texts,
      fileEvents: z.array(fileEvent),
      /** Rows with timestamps in the future, each with its latest timestamp. */
      futureRows: z.array(z.tuple([text, count])).optional(),
      /** Rows with cell TTLs, each with the earliest and the latest expiry of its cells. Returned with `futureRows`. */
      expiringRows: z.array(z.tuple([text, count, count])).optional(),
      sums: z.array(cellSum).optional(),
      /** The number of cells by the second of their timestamps. */
      replicated: z.record(text, count).optional(),
      /** By the encoded name of the region. */
      ids: z.record(text, loggedIds).optional(),
    }),
  ),
  /** The number of entries read so far, of all tables. */
  entries: count,
  /** Number of the entry at which the next page starts; undefined after the last. */
  nextEntry: count.optional(),
  /**
   * The state to pass as `OrderRules.tail` when the next WAL of the same WAL group is read. Set only with `order`, on
   * the last page.
   */
  tail: text.optional(),
});
export type WalRows = z.output<typeof walRows>;

const heldWal = wal.extend({
  /**
   * The WAL will never change: it is closed on the file system, and no live server has it as the newest WAL of a group.
   */
  closed: z.boolean(),
  /**
   * The full URI at which the WAL was found. A WAL without a path is lost, unless it is the newest WAL of its group.
   */
  path: text.optional(),
  /** 0 if the WAL is still being written or was not found. */
  bytes: count,
});
export type HeldWal = z.output<typeof heldWal>;

export const heldQueue = z.object({
  /** Name in HBase: `<peer>` or `<peer>-<dead server>…`. */
  queue: text,
  /** The server under which the queue is stored. */
  server: text,
  live: z.boolean(),
  recovered: z.boolean(),
  wals: z.array(heldWal),
});
export type HeldQueue = z.output<typeof heldQueue>;

export const fileCopy = z.object({
  bytes: count,
  sha256: text,
  /** False when the file was there already. */
  created: z.boolean(),
});
export type FileCopy = z.output<typeof fileCopy>;

export const walCopy = fileCopy.extend({
  /** Size and digest of the copy itself, if it was compressed. */
  gzip: z.object({ bytes: count, sha256: text }).optional(),
  entries: count,
  /** The times of the first and the last write, by the server's clock. Absent if the WAL is empty. */
  firstMs: count.optional(),
  lastMs: count.optional(),
  tables: z.array(
    z.object({
      table: text,
      /** The table's edits in this WAL. Markers, such as those of flushes and compactions, are not counted. */
      edits: count,
      firstMs: count,
      lastMs: count,
      /**
       * The number of files that were bulk-loaded into the table. The WAL names these files, but lacks their rows
       * (H41).
       */
      bulkLoadFiles: count,
      firstLoadMs: count.optional(),
      lastLoadMs: count.optional(),
      /** Encoded names of the regions that opened or closed while the WAL was written. */
      opened: texts,
      closed: texts,
      /**
       * `openedEmpty` lists the regions of `opened` that had no file. `closedAtMs` has the closing time of each region
       * in `closed`. Jobs started by 0.2.0 report neither field.
       */
      openedEmpty: texts.optional(),
      closedAtMs: z.array(count).optional(),
      /** By the encoded name of the region. Absent if the IDs have too many gaps to list. */
      ids: z.record(text, loggedIds).optional(),
    }),
  ),
});
export type WalCopy = z.output<typeof walCopy>;

export interface SnapshotPlace {
  name: SnapshotName;
  /** The full URI of a backup root or staging folder. The default is this cluster's own root. */
  rootUri?: string | undefined;
  /**
   * Selects the snapshot under `.hbase-snapshot/.tmp`, which is still being written or was left by an interrupted
   * export.
   */
  temporary?: boolean;
}

/**
 * How far a snapshot's files are checked on the file system.
 * - `none`: not at all, so no file is reported as missing.
 * - `lengths` (the default): wherever HBase would find the file.
 * - `blocks`: like `lengths`, and also whether the file is `lost`.
 * - `archive`: like `blocks`, but only in the root's archive folder, to which an export writes.
 */
export type FileCheckDepth = 'none' | 'archive' | 'lengths' | 'blocks';

export interface FileQuestion extends SnapshotPlace {
  look?: FileCheckDepth;
  /** With `look: 'archive'`, the URI of another root in which to search for the files. */
  archiveOf?: string;
}

const manifestEntry = z.object({
  /**
   * The file's path in the archive folder, relative to the root, which is also where an export writes it:
   * `archive/data/<namespace>/<table>/<region>/<family>/<file>`. In a cluster's own root the file may be elsewhere.
   */
  path: text,
  /** For a missing file, this is the length in the manifest, or 0 if the manifest has none. */
  bytes: count,
  /** The file does not exist, or is not as long as the manifest says. */
  missing: z.boolean(),
  /** `reference` means that only a split or merge reference names the file, so an older export may miss it (HB44). */
  kind: z.enum(['hfile', 'reference', 'mob']),
  /** By the storage's clock. Set only with `look: 'archive'`. */
  modifiedMs: count.optional(),
  /** At least one block of the file is on no DataNode. */
  lost: z.literal(true).optional(),
});
export type ManifestEntry = z.output<typeof manifestEntry>;
export const snapshotPage = z.object({ files: z.array(manifestEntry), nextRegion: count.optional() });

export interface SnapshotFile extends ManifestEntry {
  /** A split or merge reference points to this file. This is set regardless of the file's `kind`. */
  isReferred?: true;
}

export const unreadableFile = z.object({ path: text, why: text });

export const describedSnapshot = z.object({
  name: text,
  table: text,
  /** By the clock of the source's master. */
  createdAtMs: count,
  /** 0 means that the snapshot does not expire. */
  ttlSeconds: count,
  readOnly: z.boolean(),
  durability: text,
  families: z.array(family),
  coprocessors: texts,
  attributes: fields,
  /** The regions in key order, without gaps. */
  regions: z.array(region.pick({ encodedName: true, startKey: true, endKey: true })),
});
export interface SnapshotDescription extends z.output<typeof describedSnapshot> {
  /** The same digest as in `TableDescription`. */
  schemaDigest: string;
}

export const fileDigest = z.object({ path: text, bytes: count, sha256: text.optional() });
export type FileDigest = z.output<typeof fileDigest>;

export const rootManifest = z.object({
  name: text,
  /** Under `.hbase-snapshot/.tmp`. */
  temporary: z.boolean(),
  /** Both manifest files exist. Use `listSnapshotFiles` to find out whether they can be read. */
  complete: z.boolean(),
  modifiedMs: count,
});
export type RootManifest = z.output<typeof rootManifest>;

const rootFile = z.object({ path: text, bytes: count, modifiedMs: count });
/** `last` names the last file of the page. It is set if more pages may follow. */
export const rootPage = z.object({ files: z.array(rootFile), last: text.optional() });

export interface RootListing {
  manifests: RootManifest[];
  /** All files below `archive/`, with paths relative to the root. */
  files: z.output<typeof rootFile>[];
}
