import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  mintMarkerSplitKeys,
  mintRetryNames,
  mintRunNames,
  mintScratchName,
  mintSnapshotName,
} from '../../../../activities/names/mint-names.ts';
import { judgeCloneName } from '../../../../activities/names/clone-limits.ts';
import { scratchNamespace } from '../../../../activities/names/own-names.ts';
import { findSkipped, resolveTables } from '../../../../activities/facts/resolve-tables.ts';
import { TABLE_NAME } from '../../../../workflows/contract/names.ts';

const SNAPSHOT_NAME = /^[A-Za-z0-9_][A-Za-z0-9_.-]{0,199}$/;
const PEER_ID = /^[A-Za-z0-9_]{1,64}$/;

const word = fc.stringMatching(/^[A-Za-z0-9_]{1,250}$/);
const tableName = fc.tuple(word, word).map(([namespace, qualifier]) => `${namespace}:${qualifier}`);

describe('names that a run generates', () => {
  test('a snapshot name is valid and has at most 180 characters for any table', async () => {
    await fc.assert(
      fc.property(tableName, (table) => {
        const name = mintSnapshotName('abc123', { table });
        expect(name).toMatch(SNAPSHOT_NAME);
        expect(name.length).toBeLessThanOrEqual(180);
      }),
    );
  });

  test('snapshot names differ for tables with similar names', () => {
    expect(mintSnapshotName('r1', { table: 'a_b:c' })).not.toBe(mintSnapshotName('r1', { table: 'a:b_c' }));
  });

  test("the name of a drill's table is short enough to clone, for any table name", async () => {
    const cluster = { rootDir: 'hdfs://new:8020/hbase', settings: {} };
    await fc.assert(
      fc.property(tableName, (table) => {
        const scratch = `${scratchNamespace('0123456789')}:${mintScratchName(table)}`;
        expect(judgeCloneName({ table: scratch }, cluster)).not.toBe('too-long');
      }),
    );
  });

  test('a table name in any alphabet is valid, and the names derived from it are ASCII', () => {
    for (const table of ['größe:заказы', 'shop:日本', `shop:${'я'.repeat(90)}`]) {
      expect(table).toMatch(TABLE_NAME);
      const names = [mintSnapshotName('abc123', { table }), mintScratchName(table)];
      for (const name of names) expect(name).toMatch(/^[A-Za-z0-9_.-]{1,180}$/);
    }
    expect(mintSnapshotName('a', { table: 'я' })).not.toBe(mintSnapshotName('a', { table: 'ю' }));
  });

  test('a peer ID is valid, and each retry gets its own', () => {
    const { peerId, markerTable } = mintRunNames('abc123');
    const retry = mintRetryNames('abc123', { table: 'shop:orders', attempt: 2 });
    expect(peerId).toMatch(PEER_ID);
    expect(retry.peerId).toMatch(PEER_ID);
    expect(markerTable).toMatch(TABLE_NAME);
    expect(
      new Set([peerId, retry.peerId, mintRetryNames('abc123', { table: 'shop:orders', attempt: 3 }).peerId]).size,
    ).toBe(3);
    expect(retry.snapshot).not.toBe(mintSnapshotName('abc123', { table: 'shop:orders' }));
  });

  test('the marker table gets one split key per server, sorted and unique', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 500 }), (servers) => {
        const keys = mintMarkerSplitKeys(servers);
        expect(keys).toHaveLength(servers);
        expect(new Set(keys).size).toBe(servers);
        expect(keys).toEqual(keys.toSorted());
        expect(keys.every((key) => /^[0-9a-f]{4}$/.test(key))).toBe(true);
      }),
    );
  });
});

describe('resolveTables', () => {
  const existing = ['shop:orders', 'shop:carts', 'plain', 'hbase:meta', 'thb_old1_marker'];
  const resolve = (...patterns: string[]) => resolveTables(patterns, { existing, cluster: 'old' });

  test('a pattern matches only inside its namespace', () => {
    expect(resolve('shop:*')).toMatchObject({ tables: ['shop:carts', 'shop:orders'], problems: [] });
    expect(resolve('*').tables).toEqual(['plain']);
  });

  test("wide patterns skip Phoenix's catalogue and report that, but a pattern with SYSTEM matches it", () => {
    const phoenix = [...existing, 'SYSTEM.CATALOG', 'SYSTEM:STATS'];
    const take = (...patterns: string[]) => resolveTables(patterns, { existing: phoenix, cluster: 'old' }).tables;
    expect(take('*')).toEqual(['plain']);
    expect(take('*:*')).toEqual(['plain', 'shop:carts', 'shop:orders']);
    expect(take('*', 'SYSTEM.*')).toEqual(['SYSTEM.CATALOG', 'plain']);
    expect(findSkipped(['*'], phoenix)).toEqual(['SYSTEM.CATALOG']);
    expect(findSkipped(['*:*'], phoenix)).toEqual(['SYSTEM.CATALOG', 'SYSTEM:STATS']);
    expect(findSkipped(['*:*', 'SYSTEM.*', '!SYSTEM:*'], phoenix)).toEqual([]);
    expect(findSkipped(['shop:*'], phoenix)).toEqual([]);
  });

  test('no pattern matches the tables that runs create, including those of drills', () => {
    const own = ['thb_old1_marker', 'thb_drill_ab12:shop_orders_1f'];
    const take = (...patterns: string[]) =>
      resolveTables(patterns, { existing: [...existing, ...own], cluster: 'old' });
    expect(take('*:*').tables).toEqual(['plain', 'shop:carts', 'shop:orders']);
    expect(take('*', 'shop:*').tables).toEqual(['plain', 'shop:carts', 'shop:orders']);
    expect(take('thb_*:*').problems.map(({ message }) => message)).toEqual(['"thb_*:*" matches no table on old']);
  });

  test('a pattern that matches nothing is a problem', () => {
    expect(resolve('stock:*').problems).toEqual([{ field: 'tables.0', message: '"stock:*" matches no table on old' }]);
  });

  test('a table that does not exist is a problem that suggests the nearest name', () => {
    expect(resolve('shop:order').problems[0]?.message).toBe(
      '"shop:order" does not exist on old; did you mean "shop:orders"?',
    );
  });

  test('*:* matches every namespace, including the default namespace', () => {
    expect(resolve('*:*').tables).toEqual(['plain', 'shop:carts', 'shop:orders']);
    expect(resolve('de*:*').tables).toEqual(['plain']);
  });

  test('a pattern with "!" excludes its tables at any position in the list, and may match nothing', () => {
    expect(resolve('*:*', '!shop:c*')).toMatchObject({ tables: ['plain', 'shop:orders'], problems: [] });
    expect(resolve('!shop:*', '*:*')).toMatchObject({ tables: ['plain'], problems: [] });
    expect(resolve('shop:*', '!shop:dropped')).toMatchObject({ tables: ['shop:carts', 'shop:orders'], problems: [] });
  });

  test('exclusions that leave no table are a problem', () => {
    expect(resolve('shop:*', '!shop:*')).toMatchObject({
      tables: [],
      problems: [{ field: 'tables', message: 'after all exclusions no table of old is left' }],
    });
  });

  test('a table that two entries name is no problem if a third entry excludes it', () => {
    expect(resolve('shop:*', 'shop:orders', '!shop:orders')).toMatchObject({ tables: ['shop:carts'], problems: [] });
  });

  test('a table that two entries name is a problem', () => {
    expect(resolve('shop:*', 'shop:orders').problems).toEqual([
      { field: 'tables.1', message: '"shop:orders" and "shop:*" both name shop:orders' },
    ]);
  });
});
