import type { WatchEvent, WatchRunInput } from '../../../workflows/contract/migration/run-watch.ts';
import { TARGET_WRITES } from '../../../workflows/contract/migration/target-writes.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import { openSide, type StepWorld } from '../../step/define-step.ts';
import { readPlan } from '../planning/read-plan.ts';
import { noteArrivalsStart } from '../proof/arrivals/arrivals-start.ts';
import { findHarmfulCoprocessor } from '../proof/sums/sum-rules.ts';
import { openWindowSide } from '../proof/wals/retaining-peers.ts';
import { noteAcceptedForGood } from '../target-writes/exports.ts';
import {
  describeFoundWrites,
  exportLocalWrites,
  type FoundWrites,
  listWatched,
  readFoundWrites,
} from '../target-writes/find-target-writes.ts';

/** While someone keeps writing, the new count is reported ever more rarely, since each report adds to the history. */
const SHARE_OF_DURATION = 0.25;
const MAX_REPORT_PAUSE_MS = 3_600_000;

export interface TargetWritesWatch {
  input: WatchRunInput;
  world: StepWorld;
  /** When this watch began. Each report begins a new one. */
  startedMs: number;
}

/** Exports and reports the writes on the target that replication has not made (H17). */
export async function watchTargetWrites(watch: TargetWritesWatch): Promise<WatchEvent[]> {
  const { input, world } = watch;
  const { run, targetWrites: known } = input;
  if (known === undefined) return [];
  const all = input.tables.map(({ table }) => table);
  const tables = listWatched(all, known);
  const [plan, target] = await Promise.all([readPlan(run, world.deps), openSide(run, world, 'target')]);
  for (const table of all) if (!tables.includes(table)) await noteAcceptedForGood(target, table);
  await exportLocalWrites({ run, plan, tables }, world);
  const due = (await readFoundWrites(target, { run, tables })).filter((found) => isDue(watch, found));
  if (due.length === 0) return [];
  const coprocessor = await findWritingCoprocessor(target.cluster, all);
  return due.map((found) => ({
    key: `${TARGET_WRITES}:${found.table}:${found.cells}`,
    kind: TARGET_WRITES,
    table: found.table,
    message: describeFoundWrites(run.target, found),
    targetWrites: { cells: found.cells, folder: found.folder, ...(coprocessor !== undefined && { coprocessor }) },
  }));
}

/** Notes from when the cells that arrive on the target can be looked for in the source's newest window. */
export async function watchArrivalsStart({ input: { run, peerIds }, world }: TargetWritesWatch): Promise<void> {
  const source = await openWindowSide(run, world, 'source');
  const retaining = source.retainingPeers.at(-1);
  if (retaining === undefined) return;
  await noteArrivalsStart({ source, target: await openSide(run, world, 'target') }, { retaining, peerIds });
}

function isDue({ input, world: { ctx }, startedMs }: TargetWritesWatch, found: FoundWrites): boolean {
  const reported = input.targetWrites?.[found.table]?.cells ?? 0;
  const pauseMs = Math.min(MAX_REPORT_PAUSE_MS, SHARE_OF_DURATION * (found.lastMs - found.firstMs));
  return found.cells > reported && (reported === 0 || input.once === true || ctx.nowMs() - startedMs >= pauseMs);
}

/** A coprocessor of one table may write to any other, as one for an index does. */
async function findWritingCoprocessor(target: HBaseCluster, tables: TableName[]): Promise<string | undefined> {
  const [schemas, { settings }] = await Promise.all([target.readSchemas(tables), target.readFacts()]);
  return findHarmfulCoprocessor(
    schemas.flatMap(({ coprocessors }) => coprocessors),
    settings,
  );
}
