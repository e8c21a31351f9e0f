/** The set-ups that docs/compatibility.md lists, each with the tests that show that it works. */
import type { Project, TestFile } from '../testing/suites.ts';

export interface SetUp {
  title: string;
  files: TestFile[];
}

const inProject =
  (project: Project) =>
  (...names: string[]): TestFile[] =>
    names.map((name) => ({ project, path: `test/e2e/${name}.test.ts` }));

const [shared, own, s3, azure] = [inProject('e2e'), inProject('e2e-own'), inProject('e2e-s3'), inProject('e2e-azure')];

const BACKUPS = ['backup/backup-restore', 'backup/point-in-time', 'backup/export-import'];

/** The set-ups, grouped by their heading on the page. A set-up that names no version has HBase 2.4.17 and 2.6.1. */
export const SET_UPS: Record<string, SetUp[]> = {
  'Migrations between versions of HBase': [
    { title: '1.4.14 to 2.6.1', files: own('migrate/from-1.4', 'hbase/line-1.4') },
    { title: '1.7.1 to 2.6.1, also with a gateway on JDK 8', files: own('migrate/from-1.7', 'hbase/line-1.7') },
    { title: '2.4.17 to 2.6.1', files: shared('core/migrate-by-staging', 'hbase/pair') },
    { title: '2.5.13 to 2.6.4', files: own('migrate/from-2.5') },
    {
      title: '2.6.1 to 2.6.1',
      files: [...own('migrate/unusual-contents-2.6', 'migrate/two-realms'), ...azure('migrate/by-bucket')],
    },
  ],
  'Kinds of installation: a migration under a writer, a backup and a restore to an instant': [
    { title: 'Like CDH 5 and HDP 2: 1.2.6 on JRuby 1.6 and JDK 8, to 2.6.1', files: own('profiles/cdh5') },
    {
      title: 'Like CDH 6 and HDP 3: 2.1.10 and 2.0.6 to 2.6.1, WALs by `filesystem`, a heap of 256 MB, quiet logs',
      files: own('profiles/cdh6', 'profiles/cdh6-2.0'),
    },
    { title: 'Like EMR on HDFS: the root directory is the home of `hbase`, with YARN', files: own('profiles/emr') },
    {
      title: 'Like EMR on S3: 2.6.1 with its root directory in a bucket (MinIO), on both sides',
      files: own('profiles/bucket'),
    },
    {
      title: 'Like HDInsight: the same with the root directories on Azure (Azurite)',
      files: own('profiles/bucket-azure'),
    },
    {
      title: 'Kerberos, YARN, compressed multiwal, and NameNodes that fail over during the copy, on 2.6.1',
      files: own('profiles/secure-ha'),
    },
    {
      title:
        "Two data centres, 40 ms apart, with three replicas, HBase's default timings and an ordinary JVM; IntegrationTestBigLinkedList and LoadTestTool",
      files: own('profiles/hosts'),
    },
  ],
  'Clusters and tables': [
    {
      title: 'Jobs on YARN',
      files: own('migrate/on-yarn', 'migrate/compare-on-yarn', 'backup/archive-on-yarn', 'backup/increments-on-yarn'),
    },
    {
      title: 'A compare by files: planted faults, killed workers, and a table that splits and compacts under a writer',
      files: [...shared('files/planted-faults', 'files/killed-workers'), ...own('files/busy-table')],
    },
    { title: 'Other replication peers', files: own('migrate/beside-other-peers', 'migrate/beside-other-peers-1.7') },
    {
      title:
        'A whole cluster in three waves, beside standbys and a backup set; twins of peers, also with a custom endpoint',
      files: [...own('estate/whole-cluster'), ...shared('migrate/follow-other-peers', 'migrate/custom-endpoint')],
    },
    {
      title: '30 servers, 80 tables and 3,000 regions in four waves, through a rolling restart and a killed server',
      files: own('estate/thirty-servers'),
    },
    { title: 'A backup of those 80 tables, and their restore on 10 servers', files: own('estate/thirty-backed-up') },
    {
      title:
        'Printed shell lines for peers on HBase 1.2 and 1.4 (in a stand-in for the shell), 2.0 and 2.6 (in the shell of 2.4.17); those for tables, quotas and grants on 2.6',
      files: own('shells/printed-lines'),
    },
    { title: 'The same HDFS nameservice on both clusters', files: own('migrate/one-nameservice') },
    { title: 'Region server groups and quotas', files: own('migrate/region-server-groups') },
    { title: 'MOB tables, with MOB compactions and cleaners', files: own('migrate/mob-tables') },
    {
      title:
        'Disabled tables, region replicas, NEW_VERSION_BEHAVIOR, cell tags and visibility labels; coprocessor jars; a target with the file tracker FILE',
      files: own('migrate/everyday-tables'),
    },
    {
      title:
        'Bulk loads; another name on the target; a standing replication that gets a family and a table, and starts again',
      files: shared('migrate/changing-tables'),
    },
    { title: 'Phoenix 5.2.1 on 2.6.1; a standing replication of 5.1.3 on 2.4.17', files: own('migrate/phoenix') },
    {
      title: 'Tables with unusual settings, names, keys and timestamps',
      files: [
        ...shared('migrate/unusual-settings', 'migrate/unusual-contents'),
        ...own('migrate/unusual-settings-2.6', 'migrate/unusual-contents-2.6'),
      ],
    },
  ],
  'The hold and the redirect, under stock clients': [
    {
      title: '2.4.17 to 2.6.1 and back, on three servers, with a split on each side',
      files: own('hold/three-servers'),
    },
    { title: '2.5.13 to 2.6.4 and back', files: own('hold/line-2.5') },
    { title: 'There and back with Kerberos', files: own('hold/kerberos') },
    { title: 'Damaged jars, restarts and a lost target, with permissions', files: own('hold/coprocessor') },
    {
      title: 'Each method of the clients of 2.4 and 2.6, with other regions on each side',
      files: own('hold/differential'),
    },
    {
      title: 'The master, observers, a dropped source table, a second move, and 10,000 regions',
      files: own('hold/one-view'),
    },
    { title: 'Killed workers, gateways, masters and region servers', files: own('hold/kills') },
    {
      title: 'Servers that die before the gate, and a region that moves in the pause',
      files: own('hold/restless-source'),
    },
    { title: "HBase's `pe` and `IntegrationTestBigLinkedList`", files: own('hold/hbase-tools') },
    {
      title: 'The Thrift and REST gateways, `TableOutputFormat`, bulk loads and gohbase',
      files: own('hold/other-clients'),
    },
    { title: 'Twelve tables of 11 regions, and a busy table, with all defaults', files: own('hold/ordinary-jvms') },
  ],
  'The way back, under a writer': [
    {
      title: 'A cutover, a rollback and a second cutover',
      files: [...shared('way-back/rollback'), ...own('package/demo')],
    },
    { title: 'A killed source, a failover, its return and a failback', files: own('way-back/failover') },
    {
      title:
        '50 kills in the steps of cutovers, rollbacks and failovers: worker, agents, job, guard, sshd, Temporal, region servers, masters',
      files: own('kills/rollback-1', 'kills/rollback-2', 'kills/rollback-3', 'kills/rollback-4', 'kills/failover'),
    },
  ],
  Security: [
    { title: 'Kerberos in one realm', files: own('migrate/with-kerberos') },
    {
      title: 'Kerberos in two realms, with YARN and encrypted connections, on 2.6.1',
      files: own('migrate/two-realms'),
    },
    { title: 'Kerberos on 1.7.1: only its peers and queues', files: own('migrate/kerberos-from-1.7') },
    {
      title: 'Permissions of HBase and HDFS, and the least rights',
      files: own('migrate/with-permissions', 'rights/least-rights'),
    },
    { title: 'Encrypted families, and an encryption zone with a KMS', files: shared('migrate/encrypted-tables') },
  ],
  Storages: [
    {
      title: 'Backups on HDFS',
      files: [
        ...shared('core/restore-to-instant', 'backup/damaged-files', ...BACKUPS),
        ...own('backup/archived-order'),
      ],
    },
    { title: 'Backups on a shared file system', files: shared('backup/shared-file-system') },
    { title: 'Backups on S3 (MinIO)', files: [...shared('backup/in-bucket'), ...s3(...BACKUPS)] },
    {
      title: 'A backup of 1.2 GB on S3, with an ordinary JVM and the default heap, on 2.6.1',
      files: own('backup/large-in-bucket'),
    },
    { title: 'Backups on Azure (Azurite), on 2.6.1', files: azure('backup/in-bucket', ...BACKUPS) },
    { title: 'Staging on S3 (MinIO)', files: shared('migrate/by-bucket') },
    { title: 'Staging on Azure (Azurite), on 2.6.1', files: azure('migrate/by-bucket') },
  ],
  'Installs and upgrades': [
    {
      title: 'An install from Git, and one from a packed file, each migrate under a writer',
      files: own('package/installed-migration'),
    },
    {
      title:
        'A migration, a replication, a redirect and an archive of 0.6.0 continue; `check` names a run that would not',
      files: own('upgrade/open-runs'),
    },
  ],
  Faults: [
    { title: 'The worker is killed', files: shared('faults/killed-worker', 'faults/killed-backup') },
    {
      title: 'The worker and Temporal are killed inside the fence',
      files: [...shared('core/guard-alone'), ...own('faults/dead-orchestrator')],
    },
    { title: "The manual's procedures for an emergency", files: shared('faults/by-the-manual') },
    {
      title: 'Waves of 12 and 100 tables keep to the bound: cut over, given up, and with a killed worker',
      files: own('bound/everyday-wave', 'bound/given-up-wave', 'bound/wide-wave'),
    },
    {
      title: 'Temporal on PostgreSQL with mutual TLS and two workers; the database is killed',
      files: own('service/postgresql'),
    },
    { title: 'A region server dies in a backup', files: own('faults/dead-server-in-backup') },
    {
      title:
        'Between two data centres, each of five links is cut once and half open once, during the copy and the catch-up',
      files: own('profiles/hosts-copy'),
    },
    { title: 'The same during the fence and the drain', files: own('profiles/hosts-fence', 'profiles/hosts-drain') },
    {
      title: 'In two data centres, masters and region servers are killed, and the balancer moves regions',
      files: own('profiles/hosts-lost-servers'),
    },
    { title: 'Region servers take seconds to roll their WALs', files: own('faults/slow-rolls') },
    { title: 'The target is too slow for the batches of a backlog', files: own('faults/slow-target') },
    {
      title: 'At the gate, the servers of the source restart, and one is killed',
      files: own('faults/rolling-restart'),
    },
    { title: 'A gateway is lost inside the fence', files: own('faults/lost-gateway') },
    { title: 'The storage dies or refuses', files: shared('faults/dead-storage', 'faults/refusing-storage') },
  ],
};
