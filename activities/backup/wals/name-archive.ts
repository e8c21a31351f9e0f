/**
 * An archive holds the WALs of one cluster. A set's first archive has the set's name. The set's archive for any other
 * cluster is named `<set>@<cluster ID>`.
 */

import type { FileStore } from '../../hbase/file-store.ts';
import { encodePathName } from '../../run-record/record-paths.ts';
import type { ArchiveFile } from '../catalogue/parse-archive.ts';
import { createWalArchive, readArchiveFiles } from '../catalogue/wal-archive.ts';

interface RootFiles {
  files: FileStore;
  rootUri: string;
}

/** WARNING: archives are found by this name; never change it. */
export async function nameArchive(
  { files, rootUri }: RootFiles,
  { set, clusterId }: { set: string; clusterId: string },
): Promise<string> {
  const first = await createWalArchive({ files, rootUri, set, nowMs: () => 0 }).readArchive();
  return first === undefined || first.clusterId === clusterId ? set : `${set}@${clusterId}`;
}

export function toSetName(archive: string): string {
  return archive.replace(/@.*$/, '');
}

/** Oldest first. The `set` of each is the name of the archive. */
export async function listArchivesOf({ files, rootUri }: RootFiles, set: string): Promise<ArchiveFile[]> {
  // Folders are matched by the start of the set's name, since a long name is shortened in a path.
  const start = encodePathName(set).slice(0, 100);
  const found = await readArchiveFiles(files, { rootUri, isWanted: (folder) => folder.startsWith(start) });
  return found.filter((one) => toSetName(one.set) === set).toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at));
}
