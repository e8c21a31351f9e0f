import type { SnapshotName } from '../../../workflows/contract/names.ts';
import { explain, isExportedFile, listFinal, type RootNeeds } from './root-needs.ts';

export interface UnreferencedFiles {
  /** Why nothing of the root may go now, in words; the rest is empty then. */
  stops: string[];
  /** Final manifests of the backups that go. They go first: files without a manifest are found again, by anybody. */
  manifests: SnapshotName[];
  /** Paths relative to the root, also of files that no backup ever named, such as those of an export cut off. */
  files: { path: string; bytes: number }[];
  bytes: number;
}

/**
 * Decides which HFiles and manifests of a root may go to the trash. Pure.
 *
 * Only what no kept backup, no manifest of anybody else and no unfinished export needs. Anything that cannot be read,
 * or that nobody's record names, stops deletion for the whole root (H39, H49).
 *
 * @param lockedAfterMs - Younger files are left to a later expiry: the storage would refuse to delete them.
 */
export function findUnreferenced(needs: RootNeeds, lockedAfterMs = Infinity): UnreferencedFiles {
  const { files, manifests } = needs.listing;
  const unneeded = files.filter(({ path }) => !needs.isNeeded(path));
  const strange = unneeded.filter(({ path }) => !isExportedFile(path));
  const stops = [
    ...needs.findStops(),
    ...explain(
      strange.map(({ path }) => path),
      'is not needed, and is not a file that an export writes',
    ),
  ];
  if (stops.length > 0) return { stops, manifests: [], files: [], bytes: 0 };
  const going = unneeded.filter(({ modifiedMs }) => modifiedMs <= lockedAfterMs);
  return {
    stops,
    manifests: listFinal({ files, manifests }).filter((name) => !needs.manifests.has(name)),
    files: going.map(({ path, bytes }) => ({ path, bytes })),
    bytes: going.reduce((sum, { bytes }) => sum + bytes, 0),
  };
}
