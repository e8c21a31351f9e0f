import type { ArchiveOverview } from './archive.ts';
import type { ScheduledPart } from './schedule-parts.ts';
import type { CatalogueSummary, TableBackups } from './catalogue.ts';
import type { SetHealth, TroubleCode } from '../alerts.ts';
import type { Finding } from '../findings.ts';
import type { ClusterName } from '../names.ts';
import type { BackupObjective } from './requests/watch-backups.ts';

export interface Trouble extends Finding {
  code: TroubleCode;
  level: 'warn' | 'error';
}

export interface SetStatus extends SetHealth {
  set: string;
  /** The cluster that is backed up. In a shared root, another cluster may have a set of the same name. */
  cluster: ClusterName;
  /** Why the set is not `ok`, worst first. */
  problems: Trouble[];
  backups: number;
  tables: TableBackups[];
  objective: BackupObjective;
  /** State of the archived WALs; absent if the set has none. */
  archive?: ArchiveStatus;
  copies: CopiesStatus;
}

/** The rule "3-2-1" asks for three copies on two storages, one of them off-site. */
export interface CopiesStatus {
  /** The live tables count as one copy, and so does each root that has a backup of the set. */
  copies: number;
  storages: number;
  /** The number of off-site copies. Absent if the clusters file gives no `site` for them. */
  offSite?: number | undefined;
  roots: {
    root: string;
    backups: number;
    newest?: { id: string; finishedAt: string; ageMs: number } | undefined;
    /** Why the root cannot be read. */
    unread?: string | undefined;
  }[];
}

export interface ArchiveStatus {
  /** An ISO time. */
  lastTickAt?: string;
  /** The time up to which WALs are archived, by the servers' clocks. */
  coveredToMs?: number;
  windowMs: number;
  /** The number of gaps that overlap the restore window. */
  gaps: number;
  wals: number;
  bytes: number;
  /** The folder of the archived WALs. */
  walsUri: string;
  /** The time ranges to which each table can be restored, newest last, by the servers' clocks. */
  tables: { table: string; intervals: { fromMs: number; toMs: number; endsBy: string }[] }[];
}

export interface SetQuestion {
  set: string;
  cluster: ClusterName;
  catalogue: CatalogueSummary;
  objective: BackupObjective;
  /** The archived WALs of the set; absent if it has none. */
  archive?: ArchiveOverview;
  /** The set's schedules in Temporal. If absent, overdue backups are still found from the root alone (H52). */
  schedules?: readonly ScheduledPart[];
  nowMs: number;
}
