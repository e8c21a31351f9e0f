import type { CheckCellsInput, CheckedCells } from '../../../../workflows/contract/backup/restore.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import { plural } from '../../../../workflows/contract/quantities.ts';
import { FileReading, type Page } from '../../../backup/compare/file-reading.ts';
import { toIgnoreBefore } from '../../../comparing/comparison.ts';
import { type DigestedRange, type ReadPage, readPages } from '../../../comparing/content-digest.ts';
import { readNewestClockMs } from '../../../facts/read-clocks.ts';
import type { SnapshotDescription } from '../../../hbase/backup-verbs.ts';
import type { HBaseCluster, RangeDigest } from '../../../hbase/cluster.ts';
import { inParallel } from '../../../in-parallel.ts';
import { defineActivity, openSide, type StepWorld } from '../../../step/define-step.ts';

const REGIONS_AT_ONCE = 4;
/**
 * A page that differs is read up to this many times, since a cell can expire between the read from the files and the
 * read from the servers.
 */
const MAX_READS_OF_PAGE = 5;

/**
 * Checks that the region servers return, from a trial clone of the snapshot, the same cells that the imported files
 * hold.
 */
export const checkCells = defineActivity({
  name: 'checkCells',
  on: ({ run }) => run.source,
  plan: ({ scratch, rowsPerRegion }) => ({
    command: `scan ${rowsPerRegion === undefined ? 'all rows' : `${rowsPerRegion} rows of each region`} of ${scratch}, and read them from its files`,
    undo: 'none needed: the links for the reading are removed',
    doneWhen: 'both have the same cells',
  }),
  run: check,
});

async function check(input: CheckCellsInput, world: StepWorld): Promise<CheckedCells> {
  const { run, table, snapshot, rowsPerRegion } = input;
  const side = await openSide(run, world);
  const description = await side.cluster.describeSnapshot({ name: snapshot });
  if (!description)
    throw new Failure('hbase.not-found', `Snapshot ${snapshot} of ${table} does not exist any more.`, { table });
  const files = new FileReading(side, { runId: run.runId, snapshot });
  const ignoreBeforeMs = toIgnoreBefore(description, await readNewestClockMs(side.cluster));
  const clone = { input, cluster: side.cluster, description, files, ignoreBeforeMs, ctx: world.ctx };
  const pages = (
    await inParallel({ items: description.regions, limit: REGIONS_AT_ONCE }, (region) => checkRegion(clone, region))
  ).flat();
  await files.close();
  return {
    rows: pages.reduce((sum, { rows }) => sum + rows, 0),
    cells: pages.reduce((sum, { cells }) => sum + cells, 0),
    ...(rowsPerRegion !== undefined && { rowsPerRegion }),
    ...(files.whyUnread !== undefined && { whyNotCompared: files.whyUnread }),
  };
}

interface Clone extends Pick<StepWorld, 'ctx'> {
  input: CheckCellsInput;
  cluster: HBaseCluster;
  description: SnapshotDescription;
  files: FileReading;
  /** The clone has a TTL, but the files are read without one. So cells that have expired, or soon will, are ignored. */
  ignoreBeforeMs: Page['ignoreBeforeMs'];
}

async function checkRegion(clone: Clone, region: DigestedRange): Promise<RangeDigest[]> {
  const { input, ctx } = clone;
  const read: ReadPage = async (range) => {
    ctx.signal.throwIfAborted();
    const page = await checkPage(clone, range);
    ctx.progress({ phase: 'comparing', table: input.table });
    return page;
  };
  if (input.rowsPerRegion === undefined) return readPages(region, read);
  return [await read({ startRow: region.startKey, stopRow: region.endKey, limit: input.rowsPerRegion })];
}

async function checkPage(clone: Clone, range: Page): Promise<RangeDigest> {
  const { input, cluster, description, files } = clone;
  for (let reads = 1; ; reads += 1) {
    const startedMs = clone.ctx.nowMs();
    const page = { ...range, ignoreBeforeMs: clone.ignoreBeforeMs };
    // Read the files first: a damaged block fails at once there, while a client of the servers retries for minutes.
    const stored = await files.read(page);
    const served = await cluster.digestRange({ ...page, table: input.scratch });
    if (stored === undefined || stored.digest === served.digest) return served;
    if (reads === MAX_READS_OF_PAGE) throw toDiffers(input, { served, stored });
    // Also leave out what expires during the next two reads, if they take twice as long.
    const readingMs = 2 * (clone.ctx.nowMs() - startedMs);
    clone.ignoreBeforeMs = toIgnoreBefore(description, (await readNewestClockMs(cluster)) + readingMs);
  }
}

function toDiffers(
  { run, table }: CheckCellsInput,
  { served, stored }: Record<'served' | 'stored', RangeDigest>,
): Failure {
  const message =
    `A clone of ${table} on ${run.source} shows other cells than its files hold: ${plural(served.cells, 'cell')} in ${plural(served.rows, 'row')}, ` +
    `where the files have ${stored.cells} in ${stored.rows}. No table was changed. To restore it all the same, set "compare": "after" (--compare after).`;
  return new Failure('restore.differs', message, { cluster: run.source, table });
}
