import { hash } from 'node:crypto';
import { digestOf } from '../../activities/digest.ts';
import type { FileEntry, FileGroup, FileStore, GroupsPage } from '../../activities/hbase/file-store.ts';

/** The listings of a file store that follow from its plain one. */
export function deriveListings(list: (path: string) => FileEntry[]): Pick<FileStore, 'listGroups' | 'listSubfolders'> {
  return {
    listGroups: async (path, page) => toGroups(list(path), page),
    listSubfolders: async (path) =>
      list(path)
        .filter(({ directory }) => directory)
        .map(({ name }) => ({
          name,
          stamp: list(`${path}/${name}`)
            .map((file) => file.name)
            .toSorted()
            .join(' '),
        })),
  };
}

export const hashContent = (content: string | undefined) =>
  content === undefined ? undefined : hash('sha256', content);

function toGroups(entries: FileEntry[], { prefixLength, known, limit, after = '' }: GroupsPage) {
  const shown = entries.filter(({ name }) => !name.startsWith('.') && name.slice(0, prefixLength) > after);
  const sorted = shown.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const groups: FileGroup[] = [];
  let room = limit;
  for (const [prefix, files] of Map.groupBy(sorted, ({ name }) => name.slice(0, prefixLength))) {
    if (room <= 0) return { groups, last: groups.at(-1)?.prefix };
    const digest = digestOf(files.map(({ name, bytes, modifiedMs }) => `${name} ${bytes} ${modifiedMs}`));
    const isKnown = known[prefix] === digest;
    groups.push(isKnown ? { prefix, digest } : { prefix, digest, files });
    room -= isKnown ? 0 : files.length;
  }
  return { groups };
}
