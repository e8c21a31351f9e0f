import type { WalArchive } from '../../activities/backup/catalogue/wal-archive.ts';

/** Every entry of the index, oldest first. */
export async function listArchived(archive: WalArchive) {
  const pages = await Array.fromAsync(archive.listIndex());
  return archive.readWals(pages.flat().flatMap(({ files = [] }) => files));
}
