import type { TableName } from '../names.ts';

/**
 * The blocker code for writes on the target that replication has not made.
 * WARNING: `resume` takes this code; never rename it.
 */
export const TARGET_WRITES = 'target-writes';

/** What was written to a table on the target before the mark, other than by replication or by the run. */
export interface TargetWrites {
  cells: number;
  /** The folder on the target's file system that has a line of JSON for each of these cells. */
  folder: string;
  /** The class of a coprocessor on the target that may have written them. They are then accepted for good. */
  coprocessor?: string;
  /** How many of them an operator has accepted. */
  acceptedCells?: number;
  /** True if further writes are neither exported nor reported. */
  isAcceptedForGood?: true;
}

/**
 * What the workflow knows, for the steps that look for such writes. A step that an older release has scheduled gets
 * nothing, and then does not look, since that release cannot accept them.
 */
export type KnownTargetWrites = Record<TableName, Pick<TargetWrites, 'cells' | 'acceptedCells' | 'isAcceptedForGood'>>;
