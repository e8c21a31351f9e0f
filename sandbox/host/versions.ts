/** This file has all versions that the sandbox uses. */

/** Version of `temporalio-cli` on conda-forge, which builds it from Temporal's sources: server 1.31.0, Web UI 2.49.1. */
export const TEMPORAL_CONDA_VERSION = '1.7.0';

/**
 * The version of Temporal's CLI that is built with Go if there is no conda. Newer versions cannot be built from the Go
 * module proxy, since a nested module is unpublished.
 */
export const TEMPORAL_GO_VERSION = '1.5.1';

/** The time-skipping server of Temporal's Java SDK, on Maven Central. */
export const TEMPORAL_TEST_SERVER_VERSION = '1.38.0';

/** Version of `minio-server` on conda-forge: an S3 server that keeps its buckets in a folder. */
export const MINIO_VERSION = '2025.01.20.14.49.07';

/** Version of `azurite` on npm: Microsoft's emulator of Azure Storage. */
export const AZURITE_VERSION = '3.37.0';

/** Version of `@azure-tools/azcopy-linux` on npm, and of a library on conda-forge that it needs. */
export const AZCOPY_VERSION = '10.32.2';
export const LIBSECRET_VERSION = '0.21.7';

/** Version of `krb5` on conda-forge: MIT's Kerberos server and its clients. */
export const KERBEROS_VERSION = '1.22.2';

/** Version of `openjdk` on conda-forge: the clusters run on it if no installed JDK fits. */
export const JDK_17 = '17.0.18';

/** Storage services that the sandbox can start beside the clusters. */
export const STORAGES = ['s3', 'azure'] as const;
export type StorageName = (typeof STORAGES)[number];

const AZURE_SDK = ['com.microsoft.azure:azure-storage:7.0.1', 'com.microsoft.azure:azure-keyvault-core:1.0.0'];

/**
 * The artifacts that each Hadoop version needs to use a storage. Hadoop 3.4 depends on a 686 MB bundle of all AWS
 * clients, of which these parts are enough.
 */
export const STORAGE_CLIENTS: Readonly<Record<StorageName, Readonly<Record<string, readonly string[]>>>> = {
  s3: {
    '2.10.2': ['org.apache.hadoop:hadoop-aws:2.10.2', 'com.amazonaws:aws-java-sdk-bundle:1.11.271'],
    '3.4.3': [
      'org.apache.hadoop:hadoop-aws:3.4.3',
      ...['s3', 's3-transfer-manager', 'sts', 'apache-client'].map((name) => `software.amazon.awssdk:${name}:2.59.7`),
      'software.amazon.s3.analyticsaccelerator:analyticsaccelerator-s3:1.3.1',
    ],
  },
  // Not every Maven repository has hadoop-azure 3.4.3, so Hadoop 3.4.3 gets 3.4.2.
  azure: {
    '2.10.2': ['org.apache.hadoop:hadoop-azure:2.10.2', ...AZURE_SDK],
    '3.4.3': ['org.apache.hadoop:hadoop-azure:3.4.2', 'org.wildfly.openssl:wildfly-openssl:2.1.4.Final', ...AZURE_SDK],
  },
};

export type HBaseLineName =
  | '2.6.4'
  | '2.6.1'
  | '2.6.1-phoenix'
  | '2.5.13'
  | '2.4.17'
  | '2.4.17-phoenix'
  | '1.7.1'
  | '1.7.1-jdk8'
  | '1.4.14'
  | '2.1.10'
  | '2.0.6'
  | '1.2.6';

