import { type FailureKind, row } from './failure-kind.ts';

/** The part of `FAILURES` that is about storage roots, backups, snapshots and copies. WARNING: never rename a code. */
export const STORAGE_FAILURES = {
  'root.unusable': row(
    [false, 'operator', 16],
    'Make the backup root reachable, writable and large enough; nothing was started.',
  ),
  'root.unprotected': row(
    [false, 'operator', 16],
    'As the HDFS superuser, run `hdfs dfsadmin -allowSnapshot` on the root. The user of the gateway must own it.',
  ),
  'root.busy': row(
    [true, 'infra', 16],
    'Another run uses the backup root. This one continues when that one has ended.',
  ),
  'root.other-cluster': row(
    [false, 'user', 16],
    'Use a separate root for this cluster, or allow the shared one with "allowOtherCluster": true.',
  ),
  'root.lease-lost': row(
    [false, 'operator', 16],
    'Someone released the lease of this run in the root; find out who cleaned it, then start again.',
  ),
  'root.unsafe': row(
    [false, 'operator', 16],
    'Repair or remove each item listed, then expire again; nothing was deleted.',
  ),
  'backup.conflict': row(
    [false, 'maintainer', 16],
    'A file of this backup already exists with different content; nothing was overwritten. Start again, and report it.',
  ),
  'backup.failed': row([false, 'operator', 16], 'Fix the cause shown for each table, then back up again.'),
  'backup.partial': row([false, 'operator', 16], 'Fix the cause shown for each missing table, then back up again.'),
  'backup.damaged': row(
    [false, 'operator', 16],
    'Restore from another backup: `temporal-hbase backup list` shows which ones are undamaged.',
  ),
  'backup.unknown': row([false, 'user', 16], 'List the backups of the root with `temporal-hbase backup list`.'),
  'snapshot.failed': row([false, 'operator', 16], 'Fix the cause shown for each table, then start again.'),
  'snapshot.partial': row(
    [false, 'operator', 16],
    'The other tables have their snapshots. Fix the cause shown for each missing table, then start again.',
  ),
  'copy.incomplete': row([false, 'operator', 7], 'Fix the cause shown for each table, then copy it again.'),
  'root-copy.failed': row([false, 'operator', 7], 'Fix the cause. If the run has ended, start the copy again.'),
  'export.new-base': row(
    [false, 'user', 16],
    'Start again with "newBase": true, which exports whole tables, or use another chain.',
  ),
  'export.unknown': row([false, 'user', 16], 'List the chains of the root with `temporal-hbase backup exports`.'),
  'archive.gap': row(
    [false, 'operator', 16],
    'Times inside the gap cannot be restored. A new backup was started; later times can be restored. Fix the cause that is named.',
  ),
  'restore.differs': row(
    [false, 'operator', 16],
    'The backup in the root is undamaged, but the copy on the cluster differs. Check the disks of the cluster, then restore again.',
  ),
  'alert.undelivered': row(
    [true, 'operator', 16],
    'Check the target in the clusters file and the service behind it. The alert is sent again by itself.',
  ),
  'restore.instant': row(
    [false, 'user', 16],
    'Choose a time inside one of the listed intervals, or restore a whole backup, without "to".',
  ),
} as const satisfies Record<string, FailureKind>;
