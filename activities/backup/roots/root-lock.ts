import type { BackupId, BackupOutline } from '../../../workflows/contract/backup/record.ts';
import type { FileStore } from '../../hbase/cluster.ts';
import { inParallel } from '../../in-parallel.ts';
import type { StepDeps } from '../../step/deps.ts';
import { createCataloguePaths } from '../catalogue/catalogue-paths.ts';

type Deps = Pick<StepDeps, 'inventory' | 'nowMs'>;

/** For how long the storage refuses to delete a file of this root, by `lockedFor` of the clusters file. 0: it deletes at once. */
function getLockMs({ inventory }: Deps, rootUri: string): number {
  const same = [...inventory.storageRoots.values()].filter(({ uri }) => uri === rootUri);
  return Math.max(0, ...same.map(({ lockMs = 0 }) => lockMs));
}

/** Files that were written after this time cannot be deleted yet. Infinity: all can, whatever the clock of the storage says. */
export function getLockedAfterMs(deps: Deps, rootUri: string): number {
  const lockMs = getLockMs(deps, rootUri);
  return lockMs === 0 ? Infinity : deps.nowMs() - lockMs;
}

/**
 * The backups that cannot be deleted yet, and until when (ISO). It goes by the files, of which the record is the last: the times in
 * the record of an adopted or a copied backup are older.
 */
export async function readLocks(
  { files, rootUri, backups }: { files: FileStore; rootUri: string; backups: readonly BackupOutline[] },
  deps: Deps,
): Promise<Map<BackupId, string>> {
  const lockMs = getLockMs(deps, rootUri);
  const paths = createCataloguePaths(rootUri);
  const locks = await inParallel({ items: lockMs === 0 ? [] : backups, limit: 8 }, async ({ record: { id } }) => {
    const written = (await files.list(paths.backup(id))).filter(({ directory }) => !directory);
    const untilMs = Math.max(0, ...written.map(({ modifiedMs }) => modifiedMs)) + lockMs;
    return untilMs > deps.nowMs() ? [[id, new Date(untilMs).toISOString()] as const] : [];
  });
  return new Map(locks.flat());
}
