import { describe, expect, test } from 'vitest';
import { judgeRestore, type RestoreFacts } from '../../../../../activities/backup/preflight/judge-restore.ts';
import { requireAcceptable } from '../../../../../activities/facts/require-acceptable.ts';
import type { PeeredFacts, PeerInfo } from '../../../../../activities/hbase/cluster.ts';
import type { BackedUpFamily, BackedUpTable } from '../../../../../workflows/contract/backup/record.ts';
import type { RestoreRequest } from '../../../../../workflows/contract/backup/requests.ts';
import { nothingAround, tableDescription } from '../../../../support/preflight-facts.ts';
import { buildRecord, buildTable } from '../roots/build-backup.ts';

const FAMILY: BackedUpFamily = {
  name: 'd',
  maxVersions: 1,
  ttlSeconds: 1,
  compression: 'NONE',
  dataBlockEncoding: 'NONE',
  attributes: { REPLICATION_SCOPE: '1' },
};
const PEER: PeerInfo = {
  id: 'dr',
  clusterKey: 'zk:2181:/hbase',
  enabled: false,
  replicateAll: true,
  tables: [],
  namespaces: [],
  excludeTables: [],
  excludeNamespaces: [],
};

interface Given {
  request?: Partial<RestoreRequest>;
  facts?: Partial<PeeredFacts>;
  table?: Partial<BackedUpTable>;
  as?: string;
  exists?: boolean;
  /** What the gateway's user may not read. */
  unread?: string;
  ageMs?: number;
  byScratch?: boolean;
  schemaDoubt?: 'merged' | 'unknown';
  isProtected?: boolean;
  version?: string;
  /** What the cluster has against the table. */
  doubts?: Partial<RestoreFacts['doubts']>;
  forgotten?: string[];
}

function judge({ request = {}, facts = {}, table = {}, as = 'shop:a', exists = false, ...more }: Given): string[] {
  const backedUp = { ...buildTable({ table: 'shop:a', snapshot: 's', files: 1 }), families: [FAMILY], ...table };
  const cluster = { name: 'old', clusterId: 'c1', version: more.version ?? '2.6.1' };
  const record = buildRecord({ startedAt: '2026-01-01T00:00:00Z', cluster });
  const known = {
    cluster: 'old',
    request: { overwrite: false, ...request },
    facts: {
      version: '2.6.1',
      freeBytes: 1e9,
      settings: {},
      peers: [],
      clusterId: 'c1',
      rootDir: 'hdfs://old:8020/hbase',
      defaultFs: 'hdfs://old:8020',
      ...facts,
    },
    namespaces: ['shop'],
    surroundings: { ...nothingAround(), unread: more.unread ? [{ what: more.unread, why: 'denied' }] : [] },
    nowMs: record.startMs + (more.ageMs ?? 0),
    protectedClusters: more.isProtected ? ['old', 'vault'] : [],
    otherClusters: ['vault', 'lab'],
    forgotten: more.forgotten ?? [],
    doubts: { missingClasses: [], refusedSchemas: [], ...more.doubts },
    record,
    tables: [
      {
        backedUp,
        record,
        as,
        found: exists ? tableDescription(as) : undefined,
        schemaDoubt: more.schemaDoubt,
        byScratch: more.byScratch,
      },
    ],
  } as unknown as RestoreFacts;
  return judgeRestore(known).map(({ level, code }) => `${level} ${code}`);
}

const OVERWRITTEN: Given = {
  exists: true,
  request: { overwrite: true },
  table: { schemaDigest: tableDescription('shop:a').schemaDigest },
};

const AUDITED: Given = {
  table: { attributes: { coprocessor$1: '|com.acme.Audit|1001|' } },
  doubts: { missingClasses: ['com.acme.Audit'] },
};
const ELSEWHERE = { clusterId: 'c2' };

