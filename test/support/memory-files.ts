import { Failure } from '../../workflows/contract/failure.ts';
import type { FileEntry, FileStore } from '../../activities/hbase/cluster.ts';
import { deriveListings, hashContent } from './derived-listings.ts';

/** The file store's contract over a map: folders exist while something is below them. */
export function createMemoryFiles(contents = new Map<string, string>()): FileStore & { contents: Map<string, string> } {
  const below = (path: string): string[] => [...contents.keys()].filter((file) => file.startsWith(`${path}/`));
  const list = (path: string): FileEntry[] => {
    const names = new Set(below(path).map((file) => file.slice(path.length + 1).split('/')[0] ?? ''));
    return [...names].map((name) => toEntry(name, contents.get(`${path}/${name}`)));
  };
  return {
    contents,
    create: async (path, content, { within } = {}) => {
      if (contents.has(path)) return false;
      if (within !== undefined && !contents.has(within) && below(within).length === 0)
        throw new Failure('hbase.not-found', `${within} is gone`);
      contents.set(path, content);
      return true;
    },
    read: (path) => Promise.resolve(contents.get(path)),
    hash: async (path) => hashContent(contents.get(path)),
    list: (path) => Promise.resolve(list(path)),
    ...deriveListings(list),
    measure: (path) => Promise.resolve({ bytes: 0, files: below(path).length }),
    readFreeBytes: () => Promise.resolve(1e12),
    move: async (from, to) => {
      const moved = [from, ...below(from)].filter((file) => contents.has(file));
      if (moved.length > 0 && (contents.has(to) || below(to).length > 0)) {
        throw new Failure('hdfs.failed', `${to} already exists`);
      }
      for (const file of moved) {
        contents.set(to + file.slice(from.length), contents.get(file) ?? '');
        contents.delete(file);
      }
      return moved.length > 0;
    },
    remove: (path, options) => {
      const gone = options?.recursive ? [path, ...below(path)] : [path];
      return Promise.resolve(gone.map((file) => contents.delete(file)).includes(true));
    },
    removeInBulk: async () => false,
    readEncryptionZone: () => Promise.resolve(undefined),
    probeWrite: () => Promise.resolve(),
  };
}

function toEntry(name: string, content: string | undefined): FileEntry {
  return { name, directory: content === undefined, bytes: content?.length ?? 0, modifiedMs: 0 };
}
