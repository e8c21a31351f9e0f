/** What the tables of lives are created with, and altered to. Each value is written as in HBase's shell. */

export interface Setting {
  /** The name under which the coverage counts it. */
  name: string;
  on: 'table' | 'family';
  /** Ordinary values, each as one or more `KEY => value`. */
  values: string[];
  /** How often it is drawn beside the others, which have 1. */
  weight?: number;
  /** HBase does not let a table change it by `alter`. */
  isFixed?: true;
}

const DAY_SECONDS = 86_400;
const SERVER = 'org.apache.hadoop.hbase.regionserver';

const toShell = (value: string | number): string => (typeof value === 'number' ? String(value) : `'${value}'`);

const attribute = (on: Setting['on'], name: string, ...values: (string | number)[]): Setting => ({
  name,
  on,
  values: values.map((value) => `${name} => ${toShell(value)}`),
});

const configuration = (on: Setting['on'], name: string, ...values: string[]): Setting => ({
  name,
  on,
  values: values.map((value) => `CONFIGURATION => { '${name}' => '${value}' }`),
});

/** No TTL is near the age of a cell that an event writes, so no cell expires while a round looks at it. */
const OF_FAMILIES: Setting[] = [
  { ...attribute('family', 'VERSIONS', 1, 3, 1_000), weight: 6 },
  {
    ...attribute('family', 'TTL', DAY_SECONDS, 30 * DAY_SECONDS, 365 * DAY_SECONDS, 60 * 365 * DAY_SECONDS),
    weight: 6,
  },
  {
    name: 'MIN_VERSIONS',
    on: 'family',
    values: [`MIN_VERSIONS => 1, VERSIONS => 5, TTL => ${DAY_SECONDS}`],
    weight: 4,
  },
  { ...attribute('family', 'KEEP_DELETED_CELLS', 'TRUE', 'TTL'), weight: 2 },
  attribute('family', 'NEW_VERSION_BEHAVIOR', 'true'),
  {
    name: 'IS_MOB',
    on: 'family',
    values: ["IS_MOB => true, MOB_THRESHOLD => 2, MOB_COMPACT_PARTITION_POLICY => 'weekly'"],
  },
  attribute('family', 'DATA_BLOCK_ENCODING', 'PREFIX', 'DIFF', 'FAST_DIFF', 'ROW_INDEX_V1'),
  attribute('family', 'COMPRESSION', 'GZ'),
  attribute('family', 'COMPRESSION_COMPACT', 'GZ'),
  attribute('family', 'COMPRESS_TAGS', 'false'),
  attribute('family', 'BLOOMFILTER', 'NONE', 'ROWCOL'),
  attribute('family', 'BLOCKSIZE', 4_096),
  attribute('family', 'BLOCKCACHE', 'false'),
  attribute('family', 'IN_MEMORY', 'true'),
  attribute('family', 'IN_MEMORY_COMPACTION', 'BASIC', 'ADAPTIVE'),
  attribute('family', 'CACHE_DATA_ON_WRITE', 'true'),
  attribute('family', 'CACHE_INDEX_ON_WRITE', 'true'),
  attribute('family', 'CACHE_BLOOMS_ON_WRITE', 'true'),
  attribute('family', 'EVICT_BLOCKS_ON_CLOSE', 'true'),
  attribute('family', 'PREFETCH_BLOCKS_ON_OPEN', 'true'),
  attribute('family', 'STORAGE_POLICY', 'HOT'),
  attribute('family', 'DFS_REPLICATION', 1),
  attribute('family', 'REPLICATION_SCOPE', 1),
  configuration('family', 'hbase.hstore.compaction.min', '2', '5'),
];

const OF_TABLES: Setting[] = [
  attribute('table', 'MAX_FILESIZE', '2000000000'),
  attribute('table', 'MEMSTORE_FLUSHSIZE', '67108864'),
  attribute('table', 'DURABILITY', 'ASYNC_WAL', 'SYNC_WAL', 'FSYNC_WAL'),
  attribute('table', 'COMPACTION_ENABLED', 'false'),
  attribute('table', 'SPLIT_ENABLED', 'false'),
  attribute('table', 'MERGE_ENABLED', 'false'),
  attribute('table', 'NORMALIZATION_ENABLED', 'true'),
  attribute('table', 'PRIORITY', 50),
  attribute('table', 'FLUSH_POLICY', `${SERVER}.FlushAllStoresPolicy`),
  attribute('table', 'SPLIT_POLICY', `${SERVER}.ConstantSizeRegionSplitPolicy`, `${SERVER}.DisabledRegionSplitPolicy`),
  attribute('table', 'REGION_REPLICATION', 2),
  { name: 'METADATA', on: 'table', values: ["METADATA => { 'team' => 'orders' }"] },
  configuration('table', 'hbase.hstore.engine.class', `${SERVER}.StripeStoreEngine`, `${SERVER}.DateTieredStoreEngine`),
  configuration('table', 'hbase.table.max.rowsize', '65536'),
  { ...configuration('table', 'hbase.store.file-tracker.impl', 'FILE'), weight: 3, isFixed: true },
];

export const SETTINGS: readonly Setting[] = [...OF_FAMILIES, ...OF_TABLES];

export interface ApplicationSchema {
  name: string;
  /** The attributes of each family, by its name. */
  families: Record<string, string>;
}

/** As these applications publish them, but with GZ in place of codecs that need a native library, and with fewer families. */
export const APPLICATIONS: readonly ApplicationSchema[] = [
  { name: 'OpenTSDB', families: { t: "COMPRESSION => 'GZ', BLOOMFILTER => 'ROW', DATA_BLOCK_ENCODING => 'DIFF'" } },
  { name: 'Pinpoint', families: { S: `TTL => ${60 * DAY_SECONDS}, DATA_BLOCK_ENCODING => 'PREFIX'` } },
  {
    name: 'FIFO compaction',
    families: {
      d: `TTL => ${365 * DAY_SECONDS}, CONFIGURATION => { 'hbase.hstore.blockingStoreFiles' => '1000', 'hbase.hstore.defaultengine.compactionpolicy.class' => '${SERVER}.compactions.FIFOCompactionPolicy' }`,
    },
  },
  {
    name: 'JanusGraph',
    families: {
      e: "COMPRESSION => 'GZ'",
      g: "COMPRESSION => 'GZ'",
      l: `COMPRESSION => 'GZ', TTL => ${7 * DAY_SECONDS}`,
    },
  },
  {
    name: 'YARN timeline service',
    families: {
      c: "BLOOMFILTER => 'ROWCOL'",
      i: "BLOOMFILTER => 'ROWCOL'",
      m: `MIN_VERSIONS => 1, VERSIONS => 10000, TTL => ${30 * DAY_SECONDS}`,
    },
  },
];
