import type { ClusterName, FamilyName, SnapshotName, TableName } from '../names.ts';
import type { FailedTable, OperationPlan, RootRef, SchemaChange, TablePublication } from '../operation.ts';
import type { BackupId, BackupRecord } from './record.ts';
import type {
  AdoptionRequest,
  BackupRequest,
  DrillRequest,
  ExpiryRequest,
  RestoreRequest,
  RetentionDecision,
} from './requests.ts';
import type { Finding } from '../findings.ts';
import type { RunRef } from '../run.ts';
import type { UnusedTable } from '../unused-table.ts';

/** The plan that a run on one cluster and one backup root stores before its first write. */
export interface RootPlan extends OperationPlan {
  root: RootRef;
}

/** The part of a plan that goes into the backup's record. */
export interface RecordedPlan extends RootPlan {
  operation: 'backup';
  backupId: BackupId;
  request: Pick<BackupRequest, 'set' | 'cause' | 'owner' | 'by' | 'tags' | 'allowOtherCluster'>;
  /** The ISO time at which the schedule was due. */
  nominalAt?: string;
  /** Set if the run has not made the snapshots itself. */
  adopted?: AdoptedFrom;
  /** Requested tables that clients do not use on this cluster, such as a table that has moved or a stale copy. */
  unused?: UnusedTable[];
  standbys?: NonNullable<BackupRecord['standbys']>;
}

export interface AdoptedFrom {
  cluster: OperationPlan['cluster'];
  /** The ISO time of the earliest of the snapshots. */
  takenAt: string;
}

/** The plan to adopt snapshots that are already in the root, but belong to no backup. */
export interface AdoptionPlan extends RecordedPlan {
  request: AdoptionRequest;
  adopted: AdoptedFrom;
  tables: PlannedBackupTable[];
  findings: Finding[];
}

export interface BackupPlan extends RecordedPlan {
  request: BackupRequest;
  tables: PlannedBackupTable[];
  /** Names and patterns of a scheduled run that no longer match a table. They make the backup partial. */
  missing?: FailedTable[];
  /** True if the run ends by taking an HDFS snapshot of the root, which protects its files from deletion. */
  isProtected?: true;
  findings: Finding[];
}

export interface PlannedBackupTable {
  table: TableName;
  snapshot: SnapshotName;
  /** The size of the store files as the servers report it, to show progress. */
  sizeBytes: number;
  /** The newest backup in the root that has digests of this table's files. */
  knownBy?: BackupId;
  /** This table's share of the run's mappers. @default `copy.mappers` of the request */
  mappers?: number;
}

export interface RestorePlan extends RootPlan {
  operation: 'restore';
  request: RestoreRequest;
  /** The newest of the backups from which the tables come. */
  backupId: BackupId;
  /** The cluster that was backed up. */
  backedUp: ClusterName;
  tables: PlannedRestore[];
  claims: TableName[];
  /** Set for a restore to a point in time. Archived WALs are then replayed onto the backup. */
  instant?: PlannedInstant;
  /** Set for a restore of some rows. `tables`, which lists the tables that are replaced whole, is then empty. */
  rows?: PlannedRows;
  /** Tables of the set that no backup can bring. The run restores the others, and then fails. */
  lacking?: LackingTable[];
  findings: Finding[];
}

export interface LackingTable {
  table: TableName;
  why: string;
}

/** The cells to restore into a live table. Keys are in hex, `stopRow` is exclusive, and '' means unbounded. */
export interface RowSelection {
  table: TableName;
  startRow: string;
  stopRow: string;
  families: FamilyName[];
  /** If true, the restore also undoes writes to these rows that are newer than the backup. */
  overwrite: boolean;
}

export interface PlannedRows extends RowSelection {
  /**
   * The table in the backup. If its files cannot be read directly in the root, it is first restored as a scratch table.
   */
  backedUp: PlannedRestore;
  /**
   * Set if the backup's files are read directly in the root, without a copy. Reading a snapshot needs links to its
   * files, and this is the folder for those links.
   */
  linksUri?: string;
  /**
   * Like `linksUri`, for the failsafe snapshot of the live table. Set if the gateway can read that snapshot's files.
   * The run uses them to detect the columns that clients change during the restore (H81).
   */
  failsafeLinksUri?: string;
}

/** The point in time of a restore, and the archived WALs that lead to it. */
export interface PlannedInstant {
  set: string;
  toMs: number;
  /** The time from which WALs are replayed, by the servers' clocks. */
  fromMs: number;
  wals: number;
  bytes: number;
  /** The run's own namespace. The WALs are replayed into scratch tables there, which clients do not see. */
  namespace: string;
}

/** One table of a backup, and the name that it gets on the cluster. */
export interface PlannedBringIn {
  /** Name of the restored table on the cluster. */
  table: TableName;
  /** Name of the table in the backup. */
  from: TableName;
  /** Set if the table comes from an older backup than the plan's. */
  backupId?: BackupId;
  /** Snapshot in the backup root. */
  exported: SnapshotName;
  /** The name that this run gives the snapshot on the cluster. */
  snapshot: SnapshotName;
  sizeBytes: number;
  /** This table's share of the run's mappers. @default `copy.mappers` of the request */
  mappers?: number;
}

export interface PlannedRestore extends PlannedBringIn, TablePublication {
  /** Whether the backup has digests of this table's files. */
  hasDigests: boolean;
  /** How the restored table's schema differs from that in the backup. */
  schemaChange?: SchemaChange;
  /** A scratch clone of the imported snapshot. Its cells are checked before clients can see the restored table. */
  trial?: PlannedTrial;
}

export interface PlannedTrial {
  scratch: TableName;
  /** For a large table, the number of rows that are read from the start of each region. @default all */
  rowsPerRegion?: number;
}

export interface DrillPlan extends RootPlan {
  operation: 'drill';
  request: DrillRequest;
  backupId: BackupId;
  /** Scratch namespace of this run. It is dropped at the end with all its tables. */
  namespace: string;
  tables: PlannedDrillTable[];
  findings: Finding[];
}

export interface PlannedDrillTable extends PlannedBringIn {
  /**
   * For a large table whose files are compared by digest, only every n-th region is also read cell by cell.
   * @default 1
   */
  everyNthRegion?: number;
}

export interface ExpiryPlan extends RootPlan {
  operation: 'expiry';
  request: ExpiryRequest;
  /** What the retention decided at the time of the plan. The run decides again once it has its exclusive lease. */
  decisions: RetentionDecision[];
  /** Time between the move to the trash and the deletion, in ms. */
  graceMs: number;
}

export interface LeaseRootInput {
  run: RunRef;
  root: RootRef;
  /** `export` is a shared lease. `exclusive` keeps every other run out of the root (H39). */
  mode: 'export' | 'exclusive';
  /** Leases this set's archive instead of the root, so that only one run at a time archives its WALs. */
  archive?: string;
  /** Leases this chain of exports instead of the root, so that only one run at a time extends it. */
  chain?: string;
  /** Leases only the right to copy backups into the root, so that one run at a time copies into it. */
  copies?: true;
  /** Why the lease is held. The text is shown to runs that wait for it. */
  purpose: string;
  /** If an expiry is already waiting for its exclusive lease on the root, this run lets that expiry go first. */
  givesWay?: true;
  /** True if the run has held and released this lease before. The run record then gets a separate note for it. */
  again?: true | undefined;
}
