import type { ClusterName, PeerId, RunId, TableName } from '../names.ts';
import type { CopyPaceLimits } from '../copy.ts';
import type { RunRef } from '../run.ts';
import type { RootRef } from '../operation.ts';
import type { TableMove } from '../table-move.ts';
import type { RootPlan } from './plans.ts';
import type { BackupId } from './record.ts';
import type { ChainBreak } from './records/archive.ts';
import type { ArchiveRequest, StopArchiveRequest } from './requests/archive-wals.ts';

export type { ArchivedWal, ArchiveTick, ChainBreak, HeldName } from './records/archive.ts';
export type { ArchiveRequest, StopArchiveRequest } from './requests/archive-wals.ts';

/**
 * The types of the WAL archive, which a point-in-time restore replays onto a backup (H41–H51). A tick is one run of the
 * archive. A holder is a disabled peer that makes HBase keep its WALs until the next tick.
 */

/**
 * A holder (a disabled peer that keeps WALs) counts as abandoned if no run of its archive has replaced it for this
 * long. Every schedule of an archive runs more often than that.
 */
export const FORGOTTEN_HOLDER_MS = 2 * 86_400_000;

/**
 * Returns the `purpose` text of the lease that a tick takes. WARNING: a later tick uses this text to recognise that a
 * lease belongs to another tick, so the text must stay the same across releases.
 */
export function tickPurpose(set: string): string {
  return `archive of ${set}`;
}

/**
 * The tags of the backup that a tick starts as a new base for WAL replay, after a table change that the WALs do not
 * record. Such a backup is kept while the restore window needs it, and does not count for the retention rules.
 */
export const BASE_TAGS = { base: 'after-break' };

/** The plan of one tick of a set's archive, or of the run that stops the archive. */
export interface ArchiveRunPlan extends RootPlan {
  operation: 'archive';
  set: string;
  /** The ID of the run record that lists the archive's holders. All ticks share it, until the archive is stopped. */
  archiveRunId: RunId;
  /** The archive's name in the root. Present only if another cluster's archive already uses the set's name. */
  archive?: string | undefined;
}

export interface ArchivePlan extends ArchiveRunPlan {
  request: ArchiveRequest;
  /** The tables that the request's patterns matched when this tick was planned. */
  watched: TableName[];
  /**
   * If the WALs to copy have more than this many bytes in total, MapReduce jobs copy them. Absent if the cluster has no
   * YARN.
   */
  jobAboveBytes?: number;
  /** The root's setting `walCompression` in the clusters file. */
  compression?: 'gzip';
}

export interface StopArchivePlan extends ArchiveRunPlan {
  request: StopArchiveRequest;
  /** Set if the root cannot be used, and says why. The run then only removes the holders from the cluster. */
  unusable?: string;
}

/** A table can be restored to any point in this time range, including both ends. */
export interface RestorableInterval {
  fromMs: number;
  toMs: number;
  /** The backups that a replay can start from, newest first. */
  bases: BackupId[];
  /** Why the range ends at `toMs`: a gap, the end of the archive, or a table change that a replay cannot cross. */
  endsBy: string;
}

/** The result of `listInstants`. */
export interface ArchiveOverview {
  set: string;
  windowMs: number;
  /** ISO time; absent before the first tick. */
  lastTickAt?: string;
  /** `ended` means that the table was dropped, or is no longer in the set. */
  tables: { table: TableName; intervals: RestorableInterval[]; ended?: true }[];
  /** The time ranges without a gap, oldest first, and why each ends. */
  spans: { fromMs: number; toMs: number; endsBy: string }[];
  neededBases: BackupId[];
  /** A table whose clients had moved away by the last tick, if any. `from` is the cluster that wrote these WALs. */
  moved?: (TableMove & { from: ClusterName }) | undefined;
  wals: number;
  bytes: number;
  /** The folder of the archived WALs. */
  walsUri: string;
  /** The peers that currently keep WALs for the archive. */
  holders: PeerId[];
  damaged: { path: string; why: string }[];
}

export interface HolderInput {
  run: RunRef;
  plan: ArchivePlan;
}

/** The holders of a tick. The tick removes `oldest`, and `next` keeps the WALs from then on. */
export interface OpenedHolders {
  /** The previous tick's holder. Absent if no WALs were held, or if the held WALs are lost. */
  oldest?: PeerId;
  next?: PeerId;
  /** Every WAL that was written at or after this time is held by `next`. */
  heldFromMs: number;
  gap?: string[];
  /** A warning about disk space. */
  warning?: string;
}

export interface RolledHolders extends OpenedHolders {
  /** Everything written before this time is in closed WALs. */
  closedToMs: number;
  /** Only the next tick can find a write without WAL in this time before `closedToMs`. */
  uncheckedMs?: number;
}

export interface ArchivedWals {
  /** How many of the WALs that the oldest holder keeps are now in the archive. */
  count: number;
  /** The names of the archived WALs: a `HeldName[]`, packed into a string. The tick's later steps read it. */
  archived: string;
  bytes: number;
  newBytes: number;
  /** `missing`: WALs that were not closed in time. `lost`: WALs that were not found. Long lists are truncated. */
  missing: string[];
  lost: string[];
  /** For each table with a bulk load in these WALs, the time of its last one. */
  loadedAtMs?: Record<TableName, number>;
}

export interface RecordTickInput extends HolderInput {
  holders: RolledHolders;
  wals: ArchivedWals;
}

export interface RecordedTick {
  tick: string;
  coveredFromMs: number;
  coveredToMs: number;
  gap?: string[];
  breaks: ChainBreak[];
  blind: string[];
  /** True if a table has changed in a way that the WALs do not record, so that it needs a new base backup now. */
  needsBase: boolean;
}

export interface ExpiredWals {
  wals: number;
  bytes: number;
  /** WALs before this time can no longer be replayed. */
  horizonMs: number;
}

/** The result of `archiveWals`. */
export interface ArchiveReport extends RecordedTick {
  set: string;
  root: string;
  archivedWals: number;
  newBytes: number;
  expired: ExpiredWals;
  notices: string[];
  durationMs: number;
}

/** The result of `stopArchive`. */
export interface StopArchiveReport {
  set: string;
  root: string;
  removedHolders: PeerId[];
  droppedWals: number;
}

/** Replays WALs into scratch tables up to a point in time, in one pass for all tables. */
export interface ReplayInput {
  run: RunRef;
  root: RootRef;
  set: string;
  backupId: BackupId;
  /** For each table: its name in the WALs, and the scratch table that gets its replayed writes. */
  tables: { from: TableName; scratch: TableName }[];
  toMs: number;
  pace?: CopyPaceLimits;
}

export interface ReplayedWals {
  wals: number;
  bytes: number;
  /** The number of WAL entries that were read, of any table. */
  entries: number;
  /** The edits of the restored tables in the WALs that were read, including those after the restore point. */
  edits: number;
  /** `edits` for each table, keyed by its name in the backup. */
  editsByTable: Record<TableName, number>;
}
