import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import type { StartedRealm } from '../kerberos/start-realm.ts';
import type { NetworkPlace } from '../network/hosts.ts';
import { getBucketConf } from './bucket-conf.ts';
import { getLogging } from './logging-conf.ts';
import { getNameservice } from './nameservice-conf.ts';
import type { ClusterTraits } from './traits.ts';

export const CLUSTER_PORTS = [
  'nameNode',
  'nameNodeHttp',
  'standby',
  'standbyHttp',
  'dataNode',
  'dataNodeIpc',
  'dataNodeHttp',
  'zooKeeper',
  'master',
  'masterInfo',
] as const;

/** Ports of one cluster, all on its address. */
export type ClusterPorts = Record<(typeof CLUSTER_PORTS)[number], number>;

export interface ConfOptions {
  /** Folder that receives the files. */
  folder: string;
  /** Folder of everything the daemons store. */
  dataDir: string;
  ports: ClusterPorts;
  /** The number of region servers with which the cluster starts. */
  regionServers: number;
  multiwal: boolean;
  /** More properties of `hbase-site.xml`. They override everything except `multiwal`. */
  hbaseSite: Properties;
  /** More lines of `core-site.xml`. */
  coreSite?: Properties;
  /** The nameservice by which all clients address the NameNode, as on clusters with two of them. */
  nameservice?: string | undefined;
  /** @default `/hbase` on its HDFS */
  rootDir?: string | undefined;
  traits?: ClusterTraits | undefined;
  /** If absent, the cluster uses simple authentication. */
  realm?: StartedRealm | undefined;
  /** @default loopback */
  place?: NetworkPlace | undefined;
  /** The settings for Kerberos. Set only together with `realm`. */
  secured?: SecuredConf | undefined;
  /** Absent: MapReduce runs inside the caller's JVM. */
  yarn?: YarnConf;
}

export interface YarnConf {
  yarnSite: Properties;
  mapredSite: Properties;
  capacityScheduler: Properties;
}

/** The properties, for each configuration file, that enable Kerberos authentication and HBase authorization. */
export interface SecuredConf {
  coreSite: Properties;
  hdfsSite: Properties;
  hbaseSite: Properties;
  mapredSite: Properties;
  yarnSite: Properties;
}

export type Properties = Readonly<Record<string, string | number | boolean>>;

/** Writes the conf folder that daemons and gateway commands share. */
export async function writeConf(options: ConfOptions): Promise<void> {
  const { folder, secured, traits } = options;
  const bucket = traits?.root === 'bucket' ? getBucketConf(toRootDir(options), toDefaultFs(options)) : undefined;
  const hdfsSite = { ...getHdfsSite(options), ...secured?.hdfsSite };
  const ofHadoop: Record<string, string> = {
    'core-site.xml': formatXml({ ...getCoreSite(options), ...secured?.coreSite, ...bucket?.coreSite }),
    'hdfs-site.xml': formatXml(hdfsSite),
    'mapred-site.xml': formatXml({
      ...(options.yarn?.mapredSite ?? getLocalMapredSite(options)),
      ...secured?.mapredSite,
    }),
    ...(options.yarn === undefined ? {} : formatYarn(options.yarn, secured)),
    ...getLogging(),
  };
  await writeFolder(folder, {
    ...ofHadoop,
    'hbase-site.xml': formatXml({ ...getHBaseSite(options), ...secured?.hbaseSite, ...bucket?.hbaseSite }),
    'hbase-env.sh': (traits?.hbaseEnv ?? []).map((line) => `${line}\n`).join(''),
  });
  if (options.yarn !== undefined) await writeFolder(toContainersConf(folder), ofHadoop);
  for (const name of listFurtherDataNodes(traits)) {
    const site = formatXml({ ...hdfsSite, ...getFurtherDataNode(name, options) });
    await writeFolder(toProcessConf(folder, name), { 'hdfs-site.xml': site });
  }
}

