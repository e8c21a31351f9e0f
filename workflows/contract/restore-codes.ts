import { type CodedFinding, createFindingMaker, type FindingRow, row, untriedRow } from './finding-codes.ts';

/** Findings of every restore on a cluster, from a backup or from a snapshot that is there already. */
export const RESTORE_CODES = {
  'cluster.protected': row(
    'error',
    'The clusters file marks this cluster as `protected`: nothing is restored or imported there',
    'Use another cluster',
  ),
  'cluster.state-store': row(
    'warn; with `viewfs:` info',
    'Records of runs would be in an object store, where a file can be created twice: two runs could write to one table',
    'Give the gateway a configuration in which `fs.defaultFS` is an HDFS',
  ),
  'namespace.created': row(
    'info',
    'The namespace does not exist and is created',
    'Nothing to do; create it yourself if it needs properties or quotas',
  ),
  'restore.exists': row(
    'error',
    'The table exists',
    'Set "overwrite": true (--overwrite), or give other names with "as" (--suffix or --into-namespace)',
  ),
  'restore.other-name': row(
    'error',
    'HBase replaces a table only by a backup or a snapshot of the same name',
    'Give a name that is free, with "as" (--suffix or --into-namespace)',
  ),
  'restore.outdated-copy': row(
    'warn; info for a snapshot or an export',
    'What was saved is not the table that clients used, but for example a stale copy',
    'Use a backup of the cluster that the clients used: `temporal-hbase backup list` shows them',
  ),
  'restore.unused-table': row(
    'warn if the table has moved, since it loses its fence; otherwise info',
    'Clients do not use the table that would be written',
    'If the rows are meant for them, restore on the cluster that they use',
  ),
  'restore.schema-differs': row(
    'info',
    'The table was altered since, and gets back its old schema',
    'Nothing to do; if needed, alter it again after the restore',
  ),
  'restore.settings-lost': untriedRow(
    'warn',
    'The table has to be dropped, which deletes its quotas, its group and its permissions, and some of them cannot be read',
    "Let the gateway's user read them. Or write them down (`user_permission`, `list_quotas`), accept it, and set them again after the restore",
  ),
  'restore.no-permissions': row(
    'info',
    'Users had permissions on the source that they lack on the table, or the cluster asks no one for permissions',
    'Run the `grant` lines that the plan and the result print',
  ),
  'restore.permissions-unknown': row(
    'info',
    'The cluster asks for permissions, and those of the source are not known, as in a backup of 0.5.0 or earlier',
    'Give each application its rights with `grant`',
  ),
  'restore.no-quotas': row(
    'info',
    'A new table does not get the quotas and the region server group of its source, nor a new namespace its properties',
    'If they are needed, prepare the cluster for them, and set them after the run',
  ),
  'restore.ttl': row(
    'info',
    'The backup, snapshot or export is older than half of the TTL of a family, so the table hides many of its cells, or all',
    'To see them, restore with "withoutTtl": true (--without-ttl)',
  ),
  'cells.narrower-family': row(
    'info',
    'A family of the existing table keeps fewer versions than arrive, or has a shorter TTL',
    'Run the `alter` lines that the plan prints, before the run',
  ),
  'cells.no-tags': row(
    'info',
    'The source has permissions or visibility labels, and a copy or an export loses the ACL, the label and the TTL of a single cell',
    'If cells have any, use `temporal-hbase backup now` and `backup restore`, which keep them',
  ),
  'restore.replicated': row(
    'warn',
    'A peer replicates the table, but does not ship what is restored',
    'Copy the table to the other cluster afterwards, or accept that they differ',
  ),
  'restore.phoenix-forgotten': row(
    'warn',
    "The restore replaces Phoenix's catalogue, and the old one may not know Phoenix tables that exist now",
    'Accept it if they were there when the catalogue was kept. Or restore the other tables alone: the pattern "*" takes no catalogue',
  ),
  'phoenix.catalogue': row(
    'error',
    "A copy or an import would write into Phoenix's catalogue",
    'Move Phoenix tables as one set, by `migrate` or by a backup',
  ),
  'phoenix.cells-only': untriedRow(
    'warn',
    'A copy or an import brings only the cells of a Phoenix table',
    'Move Phoenix tables as one set; or create the table by SQL first, and build its indexes afterwards',
  ),
  'table.coprocessor': row(
    'warn; error before HBase 2.2; info on the cluster that was backed up',
    'The servers cannot open the table without these classes. Before 2.2 they abort, one after another',
    'Install them on every server first, or restore to another cluster',
  ),
  'table.split-policy': row(
    'warn; info on the cluster that was backed up',
    'The servers cannot open the table without the class that splits its regions',
    'Install it on every server first, or restore to another cluster',
  ),
  'family.storage': row(
    'error; warn for a backup, or if it could not be tried',
    'The HDFS cannot store a family as its `STORAGE_POLICY`, `DFS_REPLICATION` or `ERASURE_CODING_POLICY` says. Its first flush would abort one region server after another',
    'Give the cluster such storage. If you accept it for a backup, the family gets the usual storage',
  ),
  'quota.no-room': row(
    'warn',
    'The restored files and the failsafe snapshot together would exceed a space quota, which then stops the clients',
    'Raise it by the command of the finding',
  ),
  'target.refuses-schema': row(
    'warn',
    "By the rules of this cluster's HBase its master would refuse to create the table: newer lines check more attributes",
    'Restore to a cluster with the HBase that was backed up. If the servers have other settings than the gateway, accept it',
  ),
} as const satisfies Record<string, FindingRow>;

export type RestoreFinding = CodedFinding<typeof RESTORE_CODES>;

export const restoreFinding = createFindingMaker(RESTORE_CODES);
