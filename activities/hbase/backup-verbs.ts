import * as z from 'zod';
import type { PeerId, SnapshotName, TableName } from '../../workflows/contract/names.ts';
import { count, fields, text, texts } from './reply.ts';
import { wal } from './replication-verbs.ts';
import type { CellBounds, DigestRange, RangeDigest, RowPage, RowRange } from './row-verbs.ts';
import { family, region } from './table-verbs.ts';

/** What backups need to know of one cluster, and of a backup root that its gateway can read. */
export interface BackupVerbs {
  /**
   * Every file that a snapshot needs, one entry each, resolved by HBase's own code: links to other tables' files,
   * references that splits and merges have left, MOB (H49). undefined when there is no such snapshot.
   * @throws Failure `backup.damaged` for a manifest that cannot be read whole, never an empty list.
   */
  listSnapshotFiles(snapshot: FileQuestion): Promise<SnapshotFile[] | undefined>;
  /** The table as the snapshot holds it. undefined and `backup.damaged` as above. */
  describeSnapshot(snapshot: SnapshotPlace): Promise<SnapshotDescription | undefined>;
  /**
   * Everything that HBase's tools have written into a root; both lists empty when it is absent. `filesAtOnce`: how many
   * files one answer of the agent names, 10,000 by default.
   */
  listRoot(rootUri: string, filesAtOnce?: number): Promise<RootListing>;

  /**
   * Digests of files, by their paths in the archive folder of a root; in a cluster's own root they may stand elsewhere.
   * One that is missing has none, nor has one whose blocks are lost or spoilt.
   */
  digestFiles(files: { rootUri?: string; paths: string[] }): Promise<FileDigest[]>;
  /** The paths for which HDFS has the same checksum in the root and in the cluster's own. It reads no data. */
  findSameChecksums(files: { rootUri: string; paths: string[] }): Promise<string[]>;
  /** Reads one byte of each file, and answers those that the store has moved to an archive class. */
  findUnreadable(files: { rootUri: string; paths: string[] }): Promise<z.output<typeof unreadableFile>[]>;

  // --- reading a snapshot's files without region servers
  /**
   * Makes the folder `scratchUri` of links to a snapshot's files: on the root's file system, outside the root and every
   * HBase root, and of this reading alone. Again is harmless.
   */
  openSnapshotReading(reading: { name: SnapshotName; rootUri?: string; scratchUri: string }): Promise<void>;
  /**
   * One page of what a reader without TTL sees. Equal, bit for bit, to `digestRange` of the same range and limit over a
   * clone whose families have TTL for ever (H46). Pages of one range that follow each other go on where the last
   * one ended; ranges may be read side by side.
   * @throws Failure `backup.damaged` when a file is missing or does not hold what its checksums say.
   */
  digestSnapshot(
    page: Omit<DigestRange, 'table' | Exclude<keyof CellBounds, 'ignoreBeforeMs' | 'withTags'>> & {
      scratchUri: string;
    },
  ): Promise<RangeDigest>;
  /** The cells themselves, as `readRows` gives those of a table. */
  readSnapshotRows(scratchUri: string, range: RowRange): Promise<RowPage>;
  /** Removes the scratch folder, if it carries the mark of a reading. True when something was removed. */
  closeSnapshotReading(scratchUri: string): Promise<boolean>;

  // --- write-ahead logs
  /**
   * Adds a peer that ships nothing, born disabled: its queues keep every WAL from the one being written. While it is enabled
   * it releases them (H51). On 1.x it is enabled for a moment.
   * @throws Failure `hbase.unsupported` where the endpoint is not offered.
   */
  addHolder(id: PeerId): Promise<void>;
  /** Every WAL that the peer's queues hold, live, dead and recovered ones (H44). Any read error throws. */
  listHeldWals(id: PeerId): Promise<HeldQueue[]>;
  /**
   * Copies one file to a name that does not exist, whole or not at all; one that is there already is read instead.
   * A WAL that moves meanwhile is followed. `bytes`: fails when another length was copied or found.
   * If only one of the two names ends in `.gz`, it is compressed or expanded; `bytes` and the answer are of the plain file.
   */
  copyFile(copy: FileToCopy): Promise<FileCopy>;
  /** The same for a closed WAL, and tells what it holds. */
  copyWal(copy: WalToCopy): Promise<WalCopy>;
  /**
   * One page of the distinct rows that a WAL's entries touch, deletes included, whatever the times of their cells. One
   * that is still written to is read to where it was synced. A WAL that moves meanwhile is followed.
   */
  readWalRows(page: WalRowsPage): Promise<WalRows>;
  /** The other gateways that can read WALs too. While writers wait, only those whose agent is running. */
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
  /** Folder on the file system of the copy, which is there until it is whole. */
  draftsUri: string;
}

