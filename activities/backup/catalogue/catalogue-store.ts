import pLimit from 'p-limit';
import { digestOf } from '../../digest.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { FileStore } from '../../hbase/cluster.ts';
import type { FileEntry } from '../../hbase/file-store.ts';
import { compareNames } from './seal.ts';
import type { CataloguePaths } from './catalogue-paths.ts';
import type { ParsedFile } from '../../parse-file.ts';

/** A backup root through the gateway of one cluster. */
export interface CatalogueStore {
  /** Bounded: whatever asks for a thousand files asks for a few at a time. */
  files: FileStore;
  paths: CataloguePaths;
  nowIso: () => string;
}

/** A read waits mostly for the way to the gateway, so 800 fit into a second at 40 ms. */
export const READERS = 32;
/** The agent reads no larger file, 16 MiB; what could not be read back is not written. */
const LARGEST_FILE = 15 * 1024 * 1024;

/**
 * Create-if-absent of a file that says the same whoever writes it. Done, too, when it stands with this content.
 *
 * @throws Failure `backup.conflict` when it stands with another content, `request.invalid` when it would be too large.
 */
export async function ensureFile(
  store: CatalogueStore,
  file: { path: string; content: string; within?: string },
): Promise<void> {
  const { path, content, within } = file;
  requireReadable(file);
  if (await store.files.create(path, content, { within })) return;
  const standing = await store.files.read(path);
  if (standing !== undefined && saysSame(standing, content)) return;
  throw new Failure('backup.conflict', `${path} already exists with different content.`);
}

function saysSame(standing: string, content: string): boolean {
  try {
    return standing === content || digestOf(JSON.parse(standing)) === digestOf(JSON.parse(content));
  } catch {
    // Damaged: it says something else.
    return false;
  }
}

function requireReadable({ path, content }: { path: string; content: string }): void {
  const bytes = Buffer.byteLength(content);
  if (bytes <= LARGEST_FILE) return;
  const message = `${path} would have ${bytes} bytes, but at most ${LARGEST_FILE} can be read back: one backup cannot have so many tables and regions.`;
  throw new Failure('request.invalid', message);
}

/** The entries of a folder, in the order of their names. Hidden ones are drafts of files that are being created, and are left out. */
export async function listVisible(store: CatalogueStore, folder: string): Promise<FileEntry[]> {
  const entries = await store.files.list(folder);
  return entries.filter(({ name }) => !name.startsWith('.')).toSorted((a, b) => compareNames(a.name, b.name));
}

export async function listNames(store: CatalogueStore, folder: string): Promise<string[]> {
  return (await listVisible(store, folder)).map(({ name }) => name);
}

/** Reading is many small requests to one agent: a few at a time, however many are asked for. */
export function boundReads(files: FileStore): FileStore {
  const limit = pLimit(READERS);
  return {
    ...files,
    read: (path) => limit(() => files.read(path)),
    list: (path) => limit(() => files.list(path)),
  };
}

export function requireUndamaged<T>(path: string, parsed: ParsedFile<T>): T {
  if ('value' in parsed) return parsed.value;
  throw new Failure('backup.damaged', `${path} is damaged: ${parsed.damage}.`);
}
