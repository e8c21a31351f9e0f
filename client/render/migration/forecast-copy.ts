/** Computes the bytes and the remaining time that `status` shows for a copy. Unreliable figures are omitted. */
import type { MigrationStatus, TablePhase, TableStatus } from '../../../workflows/contract/migration/status.ts';
import type { StepProgress } from '../../../workflows/contract/progress.ts';

export interface CopiedBytes {
  copiedBytes: number;
  sizeBytes: number;
}

/** The progress of a migration's copies, and their remaining time at the current rate of their jobs. */
export interface CopyForecast extends CopiedBytes {
  bytesPerSecond: number;
  leftMs: number;
}

/** A figure is shown only if its uncertainty is at most this fraction of it. */
const TOLERANCE = 0.1;
const ON_TARGET: ReadonlySet<TablePhase> = new Set([
  'restore',
  'restored',
  'verified',
  'stalled',
  'mismatch',
  'cut-over',
]);
const STARTED: ReadonlySet<TablePhase> = new Set(['copying', 'snapshot', 'export']);

/** Returns undefined while the planned sizes of these tables are too imprecise. */
export function sumBytes(tables: readonly TableStatus[]): CopiedBytes | undefined {
  const wave = tables.filter(({ leftOutBy }) => leftOutBy === undefined);
  const sizeBytes = sum(wave, (table) => table.sizeBytes);
  if (sizeBytes === 0 || sum(wave, ({ sizeMarginBytes = 0 }) => sizeMarginBytes) > TOLERANCE * sizeBytes)
    return undefined;
  return { copiedBytes: sizeBytes - sum(wave, toLeftBytes), sizeBytes };
}

/** Uses only the rates of running jobs, so the start-up time of a job does not distort the forecast. */
export function forecastCopy(
  { phase, tables }: MigrationStatus,
  progress: readonly StepProgress[],
): CopyForecast | undefined {
  const bytes = sumBytes(tables);
  const open = tables.filter((table) => table.leftOutBy === undefined && table.phase !== 'quarantined');
  // Give no forecast for a copy through a staging folder: its bytes move in several steps, and the rate of one step
  // does not predict that of the next.
  if (phase !== 'copying' || bytes === undefined || open.some(({ isStaged }) => isStaged)) return undefined;
  const jobs = progress.flatMap(toRatedJob);
  const leftBytes = sum(open, toLeftBytes);
  const starting = open.filter((row) => STARTED.has(row.phase) && !jobs.some(({ table }) => table === row.table));
  if (jobs.length === 0 || sum(starting, toLeftBytes) > TOLERANCE * leftBytes) return undefined;
  const bytesPerMs = sum(jobs, (job) => job.bytesPerMs);
  // The copy lasts at least as long as its slowest job, since a job does not become faster when the others end.
  const leftMs = Math.max(leftBytes / bytesPerMs, ...jobs.map((job) => job.leftMs));
  return { ...bytes, bytesPerSecond: Math.round(bytesPerMs * 1_000), leftMs: Math.round(leftMs) };
}

interface RatedJob {
  table: string | undefined;
  bytesPerMs: number;
  leftMs: number;
}

function toRatedJob({ step, table, done = 0, total = 0, leftMs = 0 }: StepProgress): RatedJob[] {
  return step === 'exportSnapshot' && leftMs > 0 ? [{ table, bytesPerMs: (total - done) / leftMs, leftMs }] : [];
}

/** A table that an earlier replication left on the target needs no copy, so it has no bytes left. */
function toLeftBytes({ phase, sizeBytes, copiedBytes }: TableStatus): number {
  return ON_TARGET.has(phase) ? 0 : Math.max(0, sizeBytes - copiedBytes);
}

function sum<T>(items: readonly T[], toNumber: (item: T) => number): number {
  return items.reduce((total, item) => total + toNumber(item), 0);
}
