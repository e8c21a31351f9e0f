import type { Finding } from './findings.ts';
import type { ClusterName, FamilyName, RunId, SnapshotName, TableName } from './names.ts';
import type { PlannedStep } from './planned-step.ts';
import type { RunRef, StepResult } from './run.ts';
import type { OPERATION_TYPES } from './workflow-types.ts';
import type { WaitAttributeFact } from './run-labels.ts';

/** What every run on one cluster has in common: backups and all that belongs to them, and local snapshots. */

/** What a run beside a migration is for. */
export type OperationKind = keyof typeof OPERATION_TYPES;
/** The workflow type that does it. */
export type OperationType = (typeof OPERATION_TYPES)[OperationKind][number];

/** A backup root: its name in the clusters file and what the name stood for when the run was planned. */
export interface RootRef {
  name: string;
  /** Full URI without trailing slash. */
  uri: string;
  /** Only a restore has it. It takes no lease there, and records nothing. */
  isReadOnly?: true | undefined;
}

/** What it has minted and stored before its first write. A migration has `MigrationPlan` instead. */
export interface OperationPlan {
  formatVersion: 1;
  /** A verify has a record only if jobs read for it. */
  operation: OperationKind | 'verify';
  runId: RunId;
  workflowId: string;
  createdAt: string;
  cluster: OperationCluster;
  /** Absent when nothing leaves the cluster. */
  root?: RootRef;
  /** Other roots that it writes into. */
  intoRoots?: RootRef[];
  /** Commands of the clusters file that it runs. */
  commands?: string[];
  /** Another cluster that it works on, or the same. Claims are there. @default `cluster` */
  target?: ClusterName;
  tables: { table: TableName; snapshot: SnapshotName }[];
  /** Tables that no other run may work on meanwhile. */
  claims?: TableName[];
  findings?: Finding[];
  /** If it succeeds, HBase is stopped at its end. Only its jobs and its record are removed then. */
  endsStopped?: boolean;
  /** Digest of the clusters file without secrets; a worker whose file differs refuses the step. */
  inventoryDigest: string;
  /** sha256 over everything above. */
  digest: string;
}

export interface OperationCluster {
  name: ClusterName;
  clusterId: string;
  version: string;
  /** `hbase.rootdir`. */
  rootDir: string;
}

/** A table that was asked for, and that the run has not done. */
export interface FailedTable {
  table: TableName;
  code: string;
  message: string;
}

export interface PlanOperationInput {
  /** The unchecked input of the user; undefined if the workflow was started without one. */
  request: unknown;
  workflowId: string;
  /** ISO 8601: the time for which a schedule planned the run. */
  nominalAt?: string;
  /** Nothing may change. */
  dryRun?: true;
}

/** What `planOperation` answers. */
export interface OperationPreview {
  plan: OperationPlan;
  /** What would be done, in order, with the remote commands. */
  steps: PlannedStep[];
}

/** How a table is made from a snapshot that is on its cluster. */
export interface TablePublication {
  /** Name of the restored table on the cluster. */
  table: TableName;
  snapshot: SnapshotName;
  before: 'absent' | 'exists';
  /** Taken of the table that is overwritten; the name is minted whether it exists or not. */
  failsafe: SnapshotName;
  /**
   * A scratch table, and its snapshot once it is ready, which is published instead: to bring it to an instant, or to change
   * its scopes before a client can write to it.
   */
  instant?: { scratch: TableName; snapshot: SnapshotName };
  /** REPLICATION_SCOPE of the families that do not get the snapshot's. */
  scopes?: Record<FamilyName, number>;
  /** The WALs of the cluster may have edits for regions with the names that this table gets (H58). */
  reusesRegions?: true;
  /** The table has a MOB family whose values are written again once it is published (H60). */
  rewritesMob?: true;
  /** The table is disabled again once it has been checked. */
  staysDisabled?: true;
  /** The table may be dropped although its quotas, group or permissions cannot be read, and so cannot be set again. */
  mayLoseLimits?: true;
}

export interface RewriteMobInput {
  run: RunRef;
  /** The table on the target of the run, and the snapshot that it was made from. */
  table: TableName;
  snapshot: SnapshotName;
}

/** A change of a table's descriptor. An attribute that is null is removed. */
export interface SchemaChange {
  attributes?: Record<string, string | null>;
  familyAttributes?: Record<FamilyName, Record<string, string | null>>;
  ttlSeconds?: Record<FamilyName, number>;
}

/**
 * Activities of runs on one cluster, whatever they are for.
 *
 * WARNING: these names (with the prefix `hbase.`) are in recorded histories; never rename one.
 */
export interface OperationSteps {
  /** Opens the record of a run on one cluster, before its first other write. Claims the tables that the plan names. */
  openRun(input: { plan: OperationPlan }): Promise<StepResult & WaitAttributeFact>;
  /** Clones the snapshot, or replaces the table after a failsafe snapshot. Returns when its descriptor and regions are right. */
  publishRestore(input: PublishRestoreInput): Promise<StepResult>;
  /** Returns when the table needs no MOB file of its snapshot any more (H60). Migrations use it too. */
  rewriteMobFiles(input: RewriteMobInput): Promise<StepResult>;
  /** Returns when no crash can replay into these tables what was written before they were restored (H58). */
  retireWals(input: { run: RunRef; tables: TableName[] }): Promise<StepResult>;
  /** Clone in the run's own namespace: no scope, writable, without TTL and compactions (H46, H50). */
  publishScratch(input: PublishScratchInput): Promise<StepResult>;
  /** Gives the scratch table the scopes and switches of its base again. */
  readyScratch(input: ReadyScratchInput): Promise<StepResult>;
}

export interface PublishRestoreInput {
  run: RunRef;
  table: TablePublication;
}

export interface PublishScratchInput {
  run: RunRef;
  namespace: string;
  table: Pick<TablePublication, 'table' | 'snapshot'>;
  /** The table is published from it later: cells expire as they always would, and no region splits. */
  keepTtl?: boolean;
}

export interface ReadyScratchInput {
  run: RunRef;
  scratch: TableName;
  /** The base, as it is on the cluster. */
  snapshot: SnapshotName;
  /** REPLICATION_SCOPE of the families that do not get the base's. */
  scopes?: Record<FamilyName, number>;
}
