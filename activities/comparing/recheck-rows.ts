import type { DifferenceKind, DifferentRow } from '../../workflows/contract/comparing/compare-tables.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import { formatDuration, plural } from '../../workflows/contract/quantities.ts';
import type { RowDigest } from '../hbase/cluster.ts';
import { inParallel } from '../in-parallel.ts';
import { judgeBusyRows } from './busy-rows.ts';
import { type Comparison, emptyTally, isSameRow, MAX_SUSPECTS, type Tally } from './comparison.ts';
import { type JudgeOptions, toPauseMs } from './recheck-rules.ts';

export interface Recheck {
  /** Rows that stay different. */
  different: DifferentRow[];
  /** How many rows became equal, at once or column by column. */
  healed: number;
  /**
   * The rows that kept changing on the source, and were neither found different nor seen equal as a whole. A proof
   * checks them again in its next round (H67).
   */
  moving: string[];
  /** How many of the moving rows have a column without a verdict. @default 0 */
  unjudged?: number;
}

interface RecheckOptions extends JudgeOptions {
  rows: readonly string[];
}

/**
 * Rechecks every row that differed.
 *
 * @throws Failure `step.not-converged` if more rows differed than `MAX_SUSPECTS`, and all rows whose keys were kept
 * have become equal. The rows that were only counted were probably just being replicated too, but only a new full
 * compare can prove that.
 */
export async function judgeSuspects(tally: Tally, options: JudgeOptions): Promise<Recheck> {
  const recheck = await recheckRows({ ...options, rows: tally.suspects });
  if (tally.moreSuspects === 0 || recheck.different.length > 0) return recheck;
  const { table, target } = options.comparison;
  const rows = tally.suspects.length + tally.moreSuspects;
  const message = `${table.table}: ${plural(rows, 'row was still on its', 'rows were still on their')} way; the compare starts again.`;
  throw new Failure('step.not-converged', message, { cluster: target.name, table: table.table });
}

interface Suspect {
  /** Digests at the last check, '' when absent. */
  seen?: { onSource: string; onTarget: string };
  /** The number of consecutive checks in which neither side had changed. */
  still: number;
  /** Like `still`, for the source alone. If only the target keeps changing, someone else writes there. */
  settled: number;
}

const UNSEEN: Suspect = { still: 0, settled: 0 };
const ROWS_AT_ONCE = 500;
const QUICK_PAUSE_MS = 250;

/** @throws Failure `step.not-converged` if replication never caught up, so that the rows cannot be judged. */
async function recheckRows(options: RecheckOptions): Promise<Recheck> {
  const { comparison, rules } = options;
  const suspects = new Map(options.rows.map((row): [string, Suspect] => [row, { ...UNSEEN }]));
  const different: DifferentRow[] = [];
  const moving: string[] = [];
  const deadlineMs = comparison.ctx.nowMs() + rules.timeLimitMs;
  const quickChecks = suspects.size <= ROWS_AT_ONCE ? (rules.quickChecks ?? 0) : 0;
  for (let slowChecks = -quickChecks; suspects.size > 0; slowChecks += 1) {
    if (comparison.ctx.nowMs() > deadlineMs) {
      different.push(...judgeAtDeadline(options, suspects));
      break;
    }
    const isQuick = slowChecks < 0;
    await comparison.ctx.sleep(isQuick ? QUICK_PAUSE_MS : toPauseMs(rules, slowChecks));
    const caughtUp = !isQuick && (await options.isCaughtUp());
    const checks = await readRows(comparison, [...suspects.keys()]);
    for (const check of checks) {
      const verdict = judgeCheck({ check, suspect: suspects.get(check.row), caughtUp }, options);
      if (verdict === 'open') continue;
      suspects.delete(check.row);
      if (verdict === 'different') different.push({ row: check.row, kind: toKind(check) });
      if (verdict === 'moving') moving.push(check.row);
    }
    // Report no progress while replication is behind. It would overwrite the status in which `isCaughtUp` says why.
    if (isQuick || caughtUp) reportJudged(options, options.rows.length - suspects.size);
  }
  const { different: busy, unjudged } = await judgeBusyRows(moving, options);
  const differing = new Set(busy.map(({ row }) => row));
  return {
    different: [...different, ...busy],
    healed: options.rows.length - different.length - busy.length - unjudged,
    moving: moving.filter((row) => !differing.has(row)),
    unjudged,
  };
}

interface RowCheck {
  row: string;
  onSource: RowDigest | undefined;
  onTarget: RowDigest | undefined;
}

function judgeCheck(
  { check, suspect, caughtUp }: { check: RowCheck; suspect: Suspect | undefined; caughtUp: boolean },
  { comparison: { level }, rules }: RecheckOptions,
): 'equal' | 'different' | 'moving' | 'open' {
  if (!suspect || isSameRow(check, level)) return 'equal';
  const now = { onSource: check.onSource?.digest ?? '', onTarget: check.onTarget?.digest ?? '' };
  const before = suspect.seen;
  if (before !== undefined && before.onSource !== now.onSource) return 'moving';
  suspect.seen = now;
  suspect.settled = caughtUp && before !== undefined ? suspect.settled + 1 : 0;
  suspect.still = suspect.settled > 0 && before?.onTarget === now.onTarget ? suspect.still + 1 : 0;
  return (rules.needsOneStillSide ? suspect.settled : suspect.still) >= rules.checks ? 'different' : 'open';
}

