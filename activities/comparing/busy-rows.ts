/**
 * Judges rows that clients write more often than replication ships, so that two reads never show them equal (H108).
 *
 * Each column is judged by itself, and once. One that rests is equal as soon as both sides show the same. For one that
 * keeps changing, a sample is kept of what one side shows. When the other side has got that far, it is read as of the
 * sample's timestamps, which shows the versions that it has overwritten since (HB89).
 */
import type { DifferentRow } from '../../workflows/contract/comparing/compare-tables.ts';
import type { Side } from '../../workflows/contract/run.ts';
import type { CellBounds } from '../hbase/cluster.ts';
import type { ColumnDigests, ColumnsDigestRequest } from '../hbase/row-verbs.ts';
import { inParallel } from '../in-parallel.ts';
import type { Comparison } from './comparison.ts';
import { type JudgeOptions, type RecheckRules, toPauseMs } from './recheck-rules.ts';

/** So many rows are judged together. One check of them takes about a second. */
const ROWS_AT_ONCE = 2_000;
/** Even for rows of any width, the reply then stays within a few MB. */
const ROWS_IN_REQUEST = 100;
const REQUESTS_AT_ONCE = 2;
const OTHER = { source: 'target', target: 'source' } as const;
const SIDES = ['source', 'target'] as const;

export interface JudgedBusyRows {
  different: DifferentRow[];
  /** The number of rows with a column that was neither seen equal, nor found different. */
  unjudged: number;
}

type Reading = Record<Side, ColumnDigests>;

interface BusyRow {
  row: string;
  last: Reading;
  beforeLast: Reading;
  /**
   * The groups of columns that have differed in every check. Each has, by side, the number of consecutive checks in
   * which it has not changed and replication was caught up.
   */
  open: Map<string, Record<Side, number>>;
  /** What each side has shown of open groups, and the other side has yet to confirm. */
  samples: Reading;
}

export async function judgeBusyRows(rows: readonly string[], options: JudgeOptions): Promise<JudgedBusyRows> {
  const { comparison, rules } = options;
  const { maxChecks, timeLimitMs } = rules.busy ?? { maxChecks: 0, timeLimitMs: 0 };
  const deadlineMs = comparison.ctx.nowMs() + timeLimitMs;
  const judged: JudgedBusyRows = { different: [], unjudged: 0 };
  for (const batch of toBatches(rows.toSorted(), ROWS_AT_ONCE)) {
    const { different, unjudged } =
      comparison.ctx.nowMs() < deadlineMs
        ? await judgeBatch(batch, options, { maxChecks, deadlineMs })
        : { different: [], unjudged: batch.length };
    judged.different.push(...different);
    judged.unjudged += unjudged;
  }
  return judged;
}

async function judgeBatch(
  rows: string[],
  options: JudgeOptions,
  { maxChecks, deadlineMs }: { maxChecks: number; deadlineMs: number },
): Promise<JudgedBusyRows> {
  const { comparison, rules } = options;
  const { ctx, table } = comparison;
  const different: DifferentRow[] = [];
  let left = (await readBoth(comparison, rows)).map((first, at) => toBusyRow(rows[at]!, first)).filter(isOpen);
  let caughtUpChecks = 0;
  for (let check = 0; left.length > 0 && caughtUpChecks < maxChecks && ctx.nowMs() < deadlineMs; check += 1) {
    await ctx.sleep(toPauseMs(rules, check));
    const caughtUp = await options.isCaughtUp();
    const readings = await readBoth(
      comparison,
      left.map(({ row }) => row),
    );
    for (const [at, busy] of left.entries()) takeReading(busy, readings[at]!, caughtUp);
    different.push(...left.filter((busy) => isDifferent(busy, rules)).map(toDifferentRow));
    left = left.filter((busy) => !isDifferent(busy, rules));
    await Promise.all(SIDES.map((side) => confirmSamples(comparison, left, side)));
    left = left.filter(isOpen);
    for (const busy of left) takeSamples(busy);
    if (!caughtUp) continue;
    caughtUpChecks += 1;
    const progress = { done: rows.length - left.length, total: rows.length, unit: 'rows' } as const;
    ctx.progress({ table: table.table, phase: 'comparing busy rows by their columns', ...progress });
  }
  return { different, unjudged: left.length };
}

