import type { RunRef } from '../run.ts';
import type { CopiedLoads } from './draining.ts';
import type { PeerId } from '../names.ts';
import type { PlannedTable } from './plan.ts';
import type { CompareMethod } from '../comparing/compare-tables.ts';
import type { KnownTargetWrites } from './target-writes.ts';

export interface CompareTableInput {
  run: RunRef;
  table: PlannedTable;
  level: 'cells' | 'rows';
  method: CompareMethod;
  /** The number of mappers that run at the same time in each cluster's job. */
  mappers?: number | undefined;
  peerId: PeerId;
  showKeys: boolean;
  /** Repair the rows that stay different, and compare them again. */
  repair?: boolean;
  /** True if no operator has requested the repair. The repair is then skipped if it would lose rows. */
  isUnasked?: true;
}

/**
 * Whether a table is small enough to be compared whole while the cutover's fence stops writes. Neither its number of
 * cells nor its size in KB may exceed `fullInsideFenceCells`. The size matters because a few large cells take as long
 * to compare as many small ones.
 */
export function isComparedWhole(
  { cells, table: { sizeBytes } }: { cells: number; table: Pick<PlannedTable, 'sizeBytes'> },
  fullInsideFenceCells: number,
): boolean {
  return cells <= fullInsideFenceCells && sizeBytes <= fullInsideFenceCells * 1_000;
}

export interface CompareInsideFenceInput extends CopiedLoads {
  run: RunRef;
  /** The number of the cutover attempt. A compare inside one fence does not count for the next attempt. */
  epoch: number;
  /** `held` is the number of the holder, the disabled peer that retains the WALs written since the last compare. */
  window: { held: number };
  tables: { table: PlannedTable; sinceMs: number; cells: number; proof?: string | undefined }[];
  level: 'cells' | 'rows';
  fullInsideFenceCells: number;
  showKeys: boolean;
  /** The peers that ship these tables. */
  peerIds: PeerId[];
  /**
   * The limit on rows read per second that the command `tune` has set. Reads inside the fence are not throttled. The
   * limit only decides how writes are checked: by reading their rows, or by comparing sums of cell hashes from the
   * WALs.
   */
  rowsPerSecond?: number | undefined;
  /**
   * True if a rollback will be possible after the cutover. The stored plan cannot say so, since an operator may have
   * added the rollback window later.
   */
  hasWayBack?: boolean;
  targetWrites?: KnownTargetWrites;
  /** Only for `followWals`: true if writes are stopped, and replication is still shipping the last of them. */
  isBesideDrain?: true;
}
