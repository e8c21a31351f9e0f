import type { Finding } from './findings.ts';
import type { ClusterName, FamilyName, RunId, SnapshotName, TableName } from './names.ts';
import type { PlannedStep } from './planned-step.ts';
import type { RunRef, StepResult } from './run.ts';
import type { OPERATION_TYPES } from './workflow-types.ts';
import type { WaitAttributeFact } from './run-labels.ts';

/** The types that all operations share. An operation is a run on one cluster, such as a backup or a local snapshot. */

/** The kind of a run that is not a migration. */
export type OperationKind = keyof typeof OPERATION_TYPES;
/** The workflow types of operations. */
export type OperationType = (typeof OPERATION_TYPES)[OperationKind][number];

/** A backup root: its name in the clusters file and what the name stood for when the run was planned. */
export interface RootRef {
  name: string;
  /** Full URI without trailing slash. */
  uri: string;
  /**
   * True if the root can only be read. Only a restore accepts a read-only root, and then takes no lease and writes
   * nothing there.
   */
  isReadOnly?: true | undefined;
}

/**
 * The plan that an operation stores before its first write, with all generated names. A migration has `MigrationPlan`
 * instead.
 */
export interface OperationPlan {
  formatVersion: 1;
  /** `verify` is for `verifyBackup`, which has a plan and a run record only if it starts jobs. */
  operation: OperationKind | 'verify';
  runId: RunId;
  workflowId: string;
  createdAt: string;
  cluster: OperationCluster;
  /** Absent when nothing leaves the cluster. */
  root?: RootRef;
  /** Other roots that the run writes into. */
  intoRoots?: RootRef[];
  /** The commands from the clusters file that the run executes. */
  commands?: string[];
  /**
   * The cluster on which the run claims and changes tables.
   *
   * @default `cluster`
   */
  target?: ClusterName;
  tables: { table: TableName; snapshot: SnapshotName }[];
  /** Tables that no other run may work on meanwhile. */
  claims?: TableName[];
  findings?: Finding[];
  /** True if a successful run leaves HBase stopped, so that the cleanup removes only the run's jobs and its record. */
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

/** A requested table that the run could not process. */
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
  /** The step must not change anything. */
  dryRun?: true;
}

/** The result of `planOperation`. */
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
  /** The snapshot that preserves the existing table before it is overwritten. It has a name even if no table exists. */
  failsafe: SnapshotName;
  /**
   * If set, this scratch table is prepared first, and the restored table is made from its snapshot. That lets the run
   * replay WALs up to a point in time, or change replication scopes, before any client can write.
   */
  instant?: { scratch: TableName; snapshot: SnapshotName };
  /** REPLICATION_SCOPE of the families whose scope differs from the snapshot's. */
  scopes?: Record<FamilyName, number>;
  /**
   * True if the restore replaces a table, whose regions may have the names of the restored ones. After a crash, HBase
   * could replay their WAL edits, so the run ends by getting rid of those WALs (H58).
   */
  reusesRegions?: true;
  /** The table has a MOB family whose values are rewritten after the restore (H60). */
  rewritesMob?: true;
  /** The table is disabled again once it has been checked. */
  staysDisabled?: true;
  /**
   * True if the request accepts that dropping the existing table may lose its quotas, group or permissions. The run
   * cannot read those settings, and so cannot set them again.
   */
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
  /** Creates the run record, before the run writes anything else. Claims the tables that the plan names. */
  openRun(input: { plan: OperationPlan }): Promise<StepResult & WaitAttributeFact>;
  /**
   * Clones the snapshot, or replaces the table after a failsafe snapshot. Returns when the table has the expected
   * descriptor and regions.
   */
  publishRestore(input: PublishRestoreInput): Promise<StepResult>;
  /** Returns when the table needs no MOB file of its snapshot any more (H60). Migrations use it too. */
  rewriteMobFiles(input: RewriteMobInput): Promise<StepResult>;
  /** Returns once a crash can no longer replay edits from before the restore into these tables (H58). */
  retireWals(input: { run: RunRef; tables: TableName[] }): Promise<StepResult>;
  /**
   * Clones a snapshot into the run's own namespace, as a writable table without scopes, TTL or compactions (H46, H50).
   */
  publishScratch(input: PublishScratchInput): Promise<StepResult>;
  /** Undoes the changes of `publishScratch`: the table gets back its snapshot's replication scopes and settings. */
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
  /** If true, the families keep their TTL, so that cells expire as usual. Otherwise the step removes the TTL. */
  keepTtl?: boolean;
}

export interface ReadyScratchInput {
  run: RunRef;
  scratch: TableName;
  /** The snapshot on the cluster from which the scratch table was cloned. */
  snapshot: SnapshotName;
  /** REPLICATION_SCOPE of the families that get another scope than they have in that snapshot. */
  scopes?: Record<FamilyName, number>;
}