/** Returns the process names of the DataNodes after the first. The first one runs in the process `control`. */
export function listFurtherDataNodes(traits: ClusterTraits | undefined): string[] {
  return traits?.hasThreeReplicas ? ['datanode-2', 'datanode-3'] : [];
}

/** The folder of one process's own configuration files, which override those of the cluster. */
export function toProcessConf(confDir: string, process: string): string {
  return join(confDir, process);
}

/** Clients learn a DataNode's ports from the NameNode, so any free ports will do. */
function getFurtherDataNode(name: string, options: ConfOptions): Properties {
  const anyPort = `${toAddress(options)}:0`;
  return {
    'dfs.datanode.data.dir': pathToFileURL(join(options.dataDir, name)).href,
    'dfs.datanode.address': anyPort,
    'dfs.datanode.ipc.address': anyPort,
    'dfs.datanode.http.address': anyPort,
  };
}

/** YARN's containers get only Hadoop's configuration, not HBase's. */
export function toContainersConf(confDir: string): string {
  return join(confDir, 'containers');
}

async function writeFolder(folder: string, files: Record<string, string>): Promise<void> {
  await mkdir(folder, { recursive: true });
  await Promise.all(Object.entries(files).map(([name, text]) => writeFile(join(folder, name), text)));
}

/** Hadoop's configuration format. */
export function formatXml(properties: Properties): string {
  const rows = Object.entries(properties).map(
    ([name, value]) => `<property><name>${name}</name><value>${escapeXml(String(value))}</value></property>\n`,
  );
  return `<?xml version="1.0"?>\n<configuration>\n${rows.join('')}</configuration>\n`;
}

