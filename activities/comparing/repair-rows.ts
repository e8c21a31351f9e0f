import type { DifferentRow } from '../../workflows/contract/comparing/compare-tables.ts';
import type { Failsafe, WithFailsafe } from '../../workflows/contract/failsafe.ts';
import { plural } from '../../workflows/contract/quantities.ts';
import type { StoredCell } from '../hbase/cluster.ts';
import type { DeleteMarker } from '../hbase/row-verbs.ts';
import { withoutFamilies } from '../hbase/schema-digest.ts';
import { inParallel } from '../in-parallel.ts';
import { type Comparison, emptyTally, type Tally } from './comparison.ts';
import { judgeSuspects, type Recheck } from './recheck-rows.ts';
import type { JudgeOptions } from './recheck-rules.ts';

/** If more rows differ, the cause is not a small replication error, and the table should be copied again. */
const MAX_ROWS = 1_000;
const ROWS_AT_ONCE = 8;
/**
 * The most rounds of reading and correcting one row. More would not help if clients keep writing the row, or if a
 * delete marker hides the put.
 */
const MAX_ROUNDS = 3;
/**
 * The most extra rounds for a row in which deleting one version uncovers an older one. That can happen many times:
 * until a compaction, each store file has its own versions of a column.
 */
const MAX_UNCOVERING_ROUNDS = 1_000;

export interface RepairOptions extends JudgeOptions {
  /** @default 1,000 */
  maxRows?: number | undefined;
  /** Called before each write: throws when the target may not be changed any more. */
  requireWritable?(): Promise<void>;
  /** Marks the repair's entries in the target's WALs. */
  clusterId?: string;
  /** Called once, before the first write. */
  takeFailsafe(): Promise<Failsafe>;
  /**
   * Set for an automatic repair. It receives the rows that only the target has, and counts those whose deletion would
   * lose data. If there are any, the repair is refused.
   */
  countLost?: ((rows: string[]) => Promise<number>) | undefined;
}

export interface RepairedRows extends Recheck, WithFailsafe {
  /** The number of rows that were different, and are proven equal after the repair. */
  repairedRows: number;
  /** Why the rows that still differ are not repaired. */
  whyNotRepaired?: string;
  /** The repair was refused only because too many rows differ. */
  isTooLarge?: true;
}

interface RowChange {
  row: string;
  puts: StoredCell[];
  deletes: StoredCell[];
}

/**
 * Judges the suspects, makes the target match the source in the rows that stay different, and judges those rows again.
 */
export async function judgeAndRepair(tally: Tally, options: RepairOptions): Promise<RepairedRows> {
  const found = await judgeSuspects(tally, options);
  const { different } = found;
  if (different.length === 0) return { ...found, repairedRows: 0 };
  const whyNotRepaired = (await whyNotWrite(options)) ?? (await whyNotDelete(options, { tally, different }));
  if (whyNotRepaired !== undefined) return { ...found, repairedRows: 0, whyNotRepaired };
  const { maxRows = MAX_ROWS } = options;
  const rows = different.length + tally.moreSuspects;
  if (rows > maxRows) {
    const tooMany = `${plural(rows, 'row differs', 'rows differ')}, and at most ${maxRows} are repaired: copy the table again`;
    return { ...found, repairedRows: 0, whyNotRepaired: tooMany, isTooLarge: true };
  }

  await options.requireWritable?.();
  const failsafe = await options.takeFailsafe();
  await inParallel({ items: different, limit: ROWS_AT_ONCE }, (one) => repairRow(options, one));
  // The repair wrote single cells, so it is checked by cells, whatever the level of the first compare was.
  const comparison: Comparison = { ...options.comparison, level: 'cells' };
  const suspects = different.map(({ row }) => row);
  const left = await judgeSuspects({ ...emptyTally(), suspects }, { ...options, comparison });
  return {
    different: left.different,
    healed: found.healed,
    moving: [...found.moving, ...left.moving],
    unjudged: (found.unjudged ?? 0) + (left.unjudged ?? 0),
    repairedRows: left.healed,
    failsafe,
    ...(left.different.length > 0 && { whyNotRepaired: describeHiddenRepair(comparison) }),
  };
}

function describeHiddenRepair({ target }: Comparison): string {
  return `they differ after their repair too: a delete on ${target.name} hides what it writes, or someone writes there. Copy the table again`;
}

