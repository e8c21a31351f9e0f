import { type MigrationRequest, type PlannedTable, isRenamed } from '../../../workflows/contract/migration/plan.ts';
import { isComparedWhole } from '../../../workflows/contract/migration/compare.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import { countWithReplicas } from '../../../workflows/contract/reopen-turns.ts';
import type { CutoverForecast } from '../../../workflows/contract/migration/fencing.ts';

/** What one cutover is expected to cost, in milliseconds. */
export interface CutoverCosts {
  fenceMs: number;
  drainMs: number;
  /** How far the target's clocks are behind. */
  clocksMs: number;
  compareMs: number;
  openMs: number;
  /** Tables get their new names. Absent if none has one. */
  renameMs?: number;
  unfenceMs: number;
  /** The part of the fence, and again of the unfence, in which the master only waits. */
  pausesMs: number;
}

/**
 * Fixed and per-region cost of a fence and of its undo: 0.9 s for 20 regions on a quiet machine, 5.3 s under
 * load (HB28), and minutes at thousands of regions (H15). Tables turn in parallel, but one master hands out the work.
 */
const FENCE_COSTS = {
  readonly: { fence: [1_500, 100], unfence: [1_000, 60] },
  // READONLY first, then closed; a disabled table opens writable at once.
  disable: { fence: [2_500, 150], unfence: [1_500, 60] },
  command: { fence: [2_000, 0], unfence: [2_000, 0] },
} as const satisfies Record<MigrationRequest['cutover']['fence'], Record<'fence' | 'unfence', readonly number[]>>;

/** What each further table adds beside its regions: it has a procedure of the master, and round trips of its own (HB158). */
const TABLE_COSTS = { changeMs: 150, compareMs: 40 } as const;

/**
 * A table of many regions takes as long as it did when its scope was set, on as busy a cluster; a hundred servers reopen
 * far more at a time than one. What a small one takes is mostly the master's own time.
 */
const MANY_REGIONS = 50;
const BUSIER = 1.5;
/** If no one wrote then, no region had to flush when it closed. Under a writer the same table took almost this much longer. */
const WITH_FLUSHES = 3;

/** Both sides, one after the other, at half the measured speed of a warm agent. */
const COMPARED_CELLS_PER_SECOND = 40_000;
const COMPARED_BYTES_PER_SECOND = 50 * 1024 ** 2;
const BYTES_PER_CELL = 100;
/** A window compare of a table that is too large to be compared whole. */
const WINDOW_COMPARE_MS = 1_000;
/** The proof of an application's fence, which runs beside the drain. */
const QUIET_MS = 1_500;
const OPEN_MS = 500;
/** Fixed and per-region cost of a disable, a snapshot and a clone. */
const RENAME_COSTS = [4_000, 200] as const;

const REOPEN = 'hbase.reopen.table.regions.progressive.batch';
export const REOPEN_BATCH_SIZE: string = `${REOPEN}.size.max`;

/**
 * How long the master only waits while it reopens all regions of a table: it takes 1, 2, 4… regions, up to the largest
 * batch, and pauses between the batches. Off by default (HBASE-28215, HB92).
 */
export function predictReopenPausesMs(settings: Record<string, string>, regions: number): number {
  const most = Number(settings[REOPEN_BATCH_SIZE] ?? -1);
  const pauseMs = Number(settings[`${REOPEN}.backoff.ms`] ?? 0);
  if (most === -1 || pauseMs <= 0) return 0;
  let pauses = 0;
  let size = 1;
  for (let left = regions - size; left > 0; left -= size) {
    size = Math.min(2 * size, Math.max(1, most));
    pauses += 1;
  }
  return pauses * pauseMs;
}

export interface ForecastInput {
  /** Settings of the source. */
  settings: Record<string, string>;
  /** What tables set themselves, which wins. */
  ownSettings?: ReadonlyMap<TableName, Record<string, string>>;
  tables: readonly PlannedTable[];
  /** What reopening all regions of a table took, in this run. */
  reopenedMs?: ReadonlyMap<TableName, number>;
  /** What the clone of a table took on the target, in this run. */
  clonedMs?: ReadonlyMap<TableName, number>;
  /** Cells of those tables that were counted. */
  cells?: Record<TableName, number>;
  request: MigrationRequest;
  /** What the last window of the slowest table took just before. */
  windowCompareMs?: number;
}

