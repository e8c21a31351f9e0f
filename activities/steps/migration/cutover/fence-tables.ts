import type { TableName } from '../../../../workflows/contract/names.ts';
import {
  type FencedTables,
  type FenceInput,
  type FenceTablesInput,
  reopensRegions,
} from '../../../../workflows/contract/migration/fencing.ts';
import { holdWrites } from '../../../migration/hold/hold-writes.ts';
import { defineActivity, openSide, type RunSide, type StepPlan, type StepWorld } from '../../../step/define-step.ts';
import type { HBaseCluster } from '../../../hbase/cluster.ts';
import type { FenceNote } from '../../../run-record/note-values.ts';
import type { RunRecord } from '../../../run-record/run-record.ts';
import { inParallel } from '../../../in-parallel.ts';
import { readPlan } from '../../../migration/planning/read-plan.ts';
import { keepDecisions } from '../../../run-record/decisions.ts';
import { callFenceCommand, readQuietStartMs } from '../../../migration/fencing/fence-application.ts';
import {
  fenceTable,
  requireFree,
  waitUntilFenced,
  type TableFence,
  TABLES_AT_ONCE,
} from '../../../fences/fence-one-table.ts';
import { noteBeforeFence } from '../../../migration/fencing/fenced-descriptors.ts';
import { requireUnmarked } from '../../../migration/fencing/marks.ts';
import { readClockMs } from '../../../facts/read-clocks.ts';
import { createFencePace } from '../../../migration/fencing/fence-pace.ts';
import { keepFenceTime } from '../../../migration/forecast/reopen-times.ts';
import { noteFirstFence, wasFenced } from '../../../migration/fencing/first-fence.ts';
import { beginWritePause } from '../../../migration/fencing/write-pauses.ts';
import { getCallsAtOnce, withBatching } from '../../../step/batching.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import { keepFencedIds } from '../../../migration/fencing/late-unlogged.ts';

/**
 * Fences the source's tables. Writes may be refused from this step's first call until the target opens or the fence is
 * lifted.
 */
export const fenceTables = defineActivity({
  name: 'fenceTables',
  on: ({ run }) => run.source,
  plan: describeFence,
  run: (input, world) => fenceAll(input, withBatching(world)),
});

async function fenceAll(input: FenceTablesInput, world: StepWorld): Promise<FencedTables> {
  beginWritePause(input.run, world);
  const { cluster, record } = await openSide(input.run, world);
  await requireUnmarked(record, input);
  // Check that nobody has locked the tables, but only before this cutover attempt has fenced any of them. After that, a
  // lock may be held by the attempt's own fence, which is still reopening regions.
  const isFree = !reopensRegions(input.fence) || (await wasFenced(record, input));
  if (!isFree) await requireFree(cluster, namesOf(input), world.ctx);
  if (input.decisions) await keepDecisions(record, input.epoch, input.decisions);
  await noteFences({ cluster, record }, input);
  if (reopensRegions(input.fence)) {
    const { rootDir } = (await readPlan(input.run, world.deps)).source;
    await noteBeforeFence({ cluster, record, epoch: input.epoch }, { tables: namesOf(input), rootDir });
  }
  const firstMs = await noteFirstFence(record, { epoch: input.epoch, nowMs: () => world.ctx.nowMs() });
  const done = await (input.fence === 'command'
    ? fenceApplication(input, { cluster, record }, world)
    : fenceInHBase({ input, cluster, record, world }));
  const time = { tables: namesOf(input), durationMs: world.ctx.nowMs() - firstMs };
  // Check the mark again: the guard may have set it meanwhile, and lifted the fence that was just proven.
  const [provenAtMs] = await Promise.all([
    readClockMs(cluster),
    requireUnmarked(record, input),
    // Record how long the fence took to reopen the regions. Skip that on a retry, since the time would then include the
    // wait for the retry.
    isFree ? undefined : keepFenceTime(record, input.epoch, time),
  ]);
  return { ...done, provenAtMs, firstFenceAtMs: firstMs, fencedForMs: Math.max(0, world.ctx.nowMs() - firstMs) };
}

async function noteFences({ cluster, record }: RunSide, { tables, fence, epoch, command }: FenceInput): Promise<void> {
  const noteOf = (table: FenceInput['tables'][number]): FenceNote => ({
    ...table,
    fence,
    epoch,
    command,
  });
  await inParallel({ items: tables, limit: getCallsAtOnce(cluster, TABLES_AT_ONCE) }, (table) =>
    record.note('fence', table.table, noteOf(table)),
  );
}

interface HBaseFence {
  input: FenceTablesInput;
  cluster: HBaseCluster;
  record: RunRecord;
  world: StepWorld;
}

/**
 * Fences the tables in parallel, since each table's regions reopen one after another and writers wait for the last
 * (H15).
 */
async function fenceInHBase({ input, cluster, record, world }: HBaseFence) {
  if (input.fence === 'hold') {
    const attempt = { ...input, side: { cluster, record }, tables: namesOf(input) };
    return { changed: true, regions: await holdWrites(attempt, world) };
  }
  const markPath = record.markPath(input.epoch);
  const requireInTime = createFencePace(input, { record, ctx: world.ctx });
  const fenced = await inParallel({ items: input.tables, limit: TABLES_AT_ONCE }, async ({ table }) => {
    await requireInTime();
    const one: TableFence = { ctx: world.ctx, cluster, table, fence: 'readonly' };
    const changed = await fenceTable(one, markPath);
    return { changed, regions: await waitUntilFenced(one) };
  });
  return {
    changed: fenced.some(({ changed }) => changed),
    regions: fenced.reduce((sum, { regions }) => sum + regions, 0),
  };
}

async function fenceApplication(input: FenceTablesInput, source: RunSide, world: StepWorld) {
  const { cluster } = source;
  // A worker of 0.6.0 may still run the flow of 0.2.0 on this task queue. Only that flow sets no time limit, and it never
  // calls `proveQuiet`, so it would cut over while the application still writes.
  if (input.mostMs === undefined)
    throw new Failure('cutover.failed', 'This run began on release 0.2.0, and only workers of 0.6.0 can fence it.');
  const tables = namesOf(input);
  const [{ markerTable }, regions] = await Promise.all([
    readPlan(input.run, world.deps),
    inParallel({ items: tables, limit: TABLES_AT_ONCE }, (table) => cluster.listRegions(table)),
  ]);
  await callFenceCommand(input, 'fence', world);
  const [quietSinceMs] = await Promise.all([
    readQuietStartMs(cluster, markerTable),
    keepFencedIds(source, { epoch: input.epoch, tables }, world),
  ]);
  return { changed: true, regions: regions.flat().length, quietSinceMs };
}

function namesOf({ tables }: FenceInput): TableName[] {
  return tables.map(({ table }) => table);
}

function describeFence({ fence, command = '' }: FenceInput): StepPlan {
  if (fence === 'hold')
    return {
      command: 'write an order that names the mark, and announce it to each region',
      undo: 'the mark `unfence`, by the workflow or by the fence guard',
      doneWhen: 'every region confirms that it holds writes, and that none is in flight',
    };
  const undo = 'the old value of each table, by the workflow or by the fence guard';
  if (fence === 'command') return { command: `${command} fence`, undo, doneWhen: 'the command ends with exit code 0' };
  const doneWhen = 'every region refuses a test write that could never change anything';
  return { command: 'Admin.modifyTable with READONLY => true', undo, doneWhen };
}
