import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { findSharedHost, isSameKey, parseQuorum, toShippingEndpoints } from '../../../../activities/facts/endpoints.ts';

describe('parseQuorum', () => {
  test.each([
    ['zk1:2181:/hbase', ['zk1:2181']],
    ['zk1,zk2:2181:/hbase', ['zk1:2181', 'zk2:2181']],
    ['zk1:2182,zk2:2183,zk3:2181:/hbase-secure', ['zk1:2182', 'zk2:2183', 'zk3:2181']],
    ['zk1:2182,zk2:2183:2181:/hbase', ['zk1:2182', 'zk2:2183']],
    ['zk1, zk2 ,zk3:2181:/hbase', ['zk1:2181', 'zk2:2181', 'zk3:2181']],
    ['zk1, zk2:2182:2181:/hbase', ['zk1:2181', 'zk2:2182']],
    ['zk-0:2282/znode-1:2181:/hbase', ['zk-0:2282']],
    ['zk1,zk2/a/b:2181:/hbase', ['zk1:2181', 'zk2:2181']],
    ['hbase+zk://zk1:2182,zk2/hbase?a=b', ['zk1:2182', 'zk2:2181']],
    ['hbase+rpc://master:16000', []],
    ['nonsense', []],
  ])('returns the servers of %s', (key, expected) => {
    expect(parseQuorum(key).map(({ host, port }) => `${host}:${port}`)).toEqual(expected);
  });

  test('returns any list of hosts with one client port unchanged', async () => {
    const host = fc.stringMatching(/^[a-z][a-z0-9.-]{0,20}$/);
    await fc.assert(
      fc.property(
        fc.array(host, { minLength: 1, maxLength: 5 }),
        fc.integer({ min: 1, max: 65_535 }),
        (hosts, port) => {
          expect(parseQuorum(`${hosts.join(',')}:${port}:/hbase`)).toEqual(hosts.map((name) => ({ host: name, port })));
        },
      ),
    );
  });
});

describe('isSameKey', () => {
  test.each([
    ['b, a:2181:/hbase', 'a:2181,b:2181:2181:/hbase', true],
    ['a:2181/one:2181:/hbase', 'a/one:2181:/hbase', true],
    ['a:2181/one:2181:/hbase', 'a:2181/two:2181:/hbase', false],
    ['a:2181/one:2181:/hbase', 'a:2181:/hbase', false],
  ])('comparing %s with %s returns %s', (one, other, expected) => {
    expect(isSameKey(one, other)).toBe(expected);
  });
});

describe('toShippingEndpoints', () => {
  test('lists ZooKeeper, the master and every server by the names that the cluster reports', () => {
    const facts = { activeMaster: 'm1,16000,17', liveServers: ['r1,16020,18', 'r2,16020,19'] };
    expect(toShippingEndpoints('zk:2181:/hbase', facts)).toEqual([
      { host: 'zk', port: 2181 },
      { host: 'm1', port: 16_000 },
      { host: 'r1', port: 16_020 },
      { host: 'r2', port: 16_020 },
    ]);
  });

  test('leaves out the master if none is active', () => {
    expect(toShippingEndpoints('zk:2181:/hbase', { activeMaster: '', liveServers: [] })).toHaveLength(1);
  });
});

test.each([
  ['zk1,zk2,zk3:2181:/hbase', 'zk1'],
  ['ZK2.old.example.org,zk4.old.example.org:2181:/hbase', 'ZK2.old.example.org'],
  ['zk1.new.example.org:2181:/hbase', undefined],
  ['zk10:2181:/hbase', undefined],
  ['zk1:2181:/hbase-2', undefined],
])('%s shares the host %s with a known key', (key, host) => {
  expect(findSharedHost(key, 'zk1.old.example.org,zk2.old.example.org:2181:/hbase')).toBe(host);
});
