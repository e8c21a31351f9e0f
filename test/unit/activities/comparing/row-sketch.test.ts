import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { findSketchedDifferences } from '../../../../activities/comparing/row-sketch.ts';
import { toSketch } from '../../../model/row-sketch.ts';

const toDigest = (key, value) => createHash('sha256').update(`${key} ${value}`).digest('hex');
const sketch = (rows, slots) =>
  toSketch(
    [...rows].map(([key, value]) => [key, toDigest(key, value)]),
    slots,
  );

/** Keys that end in zeros differ from shorter ones only by their length. */
const key = fc.array(fc.constantFrom('00', '61', 'ff'), { minLength: 1, maxLength: 7 }).map((bytes) => bytes.join(''));
const table = fc.array(fc.tuple(key, fc.nat(3)), { maxLength: 80, size: 'max' }).map((rows) => new Map(rows));
const changes = fc.array(fc.tuple(key, fc.option(fc.nat(3), { freq: 2 })), { maxLength: 30, size: 'max' });
const slots = fc.constantFrom(1, 4, 32, 128);

test('for any two tables and sketch sizes, the sketches name exactly the differing rows or give no result', async () => {
  await fc.assert(
    fc.property(table, changes, fc.tuple(slots, slots), (source, changed, [here, there]) => {
      const target = new Map([...source, ...changed]);
      for (const [row, value] of target) if (value === null) target.delete(row);
      const different = [...new Set([...source.keys(), ...target.keys()])].filter(
        (row) => source.get(row) !== target.get(row),
      );
      const found = findSketchedDifferences(sketch(source, here), sketch(target, there));
      expect([undefined, different.toSorted()]).toContainEqual(found?.toSorted());
    }),
  );
});

const toRows = (from, until) =>
  Array.from({ length: until - from }, (_, at) => [(0x1000_0000 + from + at).toString(16), 0]);

test('1,024 slots find 600 missing rows among 5,000, even against a larger sketch, but not 1,200', () => {
  const source = sketch(toRows(0, 5_000), 256);
  const missing = toRows(0, 600).map(([row]) => row);
  for (const size of [256, 1_024])
    expect(findSketchedDifferences(source, sketch(toRows(600, 5_000), size))?.toSorted()).toEqual(missing);
  expect(findSketchedDifferences(source, sketch(toRows(1_200, 5_000), 256))).toBeUndefined();
});
