/**
 * The fixes that tests carry out on real clusters. docs/preflight.md marks their codes.
 *
 * A line runs in HBase's shell, or as a program if it begins with `hdfs` or `hbase`. `$T` is the quoted name of the row's table, `$N`
 * that of its namespace, `$PEER` the cluster key of the other cluster, and `$ROOT` a backup root.
 */
import type { Properties } from '../../../sandbox/hbase/conf.ts';

export type Side = 'source' | 'target';

export interface TriedFix {
  code: string;
  /** The command whose plan has the finding, and further fields of its request. */
  of: 'migration' | 'copy' | 'import' | 'backup' | 'restore';
  request?: object;
  /** The name of the table in its namespace, if the finding needs a certain one. */
  name?: string;
  /** The line that gives the table its rows, if the finding needs other ones, or a setting before a snapshot. */
  fill?: string;
  /** What is done to a table with rows on the source, and on the target, before the plan. */
  onSource?: string | string[];
  onTarget?: string | string[];
  /** Lines of `hbase-site.xml` with which the clusters start. */
  settings?: Partial<Record<Side, Properties>>;
  /** Where the fix is carried out. */
  at: Side;
  /** What the words of the fix mean. `$FIX` is the command that the fix itself contains, which is also the default. */
  means?: string | string[];
  /** What a person puts in place of `<…>` in that command. */
  fills?: string;
  /** The fix is to write these lines into `hbase-site.xml`, and to start the cluster again. */
  sets?: Properties;
  /** The fix is for the time after the command, so the command is run first. */
  isAfterwards?: true;
  /** For a fix that does not end its finding: a question to the shell whose answer it makes `true`. */
  proof?: string;
}

const WITH_A_ROW = "create $T, 'd'; put $T, 'other', 'd:q', 'x'";
const READ_ONLY = "create $T, 'd'; alter $T, READONLY => 'true'";
const DROP = 'disable $T; drop $T';
const DESCRIPTOR = 'plain_admin.getDescriptor(table_name($T))';

/** A region that lacks a class never opens, so the table gets the name of one while it is disabled. */
const withUnchecked = (values: string): string =>
  `disable $T; alter $T, CONFIGURATION => { 'hbase.table.sanity.checks' => 'false' }; alter $T, ${values}`;

const copiedByHand = (code: string, name: string, copy: string): TriedFix => ({
  code,
  of: 'migration',
  name,
  at: 'source',
  means: [`create $N + ':${copy}', { NAME => 'd', VERSIONS => 3 }`, '$FIX'],
  fills: `$N:${copy}`,
  proof: `plain_admin.tableExists(table_name($N + ':${copy}')) && cells($N + ':${copy}') == cells($T)`,
});

const ofPeer = (id: string): string =>
  `add_peer '${id}', CLUSTER_KEY => $PEER, TABLE_CFS => { $T => [], 'other' => [] }`;
const outOfPeer = (id: string): string => `remove_peer_tableCFs '${id}', { $T => [] }`;
const SHIPPED = "create $T, { NAME => 'd', REPLICATION_SCOPE => 1 }";

