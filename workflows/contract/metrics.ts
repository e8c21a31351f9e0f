/**
 * Describes one of our metrics, which the worker serves to Prometheus along with those of the SDK. Tests check
 * docs/alerts.md and the dashboard against `METRICS`.
 * WARNING: names are in users' rules and dashboards; never rename one.
 */
export interface MetricSpec {
  name: string;
  kind: 'gauge' | 'counter';
  /** The unit of the metric's values. */
  unit: 'seconds' | 'bytes' | 'unix seconds' | 'count';
  labels: readonly string[];
  about: string;
}

const SET = ['set', 'cluster', 'root'] as const;
const PAIR = ['source', 'target'] as const;
/** `migration` is the workflow id. */
const MIGRATION = [...PAIR, 'migration'] as const;

const spec = <const L extends readonly string[]>(
  [name, kind, unit]: [name: string, kind: MetricSpec['kind'], unit: MetricSpec['unit']],
  labels: L,
  about: string,
) => ({ name, kind, unit, labels, about });

export const METRICS = {
  age: spec(['temporal_hbase_backup_age_seconds', 'gauge', 'seconds'], SET, 'Age of the last complete backup'),
  completeAt: spec(
    ['temporal_hbase_backup_last_complete_timestamp_seconds', 'gauge', 'unix seconds'],
    SET,
    'End of the last complete backup; 0 when there is none',
  ),
  rpo: spec(['temporal_hbase_backup_objective_seconds', 'gauge', 'seconds'], SET, '`objective.rpo`, when it is given'),
  provenAge: spec(['temporal_hbase_backup_last_proven_age_seconds', 'gauge', 'seconds'], SET, 'Age of the last proof'),
  provenAt: spec(
    ['temporal_hbase_backup_last_proven_timestamp_seconds', 'gauge', 'unix seconds'],
    SET,
    'Time of the last proof; 0 when there is none',
  ),
  provenObjective: spec(
    ['temporal_hbase_backup_proven_objective_seconds', 'gauge', 'seconds'],
    SET,
    '`objective.proven`, when it is given',
  ),
  restore: spec(
    ['temporal_hbase_backup_restore_seconds', 'gauge', 'seconds'],
    SET,
    'Restore time that the last drill measured',
  ),
  bytes: spec(['temporal_hbase_backup_bytes', 'gauge', 'bytes'], SET, 'Size of the last complete backup'),
  duration: spec(
    ['temporal_hbase_backup_duration_seconds', 'gauge', 'seconds'],
    SET,
    'How long the last complete backup took',
  ),
  newBytes: spec(
    ['temporal_hbase_backup_new_bytes', 'gauge', 'bytes'],
    SET,
    'What the last complete backup added to its root',
  ),
  backups: spec(['temporal_hbase_backup_count', 'gauge', 'count'], SET, 'Backups that have not expired'),
  troubles: spec(
    ['temporal_hbase_backup_troubles', 'gauge', 'count'],
    [...SET, 'level'],
    'Problems of the set, by level `warn` and `error`',
  ),
  gaps: spec(
    ['temporal_hbase_backup_wal_chain_gap', 'gauge', 'count'],
    SET,
    'Gaps in the archived WALs inside the window; only for sets with an archive',
  ),
  coveredTo: spec(
    ['temporal_hbase_backup_wal_covered_timestamp_seconds', 'gauge', 'unix seconds'],
    SET,
    'Time up to which every WAL is archived, by the clocks of the servers',
  ),
  walBytes: spec(['temporal_hbase_backup_wal_bytes', 'gauge', 'bytes'], SET, 'Size of the archived WALs'),
  readable: spec(
    ['temporal_hbase_backup_readable', 'gauge', 'count'],
    SET,
    '1 when the last watch could read the root',
  ),
  watchedAt: spec(
    ['temporal_hbase_backup_watch_timestamp_seconds', 'gauge', 'unix seconds'],
    SET,
    'Last watch of this worker',
  ),
  alerts: spec(
    ['temporal_hbase_alerts_total', 'counter', 'count'],
    ['target', 'outcome'],
    'Attempts to deliver an alert, `delivered` or `failed`',
  ),
  runs: spec(
    ['temporal_hbase_backup_runs_total', 'counter', 'count'],
    ['operation', 'set', 'outcome'],
    'Ended runs: of `backup`, `restore`, `drill`, `expiry`, `archive`, `export`, `import`, `snapshot`, `snapshot-restore`, `copy` (of CopyTable), `backup-copy`, `root-copy` and `root-opening`; `completed`, `partial`, `failed`, `cancelled`',
  ),
  unlikeRows: spec(
    ['temporal_hbase_compare_different_rows', 'gauge', 'count'],
    [...PAIR, 'table'],
    'Rows that the last `compareTables` has found different',
  ),
  unlikeRowsAt: spec(
    ['temporal_hbase_compare_timestamp_seconds', 'gauge', 'unix seconds'],
    [...PAIR, 'table'],
    'End of the last `compareTables` of this table',
  ),
  writePause: spec(
    ['temporal_hbase_cutover_write_pause_seconds', 'gauge', 'seconds'],
    PAIR,
    'How long the last cutover, or the last attempt at one, kept writes fenced',
  ),
  heldWalBytes: spec(
    ['temporal_hbase_migration_held_wal_bytes', 'gauge', 'bytes'],
    PAIR,
    'WALs that wait to be shipped, of the run that has measured last',
  ),
  heldWalAge: spec(
    ['temporal_hbase_migration_held_wal_age_seconds', 'gauge', 'seconds'],
    PAIR,
    'Age of the oldest of them',
  ),
  lag: spec(
    ['temporal_hbase_migration_lag_seconds', 'gauge', 'seconds'],
    PAIR,
    'Time from a write on the source until it is visible on the target, of the run that has measured last',
  ),
  currentLag: spec(
    ['temporal_hbase_migration_current_lag_seconds', 'gauge', 'seconds'],
    MIGRATION,
    'Time from a write on the source until it is visible on the target',
  ),
  retainedWalBytes: spec(
    ['temporal_hbase_migration_retained_wal_bytes', 'gauge', 'bytes'],
    [...MIGRATION, 'side'],
    'WALs that the `source` and the `target` keep for this run',
  ),
  arrivedUntil: spec(
    ['temporal_hbase_migration_arrived_timestamp_seconds', 'gauge', 'unix seconds'],
    MIGRATION,
    'Of a standing replication: a failover keeps every write before this time; 0 when it is not known',
  ),
  phase: spec(
    ['temporal_hbase_migration_phase', 'gauge', 'count'],
    [...MIGRATION, 'phase'],
    '1 for the current phase, 0 for earlier phases',
  ),
  tables: spec(
    ['temporal_hbase_migration_tables', 'gauge', 'count'],
    [...MIGRATION, 'phase'],
    'Tables of the wave, by phase of the table',
  ),
  blockers: spec(
    ['temporal_hbase_migration_blockers', 'gauge', 'count'],
    [...MIGRATION, 'kind'],
    'What it waits for, by kind as `status` names it, e.g. `approval`, `watch-blind`, `held`, `paused`',
  ),
  blockedSince: spec(
    ['temporal_hbase_migration_blocked_since_timestamp_seconds', 'gauge', 'unix seconds'],
    [...MIGRATION, 'kind'],
    'Start of the oldest blocker of this kind; 0 when there is none',
  ),
  attempts: spec(
    ['temporal_hbase_migration_cutover_attempts', 'gauge', 'count'],
    [...MIGRATION, 'outcome'],
    'Attempts at its cutover: `cut-over`, `unfenced` (the source takes writes again), `under-way`',
  ),
  comparedRows: spec(
    ['temporal_hbase_migration_compared_rows', 'gauge', 'count'],
    MIGRATION,
    'Rows of the source that the last proofs of its tables have compared',
  ),
  differentRows: spec(
    ['temporal_hbase_migration_different_rows', 'gauge', 'count'],
    MIGRATION,
    'Rows that differed in the last proofs',
  ),
  statusAt: spec(
    ['temporal_hbase_migration_status_timestamp_seconds', 'gauge', 'unix seconds'],
    MIGRATION,
    'Last change of its status on this worker',
  ),
  diskFree: spec(
    ['temporal_hbase_migration_disk_free_bytes', 'gauge', 'bytes'],
    MIGRATION,
    "Free space of the source's file system, by the watch",
  ),
  diskFullAt: spec(
    ['temporal_hbase_migration_disk_full_timestamp_seconds', 'gauge', 'unix seconds'],
    MIGRATION,
    "When the source's disk is full at this rate; 0 when it does not fill",
  ),
  lookedAt: spec(
    ['temporal_hbase_migration_watch_timestamp_seconds', 'gauge', 'unix seconds'],
    MIGRATION,
    'Last time that the watch could read disk and queues, on this worker',
  ),
} as const satisfies Record<string, MetricSpec>;

export type LabelsOf<M extends MetricSpec> = Record<M['labels'][number], string>;
