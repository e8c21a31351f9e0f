import type { ArchiveOverview } from '../../../workflows/contract/backup/archive.ts';
import type { BackupState } from '../../../workflows/contract/backup/record.ts';
import { toStored, createWalArchive } from '../catalogue/wal-archive.ts';
import type { FileStore } from '../../hbase/cluster.ts';
import { findIntervals, findSpans, findNeededBases, listSeenTables } from './wal-chain.ts';
import { listStanding } from './tick-world.ts';
import { readChain } from './read-chain.ts';

interface OverviewQuestion {
  set: string;
  nowMs: number;
  rootUri: string;
  files: FileStore;
  backups: readonly BackupState[];
}

/** What can be restored of a set, and what its archive is. */
export async function readOverview({
  set,
  nowMs,
  rootUri,
  files,
  backups,
}: OverviewQuestion): Promise<ArchiveOverview> {
  const archive = createWalArchive({ files, rootUri, set, nowMs: () => nowMs });
  const about = await archive.readArchive();
  const chain = await readChain(archive, { clusterId: about?.clusterId ?? '', backups });
  const last = chain.ticks.at(-1)?.tick;
  const windowFromMs = nowMs - (last?.windowMs ?? 0);
  return {
    set,
    windowMs: last?.windowMs ?? 0,
    lastTickAt: last?.at,
    tables: listSeenTables(chain).flatMap((table) => {
      const intervals = findIntervals(chain, table);
      if (last?.tables.includes(table)) return [{ table, intervals }];
      return intervals.length === 0 ? [] : [{ table, intervals, ended: true as const }];
    }),
    spans: findSpans(chain),
    neededBases: [...findNeededBases(chain, windowFromMs).bases],
    wals: chain.wals.length,
    bytes: chain.wals.reduce((sum, wal) => sum + toStored(wal).bytes, 0),
    holders: (await listStanding(archive)).map(({ id }) => id),
    damaged: chain.damaged,
  };
}
