import { describe, expect, test } from 'vitest';
import type { PeerInfo } from '../../../../../activities/hbase/cluster.ts';
import type { PreflightFacts } from '../../../../../activities/facts/facts.ts';
import { runPreflight } from '../../../../../activities/migration/preflight/run-preflight.ts';
import { family, healthyFacts, peerInfo, tableDescription } from '../../../../support/preflight-facts.ts';
import { findBlocking } from '../../../../../workflows/contract/findings.ts';

/** Codes and levels after one change to a healthy pair. */
function findingsAfter(change: (facts: PreflightFacts) => void): string[] {
  const facts = healthyFacts();
  change(facts);
  const found = runPreflight(facts).map(({ level, code }) => `${level} ${code}`);
  return found.filter((finding) => finding !== HEALTHY);
}
/** What is said of every cluster as it comes. */
const GRANT = { subject: 'table shop:orders', user: 'bob', actions: 'RW' };
const RANGER = { 'hbase.coprocessor.master.classes': 'a.RangerCoprocessor' };
const HEALTHY = 'info bulk-loads.not-replicated';
const sourceTable = (facts: PreflightFacts) => facts.tables[0]!.source;
const addMissing = (facts: PreflightFacts, name: string) => {
  sourceTable(facts).attributes['coprocessor$1'] = `|${name}|1|`;
  facts.missingClasses.push(name);
};
const toCopiedFolders = ({ target, copyRoot }: PreflightFacts) => {
  for (const one of [target.facts, target.root, copyRoot!]) one.clusterId = 'id-old';
};
const sourceFamily = (facts: PreflightFacts) => sourceTable(facts).families[0]!;

const switchOff = (version: string) => (facts: PreflightFacts) => {
  facts.source.facts.version = version;
  facts.source.facts.settings['hbase.replication'] = 'false';
};

const toQuota = (subject: string) => ({ subject, text: 'LIMIT => 1req/sec', request: '00' });