/** The costs that nothing measures beforehand. `reopenMs` is what one small table took just now. */
export function predictCosts(
  input: ForecastInput,
  measured: { reopenMs: number; drainMs: number; clocksMs: number },
): CutoverCosts {
  const { settings, ownSettings, tables, request, windowCompareMs = 0 } = input;
  const { fence, unfence } = FENCE_COSTS[request.cutover.fence];
  const { regions, reopenMs } = countReopening(input);
  const isReopened = request.cutover.fence !== 'command';
  const pauses = tables.map((planned) =>
    predictReopenPausesMs({ ...settings, ...ownSettings?.get(planned.table) }, countWithReplicas(planned)),
  );
  // A master may take only one snapshot at a time (HB40).
  const renames = tables
    .filter(isRenamed)
    .map((planned) => predictRenameMs(planned, input.clonedMs?.get(planned.table)));
  // One table waits beside the other.
  const pausesMs = isReopened ? Math.max(0, ...pauses) : 0;
  const further = Math.max(0, tables.length - 1);
  const changesMs = isReopened ? TABLE_COSTS.changeMs * further : 0;
  return {
    fenceMs: pausesMs + changesMs + Math.max(fence[0] + fence[1] * regions + reopenMs, measured.reopenMs),
    drainMs: isReopened ? measured.drainMs : Math.max(measured.drainMs, QUIET_MS),
    clocksMs: Math.max(measured.clocksMs, 0),
    compareMs: Math.max(predictCompareMs(input) + TABLE_COSTS.compareMs * further, windowCompareMs),
    openMs: OPEN_MS,
    ...(renames.length > 0 && { renameMs: renames.reduce((sum, ms) => sum + ms) }),
    unfenceMs: pausesMs + changesMs + Math.max(unfence[0] + unfence[1] * regions + reopenMs, measured.reopenMs),
    pausesMs,
  };
}

/** The first clone of the table was its rehearsal. Closing the regions and taking the snapshot count as much again. */
export function predictRenameMs(table: Pick<PlannedTable, 'regions' | 'replicas'>, clonedMs = 0): number {
  return Math.max(RENAME_COSTS[0] + RENAME_COSTS[1] * countWithReplicas(table), 2 * clonedMs);
}

/** Regions for the rule of thumb, and what the others take, in the fence and again in the unfence: the same change. */
function countReopening({ tables, reopenedMs, settings, ownSettings, request }: ForecastInput) {
  const total = { regions: 0, reopenMs: 0 };
  for (const planned of tables) {
    const { table } = planned;
    const regions = countWithReplicas(planned);
    const measuredMs = request.cutover.fence === 'command' ? undefined : reopenedMs?.get(table);
    if (measuredMs === undefined || regions < MANY_REGIONS) total.regions += regions;
    else {
      const pausesMs = predictReopenPausesMs({ ...settings, ...ownSettings?.get(table) }, regions);
      const workedMs = Math.max(0, measuredMs - pausesMs);
      const byRuleMs = FENCE_COSTS.readonly.fence[1] * regions;
      total.reopenMs += Math.max(BUSIER * workedMs, Math.min(WITH_FLUSHES * workedMs, byRuleMs));
    }
  }
  return total;
}

function predictCompareMs({ tables, cells = {}, request: { verify } }: ForecastInput): number {
  const counted = tables.map((table) => ({ table, cells: cells[table.table] ?? table.sizeBytes / BYTES_PER_CELL }));
  const whole = counted.filter((one) => isComparedWhole(one, verify.fullInsideFenceCells));
  const seconds = whole.map((one) =>
    Math.max(one.cells / COMPARED_CELLS_PER_SECOND, one.table.sizeBytes / COMPARED_BYTES_PER_SECOND),
  );
  const wholeMs = Math.round(seconds.reduce((sum, each) => sum + each, 0) * 1_000);
  return wholeMs + (whole.length < tables.length ? WINDOW_COMPARE_MS : 0);
}

/** The guard must have given writes back within the bound even when all goes wrong, so the unfence counts too. */
export function toForecast(costs: CutoverCosts, boundMs: number): CutoverForecast {
  const { fenceMs, drainMs, clocksMs, compareMs, openMs, renameMs = 0, unfenceMs, pausesMs } = costs;
  const predictedPauseMs = Math.round(fenceMs + drainMs + clocksMs + compareMs + renameMs + openMs);
  // The guard sets its mark first, and its JVM has never changed a table, so it is slower than the worker's agent.
  const marginMs = Math.max(1_000, Math.round(boundMs * 0.1));
  const guardDeadlineMs = Math.max(0, Math.round(boundMs - unfenceMs - marginMs));
  const fits = predictedPauseMs <= guardDeadlineMs;
  const parts =
    `fence ${seconds(fenceMs)} + drain ${seconds(drainMs)} + clocks ${seconds(clocksMs)} + ` +
    `compare ${seconds(compareMs)} + ${renameMs > 0 ? `rename ${seconds(renameMs)} + ` : ''}open ${seconds(openMs)} = ${seconds(predictedPauseMs)}`;
  const bound =
    `${seconds(guardDeadlineMs)} are left of maxWritePause ${seconds(boundMs)} after ` +
    `${seconds(unfenceMs)} to give writes back and a margin of ${seconds(marginMs)}`;
  const pauses =
    pausesMs === 0
      ? ''
      : ` Fence and unfence take ${seconds(pausesMs)} longer each, since the source pauses between batches of regions: ` +
        `set ${REOPEN_BATCH_SIZE} to -1 for the cutover, on its masters and on tables that set it.`;
  const reason = `${parts}; ${bound}${fits ? '' : ': it does not fit'}.${pauses}`;
  return { fits, predictedPauseMs, predictedUnfenceMs: Math.round(unfenceMs), guardDeadlineMs, reason };
}

function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}
