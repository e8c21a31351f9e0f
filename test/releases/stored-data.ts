import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ScheduleOptions } from '@temporalio/client';
import type { PeerInfo } from '../../activities/hbase/cluster.ts';
import type { WatchReport } from '../../workflows/contract/backup/alerts.ts';
import type { FileNode } from '../model/files.ts';
import type { FamilyState, TableState } from '../model/state.ts';
import type { Release } from '../support/releases.ts';

export const STORED_FOLDER = fileURLToPath(new URL('stored', import.meta.url));
export const CHECKSUMS = 'SHA256SUMS';

/** What `write-stored.ts` has saved of one release. */
export interface Stored {
  writtenAtMs: number;
  /** IDs, oldest first. The release has expired `expired`, and a person has protected `kept`. */
  backups: Record<'expired' | 'kept' | 'middle' | 'older' | 'newest', string>;
  /** After the newest backup, and covered by the archived WALs. */
  instantMs: number;
  /**
   * IDs of runs that were cut off: the migrations of `orders` at its gate, of `carts` inside its fence and of `invoices`
   * past its mark, and a backup that has its lease.
   */
  runs: Record<'atGate' | 'fenced' | 'pastMark' | 'backup', string>;
  schedules: ScheduleOptions[];
  /** Of a watch before the first backup. */
  watchResult: WatchReport;
  /** What the release answered about this data, by workflow type. */
  answers: Record<string, { input: object; result: object }>;
  clusters: Record<'old' | 'new', StoredCluster>;
}

export interface StoredCluster {
  namespaces: string[];
  tables: (Pick<TableState, 'name' | 'enabled' | 'readOnly' | 'attributes'> & {
    families: FamilyState[];
    splitKeys: string[];
  })[];
  peers: Pick<PeerInfo, 'id' | 'clusterKey' | 'enabled' | 'tables' | 'endpoint'>[];
  /** By path. A file without `content` is in the folder of its cluster, byte for byte. */
  files: Record<string, Partial<FileNode> & Pick<FileNode, 'modifiedMs'>>;
}

export function readStored(version: Release): Stored {
  const read = (name: string): unknown =>
    JSON.parse(readFileSync(path.join(STORED_FOLDER, version, `${name}.json`), 'utf8'));
  return {
    ...(read('story') as object),
    schedules: read('schedules'),
    watchResult: read('watch-result'),
    answers: read('answers'),
    clusters: read('clusters'),
  } as Stored;
}

/** The text of the file of checksums, in the format of `sha256sum`. */
export function listChecksums(folder: string): string {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.name !== CHECKSUMS)
    .map((entry) => path.relative(folder, path.join(entry.parentPath, entry.name)))
    .toSorted()
    .map((file) => `${sha256(readFileSync(path.join(folder, file)))}  ${file}\n`)
    .join('');
}

export function sha256(content: string | Buffer): string {
  return createHash('sha256').update(content).digest('hex');
}
