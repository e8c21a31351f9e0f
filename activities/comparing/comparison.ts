import type { ComparedTable } from '../../workflows/contract/comparing/compare-tables.ts';
import type { FamilyName, TableName } from '../../workflows/contract/names.ts';
import type { RunRef, Side } from '../../workflows/contract/run.ts';
import type { StepWorld } from '../step/define-step.ts';
import type { CellBounds, FamilyDescription, HBaseCluster, RowDigest, TableDescription } from '../hbase/cluster.ts';
import { WHOLE_FAMILY } from '../hbase/row-verbs.ts';
import type { StepContext } from '../step/context.ts';
import { clipRanges, type KeyRange, toKeyRanges } from './key-ranges.ts';
import { FOREVER_SECONDS } from '../hbase/table-verbs.ts';

/** Two tables to compare, usually with the same name on two clusters, and the rules for what counts as equal. */
export interface Comparison {
  ctx: StepContext;
  source: HBaseCluster;
  target: HBaseCluster;
  /** The table as the source has it. */
  table: ComparedTable;
  /** The table's name on the target. */
  targetTable: TableName;
  level: 'cells' | 'rows';
  startedMs: number;
  /**
   * Set during a write pause, when both sides may be read at the same time, instead of the target after the source.
   * That is safe if replication is drained, or if the rows that differ are compared again after the drain.
   */
  isFenced?: true;
  /** The ranges that an earlier attempt has found equal. */
  memory?: RangeMemory;
  /**
   * The time up to which the verdict is valid: the slowest clock of both clusters when the compare began. Any write
   * that is acknowledged later is logged at or after this time, so the next proof window starts here.
   */
  provenUntilMs: number;
  /**
   * Returns the limits that select the compared cells on each side. The limits move as cells expire, so use one result
   * for both sides of a read.
   */
  bounds(): Record<Side, CellBounds>;
}

/** Remembers finished ranges, so that a worker that takes over need not compare them again. */
export interface RangeMemory {
  recall(table: TableName, range: KeyRange): Tally | undefined;
  keep(table: TableName, range: KeyRange & { tally: Tally }): void;
}

/** The counts of both sides so far. */
export interface Tally {
  rowsSource: number;
  rowsTarget: number;
  cells: number;
  /** The keys of the suspects: rows that differed when they were first read, and have to be checked again. */
  suspects: string[];
  /** The number of further suspects, beyond those kept in memory. */
  moreSuspects: number;
}

/** Suspects beyond this number are only counted, and not judged row by row. */
export const MAX_SUSPECTS = 50_000;

/** The clocks of the servers of both clusters. */
export interface Clocks {
  oldestMs: number;
  newestMs: number;
  /** The worker's clock when the servers' clocks were read. */
  readAtMs: number;
}

interface ComparisonStart extends Pick<Comparison, 'table' | 'level'> {
  run: RunRef;
  targetTable?: TableName;
  /** Clocks that were read before the compare, and that several tables share. @default a new reading */
  clocks?: Clocks;
}

/**
 * Reads the servers' clocks from both masters. A master's reply is large, with the load of all regions, so a step
 * should read the clocks once for all its tables.
 */
export async function readBothClocks(run: RunRef, { ctx, deps }: StepWorld): Promise<Clocks> {
  const read = await Promise.all([run.source, run.target].map(async (name) => (await deps.cluster(name)).readClocks()));
  const clocks = read.flat().map(({ clockMs }) => clockMs);
  return { oldestMs: Math.min(...clocks), newestMs: Math.max(...clocks), readAtMs: ctx.nowMs() };
}

export async function startComparison(
  { run, table, level, targetTable, clocks }: ComparisonStart,
  world: StepWorld,
): Promise<Comparison> {
  const { ctx, deps } = world;
  const [source, target] = await Promise.all([deps.cluster(run.source), deps.cluster(run.target)]);
  const [{ oldestMs, newestMs, readAtMs }, retention] = await Promise.all([
    clocks ?? readBothClocks(run, world),
    readRetention({ source, target, table, targetTable: targetTable ?? table.table }),
  ]);
  return {
    ctx,
    source,
    target,
    table,
    targetTable: targetTable ?? table.table,
    level,
    startedMs: ctx.nowMs(),
    provenUntilMs: oldestMs,
    bounds: () => toBounds({ ...table, families: retention }, newestMs + ctx.nowMs() - readAtMs),
  };
}

