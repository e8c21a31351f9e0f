import type { PeerId, TableName } from '../names.ts';
import type { RunRef } from '../run.ts';
import type { LateWrites } from './late-writes.ts';

export interface ProveDrainedInput extends Partial<CopiedLoads> {
  run: RunRef;
  peerIds: PeerId[];
  markerTable?: TableName | undefined;
  /** A unique value, which is written into the sentinel rows: test rows that show whether replication has arrived. */
  sentinel: string;
  timeLimitMs: number;
  /** The migrated tables, to be checked once more for late bulk loads. Set only after the cutover is committed. */
  lateLoadsInto?: TableName[];
  /**
   * The IDs of child workflows that copy a table, and that may still run because the migration's workflow was reset.
   */
  copies?: string[];
}

export interface DrainProof {
  /** For each server and WAL group, the WAL that was open after the roll. All older WALs had to be shipped. */
  rolled: { server: string; group: string; wal: string }[];
  passes: { at: string; servers: string[]; wals: number }[];
  sentinels: number;
  durationMs: number;
  /** Bulk loads into the tables of `lateLoadsInto` since the cutover. Absent if there are none. */
  lateLoads?: { table: TableName; files: number; lastAtMs: number }[];
  /** The reason why late bulk loads could not be checked. Absent if they were checked. */
  lateLoadsUnread?: string;
  /** What clients have written without WAL since the fence of an application. Absent if there is nothing. */
  lateWrites?: LateWrites[];
  /** The workflows in `copies` that are still running. */
  copying?: string[];
}

/** What a check for bulk loads must know about the copies on the target. */
export interface CopiedLoads {
  /** For each table, the time before which all bulk loads are in its copy. */
  loadedUntilMs: Record<TableName, number>;
}
