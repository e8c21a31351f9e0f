import type { RunRecord } from '../run-record/run-record.ts';
import type { CellBounds } from '../hbase/cluster.ts';
import { compareWhole } from './compare-ranges.ts';
import { type Comparison, listRanges, raiseBounds, type Tally } from './comparison.ts';
import type { KeyRange, NamedRange } from './key-ranges.ts';
import { type RangesToRead, toTasksPerMapper } from './range-digests.ts';

/** What the jobs of both clusters read. It is stored on the source, so that another worker builds identical jobs. */
export interface DigestPass extends Omit<CellBounds, 'beforeMs'> {
  ranges: NamedRange[];
  /**
   * The jobs read only cells with an older timestamp, so that concurrent writes make no difference. The agents compare
   * the newer cells. If absent, the jobs read all cells.
   */
  untilMs?: number;
  /** Absent in plans of 0.5.0 and before. */
  tasksPerMapper?: number;
}

/** The first pass, which reads the whole table. */
export interface DigestPlan extends DigestPass {
  /** The time up to which the compare is valid, as set by the attempt that made the plan. Retries keep it. */
  provenUntilMs: number;
  /**
   * The rows that differed in cells newer than `untilMs`. They are found before the jobs start, since hours later the
   * agents would have far more new cells to read. Absent in plans of 0.3.0.
   */
  newer?: Suspects;
}

interface PassPlace extends Pick<RangesToRead, 'sizeBytes' | 'mappers'> {
  record: RunRecord;
  name: string;
  /** @default the whole table */
  only?: KeyRange[] | undefined;
}

type Suspects = Pick<Tally, 'suspects' | 'moreSuspects'>;

/**
 * A cell that is dated more than this far in the future shows that clients choose their own timestamps, for example in
 * nanoseconds.
 */
const FAR_AHEAD_MS = 24 * 3_600_000;

export function keepDigestPlan(comparison: Comparison, place: PassPlace): Promise<DigestPlan> {
  return place.record.keepFirst(place.name, async () => {
    const { provenUntilMs } = comparison;
    const ranges = place.only ?? (await listRanges(comparison));
    // The compare may have begun hours ago with the files. The agents must not be left with all writes since then.
    const canBound = (await canReadUntil(comparison)) && !(await mayHaveMaxTimestamp(comparison));
    const untilMs = canBound ? toPresentMs(comparison) : undefined;
    const pass = toPass(comparison, place, { ranges, untilMs });
    return { ...pass, provenUntilMs, newer: await compareNewerCells(comparison, pass.untilMs) };
  });
}

/**
 * Plans a later pass, which reads cells up to the present instead of up to the first pass's `untilMs`. A scan up to the
 * old limit would return versions that clients have overwritten since, but only on a side that has not compacted them
 * away. The sides would then differ again. Cells with timestamps beyond the present are not read, since the agents have
 * already compared them.
 */
export function keepLaterPass(
  comparison: Comparison,
  place: PassPlace,
  { ranges, first }: { ranges: KeyRange[]; first: Pick<DigestPass, 'untilMs'> },
): Promise<DigestPass> {
  const untilMs = first.untilMs === undefined ? undefined : Math.max(first.untilMs, toPresentMs(comparison));
  return place.record.keepFirst(place.name, async () => toPass(comparison, place, { ranges, untilMs }));
}

/** Neither the jobs' time range nor that of the agents would include such a cell (HB271). */
async function mayHaveMaxTimestamp({ source, target, table, targetTable }: Comparison): Promise<boolean> {
  const found = await Promise.all([source.mayHaveMaxTimestamp(table.table), target.mayHaveMaxTimestamp(targetTable)]);
  return found.includes(true);
}

/** The present time on the slowest clock of both clusters. */
function toPresentMs({ ctx, provenUntilMs, startedMs }: Comparison): number {
  return Math.round(provenUntilMs + ctx.nowMs() - startedMs);
}

function toPass(
  comparison: Comparison,
  place: PassPlace,
  wanted: { ranges: KeyRange[]; untilMs: number | undefined },
): DigestPass {
  // The source's bounds serve both sides: a table whose families are renamed is never compared by jobs.
  const { beforeMs = Infinity, ...bounds } = comparison.bounds().source;
  const ranges = wanted.ranges.map((range, at) => ({ name: `range-${at}`, ...range }));
  const untilMs = Math.min(beforeMs, wanted.untilMs ?? Infinity);
  const tasksPerMapper = toTasksPerMapper(ranges.length, place);
  return { ranges, tasksPerMapper, ...(untilMs !== Infinity && { untilMs }), ...bounds };
}

/**
 * Returns the rows that differ in cells newer than `untilMs`. It uses the result that is stored in the plan, unless so
 * many rows differed that some were only counted. Rows without keys cannot be rechecked, so every retry would fail on
 * the stored count, although replication may only have lagged. In that case the newer cells are compared again.
 */
export async function readNewerSuspects(
  comparison: Comparison,
  { untilMs, newer }: { untilMs?: number | undefined; newer?: Suspects | undefined },
): Promise<Suspects> {
  if (newer?.moreSuspects === 0) return { suspects: newer.suspects, moreSuspects: 0 };
  return compareNewerCells(comparison, untilMs);
}

async function compareNewerCells(comparison: Comparison, untilMs: number | undefined): Promise<Suspects> {
  if (untilMs === undefined) return { suspects: [], moreSuspects: 0 };
  const { suspects, moreSuspects } = await compareWhole(onlyCellsSince(comparison, untilMs));
  return { suspects, moreSuspects };
}

/** The same table and level, but only cells from `fromMs` on; store files without such a cell are not opened. */
export function onlyCellsSince(comparison: Comparison, fromMs: number): Comparison {
  const since = ({ ignoreBeforeMs, ...bounds }: CellBounds): CellBounds => ({
    ...bounds,
    ignoreBeforeMs: raiseBounds(comparison.table.families, { bounds: ignoreBeforeMs, fromMs }),
  });
  const bounds: Comparison['bounds'] = () => {
    const { source, target } = comparison.bounds();
    return { source: since(source), target: since(target) };
  };
  return { ...comparison, bounds };
}

/**
 * Whether the jobs can be limited to cells older than a given time, which leaves the newer cells to the agents. A scan
 * with that limit returns versions that a newer put has replaced, but does so on both sides. The limit is not used:
 * - if a family has KEEP_DELETED_CELLS, since the scan then also returns cells that a newer delete has hidden (HB89);
 * - if timestamps are far in the future, since most cells would then be left to the agents.
 */
export async function canReadUntil(comparison: Comparison): Promise<boolean> {
  const { source, target, table, targetTable, provenUntilMs } = comparison;
  const ahead = onlyCellsSince(comparison, provenUntilMs + FAR_AHEAD_MS).bounds();
  const sides = await Promise.all(
    [
      { side: source, name: table.table, bounds: ahead.source },
      { side: target, name: targetTable, bounds: ahead.target },
    ].map(async ({ side, name, bounds }) => {
      const description = await side.readTable(name);
      const keepsDeleted = description?.families.some(({ keepDeletedCells }) => !/^(FALSE)?$/i.test(keepDeletedCells));
      const page = await side.digestRange({ table: name, startRow: '', stopRow: '', limit: 1, ...bounds });
      return keepsDeleted !== true && page.rows === 0;
    }),
  );
  return !sides.includes(false);
}
