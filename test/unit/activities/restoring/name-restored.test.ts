import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { nameRestored } from '../../../../activities/restoring/name-restored.ts';
import type { RestoreRequest } from '../../../../workflows/contract/backup/requests.ts';
import { TABLE_NAME } from '../../../../workflows/contract/names.ts';
import { buildTable } from '../backup/roots/build-backup.ts';

const ID = '20260101T000000Z-run';
const name = (backedUp: string[], request: Partial<Pick<RestoreRequest, 'tables' | 'as'>> = {}) => {
  const tables = backedUp.map((table) => buildTable({ table, snapshot: `thb_${table}`, files: 1 }));
  const { tables: named, problems } = nameRestored({ id: ID, tables }, { tables: [], as: {}, ...request });
  return { names: named.map(({ backedUp: { table }, as }) => [table, as]), problems: problems.map((p) => p.message) };
};

describe('nameRestored', () => {
  test('restores all tables under their own names by default', () => {
    expect(name(['shop:a', 'b']).names).toEqual([
      ['shop:a', 'shop:a'],
      ['b', 'b'],
    ]);
  });

  test('applies a pattern, another namespace and a suffix', () => {
    const request = { tables: ['shop:*'], as: { namespace: 'lab', suffix: '_1' } };
    expect(name(['shop:a', 'b'], request).names).toEqual([['shop:a', 'lab:a_1']]);
    expect(name(['shop:a'], { as: { namespace: 'default' } }).names).toEqual([['shop:a', 'a']]);
  });

  test("restores Phoenix's catalogue under its own name, and renames no other table into its namespace", () => {
    expect(name(['SYSTEM.CATALOG']).problems).toEqual([]);
    expect(name(['SYSTEM.CATALOG', 'a'], { tables: ['SYSTEM.*'] }).names).toEqual([
      ['SYSTEM.CATALOG', 'SYSTEM.CATALOG'],
    ]);
    expect(name(['SYSTEM:STATS', 'SYSTEM:A'], { as: { namespace: 'default' } }).problems).toEqual([]);
    expect(name(['a'], { as: { namespace: 'SYSTEM' } }).problems).toEqual([
      expect.stringContaining('not a valid table'),
    ]);
  });

  test('skips tables that runs have created, and refuses a new name with their prefix', () => {
    expect(name(['thb_drill_ab12:shop_orders_1f', 'a']).names).toEqual([['a', 'a']]);
    expect(name(['a'], { as: { namespace: 'thb_lab' } }).problems).toEqual([
      expect.stringContaining('not a valid table'),
    ]);
  });

  test('reports a table that the backup lacks, and suggests the nearest name', () => {
    expect(name(['shop:orders'], { tables: ['shop:order'] }).problems).toEqual([
      expect.stringContaining('did you mean "shop:orders"?'),
    ]);
  });

  test('reports a name collision and a name that is too long together', () => {
    const long = `x:${'t'.repeat(250)}`;
    const { problems } = name(['a:t', 'b:t', long], { as: { namespace: 'c', suffix: '_suffix' } });
    expect(problems).toEqual([
      expect.stringContaining('not a valid table name'),
      expect.stringContaining('a:t and b:t'),
    ]);
  });

  test('returns only valid and distinct names if it reports no problem', async () => {
    const part = fc.stringMatching(/^[A-Za-z0-9_]{1,12}$/);
    const table = fc.tuple(part, part).map(([namespace, qualifier]) => `${namespace}:${qualifier}`);
    const as = fc.record({ namespace: part, suffix: part }, { requiredKeys: [] });
    await fc.assert(
      fc.property(fc.uniqueArray(table, { minLength: 1, maxLength: 6 }), as, (tables, renamed) => {
        const { names, problems } = name(tables, { as: renamed });
        if (problems.length > 0) return;
        const news = names.map(([, to]) => to ?? '');
        expect(new Set(news).size).toBe(news.length);
        for (const to of news) expect(to).toMatch(TABLE_NAME);
      }),
    );
  });
});