/** Only HBase 2.6 has file trackers, so it is the source of these. */
export const FIXES_OF_TABLES: readonly TriedFix[] = [
  { code: 'table.read-only', of: 'migration', onSource: "alter $T, READONLY => 'true'", at: 'source' },
  { code: 'table.skip-wal', of: 'migration', onSource: "alter $T, DURABILITY => 'SKIP_WAL'", at: 'source' },
  {
    code: 'table.coprocessor',
    of: 'migration',
    onSource: withUnchecked("'coprocessor' => '|org.example.Audit|1001|'"),
    at: 'source',
    means: "alter $T, METHOD => 'table_att_unset', NAME => 'coprocessor$1'; enable $T",
  },
  {
    code: 'table.split-policy',
    of: 'migration',
    onSource: withUnchecked("SPLIT_POLICY => 'org.example.ByTenant'"),
    at: 'source',
    means: "alter $T, METHOD => 'table_att_unset', NAME => 'SPLIT_POLICY'; enable $T",
  },
  copiedByHand('table.name-digits', 't\u0663', 'plain'),
  copiedByHand('table.name-too-long', 'n'.repeat(200), 'short'),
  { code: 'target.has-data', of: 'migration', onTarget: WITH_A_ROW, at: 'target', means: DROP },
  { code: 'target.schema-differs', of: 'migration', onTarget: "create $T, 'x'", at: 'target', means: DROP },
  {
    code: 'namespace.properties',
    of: 'migration',
    onSource: "alter_namespace $N, { METHOD => 'set', 'team' => 'orders' }",
    at: 'target',
  },
  { code: 'copy.not-writable', of: 'copy', onTarget: READ_ONLY, at: 'target' },
  { code: 'copy.family', of: 'copy', onTarget: "create $T, 'x'", at: 'target' },
  ...(['copy', 'import'] as const).map((of): TriedFix => ({
    code: `${of}.attributes`,
    of,
    onSource: "alter $T, COMPACTION_ENABLED => 'false'",
    isAfterwards: true,
    at: 'target',
    proof: `!${DESCRIPTOR}.isCompactionEnabled`,
  })),
  {
    code: 'import.not-writable',
    of: 'import',
    onTarget: "create $T, 'd'; disable $T",
    at: 'target',
    means: 'enable $T',
  },
  { code: 'import.family', of: 'import', onTarget: "create $T, 'x'", at: 'target' },
  {
    code: 'restore.read-only',
    of: 'restore',
    request: { overwrite: true },
    fill: "fill $T, 'd', 1..20; alter $T, READONLY => 'true'",
    onSource: "alter $T, READONLY => 'false'",
    isAfterwards: true,
    at: 'source',
    proof: `!${DESCRIPTOR}.isReadOnly`,
  },
  {
    code: 'restore.schema-differs',
    of: 'restore',
    request: { overwrite: true },
    onSource: "alter $T, NAME => 'd', COMPRESSION => 'GZ'",
    isAfterwards: true,
    at: 'source',
    means: "alter $T, NAME => 'd', COMPRESSION => 'GZ'",
    proof: "family($T, 'd').end_with?('GZ')",
  },
];

const NO_SNAPSHOTS = {
  settings: { source: { 'hbase.snapshot.enabled': false } },
  at: 'source',
  sets: { 'hbase.snapshot.enabled': true },
} as const;

/** These findings stop a plan, and their fixes need a restart. */
const FIXES_OF_SETTINGS: readonly TriedFix[] = [
  { code: 'snapshot.disabled', of: 'migration', ...NO_SNAPSHOTS },
  { code: 'copy.no-snapshots', of: 'copy', ...NO_SNAPSHOTS },
  { code: 'cluster.same-id', of: 'migration', at: 'target', means: 'hdfs dfs -rm /hbase/hbase.id', sets: {} },
  {
    code: 'wal.compression',
    of: 'migration',
    settings: { source: { 'hbase.regionserver.wal.enablecompression': true } },
    at: 'source',
    sets: { 'hbase.regionserver.wal.enablecompression': false },
  },
  {
    code: 'cells.too-large',
    of: 'migration',
    settings: { source: { 'hbase.server.keyvalue.maxsize': 0 } },
    at: 'target',
    sets: { 'hbase.client.keyvalue.maxsize': 0, 'hbase.server.keyvalue.maxsize': 0 },
  },
  {
    code: 'quota.off',
    of: 'migration',
    request: { carry: ['quotas'] },
    settings: { source: { 'hbase.quota.enabled': true } },
    onSource: "set_quota TYPE => THROTTLE, TABLE => $T, LIMIT => '9000req/sec'",
    at: 'target',
    sets: { 'hbase.quota.enabled': true },
  },
  {
    code: 'acl.off',
    of: 'migration',
    request: { carry: ['acls'] },
    settings: { target: { 'hbase.security.authorization': false } },
    at: 'target',
    sets: { 'hbase.security.authorization': true },
  },
  {
    code: 'family.other-key',
    of: 'migration',
    settings: { source: { 'hbase.crypto.master.key.name': 'old' }, target: { 'hbase.crypto.master.key.name': 'new' } },
    onSource: "alter $T, NAME => 'd', ENCRYPTION => 'AES'",
    at: 'target',
    sets: { 'hbase.crypto.master.alternate.key.name': 'old' },
  },
];

