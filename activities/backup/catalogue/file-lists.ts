import type { BackedUpFile, BackedUpTable, BackupFiles, BackupId } from '../../../workflows/contract/backup/record.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { digestOf } from '../../digest.ts';
import { type CatalogueStore, ensureFile, listNames, requireUndamaged } from './catalogue-store.ts';
import { type FileListPart, parseFileList } from './parse-catalogue.ts';
import { digestFileList, sortFiles } from './seal.ts';

/**
 * A long file list is written in parts of this many files, about 1 MB of JSON. Parts are small because a cutover may
 * use the same agent, and its requests may have to wait while a part is transferred. A stored list may have larger
 * parts.
 */
const FILES_PER_PART = 5_000;

/**
 * Writes the file list of one table, before the record. Writing the same list again has no effect.
 *
 * @returns `filesDigest`, by which the record refers to the list.
 * @throws Failure `backup.conflict` if a different file exists at its path.
 */
export async function writeFiles(store: CatalogueStore, list: BackupFiles): Promise<string> {
  const { formatVersion, id, table } = list;
  const files = sortFiles(list.files);
  const filesDigest = digestFileList(list);
  const parts = Math.max(1, Math.ceil(files.length / FILES_PER_PART));
  for (let part = 0; part < parts; part += 1) {
    const share = files.slice(part * FILES_PER_PART, (part + 1) * FILES_PER_PART);
    const content = JSON.stringify({ formatVersion, id, table, parts, files: share });
    await ensureFile(store, { path: store.paths.fileList({ id, table, filesDigest, part }), content });
  }
  return filesDigest;
}

/** What the record says about a table's file list. */
export type FileListRef = Pick<BackedUpTable, 'table' | 'filesDigest'> & { id: BackupId };

/** @throws Failure `backup.damaged` if a part is missing or damaged, or the list does not match the record's digest. */
export async function readFileList(store: CatalogueStore, ref: FileListRef): Promise<BackupFiles> {
  const read = (part: number) => readPart(store, ref, store.paths.fileList({ ...ref, part }));
  const first = await read(0);
  const others = Array.from({ length: first.parts - 1 }, (_, index) => index + 1);
  const rest = await Promise.all(others.map(read));
  const files = sortFiles([first, ...rest].flatMap((part) => part.files));
  const list: BackupFiles = { formatVersion: 1, id: ref.id, table: ref.table, files };
  if (digestFileList(list) === ref.filesDigest) return list;
  const path = store.paths.fileList({ ...ref, part: 0 });
  throw new Failure('backup.damaged', `${path} is damaged: it does not match the record of ${ref.id}.`, {
    table: ref.table,
  });
}

async function readPart(store: CatalogueStore, place: DigestedTable, path: string): Promise<FileListPart> {
  const text = await store.files.read(path);
  if (text !== undefined) return requireUndamaged(path, parseFileList(text));
  throw new Failure('backup.damaged', `${path}, a file list of backup ${place.id}, is missing.`, {
    table: place.table,
  });
}

/** The backup and table that digests belong to. */
export type DigestedTable = Pick<FileListRef, 'id' | 'table'>;

/** Stores file digests for a backup that has no file list yet. They are deleted with the backup. */
export async function addDigests(
  store: CatalogueStore,
  { id, table }: DigestedTable,
  files: readonly BackedUpFile[],
): Promise<void> {
  for (let at = 0; at < files.length; at += FILES_PER_PART) {
    const share = sortFiles(files.slice(at, at + FILES_PER_PART));
    const content = JSON.stringify({ formatVersion: 1, id, table, parts: 1, files: share });
    await ensureFile(store, { path: `${store.paths.digests({ id, table })}/${digestOf(share)}.json`, content });
  }
}

export async function readDigests(store: CatalogueStore, place: DigestedTable): Promise<BackedUpFile[]> {
  const folder = store.paths.digests(place);
  const names = await listNames(store, folder);
  const parts = await Promise.all(names.map((name) => readPart(store, place, `${folder}/${name}`)));
  return parts.flatMap(({ files }) => files);
}
