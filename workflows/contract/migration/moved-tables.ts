/** What becomes of the tables that the clients have left: they are disabled, so that no client gets old rows (H101). */
import type { TableName } from '../names.ts';
import type { RunRef } from '../run.ts';
import type { LateWrites } from './late-writes.ts';

/** The code of the blocker that names the moved tables which clients still read. */
export const READERS = 'readers';

/** Why the fence of a moved table stays, once that table is disabled. */
export const STAYS_DISABLED = 'it stays disabled and READONLY, so that a client that still comes there gets an error';

export interface DisabledTables {
  /** The moved tables that are disabled now, by this call or an earlier one. */
  disabled: TableName[];
  /** The moved tables that stay enabled, because they have the only copy of some families. */
  withOwnFamilies: TableName[];
}

export interface MovedTableSteps {
  /**
   * Counts the reads of the tables that the run is about to disable. Returns an empty list once there are none.
   * Otherwise it returns the tables that are read: at `untilMs`, or earlier if they are not those in `known`.
   */
  waitForReaders(input: { run: RunRef; known: TableName[]; untilMs: number }): Promise<TableName[]>;
  /**
   * Disables the source's tables that the run has moved. With `onlyIfLeft`, it does so only if the run record says that
   * the clients were switched.
   */
  disableMovedTables(input: { run: RunRef; onlyIfLeft?: true }): Promise<DisabledTables>;
  /** Disables the tables whose clients a hold has redirected. `run` is the hold's own. */
  disableRedirectedTables(input: { run: RunRef }): Promise<DisabledTables>;
  /** Finds the files that were bulk-loaded into the moved tables too late, and keeps copies of them on the target. */
  keepLateLoads(input: { run: RunRef }): Promise<LateWrites[]>;
}
