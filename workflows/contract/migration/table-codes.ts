import { type FindingRow, row } from '../finding-codes.ts';

/** Findings about one table: what it is, holds, or meets on the target. */
export const TABLE_CODES = {
  'table.disabled': row(
    'error',
    'The table is disabled, so it needs no online migration',
    'Enable it, or leave it out',
  ),
  'table.read-only': row(
    'error',
    'The table is READONLY. A snapshot of it would never end, and would keep the table locked',
    'Turn READONLY off. If a finished migration set it: `temporal-hbase unfence`',
  ),
  'table.skip-wal': row(
    'error',
    '`DURABILITY => SKIP_WAL`: replication never sees these writes',
    'Change it until the migration is done',
  ),
  'table.name-digits': row(
    'error',
    'The name has digits of another script than 0 to 9, and HBase cannot take a snapshot of such a table',
    'Copy the rows into a table with another name first, by `CopyTable`',
  ),
  'table.name-too-long': row(
    'error',
    'The table name is too long: files of the restored table would have names of more than 255 bytes, the limit of HDFS',
    'Copy the rows into a table with a shorter name first, by `CopyTable`',
  ),
  'table.name-long': row(
    'warn',
    'The table name is long: the restored table cannot split before a major compaction, and bulk-loaded files may get names that are too long',
    'If it was bulk loaded, run a major compaction on the source first. Run one on the target after the cutover',
  ),
  'table.async-wal': row(
    'info',
    'A crash of the source can lose acknowledged writes, with or without a migration',
    'Nothing',
  ),
  'table.coprocessor': row(
    'warn; error before target 2.2',
    "The target's servers cannot open the table without these classes",
    'Install them there, or remove the coprocessor first',
  ),
  'table.split-policy': row(
    'warn',
    "The target's servers cannot open the table without the class that splits its regions",
    'Install it there, or take `SPLIT_POLICY` off the table',
  ),
  'table.would-split': row(
    'warn',
    'The regions of the table are larger than the target allows: it would split them all at once',
    'Set `MAX_FILESIZE` on the table, or raise `hbase.hregion.max.filesize` of the target',
  ),
  'table.region-replicas': row(
    'warn',
    '`REGION_REPLICATION` above 1: replicas are neither checked nor compared, and this was never tested',
    'Set it to 1 until the migration is done',
  ),
  'table.file-tracker': row(
    'warn',
    'The table does not use the file tracker `DEFAULT`. A restore would need the same tracker on the target',
    'Leave it out, or `change_sft` first',
  ),
  'target.has-data': row(
    'error',
    'The table exists on the target and has rows, or is disabled with stored files',
    'Drop or rename it there',
  ),
  'target.schema-differs': row(
    'error',
    'The table exists on the target, empty, with a different schema',
    'Drop it there',
  ),
  'target.refuses-schema': row(
    'warn',
    "The target's HBase would refuse to create the table, e.g. for a setting of the wrong type (checked from 2.6.3 on)",
    'Correct the attribute on the source first. If the servers have other settings than the gateway, accept it',
  ),
  'target.empty-table': row(
    'info',
    'The table exists on the target and is empty; the copy is restored into it',
    'Nothing',
  ),
  'family.unknown': row('error', 'The request names a column family that the table does not have', 'Correct the name'),
  'family.left-out': row(
    'warn',
    'Only some column families are migrated. The others are copied with the snapshot, so the target has them until the restore has ended, and in a snapshot until the run has ended. They stay on the source, which refuses writes to the whole table after the cutover',
    'Accept it. If clients write to families that stay, `temporal-hbase unfence` lets them again after the cutover',
  ),
  'family.prefix-tree': row('error', 'HBase 2 cannot read PREFIX_TREE', 'Change the encoding and compact first'),
  'family.mob': row('error', 'The export of MOB files was never tested', 'Leave the table out'),
  'family.new-version-behavior': row(
    'error',
    'What is visible depends on sequence ids, which replication does not keep',
    'Leave the table out, or turn `NEW_VERSION_BEHAVIOR` off first',
  ),
  'family.encrypted': row('warn', 'The target needs the same master key', 'Give it the same key provider'),
  'family.other-key': row(
    'error',
    'A family is encrypted, and the gateway of the target does not have the master key of the source',
    'Give the target that key, as its alternate one',
  ),
  'family.keep-deleted-cells': row(
    'info',
    'The family keeps deleted cells, which the compare does not see',
    'Nothing; these cells are copied too',
  ),
  'cells.too-large': row(
    'warn',
    'The source accepts larger cells than the target. One such cell stops replication',
    'Set `hbase.client.keyvalue.maxsize` and `hbase.server.keyvalue.maxsize` on the target as on the source',
  ),
  'cells.visibility-labels': row(
    'warn',
    'The source has visibility labels: they are tags, which the compare does not see',
    'Leave labelled tables out, or see [what it cannot see](blind-spots.md)',
  ),
  'cluster.phoenix': row('info', 'The source runs Phoenix', 'Nothing, if no Phoenix table is named'),
  'phoenix.incomplete': row(
    'error',
    "Some Phoenix tables are in the wave and others not. Phoenix's catalogue, tables and indexes only work together",
    'Name them all, `SYSTEM.*` too',
  ),
  'phoenix.local-index': row(
    'error',
    "A table has a local index, whose keys depend on the source's regions",
    'Drop it, and create it again on the target',
  ),
  'phoenix.statistics': row(
    'info',
    "Phoenix's statistics are not migrated, since the servers of each cluster write their own",
    'Nothing',
  ),
  'phoenix.target-in-use': row(
    'error',
    'The target has a Phoenix catalogue of its own, and two cannot be joined',
    'Take a cluster on which no Phoenix client has ever connected',
  ),
  'phoenix.other-line': row(
    'error',
    'A Phoenix table, and a target with another line of HBase, such as 2.6 after 2.4: each has a Phoenix of its own',
    'Create the table on the target by SQL, and load it by SQL',
  ),
  'phoenix.unready-target': row(
    'error',
    "The target lacks Phoenix's classes, or has other settings for them",
    'Install the same Phoenix there, with the same settings',
  ),
} as const satisfies Record<string, FindingRow>;
