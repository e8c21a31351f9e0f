import type { ClusterName, RunId } from '../names.ts';
import type { BackupSummary, DamagedBackup } from './record.ts';

/** What goes into the steps of backups and comes out of them. */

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
  /** Runs that are in the root, or wait for it. */
  holders?: RootHolder[];
  /** Other roots that backups of this one were copied to. */
  copies?: CopySummary[];
  /** Where the cluster itself is, and where this root is. */
  places?: StoragePlace[];
}

export interface StoragePlace {
  /** The file system, e.g. `hdfs://nn:8020` or `s3a://bucket`. */
  storage: string;
  /** The `site` of the clusters file. */
  site?: string;
}

export interface CopySummary {
  root: string;
  /** Absent if the clusters file does not name the root any more. */
  place?: StoragePlace;
  /** Why it cannot be read. */
  unread?: string;
  /** Complete and undamaged backups that are there now. */
  sets: { set: string; cluster: ClusterName; backups: number; newest: { id: string; finishedAt: string } }[];
}

export interface RootHolder {
  runId: RunId;
  workflowId: string;
  /** What the run holds the root for, in words. */
  purpose: string;
  /** ISO; empty when it cannot be read. */
  since: string;
}
