import * as z from 'zod';
import type { SnapshotName } from '../../workflows/contract/names.ts';
import { count, text, texts } from './reply.ts';

/** The verbs that compare tables by their store files. They need HBase 2, and involve no region server. */
export interface StoreFileVerbs {
  /**
   * Lists a snapshot's regions with their files, without split parents and replicas. Returns undefined if there is no
   * such snapshot.
   * @throws Failure `backup.damaged` if the manifest cannot be read completely.
   */
  listSnapshotStores(name: SnapshotName): Promise<SnapshotRegion[] | undefined>;
  /** One answer for each file, in their order. A file that is missing or has no trailer fails the request. */
  readStoreFiles(files: { path: string; mayBeCommon: boolean }[]): Promise<StoreFileFacts[]>;
  /**
   * Runs one task of the mapper `StoreRangeDigests`, and writes its output to `path`. Nothing is written if the folder
   * named by `within` does not exist any more.
   */
  decodeStoreRange(task: { path: string; words: string[]; within: string }): Promise<void>;
}

const listedFile = z.object({
  /** The file's name in the store. It may be the name of a link or a reference. */
  name: text,
  /** The archive path of the file that has the data. That file may also still be in its region's folder. */
  path: text,
  bytes: count,
  /** Set for a reference, which serves the rows from `splitRow` on, or those before it. */
  half: z.object({ splitRow: text, isTop: z.boolean() }).optional(),
});
export type ListedFile = z.output<typeof listedFile>;

const snapshotRegion = z.object({
  startKey: text,
  endKey: text,
  stores: z.array(z.object({ family: text, files: z.array(listedFile) })),
});
export type SnapshotRegion = z.output<typeof snapshotRegion>;

export const storesPage = z.object({ regions: z.array(snapshotRegion), isDone: z.boolean() });

export const storeFileFacts = z.object({
  bytes: count,
  modifiedMs: count,
  /** The file is in an HDFS encryption zone. */
  isEncrypted: z.boolean(),
  /** The number of cells in the file, including delete markers and versions that newer ones have replaced. */
  cells: count,
  maxSequenceId: count.optional(),
  maxCellSequenceId: count.optional(),
  /** The number of delete markers of a whole family. Absent if the file's writer has not counted them. */
  familyMarkers: count.optional(),
  bulkLoadMs: count.optional(),
  /** The file's cells keep their own sequence IDs although it was bulk-loaded. */
  keepsSequenceIds: z.boolean(),
  /** The highest timestamp of a cell or a marker. It is decimal text, since clients may use nanosecond timestamps. */
  newestTime: text,
  /** The names of the files that were compacted into this one. */
  replaces: texts,
  firstRow: text.optional(),
  lastRow: text.optional(),
  /** `middleRow` and `checksum` are read only for a file that both tables may have in common (`mayBeCommon`). */
  middleRow: text.optional(),
  checksum: z.object({ algorithm: text, value: text }).optional(),
});
export type StoreFileFacts = z.output<typeof storeFileFacts>;