/** A family, by its name on the source, with the settings that say for how long a reader sees its cells. */
type RetainedFamily = ComparedTable['families'][number] & { minVersions?: number };

/**
 * If both tables have got a longer TTL than the planned one, that is used: older cells would pass for expired. If they
 * differ in MIN_VERSIONS, the larger value is used, since a scan of that table returns that many versions at any age.
 */
async function readRetention({
  source,
  target,
  table,
  targetTable,
}: Pick<Comparison, 'source' | 'target' | 'table' | 'targetTable'>): Promise<readonly RetainedFamily[]> {
  if (!table.families.some(hasTtl)) return table.families;
  const [here, there] = await Promise.all([source.readTable(table.table), target.readTable(targetTable)]);
  const names = table.scope?.target?.names ?? {};
  return table.families.map(({ name, ttlSeconds }) => {
    const both = [findFamily(here, name), findFamily(there, names[name] ?? name)];
    return {
      name,
      ttlSeconds: Math.max(ttlSeconds, Math.min(...both.map((family) => family?.ttlSeconds ?? 0))),
      minVersions: Math.max(...both.map((family) => family?.minVersions ?? 0)),
    };
  });
}

const findFamily = (found: TableDescription | undefined, family: FamilyName): FamilyDescription | undefined =>
  found?.families.find(({ name }) => name === family);

const hasTtl = ({ ttlSeconds }: ComparedTable['families'][number]): boolean =>
  ttlSeconds > 0 && ttlSeconds < FOREVER_SECONDS;

/** Returns ranges along the source's region boundaries, clipped to the scope of the compare. */
export async function listRanges({ source, table }: Comparison): Promise<KeyRange[]> {
  return clipRanges(toKeyRanges(await source.listRegions(table.table)), table.scope ?? {});
}

export function emptyTally(): Tally {
  return { rowsSource: 0, rowsTarget: 0, cells: 0, suspects: [], moreSuspects: 0 };
}

export function sumTallies(tallies: readonly Tally[]): Tally {
  const suspects = [...new Set(tallies.flatMap((tally) => tally.suspects))];
  const sum = (pick: (tally: Tally) => number): number => tallies.reduce((total, tally) => total + pick(tally), 0);
  return {
    rowsSource: sum((tally) => tally.rowsSource),
    rowsTarget: sum((tally) => tally.rowsTarget),
    cells: sum((tally) => tally.cells),
    suspects: suspects.slice(0, MAX_SUSPECTS),
    moreSuspects: sum((tally) => tally.moreSuspects) + Math.max(0, suspects.length - MAX_SUSPECTS),
  };
}

/** Rows that are only on one side, or (by cells) not the same on both. Both lists are in the order of their keys. */
export function findDifferentRows(
  { onSource, onTarget }: { onSource: readonly RowDigest[]; onTarget: readonly RowDigest[] },
  level: Comparison['level'],
): string[] {
  const different: string[] = [];
  let at = 0;
  for (const ofSource of onSource) {
    let ofTarget = onTarget[at];
    for (; ofTarget !== undefined && ofTarget.row < ofSource.row; ofTarget = onTarget[(at += 1)])
      different.push(ofTarget.row);
    const isOnBoth = ofTarget?.row === ofSource.row;
    if (isOnBoth) at += 1;
    if (!isOnBoth || !isSameRow({ onSource: ofSource, onTarget: ofTarget }, level)) different.push(ofSource.row);
  }
  return [...different, ...onTarget.slice(at).map(({ row }) => row)];
}

export function isSameRow(
  { onSource, onTarget }: { onSource: RowDigest | undefined; onTarget: RowDigest | undefined },
  level: Comparison['level'],
): boolean {
  if (!onSource || !onTarget) return onSource === onTarget;
  return level === 'rows' || (onSource.digest === onTarget.digest && onSource.cells === onTarget.cells);
}