/** A column that differs only later was written during the compare, like one in a row that was already seen equal. */
function toBusyRow(row: string, first: Reading): BusyRow {
  const groups = [...first.source.keys(), ...first.target.keys()].filter((group) => !isSame(first, group));
  const open = new Map(groups.map((group) => [group, { source: 0, target: 0 }]));
  return { row, last: first, beforeLast: first, open, samples: { source: new Map(), target: new Map() } };
}

function takeReading(busy: BusyRow, now: Reading, caughtUp: boolean): void {
  const { last, open } = busy;
  for (const [group, still] of open) {
    if (isSame(now, group)) open.delete(group);
    for (const side of SIDES)
      still[side] = caughtUp && now[side].get(group)?.digest === last[side].get(group)?.digest ? still[side] + 1 : 0;
  }
  busy.beforeLast = last;
  busy.last = now;
}

function takeSamples({ last, beforeLast, open, samples }: BusyRow): void {
  for (const side of SIDES) {
    for (const [group, shown] of last[side]) {
      // If the other side already had a newer cell, that is the one which its readers see. A read as of the sample
      // would pass over it.
      const isAhead = shown.newestTime >= (beforeLast[OTHER[side]].get(group)?.newestTime ?? 0n);
      if (isAhead && open.has(group) && !samples[side].has(group)) samples[side].set(group, shown);
    }
  }
}

/** Reads the other side as of the samples of `side` that it has reached. A flush may have dropped those versions. */
async function confirmSamples(comparison: Comparison, rows: readonly BusyRow[], side: Side): Promise<void> {
  const due = rows.flatMap((busy) => {
    const shown = busy.last[OTHER[side]];
    const reached = [...busy.samples[side]].filter(
      ([group, { newestTime }]) => busy.open.has(group) && (shown.get(group)?.newestTime ?? -1n) > newestTime,
    );
    const newest = reached.reduce((most, [, { newestTime }]) => (newestTime > most ? newestTime : most), 0n);
    return reached.length === 0 ? [] : [{ busy, reached, asked: { row: busy.row, beforeTime: String(newest + 1n) } }];
  });
  const bounds = comparison.bounds()[OTHER[side]];
  const found = await readColumns(comparison, OTHER[side], { ...bounds, rows: due.map(({ asked }) => asked) });
  for (const [at, { busy, reached }] of due.entries()) {
    for (const [group, { digest }] of reached) {
      if (found[at]?.get(group)?.digest === digest) busy.open.delete(group);
      busy.samples[side].delete(group);
    }
  }
}

const isOpen = ({ open }: BusyRow): boolean => open.size > 0;

const isSame = ({ source, target }: Reading, group: string): boolean =>
  source.get(group)?.digest === target.get(group)?.digest;

function isDifferent({ open }: BusyRow, { checks, needsOneStillSide }: RecheckRules): boolean {
  const pick = needsOneStillSide ? Math.max : Math.min;
  return open.values().some(({ source, target }) => pick(source, target) >= checks);
}

function toDifferentRow({ row, last: { source, target } }: BusyRow): DifferentRow {
  if (target.size === 0) return { row, kind: 'onlyOnSource' };
  return { row, kind: source.size === 0 ? 'onlyOnTarget' : 'otherCells' };
}

async function readBoth(comparison: Comparison, keys: readonly string[]): Promise<Reading[]> {
  const bounds = comparison.bounds();
  const rows = keys.map((row) => ({ row }));
  const [source = [], target = []] = await Promise.all(
    SIDES.map((side) => readColumns(comparison, side, { ...bounds[side], rows })),
  );
  return source.map((columns, at) => ({ source: columns, target: target[at]! }));
}

async function readColumns(
  comparison: Comparison,
  side: Side,
  { rows, ...bounds }: CellBounds & Pick<ColumnsDigestRequest, 'rows'>,
): Promise<ColumnDigests[]> {
  const table = side === 'source' ? comparison.table.table : comparison.targetTable;
  const replies = await inParallel({ items: toBatches(rows, ROWS_IN_REQUEST), limit: REQUESTS_AT_ONCE }, (some) =>
    comparison[side].digestColumns({ table, rows: some, ...bounds }),
  );
  return comparison.level === 'cells' ? replies.flat() : replies.flat().map(toPresence);
}

/** At the level `rows`, a row is like a single column without content. */
function toPresence(columns: ColumnDigests): ColumnDigests {
  return new Map(columns.size === 0 ? [] : [['', { newestTime: 0n, digest: '' }]]);
}

function toBatches<T>(items: readonly T[], size: number): T[][] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, at) => items.slice(at * size, (at + 1) * size));
}
