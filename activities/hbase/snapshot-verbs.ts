import * as z from 'zod';
import type { SnapshotName, TableName } from '../../workflows/contract/names.ts';
import type { SchemaChange } from '../../workflows/contract/operation.ts';
import { count, text } from './reply.ts';

export interface SnapshotVerbs {
  listSnapshots(): Promise<SnapshotInfo[]>;
  /**
   * Lists the snapshot names that contain `part`. This is cheaper than `listSnapshots`, for which the master reads a
   * file of every snapshot.
   */
  findSnapshots(part: string): Promise<SnapshotName[]>;
  /**
   * Takes a FLUSH snapshot that never expires (TTL −2). On an enabled READONLY table, the flush hangs forever (HB37).
   * `skipFlush` takes the store files as they are: they have all the data once every region has reopened with READONLY.
   */
  takeSnapshot(name: SnapshotName, table: TableName, options?: { skipFlush?: boolean }): Promise<void>;
  deleteSnapshot(name: SnapshotName): Promise<void>;
  /**
   * Removes the folder that a killed export has left. It refuses a complete snapshot, and one whose name no run of ours
   * has generated.
   */
  removeUnfinishedSnapshot(name: SnapshotName): Promise<void>;
  cloneSnapshot(name: SnapshotName, table: TableName): Promise<void>;
  /** The table must exist and be disabled. */
  restoreSnapshot(name: SnapshotName): Promise<void>;
  /**
   * Changes the descriptor that tables get from this snapshot. It refuses a snapshot whose name no run of ours has
   * generated.
   */
  alterSnapshot(name: SnapshotName, change: SchemaChange): Promise<void>;
  /**
   * Copies only a snapshot's manifest into another root, unless the manifest is already there. In the root of a
   * running HBase, the cleaner then keeps the snapshot's files.
   */
  placeManifest(manifest: ManifestToPlace): Promise<void>;
  /**
   * Copies a file of a snapshot as ExportSnapshot does.
   * @returns the bytes copied, which is 0 if the destination already had a file of the same length.
   */
  copyStoreFile(copy: StoreFileCopy): Promise<number>;
  /** Files and bytes of a snapshot's manifest, under this cluster's root or another one. */
  readSnapshotFiles(name: SnapshotName, rootUri?: string): Promise<SnapshotFiles | undefined>;
}

export const snapshot = z.object({ name: text, table: text, createdAtMs: count, ttlSeconds: count });
export type SnapshotInfo = z.output<typeof snapshot>;

export interface SnapshotFiles {
  files: number;
  bytes: number;
  /** Split and merge references: older ExportSnapshots fail on them (HB44). */
  references: number;
  mobFiles: number;
  /** Files named by the manifest that are not there. */
  missing: number;
  /** Files with the right length, but with blocks that no DataNode has. They are counted only if `rootUri` is given. */
  lost: number;
}

export interface ManifestToPlace {
  /** It must be a name that a run has made, unless `isBackupRoot` is set. */
  name: SnapshotName;
  isBackupRoot?: true;
  /** The snapshot's name in `fromRoot`, if that differs from `name`. */
  exported?: SnapshotName | undefined;
  fromRoot: string;
  toRoot: string;
  owner?: string | undefined;
}

export interface StoreFileCopy extends Pick<ManifestToPlace, 'fromRoot' | 'toRoot' | 'owner'> {
  /** As `listSnapshotFiles` gives it. */
  path: string;
  /** MB/s, 0 for no limit. */
  bandwidthMb: number;
}