describe('judgeRestore', () => {
  test('has no finding for an absent table on a cluster with enough space', () => {
    expect(judge({})).toEqual([]);
  });

  test.each<[string, Given, string]>([
    ['a protected cluster', { isProtected: true }, 'error cluster.protected'],
    ['too little space', { facts: { freeBytes: 2 } }, 'error disk.target-full'],
    ['run records in a bucket', { facts: { defaultFs: 's3a://lake' } }, 'warn cluster.state-store'],
    ['run records on ViewFS', { facts: { defaultFs: 'viewfs://all' } }, 'info cluster.state-store'],
    ['a table that exists', { exists: true }, 'error restore.exists'],
    [
      'a table name that is too long for HFile links',
      { table: { table: 't'.repeat(190) } },
      'error table.name-too-long',
    ],
    [
      'a new table name that is too long for HFile links',
      { as: `shop:${'t'.repeat(218)}` },
      'error table.name-too-long',
    ],
    [
      'an overwrite of a table with another name',
      { as: 'shop:b', exists: true, request: { overwrite: true } },
      'error restore.other-name',
    ],
    ['a backup of another cluster', { facts: { clusterId: 'c2' } }, 'info restore.other-cluster'],
    [
      'a backup of another cluster that would replace a table',
      { ...OVERWRITTEN, facts: { clusterId: 'c2' } },
      'warn restore.other-cluster',
    ],
    [
      'a backup of another cluster that would replace a table, but is named by its ID',
      { ...OVERWRITTEN, facts: { clusterId: 'c2' }, request: { overwrite: true, backup: 'b' } },
      'info restore.other-cluster',
    ],
    ['an altered table', { exists: true, request: { overwrite: true } }, 'info restore.schema-differs'],
    [
      'a peer that replicates all tables, even if it is disabled',
      { facts: { peers: [PEER] } },
      'warn restore.replicated',
    ],
    [
      'a table that a point-in-time restore drops, with permissions that cannot be read',
      { ...OVERWRITTEN, request: { overwrite: true, toMs: Number.MAX_SAFE_INTEGER }, unread: 'permissions' },
      'warn restore.settings-lost',
    ],
    ['a backup that is older than half of a TTL', { ageMs: 500 }, 'info restore.ttl'],
    [
      'a READONLY table that is restored through a scratch table',
      { table: { attributes: { READONLY: 'true' } }, byScratch: true },
      'info restore.writable',
    ],
    ['an alter between the ticks around the instant', { schemaDoubt: 'merged' }, 'info restore.schema-merged'],
    ['an alter that no tick describes', { schemaDoubt: 'unknown' }, 'warn restore.schema-unknown'],
    ['a backup from a newer line of HBase', { version: '3.0.0' }, 'warn restore.older-line'],
    ['a missing namespace', { as: 'lab:a' }, 'info namespace.created'],
    ['a compression codec', { table: { families: [{ ...FAMILY, compression: 'SNAPPY' }] } }, 'info restore.codec'],
    [
      'PREFIX_TREE on HBase 2',
      { table: { families: [{ ...FAMILY, dataBlockEncoding: 'PREFIX_TREE' }] } },
      'error family.prefix-tree',
    ],
    [
      'an encrypted family',
      { table: { families: [{ ...FAMILY, attributes: { ENCRYPTION: 'AES' } }] } },
      'warn family.encrypted',
    ],
    ["a table that Phoenix's old catalogue does not know", { forgotten: ['ITEMS'] }, 'warn restore.phoenix-forgotten'],
    ['a coprocessor that only the servers have', AUDITED, 'info table.coprocessor'],
    [
      'a schema that masters refuse',
      { doubts: { refusedSchemas: [{ table: 'shop:a', why: 'MAX_FILESIZE is too small' }] } },
      'warn target.refuses-schema',
    ],
  ])('reports %s', (_, given, finding) => {
    expect(judge(given)).toEqual([finding]);
  });

  test.each<[string, Given, string]>([
    // A drill there is refused; in an emergency a person decides.
    ['a cluster that would lose its servers', { ...AUDITED, facts: { ...ELSEWHERE, version: '2.1.10' } }, 'warn'],
    ['a cluster whose master refuses the table', { ...AUDITED, facts: ELSEWHERE }, 'warn'],
    ['the same cluster after an upgrade', { ...AUDITED, version: '2.4.17' }, 'warn'],
  ])('a class that is missing on %s stops the restore until it is accepted', (_, given, level) => {
    expect(judge(given)).toContain(`${level} table.coprocessor`);
  });

  test('requireAcceptable refuses a warning until acceptWarnings names it, and says what to add', () => {
    const finding = { code: 'x', level: 'warn', message: 'm.', fix: 'f.' } as const;
    const place = { refusal: 'The restore cannot be started', cluster: 'old' };
    expect(() => requireAcceptable([finding], { ...place, acceptWarnings: ['x'] })).not.toThrow();
    expect(() => requireAcceptable([finding], { ...place, acceptWarnings: [] })).toThrow('"acceptWarnings": ["x"]');
  });
});

test('judgeRestore: warns if the catalogue of Phoenix is restored to another release line of HBase', () => {
  expect(judge({ as: 'SYSTEM.CATALOG', version: '2.4.17' })).toContain('warn restore.phoenix-line');
  expect(judge({ as: 'SYSTEM.CATALOG', version: '2.6.4' })).not.toContain('warn restore.phoenix-line');
  expect(judge({ version: '2.4.17' })).not.toContain('warn restore.phoenix-line');
});