async function whyNotDelete(
  { comparison, countLost }: RepairOptions,
  { tally, different }: { tally: Tally; different: readonly DifferentRow[] },
): Promise<string | undefined> {
  if (countLost === undefined) return undefined;
  const known = await countLost(different.flatMap(({ row, kind }) => (kind === 'onlyOnTarget' ? [row] : [])));
  // If too many rows differed, the keys of some are unknown. The difference of the row counts then gives a lower bound.
  const isPartial = tally.moreSuspects > 0;
  const lost = Math.max(known, isPartial ? tally.rowsTarget - tally.rowsSource : 0);
  if (lost === 0) return undefined;
  return `a repair would delete ${isPartial ? 'at least ' : ''}${plural(lost, 'row')} that only ${comparison.target.name} has, and that ${lost === 1 ? 'is' : 'are'} in no export`;
}

async function whyNotWrite({ comparison }: RepairOptions): Promise<string | undefined> {
  const { source, target, table, targetTable } = comparison;
  const [here, there] = await Promise.all([source.readTable(table.table), target.readTable(targetTable)]);
  if (here?.readOnly)
    return `${table.table} is READONLY on ${source.name}, as it is after a cutover: then the target is right`;
  if (there?.readOnly) return `${targetTable} is READONLY on ${target.name}`;
  const known = new Set(there?.families.map(({ name }) => name));
  const wanted = here && withoutFamilies(here, table.leftOut).families.map(({ name }) => name);
  const missing = wanted?.filter((name) => !known.has(name)) ?? [];
  return missing.length === 0 ? undefined : `${targetTable} on ${target.name} lacks the families ${missing.join(', ')}`;
}

async function readChange({ source, target, table, targetTable, ctx }: Comparison, row: string): Promise<RowChange> {
  ctx.progress({ table: table.table, phase: 'repairing rows that differ', unit: 'rows' });
  // Read the target before the source. If a client deletes a cell after the source was read, replication or the
  // repair's next round deletes it on the target too. Families that are not migrated are skipped: in a rollback, the
  // target may have their only copy.
  const isCompared = ({ family }: StoredCell): boolean => table.leftOut?.includes(family) !== true;
  const onTarget = (await target.readVersions(targetTable, row)).filter(isCompared);
  const onSource = (await source.readVersions(table.table, row)).filter(isCompared);
  return { row, ...planRepair({ onSource, onTarget }) };
}

async function repairRow(options: RepairOptions, { row }: DifferentRow): Promise<void> {
  const { target, targetTable, ctx } = options.comparison;
  let deleted: StoredCell[] = [];
  let uncoveringRounds = 0;
  for (let round = 0; round < MAX_ROUNDS + Math.min(uncoveringRounds, MAX_UNCOVERING_ROUNDS); round += 1) {
    const change = await readChange(options.comparison, row);
    if (change.puts.length + change.deletes.length === 0) return;
    ctx.signal.throwIfAborted();
    await options.requireWritable?.();
    await target.writeVersions(targetTable, { ...change, clusterId: options.clusterId });
    if (hasUncovered(deleted, change.deletes)) uncoveringRounds += 1;
    deleted = change.deletes;
  }
}

/** Whether a version to delete is older than a version of the same column that the previous round has deleted. */
function hasUncovered(deleted: readonly StoredCell[], toDelete: readonly StoredCell[]): boolean {
  const deletedAt = new Map(deleted.map((cell) => [toColumn(cell), BigInt(cell.time)]));
  return toDelete.some((cell) => BigInt(cell.time) < (deletedAt.get(toColumn(cell)) ?? 0n));
}

/**
 * Plans puts with the source's timestamps, and deletes of single versions. A cell that differs only in its value or
 * tags is overwritten and not deleted: the delete marker would hide the put too, in whichever order they arrive.
 */
export function planRepair({ onSource, onTarget }: { onSource: StoredCell[]; onTarget: StoredCell[] }): {
  puts: StoredCell[];
  deletes: StoredCell[];
} {
  const wanted = new Set(onSource.map(toPlace));
  const values = new Map(onTarget.map((cell) => [toPlace(cell), toContent(cell)]));
  return {
    puts: onSource.filter((cell) => values.get(toPlace(cell)) !== toContent(cell)),
    deletes: onTarget.filter((cell) => !wanted.has(toPlace(cell))),
  };
}

export function toColumn({ family, qualifier }: Pick<DeleteMarker, 'family' | 'qualifier'>): string {
  return qualifier === undefined ? family : `${family}:${qualifier}`;
}

export function toPlace({ family, qualifier, time }: StoredCell): string {
  return JSON.stringify([family, qualifier, time]);
}

export function toContent({ value, tags = '' }: StoredCell): string {
  return `${value} ${tags}`;
}
