import { type CodedFinding, createFindingMaker, type FindingRow, row, untriedRow } from '../finding-codes.ts';
import { RESTORE_CODES } from '../restore-codes.ts';
import { UNUSED_ROW } from '../unused-table.ts';
import { EXPORT_CODES } from './export-warnings.ts';

/** Findings of backups, restores, drills, exports and imports, and of the root that they use. */
export const BACKUP_CODES = {
  'root.unwritable': row(
    'error',
    'The root cannot be written from this cluster',
    'Check scheme, host, port and the rights of the gateway user',
  ),
  'root.open': row(
    'info',
    'Every user can read the root, and so all rows in it',
    'Take the rights of others away: `hdfs dfs -chmod o-rwx`, or block public access to the bucket',
  ),
  'root.full': row(
    'error',
    'The root has less than 64 MB left, is at an HDFS quota of space or names, or has less than compressed WALs need in a restore',
    'Free space, raise the quota, or expire backups',
  ),
  'root.nearly-full': row(
    'info',
    'The root has used 80 % of its HDFS quota, or nearly has no room for a block or an expiry',
    'Raise the quota, or expire backups',
  ),
  'root.inside-hbase': row(
    'error',
    'The root is inside of an `hbase.rootdir`, or the other way round',
    'Use a folder outside of every hbase.rootdir: HBase deletes files there that it does not know',
  ),
  'root.overlaps': row(
    'error',
    'Copies would be in the same folder as their originals, or inside of it',
    'Use a root on another storage',
  ),
  'root.other-cluster': row(
    'error, with `allowOtherCluster` info',
    'The root has backups of another cluster',
    `Use a separate root. To share this one, set "allowOtherCluster": true once, in the request or in backups.yaml. In a terminal, add this to the command: \`--input - <<< '{"allowOtherCluster": true}'\``,
  ),
  'cluster.too-old': untriedRow(
    'error',
    'The cluster runs HBase before 1.2, whose client cannot limit a read by the time of each family',
    'Upgrade it to the newest 1.x or 2.x release first',
  ),
  'cluster.hbase-backup': row(
    'info',
    "HBase's own backup is configured too",
    'Nothing to do: both can be used side by side',
  ),
  'replication.off': untriedRow(
    'error',
    '`hbase.replication=false`: no peer keeps WALs, so no archive is possible',
    'Set it to true and restart the servers',
  ),
  'snapshot.disabled': row('error', '`hbase.snapshot.enabled=false`', 'Set it to true and restart the master'),
  'tables.phoenix-left-out': row(
    'warn',
    'Some Phoenix tables are in the backup and others not. The catalogue, `SYSTEM.*`, is only backed up by name',
    'Add them to "tables"; "SYSTEM.*" (with namespace mapping "SYSTEM:*") names the catalogue. "!SYSTEM.*" leaves it out without this warning',
  ),
  'tables.many': row(
    'warn',
    'The backup has more than half of the tables that one backup can have',
    'Divide the tables among several sets, for example by namespace',
  ),
  'table.moved': row(
    'warn',
    'The backup has a table whose clients a cutover or a failover has moved to another cluster',
    'Back it up there too',
  ),
  'table.unused': UNUSED_ROW,
  'table.skipped': row(
    'info',
    'The table has moved away, is a stale copy, or is the copy of a running migration, so the backup skips it',
    '`temporal-hbase backup status` names each table that has lost its backups by that',
  ),
  'table.read-only': row(
    'info',
    'The table is READONLY: its files are taken as they are, without a flush',
    'Nothing to do. If a finished migration made it READONLY: `temporal-hbase unfence`',
  ),
  'table.mob': row(
    'info; error for a restore to HBase 1.x, or from 2.5 or later to 2.4 or older',
    'The table has MOB files, which its backup contains. A restore on HBase 2.5 or later writes them again, and needs their space twice until it has ended',
    'If it is an error: restore to a cluster with the HBase that was backed up',
  ),
  'cells.labels-differ': row(
    'error',
    'Cells name visibility labels by numbers, and the cluster lacks a label of the backup or has another number for it',
    'Run `add_labels` for each missing label in the order of the numbers. A number that is taken cannot be changed, so then use a cluster that has no labels yet',
  ),
  'restore.write-order': row(
    'warn',
    'A family has NEW_VERSION_BEHAVIOR, where the order of writes decides what is visible. A restore to a point in time does not keep that order',
    'Accept it, or restore the backup itself, which is exact',
  ),
  'table.name-digits': row(
    'warn',
    'The name has digits of another script than 0 to 9, and HBase cannot take a snapshot of such a table',
    'Use a chain of exports for it: `temporal-hbase backup export`',
  ),
  'table.name-too-long': row(
    'error; for a backup warn',
    'The name is too long for the files that HBase makes at a restore',
    'Use a chain of exports for this table, or a cluster whose HDFS allows longer names',
  ),
  'disk.target-full': row(
    'error',
    'The cluster has less free space than the tables need, with all replicas in HDFS',
    'Free space, or name fewer "tables" (--tables)',
  ),
  'family.prefix-tree': untriedRow(
    'error',
    'HBase 2 cannot read PREFIX_TREE',
    'Restore it to a cluster with HBase 1.x',
  ),
  'family.encrypted': row(
    'warn',
    'The table is encrypted: the cluster can only read it with the same master key',
    'Give it the same key provider and master key',
  ),
  'restore.codec': row(
    'info',
    'Every server needs the codec of the table',
    'To check that, run `hbase org.apache.hadoop.hbase.util.CompressionTest` there',
  ),
  'restore.disproved': row(
    'warn',
    'The last drill of this backup found differences',
    'Restore from another backup (`temporal-hbase backup list` shows them), or drill this one again',
  ),
  'restore.moved': row(
    'info',
    'The clients of the table have left the cluster of the backup, so it has none of their later writes. The table comes back without its fence',
    'For later writes, restore a backup of the other cluster',
  ),
  'restore.newer-backup': row(
    'warn; info if that backup is damaged or doubtful, or may be of another table with the same name',
    'A newer backup has some of the tables, and was passed over: it is damaged, or of another cluster',
    'Name the newer backup by its ID, or accept the older rows',
  ),
  'restore.skipped': row(
    'info',
    'The backup has skipped tables that clients did not use on its cluster',
    'Restore them from a backup of the cluster that their clients use',
  ),
  'restore.partial': row(
    'info',
    'Some of the tables that are asked for cannot be restored from the named backup, or from any of the set',
    'Restore them from another backup: `temporal-hbase backup list` shows them',
  ),
  'restore.several-backups': row(
    'info; warn with Phoenix, or if a table is replaced from an older backup of another set',
    'The tables come from several backups, since the newest lacks some of them',
    'For tables of one time, name one backup with "backup" (--backup)',
  ),
  'restore.other-tables': row(
    'info',
    'Older backups of the set have further tables, for example one that was dropped',
    'To restore them, name them with "tables" (--tables)',
  ),
  'restore.tick-first': row(
    'info',
    'The instant is after the last run of the archive, so the restore starts another one first',
    'Nothing',
  ),
  'restore.standby': row(
    'info',
    'The backup is of a standby, so it lacks the writes that had not arrived there',
    'If the source has a backup of its own, check whether that is newer',
  ),
  'restore.read-only-root': row(
    'info',
    'The root can only be read. So the restore is not recorded there, and nothing keeps the backup from expiring meanwhile, which would fail the restore',
    'Pause the expiry of the set, if the backup is about to expire',
  ),
  'restore.other-cluster': row(
    'info; warn if it would replace tables and was not named by its ID',
    'The backup is of another cluster',
    'Take a backup of the same cluster, or accept it',
  ),
  'restore.phoenix-line': row(
    'warn',
    "Phoenix's catalogue would be restored to another line of HBase, which has another Phoenix",
    'Restore to a cluster of the same line',
  ),
  'restore.older-line': row(
    'warn',
    'The backup is of a newer major version of HBase than the cluster',
    'Restore to a cluster with the same major version, or try a drill there first: `temporal-hbase backup drill`',
  ),
  ...RESTORE_CODES,
  'restore.writable': row(
    'info',
    'The table was READONLY at its backup. A restore to a point in time, or with other replication scopes, makes it writable',
    'If clients must not write to it, set READONLY again after the restore',
  ),
  'restore.schema-merged': row(
    'info',
    'The table was altered between the two archive runs around the point in time, so it gets the larger TTL and VERSIONS',
    'If needed, alter it after the restore',
  ),
  'restore.schema-unknown': row(
    'warn',
    'The table was altered after its backup, and an archive of 0.2.0 or earlier has not recorded how',
    'If a TTL was raised, restore with "withoutTtl": true (--without-ttl), and accept it. If VERSIONS was raised, only a later backup has the further versions',
  ),
  'rows.changes': row(
    'info',
    'How many rows a restore of some rows would change, and what it does with newer writes',
    'Check the number. If it is too large, narrow the range',
  ),
  'rows.new-timestamps': row(
    'info',
    'Cells that a delete marker would hide get new timestamps, so their TTL begins again',
    'Nothing to do. To see the old timestamps, restore the table under another name',
  ),
  'rows.reading': row(
    'info',
    'Whether the rows are read in the backup root, or the whole table of the backup is first copied to the cluster',
    'Nothing to do',
  ),
  'rows.clients': row(
    'info',
    'Which changes by clients a restore of some rows leaves alone while it writes',
    'If that is not enough, stop the clients of these rows during the run',
  ),
  'rows.not-in-backup': row(
    'info',
    'The backup has no row in the range',
    'Check the key: write it as the HBase shell prints it, with `\\x00` for a byte, and not in hex. Or name an older "backup" (--backup)',
  ),
  'rows.expired': row(
    'info',
    'Cells of the backup are older than the TTL of the live table, and stay away',
    'To read them, restore the whole table under another name, with "withoutTtl": true (--suffix _old --without-ttl)',
  ),
  'rows.newer-writes': row(
    'info',
    'Rows keep writes that are newer than the backup',
    'To undo these writes too, restore with "overwrite": true (--overwrite)',
  ),
  'rows.changed-meanwhile': row(
    'info',
    'Clients changed columns while the run wrote, and these stay as the clients left them',
    'To undo these changes too, run the same restore again',
  ),
  'rows.no-table': row(
    'error',
    'The table that should get the rows is missing, disabled or READONLY, or lacks one of the families',
    'Name the table and the families that clients use, or restore the whole table under another name',
  ),
  'rows.not-in-use': row(
    'error',
    'Clients do not use this table: it has moved, or it is a standby or the copy of a migration',
    'Restore the rows on the cluster where clients use the table',
  ),
  ...EXPORT_CODES,
  'import.has-data': row(
    'error',
    'The table has rows already',
    'Give other names with "as" (--suffix or --into-namespace), or set "intoExisting": true (--into-existing). Then the imported cells stay, even if the run fails',
  ),
  'import.not-writable': row(
    'error',
    'The table is READONLY or disabled',
    'Give other names with "as" (--suffix or --into-namespace). Or make it writable, unless its clients have moved to another cluster',
  ),
  'import.family': row(
    'error',
    'The table lacks a family of the export',
    'Add it, or give other names with "as" (--suffix or --into-namespace)',
  ),
  'import.exists': row(
    'info',
    'Newer cells and delete markers in the table hide what is imported',
    'If it should have exactly what was exported, give other names with "as" (--suffix or --into-namespace)',
  ),
  'import.attributes': row(
    'info',
    'The table is created without some of its settings',
    'Set them yourself afterwards if you need them',
  ),
  'import.replicated': row(
    'warn',
    'A peer replicates the table, and ships what is imported',
    'Take the table out of the peer, or accept it',
  ),
} as const satisfies Record<string, FindingRow>;

export type BackupFinding = CodedFinding<typeof BACKUP_CODES>;

export const backupFinding = createFindingMaker(BACKUP_CODES);