describe('runPreflight', () => {
  test('has no findings for healthy clusters', () => {
    expect(findingsAfter(() => {})).toEqual([]);
  });

  test.each([
    ['1.7.1', 'ASYNC_WAL', false],
    ['2.2.7', 'ASYNC_WAL', true],
    ['2.4.4', 'ASYNC_WAL', true],
    ['2.4.4', 'USE_DEFAULT', false],
    ['2.4.5', 'ASYNC_WAL', false],
    ['2.6.1', 'ASYNC_WAL', false],
  ])('on HBase %s with %s, whether HBASE-24984 is reported is %s', (version, durability, isWarned) => {
    const found = findingsAfter((f) => [(f.source.facts.version = version), (sourceTable(f).durability = durability)]);
    expect(found.includes('warn bug.HBASE-24984')).toBe(isWarned);
  });

  const CASES: [what: string, change: (facts: PreflightFacts) => void, finding: string][] = [
    ['equal cluster ids', toCopiedFolders, 'error cluster.same-id'],
    ['no master', (f) => (f.source.facts.activeMaster = ''), 'error cluster.no-master'],
    ['no backup master', (f) => (f.source.facts.backupMasters = []), 'info cluster.no-backup-master'],
    ['no servers', (f) => (f.target.facts.liveServers = []), 'error cluster.no-servers'],
    ['a dead server', (f) => (f.source.facts.deadServers = ['r3']), 'warn cluster.dead-servers'],
    ['a region in transition', (f) => (f.target.facts.regionsInTransition = 1), 'warn cluster.regions-in-transition'],
    [
      'disabled snapshots',
      (f) => (f.source.facts.settings['hbase.snapshot.enabled'] = 'false'),
      'error snapshot.disabled',
    ],
    ['a disabled table', (f) => (sourceTable(f).enabled = false), 'info table.disabled'],
    ['a READONLY table', (f) => (sourceTable(f).readOnly = true), 'error table.read-only'],
    ['unlogged writes', (f) => (sourceTable(f).durability = 'SKIP_WAL'), 'error table.skip-wal'],
    ['asynchronous WAL', (f) => (sourceTable(f).durability = 'ASYNC_WAL'), 'info table.async-wal'],
    ['PREFIX_TREE', (f) => (sourceFamily(f).dataBlockEncoding = 'PREFIX_TREE'), 'error family.prefix-tree'],
    ['an encrypted family', (f) => (sourceFamily(f).encryption = 'AES'), 'warn family.encrypted'],
    ['KEEP_DELETED_CELLS', (f) => (sourceFamily(f).keepDeletedCells = 'TRUE'), 'info family.keep-deleted-cells'],
    [
      'NEW_VERSION_BEHAVIOR',
      (f) => (sourceFamily(f).attributes['NEW_VERSION_BEHAVIOR'] = 'true'),
      'warn family.new-version-behavior',
    ],
    ['a coprocessor that the target lacks', (f) => addMissing(f, 'com.acme.Audit'), 'warn table.coprocessor'],
    [
      'a built-in coprocessor that is gone in 2.x',
      (f) => addMissing(f, 'org.apache.hadoop.hbase.coprocessor.BaseRegionObserver'),
      'warn table.coprocessor',
    ],
    ['Phoenix tables outside the wave', (f) => f.source.tableNames.push('SYSTEM.CATALOG'), 'info cluster.phoenix'],
    ['a missing namespace', (f) => (f.target.namespaces = ['default']), 'info namespace.created'],
    [
      'compressed WALs',
      (f) => (f.source.facts.settings['hbase.regionserver.wal.enablecompression'] = 'true'),
      'warn wal.compression',
    ],
    [
      'replicated bulk loads',
      (f) => (f.source.facts.settings['hbase.replication.bulkload.enabled'] = 'true'),
      'warn bulk-loads.replicated',
    ],
    ['a full target', (f) => (f.target.facts.freeBytes = 2e9), 'error disk.target-full'],
    [
      'a target that is nearly full, with room for the copies',
      (f) => Object.assign(f.target.facts, { capacityBytes: 70e9, freeBytes: 9e9 }),
      'warn disk.nearly-full',
    ],
    ['a target with little spare space', (f) => (f.target.facts.freeBytes = 4e9), 'warn disk.target-tight'],
    [
      'a nearly full source',
      (f) => Object.assign(f.source.facts, { capacityBytes: 1e11, freeBytes: 1e10 }),
      'warn disk.nearly-full',
    ],
    [
      'WALs that fill the disk while a slow copy is running',
      (f) => {
        f.source.wals.bytesPerSecond = 100e6;
        f.request.copy = { ...f.request.copy, bandwidthMb: 4, mappers: 1, parallelTables: 1 };
        Object.assign(f.source.facts, { capacityBytes: 1e11, freeBytes: 5e10 });
      },
      'warn disk.wal-growth',
    ],
    ['a full staging root', (f) => (f.staging = { uri: 'hdfs://s/x', freeBytes: 5 }), 'error disk.staging-full'],
    ['a small clock skew', (f) => f.target.clocks.push({ server: 'r', clockMs: 33_000 }), 'warn clock.skew'],
    ['a large clock skew', (f) => f.target.clocks.push({ server: 'r', clockMs: 62_000 }), 'error clock.skew'],
    [
      'a table that another run has claimed',
      (f) => f.target.claims.push({ table: 'shop:orders', workflowId: 'w', runId: 'r' }),
      'error run.claimed',
    ],
    [
      'a path that cannot be written',
      (f) => f.failedProbes.push({ cluster: 'old', folder: '/x', what: 'the root', message: 'denied' }),
      'error path.not-writable',
    ],
    [
      'rows on the target',
      (f) => (f.tables[0]!.target = { ...tableDescription('shop:orders'), hasRows: true }),
      'error target.has-data',
    ],
    [
      'an empty table on the target',
      (f) => (f.tables[0]!.target = { ...tableDescription('shop:orders'), hasRows: false }),
      'info target.empty-table',
    ],
    [
      'an empty table with other families',
      (f) => (f.tables[0]!.target = { ...tableDescription('shop:orders'), families: [family('x')], hasRows: false }),
      'error target.schema-differs',
    ],
    ['region replicas', (f) => (sourceTable(f).attributes['REGION_REPLICATION'] = '2'), 'info table.region-replicas'],
    [
      'a file tracker that is being changed',
      (f) => (sourceTable(f).attributes['hbase.store.file-tracker.impl'] = 'MIGRATION'),
      'warn table.file-tracker',
    ],
    [
      'a target whose file tracker is FILE',
      (f) => (f.target.facts.settings['hbase.store.file-tracker.impl'] = 'FILE'),
      'info table.file-tracker',
    ],
    [
      'a codec that the target lacks',
      (f) => {
        sourceFamily(f).attributes['COMPRESSION'] = 'lzo';
        f.missingCodecs = ['LZO'];
      },
      'warn family.codec',
    ],
    [
      'a store engine that the target lacks',
      (f) => {
        sourceFamily(f).attributes['hbase.hstore.engine.class'] = 'com.acme.Engine';
        f.missingClasses = ['com.acme.Engine'];
      },
      'warn table.class',
    ],
    [
      'a split policy',
      (f) => {
        sourceTable(f).attributes['SPLIT_POLICY'] = 'com.acme.Split';
        f.missingClasses.push('com.acme.Split');
      },
      'warn table.split-policy',
    ],
    [
      'a table with cells above the limit of the sink',
      (f) => (sourceTable(f).attributes['hbase.server.keyvalue.maxsize'] = '41943040'),
      'warn cells.too-large',
    ],
    [
      'a source that accepts cells of any size',
      (f) => (f.source.facts.settings['hbase.server.keyvalue.maxsize'] = '0'),
      'warn cells.too-large',
    ],
    [
      'a table that jobs compare, and MapReduce without YARN',
      (f) => (f.source.facts.settings['mapreduce.framework.name'] = 'local'),
      'info compare.one-process',
    ],
    ['a large table whose rows are only counted', (f) => (f.request.verify.level = 'rows'), 'info compare.one-process'],
    [
      'quotas on the source',
      (f) => f.surroundings.source.quotas.push(toQuota('table shop:orders')),
      'info quota.not-carried',
    ],
    [
      'quotas on the target',
      (f) => f.surroundings.target.quotas.push(toQuota('namespace shop')),
      'warn quota.on-target',
    ],
    ['grants', (f) => f.surroundings.source.grants.push(GRANT), 'warn acl.not-carried'],
    ['Apache Ranger', (f) => Object.assign(f.target.facts.settings, RANGER), 'warn acl.ranger'],
    ['labels that the user lacks', (f) => (f.surroundings.source.hidesLabeledCells = true), 'error cells.hidden'],
    ['visibility labels', (f) => (f.surroundings.source.hasLabels = true), 'warn cells.visibility-labels'],
    [
      'a label with another number',
      (f) => {
        Object.assign(f.surroundings.source, { hasLabels: true, labels: { system: 1, staff: 2, secret: 3 } });
        Object.assign(f.surroundings.target, { hasLabels: true, labels: { system: 1, secret: 2, staff: 3 } });
      },
      'error cells.labels-differ',
    ],
    [
      'a label that the target cannot have',
      (f) => Object.assign(f.surroundings.source, { hasLabels: true, labels: { system: 1, staff: 2 } }),
      'error cells.labels-differ',
    ],
    [
      'a replication codec that drops tags',
      (f) => (f.target.facts.settings['hbase.replication.rpc.codec'] = 'a.KeyValueCodec'),
      'warn cells.tags-lost',
    ],
    ['an encrypted root', (f) => (f.surroundings.target.encryptionZone = '/hbase'), 'warn hdfs.encryption-zone'],
    ['an HDFS quota', (f) => (f.surroundings.target.spaceLeftBytes = 2e9), 'error disk.target-quota'],
    ['unreachable metrics', (f) => f.source.unlogged.push({ server: 'r2', why: 'refused' }), 'warn metrics.unreadable'],
    ['writes without WAL', (f) => f.source.unlogged.push({ server: 'r2', mutations: 7 }), 'info writes.unlogged'],
    [
      'permissions that cannot be read',
      (f) => f.surroundings.source.unread.push({ what: 'permissions', why: 'AccessDenied' }),
      'warn surroundings.unreadable',
    ],
    [
      'a closed port',
      (f) => f.closedPorts.push({ host: 'new-zk', port: 2181, why: 'Connection refused' }),
      'warn network.target-unreachable',
    ],
    [
      'another peer that lags',
      (f) => {
        f.source.facts.peers.push(peerInfo({ id: 'other' }));
        f.source.peerLags.push({ server: 'r1', peer: 'other', lagMs: 3_600_000, queuedWals: 9 });
      },
      'warn peer.lags',
    ],
    [
      'three disabled peers',
      (f) => f.source.facts.peers.push(...['a', 'b', 'c'].map((id) => peerInfo({ id, enabled: false }))),
      'warn peer.buffers',
    ],
    [
      'a target version whose replication sink can lose edits',
      (f) => (f.target.facts.version = '2.5.9'),
      'warn bug.HBASE-28850',
    ],
  ];
  test.each(CASES)('reports %s', (_what, change, finding) => {
    expect(findingsAfter(change)).toEqual([finding]);
  });

  test('refuses a wave of more than 300 tables, since a workflow history is limited', () => {
    const wave = (size: number) => (facts: PreflightFacts) => {
      facts.tables = Array.from({ length: size }, (_, at) => ({ ...facts.tables[0]!, table: `shop:t${at}` }));
    };
    expect(findingsAfter(wave(300))).not.toContain('error wave.too-large');
    expect(findingsAfter(wave(301))).toContain('error wave.too-large');
  });

  test('does not warn about the shared buffer for few disabled peers, or on 1.x', () => {
    const disabled = (ids: string[]) => ids.map((id) => peerInfo({ id, enabled: false }));
    expect(findingsAfter((f) => f.source.facts.peers.push(...disabled(['a', 'b'])))).toEqual([]);
    const onLineOne = findingsAfter((f) => {
      f.source.facts.version = '1.7.1';
      f.source.facts.peers.push(...disabled(['a', 'b', 'c']));
    });
    expect(onLineOne).not.toContain('warn peer.buffers');
  });

  test('does not report lag for an idle or disabled peer, whatever its servers report', () => {
    const lag = { server: 'r1', peer: 'other', lagMs: 3_600_000, queuedWals: 1 };
    const withLag = (change: Partial<PeerInfo>, queuedWals: number) => (f: PreflightFacts) => {
      f.source.facts.peers.push(peerInfo({ id: 'other', ...change }));
      f.source.peerLags.push({ ...lag, queuedWals });
    };
    expect(findingsAfter(withLag({}, 1))).toEqual([]);
    expect(findingsAfter(withLag({ enabled: false }, 9))).toEqual([]);
  });

  test('has no finding if both clusters allow the same large cells', () => {
    const raised = { 'hbase.client.keyvalue.maxsize': '41943040', 'hbase.server.keyvalue.maxsize': '41943040' };
    const found = findingsAfter(({ source, target }) => {
      for (const { facts } of [source, target]) Object.assign(facts.settings, raised);
    });
    expect(found).toEqual([]);
  });

  test('has no finding for an HDFS quota with room for every replica', () => {
    expect(findingsAfter((f) => (f.surroundings.target.spaceLeftBytes = 3e9))).toEqual([]);
  });

  test('has no finding for the default store file tracker', () => {
    const name = 'hbase.store.file-tracker.impl';
    expect(findingsAfter((f) => (sourceTable(f).attributes[name] = 'DEFAULT'))).toEqual([]);
  });

  test('reports hbase.replication=false as an error only on 1.x', () => {
    expect(findingsAfter(switchOff('1.7.1'))).toContain('error replication.off');
    expect(findingsAfter(switchOff('2.6.5'))).toEqual([]);
  });

  test('reports a missing coprocessor as an error if the master of the target does not check it', () => {
    const found = findingsAfter((facts) => {
      addMissing(facts, 'com.acme.Audit');
      facts.target.facts.version = '2.1.9';
    });
    expect(found).toContain('error table.coprocessor');
  });

  test.each(['1.0.0-cdh5.6.1', '1.1.2.2.6.5.3009-43'])('refuses HBase %s on either side', (version) => {
    const tooOld = 'error cluster.too-old';
    expect(findingsAfter((facts) => (facts.source.facts.version = version))).toContain(tooOld);
    expect(findingsAfter((facts) => (facts.target.facts.version = version))).toContain(tooOld);
    expect(findingsAfter((facts) => (facts.source.facts.version = '1.2.0-cdh5.16.2'))).not.toContain(tooOld);
  });

  test.each<[number, Record<string, string>, string, string[]]>([
    [156, {}, 'hdfs://new:8020/hbase', []],
    [157, {}, 'hdfs://new:8020/hbase', ['warn table.name-long']],
    [189, {}, 'hdfs://new:8020/hbase', ['warn table.name-long']],
    [190, {}, 'hdfs://new:8020/hbase', ['error table.name-too-long']],
    [190, { 'dfs.namenode.fs-limits.max-component-length': '0' }, 'hdfs://new:8020/hbase', []],
    [190, {}, 's3a://prod/hbase', []],
  ])(
    'checks that a table name of %d bytes with %j on %s fits into the names of file links',
    (bytes, settings, rootDir, expected) => {
      const found = findingsAfter((facts) => {
        facts.tables[0]!.table = `shop:${'t'.repeat(bytes - 5)}`;
        Object.assign(facts.target.facts.settings, settings);
        facts.target.facts.rootDir = rootDir;
      });
      expect(found).toEqual(expected);
    },
  );

  test('an error cannot be accepted like a warning', () => {
    const facts = healthyFacts();
    facts.failedProbes.push({ cluster: 'old', folder: '/x', what: 'the root', message: 'denied' });
    expect(findBlocking(runPreflight(facts), ['path.not-writable'])).toHaveLength(1);
  });
});
