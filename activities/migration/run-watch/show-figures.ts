/**
 * The watch publishes the lag and the held WALs in its heartbeat and as metrics, which adds no history events (H35).
 */
import { METRICS } from '../../../workflows/contract/metrics.ts';
import { isCurrent, type StepProgress } from '../../../workflows/contract/progress.ts';
import { toIso } from '../../../workflows/contract/quantities.ts';
import type { RunWatch } from './watch-checks.ts';

type Figures = Pick<StepProgress, 'heldWals' | 'backlog' | 'locality' | 'arrivedUntil' | 'silentServers'>;

/**
 * How long a measured lag is shown. A probe takes up to 30 s, so an older value means that a cluster is unresponsive.
 */
const LAG_LASTS_MS = 75_000;

export function showFigures(watch: RunWatch): void {
  const figures = toFigures(watch);
  watch.world.ctx.progress({ phase: 'watching', ...figures });
  recordForRun(watch, figures);
  shareWithPair(watch, figures.backlog);
}

/**
 * Resets the gauges when a watch ends. A gauge cannot be removed, so its last value would stay on this worker after the
 * run has ended or moved to another worker.
 */
export function withdrawFigures(watch: RunWatch): void {
  recordForRun(watch, {});
  shareWithPair(watch, undefined);
}

/**
 * Sets the gauges that all runs between two clusters share. A run that ships nothing resets them only once, so that it
 * does not keep overwriting another run's values.
 */
function shareWithPair(watch: RunWatch, backlog: Figures['backlog']): void {
  if (backlog !== undefined || watch.hasSetPair === true)
    recordForPair(watch, backlog ?? { bytes: 0, oldestMs: 0, probeLagMs: 0 });
  watch.hasSetPair = backlog !== undefined;
}

function toFigures({ heldWals, backlog, lag, locality, arrivedUntilMs, silentServers, world }: RunWatch): Figures {
  const nowMs = world.ctx.nowMs();
  const probe = lag !== undefined && nowMs - lag.atMs <= LAG_LASTS_MS ? { probeLagMs: lag.lagMs } : {};
  return {
    ...(isCurrent(heldWals, nowMs) && { heldWals }),
    ...(isCurrent(backlog, nowMs) && { backlog: { ...backlog, ...probe } }),
    ...(locality && { locality }),
    ...(silentServers && { silentServers }),
    ...(arrivedUntilMs !== undefined && { arrivedUntil: toIso(arrivedUntilMs) }),
  };
}

/** An unknown amount is recorded as NaN, which Prometheus skips in comparisons and in `max`. An unknown time is 0. */
function recordForRun({ input: { run }, world }: RunWatch, { heldWals, backlog, arrivedUntil }: Figures): void {
  const { metrics } = world.deps;
  const labels = { source: run.source, target: run.target, migration: run.workflowId };
  const onTarget = isCurrent(heldWals?.target, world.ctx.nowMs()) ? heldWals.target : undefined;
  metrics?.record(METRICS.currentLag, (backlog?.probeLagMs ?? Number.NaN) / 1_000, labels);
  metrics?.record(METRICS.retainedWalBytes, heldWals?.bytes ?? Number.NaN, { ...labels, side: 'source' });
  metrics?.record(METRICS.retainedWalBytes, onTarget?.bytes ?? Number.NaN, { ...labels, side: 'target' });
  metrics?.record(METRICS.arrivedUntil, toSeconds(arrivedUntil), labels);
  metrics?.record(METRICS.diskFree, heldWals?.freeBytes ?? Number.NaN, labels);
  metrics?.record(METRICS.diskFullAt, toSeconds(heldWals?.diskFullAt), labels);
}

/** Records the series without a run label. All runs between two clusters share them. */
export function recordForPair(
  { run: { source, target }, world }: Pick<RunWatch, 'run' | 'world'>,
  { bytes, oldestMs, probeLagMs }: Pick<NonNullable<Figures['backlog']>, 'bytes' | 'oldestMs' | 'probeLagMs'>,
): void {
  const { metrics } = world.deps;
  metrics?.record(METRICS.heldWalBytes, bytes, { source, target });
  metrics?.record(METRICS.heldWalAge, oldestMs / 1_000, { source, target });
  if (probeLagMs !== undefined) metrics?.record(METRICS.lag, probeLagMs / 1_000, { source, target });
}

function toSeconds(iso: string | undefined): number {
  return iso === undefined ? 0 : Date.parse(iso) / 1_000;
}