const THROTTLE = "set_quota TYPE => THROTTLE, TABLE => $T, LIMIT => '9000req/sec'";
const GROUP_OF_TABLE =
  'org.apache.hadoop.hbase.rsgroup.RSGroupAdminClient.new(plain_connection).getRSGroupInfoOfTable(table_name($T)).getName';

/** These need clusters with quotas, permissions and groups, and with a second region server. */
const FIXES_OF_SURROUNDINGS: readonly TriedFix[] = [
  { code: 'quota.not-carried', of: 'migration', onSource: THROTTLE, at: 'target', means: THROTTLE },
  {
    code: 'quota.on-target',
    of: 'migration',
    onTarget: THROTTLE,
    at: 'target',
    means: 'set_quota TYPE => THROTTLE, TABLE => $T, LIMIT => NONE',
  },
  {
    code: 'acl.not-carried',
    of: 'migration',
    onSource: "grant 'reader', 'R', '@' + $N",
    at: 'target',
    means: "grant 'reader', 'R', '@' + $N",
  },
  {
    code: 'restore.no-permissions',
    of: 'restore',
    request: { as: { suffix: '_then' } },
    // The row above lets `reader` read the whole namespace, and so the restored table too.
    onSource: "grant 'auditor', 'R', $T",
    isAfterwards: true,
    at: 'source',
    proof:
      "org.apache.hadoop.hbase.security.access.AccessControlClient.getUserPermissions(plain_connection, $T + '_then').any? { |one| one.getUser == 'auditor' }",
  },
  {
    code: 'group.missing',
    of: 'migration',
    request: { carry: ['groups'] },
    onSource: "add_rsgroup 'fast'; move_servers_rsgroup 'fast', [last_server]; move_tables_rsgroup 'fast', [$T]",
    at: 'target',
    fills: "' + last_server + '",
  },
  {
    code: 'table.would-split',
    of: 'migration',
    settings: { target: { 'hbase.hregion.max.filesize': 3_000_000 } },
    fill: "fill $T, 'd', 1..50, 'x' * 100_000; flush $T",
    at: 'source',
  },
  {
    code: 'target.refuses-schema',
    of: 'migration',
    settings: { target: { 'hbase.hregion.memstore.flush.size.limit': 4_000_000 } },
    onSource: "alter $T, MEMSTORE_FLUSHSIZE => '2000000'",
    at: 'source',
    means: "alter $T, MEMSTORE_FLUSHSIZE => '67108864'",
  },
  { code: 'peer.matches-table', of: 'migration', onSource: ofPeer('same'), at: 'source', means: outOfPeer('same') },
  ...(['copy', 'import'] as const).map((of): TriedFix => ({
    code: `${of}.replicated`,
    of,
    onTarget: [SHIPPED, ofPeer(of)],
    at: 'target',
    means: outOfPeer(of),
  })),
  {
    code: 'peer.buffers',
    of: 'migration',
    onSource:
      "%w[a b c].each { |id| add_peer id, CLUSTER_KEY => $PEER, STATE => 'DISABLED', TABLE_CFS => { 'other' => [] } }",
    at: 'source',
    means: '%w[a b c].each { |id| remove_peer id }',
  },
  {
    code: 'restore.replicated',
    of: 'restore',
    request: { as: { suffix: '_again' } },
    fill: "fill $T, 'd', 1..20; alter $T, NAME => 'd', REPLICATION_SCOPE => 1",
    onSource: "add_peer 'again', CLUSTER_KEY => $PEER, TABLE_CFS => { $T + '_again' => [] }",
    onTarget: "create $T + '_again', 'd'",
    isAfterwards: true,
    at: 'source',
    proof: "plain_admin.getDescriptor(table_name($T + '_again')).hasGlobalReplicationScope",
  },
  {
    code: 'wal.left-over',
    of: 'migration',
    onSource: 'leave_wal "/hbase/WALs/gone.example,16020,1500000000000-splitting"',
    at: 'source',
    means: 'hdfs dfs -mv /hbase/WALs/gone.example,16020,1500000000000-splitting /',
  },
  { code: 'root.open', of: 'backup', onTarget: 'hdfs dfs -mkdir -p $ROOT', at: 'target' },
];

