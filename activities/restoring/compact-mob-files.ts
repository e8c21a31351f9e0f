import { Failure } from '../../workflows/contract/failure.ts';
import type { FamilyName, TableName } from '../../workflows/contract/names.ts';
import { formatDuration } from '../../workflows/contract/quantities.ts';
import { digestOf } from '../digest.ts';
import type { HBaseCluster, RegionInfo } from '../hbase/cluster.ts';
import { inParallel } from '../in-parallel.ts';
import type { StepContext } from '../step/context.ts';
import { waitUntil } from '../step/wait-until.ts';
import type { MobMarkers } from './mob-markers.ts';

const STORES_AT_ONCE = 4;
const MAX_PAUSE_MS = 30_000;
/**
 * The step fails if a store still needs its snapshot's MOB files after this many compactions. One may not be enough:
 * the step also counts compactions that HBase starts by itself, and those do not rewrite the MOB values.
 */
const MAX_COMPACTIONS = 5;
/**
 * HBase does not report a failed compaction. So after this many requests without a result, the store is checked for
 * delete markers that make compactions fail (HB166).
 */
const FRUITLESS_REQUESTS = 4;
/**
 * How long the step waits if no compaction of the table runs or ends. A server may have compactions switched off, or
 * just a long queue. So after this time the step fails and waits for a retry, but the run goes on.
 */
const IDLE_LIMIT_MS = 10 * 60_000;

interface Rewriting {
  cluster: HBaseCluster;
  table: TableName;
  families: FamilyName[];
  markers?: MobMarkers;
  /** Keyed by region and family. The daughters of a split have new names, so they start again. */
  stores: Map<string, StoreProgress>;
}

interface StoreProgress {
  /**
   * The cells of all rows before this one refer to MOB files that their own region has written. Undefined once the
   * whole store is done.
   */
  nextRow: string | undefined;
  /** The files of the region when a compaction was last asked for. */
  askedWith?: string[];
  compactions: number;
  /** The number of requests that found the region idle and its files unchanged. */
  fruitless: number;
  /** The region was compacting when it was last asked. */
  isBusy?: boolean;
}

const toPauseMs = (pollNumber: number): number => Math.min(pollNumber * 500, MAX_PAUSE_MS);

/**
 * Compacts the MOB families of a table until each cell names a file that its own region has written (H60).
 *
 * @returns whether a compaction was needed.
 */
export async function compactUntilOwn(wanted: Omit<Rewriting, 'stores'>, ctx: StepContext): Promise<boolean> {
  const rewriting: Rewriting = { ...wanted, stores: new Map() };
  const { cluster, table, families } = rewriting;
  let moved = { state: '', atMs: ctx.nowMs() };
  return waitUntil<boolean>({ ctx, everyMs: toPauseMs }, async (pollNumber) => {
    const [regions, listed = []] = await Promise.all([cluster.listRegions(table), cluster.listStoreFiles(table)]);
    const files = new Map(listed.map((one) => [one.region, one.files ?? []]));
    const stores = regions.flatMap((region) =>
      families.map((family) => ({ region, family, files: files.get(region.encodedName) ?? [] })),
    );
    const areOwn = await inParallel({ items: stores, limit: STORES_AT_ONCE }, (store) => advance(rewriting, store));
    const done = areOwn.filter(Boolean).length;
    if (done === stores.length) return { found: pollNumber > 1 };
    const state = digestOf([done, [...files]]);
    const isBusy = [...rewriting.stores.values()].some((store) => store.nextRow !== undefined && store.isBusy === true);
    if (isBusy || state !== moved.state) moved = { state, atMs: ctx.nowMs() };
    if (ctx.nowMs() - moved.atMs > IDLE_LIMIT_MS) throw toNeverBegun(cluster, table);
    const missing = `waiting for major compactions of ${table} on ${cluster.name}, which write its MOB files`;
    return { missing, table, done, total: stores.length };
  });
}

/** @returns true when all cells of the store have their own files. Otherwise it asks for a compaction. */
async function advance(
  { cluster, table, families, markers, stores }: Rewriting,
  { region, family, files }: { region: RegionInfo; family: FamilyName; files: string[] },
): Promise<boolean> {
  const store = { table, region: region.encodedName, family };
  const key = `${store.region}/${family}`;
  const progress = stores.getOrInsert(key, { nextRow: region.startKey, compactions: 0, fruitless: 0 });
  while (progress.nextRow !== undefined) {
    if (!region.online) return false;
    const page = await cluster.findBorrowedMobCell({ ...store, startRow: progress.nextRow, stopRow: region.endKey });
    progress.nextRow = page.nextRow;
    if (!page.isBorrowed) continue;
    // A compaction has happened if a file has gone since the last request. `files` covers all families of the region,
    // so the limit below is multiplied by their number.
    if (progress.askedWith?.some((file) => !files.includes(file))) progress.compactions += 1;
    else if (progress.isBusy === false && ++progress.fruitless === FRUITLESS_REQUESTS)
      await markers?.release(region, family);
    if (progress.compactions >= MAX_COMPACTIONS * families.length) throw toNotRewritten(cluster, table);
    progress.askedWith = files;
    progress.isBusy = await cluster.compactFamily(store);
    return false;
  }
  return true;
}

function toNotRewritten({ name }: HBaseCluster, table: TableName): Failure {
  const message =
    `${table} on ${name} still reads MOB files of its snapshot after several compactions, and would lose them with it. ` +
    'With hbase.mob.compaction.type=optimized, HBase does not write large MOB files again.';
  return new Failure('hbase.refused', message, { cluster: name, table });
}

function toNeverBegun({ name }: HBaseCluster, table: TableName): Failure {
  const message =
    `No compaction of ${table} has begun on ${name} within ${formatDuration(IDLE_LIMIT_MS)}, so it still reads the MOB files of ` +
    'its snapshot. If compactions are switched off there, run `compaction_switch true`.';
  return new Failure('hbase.refused', message, { cluster: name, table });
}
