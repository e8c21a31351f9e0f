import type { BackupId, BackupState } from '../../../workflows/contract/backup/record.ts';
import { createWalArchive, type DamagedFile, listArchives, type WalArchive } from '../catalogue/wal-archive.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { FileStore } from '../../hbase/cluster.ts';
import { toSetName } from './name-archive.ts';
import { type ChainFacts, findNeededBases } from './wal-chain.ts';

export interface ReadChain extends ChainFacts {
  /** What cannot be read: no instant across it, and nothing expires beside it. */
  damaged: DamagedFile[];
}

/** The horizon is read last: whatever was removed while the rest was read is before it. */
export async function readChain(
  archive: WalArchive,
  { clusterId, backups }: Pick<ChainFacts, 'clusterId' | 'backups'>,
): Promise<ReadChain> {
  const ticks = await archive.listTicks();
  const wals = await archive.listWals();
  const horizonMs = await archive.readHorizon();
  return {
    clusterId,
    // When the last edit of an adopted one was made is not known, so no WAL leads on from it.
    backups: backups.filter(({ record }) => record.adopted !== true),
    ticks: ticks.ticks,
    wals: wals.wals,
    horizonMs,
    damaged: [...ticks.damaged, ...wals.damaged],
  };
}

/**
 * Backups that an instant of some set's window needs, for the retention (H48). Where an archive cannot be read,
 * every backup of its set is needed: a person decides.
 */
export async function readNeededBases({
  files,
  rootUri,
  backups,
  nowMs,
}: {
  files: FileStore;
  rootUri: string;
  backups: readonly BackupState[];
  nowMs: number;
}): Promise<ReadonlySet<BackupId>> {
  const needed = new Set<BackupId>();
  for (const set of await listArchives(files, rootUri)) {
    const archive = createWalArchive({ files, rootUri, set, nowMs: () => nowMs });
    for (const id of await readNeededOf(archive, { set, backups, nowMs })) needed.add(id);
  }
  return needed;
}

async function readNeededOf(
  archive: WalArchive,
  { set, backups, nowMs }: { set: string; backups: readonly BackupState[]; nowMs: number },
): Promise<Iterable<BackupId>> {
  const ofSet = backups.filter(({ record }) => record.set === toSetName(set));
  try {
    const about = await archive.readArchive();
    if (!about) return [];
    const chain = await readChain(archive, { clusterId: about.clusterId, backups });
    if (chain.damaged.length > 0) return ofSet.map(({ record }) => record.id);
    const last = chain.ticks.at(-1)?.tick;
    if (!last) return [];
    // As its WALs are kept: those of an archive that stands still stay, and are of no use without their bases.
    return findNeededBases(chain, Math.min(nowMs, last.coveredToMs) - last.windowMs).bases;
  } catch (error) {
    if (error instanceof Failure && error.code === 'backup.damaged') return ofSet.map(({ record }) => record.id);
    throw error;
  }
}
