/**
 * Plans a compare by files: up to which time it proves the table equal, which files it covers, and which of them both
 * clusters have in common. All attempts use the same stored plan (H97).
 */
import { canReadUntil, onlyCellsSince } from '../../../comparing/digest-plan.ts';
import { compareWhole } from '../../../comparing/compare-ranges.ts';
import type { Comparison, Tally } from '../../../comparing/comparison.ts';
import { digestOf } from '../../../digest.ts';
import { findWhyNotOfSchemas, NotByFiles } from './file-rules.ts';
import { type TakenSnapshot, takeSnapshots } from './file-snapshots.ts';
import { type FilesCompare, keepFirst } from './files-compare.ts';
import { type ComparedFamily, planRanges } from './plan-ranges.ts';
import type { Decoding } from './range-tasks.ts';
import { findSameFiles } from './same-files.ts';

/** The pauses before the newer cells are compared again, if too many rows differed. */
const LAG_PAUSES_MS = [15_000, 30_000, 60_000, 120_000];

export type FilesStart = Omit<Decoding, 'ranges'>;

export interface FilesPlan extends Decoding {
  /** The result of comparing the cells with timestamps from `untilMs` on through the region servers. */
  newer?: Tally | undefined;
  hashedPaths: string[];
  /** The number of cells in the source's files. */
  storedCells: number;
}

/** Chooses the time up to which the compare proves the table equal. Store it before either snapshot is taken. */
export async function chooseStart({ comparison }: FilesCompare): Promise<FilesStart> {
  const { provenUntilMs } = comparison;
  return { provenUntilMs, ...((await canReadUntil(comparison)) && { untilMs: provenUntilMs }) };
}

/** @throws NotByFiles */
export async function planFiles(compare: FilesCompare, start: FilesStart): Promise<FilesPlan> {
  const { comparison, repeatedSinceMs } = compare;
  const { source, target } = await takeSnapshots(compare);
  const why = findWhyNotOfSchemas([source.description, target.description], comparison.table.leftOut);
  if (why !== undefined) throw new NotByFiles(why);
  const regions = { source: source.regions, target: target.regions };
  const { untilMs } = start;
  // Compare the cells from `untilMs` on through the servers, and only after the snapshots. A snapshot's flush resets
  // HBase's counter of writes without WAL (HB102). So only this read notices such a write just before the snapshot.
  const newer =
    untilMs === undefined
      ? undefined
      : await keepFirst(compare, `newer-${digestOf(regions).slice(0, 32)}`, () =>
          compareUntilLagPasses(comparison, untilMs),
        );
  const listings = { regions, families: listFamilies(compare, source) };
  const { hashedPaths, ...known } = await findSameFiles(compare, listings);
  const storedCells = [...known.facts.source.values()].reduce((sum, { cells }) => sum + cells, 0);
  return { ...start, ranges: planRanges({ ...listings, ...known, repeatedSinceMs }), newer, hashedPaths, storedCells };
}

/**
 * The flushes of the snapshots can make replication lag, so that more rows differ than can be kept for a recheck. Such a
 * result is not usable. It is cheap to repeat now, but not after hours of decoding, when far more cells are newer.
 */
async function compareUntilLagPasses(comparison: Comparison, untilMs: number): Promise<Tally> {
  const newer = onlyCellsSince(comparison, untilMs);
  let tally = await compareWhole(newer);
  for (const pauseMs of LAG_PAUSES_MS) {
    if (tally.moreSuspects === 0) break;
    await comparison.ctx.sleep(pauseMs);
    tally = await compareWhole(newer);
  }
  return tally;
}

function listFamilies({ comparison }: FilesCompare, { description }: TakenSnapshot): ComparedFamily[] {
  const { expiring = {} } = comparison.bounds().source;
  return description.families
    .filter(({ name }) => comparison.table.leftOut?.includes(name) !== true)
    .map(({ name, maxVersions, minVersions }) => ({
      name,
      maxVersions,
      fromMs: minVersions > 0 ? 0 : (expiring[name]?.beforeMs ?? 0),
    }));
}
