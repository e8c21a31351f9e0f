/**
 * Store files that are added or removed by hand leave no WAL entry (H53). So each proof lists the files, and the next
 * proof checks that WAL markers explain every change.
 */
import { Failure } from '../../../../workflows/contract/failure.ts';
import type { TableName } from '../../../../workflows/contract/names.ts';
import { type RunRef, type Side, sidesOf } from '../../../../workflows/contract/run.ts';
import { type Comparison, emptyTally, sumTallies, type Tally } from '../../../comparing/comparison.ts';
import { type ClockBounds, readClockBounds } from '../../../facts/read-clocks.ts';
import type { FileEvent } from '../../../hbase/backup-verbs.ts';
import type { HBaseCluster } from '../../../hbase/cluster.ts';
import type { RegionFiles } from '../../../hbase/table-verbs.ts';
import { inParallel } from '../../../in-parallel.ts';
import { encodePathName } from '../../../run-record/record-paths.ts';
import type { RunRecord } from '../../../run-record/run-record.ts';
import { openSide, type StepWorld } from '../../../step/define-step.ts';
import { compareRegions } from '../rows/compare-listed.ts';
import { readTouched } from '../wals/read-touched.ts';
import type { WindowSide } from '../wals/retaining-peers.ts';
import { listWindowWals } from '../wals/window-wals.ts';
import { findUnexplainedRegions, type ProvenFiles, toProvenRegions } from './judge-store-files.ts';

const TABLES_AT_ONCE = 8;

/**
 * Lists a table's files before its whole compare. A retry keeps the first attempt's listing, since it may also reuse
 * that attempt's compare jobs.
 *
 * @returns a function that stores the listing as the start of the window that begins at `provenUntilMs`.
 */
export async function listBeforeCompare(
  { run, table, proof }: { run: RunRef; table: TableName; proof: string },
  world: StepWorld,
): Promise<(provenUntilMs: number) => Promise<void>> {
  const listOn = async (side: Side) => {
    const place = { ...(await openSide(run, world, side)), table };
    await keepFilesNow(place, proof);
    return { place, first: await readProvenFiles(place, proof) };
  };
  const sides = await Promise.all(sidesOf(run).map(listOn));
  return async (provenUntilMs) => {
    for (const { place, first } of sides) if (first) await keepProvenFiles(place, provenUntilMs, first);
  };
}

/** Lists a table's files and stores the listing, unless one with this name already exists. */
export async function keepFilesNow(
  place: TableOnSide,
  name: number | string,
  state: Pick<ProvenFiles, 'wasFenced'> = {},
): Promise<void> {
  const listed = await place.cluster.listStoreFiles(place.table);
  requireNoFileMissing(place, listed);
  if (listed === undefined) return;
  const listedAt = await readClockBounds(place.cluster);
  await keepProvenFiles(place, name, { listedAt, regions: toProvenRegions(listed), ...state });
}

/** The files of all tables on one cluster, after a window has closed. */
export interface WindowFiles {
  side: WindowSide;
  listedAt: ClockBounds;
  listed: Map<TableName, RegionFiles[] | undefined>;
  /** The markers in the WALs between the end of the window and the listing. They are read once, and only on demand. */
  readLaterEvents(table: TableName): Promise<FileEvent[]>;
}

export async function listAfterWindow(
  side: WindowSide,
  { tables, next, world }: { tables: TableName[]; next: number; world: StepWorld },
): Promise<WindowFiles> {
  const listed = await inParallel(
    { items: tables, limit: TABLES_AT_ONCE },
    async (table) => [table, await side.cluster.listStoreFiles(table)] as const,
  );
  const listedAt = await readClockBounds(side.cluster);
  const reading = { tables, next, untilMs: listedAt.newestMs, world };
  let later: Promise<Map<TableName, FileEvent[]>> | undefined;
  return {
    side,
    listedAt,
    listed: new Map(listed),
    readLaterEvents: async (table) => (await (later ??= readEvents(side, reading))).get(table) ?? [],
  };
}

/**
 * Reads only the markers up to the listing. Later markers cannot explain the listed files, and a busy cluster writes
 * gigabytes of WALs while the window is compared.
 */
async function readEvents(
  side: WindowSide,
  { tables, next, untilMs, world }: { tables: TableName[]; next: number; untilMs: number; world: StepWorld },
): Promise<Map<TableName, FileEvent[]>> {
  const events = new Map(tables.map((table): [TableName, FileEvent[]] => [table, []]));
  const wals = await listWindowWals(side, { window: { held: next }, world });
  await readTouched({
    ctx: world.ctx,
    cluster: side.cluster,
    wals: wals.filter(({ startedMs }) => startedMs <= untilMs),
    tables,
    sinceMs: 0,
    markersUntilMs: untilMs,
    take: async ({ table, fileEvents }) => void events.get(table)?.push(...fileEvents),
  });
  return events;
}

