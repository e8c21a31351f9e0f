import type { VerificationVerdict } from '../../../../workflows/contract/migration/status.ts';
import { defineActivity, type StepWorld } from '../../../step/define-step.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import type { HBaseCluster } from '../../../hbase/cluster.ts';
import { type Clocks, readBothClocks } from '../../../comparing/comparison.ts';
import { BULK_LOAD_LOOKBACK_MS, requireNoBulkLoads } from '../../../migration/draining/bulk-loads.ts';
import { compareFencedRows, type FencedTable, isComparedByWals } from '../../../migration/proof/compare-fenced-rows.ts';
import { compareRanges, compareWhole } from '../../../comparing/compare-ranges.ts';
import { judgeTable } from '../../../migration/proof/judge/judge-table.ts';
import { type FenceMemory, openFenceMemory } from '../../../migration/proof/checkpoint/fence-memory.ts';
import { inParallel } from '../../../in-parallel.ts';
import type { CompareInsideFenceInput } from '../../../../workflows/contract/migration/compare.ts';
import { startFencedProof } from '../../../migration/proof/round.ts';
import { withBatching } from '../../../step/batching.ts';
import { readPlan } from '../../../migration/planning/read-plan.ts';
import {
  exportLocalWrites,
  listWatched,
  requireWritesAccepted,
} from '../../../migration/target-writes/find-target-writes.ts';
import type { MigrationPlan } from '../../../../workflows/contract/migration/plan.ts';

/** With at most this many small tables, each is divided into ranges, to keep the agents' threads busy. */
const MAX_DIVIDED_TABLES = 2;

/**
 * Compares the tables for the last time before the cutover commits (I3). The replication queues are drained, so any
 * difference is real. Writers are waiting, so a retry on another worker skips what was already found equal.
 */
export const compareInsideFence = defineActivity({
  name: 'compareInsideFence',
  on: ({ run }) => run.target,
  plan: ({ fullInsideFenceCells }) => ({
    command: `read tables of up to ${fullInsideFenceCells} cells, and as many KB, whole, of others the rows written since their last proof`,
    undo: 'none needed: it only reads',
    doneWhen: 'both sides are equal; otherwise writes come back to the source',
  }),
  run: (input, world) => compareAll(input, withBatching(world)),
});

async function compareAll(input: CompareInsideFenceInput, world: StepWorld): Promise<VerificationVerdict[]> {
  const [source, target] = await Promise.all([
    world.deps.cluster(input.run.source),
    world.deps.cluster(input.run.target),
  ]);
  const { run, tables, loadedUntilMs, targetWrites: known } = input;
  const names = tables.map(({ table: { table } }) => table);
  const memory = openFenceMemory(input, world.ctx);
  const [clocks, plan] = await Promise.all([
    readBothClocks(input.run, world),
    readPlan(run, world.deps),
    ...tables.flatMap((fenced) => [source, target].map((cluster) => requireReadable(cluster, fenced))),
  ]);
  // The start time of the first attempt is kept, so that the checks for bulk loads also cover what that attempt
  // compared.
  const startMs = memory.keepStart(clocks.oldestMs);
  const lookbackMs = startMs - BULK_LOAD_LOOKBACK_MS;
  // Searching the older WALs for bulk loads is slow, so it runs in parallel with the compare. The second search, after
  // the compare, then reads only the WALs since `startMs`.
  const [verdicts] = await Promise.all([
    compareTables(input, { ...world, memory, clocks, plan }),
    requireNoBulkLoads(source, { tables: names, sinceMs: lookbackMs, loadedUntilMs }),
    // Replication has ended, so it can overwrite no later write on the target.
    known && exportLocalWrites({ run, plan, tables: listWatched(names, known), walsSinceMs: lookbackMs }, world),
  ]);
  await Promise.all([
    requireNoBulkLoads(source, { tables: names, sinceMs: startMs, loadedUntilMs }),
    known && requireWritesAccepted({ run, tables: listWatched(names, known), known }, world),
  ]);
  return verdicts;
}

interface FenceWorld extends StepWorld {
  memory: FenceMemory;
  clocks: Clocks;
  plan: MigrationPlan;
}

/** Compares small tables completely, and the others only in the rows that their WALs touch. */
async function compareTables(input: CompareInsideFenceInput, world: FenceWorld): Promise<VerificationVerdict[]> {
  const { tables, fullInsideFenceCells } = input;
  const isByWals = (fenced: FencedTable): boolean => isComparedByWals(fenced, fullInsideFenceCells);
  const small = tables.filter((fenced) => !isByWals(fenced));
  const isDivided = small.length <= MAX_DIVIDED_TABLES;
  const [whole, touched] = await Promise.all([
    inParallel({ items: small, limit: Number.POSITIVE_INFINITY }, (fenced) =>
      world.memory.once(fenced.table.table, () => compareSmall(input, { fenced, isDivided, world })),
    ),
    compareFencedRows({ ...input, tables: tables.filter(isByWals) }, world, world),
  ]);
  return [...whole, ...touched];
}

async function compareSmall(
  { run, level, showKeys }: CompareInsideFenceInput,
  { fenced: { table }, isDivided, world }: { fenced: FencedTable; isDivided: boolean; world: FenceWorld },
): Promise<VerificationVerdict> {
  const { clocks, memory } = world;
  const comparison = { ...(await startFencedProof({ run, table, level, clocks }, world)), memory: memory.ranges };
  const tally = await (isDivided
    ? compareWhole(comparison)
    : compareRanges(comparison, [{ startRow: '', stopRow: '' }]));
  return (await judgeTable({ run, scope: 'table', showKeys, comparison, tally }, world.deps)).verdict;
}

/**
 * A disabled or dropped table cannot be proven equal, and no table is cut over without a proof. The compare itself does
 * not notice that if no row of the table was touched.
 */
async function requireReadable(cluster: HBaseCluster, { table: { table, disabled } }: FencedTable): Promise<void> {
  if (disabled || (await cluster.isTableEnabled(table))) return;
  const message = `${cluster.name}: ${table} is disabled or dropped, so its last writes cannot be compared.`;
  throw new Failure('cutover.failed', message, { cluster: cluster.name, table });
}