export interface WalRowsPage {
  uri: string;
  /** Length from the listing. If it is not 0, a WAL that cannot be read is an error, not an empty one. */
  bytes: number;
  tables: TableName[];
  /** Server's clock: entries written before are left out. */
  sinceMs: number;
  /** Server's clock. If given, no rows are listed, and the WAL is read only up to the first entry written after it. */
  markersUntilMs?: number | undefined;
  /** Asks for `futureRows`: those with a timestamp that is more than so far ahead of the time of its write. */
  futureFromMs?: number | undefined;
  sums?: SumsQuestion | undefined;
  /** Server's clock, by encoded region name: the cells that were written before are left out. */
  closedAtMs?: Record<string, number> | undefined;
  /** `nextEntry` of the previous page; 0 for the first. */
  fromEntry: number;
  /** A page has more rows when the last entry has many. */
  limit: number;
}

/** Asks for the sums of some tables' cells. Their `rows` are then only those that sums cannot clear (H67). */
export interface SumsQuestion {
  salt: string;
  tables: SummedTable[];
  /** A closed WAL without a trailer was cut off by a failure, and all of its rows are listed. */
  isClosed?: boolean;
  /** Lists the rows of the cells that are not order-independent. Only the source's WALs tell that. */
  order?: OrderRules | undefined;
}

export interface SummedTable {
  table: TableName;
  /** Families whose cells do not count. */
  leftOut: readonly string[];
  /** With `order`: every row that was written between these two times is listed. */
  listedFromMs?: number;
  listedUntilMs?: number;
  /** Sums only the cells whose timestamps are in these seconds, and by row. */
  seconds?: string[];
}

export interface OrderRules {
  /** How far the timestamp of an order-independent cell may be from the time of its write. */
  windowMs: number;
  /** How far the clocks of the cluster's servers differ. */
  skewMs: number;
  /** When this WAL began. */
  startedMs: number;
  /** What the reading of the WAL before this one has answered. */
  tail?: string | undefined;
  /** The row of one order-independent cell in so many is listed too; 0 for none. */
  sampleOneIn: number;
}

/** The second of the cells' timestamps or their row, their number, and the sum of their digests in hex. */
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
      /** Encoded names of regions into which files were bulk-loaded, whose rows no WAL has. */
      loadedRegions: texts,
      /** Encoded names of regions that opened without a file, as after `truncate_region` (HB130). */
      emptyRegions: texts,
      fileEvents: z.array(fileEvent),
      /** Each with its latest timestamp. */
      futureRows: z.array(z.tuple([text, count])).optional(),
      /** They come with `futureRows`. Each has the first and the last time at which the TTL of one of its cells ends. */
      expiringRows: z.array(z.tuple([text, count, count])).optional(),
      sums: z.array(cellSum).optional(),
    }),
  ),
  /** Read so far, of any table. */
  entries: count,
  /** Number of the entry at which the next page starts; undefined after the last. */
  nextEntry: count.optional(),
  /** With `order`, on the last page: what the next WAL of the group has to know of this one. */
  tail: text.optional(),
});
export type WalRows = z.output<typeof walRows>;

const heldWal = wal.extend({
  /** Will never change: not the newest of its group on a live server, and closed on the file system. */
  closed: z.boolean(),
  /** Full URI of where it was seen; absent when it was nowhere, which for one that is not the newest is a loss. */
  path: text.optional(),
  /** 0 for one that is being written or was not found. */
  bytes: count,
});
export type HeldWal = z.output<typeof heldWal>;

