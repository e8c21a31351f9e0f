import type { ClusterName, RunId, TableName } from './names.ts';
import type { OperationKind } from './operation.ts';
import type { Blocker, Finding } from './findings.ts';

export type OperationPhase =
  'planning' | 'waiting-for-root' | 'working' | 'sealing' | 'completing' | 'undoing' | 'done' | 'failed' | 'cancelled';

/**
 * The result of the query `status` for a run on one cluster, such as a backup or a restore. A failure's details contain
 * it too.
 */
export interface OperationStatus {
  formatVersion: 1;
  operation: OperationKind;
  workflowId: string;
  runId?: RunId;
  cluster: ClusterName;
  /** The cluster that the run copies to, if any. */
  target?: ClusterName;
  /** Name of the backup root, if there is one. */
  root?: string;
  set?: string;
  backupId?: string;
  /** ISO; the instant to which a restore brings its tables. */
  to?: string;
  phase: OperationPhase;
  /** ISO; when this phase began. */
  since: string;
  /** ISO time of the last change of this status. */
  asOf: string;
  tables: OperationTable[];
  findings: Finding[];
  /** What the run waits for: a person, or a step that keeps failing. */
  blockers?: Blocker[];
  notices: { at: string; message: string }[];
  failure?: { code: string; message: string };
  residues: { cluster: ClusterName; what: string; command: string }[];
  /** Set at the end: empty means that nothing was left behind. */
  leaks?: string[];
  /** Duration of each phase that has ended, in ms. */
  durationsMs: Partial<Record<OperationPhase, number>>;
}

export interface OperationTable {
  table: TableName;
  phase: 'waiting' | 'snapshot' | 'copying' | 'digesting' | 'restoring' | 'comparing' | 'done' | 'failed';
  since: string;
  sizeBytes: number;
  /** Bytes that were really copied. */
  copiedBytes: number;
  failure?: { code: string; message: string };
}
