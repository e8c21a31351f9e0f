# Prometheus runs each of these rules in a test. They hold for any number of workers.
groups:
  - name: temporal-hbase
    rules:
      # Without a worker the other rules lose their series, and no webhook is sent. Put in the name of your scrape job.
      - alert: HBaseWorkersDown
        expr: absent(up{job="temporal-hbase"} == 1)
        for: 1m
        annotations: { summary: 'No worker answers: runs and backups stand still, while their peers keep WALs' }
      # A restarted worker has no series for a watch that has stopped, so this rule looks back.
      - alert: HBaseBackupWatchSilent
        expr: time() - max by (set) (max_over_time(temporal_hbase_backup_watch_timestamp_seconds[1d])) > 3600
        annotations: { summary: 'No worker has checked this set for an hour' }
      - alert: HBaseBackupOverdue
        expr: time() - max by (set, root) (temporal_hbase_backup_last_complete_timestamp_seconds) > max by (set, root) (temporal_hbase_backup_objective_seconds)
        annotations: { summary: 'The last complete backup is older than its objective' }
      - alert: HBaseWalArchiveGap
        expr: max by (set, root) (temporal_hbase_backup_wal_chain_gap) > 0
        annotations: { summary: 'The archived WALs have a gap' }
      - alert: HBaseApprovalWaiting
        expr: time() - (max by (migration) (temporal_hbase_migration_blocked_since_timestamp_seconds{kind="approval"}) > 0) > 3600
        annotations: { summary: 'A migration has waited an hour for its approval' }
      - alert: HBaseMigrationBlocked
        expr: max by (migration, kind) (temporal_hbase_migration_blockers{kind=~"watch-blind|held|disk|link|verification|peer-changed|old-source"}) > 0
        annotations: { summary: 'A migration needs a person; the label kind says why' }
      - alert: HBaseDiskFilling
        expr: (max by (migration) (temporal_hbase_migration_disk_full_timestamp_seconds) > 0) - time() < 86400
        annotations: { summary: 'The disk of the source will be full within a day' }
      - alert: HBaseClientsNotSwitched
        expr: time() - (max by (migration) (temporal_hbase_migration_blocked_since_timestamp_seconds{kind="clients"}) > 0) > 10
        annotations: { summary: 'The target is open, and writes fail until the clients are moved' }
      - alert: HBaseReplicationLags
        expr: max by (migration) (temporal_hbase_migration_current_lag_seconds) > 60
        annotations: { summary: 'Replication is more than a minute behind' }
      - alert: HBaseFailoverPointOld
        expr: time() - (max by (migration) (temporal_hbase_migration_arrived_timestamp_seconds) > 0) > 600
        annotations: { summary: 'A failover would lose more than ten minutes of writes' }
