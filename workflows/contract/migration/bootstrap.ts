import type { CopyWay } from '../copy.ts';
import type { WithFailsafe } from '../failsafe.ts';
import type { RunRef } from '../run.ts';
import type { TablePhase } from './status.ts';
import type { SnapshotName } from '../names.ts';
import type { PlannedTable } from './plan.ts';

/** Inputs and outputs of the workflows beside `migrateTables`. One JSON object each, optional fields for growth. */

export interface BootstrapTableInput {
  run: RunRef;
  table: PlannedTable;
  snapshot: SnapshotName;
  /** 1 for the first try; raised on purpose, so that a new try starts new jobs (H28). */
  generation: number;
  /** The run restored this table before, so the table on the target is ours. */
  again: boolean;
  mappers: number;
  bandwidthMb: number;
  /** @default 'direct' */
  via?: CopyWay;
  /** `hbase.rootdir` of both sides, and the staging folders when copying by an intermediate path. */
  roots: CopyRoots;
}

export interface CopyRoots {
  source: string;
  target: string;
  staging?: {
    /** Staging folder, as the source reaches it. */
    uri: string;
    /** The same folder on the target's file system; equal to `uri` when both sides reach one file system. */
    targetUri: string;
  };
}

export interface BootstrapTableResult extends WithFailsafe {
  table: string;
  sizeBytes: number;
  copiedBytes: number;
  checksum: 'file-checksum' | 'composite-crc' | 'length-only';
  durationMs: number;
  /** Bulk loads before this time are in the copy, as in `TakenSnapshot`. */
  loadedUntilMs?: number;
}

/** `details[1]` of a failed `bootstrapTable`, after the step's own. */
export interface BootstrapFailureDetails {
  /** The last phase that it reached. It decides whether the next attempt may restore over the table on the target. */
  reached: TablePhase;
}

export interface RestoreTableInput {
  run: RunRef;
  table: PlannedTable;
  snapshot: SnapshotName;
  /** True when the run restored this table before: disable → restore → enable without asking whether it is empty. */
  again: boolean;
}
