import type { TableName } from '../../../workflows/contract/names.ts';
import type { StepContext } from '../../step/context.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { WalRows } from '../../hbase/backup-verbs.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import { inParallel } from '../../in-parallel.ts';
import { toUnreadable, type WindowWal } from './window-wals.ts';

const WALS_AT_ONCE = 4;
/** Most rows in one reply of the agent, which keeps it at some MB. */
const PAGE_ROWS = 20_000;

export interface TouchedReading {
  ctx: StepContext;
  cluster: HBaseCluster;
  wals: readonly WindowWal[];
  tables: TableName[];
  sinceMs: number;
  /** Asks for markers only, up to this time of the servers. */
  markersUntilMs?: number;
  /** What one page has of a table; the next page of the WAL waits for it. A row may come again. */
  take(touched: WalRows['tables'][number]): Promise<void>;
  /** One WAL was read. */
  done(wal: WindowWal): Promise<void>;
}

/** Every row that the entries of these WALs touch, page by page, several WALs at once. */
export async function readTouched(reading: TouchedReading): Promise<void> {
  await inParallel({ items: reading.wals, limit: WALS_AT_ONCE }, (wal) => readWal(reading, wal));
}

async function readWal(reading: TouchedReading, wal: WindowWal): Promise<void> {
  const { ctx, cluster, tables, sinceMs, markersUntilMs, take, done } = reading;
  const { path: uri = '', bytes } = wal;
  const page = { uri, bytes, tables, sinceMs, markersUntilMs, limit: PAGE_ROWS };
  for (let fromEntry: number | undefined = 0; fromEntry !== undefined;) {
    ctx.signal.throwIfAborted();
    const read: WalRows = await cluster.readWalRows({ ...page, fromEntry }).catch((error: unknown) => {
      throw nameWal(error, reading, wal);
    });
    for (const touched of read.tables) await take(touched);
    fromEntry = read.nextEntry;
  }
  await done(wal);
}

/** A connection that was lost says nothing about the WAL. */
function nameWal(error: unknown, { cluster }: TouchedReading, wal: WindowWal): unknown {
  const isAboutFile = error instanceof Failure && ['hbase.failed', 'hdfs.failed'].includes(error.code);
  return isAboutFile ? toUnreadable(cluster, wal, error.message) : error;
}
