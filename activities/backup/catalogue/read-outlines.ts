/**
 * A cache of backup records. WAL archives and health checks read the catalogue every few minutes, and the records of
 * 1,000 backups of 3,000 regions are 250 MB. A record never changes (H47), so a worker caches a short form of it, the
 * outline. Listing the folders `backups` and `events` reveals new backups and new events, but not a lost or damaged
 * record. So each call also has the gateway hash the records that were checked longest ago.
 */

import { hash } from 'node:crypto';
import pLimit from 'p-limit';
import type { BackupId, BackupRecord, RecordOutline } from '../../../workflows/contract/backup/record.ts';
import type { FileStore } from '../../hbase/file-store.ts';
import { inParallel } from '../../in-parallel.ts';
import type { ParsedFile } from '../../parse-file.ts';
import { type CatalogueStore, listNames, READERS } from './catalogue-store.ts';
import { type BackupFiles, parseRecordOf, readFound } from './read-catalogue.ts';
import { compareNames } from './seal.ts';

/** The number of cached records that each call checks again. In a root with at most this many, all are checked. */
const CHECKED_AGAIN = 32;
/** A large record takes several times its file size in memory until it is reduced to an outline. */
const FETCHED_AT_ONCE = 8;

/** A record's outline, with the SHA-256 of the whole record file. */
type HashedOutline = ParsedFile<RecordOutline> & { sha256: string };

type Share = <T>(value: T) => T;

interface Remembered {
  /** What the folder listings showed of the backup before it was read. If that changes, the backup is read again. */
  listed: string;
  found: BackupFiles<RecordOutline> & { record: HashedOutline | undefined };
}

/** The backups that must be read now, even if they are cached. */
export type CurrentBackups = readonly BackupId[] | 'all';

/** The cached backups by ID. The backup that was checked longest ago comes first. */
export type RememberedBackups = Map<BackupId, Remembered>;

const memories = new WeakMap<FileStore, Map<string, RememberedBackups>>();

/** This worker's cache for one root, as seen through one gateway. */
export function getRemembered(files: FileStore, rootUri: string): RememberedBackups {
  return memories.getOrInsert(files, new Map()).getOrInsert(rootUri, new Map());
}

/** Oldest first. */
export async function readOutlines(
  store: CatalogueStore,
  remembered: RememberedBackups,
  current: CurrentBackups,
): Promise<BackupFiles<RecordOutline>[]> {
  const listings = await listBackups(store);
  for (const id of remembered.keys()) if (!listings.has(id)) remembered.delete(id);
  const due = new Set(
    current === 'all' ? listings.keys() : [...current, ...[...remembered.keys()].slice(0, CHECKED_AGAIN)],
  );
  const readOutline = createOutlineReader(store);
  return inParallel({ items: [...listings], limit: READERS }, async ([id, { listed, hasEvents }]) => {
    const known = remembered.get(id);
    if (known?.listed === listed && !due.has(id)) return known.found;
    const found = await readFound(store, { id, hasEvents }, readOutline(id, known?.found.record));
    remembered.delete(id);
    if (isSettled(found)) remembered.set(id, { listed, found });
    return found;
  });
}

type OutlineReader = (id: BackupId, known: HashedOutline | undefined) => Promise<HashedOutline | undefined>;

function createOutlineReader({ files, paths }: CatalogueStore): OutlineReader {
  const share = createSharing();
  const limit = pLimit(FETCHED_AT_ONCE);
  return async (id, known) => {
    if (known && (await files.hash(paths.record(id))) === known.sha256) return known;
    const text = await limit(() => files.read(paths.record(id)));
    if (text === undefined) return undefined;
    const parsed = parseRecordOf(id, text);
    const sha256 = hash('sha256', text);
    return 'value' in parsed ? { value: toOutline(parsed.value, share), sha256 } : { ...parsed, sha256 };
  };
}

/** In the order of the IDs. */
async function listBackups(store: CatalogueStore): Promise<Map<BackupId, { listed: string; hasEvents: boolean }>> {
  const [folders, subfolders] = await Promise.all([
    listNames(store, store.paths.backups),
    store.files.listSubfolders(store.paths.events),
  ]);
  const begun = new Set(folders);
  const events = new Map(
    subfolders.filter(({ name }) => !name.startsWith('.')).map(({ name, stamp }) => [name, stamp]),
  );
  const ids = [...new Set([...begun, ...events.keys()])].toSorted(compareNames);
  const toListed = (id: BackupId): string => [begun.has(id), events.get(id)].join(' ');
  return new Map(ids.map((id) => [id, { listed: toListed(id), hasEvents: events.has(id) }]));
}

function toOutline({ tables, surroundings: _surroundings, ...rest }: BackupRecord, share: Share): RecordOutline {
  return {
    ...rest,
    tables: tables.map(({ table, snapshot, attributes, bytes, files, filesDigest, read }) => ({
      table: share(table),
      snapshot,
      attributes: share(attributes),
      bytes,
      files,
      filesDigest,
      read,
    })),
  };
}

/** Interns equal values to save memory: most backups repeat the names and attributes of the previous one. */
function createSharing(): Share {
  const known = new Map<string, unknown>();
  return <T>(value: T): T => {
    const key = JSON.stringify(value);
    if (!known.has(key)) known.set(key, value);
    return known.get(key) as T;
  };
}

/**
 * Whether a backup may be cached. A backup that is in progress or damaged is not cached, since the folder listings
 * would not show when its record is written or repaired.
 */
function isSettled({ record, events }: BackupFiles<RecordOutline>): boolean {
  if (events.damaged.length > 0) return false;
  return record === undefined ? events.events.some(({ event }) => event.kind === 'expired') : 'value' in record;
}
