import type { Side, Outcome, RunRef } from './run.ts';
import type { ClusterName, RunId } from './names.ts';
import type { LateWrites } from './migration/late-writes.ts';

/**
 * A note is an entry of the run record about one thing that the run has created or changed. This list has the kinds of
 * notes, in the order in which a run creates them. An undo follows a separate order, because undoing in the wrong order
 * loses unshipped edits (H20).
 * WARNING: these are folder names in run records; never rename one.
 */
export const NOTE_KINDS = [
  'namespace',
  'marker-table',
  'peer',
  'scope',
  'snapshot',
  'staging',
  'imported-snapshot',
  'target-table',
  'purge-hold',
  'fence',
  'guard',
  'job',
  'root-export',
  'root-scratch',
  'root-lease',
  'restored-table',
  'scratch',
  'wal-holder',
  'hold',
] as const;

export type NoteKind = (typeof NOTE_KINDS)[number];

export interface SettleNotesInput {
  run: RunRef;
  side: Side;
  kind: NoteKind;
  /**
   * With `completed`, the target's tables and namespaces stay, and the source's fence stays and is reported as kept on
   * purpose.
   */
  outcome: Outcome;
  /** With the outcome `undone`: drop the target tables that this run created, instead of labelling them as stale. */
  dropTargetTables?: boolean;
  dryRun?: boolean;
  /** Undoes or completes only the note of this name, in the middle of a run. */
  only?: string;
  /** Set after a failover: the source is not contacted. */
  isSourceLost?: true;
  /**
   * True if this run is a way back that was prepared for a cutover which never happened. No client uses the way back's
   * source (the cutover's target), so the step may reopen regions there.
   */
  isUnusedWayBack?: true | undefined;
  /** Another run that has proven these tables equal. Its proofs must stay valid when this step alters the tables. */
  provenBy?: RunId | undefined;
}

export interface SettledNotes {
  settled: { subject: string; action: string }[];
  kept: { subject: string; why: string; command: string }[];
}

export interface AuditResult {
  /** What this run should have removed but still exists, each with its cluster and kind. Empty if all went well. */
  leaks: string[];
  /** Changes on the clusters that others have made. They are only listed, and never undone. */
  foreign: string[];
  residues: { cluster: ClusterName; what: string; command: string }[];
}

/** What `clean` has done, or would do with `dryRun`. */
export interface CleanReport {
  runId: RunId;
  workflowId: string;
  /** `completed` if the run has committed its cutover. Such a run is always finished, and never undone. */
  outcome: Outcome;
  dryRun: boolean;
  /** What was removed or set back. */
  settled: { cluster: string; kind: string; subject: string; action: string }[];
  /** What stays on purpose, with the command that removes it. */
  residues: { cluster: string; what: string; command: string }[];
  /** Writes that stayed on the source of a cutover. Absent if there are none. */
  lateWrites?: LateWrites[];
  /** What could not be removed. Empty if all went well. */
  leaks: string[];
  /** Differences that others have made. They are only listed. */
  foreign: string[];
}
