import type { StepContext } from '../../step/context.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { WalRows, WalRowsPage } from '../../hbase/backup-verbs.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import { inParallel } from '../../in-parallel.ts';
import { toUnreadable, type WindowWal } from './window-wals.ts';

export const WALS_AT_ONCE = 4;
/** Most rows in one reply of the agent, which keeps it at some MB. */
const PAGE_ROWS = 20_000;
/** A DataNode that restarts, or a NameNode that fails over, is back after these pauses. */
const RETRY_PAUSES_MS = [500, 2_000, 8_000];

export interface TouchedReading extends Pick<
  WalRowsPage,
  'tables' | 'sinceMs' | 'markersUntilMs' | 'futureFromMs' | 'sums'
> {
  ctx: StepContext;
  cluster: HBaseCluster;
  /** What one page has of a table; the next page of the WAL waits for it. A row may come again. */
  take(touched: WalRows['tables'][number]): Promise<void>;
}

/** Every row that the entries of these WALs touch, page by page, several WALs at once. */
export async function readTouched({
  wals,
  ...reading
}: TouchedReading & { wals: readonly WindowWal[] }): Promise<void> {
  await inParallel({ items: wals, limit: WALS_AT_ONCE }, (wal) => readWal(reading, wal));
}

/** @returns the last page's `tail`. */
export async function readWal(reading: TouchedReading, wal: WindowWal): Promise<string | undefined> {
  const { tables, sinceMs, markersUntilMs, futureFromMs, sums } = reading;
  const { path: uri = '', bytes } = wal;
  const question = { uri, bytes, tables, sinceMs, markersUntilMs, futureFromMs, sums, limit: PAGE_ROWS };
  for (let fromEntry = 0; ;) {
    const page = await readPage(reading, wal, { ...question, fromEntry });
    for (const touched of page.tables) await reading.take(touched);
    if (page.nextEntry === undefined) return page.tail;
    fromEntry = page.nextEntry;
  }
}

/** A connection that was lost says nothing about the WAL, and one failure of the file system says too little to give it up. */
async function readPage({ ctx, cluster }: TouchedReading, wal: WindowWal, page: WalRowsPage): Promise<WalRows> {
  for (let failures = 0; ; failures += 1) {
    ctx.signal.throwIfAborted();
    try {
      return await cluster.readWalRows(page);
    } catch (error) {
      if (!(error instanceof Failure && ['hbase.failed', 'hdfs.failed'].includes(error.code))) throw error;
      const pauseMs = RETRY_PAUSES_MS[failures];
      if (pauseMs === undefined) throw toUnreadable(cluster, wal, error.message);
      await ctx.sleep(pauseMs);
    }
  }
}