export interface HBaseLine {
  readonly line: HBaseLineName;
  /** Version of the `org.apache.hbase` artifacts. */
  readonly hbase: string;
  readonly hadoop: string;
  readonly jruby: string;
  /** The gateway's JDK, from conda-forge. It is set if this HBase version's JRuby does not run on a newer JDK. */
  readonly gatewayJdk?: string;
  /**
   * The JRuby that this HBase version really ships, on which the product runs. The shell and the sandbox's writers need
   * the newer `jruby`.
   */
  readonly gatewayJruby?: string;
  /**
   * The version of `hbase-shell`, and whether it is borrowed from another HBase version. Not every Maven repository has
   * the shell of 2.6.1-hadoop3, so the shell of 2.4.17 is used in its place. Absent for 1.x, whose Ruby files are in no
   * Maven artifact.
   */
  readonly shell?: { readonly version: string; readonly borrowed: boolean };
  /** The version of log4j 2. Absent for HBase up to 2.4, which uses log4j 1 (or reload4j). */
  readonly log4j2?: string;
  /** The `hbase-…` artifacts to install, apart from `hbase-shell`. */
  readonly modules: readonly string[];
  /**
   * A bundle of `hbase-mapreduce` and all that it needs, for an HBase version whose own `hbase-mapreduce` is not
   * published. The bundle comes last on the class path, without its dependencies, so that classes in other jars win.
   */
  readonly bundle?: string;
  /** Additional artifacts, as `group:artifact:version`, that this version's YARN needs to start. */
  readonly extras: readonly string[];
  /** The artifacts that this version's servers need to serve Phoenix tables. */
  readonly phoenix?: readonly string[];
  /** The properties of `hbase-site.xml` that only this version needs. */
  readonly hbaseSite?: Readonly<Record<string, string>>;
  /** The download size with an empty Maven repository, for the progress message. */
  readonly fetchMb: number;
}

const HBASE_1: HBaseLine = {
  line: '1.7.1',
  hbase: '1.7.1',
  hadoop: '2.8.5',
  // The sandbox's writer cannot run on the JRuby that HBase 1.x ships, so use a newer one.
  jruby: '9.2.13.0',
  modules: ['hbase-server'],
  extras: [],
  fetchMb: 108,
};

const HBASE_2_4: HBaseLine = {
  line: '2.4.17',
  hbase: '2.4.17',
  hadoop: '2.10.2',
  jruby: '9.2.13.0',
  shell: { version: '2.4.17', borrowed: false },
  modules: ['hbase-server', 'hbase-mapreduce'],
  extras: ['org.apache.hadoop:hadoop-yarn-server-timelineservice:2.10.2'],
  fetchMb: 147,
};

const JDK_8 = '8.0.412';

/**
 * The WAL providers for HBase 2.0 and 2.1. Their default, `asyncfs`, uses internals of HDFS, and works only with those
 * of Hadoop 2.7. Many real sites therefore use `filesystem` too.
 */
const CLASSIC_WALS = {
  'hbase.wal.provider': 'filesystem',
  'hbase.wal.meta_provider': 'filesystem',
  'hbase.wal.regiongrouping.delegate.provider': 'filesystem',
};

const HBASE_2_1: HBaseLine = {
  ...HBASE_2_4,
  line: '2.1.10',
  hbase: '2.1.10',
  shell: { version: '2.4.17', borrowed: true },
  gatewayJdk: JDK_8,
  gatewayJruby: '9.1.13.0',
  hbaseSite: CLASSIC_WALS,
};

const PHOENIX_SITE = { 'hbase.regionserver.wal.codec': 'org.apache.hadoop.hbase.regionserver.wal.IndexedWALEditCodec' };

const HBASE_2_6: HBaseLine = {
  line: '2.6.1',
  hbase: '2.6.1-hadoop3',
  hadoop: '3.4.3',
  jruby: '9.3.15.0',
  shell: { version: '2.4.17', borrowed: true },
  log4j2: '2.17.2',
  modules: ['hbase-server', 'hbase-mapreduce', 'hbase-backup', 'hbase-rsgroup'],
  extras: ['org.apache.hadoop:hadoop-yarn-server-timelineservice:3.4.3', 'org.bouncycastle:bcpkix-jdk18on:1.82'],
  fetchMb: 185,
};

