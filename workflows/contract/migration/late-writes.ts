import type { ClusterName, TableName } from '../names.ts';

/**
 * Acknowledged writes that reached only the cluster which the clients have left, and that were found after the mark.
 * The run never applies them, since clients may have changed the same cells meanwhile (H103).
 */
export interface LateWrites {
  /**
   * `bulk-load`: files were loaded. `unlogged`: cells were written without WAL. `unknown`: the run could not look.
   * WARNING: programs read these values; never rename one.
   */
  kind: 'bulk-load' | 'unlogged' | 'unknown';
  /** The cluster that has the writes. */
  cluster: ClusterName;
  table: TableName;
  /** What the table in use lacks, as a clause: `2 files were bulk-loaded after the last check before the mark`. */
  what: string;
  /** Where the writes are kept, apart from the table itself: `the folder /user/hbase/… on new`. */
  kept?: string | undefined;
  /** What brings the writes to the table in use: a command for a shell, or else a sentence. */
  command: string;
  /** The cluster on whose gateway `command` runs. Absent if it runs anywhere. */
  runOn?: ClusterName | undefined;
}

/** `LateWrites` in the status, with the ISO time at which the run found them. */
export interface FoundLateWrites extends LateWrites {
  foundAt: string;
}

export function describeLateWrites({ cluster, table, what, kept }: LateWrites): string {
  return `${table} on ${cluster}: ${what}${kept === undefined ? '' : `; kept in ${kept}`}`;
}

/** Ends with the command, so that it can be pasted. */
export function formatLateWrites(late: LateWrites): string {
  const where = late.runOn === undefined ? '' : `on a gateway of ${late.runOn}: `;
  return `${describeLateWrites(late)} → ${where}${late.command}`;
}

/** Returns the message of the failure `cutover.late-writes`. */
export function toLateWritesMessage(all: readonly LateWrites[], inUse: ClusterName): string {
  return [`The clients stay on ${inUse}, but it lacks late writes:`, ...all.map(formatLateWrites)].join('\n');
}
