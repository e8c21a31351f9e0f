import { expect, test } from 'vitest';
import { findFullQuotas } from '../../../../activities/facts/space-quotas.ts';
import { chooseDiskLimit } from '../../../../activities/hbase/disk-use.ts';

const GB = 1024 ** 3;

function judge(tables, quota) {
  const quotas = [{ limitBytes: 10 * GB, policy: 'NO_INSERTS', ...quota }];
  return findFullQuotas(tables, { cluster: 'old', quotas, what: 'With it' });
}

test("a snapshot is added to the quota's use, and the advice has room for both", () => {
  const table = [{ table: 'shop:a', bytes: 6 * GB }];
  const [full] = judge(table, { subject: 'table shop:a', usedBytes: 6 * GB });
  expect(full.finding.fix).toBe(
    "On old: set_quota TYPE => SPACE, TABLE => 'shop:a', LIMIT => '12G', POLICY => NO_INSERTS.",
  );
  expect(judge(table, { subject: 'table shop:a', usedBytes: 4 * GB })).toEqual([]);
  expect(judge(table, { subject: 'table shop:b', usedBytes: 11 * GB })).toEqual([]);
});

test('a quota of a namespace counts all its tables, by their sizes if the master has not measured them', () => {
  const tables = ['shop:a', 'shop:b', 'other:c'].map((table) => ({ table, bytes: 3 * GB }));
  expect(judge(tables, { subject: 'namespace shop' })).toMatchObject([{ tables: ['shop:a', 'shop:b'] }]);
  const created = tables.map((table) => ({ ...table, isNew: true }));
  expect(judge(created, { subject: 'namespace shop' })).toEqual([]);
});

test.each([
  [100, 90],
  [20, 90],
  [13, 94],
  [0, 99],
  [null, undefined],
])('with %s of 100 bytes free, the default disk limit is %s', (freeBytes, limit) => {
  expect(chooseDiskLimit({ capacityBytes: 100, freeBytes })).toBe(limit);
});
