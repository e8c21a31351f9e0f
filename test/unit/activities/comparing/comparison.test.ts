import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { findDifferentRows, toBounds, toIgnoreBefore } from '../../../../activities/comparing/comparison.ts';

const FOREVER = 2_147_483_647;

describe('toIgnoreBefore', () => {
  test('ignores no cells of a family without a TTL', () => {
    expect(toIgnoreBefore({ families: [{ name: 'd', ttlSeconds: FOREVER }] }, 10_000)).toBeUndefined();
  });

  test('with a TTL of a day, ignores the cells that expire within ten seconds', () => {
    const nowMs = 1_000_000_000;
    const families = [
      { name: 'd', ttlSeconds: 86_400 },
      { name: 'e', ttlSeconds: FOREVER },
    ];
    expect(toIgnoreBefore({ families }, nowMs)).toEqual({ d: nowMs - 86_400_000 + 10_000 });
  });

  test('with a TTL of sixty years, ignores no cell', () => {
    const families = [{ name: 'd', ttlSeconds: 60 * 365 * 86_400 }];
    expect(toIgnoreBefore({ families }, Date.parse('2026-12-26T00:00:00Z'))).toEqual({ d: 0 });
  });

  test('with a TTL of six seconds, still compares the cells of the last three', () => {
    expect(toIgnoreBefore({ families: [{ name: 'd', ttlSeconds: 6 }] }, 1_000_000)).toEqual({ d: 1_000_000 - 3_000 });
  });
});

describe('toBounds', () => {
  const families = [
    { name: 'd', ttlSeconds: 60 },
    { name: 'e', ttlSeconds: FOREVER },
  ];

  const expiring = { d: { beforeMs: 950_000, minVersions: 0 } };

  test('for a whole table, ignores only expiring cells and the families that are left out', () => {
    const bounds = { expiring, ignoreBeforeMs: { stays: Number.MAX_SAFE_INTEGER } };
    const table = { table: 't', families, leftOut: ['stays'] };
    expect(toBounds(table, 1_000_000)).toEqual({ source: bounds, target: bounds });
  });

  test('for a part of a table, uses the family names of each side', () => {
    const target = { names: { e: 'new' }, leftOut: ['e'] };
    const part = { families, leftOut: ['stays'], scope: { target, fromMs: 5, toMs: 9, versions: 2 } };
    const both = { expiring, beforeMs: 9, versions: 2 };
    const whole = Number.MAX_SAFE_INTEGER;
    expect(toBounds({ table: 't', ...part }, 1_000_000)).toEqual({
      source: { ignoreBeforeMs: { d: 5, e: 5, stays: whole }, ...both, familyNames: { e: 'new' } },
      target: { ignoreBeforeMs: { d: 5, new: 5, e: whole }, ...both, familyNames: {} },
    });
  });
});

test('a row differs if one side has it and the other side has no equal row', async () => {
  const side = fc
    .uniqueArray(
      fc.record({
        row: fc.constantFrom('00', '0000', '01', '7f', 'ff'),
        cells: fc.constant(1),
        digest: fc.constantFrom('a', 'b'),
      }),
      { selector: ({ row }) => row },
    )
    .map((rows) => rows.toSorted((a, b) => (a.row < b.row ? -1 : 1)));
  await fc.assert(
    fc.property(side, side, (onSource, onTarget) => {
      const lone = (rows, others) =>
        rows.filter((one) => !others.some(({ row, digest }) => row === one.row && digest === one.digest));
      const expected = new Set([...lone(onSource, onTarget), ...lone(onTarget, onSource)].map(({ row }) => row));
      expect(findDifferentRows({ onSource, onTarget }, 'cells')).toEqual([...expected].map(String).toSorted());
    }),
  );
});
