/**
 * Until the mark, only replication and the run's own repairs may write to the target. Any other write can be lost: if
 * replication overwrites it, its row compares equal (H17).
 */
import { Failure } from '../../../workflows/contract/failure.ts';
import type { MigrationPlan } from '../../../workflows/contract/migration/plan.ts';
import type { KnownTargetWrites, TargetWrites } from '../../../workflows/contract/migration/target-writes.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import { plural, toIso } from '../../../workflows/contract/quantities.ts';
import type { RunRef } from '../../../workflows/contract/run.ts';
import { readClockBounds } from '../../facts/read-clocks.ts';
import { inParallel } from '../../in-parallel.ts';
import { openSide, type RunSide, type StepWorld } from '../../step/define-step.ts';
import { hasCutOver } from '../fencing/marks.ts';
import { exportWrites, listExports, toExportFolder, toPartName } from './exports.ts';
import { toWritesQuestion } from './writes-question.ts';

/** The name in the target's run record of the time, by its clock, from which its writes count. */
const WATCHED_SINCE = 'target-watched-since';
const EXPORTS_AT_ONCE = 4;

export interface TargetSearch {
  run: RunRef;
  plan: MigrationPlan;
  tables: TableName[];
  /** Only the WALs from this time on are read. @default all since the watch began */
  walsSinceMs?: number;
}

export interface FoundWrites extends Pick<TargetWrites, 'cells' | 'folder'> {
  table: TableName;
  firstMs: number;
  lastMs: number;
}

/** Exports the cells that have neither the source's cluster ID nor the run's. The rounds of the proof check the rest. */
export async function exportLocalWrites(search: TargetSearch, world: StepWorld): Promise<void> {
  const { run, plan, tables } = search;
  const target = await openSide(run, world, 'target');
  const sinceMs = await target.record.keepFirst(WATCHED_SINCE, async () => {
    const { oldestMs, newestMs } = await readClockBounds(target.cluster);
    // The target of a way back had the clients until just before.
    return plan.wayBack === undefined ? oldestMs : newestMs;
  });
  const question = toWritesQuestion(plan, sinceMs);
  const walsSinceMs = Math.max(sinceMs, search.walsSinceMs ?? 0);
  const found = await target.cluster.findLocalWrites({ ...question, tables, walsSinceMs });
  if (found.length === 0) return;
  const exported = await listExports(target, { runId: run.runId, tables });
  const items = found.filter(({ table, uri, cells }) =>
    (exported.get(table) ?? []).every((one) => one.part !== toPartName({ uri }) || one.cells < cells),
  );
  // After the mark, these are the clients' own writes.
  if (items.length === 0 || (await hasCutOver(run, world))) return;
  await inParallel({ items, limit: EXPORTS_AT_ONCE }, ({ table, uri }) =>
    exportWrites(target, { ...question, table, uri }, run.runId),
  );
}

/** Sums up what is exported, for each table that has anything. */
export async function readFoundWrites(
  target: RunSide,
  { run: { runId }, tables }: Pick<TargetSearch, 'run' | 'tables'>,
): Promise<FoundWrites[]> {
  return [...(await listExports(target, { runId, tables }))].map(([table, parts]) => ({
    table,
    cells: parts.reduce((sum, { cells }) => sum + cells, 0),
    firstMs: parts.reduce((first, { firstMs }) => Math.min(first, firstMs), Infinity),
    lastMs: parts.reduce((last, { lastMs }) => Math.max(last, lastMs), 0),
    folder: toExportFolder(target.record, { runId, table }),
  }));
}

export function describeFoundWrites(cluster: string, { table, cells, firstMs, lastMs, folder }: FoundWrites): string {
  const when = firstMs === lastMs ? `at ${toIso(firstMs)}` : `between ${toIso(firstMs)} and ${toIso(lastMs)}`;
  const what = `${plural(cells, 'cell was', 'cells were')} written to ${table} ${when}, and not by replication`;
  return `${cluster}: ${what}. Replication may have overwritten such cells, so they are exported to ${folder}.`;
}

/** The tables whose writes on the target still count. */
export function listWatched(tables: readonly TableName[], known: KnownTargetWrites): TableName[] {
  return tables.filter((table) => known[table]?.isAcceptedForGood !== true);
}

/** @throws Failure `cutover.failed` if the export has cells that no operator has accepted. */
export async function requireWritesAccepted(
  search: Pick<TargetSearch, 'run' | 'tables'> & { known: KnownTargetWrites },
  world: StepWorld,
): Promise<void> {
  const { run, known } = search;
  const all = await readFoundWrites(await openSide(run, world, 'target'), search);
  const found = all.find(({ table, cells }) => cells > (known[table]?.acceptedCells ?? 0));
  if (found === undefined) return;
  throw new Failure('cutover.failed', describeFoundWrites(run.target, found), {
    cluster: run.target,
    table: found.table,
  });
}