export const heldQueue = z.object({
  /** Name in HBase: `<peer>` or `<peer>-<dead server>…`. */
  queue: text,
  /** Under whose name it stands. */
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
  /** Servers' clocks at the writes; absent when nothing is in it. */
  firstMs: count.optional(),
  lastMs: count.optional(),
  tables: z.array(
    z.object({
      table: text,
      /** Markers are not counted. */
      edits: count,
      firstMs: count,
      lastMs: count,
      /** Rows of bulk loads are not in a WAL (H41). */
      bulkLoadFiles: count,
      firstLoadMs: count.optional(),
      lastLoadMs: count.optional(),
      /** Encoded names of regions that opened or closed while it was written. */
      opened: texts,
      closed: texts,
      /** Those of `opened` that had no file, and the time of each of `closed`. A job that 0.2.0 has started tells neither. */
      openedEmpty: texts.optional(),
      closedAtMs: z.array(count).optional(),
    }),
  ),
});
export type WalCopy = z.output<typeof walCopy>;

export interface SnapshotPlace {
  name: SnapshotName;
  /** Full URI of a backup root or staging folder; this cluster's own root without. */
  rootUri?: string;
  /** The one under `.hbase-snapshot/.tmp`: still being written, or left by an export that was cut off. */
  temporary?: boolean;
}

/**
 * What is asked of the file system. `none`: nothing, so no file is missing. `archive`: only the archive folder of the root, to
 * which an export writes. `lengths`, the default: wherever HBase would find the file. `blocks`: also whether it is `lost`.
 */
export type FileLook = 'none' | 'archive' | 'lengths' | 'blocks';

export interface FileQuestion extends SnapshotPlace {
  look?: FileLook;
  /** With the look `archive`: the URI of another root, in which the files are looked for. */
  archiveOf?: string;
}

const manifestEntry = z.object({
  /**
   * Path in the archive folder of a root, relative to the root. An export writes the file there too:
   * `archive/data/<namespace>/<table>/<region>/<family>/<file>`. In a cluster's own root it may stand elsewhere now.
   */
  path: text,
  /** The manifest's length when it is missing; 0 when that is not told either. */
  bytes: count,
  /** The file does not exist, or is not as long as the manifest says. */
  missing: z.boolean(),
  /** `reference`: only named by what a split or merge has left, so that an older export may miss it (HB44). */
  kind: z.enum(['hfile', 'reference', 'mob']),
  /** By the clock of the storage; only with the look `archive`. */
  modifiedMs: count.optional(),
  /** No DataNode has one of its blocks. */
  lost: z.literal(true).optional(),
});
export type ManifestEntry = z.output<typeof manifestEntry>;
export const snapshotPage = z.object({ files: z.array(manifestEntry), nextRegion: count.optional() });

export interface SnapshotFile extends ManifestEntry {
  /** A reference stands for it, whatever its `kind` is. */
  isReferred?: true;
}

export const unreadableFile = z.object({ path: text, why: text });

export const describedSnapshot = z.object({
  name: text,
  table: text,
  /** Source master's clock. */
  createdAtMs: count,
  /** 0: it does not expire. */
  ttlSeconds: count,
  readOnly: z.boolean(),
  durability: text,
  families: z.array(family),
  coprocessors: texts,
  attributes: fields,
  /** They are in the order of their keys, without gaps. */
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
  /** Both of its files are there; `listSnapshotFiles` tells whether they can be read. */
  complete: z.boolean(),
  modifiedMs: count,
});
export type RootManifest = z.output<typeof rootManifest>;

const rootFile = z.object({ path: text, bytes: count, modifiedMs: count });
/** `last` is the last of these files, when more may follow. */
export const rootPage = z.object({ files: z.array(rootFile), last: text.optional() });

export interface RootListing {
  manifests: RootManifest[];
  /** All that is below `archive/`, with paths relative to the root. */
  files: z.output<typeof rootFile>[];
}
