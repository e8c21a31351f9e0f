/** The bytes and the time that `status` shows of a copy. A figure that may be far from the truth is left out. */
import type { MigrationStatus, TablePhase, TableStatus } from '../../../workflows/contract/migration/status.ts';
import type { StepProgress } from '../../../workflows/contract/progress.ts';

export interface CopiedBytes {
  copiedBytes: number;
  sizeBytes: number;
}

/** How far the copies of a migration are, and how long they need at the rate that their jobs have. */
export interface CopyForecast extends CopiedBytes {
  bytesPerSecond: number;
  leftMs: number;
}

/** A figure is shown if what is unknown of it is at most this share. */
const TOLERANCE = 0.1;
const ON_TARGET: ReadonlySet<TablePhase> = new Set(['restore', 'restored', 'verified', 'mismatch', 'cut-over']);
const STARTED: ReadonlySet<TablePhase> = new Set(['copying', 'snapshot', 'export']);

/** Answers nothing while the planned sizes of these tables are too rough. */
export function sumBytes(tables: readonly TableStatus[]): CopiedBytes | undefined {
  const wave = tables.filter(({ leftOutBy }) => leftOutBy === undefined);
  const sizeBytes = sum(wave, (table) => table.sizeBytes);
  if (sizeBytes === 0 || sum(wave, ({ sizeMarginBytes = 0 }) => sizeMarginBytes) > TOLERANCE * sizeBytes)
    return undefined;
  return { copiedBytes: sizeBytes - sum(wave, toLeftBytes), sizeBytes };
}

/** Only a job that runs has a rate, so the time that its start took is no part of it. */
export function forecastCopy(
  { phase, tables }: MigrationStatus,
  progress: readonly StepProgress[],
): CopyForecast | undefined {
  const bytes = sumBytes(tables);
  const open = tables.filter((table) => table.leftOutBy === undefined && table.phase !== 'quarantined');
  // The rate of one stretch of the way says nothing of the next one.
  if (phase !== 'copying' || bytes === undefined || open.some(({ isStaged }) => isStaged)) return undefined;
  const jobs = progress.flatMap(toRatedJob);
  const leftBytes = sum(open, toLeftBytes);
  const starting = open.filter((row) => STARTED.has(row.phase) && !jobs.some(({ table }) => table === row.table));
  if (jobs.length === 0 || sum(starting, toLeftBytes) > TOLERANCE * leftBytes) return undefined;
  const bytesPerMs = sum(jobs, (job) => job.bytesPerMs);
  // A job does not become faster when the others have ended.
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

/** A table that an earlier replication has left on the target is there without a copy. */
function toLeftBytes({ phase, sizeBytes, copiedBytes }: TableStatus): number {
  return ON_TARGET.has(phase) ? 0 : Math.max(0, sizeBytes - copiedBytes);
}

function sum<T>(items: readonly T[], toNumber: (item: T) => number): number {
  return items.reduce((total, item) => total + toNumber(item), 0);
}