export const HBASE_LINES: Readonly<Record<HBaseLineName, HBaseLine>> = {
  '2.6.4': {
    line: '2.6.4',
    hbase: '2.6.4-hadoop3',
    hadoop: '3.4.3',
    jruby: '9.3.15.0',
    shell: { version: '2.4.17', borrowed: true },
    log4j2: '2.17.2',
    modules: ['hbase-server'],
    bundle: 'hbase-shaded-mapreduce',
    extras: ['org.apache.hadoop:hadoop-yarn-server-timelineservice:3.4.3', 'org.bouncycastle:bcpkix-jdk18on:1.82'],
    fetchMb: 240,
  },
  '2.6.1': HBASE_2_6,
  '2.6.1-phoenix': {
    ...HBASE_2_6,
    line: '2.6.1-phoenix',
    phoenix: ['org.apache.phoenix:phoenix-core-server:5.2.1', 'org.apache.phoenix:phoenix-hbase-compat-2.6.0:5.2.1'],
    hbaseSite: PHOENIX_SITE,
    fetchMb: 240,
  },
  '2.5.13': {
    line: '2.5.13',
    hbase: '2.5.13-hadoop3',
    hadoop: '3.4.3',
    jruby: '9.3.15.0',
    shell: { version: '2.4.17', borrowed: true },
    log4j2: '2.17.2',
    modules: ['hbase-server', 'hbase-mapreduce'],
    extras: ['org.apache.hadoop:hadoop-yarn-server-timelineservice:3.4.3', 'org.bouncycastle:bcpkix-jdk18on:1.82'],
    fetchMb: 185,
  },
  '2.4.17': HBASE_2_4,
  '2.4.17-phoenix': {
    ...HBASE_2_4,
    line: '2.4.17-phoenix',
    phoenix: ['org.apache.phoenix:phoenix-core:5.1.3', 'org.apache.phoenix:phoenix-hbase-compat-2.4.1:5.1.3'],
    hbaseSite: PHOENIX_SITE,
    fetchMb: 200,
  },
  '2.1.10': HBASE_2_1,
  '2.0.6': { ...HBASE_2_1, line: '2.0.6', hbase: '2.0.6' },
  '1.7.1': HBASE_1,
  '1.4.14': { ...HBASE_1, line: '1.4.14', hbase: '1.4.14' },
  // A gateway as operators have it, with the JRuby of HBase 1.x, which runs on no JDK after 8.
  '1.7.1-jdk8': { ...HBASE_1, line: '1.7.1-jdk8', jruby: '1.6.8', gatewayJdk: JDK_8 },
  '1.2.6': { ...HBASE_1, line: '1.2.6', hbase: '1.2.6', gatewayJdk: JDK_8, gatewayJruby: '1.6.8' },
};

/**
 * The tested pairs of HBase versions, as `source:target`. The source of the default pair has a complete HBase shell,
 * for comparing by hand.
 */
export const HBASE_PAIRS = [
  '2.4.17:2.6.1',
  '2.6.1:2.6.1',
  '1.7.1:2.6.1',
  '1.4.14:2.6.1',
  '1.2.6:2.6.1',
  '2.0.6:2.6.1',
  '2.1.10:2.6.1',
  '2.5.13:2.6.4',
  '2.6.1-phoenix:2.6.1-phoenix',
  '2.4.17-phoenix:2.4.17-phoenix',
] as const;
/** Versions of the clusters `old` and `new`, such as `2.4.17:2.6.1`. */
export type HBasePair = (typeof HBASE_PAIRS)[number];
/** The versions that a sandbox has if none are given. */
export const DEFAULT_HBASE_PAIR: HBasePair = '2.4.17:2.6.1';

/** Whether a text names a pair that the sandbox can start. */
export function isHBasePair(value: string): value is HBasePair {
  return HBASE_PAIRS.some((pair) => pair === value);
}

/** `2.4.17:2.6.1` → its two lines. */
export function parseHBasePair(pair: HBasePair): { source: HBaseLineName; target: HBaseLineName } {
  const [source, target] = pair.split(':') as [HBaseLineName, HBaseLineName];
  return { source, target };
}

/** Kinds of installation that the sandbox can imitate. `sandbox/profiles.ts` says what each one has. */
export const PROFILE_NAMES = ['cdh5', 'cdh6', 'emr', 'bucket', 'secure-ha', 'hosts', 'estate'] as const;
/** A kind of installation, such as `cdh6`. */
export type ProfileName = (typeof PROFILE_NAMES)[number];