function escapeXml(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

function formatYarn(yarn: YarnConf, secured: SecuredConf | undefined): Record<string, string> {
  return {
    'yarn-site.xml': formatXml({ ...yarn.yarnSite, ...secured?.yarnSite }),
    'capacity-scheduler.xml': formatXml(yarn.capacityScheduler),
  };
}

/** Returns the URI of the file system, without a path. */
export function toDefaultFs(options: Pick<ConfOptions, 'nameservice' | 'ports' | 'realm' | 'place'>): string {
  return `hdfs://${options.nameservice ?? `${toHost(options)}:${options.ports.nameNode}`}`;
}

export function toRootDir(options: Pick<ConfOptions, 'nameservice' | 'ports' | 'realm' | 'place' | 'rootDir'>): string {
  return options.rootDir ?? `${toDefaultFs(options)}/hbase`;
}

/** The host name by which clients address the servers. It must match the host in the servers' principals. */
export function toHost(options: Pick<ConfOptions, 'realm' | 'place'>): string {
  return options.realm?.host ?? toAddress(options);
}

export function toAddress({ realm, place }: Pick<ConfOptions, 'realm' | 'place'>): string {
  return place?.address ?? realm?.address ?? '127.0.0.1';
}

function getCoreSite(options: ConfOptions): Properties {
  return {
    'fs.defaultFS': toDefaultFs(options),
    'hadoop.tmp.dir': join(options.dataDir, 'hadoop'),
    // A stopped NameNode should be a quick error, not minutes of silence.
    'ipc.client.connect.max.retries.on.timeouts': 3,
    ...options.coreSite,
  };
}

function getHdfsSite({ ports, dataDir, nameservice, realm, place, traits }: ConfOptions): Properties {
  const address = toAddress({ realm, place });
  return {
    ...(nameservice === undefined
      ? {}
      : getNameservice(nameservice, { address, ports, dataDir, hasStandby: traits?.hasStandby ?? false })),
    'dfs.replication': 1 + listFurtherDataNodes(traits).length,
    'dfs.namenode.name.dir': pathToFileURL(join(dataDir, 'namenode')).href,
    'dfs.datanode.data.dir': pathToFileURL(join(dataDir, 'datanode')).href,
    'dfs.namenode.rpc-address': `${address}:${ports.nameNode}`,
    'dfs.namenode.http-address': `${address}:${ports.nameNodeHttp}`,
    'dfs.datanode.address': `${address}:${ports.dataNode}`,
    'dfs.datanode.ipc.address': `${address}:${ports.dataNodeIpc}`,
    'dfs.datanode.http.address': `${address}:${ports.dataNodeHttp}`,
    'dfs.datanode.max.transfer.threads': 4096,
    'dfs.namenode.datanode.registration.ip-hostname-check': false,
    'dfs.namenode.safemode.extension': 0,
    'dfs.namenode.fs-limits.min-block-size': 0,
    // With Kerberos, HDFS checks no permissions: the servers and the gateway log in as different users, but need each
    // other's files.
    'dfs.permissions.enabled': realm === undefined,
    'dfs.client.block.write.replace-datanode-on-failure.enable': false,
    'dfs.heartbeat.interval': 1,
    // A DataNode of Hadoop 3.4 can forget a block until its next scan, and here no other DataNode has a copy (HB136).
    'dfs.datanode.directoryscan.interval': 30,
    // Sandbox only, never on a real cluster: the data need not survive a power cut.
    'dfs.namenode.edits.noeditlogchannelflush': true,
    // Sandbox only. On a single DataNode a file is often closed a moment before the NameNode has heard of its last
    // block, and the client then sleeps this long (default 400): boots, creates and snapshots are 2–8 times faster.
    'dfs.client.block.write.locateFollowingBlock.initial.delay.ms': 20,
  };
}

function getHBaseSite(options: ConfOptions): Properties {
  return {
    'hbase.rootdir': toRootDir(options),
    'hbase.cluster.distributed': true,
    'hbase.tmp.dir': join(options.dataDir, 'hbase'),
    // Each region server gets its own folder, since it empties the folder before it loads its first coprocessor.
    'hbase.local.dir': join(options.dataDir, 'hbase', `local-\${hbase.regionserver.port}`),
    ...getServerAddresses(options),
    ...getZooKeeper(options),
    ...(options.traits?.hasCompressedWals && COMPRESSED_WALS),
    ...SMALL,
    ...(options.traits?.sharedRegionServers === undefined ? {} : SHARED_JVM),
    ...(options.traits?.hasThreeReplicas ? {} : ONE_DATANODE),
    ...(options.traits?.hasDefaultTimings ? {} : QUICK),
    // The master starts as soon as all region servers have reported, and spreads the regions over all of them.
    'hbase.master.wait.on.regionservers.mintostart': options.regionServers,
    'hbase.master.wait.on.regionservers.maxtostart': options.regionServers,
    'hbase.replication': true,
    ...(options.traits?.sharedRegionServers === undefined && { 'replication.source.ratio': 1 }),
    'hbase.snapshot.enabled': true,
    ...options.hbaseSite,
    // Where no provider is named, HBase chooses its own: `asyncfs` from 2.0 on, `filesystem` before.
    ...(options.multiwal && { 'hbase.wal.provider': 'multiwal' }),
  };
}

function getServerAddresses({ ports, realm, place }: ConfOptions): Properties {
  const [address, host] = [toAddress({ realm, place }), place?.address ?? realm?.host ?? 'localhost'];
  return {
    'hbase.master.port': ports.master,
    'hbase.master.info.port': ports.masterInfo,
    'hbase.master.info.bindAddress': address,
    'hbase.master.ipc.address': address,
    'hbase.master.hostname': host,
    'hbase.regionserver.info.bindAddress': address,
    'hbase.regionserver.ipc.address': address,
    // The name of this setting differs between 1.x and 2.x.
    'hbase.regionserver.hostname': host,
    'hbase.unsafe.regionserver.hostname': host,
  };
}

function getZooKeeper({ ports, dataDir, realm, place }: ConfOptions): Properties {
  return {
    'hbase.zookeeper.quorum': toHost({ realm, place }),
    'hbase.zookeeper.property.clientPort': ports.zooKeeper,
    'hbase.zookeeper.property.clientPortAddress': toAddress({ realm, place }),
    'hbase.zookeeper.property.dataDir': join(dataDir, 'zookeeper'),
    'hbase.zookeeper.property.admin.enableServer': false,
    'hbase.zookeeper.property.maxClientCnxns': 1000,
    'zookeeper.znode.parent': '/hbase',
  };
}

const COMPRESSED_WALS: Properties = {
  'hbase.regionserver.wal.enablecompression': true,
  'hbase.regionserver.wal.value.enablecompression': true,
};

/** On a busy machine a region server would exclude its only DataNode as slow, and abort (HB181). */
const ONE_DATANODE: Properties = { 'hbase.regionserver.async.wal.max.exclude.datanode.count': 0 };

/** Fewer threads and less memory than by default, since two clusters must fit on a laptop. */
const SMALL: Properties = {
  'hbase.regionserver.handler.count': 10,
  'hbase.master.handler.count': 10,
  'hbase.regionserver.metahandler.count': 5,
  'hbase.hregion.memstore.flush.size': 32 * 1024 * 1024,
  'hbase.regionserver.global.memstore.size': 0.3,
  // MSLAB takes 2 MB for each family of each region, so a hundred small regions would exceed the heap.
  'hbase.hregion.memstore.mslab.enabled': false,
  'hfile.block.cache.size': 0.2,
};

/**
 * Smaller pools and caches for region servers that share a JVM, since each sizes them as if it had the JVM to itself.
 */
const SHARED_JVM: Properties = {
  'hbase.master.handler.count': 30,
  'hbase.regionserver.handler.count': 5,
  'hbase.regionserver.metahandler.count': 10,
  'hbase.netty.worker.count': 2,
  'hbase.ipc.server.read.threadpool.size': 2,
  'hbase.server.allocator.pool.enabled': false,
  'hfile.block.cache.size': 0.01,
  'hbase.regionserver.enable.table.latencies': false,
  'hbase.regionserver.user.metrics.enabled': false,
  // The balancer starts its moves as if each server had its own processors. They would queue for over a minute.
  'hbase.master.balancer.maxRitPercent': 0.01,
  // When this time has passed after an abort, HBase halts the JVM with all its servers (HB262). The default is 20 minutes.
  'hbase.regionserver.abort.timeout': 365 * 86_400_000,
};

/** Sandbox only: shorter pauses, so that tests need not wait for what takes minutes on a real cluster. */
const QUICK: Properties = {
  // A killed region server is noticed after 8 s instead of 90. ZooKeeper allows sessions of 2 to 20 ticks.
  'hbase.zookeeper.property.tickTime': 1000,
  'zookeeper.session.timeout': 8000,
  'hbase.master.wait.on.regionservers.interval': 100,
  'hbase.regionserver.msginterval': 1000,
  'hbase.procedure.remote.dispatcher.delay.msec': 20,
  'hbase.client.retries.number': 12,
  // A replication source that has nothing to ship, or no sink, retries after 0.1 s, backing off to 2 s instead of 5
  // minutes.
  'replication.source.sleepforretries': 100,
  'replication.source.maxretriesmultiplier': 20,
  // A dead server's queues are taken over at once instead of after 30 to 60 s.
  'replication.sleep.before.failover': 500,
  // Unreferenced WALs and HFiles are deleted within seconds, so a test that needs one must retain it, as in production.
  'hbase.master.cleaner.interval': 5000,
  'hbase.master.logcleaner.ttl': 5000,
  // A snapshot on 2.4 sometimes waits for this timeout, whose default is 10 minutes (HB261).
  'hbase.master.procedure.local.master.locks.timeout.ms': 20_000,
};

function getLocalMapredSite({ dataDir }: ConfOptions): Properties {
  return {
    'mapreduce.framework.name': 'local',
    'mapreduce.local.map.tasks.maximum': 2,
    'mapreduce.task.io.sort.mb': 32,
    'mapreduce.cluster.local.dir': join(dataDir, 'mapred'),
    'mapreduce.jobtracker.staging.root.dir': join(dataDir, 'staging'),
  };
}
