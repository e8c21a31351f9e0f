import { formatDuration } from '../../../../workflows/contract/quantities.ts';
import type { TableName } from '../../../../workflows/contract/names.ts';
import type { Steps } from '../../../../workflows/contract/both/steps.ts';
import type { CutoverForecast } from '../../../../workflows/contract/migration/fencing.ts';
import { type PlannedTable, isRenamed } from '../../../../workflows/contract/migration/plan.ts';
import { inParallel } from '../../../in-parallel.ts';
import { defineActivity, openSide, type StepWorld } from '../../../step/define-step.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import type { HBaseCluster } from '../../../hbase/cluster.ts';
import { toFixState } from '../../../hbase/versions.ts';
import { BULK_LOAD_LOOKBACK_MS } from '../../../migration/draining/bulk-loads.ts';
import { predictWindowMs } from '../../../migration/proof-window/predict-window.ts';
import { readPlan } from '../../../migration/compare/read-plan.ts';
import { toFreeMarker } from '../../../replication/marker-takers.ts';
import { drain } from '../../../migration/draining/drain.ts';
import { predictCosts, toForecast } from '../../../migration/draining/forecast.ts';
import { readReopenMs } from '../../../migration/draining/reopen-times.ts';
import { readNewestClockMs, readOldestClockMs } from '../../../facts/read-clocks.ts';
import { requireFreeName } from '../../../migration/fencing/rename-table.ts';

type PredictInput = Parameters<Steps['predictCutover']>[0];

/** Attribute of the marker table whose change shows what reopening regions costs now. */
const REHEARSAL_ATTRIBUTE = 'thb_rehearsal';

/**
 * A rehearsal without a fence: a descriptor change of the run's own marker table, and one real roll and drain on the
 * live system. Live writers make the drain slower than it will be inside the fence, so it errs to the safe side.
 */
export const predictCutover = defineActivity({
  name: 'predictCutover',
  on: ({ run }) => run.source,
  plan: () => ({
    command:
      'Admin.flushRegion of full regions; Admin.rollWALWriter on every live server, then list its queues until all is shipped',
    undo: 'none needed: no write is refused',
    doneWhen: 'fence, drain, compare and unfence fit the bound',
  }),
  run: async (input, world) => {
    const { maxWritePauseMs } = input.request.cutover;
    const clonedMs = await readClones(input, world);
    await flushBeforeFence(input, world);
    const measured = await rehearse(input, world);
    if ('tooSlow' in measured) return toHopeless(maxWritePauseMs, measured.tooSlow);
    const windowCompareMs = Math.max(input.windowCompareMs, await predictWindowMs(input, world));
    const { cluster: source, record } = await openSide(input.run, world);
    const { settings, version } = await source.readFacts();
    const ownSettings =
      toFixState(version, [READS_OWN_SETTINGS]) === 'fixed' ? await readOwn(source, input) : undefined;
    const reopenedMs = await readReopenMs(
      record,
      input.tables.map(({ table }) => table),
    );
    const known = { ...input, settings, ownSettings, reopenedMs, clonedMs, windowCompareMs };
    return toForecast(predictCosts(known, measured), maxWritePauseMs);
  },
});

/** Writers fill the regions again meanwhile, so a longer flush gains nothing. */
const FLUSH_LIMIT_MS = 20_000;

/** The fence closes each region, and clients wait while the region flushes (HB156). An open region takes writes during a flush. */
async function flushBeforeFence({ run, tables, request }: PredictInput, { ctx, deps }: StepWorld): Promise<void> {
  if (request.cutover.fence === 'command') return;
  const writable = tables.filter(({ readOnlyBefore }) => !readOnlyBefore).map(({ table }) => table);
  try {
    await (await deps.cluster(run.source)).flushFullRegions(writable, FLUSH_LIMIT_MS);
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof Failure)) throw error;
    ctx.log(`${run.source}: the flush before the fence has failed, so the fence may take longer: ${error.message}`);
  }
}

/** After the mark it would be too late to find that someone has taken a new name. */
async function readClones({ run, tables }: PredictInput, world: StepWorld): Promise<Map<TableName, number>> {
  const { cluster, record } = await openSide(run, world, 'target');
  const renamed = tables.filter(isRenamed);
  for (const table of renamed) await requireFreeName(cluster, table);
  return readReopenMs(
    record,
    renamed.map(({ table }) => table),
  );
}

/** From here on masters ask a table first how to reopen its regions (HB92). */
const READS_OWN_SETTINGS = '2.6.3';

async function readOwn(
  source: HBaseCluster,
  { tables }: PredictInput,
): Promise<Map<TableName, Record<string, string>>> {
  const read = async ({ table }: PlannedTable) => [table, (await source.readTable(table))?.attributes ?? {}] as const;
  return new Map(await inParallel({ items: tables, limit: 8 }, read));
}

type Rehearsal = { reopenMs: number; drainMs: number; clocksMs: number } | { tooSlow: string };

async function rehearse({ run, tables, request, peerIds }: PredictInput, { ctx, deps }: StepWorld): Promise<Rehearsal> {
  const [source, target, plan] = await Promise.all([
    deps.cluster(run.source),
    deps.cluster(run.target),
    readPlan(run, deps),
  ]);
  const markerTable = await toFreeMarker(source, plan.markerTable);
  // Without a table of our own nothing can be reopened for a rehearsal: the rule of thumb for regions decides.
  const reopenMs =
    markerTable === undefined ? 0 : await measureReopen({ source, markerTable, nowMs: () => ctx.nowMs() });
  const clocksMs = (await readNewestClockMs(source, markerTable)) - (await readOldestClockMs(target, markerTable));
  const sentinel = `rehearsal.${run.runId}.${ctx.nowMs()}`;
  const timeLimitMs = request.cutover.maxWritePauseMs;
  try {
    const { durationMs } = await drain({ ctx, source, target, markerTable, peerIds, sentinel, timeLimitMs });
    // An agent remembers closed WALs: read now, the ones before this roll need not be read inside the fence.
    const sinceMs = (await readOldestClockMs(source)) - BULK_LOAD_LOOKBACK_MS;
    await source.findBulkLoads(
      tables.map(({ table }) => table),
      sinceMs,
    );
    return { reopenMs, drainMs: durationMs, clocksMs };
  } catch (error) {
    if (error instanceof Failure && error.code === 'cutover.failed') return { tooSlow: error.message };
    throw error;
  }
}

interface ReopenProbe {
  source: HBaseCluster;
  markerTable: TableName;
  nowMs: () => number;
}

async function measureReopen({ source, markerTable, nowMs }: ReopenProbe): Promise<number> {
  const startedMs = nowMs();
  await source.alterTable(markerTable, { attributes: { [REHEARSAL_ATTRIBUTE]: String(startedMs) } });
  return nowMs() - startedMs;
}

function toHopeless(boundMs: number, why: string): CutoverForecast {
  const reason = `The rehearsal did not drain within maxWritePause (${formatDuration(boundMs)}): ${why}`;
  return { fits: false, predictedPauseMs: boundMs, predictedUnfenceMs: 0, guardDeadlineMs: 0, reason };
}