export interface TableWindow {
  comparison: Comparison;
  /** The end of the table's last proof. */
  sinceMs: number;
  fileEvents: Partial<Record<Side, FileEvent[]>>;
}

/**
 * Compares the regions whose files have changed without a marker that explains it, and stores the listings for the next
 * window. A proof from an older release has no listing, so its first window compares nothing and only stores one.
 */
export async function compareChangedRegions(window: TableWindow, sides: readonly WindowFiles[]): Promise<Tally> {
  const tallies: Tally[] = [];
  for (const files of sides) tallies.push(await compareOnSide(window, files));
  return sumTallies(tallies);
}

async function compareOnSide({ comparison, sinceMs, fileEvents }: TableWindow, files: WindowFiles): Promise<Tally> {
  const { side, cluster, record } = files.side;
  const place = { cluster, record, table: comparison.table.table };
  const listed = files.listed.get(place.table);
  if (listed === undefined) return emptyTally();
  requireNoFileMissing(place, listed);
  const proven = await readProvenFiles(place, sinceMs);
  const events = fileEvents[side] ?? [];
  let regions = proven ? findUnexplainedRegions({ proven, events, listed }) : [];
  if (proven && regions.length > 0) {
    // Judge again with later markers. A flush between the end of the window and the listing has changed the listed
    // files, but its marker is in the next window's WALs.
    regions = findUnexplainedRegions({ proven, events, listed, laterEvents: await files.readLaterEvents(place.table) });
  }
  if (regions.length > 0) {
    const why = 'store files have changed without a flush or a compaction';
    comparison.ctx.log(`${cluster.name}: ${place.table}: comparing the regions ${regions.join(', ')} whole: ${why}`);
  }
  const tally = regions.length === 0 ? emptyTally() : await compareRegions(comparison, { cluster, regions });
  await removeProvenFiles(place, { except: sinceMs });
  const next = { listedAt: files.listedAt, regions: toProvenRegions(listed, { proven, events }) };
  await keepProvenFiles(place, comparison.provenUntilMs, next);
  return tally;
}

/** One table on one cluster of a run. */
export interface TableOnSide {
  cluster: HBaseCluster;
  record: RunRecord;
  table: TableName;
}

/**
 * The run record has one listing for each verdict, named by the verdict's `provenUntilMs`. The workflow passes that
 * time when it asks for the next window, so the listing of an attempt whose result was lost is never used.
 */
async function readProvenFiles(place: TableOnSide, name: number | string): Promise<ProvenFiles | undefined> {
  const content = await place.cluster.files.read(toPath(place, name));
  return content === undefined ? undefined : (JSON.parse(content) as ProvenFiles);
}

/** Never overwrites an existing listing of this name. */
async function keepProvenFiles(place: TableOnSide, name: number | string, files: ProvenFiles): Promise<void> {
  await place.cluster.files.create(toPath(place, name), JSON.stringify(files), { within: place.record.folder });
}

/** Removes old listings, since a standing replication adds one every hour for years. */
async function removeProvenFiles(place: TableOnSide, { except }: { except: number }): Promise<void> {
  const { files } = place.cluster;
  const folder = place.record.storeFilesPath(place.table);
  const paths = (await files.list(folder)).map(({ name }) => `${folder}/${name}`);
  for (const path of paths) if (path !== toPath(place, except)) await files.remove(path);
}

/**
 * A region serves a deleted file from its cache until it reopens, so no row compare can be trusted if a file is
 * missing.
 *
 * @throws Failure `verify.file-missing`
 */
function requireNoFileMissing({ cluster, table }: TableOnSide, listed: readonly RegionFiles[] = []): void {
  const [first, ...others] = listed.flatMap(({ missing }) => missing);
  if (first === undefined) return;
  const more = others.length === 0 ? '' : ` The same is true of ${others.length} more.`;
  const message = `${cluster.name}: ${table} reads the store file ${first}, which does not exist any more.${more}`;
  throw new Failure('verify.file-missing', message, { cluster: cluster.name, table });
}

function toPath({ record, table }: TableOnSide, name: number | string): string {
  return `${record.storeFilesPath(table)}/${encodePathName(String(name))}.json`;
}
