import type { StepContext } from '../../../step/context.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import { digestOf } from '../../../digest.ts';
import type { WalReader, WalRows, WalRowsPage } from '../../../hbase/backup-verbs.ts';
import type { HBaseCluster } from '../../../hbase/cluster.ts';
import { inParallel } from '../../../in-parallel.ts';
import { toUnreadable, type WindowWal } from './window-wals.ts';
import { getCallsAtOnce } from '../../../step/batching.ts';

/** The number of WALs that each gateway reads concurrently. */
const WALS_AT_ONCE = 4;
/** A smaller WAL is not worth sending to an agent on another gateway. */
const DEALT_BYTES = 4 * 1024 ** 2;
/** Small WALs up to this total size may be requested all at once, since their rows fit into memory. */
const MAX_JOINED_BYTES = 64 * 1024 ** 2;
/** The maximum number of rows in one reply of the agent, which keeps the reply at a few MB. */
const PAGE_ROWS = 20_000;
/** These pauses are long enough for a DataNode restart or a NameNode failover. */
const RETRY_PAUSES_MS = [500, 2_000, 8_000];

export interface TouchedReading extends Pick<
  WalRowsPage,
  'tables' | 'sinceMs' | 'markersUntilMs' | 'futureFromMs' | 'sums' | 'closedAtMs' | 'withIds' | 'counted' | 'only'
> {
  ctx: StepContext;
  cluster: HBaseCluster;
  /**
   * Receives one table's part of a page, and is awaited before the WAL's next page is read. A row may appear
   * repeatedly.
   */
  take(touched: WalRows['tables'][number]): Promise<void>;
}

/** Reads every row that these WALs touch, page by page, and several WALs concurrently. */
export async function readTouched({
  wals,
  ...reading
}: TouchedReading & { wals: readonly WindowWal[] }): Promise<void> {
  const limit = await countWalsAtOnce(reading.cluster, wals);
  await inParallel({ items: wals, limit }, (wal) => readWal(reading, wal));
}

export async function countWalsAtOnce(cluster: HBaseCluster, wals: readonly WindowWal[]): Promise<number> {
  if (
    wals.every(({ bytes }) => bytes < DEALT_BYTES) &&
    wals.reduce((sum, { bytes }) => sum + bytes, 0) <= MAX_JOINED_BYTES
  )
    return getCallsAtOnce(cluster, WALS_AT_ONCE);
  const others = wals.some(({ bytes }) => bytes >= DEALT_BYTES) ? await cluster.listWalReaders() : [];
  return WALS_AT_ONCE * (1 + others.length);
}

/** @returns the last page's `tail`. */
export async function readWal(reading: TouchedReading, wal: WindowWal): Promise<string | undefined> {
  const { tables, sinceMs, markersUntilMs, futureFromMs, sums, closedAtMs, withIds, counted, only } = reading;
  const wanted = { tables, sinceMs, markersUntilMs, futureFromMs, sums, closedAtMs, withIds, counted, only };
  const question = { ...wanted, uri: wal.path ?? '', bytes: wal.bytes, limit: PAGE_ROWS };
  let reader = await chooseReader(reading.cluster, wal);
  for (let fromEntry = 0; ;) {
    const asked = { ...question, fromEntry };
    const dealt = reader && (await readDealtPage(reading, reader, asked));
    if (!dealt) reader = undefined;
    const page = dealt ?? (await readPage(reading, wal, asked));
    for (const touched of page.tables) await reading.take(touched);
    if (page.nextEntry === undefined) return page.tail;
    fromEntry = page.nextEntry;
  }
}

/**
 * Distributes the WALs over all gateways.
 *
 * @returns undefined for the cluster's current gateway.
 */
async function chooseReader(cluster: HBaseCluster, { name, bytes }: WindowWal): Promise<WalReader | undefined> {
  const others = bytes < DEALT_BYTES ? [] : await cluster.listWalReaders();
  return others[Number.parseInt(digestOf(name).slice(0, 8), 16) % (others.length + 1)];
}

/** @returns undefined after a failure. The cluster's current gateway then continues from this page. */
async function readDealtPage(
  { ctx, cluster }: TouchedReading,
  reader: WalReader,
  page: WalRowsPage,
): Promise<WalRows | undefined> {
  try {
    return await reader.readWalRows(page);
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof Failure)) throw error;
    ctx.log(`${cluster.name}: the gateway ${reader.host} reads no WALs for now: ${error.message}`);
    return undefined;
  }
}

/**
 * Retries file system failures before it declares the WAL unreadable. A lost connection says nothing about the WAL, so
 * that error is rethrown.
 */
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