/**
 * Returns the limits on timestamps, versions and families that select the compared cells on each side.
 *
 * @param newestClockMs the current time on the fastest clock of both clusters.
 */
export function toBounds(
  table: Omit<ComparedTable, 'families'> & { families: readonly RetainedFamily[] },
  newestClockMs: number,
): Record<Side, CellBounds> {
  const { families, leftOut, scope = {} } = table;
  const { fromMs, toMs, versions, target } = scope;
  const expiresBefore = toIgnoreBefore(table, newestClockMs) ?? {};
  const onSide = (others: ComparedTable['leftOut'], names: Record<FamilyName, FamilyName> = {}): CellBounds => {
    const begins = fromMs === undefined ? [] : families.map(({ name }) => [names[name] ?? name, fromMs] as const);
    const ignored = [...begins, ...ignoreWhole(others)];
    const expiring = families
      .filter(hasTtl)
      .map(
        ({ name, minVersions = 0 }) => [names[name] ?? name, { beforeMs: expiresBefore[name]!, minVersions }] as const,
      );
    return {
      ...(ignored.length > 0 && { ignoreBeforeMs: Object.fromEntries(ignored) }),
      ...(expiring.length > 0 && { expiring: Object.fromEntries(expiring) }),
      ...(toMs !== undefined && { beforeMs: toMs }),
      ...(versions !== undefined && { versions }),
    };
  };
  if (target === undefined) return { source: onSide(leftOut), target: onSide(leftOut) };
  const isRenamed = Object.entries(target.names).some(([name, as]) => name !== as);
  return {
    source: { ...onSide(leftOut), ...(isRenamed && { familyNames: target.names }) },
    target: { ...onSide(target.leftOut, target.names), ...(isRenamed && { familyNames: {} }) },
  };
}

/** Makes a comparison include the ACL, the label and the TTL of each cell. */
export function withTags(comparison: Comparison): Comparison {
  const bounds: Comparison['bounds'] = () => {
    const { source, target } = comparison.bounds();
    return { source: { ...source, withTags: true }, target: { ...target, withTags: true } };
  };
  return { ...comparison, bounds };
}

/** Returns a lower bound of at least `fromMs` for every family. */
export function raiseBounds(
  families: ComparedTable['families'],
  { bounds = {}, fromMs }: { bounds?: Record<FamilyName, number> | undefined; fromMs: number },
): Record<FamilyName, number> {
  return { ...bounds, ...Object.fromEntries(families.map(({ name }) => [name, Math.max(fromMs, bounds[name] ?? 0)])) };
}

/** A reading of the clocks may be 6 s old, and the rest is for the two reads. */
const MARGIN_MS = 10_000;

/**
 * Returns, for each family with a TTL, the timestamp before which cells are not compared. That excludes cells that are
 * about to expire: their TTL can end between the two scans (HB62), and ends earlier on a server with a fast clock
 * (H18). The margin is ten seconds, or half of the TTL if that is less.
 *
 * @param newestClockMs the current time on the fastest clock of both clusters, by which cells expire first.
 */
export function toIgnoreBefore(
  { families }: Pick<ComparedTable, 'families'>,
  newestClockMs: number,
): Record<FamilyName, number> | undefined {
  const finite = families.filter(hasTtl);
  const bounds = finite.map(({ name, ttlSeconds }): [FamilyName, number] => {
    const ttlMs = ttlSeconds * 1_000;
    // A TTL can reach back before 1970, and HBase refuses a scan with a negative time.
    return [name, Math.max(0, Math.round(newestClockMs - ttlMs + Math.min(MARGIN_MS, ttlMs / 2)))];
  });
  return bounds.length === 0 ? undefined : Object.fromEntries(bounds);
}

function ignoreWhole(leftOut: ComparedTable['leftOut'] = []): [FamilyName, number][] {
  return leftOut.map((name) => [name, WHOLE_FAMILY]);
}
