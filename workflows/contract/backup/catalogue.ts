import type { TroubleCode } from '../alerts.ts';
import type { Finding } from '../findings.ts';
import type { ClusterName, RunId, TableName } from '../names.ts';
import type { StepResult } from '../run.ts';
import type { BackupId, BackupSummary, DamagedBackup } from './record.ts';

/** The inputs and results of the steps that read the catalogue of a root. */

/** A root by its name in the clusters file, and the cluster whose gateway reads it. */
export interface CataloguePlace {
  cluster: ClusterName;
  root: string;
}

/** The backups of one root. */
export interface CatalogueSummary {
  /** Oldest first. */
  backups: BackupSummary[];
  damaged: DamagedBackup[];
  /** Sets that have archived WALs in the root. */
  archives?: string[];
  /** Runs that hold a lease on the root, or wait for one. */
  holders?: RootHolder[];
  /** One finding for each HDFS quota of the root that is nearly used up. */
  nearlyFull?: Finding[];
  /** The other roots into which this root's backups were copied. */
  copies: CopySummary[];
  /** Two entries: the storage that has the cluster's live tables, and the storage that has this root. */
  places: StoragePlace[];
  /** One entry for each set whose tables a migration has affected. */
  coverage: SetCoverage[];
  sets: SetTables[];
}

export interface SetTables {
  set: string;
  cluster: ClusterName;
  tables: TableBackups[];
}

/** The backups of one set from which a table can be restored. */
export interface TableBackups {
  table: TableName;
  /** The table was dropped, or the set no longer asks for it. Its backups age out. */
  hasLeft?: true;
  backups: number;
  oldest?: BackupPoint | undefined;
  newest?: BackupPoint | undefined;
  /** The backup with the table's newest drill that found no difference, and the time of that drill. */
  proven?: BackupPoint;
}

export interface BackupPoint {
  id: BackupId;
  /** When the backup ended. For a standby, the time up to which the writes of `source` had arrived. */
  at: string;
  source?: ClusterName;
}

/** Whether a set still protects its tables while they move between clusters. */
export interface SetCoverage {
  set: string;
  cluster: ClusterName;
  /** The set's tables that clients do not use on this cluster. */
  unused: TableName[];
  /** True if all tables of the set are unused. */
  isEmpty: boolean;
  problems: { code: TroubleCode; level: 'warn' | 'error'; message: string }[];
}

export interface KeepResult extends StepResult {
  /** If the backup was already protected from expiry before this request, the reason that was given then. */
  keptBefore?: string;
}

export interface StoragePlace {
  /** The file system, e.g. `hdfs://nn:8020` or `s3a://bucket`. */
  storage: string;
  /** The `site` that the clusters file gives for this storage. */
  site?: string;
}

export interface CopySummary {
  root: string;
  /** Absent if the clusters file does not name the root any more. */
  place?: StoragePlace;
  /** Why the root cannot be read. */
  unread?: string;
  /** For each set, the complete and undamaged backups that the root has now. */
  sets: { set: string; cluster: ClusterName; backups: number; newest: { id: string; finishedAt: string } }[];
}

export interface RootHolder {
  runId: RunId;
  workflowId: string;
  /** A description of why the run holds the root. */
  purpose: string;
  /** ISO time of the lease; empty if it cannot be read. */
  since: string;
}
