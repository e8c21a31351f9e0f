import { type CodedFinding, createFindingMaker, type FindingRow, row, untriedRow } from '../finding-codes.ts';

/** In a code, each finding replaces the parts in angle brackets with actual values. */
export const PREFLIGHT_CODES = {
  'cluster.same-id': row(
    'error',
    'Both clusters have the same cluster ID, so replication drops every edit',
    'If the target was made by copying folders, remove its hbase.id and restart it; else correct the clusters file',
  ),
  'cluster.wrong-root': row(
    'error',
    "A gateway takes another folder for a cluster's root directory: `hbase.id` is missing there, or is another cluster's",
    'Set `hbase.rootdir` in the `hbase-site.xml` of the gateway, or `overrides.rootDir` of the target in the clusters file',
  ),
  'cluster.same-root': row('error', 'Both root directories have one name', 'Set `overrides.rootDir` of the target'),
  'cluster.state-store': row(
    'error; with `viewfs:` info',
    'Records of runs would be in an object store, where a file can be created twice: a cutover needs one that cannot',
    'Set `stateDir` in the clusters file to a URI on an HDFS, such as that of the WALs',
  ),
  'cluster.state-in-root': row(
    'error',
    "`stateDir` is inside HBase's root directory, where no record could be removed again",
    'Set `stateDir` in the clusters file to a folder outside of `hbase.rootdir`',
  ),
  'version.untested': row(
    'warn from HBase 3.0 on; otherwise info',
    'No test has run on this line of HBase',
    'Migrate one small table first, and check it with your own client',
  ),
  'check.unavailable': row(
    'info',
    'A check cannot work on this version of HBase, or with the jars of this gateway',
    'Check these by hand, as docs/blind-spots.md says',
  ),
  'cluster.loopback-key': row(
    'error if a peer of the run ships to that cluster; otherwise info',
    'The gateway names no ZooKeeper of the cluster, so its cluster key is a loopback address',
    'Set `hbase.zookeeper.quorum` on the gateway, or `overrides.clusterKey` in the clusters file',
  ),
  'cluster.nameservice': row(
    'info',
    "The source's gateway does not know the target's HA nameservice, or has one of the same name. The run adds the target's NameNodes, under a name such as `ns1-of-new`",
    'Nothing to do: every job and agent of the run gets these settings',
  ),
  'cluster.token-expires': row(
    'warn',
    "With Kerberos, a YARN before Hadoop 2.9 cannot renew a job's token for a nameservice that it does not know",
    'Accept the warning if the copy of each table takes less than a day. A longer copy is started again, and skips the files that are there',
  ),
  'cluster.too-old': untriedRow(
    'error',
    'One cluster runs HBase before 1.2, whose client cannot limit a read by the time of each family',
    'Upgrade it to the newest 1.x or 2.x release first',
  ),
  'peer.too-old': row(
    'error',
    'Before HBase 1.4 a peer cannot name a table in a namespace, and has no bandwidth',
    'Leave such tables out, and move them with `temporal-hbase backup now` and `backup restore` while their writers are stopped',
  ),
  'cluster.no-master': row('error', 'No active master', 'Start a master and wait until it is active'),
  'cluster.no-backup-master': row('info', 'The migration waits while the only master is down', 'Start a backup master'),
  'cluster.no-servers': row('error', 'No live region server', 'Start the region servers'),
  'cluster.dead-servers': row(
    'warn',
    'Dead servers are listed',
    'Wait for their recovery, or clear them with `clear_deadservers`',
  ),
  'cluster.silent-server': row(
    'warn; on a target info',
    'A live region server neither reports to its master nor shows its metrics, as in a long garbage collection or a restart',
    'Wait until it answers, or until the master has moved its regions, which takes about 90 s. Then try again',
  ),
  'cluster.regions-in-transition': row(
    'warn',
    'Regions stay in transition for 15 s. Snapshots fail while a region is not open',
    'Wait until they are open. If they stay, look at the page of the master',
  ),
  'replication.off': untriedRow(
    'error',
    '`hbase.replication=false` on 1.x: peers ship nothing',
    'Remove the setting and restart the region servers',
  ),
  'snapshot.disabled': row('error', '`hbase.snapshot.enabled=false`', 'Enable snapshots on the master and restart it'),
  'snapshot.expires': untriedRow(
    'warn',
    'Snapshots expire, and this version cannot keep a single one longer',
    'Raise hbase.master.snapshot.ttl above the time of the longest copy',
  ),
  'table.disabled': row(
    'info',
    'The table is disabled. It is copied and compared by its files, and stays disabled on both clusters',
    'Leave it disabled until the run has ended',
  ),
  'table.moved': row(
    'info if a pattern skips it; else error, or warn if it is not READONLY and lives on a third cluster',
    'Its clients were moved to another cluster, so the source lacks every write since',
    'Leave it out of the request',
  ),
  'table.stale': row(
    'info',
    'The table on the source is a stale copy that an earlier run has left',
    'Leave it out of the request, unless clients use it',
  ),
  'table.read-only': row(
    'error',
    'The table is READONLY. A snapshot of it would never end, and would keep the table locked',
    'Turn READONLY off, unless it is the fence of a table whose clients have left: leave such a table out',
  ),
  'table.broken-regions': row(
    'error',
    'For a minute the table has had a hole, an overlap or a closed region. HBase would neither alter it nor take a snapshot of it',
    'Open a closed region with `assign`. A hole or an overlap needs HBCK2, as its manual says',
  ),
  'table.skip-wal': row(
    'error',
    '`DURABILITY => SKIP_WAL`: replication never sees these writes',
    'Change it until the migration is done',
  ),
  'table.name-digits': row(
    'error',
    'The name has digits of another script than 0 to 9, and HBase cannot take a snapshot of such a table',
    'Copy the rows into a table with another name first, by the command of the finding',
  ),
  'table.name-too-long': row(
    'error',
    'The table name is too long: files of the restored table would have names of more than 255 bytes, the limit of HDFS',
    'Copy the rows into a table with a shorter name first, by the command of the finding',
  ),
  'table.name-long': row(
    'warn',
    'The table name is long: the restored table cannot split before a major compaction, and bulk-loaded files may get names that are too long',
    'If it was bulk loaded, run a major compaction on the source first. Run one on the target after the cutover',
  ),
  'table.async-wal': row(
    'info',
    'A crash of the source can lose acknowledged writes, with or without a migration',
    'Nothing to do; this risk exists without a migration too',
  ),
  'table.coprocessor': row(
    'warn; error before target 2.2',
    "The target's servers cannot open the table without these classes",
    'Install them there, or remove the coprocessor first. `"coprocessors": "local"` loads jars from the same paths on the target, and `"none"` leaves all out',
  ),
  'coprocessor.not-on-target': row(
    'warn for one that runs in the regions, unless `coprocessors` is `none`; otherwise info',
    "The source's `hbase-site.xml` loads a coprocessor for the whole cluster, and the target's does not. The files of the gateways are compared",
    'Install it on the target, add it to the same setting there, and restart the target',
  ),
  'coprocessor.only-on-target': row(
    'info',
    "The target's `hbase-site.xml` loads a coprocessor for the whole cluster, and the source's does not",
    'Find out whether it refuses or changes what the clients send',
  ),
  'table.split-policy': row(
    'warn',
    "The target's servers cannot open the table without the class that splits its regions",
    'Install it there, or take `SPLIT_POLICY` off the table',
  ),
  'table.class': untriedRow(
    'warn',
    'The table names a class for its stores, flushes or compactions that the gateway of the target does not have',
    'Install it on every server of the target, or remove the setting on the source. If only the gateway lacks it, accept it',
  ),
  'family.storage': row(
    'error; warn if it could not be tried',
    "The target's HDFS cannot store a family as its `STORAGE_POLICY`, `DFS_REPLICATION` or `ERASURE_CODING_POLICY` says. Its first flush would abort one region server after another",
    'Give the target such storage, or change the setting on the source first. `--storage STORAGE_POLICY=HOT` gives the copies the usual policy',
  ),
  'family.codec': untriedRow(
    'warn',
    'The gateway of the target cannot load a codec of the table, and no open table there uses it',
    'Install it on every server of the target. Or change `COMPRESSION` on the source, and run a major compaction. If only the gateway lacks it, accept it',
  ),
  'table.would-split': row(
    'warn',
    'The regions of the table are larger than the target allows: it would split them all at once',
    'Set `MAX_FILESIZE` on the table, or raise `hbase.hregion.max.filesize` of the target',
  ),
  'table.region-replicas': row(
    'info',
    'The table has replicas of its regions, and gets them on the target too. Only the primaries are compared, since replicas have no files of their own',
    'Nothing to do',
  ),
  'table.file-tracker': row(
    'info; warn for a tracker other than `DEFAULT` and `FILE`',
    'The copy gets the file tracker `FILE` if that is the default of the target, and `DEFAULT` on a target before 2.5. Otherwise it keeps its tracker',
    'If it is a warning: wait until the change of its tracker has ended, or accept it if the target has that class',
  ),
  'backup.set': row(
    'info',
    'A scheduled set backs up tables of the wave on the source',
    'Keep the set. After the cutover, add a second set for the target, and run `temporal-hbase backup schedule apply`',
  ),
  'rename.planned': row(
    'info',
    'The table gets another name after the mark, which makes the write pause longer',
    'Nothing to do',
  ),
  'rename.refused': row(
    'error',
    'The table cannot get this name: its old or its new name is taken on the target, it is disabled, it belongs to Phoenix, or the quota of its namespace has no room for both names',
    'Choose another name, or migrate it without `as`',
  ),
  'rename.not-carried': untriedRow(
    'warn',
    '`carry` brings no quotas to a table with another name, and no permissions to another namespace',
    'Set them on the target yourself',
  ),
  'target.has-data': row(
    'error',
    'The table exists on the target and has rows, or is disabled with stored files',
    'If it is a copy of the source that no client writes to, name it in `adopt`. Take a snapshot before any drop, which deletes all its rows, also those that the source lacks, and its permissions and quotas',
  ),
  'target.in-use': row(
    'error',
    'Another run has the table on the target, or clients may use it there: it gets writes that the source does not ship, it is replicated to the source, or the source is a stale copy',
    'Leave the table out',
  ),
  'target.adopted': row(
    'warn',
    'The request adopts a table that has data on the target. After a snapshot, its rows are made equal to the source',
    'Accept it if no client writes to the table on the target',
  ),
  'target.not-adoptable': row(
    'error',
    'A table that the request adopts is READONLY, or differs from the source in its state or in a setting that readers may notice',
    'Give it the state and the settings of the source, by `alter` on the target. Fewer versions, a shorter TTL or a deleted family delete cells',
  ),
  'target.own-peer': row(
    'info',
    'A peer of yours ships an adopted table to the target. Both peers ship it at first, and the gate stays closed until yours does not',
    'When the run shows `tables-taken`, take the table out of your peer with the command that it names',
  ),
  'target.settings-lost': row(
    'warn',
    'The table exists on the target, empty, with settings, coprocessors or replication scopes that the restore replaces',
    'Accept it, and set them again after the cutover',
  ),
  'target.keeps-settings': row(
    'info',
    "A table that is not copied keeps its own tuning, regions, permissions, quotas and group, and does not get the source's",
    'Nothing to do',
  ),
  'storage.changed': row(
    'info',
    'The copies get other settings of storage. Files that exist change at their next compaction',
    'To change them sooner, run `major_compact` for the table on the target',
  ),
  'target.earlier-copy': row(
    'warn; info if the copy is empty',
    'A migration or a standing replication finds the copy of an earlier run, and continues from it by a compare and a repair',
    'Accept it if no client has written to the copy',
  ),
  'target.schema-differs': row(
    'error',
    'The table exists on the target, empty, with a different schema',
    "Give it the schema of the source. Or, while it is still empty, take a snapshot of it and drop it: it is created again with the source's schema, and with what the request has in `storage`",
  ),
  'target.refuses-schema': row(
    'warn',
    "The target's HBase would refuse to create the table, e.g. for a setting of the wrong type (checked from 2.6.3 on)",
    'Correct the attribute on the source first. If the servers have other settings than the gateway, accept it',
  ),
  'target.regions-lost': row(
    'info',
    'The table exists on the target, empty, with split points that the source lacks. The restore replaces its regions',
    'After the cutover, split it again by the line of the finding, which the result repeats',
  ),
  'target.empty-table': row(
    'info',
    'The table exists on the target and is empty; the copy is restored into it',
    'Nothing to do',
  ),
  'family.unknown': row('error', 'The request names a column family that the table does not have', 'Correct the name'),
  'family.left-out': row(
    'warn',
    'Only some column families are migrated. The others are copied with the snapshot, so the target has them until the restore has ended, and in a snapshot until the run has ended. They stay on the source, which refuses writes to the whole table after the cutover',
    'Accept it. If clients write to families that stay, `temporal-hbase unfence` lets them again after the cutover',
  ),
  'family.prefix-tree': untriedRow(
    'error',
    'HBase 2 cannot read PREFIX_TREE',
    'Change DATA_BLOCK_ENCODING and run a major compaction on the source first',
  ),
  'family.mob': row(
    'info; error if the target has HBase 1.x, or has 2.4 or older while the source has 2.5 or later',
    'The family has MOB files. A target with HBase 2.5 or later writes them again after the copy, and needs their space twice until the run has ended',
    'If it is an error: leave the table out, and move it with `temporal-hbase copy`. Do not turn MOB off: clients would read pointers in place of the values',
  ),
  'family.mob-splits': row(
    'warn',
    'Unlike the source, the target deletes the MOB files of a region that has split or merged, although its daughters still read them',
    'Accept it. On the target, run `major_compact` at once after each split or merge of the table',
  ),
  'family.new-version-behavior': row(
    'warn',
    'What is visible depends on the order of writes, which replication does not keep. The compare finds the rows that differ for this reason',
    'Accept it, and keep `verify.level: cells`. If rows differ, use `retry --repair`. Do not turn NEW_VERSION_BEHAVIOR off: clients would see other cells',
  ),
  'family.encrypted': row(
    'warn',
    'The target needs the same master key',
    'Give the target the same key provider and master key',
  ),
  'family.other-key': row(
    'error',
    'A family is encrypted, and the gateway of the target does not have the master key of the source',
    'Give the target that key, as its alternate one',
  ),
  'family.keep-deleted-cells': row(
    'info',
    'The family keeps deleted cells, which the compare does not see',
    'Nothing to do; these cells are copied too',
  ),
  'cells.too-large': row(
    'warn',
    'The source accepts larger cells than the target. One such cell stops replication',
    'Set `hbase.client.keyvalue.maxsize` and `hbase.server.keyvalue.maxsize` on the target as on the source',
  ),
  'cells.visibility-labels': row(
    'warn',
    'The source has visibility labels, and the labels of its users are not copied',
    'Give the users their labels on the target with `set_auths`, and accept it',
  ),
  'cells.hidden': row(
    'error',
    'The user of a gateway does not see all cells that have a visibility label, so a compare would miss them',
    'Make that user a superuser of HBase, or give it the label `system` with `set_auths`',
  ),
  'cells.labels-differ': row(
    'error',
    'Cells name visibility labels by numbers, and the target lacks a label or has another number for it',
    'On the target, run `add_labels` for each missing label in the order of the numbers. A number that is taken cannot be changed',
  ),
  'cells.tags-lost': untriedRow(
    'warn',
    '`hbase.replication.rpc.codec` names a codec that drops the tags of cells',
    'Remove the setting, and restart the region servers. Accept it if no cell has an ACL, a visibility or a TTL of its own',
  ),
  'cluster.phoenix': row('info', 'The source runs Phoenix', 'Nothing to do'),
  'phoenix.incomplete': row(
    'error',
    "Some Phoenix tables are in the wave and others not. Phoenix's catalogue, tables and indexes only work together",
    'Add them to "tables"; "SYSTEM.*" (with namespace mapping "SYSTEM:*") names the catalogue',
  ),
  'phoenix.local-index': untriedRow(
    'error',
    "A table has a local index, whose keys depend on the source's regions",
    'Drop it, and create it again on the target',
  ),
  'phoenix.statistics': row(
    'info',
    "Phoenix's statistics are not migrated, since the servers of each cluster write their own",
    'Nothing to do. "UPDATE STATISTICS" on the target makes them at once',
  ),
  'phoenix.target-in-use': untriedRow(
    'error',
    'The target has a Phoenix catalogue of its own, and two cannot be joined',
    'Migrate to a cluster on which no Phoenix client has ever connected, or, if no one uses them, take snapshots of its Phoenix tables, SYSTEM.* too, and drop them',
  ),
  'phoenix.other-line': untriedRow(
    'error',
    'A Phoenix table, and a target with another line of HBase, such as 2.6 after 2.4: each has a Phoenix of its own',
    'Create the table on the target by SQL, and load it by SQL',
  ),
  'phoenix.unready-target': untriedRow(
    'error',
    "The target lacks Phoenix's classes, or has other settings for them",
    'Install the same Phoenix there, with the same settings',
  ),
  'run.claimed': row(
    'error',
    'Another run uses the table',
    'Wait for its end; if it has ended already, `temporal-hbase clean <run>`',
  ),
  'namespace.created': row('info', 'The namespace will be created, with the properties of the source', 'Nothing to do'),
  'peer.matches-table': row(
    'error',
    "This run would make another peer ship the table, and it is not known whether that peer's cluster has the table. Or that peer ships to the same target, or back to the fenced source",
    "Exclude the table there, or add the peer's cluster to the clusters file",
  ),
  'peer.matches-table:<peer>:<table>': row(
    'warn',
    'This run would make another peer ship the table to a cluster that has it. That cluster gets the new writes, but not the older rows',
    'Accept it for this peer and table, or exclude the table there',
  ),
  'peer.ships-table': row(
    'info',
    'Another peer ships the table already. It has a twin on the target, or this run changes nothing for it',
    'Keep a peer of the source until its queue is empty and no rollback is possible',
  ),
  'peer.no-twin:<peer>': row(
    'info',
    'A peer of the source feeds a standby or a consumer, which gets no write after the cutover. The gate waits for a twin on the target, unless the request accepts this code',
    'Run the commands of the finding on the target, before the approval',
  ),
  'peer.ships-in:<peer>': row(
    'info',
    'Another cluster ships into the table, and the fence will stop its peer. The gate waits for a disabled twin to the target, unless the request accepts this code',
    'Run the commands of the finding on that cluster, before the approval',
  ),
  'peer.unknown-sender': row(
    'info',
    'Another cluster may ship into the table. The fence would stop its peer, and the gate cannot wait for a twin',
    'If a cluster ships into these tables, make it reachable by the clusters file, and plan again',
  ),
  'peer.unknown-receiver': row(
    'info',
    'The ID of the cluster behind a peer cannot be read, so only its key says where it ships',
    'Let the gateway reach the ZooKeeper of that key, and plan again after a minute',
  ),
  'peer.ships-nowhere': row(
    'info',
    'A peer of your own that ships to no other cluster, such as the one for region replicas',
    'Nothing to do',
  ),
  'marker.left-out': row(
    'info',
    'Another peer ships every new table. So this run creates no marker table, and only the replication queues prove that all writes have arrived',
    'Nothing to do. The write pause can be a few seconds longer, since the reports are up to hbase.regionserver.msginterval old',
  ),
  'marker.groups': row(
    'info',
    'A cluster has region server groups, and a marker table would be in one of them: the run has none',
    'Nothing to do',
  ),
  'namespace.properties': row(
    'warn',
    'A namespace has properties on the source that it lacks on the target, such as quotas',
    'Set them by the command of the finding',
  ),
  'peer.lags': row(
    'warn',
    'Another peer of the source is ten minutes behind already',
    'Find out why first: another peer makes it slower, and this migration would wait for the same servers',
  ),
  'peer.slow': row(
    'info',
    'The source writes more than `copy.peerBandwidthMb` lets through, so the target may never catch up',
    'Raise it when the lag grows: `tune --peer-bandwidth-mb`',
  ),
  'peer.buffers': row(
    'warn; info on HBase 1.5 and 1.6',
    'One more disabled peer can fill the buffer that all peers share. Then no peer ships',
    'Let other migrations finish their copies first, remove peers of your own that are not needed, or raise the quota. Never remove a peer whose name begins with `thb_`',
  ),
  'wal.not-found': row(
    'error',
    'A gateway finds no WAL of a live server',
    'Set hbase.wal.dir in the hbase-site.xml of the gateway as the region servers have it',
  ),
  'wal.left-over': row(
    'info; warn while its recovery may continue',
    'The source has WALs of a server that is gone, such as an old `…-splitting` folder',
    'Move an old folder out of `WALs/`; wait for the end of a recovery',
  ),
  'wal.compression': row(
    'warn',
    'Replication of compressed WALs can stop or read wrong data (HBASE-26849)',
    'Set hbase.regionserver.wal.enablecompression=false and restart the region servers',
  ),
  'bulk-loads.replicated': row(
    'warn',
    'The source replicates bulk loads. A bulk load into a migrated table can stop replication until the migration is cancelled',
    'Do not bulk load into these tables until the migration is done, and accept the warning',
  ),
  'bulk-loads.not-replicated': row(
    'info',
    'The run carries a bulk load to the target itself, as long as its files exist. Otherwise the table has to be copied again',
    'Stop bulk loads before the approval',
  ),
  'path.not-writable': row(
    'error',
    "From a gateway, the target's root or the staging root cannot be written",
    "Check network and rights of the gateway's user",
  ),
  'hdfs.harmful-client': row(
    'error',
    "The source's gateway has Hadoop 2.10, the target Hadoop 3, and both have `dfs.data.transfer.protection`: such a client makes DataNodes refuse everyone",
    'Copy by a staging root on the source',
  ),
  'path.not-readable': row(
    'error',
    "From the target's gateway, the staging root cannot be read",
    "Check network and rights of the gateway's user, and whether it has Hadoop's client of that storage",
  ),
  'path.inside-hbase': row(
    'error',
    'The staging root is inside the root directory of a cluster',
    'Use a folder outside of every hbase.rootdir',
  ),
  'path.owner-refused': row('error', "Copied files cannot be given to the target's HBase", 'Copy by a staging root'),
  'network.target-unreachable': row(
    'warn',
    "From the source's gateway, ZooKeeper, master or a region server of the target does not answer",
    'Every source server must resolve the names and reach the ports. Accept the warning if only the gateway is blocked',
  ),
  'network.server-unreachable': row(
    'warn',
    'Only `check`: from the gateway, ZooKeeper, the master or a region server of its own cluster does not answer',
    'Let the gateway resolve these names and reach these ports, or start the server',
  ),
  'metrics.unreadable': row(
    'warn',
    "A source server's `/jmx` cannot be read from the gateway, so no one sees writes without WAL",
    'Open the info port to the gateway. If accepted, whole tables are compared before the cutover',
  ),
  'writes.unlogged': row(
    'info',
    'Clients of the source skip the WAL, for tables that HBase does not name. If that continues, whole tables are compared before the cutover',
    'If no client of these tables skips the WAL, add "writes.unlogged" to "acceptWarnings": then no table is compared whole for it',
  ),
  'quota.not-carried': row(
    'info',
    'The source has quotas on a table or its namespace that the target lacks',
    'Add `carry: [quotas]`, or set them on the target after the cutover',
  ),
  'quota.carried': row('info', 'The run sets these quotas on the target, after the cutover', 'Nothing to do'),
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
  'quota.too-small': row(
    'info',
    'With the wave, a namespace on the target exceeds its limit of tables or regions, also one that comes from the source. Or the wave exceeds a space quota',
    'Raise it by the command of the finding',
  ),
  'quota.no-room': row(
    'warn',
    "The run's snapshots count against a space quota of the source after a compaction, and would exceed it",
    'Raise it by the command of the finding',
  ),
  'quota.global': row(
    'info',
    'One cluster has a throttle of a user or of the region servers, for all tables, that the other does not have. It is never carried',
    'Set, raise or remove it on the target by `set_quota`',
  ),
  'quota.on-target': row(
    'warn; info for limits of tables and regions that leave room for the wave',
    'Quotas on the target can refuse the restore or slow replication',
    'Remove them until the migration is done, or make sure that they are large enough',
  ),
  'acl.not-carried': row(
    'warn',
    'The source has permissions on a table or its namespace that the target lacks',
    'Add `carry: [acls]`, or run the commands of the finding. Tables and namespaces that are there already get none',
  ),
  'acl.global': row(
    'warn; info if only `C` or `A` is lacking',
    'A user or group has a global permission on the source, and not the same rights on the tables of the wave on the target. `carry` does not bring it',
    'Grant it on the target by the commands of the finding, or only for the namespaces of the wave',
  ),
  'acl.carried': row('info', 'The target gets these permissions of the source', 'Nothing to do'),
  'acl.off': row(
    'error',
    'The migration is to carry permissions. HBase on the target asks no one for any, or those of a cluster cannot be read',
    'Switch authorization on, let the user of the gateway read `hbase:acl`, or leave "acls" out of "carry"',
  ),
  'acl.ranger': untriedRow(
    'warn; error with `carry: [acls]`',
    'Apache Ranger decides who may do what on a cluster. Its policies are not in HBase, so they are neither compared nor carried',
    'Define them for the tables on the target before the cutover',
  ),
  'security.kerberos': row(
    'info; warn with HBase 1.x',
    'Both clusters use Kerberos, in one realm',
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
    'Check the list "Two realms" in docs/security.md, and try one small table first',
  ),
  'hdfs.encryption-zone': untriedRow(
    'warn',
    'A root is in an HDFS encryption zone: checksums of files cannot be compared',
    'Give the copying user the zone’s key on that side; keep `verify.level: cells`, which reads the files or their cells',
  ),
  'surroundings.unreadable': untriedRow(
    'warn',
    'Quotas, permissions, labels, encryption zone or HDFS quota could not be read',
    'Give the gateway’s user the right to read them, or check them by hand and accept the warning',
  ),
  'disk.nearly-full': row(
    'warn',
    'The source or the target is 85 % used, with less than 20 times the wave free: the rule of the blocker `disk`',
    'Free space, or move fewer tables at once',
  ),
  'gateway.ends-jobs': row(
    'error',
    'Only of `check`: a gateway host ends what a closed ssh session has started, a fence guard too',
    'Let the user linger: `sudo loginctl enable-linger <user>`',
  ),
  'gateway.small-heap': row(
    'warn',
    "The gateway's JVMs have a heap of less than 512 MB, and HBase's launcher kills one that runs out of it",
    'Set `_JAVA_OPTIONS: -Xmx1g` in `environment` of the clusters file. It wins over `hbase-env.sh`',
  ),
  'gateway.job-fails': row(
    'error',
    "Only of `check`: HBase's own program does not run as a job on a gateway host, while the agent runs there",
    'Run `hbase version` there as the same user. Options in `hbase-env.sh` that give each JVM the same port belong to the servers only',
  ),
  'disk.target-quota': row(
    'error',
    "An HDFS quota on the target's root leaves less space than the tables need, with all replicas",
    'Raise the quota, or move fewer tables at once',
  ),
  'disk.target-tight': row(
    'warn',
    'There is space for one copy of the tables, but they need twice that until a major compaction',
    'Free space',
  ),
  'disk.no-size': row(
    'error',
    "The file system of the source's WALs has no known size, so `diskLimitPercent` would never act",
    'Omit `diskLimitPercent`',
  ),
  'disk.over-limit': row(
    'error',
    "The source's disk is fuller than `diskLimitPercent` already",
    'Free space on the source, or raise the limit',
  ),
  'disk.wal-growth': row(
    'warn',
    'The source writes WALs so fast that its disk would be full before the copy has ended. Without `copy.bandwidthMb`, a copy of 100 MiB/s is assumed',
    'Free space on the source, raise `copy.bandwidthMb`, or move fewer tables at once',
  ),
  'disk.staging-full': row(
    'error',
    'The staging root has too little room',
    'Free space there, or name another storage root',
  ),
  'compare.one-process': row(
    'info',
    'MapReduce of a cluster is local, or `verify.level` is `rows`, so one process on its gateway reads all of a large table to prove it',
    'Nothing for some hundred GB. Else set `mapreduce.framework.name=yarn` in the `mapred-site.xml` of the gateway',
  ),
  'cluster.other-defaults': row(
    'info',
    "The target's settings for flushes and compactions differ from the source's",
    'Give the target the same values, if the load needs them',
  ),
  'time.forecast': row(
    'info',
    'How long the copy and the compare take, and how many WALs the source keeps meanwhile. Only shown from ten minutes on',
    '`status` shows the time that is left at the real rate',
  ),
  'compare.by-files': row(
    'info',
    'The whole compare of these tables takes a snapshot on each cluster, compares common store files by their checksums, and decodes the others. Until then, both clusters keep the files that compactions replace',
    'Nothing. Run no major compaction before the compare. `"verify": {"by": "cells"}` reads every cell instead',
  ),
  'compare.little-space': row(
    'info',
    'The source has less free space than the snapshots of a compare by files keep if their tables are compacted meanwhile',
    'Free space, run no major compaction during the compare, or set `"verify": {"by": "cells"}`',
  ),
  'compare.by-cells': row(
    'info',
    'A compare by files does not apply to these tables, or would gain little, so the region servers read all their cells',
    'Nothing',
  ),
  'compare.write-rate': row(
    'info',
    'The tables took 100 writes a second or more while they were planned, and the proof of these writes can keep up',
    'Nothing. Plan again at the busiest time of the day',
  ),
  'compare.falls-behind': row(
    'info',
    'The tables took more writes while they were planned than the proof may keep up with. The cutover would then be refused',
    'Cut over when less is written, or migrate the busiest tables in waves of their own',
  ),
  'wal.read-limit': row(
    'warn',
    'A cluster writes more than 100 MiB of WALs per second, of all tables together. One core of its gateway reads about as much, for bulk loads and for the rows to compare before the cutover',
    'Give the gateway several free cores and a link of more than 1 Gbit/s, and cut over when less is written',
  ),
  'clock.skew': row(
    'warn over 30 s, error over 60 s',
    'Timestamps decide which write wins after the switch',
    'Synchronise the clocks of both clusters (NTP): cell timestamps decide which write wins after the switch',
  ),
  'bug.<Jira id>': untriedRow(
    'warn when it loses data, else info',
    'This release has a known replication bug',
    'Upgrade; or accept the code: the data is compared before the cutover',
  ),
  'wave.too-large': row(
    'error',
    'More than 300 tables, which could exceed the limit of Temporal for one run',
    'Migrate them in several waves: list fewer tables, or narrower patterns',
  ),
  'disk.target-full': row(
    'error',
    'The target has less free space than the tables need, with all replicas in HDFS',
    'Free space, or move fewer tables',
  ),
  'hold.unsupported': row(
    'error',
    'The fence `hold` needs HBase 2.4 to 2.6 on HDFS, with coprocessors of tables allowed, and no table of Phoenix',
    'Choose another `cutover.fence`',
  ),
  'hold.clients': row(
    'warn',
    'A coprocessor runs in the region servers, and a client with short time-outs can fail while its writes are held',
    'Check the time-outs of the clients, and accept the code',
  ),
  'redirect.unsupported': row(
    'error',
    'Clients could not use the target as they use the source, or could not be distinguished from replication',
    'Omit `cutover.redirect`',
  ),
  'redirect.clients': row(
    'warn',
    'Clients must reach the region servers of the target, and log in there without delegation tokens. Calls to the master stay on the source',
    'Read a row of the target from the hosts of the clients, and accept the code',
  ),
  'redirect.open': row(
    'error',
    'The target still redirects the clients of this table, since an earlier cutover',
    'End that redirect first, with `temporal-hbase switched`',
  ),
  'rollback.window': row(
    'info; warn if the WALs of the window may not fit',
    'The target keeps the WALs of all its tables for the rollback window',
    'Choose a shorter `cutover.rollbackWindow`, or close it early with `temporal-hbase complete`',
  ),
  'rollback.no-live-table': row(
    'error',
    'All tables are disabled, so there is no write that a rollback could bring back',
    'Omit `cutover.rollbackWindow`',
  ),
} as const satisfies Record<string, FindingRow>;

export const REPEAT_SPLITS =
  'A new region can split only after its compaction, so repeat the line every few minutes until list_regions shows all';

export type PreflightFinding = CodedFinding<typeof PREFLIGHT_CODES>;

export const preflightFinding = createFindingMaker(PREFLIGHT_CODES);
