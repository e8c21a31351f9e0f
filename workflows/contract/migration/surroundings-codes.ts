import { type FindingRow, row } from '../finding-codes.ts';

/** Findings about what is kept outside of the tables: quotas, groups, permissions, Kerberos and encryption zones. */
export const SURROUNDINGS_CODES = {
  'quota.not-carried': row(
    'info',
    'The source has quotas on a table or its namespace that the target lacks',
    'Add `carry: [quotas]`, or set them on the target after the cutover',
  ),
  'quota.carried': row('info', 'The run sets these quotas on the target, after the cutover', 'Nothing'),
  'quota.off': row(
    'error',
    'The migration is to carry quotas, and `hbase.quota.enabled` is off on the target',
    'Switch it on there, or leave `quotas` out of `carry`',
  ),
  'group.not-carried': row(
    'info',
    'Tables are in a group of region servers on the source',
    'Add `carry: [groups]`, or use the command of the finding after the cutover',
  ),
  'group.carried': row('info', 'The restored tables come into the same group on the target', 'Nothing'),
  'group.missing': row(
    'error',
    'The migration is to carry groups, and the target has no such group with a server in it',
    'Create it by the commands of the finding, or leave `groups` out of `carry`',
  ),
  'quota.on-target': row(
    'warn',
    'Quotas on the target can refuse the restore or slow replication',
    'Remove them until the migration is done',
  ),
  'acl.not-carried': row(
    'warn',
    'The source has permissions on a table or its namespace that the target lacks',
    'Add `carry: [acls]`, or grant them before the cutover. Tables and namespaces that are there already get none',
  ),
  'acl.carried': row('info', 'The target gets these permissions of the source', 'Nothing'),
  'acl.off': row(
    'error',
    'The migration is to carry permissions. HBase on the target asks no one for any, or those of a cluster cannot be read',
    'Switch authorization on, give the user of the gateway the right to read `hbase:acl`, or leave `acls` out of `carry`',
  ),
  'acl.ranger': row(
    'warn; error with `carry: [acls]`',
    'Apache Ranger decides who may do what on a cluster. Its policies are not in HBase, so they are neither compared nor carried',
    'Define them for the tables on the target before the cutover',
  ),
  'security.kerberos': row(
    'info',
    'Both clusters use Kerberos, in one realm. A warning if one has HBase 1.x',
    'Nothing; with HBase 1.x, try one small table first',
  ),
  'security.no-renewer': row(
    'warn',
    'A cluster uses Kerberos, and its gateway has no `yarn.resourcemanager.principal`: exports and compares would fail',
    'Set it on the gateway; without YARN, to any principal',
  ),
  'security.realms': row(
    'warn',
    'The clusters are in two realms, or only one uses Kerberos (never tested). The preflight cannot see whether their servers accept each other',
    'Check [the list](security.md#kerberos); try one small table first',
  ),
  'hdfs.encryption-zone': row(
    'warn',
    'A root is in an HDFS encryption zone: checksums of files cannot be compared',
    'Give the copying user the key; keep `verify.level: cells`',
  ),
  'surroundings.unreadable': row(
    'warn',
    'Quotas, permissions, labels, encryption zone or HDFS quota could not be read',
    "Give the gateway's user the right, or check them by hand",
  ),
} as const satisfies Record<string, FindingRow>;