/** They share one migration. */
const FIXES_AFTERWARDS: readonly TriedFix[] = [
  {
    code: 'group.not-carried',
    of: 'migration',
    // The migration also shows that the alternate key of `family.other-key` opens the table.
    onSource: [
      "move_tables_rsgroup 'fast', [$T]",
      "alter $T, NAME => 'd', ENCRYPTION => 'AES'; flush $T; major_compact $T",
    ],
    isAfterwards: true,
    at: 'target',
    proof: `${GROUP_OF_TABLE} == 'fast'`,
  },
  {
    code: 'table.name-long',
    of: 'migration',
    name: 'n'.repeat(160),
    isAfterwards: true,
    at: 'target',
    means: ['$FIX', 'close_compacted_files $T'],
    proof: 'count_links($T).zero?',
  },
  {
    code: 'cluster.other-defaults',
    of: 'migration',
    settings: { source: { 'hbase.hstore.blockingStoreFiles': 50 } },
    at: 'target',
    sets: { 'hbase.hstore.blockingStoreFiles': 50 },
  },
];

/** HBase can write nothing while this quota is set. */
const FIXES_OF_SPACE: readonly TriedFix[] = [
  {
    code: 'disk.target-quota',
    of: 'migration',
    onSource: 'flush $T',
    onTarget: 'hdfs dfsadmin -setSpaceQuota 1 /hbase',
    at: 'target',
    means: 'hdfs dfsadmin -setSpaceQuota 1t /hbase',
  },
];

/** In this order, since the findings of one stage would hide those of the next. */
export const STAGES_OF_CLUSTERS = {
  settings: FIXES_OF_SETTINGS,
  'quotas, permissions, groups, peers and files': FIXES_OF_SURROUNDINGS,
  'the time after a migration': FIXES_AFTERWARDS,
  space: FIXES_OF_SPACE,
};

/** The codes of findings and failures whose advice is a part of another test, with its file in test/e2e. */
export const TRIED_ELSEWHERE: Record<string, string> = {
  'acl.global': 'migrate/what-the-target-lacks',
  'cells.hidden': 'rights/hidden-cells',
  'cells.labels-differ': 'migrate/everyday-tables',
  'cells.narrower-family': 'rights/what-is-left-out',
  'cluster.dead-servers': 'advice/follow-cluster-fixes',
  'coprocessor.not-on-target': 'migrate/what-the-target-lacks',
  'cutover.late-writes': 'migrate/moved-tables',
  'family.encrypted': 'migrate/encrypted-tables',
  'family.mob': 'advice/follow-fixes',
  'family.mob-splits': 'migrate/mob-tables',
  'family.storage': 'others/unfit-clusters',
  'quota.no-room': 'others/unfit-clusters',
  'table.broken-regions': 'others/unfit-clusters',
  'hbase.denied': 'rights/least-rights',
  'peer.no-twin:<peer>': 'migrate/follow-other-peers',
  'peer.ships-in:<peer>': 'migrate/follow-other-peers',
  'quota.global': 'migrate/what-the-target-lacks',
  'quota.too-small': 'migrate/what-the-target-lacks',
  'restore.needs-snapshot': 'advice/follow-fixes',
  'restore.writable': 'backup/restore-over-changes',
  'root.unprotected': 'backup/protected-root',
  'rootdir.in-use': 'root-copy/copy-root',
  'storage.changed': 'migrate/adopted-tables',
  'restore.no-quotas': 'rights/what-is-left-out',
  'target.not-adoptable': 'migrate/adopted-tables',
  'target.own-peer': 'migrate/adopted-tables',
  'target.regions-lost': 'migrate/changed-since-plan',
  'verify.file-missing': 'migrate/changed-files',
};

/** These codes advise the same change as one that is tried. */
export const TRIED_ALIKE: Record<string, string> = {
  'peer.matches-table:<peer>:<table>': 'peer.matches-table',
  'restore.permissions-unknown': 'restore.no-permissions',
  'restore.schema-merged': 'restore.schema-differs',
  'rootdir.has-id': 'cluster.same-id',
};

export const TRIED_CODES: ReadonlySet<string> = new Set([
  ...[FIXES_OF_TABLES, ...Object.values(STAGES_OF_CLUSTERS)].flat().map(({ code }) => code),
  ...Object.keys({ ...TRIED_ELSEWHERE, ...TRIED_ALIKE }),
]);