/** A row that only the target keeps changing is different. */
function judgeAtDeadline({ comparison, rules }: RecheckOptions, suspects: Map<string, Suspect>): DifferentRow[] {
  const stuck = [...suspects.values()].filter(({ settled }) => settled < rules.checks).length;
  if (stuck === 0) return [...suspects].map(([row, { seen }]) => ({ row, kind: toKind(seen) }));
  const { table } = comparison.table;
  throw new Failure(
    'step.not-converged',
    `${table}: ${plural(stuck, 'row differs', 'rows differ')}, and replication did not catch up within ${formatDuration(rules.timeLimitMs)} to judge them.`,
    { cluster: comparison.source.name, table },
  );
}

/**
 * Classifies a difference by the last digest of each side. '' or undefined means that the row is absent on that side.
 */
function toKind({ onSource, onTarget }: { onSource?: unknown; onTarget?: unknown } = {}): DifferenceKind {
  if (!onTarget) return 'onlyOnSource';
  return onSource ? 'otherCells' : 'onlyOnTarget';
}

/** Reads these rows on both sides, in the order of their keys, so that a batch asks few regions. */
async function readRows(comparison: Comparison, unsorted: readonly string[]): Promise<RowCheck[]> {
  const rows = unsorted.toSorted();
  const batches = Array.from({ length: Math.ceil(rows.length / ROWS_AT_ONCE) }, (_, at) =>
    rows.slice(at * ROWS_AT_ONCE, (at + 1) * ROWS_AT_ONCE),
  );
  return (await inParallel({ items: batches, limit: 4 }, (batch) => readBatch(comparison, batch))).flat();
}

export async function readBatch(comparison: Comparison, rows: string[]): Promise<RowCheck[]> {
  const { source, target, table, targetTable } = comparison;
  const bounds = comparison.bounds();
  const readTarget = (): Promise<RowDigest[]> => target.digestRows({ table: targetTable, rows, ...bounds.target });
  // Unless writes are fenced, the source is read first, so that the target has had time to receive what the source
  // showed.
  const [ofSource, atOnce] = await Promise.all([
    source.digestRows({ table: table.table, rows, ...bounds.source }),
    comparison.isFenced && readTarget(),
  ]);
  const [onSource, onTarget] = [byRow(ofSource), byRow(atOnce ?? (await readTarget()))];
  return rows.map((row) => ({ row, onSource: onSource.get(row), onTarget: onTarget.get(row) }));
}

function byRow(rows: RowDigest[]): Map<string, RowDigest> {
  return new Map(rows.map((row) => [row.row, row]));
}

function reportJudged({ comparison: { ctx, table }, rows }: RecheckOptions, done: number): void {
  ctx.progress({
    table: table.table,
    phase: 'looking again at rows that differed',
    done,
    total: rows.length,
    unit: 'rows',
  });
}

const RECHECK_EVERY_ROWS = 10_000;
/** Replication that keeps up ships a row within this time. */
const ARRIVAL_MS = 2_000;

export interface RecheckQueue {
  /** Queues the tally's suspects, and returns the tally without them. */
  take(tally: Tally): Promise<Tally>;
  /** Returns a tally of the rows that still differ. */
  end(): Tally;
}

/**
 * Under heavy writes, too many rows differ briefly to keep them all in memory until the compare ends. So the compare
 * pauses and rereads the differing rows whenever `RECHECK_EVERY_ROWS` more have accumulated.
 */
export function createRecheckQueue(comparison: Comparison): RecheckQueue {
  const suspects = new Set<string>();
  let moreSuspects = 0;
  let dueAtRows = RECHECK_EVERY_ROWS;
  let checking = Promise.resolve();

  async function recheck(rows: readonly string[]): Promise<void> {
    keep(rows);
    if (suspects.size < dueAtRows) return;
    await comparison.ctx.sleep(ARRIVAL_MS);
    for (const check of await readRows(comparison, [...suspects]))
      if (isSameRow(check, comparison.level)) suspects.delete(check.row);
    dueAtRows = suspects.size + RECHECK_EVERY_ROWS;
  }

  function keep(rows: readonly string[]): void {
    for (const row of rows) {
      if (suspects.size < MAX_SUSPECTS) suspects.add(row);
      else moreSuspects += 1;
    }
  }

  return {
    take: async (tally) => {
      await (checking = checking.then(() => recheck(tally.suspects)));
      return { ...tally, suspects: [] };
    },
    end: () => ({ ...emptyTally(), suspects: [...suspects], moreSuspects }),
  };
}
